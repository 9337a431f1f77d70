package server

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"
	"golang.org/x/time/rate"
)

// Only this package imports the OpenTelemetry SDK and an exporter, so that applications that embed Usher link neither.

const (
	// maxFollowed limits, in spans per second, the tracing that callers ask for with a traceparent header. Anyone can send that
	// header, so a crowd could otherwise have all its claims traced.
	maxFollowed = 2000
	// maxQueued is how many spans may wait for the collector. Further spans are dropped.
	maxQueued   = 16384
	exportEvery = time.Second
	// exportCloseTimeout is how long the last spans may delay the end of the process.
	exportCloseTimeout = 2 * time.Second
)

type exportConfig struct {
	URL   string  // of the collector, with the path for traces
	Ratio float64 // the share, 0 to 1, of requests without a traceparent that are sampled
	// Instance defaults to the host's name and the process id.
	Service, Version, Instance string
	Log                        *slog.Logger
}

// startExport returns a provider, and a function that sends the remaining spans. It does not contact the collector, and no
// request ever waits for it. The standard OTEL_ variables apply.
func startExport(ctx context.Context, c exportConfig) (_ trace.TracerProvider, stop func(), _ error) {
	host, _ := os.Hostname() // only a label, so it may be empty
	process, err := resource.New(ctx, resource.WithAttributes(
		attribute.String("service.name", c.Service), attribute.String("service.version", c.Version),
		attribute.String("service.instance.id", cmp.Or(c.Instance, fmt.Sprintf("%s:%d", host, os.Getpid()))),
	), resource.WithHost(), resource.WithTelemetrySDK(), resource.WithFromEnv())
	if err != nil {
		return nil, nil, fmt.Errorf("OTEL_RESOURCE_ATTRIBUTES: %w", err)
	}
	exporter, err := otlptracehttp.New(ctx, otlptracehttp.WithEndpointURL(c.URL))
	if err != nil {
		return nil, nil, err
	}

	provider := sdk.NewTracerProvider(
		sdk.WithResource(process),
		sdk.WithSampler(sdk.ParentBased(sdk.TraceIDRatioBased(c.Ratio), sdk.WithRemoteParentSampled(limited{rate.NewLimiter(maxFollowed, maxFollowed)}))),
		sdk.WithBatcher(logged{exporter, c.Log}, sdk.WithMaxQueueSize(maxQueued), sdk.WithBatchTimeout(exportEvery)),
	)
	return provider, func() {
		ctx, cancel := context.WithTimeout(context.Background(), exportCloseTimeout)
		defer cancel()
		if err := provider.Shutdown(ctx); err != nil {
			c.Log.Warn("usher: the last traces were not sent", "err", err)
		}
	}, nil
}

type limited struct{ *rate.Limiter }

func (l limited) ShouldSample(p sdk.SamplingParameters) sdk.SamplingResult {
	if l.Allow() {
		return sdk.AlwaysSample().ShouldSample(p)
	}
	return sdk.NeverSample().ShouldSample(p)
}

func (l limited) Description() string { return fmt.Sprintf("RateLimited{%g}", float64(l.Limit())) }

// logged sends an exporter's errors to the process's log. The SDK would print each to standard error, in a format of its own.
type logged struct {
	sdk.SpanExporter
	log *slog.Logger
}

func (e logged) ExportSpans(ctx context.Context, spans []sdk.ReadOnlySpan) error {
	if err := e.SpanExporter.ExportSpans(ctx, spans); err != nil {
		e.log.Warn("usher: traces could not be sent to the collector, and are lost", "err", err)
	}
	return nil
}
