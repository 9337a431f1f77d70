package settings

import (
	"context"
	"fmt"
	"log/slog"
	"strconv"
	"strings"

	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/telemetry"
	"github.com/usherhq/usher/cmd/usher/internal/version"
)

// TraceFlags are the flags for OpenTelemetry traces.
type TraceFlags struct {
	OTLPEndpoint string `secret:"" name:"otlp-endpoint" placeholder:"URL" help:"Send traces to this OpenTelemetry collector, as OTLP over HTTP, e.g. http://localhost:4318. Default: no traces."`
	TraceSample  string `default:"1%" placeholder:"SHARE" help:"The share of requests that are traced, such as 0.05 or 5% (1%). A request with a traceparent header follows that instead."`
}

// Traces returns the provider of a process's spans, nil if tracing is off, and a function to call before the process ends.
func (f *TraceFlags) Traces(ctx context.Context, service, instance string, log *slog.Logger) (_ trace.TracerProvider, stop func(), err error) {
	c := telemetry.Config{Service: service, Version: version.This().Version(), Instance: instance, Log: log}
	if c.Ratio, err = f.ratio(); err != nil || strings.TrimSpace(f.OTLPEndpoint) == "" {
		return nil, func() {}, err
	}
	if c.URL, err = f.url(); err != nil {
		return nil, nil, err
	}
	return telemetry.Start(ctx, c)
}

func (f *TraceFlags) ratio() (float64, error) {
	number, percent := strings.CutSuffix(strings.TrimSpace(f.TraceSample), "%")
	ratio, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	if percent {
		ratio /= 100
	}
	if err != nil || !(ratio >= 0 && ratio <= 1) {
		return 0, fmt.Errorf("--trace-sample %q: want a share from 0 to 1, such as 0.05, or a percentage, such as 5%%", f.TraceSample)
	}
	return ratio, nil
}

// url returns the address for traces. Vendors document it with and without its last part.
func (f *TraceFlags) url() (string, error) {
	collector, err := client.At("--otlp-endpoint", f.OTLPEndpoint, "http://localhost:4318")
	if err != nil {
		return "", err
	}
	if collector.Base.User != nil {
		return "", fmt.Errorf("--otlp-endpoint %s has a user or a password: put credentials into the variable OTEL_EXPORTER_OTLP_HEADERS", collector.Base.Host)
	}
	const path = "/v1/traces"
	return strings.TrimSuffix(collector.Base.String(), path) + path, nil
}
