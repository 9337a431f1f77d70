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
	firstPause = time.Minute // after a fault's first line; it grows while the fault persists
	lastPause  = time.Hour
	pauseGrows = 10
	endedAfter = 10 * time.Minute // a fault counts as new after this time without an occurrence
	maxFaults  = 1024             // how many are remembered; with more, all are forgotten and logged again
)

// varying has the attributes that may differ between two lines about the same fault.
var varying = []string{"err", "error", "remote", "for", "after", "retry_in"}

// ownLimit has the attributes that mark the lines about single requests. Each of these differs from all others, so they would only
// displace the faults that are remembered. Their writer limits their rate.
var ownLimit = []string{"request_id", "left_out"}

// Throttle returns a logger over l that logs repeated warnings and errors at level Debug. At its own level, a repeated line
// appears again after a minute, after ten more, and then once an hour. Then it has the attribute "repeated": how many
// lines were suppressed since the last one. Two lines are the same if level, message and attributes are, except for the
// cause (err, error) and for what differs each time (remote, for, after, retry_in). Lines below Warn are not changed,
// and neither are those with request_id or left_out.
func Throttle(l *slog.Logger) *slog.Logger {
	if _, ok := l.Handler().(*handler); ok {
		return l
	}
	return slog.New(&handler{Handler: l.Handler(), faults: &faults{now: time.Now, seen: make(map[string]*fault)}})
}

// handler may be used from any goroutine, as slog requires.
type handler struct {
	slog.Handler
	faults *faults
	with   string // groups and attributes that every line has
}

// Handle logs the record, but at level Debug if it repeats a recent one.
func (h *handler) Handle(ctx context.Context, r slog.Record) error {
	if r.Level < slog.LevelWarn || hasOwnLimit(&r) {
		return h.Handler.Handle(ctx, r)
	}
	left, tell := h.faults.meet(h.key(&r))
	switch {
	case !tell:
		r.Level = slog.LevelDebug
		if !h.Enabled(ctx, r.Level) {
			return nil
		}
	case left > 0:
		r = r.Clone()
		r.AddAttrs(slog.Int("repeated", left))
	}
	return h.Handler.Handle(ctx, r)
}

func hasOwnLimit(r *slog.Record) (has bool) {
	r.Attrs(func(a slog.Attr) bool {
		has = slices.Contains(ownLimit, a.Key)
		return !has
	})
	return has
}

// WithAttrs implements slog.Handler.
func (h *handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	var with strings.Builder
	with.WriteString(h.with)
	for _, a := range attrs {
		appendAttr(&with, a)
	}
	return &handler{h.Handler.WithAttrs(attrs), h.faults, with.String()}
}

// WithGroup implements slog.Handler.
func (h *handler) WithGroup(name string) slog.Handler {
	return &handler{h.Handler.WithGroup(name), h.faults, h.with + name + "{"}
}

func (h *handler) key(r *slog.Record) string {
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
	if slices.Contains(varying, a.Key) {
		return
	}
	key.WriteString(a.Key)
	key.WriteByte('=')
	key.WriteString(a.Value.Resolve().String())
	key.WriteByte(0)
}

// faults has the faults that were logged recently.
type faults struct {
	now func() time.Time

	mu   sync.Mutex
	seen map[string]*fault
}

type fault struct {
	pause time.Duration
	until time.Time // no line before this time
	last  time.Time // when it last occurred
	left  int       // lines suppressed since the last one
}

// meet notes that a fault occurred. It returns whether to log it now, and how many lines were suppressed before.
func (f *faults) meet(key string) (left int, tell bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := f.now()
	e := f.seen[key]
	if e == nil || now.Sub(e.last) >= endedAfter {
		return f.begin(key, now), true
	}
	e.last = now
	if now.Before(e.until) {
		e.left++
		return 0, false
	}
	left, e.left = e.left, 0
	e.pause = min(e.pause*pauseGrows, lastPause)
	e.until = now.Add(e.pause)
	return left, true
}

// begin notes a fault that is new, or recurs after endedAfter, and returns how many of its lines were suppressed
// before.
func (f *faults) begin(key string, now time.Time) (left int) {
	if e := f.seen[key]; e != nil {
		left = e.left
	} else if len(f.seen) >= maxFaults {
		clear(f.seen)
	}
	f.seen[key] = &fault{pause: firstPause, until: now.Add(firstPause), last: now}
	return left
}
