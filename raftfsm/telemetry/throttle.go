package telemetry

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"
)

// This file keeps a recurring fault from flooding the log. The fault is logged once, and then only occasionally,
// with the number of suppressed lines.

const (
	firstInterval  = time.Minute // after a fault's first line; it grows while the fault persists
	maxInterval    = time.Hour
	intervalFactor = 10
	endedAfter     = 10 * time.Minute // a fault counts as new after this time without an occurrence
	maxFaults      = 1024             // how many are remembered; with more, all are forgotten and logged again
)

// varyingAttrs lists the attributes that may differ between two lines about the same fault.
var varyingAttrs = []string{"err", "error", "remote", "for", "after", "retry_in"}

// unthrottledAttrs lists the attributes that exempt a line from throttling. They mark lines about single requests. No two of these
// lines are equal, so each would count as a new fault, and they would crowd out the real faults. The code that logs them limits
// their rate itself.
var unthrottledAttrs = []string{"request_id", "left_out"}

// Throttle returns a logger over l that logs repeated warnings and errors at level Debug. At its own level, a repeated line
// appears again after a minute, after ten more, and then once an hour. Then it has the attribute "repeated": how many
// lines were suppressed since the last one. Two lines are the same if level, message and attributes are, except for the
// cause (err, error) and for what differs each time (remote, for, after, retry_in). Lines below Warn are not changed,
// and neither are those with request_id or left_out.
func Throttle(l *slog.Logger) *slog.Logger {
	if _, ok := l.Handler().(*throttleHandler); ok {
		return l
	}
	return slog.New(&throttleHandler{Handler: l.Handler(), faults: &faults{now: time.Now, seen: make(map[string]*fault)}})
}

// throttleHandler may be used from any goroutine, as slog requires.
type throttleHandler struct {
	slog.Handler
	faults *faults
	with   string // groups and attributes that every line has
}

// Handle logs the record, but at level Debug if it repeats a recent one.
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

// WithAttrs implements slog.Handler.
func (h *throttleHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	var with strings.Builder
	with.WriteString(h.with)
	for _, a := range attrs {
		appendAttr(&with, a)
	}
	return &throttleHandler{h.Handler.WithAttrs(attrs), h.faults, with.String()}
}

// WithGroup implements slog.Handler.
func (h *throttleHandler) WithGroup(name string) slog.Handler {
	return &throttleHandler{h.Handler.WithGroup(name), h.faults, h.with + name + "{"}
}

// key identifies the fault that a record is about: by its level, its message, and the attributes that do not vary.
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

// faults remembers the faults that were logged recently.
type faults struct {
	now func() time.Time

	mu   sync.Mutex
	seen map[string]*fault
}

// fault records when one recurring fault may next be logged at its own level.
type fault struct {
	interval   time.Duration // the current time between two lines
	until      time.Time     // no line before this time
	last       time.Time     // when it last occurred
	suppressed int           // lines suppressed since the last one
}

// observe notes that a fault occurred. It returns whether to log it now, and how many lines were suppressed before.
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

// begin notes a fault that is new, or recurs after endedAfter, and returns how many of its lines were suppressed
// before.
func (f *faults) begin(key string, now time.Time) (suppressed int) {
	if known := f.seen[key]; known != nil {
		suppressed = known.suppressed
	} else if len(f.seen) >= maxFaults {
		clear(f.seen)
	}
	f.seen[key] = &fault{interval: firstInterval, until: now.Add(firstInterval), last: now}
	return suppressed
}
