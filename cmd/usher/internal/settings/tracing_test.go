package settings

import (
	"log/slog"
	"strings"
	"testing"
)

func TestTraceFlags(t *testing.T) {
	for given, want := range map[string]float64{"0": 0, "1": 1, "0.05": 0.05, "5%": 0.05, " 100 % ": 1} {
		if got, err := (&TraceFlags{TraceSample: given}).ratio(); got != want || err != nil {
			t.Errorf("--trace-sample %q: %v, %v", given, got, err)
		}
	}
	for _, given := range []string{"5", "-1", "101%", "NaN", "all", ""} {
		if _, err := (&TraceFlags{TraceSample: given}).ratio(); err == nil {
			t.Errorf("--trace-sample %q is accepted", given)
		}
	}
	for given, want := range map[string]string{
		"127.0.0.1:4318": "http://127.0.0.1:4318/v1/traces", "HTTP://127.0.0.1:4318/": "http://127.0.0.1:4318/v1/traces",
		"https://otlp.example/otlp": "https://otlp.example/otlp/v1/traces", "https://otlp.example/v1/traces/": "https://otlp.example/v1/traces",
	} {
		if got, err := (&TraceFlags{OTLPEndpoint: given}).url(); got != want || err != nil {
			t.Errorf("--otlp-endpoint %q: %q, %v", given, got, err)
		}
	}
	for _, given := range []string{"grpc://127.0.0.1:4317", "https://ann:secret@otlp.example"} {
		if _, err := (&TraceFlags{OTLPEndpoint: given}).url(); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("--otlp-endpoint %q: %v", given, err)
		}
	}
	if p, _, err := (&TraceFlags{TraceSample: "1"}).Traces(t.Context(), "usher", "", slog.Default()); p != nil || err != nil {
		t.Errorf("without an endpoint: %v, %v", p, err)
	}
}
