package guard

import (
	"context"
	"log/slog"
	"os"
	"runtime/debug"
	"sync"
)

// Logger guards a logger. If the logger panics on a line, that line goes to standard error instead. The first time, the
// panic and its stack are written there too.
func Logger(l *slog.Logger) *slog.Logger {
	if l.Handler() == slog.DiscardHandler {
		return l
	}
	return slog.New(&handler{l.Handler(), slog.NewTextHandler(os.Stderr, nil), &sync.Once{}})
}

// handler wraps the embedder's handler. It must never log through the guarded logger, because that would call it again.
type handler struct {
	given slog.Handler
	spare slog.Handler // with the attributes and groups of given
	first *sync.Once
}

// runSafely calls f and reports whether f returned without a panic.
func (h *handler) runSafely(f func()) (done bool) {
	defer func() {
		if v := recover(); v != nil {
			h.first.Do(func() {
				slog.New(slog.NewTextHandler(os.Stderr, nil)).Error("usher: Config.Logger panicked; log lines that it fails on are written to standard error", "panic", v, "stack", string(debug.Stack()))
			})
		}
	}()
	f()
	return true
}

// Enabled implements slog.Handler.
func (h *handler) Enabled(ctx context.Context, level slog.Level) (on bool) {
	if !h.runSafely(func() { on = h.given.Enabled(ctx, level) }) {
		return h.spare.Enabled(ctx, level)
	}
	return on
}

// Handle implements slog.Handler.
func (h *handler) Handle(ctx context.Context, r slog.Record) (err error) {
	if !h.runSafely(func() { err = h.given.Handle(ctx, r) }) {
		return h.spare.Handle(ctx, r)
	}
	return err
}

// WithAttrs implements slog.Handler.
func (h *handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return h.with(func(of slog.Handler) slog.Handler { return of.WithAttrs(attrs) })
}

// WithGroup implements slog.Handler.
func (h *handler) WithGroup(name string) slog.Handler {
	return h.with(func(of slog.Handler) slog.Handler { return of.WithGroup(name) })
}

func (h *handler) with(add func(slog.Handler) slog.Handler) slog.Handler {
	next := &handler{spare: add(h.spare), first: h.first}
	if !h.runSafely(func() { next.given = add(h.given) }) {
		next.given = next.spare
	}
	return next
}
