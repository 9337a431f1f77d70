// Package observe gives each request an id, logs the slow and the failed ones, and starts their spans.
//
// Lines and spans have the route's pattern, but never the path, query, headers or body, which can have names and secrets. A
// request that is neither slow, failed nor traced must cost next to nothing, since it may be a claim.
package observe

import (
	"context"
	"log/slog"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/internal/timing"
)

// Observer logs and traces requests. Its methods are safe for concurrent use. A nil Observer does neither.
type Observer struct {
	Requests *prometheus.CounterVec

	log      *slog.Logger
	slow     time.Duration
	rejected bool         // whether to log 4xx responses
	tracer   trace.Tracer // nil if tracing is off
	limits   [reasons]limit
}

// reason is why a request is logged. Each has its own limit, so that an overload does not hide a panic.
type reason int

const (
	internal reason = iota
	unavailable
	slow
	rejected
	reasons
)

var lines = [reasons]struct {
	name    string
	level   slog.Level
	message string
}{
	internal:    {"internal", slog.LevelError, "a request failed"},
	unavailable: {"unavailable", slog.LevelWarn, "a request failed"},
	slow:        {"slow", slog.LevelWarn, "a request was slow"},
	rejected:    {"rejected", slog.LevelDebug, "a request was rejected"},
}

// New returns an Observer. traces may be nil.
func New(log *slog.Logger, slow time.Duration, traces trace.TracerProvider) *Observer {
	o := &Observer{log: log, slow: slow, rejected: log.Enabled(context.Background(), slog.LevelDebug)}
	o.Requests = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "usher_request_log_total",
		Help: "Requests that qualified for a line in the log, by reason, and by whether the line was written or left out.",
	}, []string{"reason", "result"})
	for why := range reasons {
		o.limits[why].init(why, log, o.Requests)
	}
	if traces != nil {
		o.tracer = traces.Tracer(scope)
	}
	return o
}

// Close reports the lines that were left out, and stops all timers.
func (o *Observer) Close() {
	for why := range reasons {
		o.limits[why].endWindow()
	}
}

type Request struct {
	ID, Method, Route string
	Status            int
	Took              time.Duration
	// Expected is how much of Took is not the server's slowness, such as the time that a long poll has asked for.
	Expected time.Duration
	// Cause is the error behind a 500, or behind a response that was cut off. Other errors are not logged, because their text can contain
	// parts of the request.
	Cause error
	// Abandoned says that the client has gone. That is no failure, whatever the status is.
	Abandoned bool
	Times     *timing.Context // may be nil
	// Details is called only for a line that is written, and may be nil.
	Details func() []slog.Attr
}

// MayLog returns false for nearly all requests that Log would ignore, and is much cheaper than describing one.
func (o *Observer) MayLog(status int, took time.Duration) bool {
	if o == nil {
		return false
	}
	if took >= o.slow || status >= http.StatusInternalServerError {
		return true
	}
	return o.rejected && status >= http.StatusBadRequest
}

func (o *Observer) Log(r *Request) {
	if o == nil {
		return
	}
	why, ok := o.reasonFor(r)
	if !ok || !o.limits[why].admit() {
		return
	}
	attrs := []slog.Attr{
		slog.String("request_id", r.ID), slog.String("method", r.Method), slog.String("route", r.Route), slog.Int("status", r.Status),
		milliseconds("duration", r.Took),
	}
	for stage, spent := range r.Times.Spent() {
		attrs = append(attrs, milliseconds(stage.String(), min(spent, r.Took)))
	}
	if r.Details != nil {
		attrs = append(attrs, r.Details()...)
	}
	if r.Abandoned {
		attrs = append(attrs, slog.Bool("abandoned", true))
	}
	message := lines[why].message
	if r.Cause != nil {
		attrs = append(attrs, slog.Any("error", r.Cause))
		if r.Status < http.StatusInternalServerError {
			message += " after its response had begun"
		}
	}
	o.log.LogAttrs(context.Background(), lines[why].level, message, attrs...)
}

func (o *Observer) reasonFor(r *Request) (_ reason, ok bool) {
	switch {
	case r.Cause != nil || r.Status == http.StatusInternalServerError:
		return internal, true
	case r.Status > http.StatusInternalServerError && !r.Abandoned:
		return unavailable, true
	case r.Took-r.Expected >= o.slow:
		return slow, true
	}
	return rejected, o.rejected && r.Status >= http.StatusBadRequest && !r.Abandoned
}

// milliseconds returns a number, which reads the same in text and in JSON. slog would write a time.Duration as nanoseconds in JSON.
func milliseconds(name string, d time.Duration) slog.Attr {
	return slog.Float64(name+"_ms", float64(d.Round(100*time.Microsecond).Microseconds())/1000)
}
