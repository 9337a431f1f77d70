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

// handler must never log through the guarded logger, which would call it again.
type handler struct {
	inner    slog.Handler
	fallback slog.Handler
	first    *sync.Once // reports the first panic; shared with derived handlers
}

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

func (h *handler) Enabled(ctx context.Context, level slog.Level) (on bool) {
	if !h.runSafely(func() { on = h.inner.Enabled(ctx, level) }) {
		return h.fallback.Enabled(ctx, level)
	}
	return on
}

func (h *handler) Handle(ctx context.Context, r slog.Record) (err error) {
	if !h.runSafely(func() { err = h.inner.Handle(ctx, r) }) {
		return h.fallback.Handle(ctx, r)
	}
	return err
}

func (h *handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return h.with(func(base slog.Handler) slog.Handler { return base.WithAttrs(attrs) })
}

func (h *handler) WithGroup(name string) slog.Handler {
	return h.with(func(base slog.Handler) slog.Handler { return base.WithGroup(name) })
}

func (h *handler) with(add func(slog.Handler) slog.Handler) slog.Handler {
	next := &handler{fallback: add(h.fallback), first: h.first}
	if !h.runSafely(func() { next.inner = add(h.inner) }) {
		next.inner = next.fallback
	}
	return next
}
