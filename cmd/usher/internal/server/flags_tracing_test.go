package server

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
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
}

// The paths are those of "Endpoint URLs for OTLP/HTTP" in the OpenTelemetry specification.
func TestCollectorFromEnvironment(t *testing.T) {
	for _, v := range os.Environ() {
		if name, _, _ := strings.Cut(v, "="); strings.HasPrefix(name, "OTEL_") {
			t.Setenv(name, "")
		}
	}
	paths := make(chan string, 1)
	collector := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { paths <- r.URL.Path }))
	defer collector.Close()
	base := "OTEL_EXPORTER_OTLP_ENDPOINT=" + collector.URL
	traces := " OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=" + collector.URL
	for name, c := range map[string]struct {
		flag, env, path string
		warns           bool
	}{
		"nothing":            {},
		"a base":             {env: base + "/mine/", path: "/mine/v1/traces"},
		"traces, as it is":   {env: base + traces + "/spans/", path: "/spans/"},
		"traces at the root": {env: traces, path: "/"},
		"the flag wins":      {flag: collector.URL + "/flag", env: base + traces + " OTEL_SDK_DISABLED=true", path: "/flag/v1/traces"},
		"disabled":           {env: base + " OTEL_SDK_DISABLED=TRUE"},
		"no exporter":        {env: base + " OTEL_TRACES_EXPORTER=none"},
		"gRPC":               {env: base + " OTEL_EXPORTER_OTLP_PROTOCOL=grpc", warns: true},
		"gRPC for the rest":  {env: base + " OTEL_EXPORTER_OTLP_PROTOCOL=grpc OTEL_EXPORTER_OTLP_TRACES_PROTOCOL=http/protobuf", path: "/v1/traces"},
		"no scheme":          {env: strings.Replace(base, "http://", "", 1), warns: true},
		"a password":         {env: strings.Replace(base, "//", "//ann:secret@", 1), warns: true},
	} {
		t.Run(name, func(t *testing.T) {
			for v := range strings.FieldsSeq(c.env) {
				name, value, _ := strings.Cut(v, "=")
				t.Setenv(name, value)
			}
			var log strings.Builder
			p, stop, err := (&TraceFlags{OTLPEndpoint: c.flag, TraceSample: "1"}).Traces(t.Context(), "usher", "", slog.New(slog.NewTextHandler(&log, nil)))
			if err != nil || (p == nil) != (c.path == "") || strings.Contains(log.String(), "WARN") != c.warns || strings.Contains(log.String(), "secret") {
				t.Fatalf("%v, %v; logged: %s", p, err, &log)
			}
			if p != nil {
				_, span := p.Tracer("").Start(t.Context(), "call")
				span.End()
				stop()
				if got := <-paths; got != c.path {
					t.Errorf("the span was sent to %s", got)
				}
			}
		})
	}
}
