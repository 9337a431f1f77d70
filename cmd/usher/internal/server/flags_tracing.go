package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"strconv"
	"strings"

	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
)

const tracesPath = "/v1/traces"

type TraceFlags struct {
	OTLPEndpoint string `secret:"" name:"otlp-endpoint" placeholder:"URL" help:"Send traces to this OpenTelemetry collector, as OTLP over HTTP, e.g. http://localhost:4318. Default: the collector of OTEL_EXPORTER_OTLP_TRACES_ENDPOINT or OTEL_EXPORTER_OTLP_ENDPOINT, else no traces."`
	TraceSample  string `default:"1%" placeholder:"SHARE" help:"The share of requests that are traced, such as 0.05 or 5% (1%). A request with a traceparent header follows that instead."`
}

// Traces returns nil if tracing is off. Call stop before the process ends.
func (f *TraceFlags) Traces(ctx context.Context, service, instance string, log *slog.Logger) (_ trace.TracerProvider, stop func(), err error) {
	c := exportConfig{Service: service, Version: cli.ThisBuild().Version(), Instance: instance, Log: log}
	c.Ratio, err = f.ratio()
	if err != nil {
		return nil, func() {}, err
	}
	if strings.TrimSpace(f.OTLPEndpoint) != "" {
		c.URL, err = f.url()
		if err != nil {
			return nil, nil, err
		}
	} else {
		c.URL, err = collectorFromEnv()
		if err != nil {
			// A platform may set these variables for all its processes, so they never keep a server from starting.
			log.Warn("usher: no traces are sent: correct the variable, or use --otlp-endpoint", "err", err)
		}
	}
	if c.URL == "" {
		return nil, func() {}, nil
	}
	return startExport(ctx, c)
}

func (f *TraceFlags) ratio() (float64, error) {
	number, percent := strings.CutSuffix(strings.TrimSpace(f.TraceSample), "%")
	ratio, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	if percent {
		ratio /= 100
	}
	inRange := ratio >= 0 && ratio <= 1 // false for NaN
	if err != nil || !inRange {
		return 0, fmt.Errorf("--trace-sample %q: want a share from 0 to 1, such as 0.05, or a percentage, such as 5%%", f.TraceSample)
	}
	return ratio, nil
}

// url accepts an endpoint with or without /v1/traces, since vendors document both.
func (f *TraceFlags) url() (string, error) {
	collector, err := client.At("--otlp-endpoint", f.OTLPEndpoint, "http://localhost:4318")
	if err != nil {
		return "", err
	}
	if collector.Base.User != nil {
		return "", fmt.Errorf("--otlp-endpoint %s has a user or a password: put credentials into the variable OTEL_EXPORTER_OTLP_HEADERS", collector.Base.Host)
	}
	return strings.TrimSuffix(collector.Base.String(), tracesPath) + tracesPath, nil
}

// collectorFromEnv returns the address for traces by the rules of the OpenTelemetry specification, or "" if there is none. Errors do
// not quote it, since it may contain a secret.
func collectorFromEnv() (string, error) {
	env := func(name string) string { return strings.TrimSpace(os.Getenv(name)) }

	const base, traces = "OTEL_EXPORTER_OTLP_ENDPOINT", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"
	name := traces
	if env(name) == "" {
		name = base
	}
	exporters := cmp.Or(strings.ToLower(env("OTEL_TRACES_EXPORTER")), "otlp")
	disabled := strings.EqualFold(env("OTEL_SDK_DISABLED"), "true") || !strings.Contains(exporters, "otlp")
	protocol := cmp.Or(env("OTEL_EXPORTER_OTLP_TRACES_PROTOCOL"), env("OTEL_EXPORTER_OTLP_PROTOCOL"))
	switch u, err := url.Parse(env(name)); {
	case env(name) == "", disabled:
		return "", nil
	case strings.EqualFold(protocol, "grpc"):
		return "", errors.New(name + " is for the protocol grpc, but Usher sends OTLP over HTTP")
	case err != nil || !isCollectorURL(u):
		return "", errors.New(name + ": want a URL without credentials, such as http://localhost:4318")
	case name == base:
		return u.JoinPath(tracesPath).String(), nil
	}
	return env(name), nil
}

func isCollectorURL(u *url.URL) bool {
	isHTTP := u.Scheme == "http" || u.Scheme == "https"
	return isHTTP && u.Host != "" && u.User == nil
}
