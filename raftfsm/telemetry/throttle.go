package telemetry

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	firstInterval  = time.Minute
	maxInterval    = time.Hour
	intervalFactor = 10
	endedAfter     = 10 * time.Minute // a fault counts as new after this time without an occurrence
	maxFaults      = 1024             // with more, all are forgotten and logged again
)

var varyingAttrs = []string{"err", "error", "remote", "for", "after", "retry_in"}

// unthrottledAttrs mark lines about single requests. Each would count as a new fault and crowd out the real ones, so the code
// that logs them limits their rate itself.
var unthrottledAttrs = []string{"request_id", "left_out"}

// Throttle returns a logger over l that logs repeated warnings and errors at level Debug. A repeated line appears at its own
// level again after a minute, after ten more, and then hourly, with the number of suppressed lines as "repeated". Lines are
// compared by level, message and attributes, except err, error, remote, for, after and retry_in. Lines with request_id or
// left_out are never throttled.
func Throttle(l *slog.Logger) *slog.Logger {
	if _, ok := l.Handler().(*throttleHandler); ok {
		return l
	}
	return slog.New(&throttleHandler{Handler: l.Handler(), faults: &faults{now: time.Now, seen: make(map[string]*fault)}})
}

type throttleHandler struct {
	slog.Handler
	faults *faults
	with   string // groups and attributes that every line has
}

func (h *throttleHandler) Handle(ctx context.Context, r slog.Record) error {
	if r.Level < slog.LevelWarn || isUnthrottled(&r) {
		return h.Handler.Handle(ctx, r)
	}
	suppressed, emit := h.faults.observe(h.key(&r))
	switch {
	case !emit:
		r.Level = slog.LevelDebug
		if !h.Enabled(ctx, r.Level) {
			return nil
		}
	case suppressed > 0:
		r = r.Clone()
		r.AddAttrs(slog.Int("repeated", suppressed))
	}
	return h.Handler.Handle(ctx, r)
}

func isUnthrottled(r *slog.Record) (has bool) {
	r.Attrs(func(a slog.Attr) bool {
		has = slices.Contains(unthrottledAttrs, a.Key)
		return !has
	})
	return has
}

func (h *throttleHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	var with strings.Builder
	with.WriteString(h.with)
	for _, a := range attrs {
		appendAttr(&with, a)
	}
	return &throttleHandler{h.Handler.WithAttrs(attrs), h.faults, with.String()}
}

func (h *throttleHandler) WithGroup(name string) slog.Handler {
	return &throttleHandler{h.Handler.WithGroup(name), h.faults, h.with + name + "{"}
}

func (h *throttleHandler) key(r *slog.Record) string {
	var key strings.Builder
	key.WriteString(r.Level.String())
	key.WriteString(r.Message)
	key.WriteByte(0)
	key.WriteString(h.with)
	r.Attrs(func(a slog.Attr) bool {
		appendAttr(&key, a)
		return true
	})
	return key.String()
}

func appendAttr(key *strings.Builder, a slog.Attr) {
	if slices.Contains(varyingAttrs, a.Key) {
		return
	}
	key.WriteString(a.Key)
	key.WriteByte('=')
	key.WriteString(a.Value.Resolve().String())
	key.WriteByte(0)
}

type faults struct {
	now func() time.Time

	mu   sync.Mutex
	seen map[string]*fault
}

type fault struct {
	interval   time.Duration
	until      time.Time
	last       time.Time
	suppressed int
}

func (f *faults) observe(key string) (suppressed int, emit bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := f.now()
	known := f.seen[key]
	if known == nil || now.Sub(known.last) >= endedAfter {
		return f.begin(key, now), true
	}
	known.last = now
	if now.Before(known.until) {
		known.suppressed++
		return 0, false
	}
	suppressed = known.suppressed
	known.suppressed = 0
	known.interval = min(known.interval*intervalFactor, maxInterval)
	known.until = now.Add(known.interval)
	return suppressed, true
}

func (f *faults) begin(key string, now time.Time) (suppressed int) {
	if known := f.seen[key]; known != nil {
		suppressed = known.suppressed
	} else if len(f.seen) >= maxFaults {
		clear(f.seen)
	}
	f.seen[key] = &fault{interval: firstInterval, until: now.Add(firstInterval), last: now}
	return suppressed
}
