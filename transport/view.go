package transport

import (
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/live"
)

var (
	_ Engine  = view{}
	_ Watcher = (*engine.Watcher)(nil)
)

// View makes an [Engine] from an [engine.Engine].
func View(e *engine.Engine) Engine { return view{e} }

// view converts the engine's watchers, viewers, heat frames and lines to this package's interfaces. All other methods
// are the engine's own.
type view struct{ *engine.Engine }

func (v view) Watch(ctx context.Context, eventID string, from engine.Cursor) (Watcher, error) {
	w, err := v.Engine.Watch(ctx, eventID, from)
	if err != nil {
		return nil, err // w in an interface would not be nil
	}
	return w, nil
}

func (v view) HeatViewer(ctx context.Context, eventID string) (HeatViewer, error) {
	viewer, err := v.Engine.HeatViewer(ctx, eventID)
	if err != nil {
		return nil, err
	}
	return viewer, nil
}

func (v view) HeatFrames(ctx context.Context, eventID string) (HeatFrames, error) {
	frames, err := v.Engine.HeatFrames(ctx, eventID)
	if err != nil {
		return nil, err
	}
	return frames, nil
}

func (v view) Line(ctx context.Context, ticket string) (Line, uint32, error) {
	l, n, err := v.Engine.Line(ctx, ticket)
	if err != nil {
		return nil, 0, err
	}
	return engineLine{l}, n, nil
}

// engineLine converts an engine.Line to a Line.
type engineLine struct{ line *engine.Line }

func (l engineLine) View(fn func(LineView)) error {
	return l.line.View(func(v engine.LineView) { fn(&v) })
}

func (l engineLine) Place(ctx context.Context, n uint32) (engine.Place, error) {
	return l.line.Place(ctx, n)
}

// forLive converts an Engine to a live.Engine. The two differ only in the interfaces that their methods return. Those
// of Engine are defined in this package, where users look for them.
type forLive struct {
	Engine
	core *engine.Engine
}

func (e forLive) Watch(ctx context.Context, eventID string, from engine.Cursor) (live.Watcher, error) {
	return e.Engine.Watch(ctx, eventID, from)
}

func (e forLive) HeatViewer(ctx context.Context, eventID string) (live.HeatViewer, error) {
	return e.Engine.HeatViewer(ctx, eventID)
}

func (e forLive) HeatFrames(ctx context.Context, eventID string) (live.HeatFrames, error) {
	return e.Engine.HeatFrames(ctx, eventID)
}

// WaitlistEntry knows no entry if the engine has no waiting lists.
func (e forLive) WaitlistEntry(ctx context.Context, entryID string) (engine.WaitlistEntry, error) {
	own, ok := backend.As[interface {
		WaitlistEntry(ctx context.Context, entryID string) (engine.WaitlistEntry, error)
	}](e.Engine, e.core)
	if !ok {
		return engine.WaitlistEntry{}, engine.ErrUnknownEntry
	}
	return own.WaitlistEntry(ctx, entryID)
}

func (e forLive) Line(ctx context.Context, ticket string) (live.Line, uint32, error) {
	line, n, err := e.Engine.Line(ctx, ticket)
	if err != nil {
		return nil, 0, err
	}
	return lineForLive{line}, n, nil
}

type lineForLive struct{ Line }

func (l lineForLive) View(fn func(live.LineView)) error {
	return l.Line.View(func(v LineView) { fn(v) })
}
