package transport

import (
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
)

var (
	_ Engine  = view{}
	_ Watcher = (*engine.Watcher)(nil)
)

// View creates an [Engine] from an [engine.Engine].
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

// streams converts an Engine to a backend.Streams. The two differ only in the interfaces that their methods return. Those
// of Engine are defined in this package, where users look for them.
type streams struct{ Engine }

func (e streams) Watch(ctx context.Context, eventID string, from engine.Cursor) (backend.Watcher, error) {
	return e.Engine.Watch(ctx, eventID, from)
}

func (e streams) HeatViewer(ctx context.Context, eventID string) (backend.HeatViewer, error) {
	return e.Engine.HeatViewer(ctx, eventID)
}

func (e streams) HeatFrames(ctx context.Context, eventID string) (backend.HeatFrames, error) {
	return e.Engine.HeatFrames(ctx, eventID)
}

func (e streams) Line(ctx context.Context, ticket string) (backend.Line, uint32, error) {
	line, n, err := e.Engine.Line(ctx, ticket)
	if err != nil {
		return nil, 0, err
	}
	return backendLine{line}, n, nil
}

type backendLine struct{ Line }

func (l backendLine) View(fn func(backend.LineView)) error {
	return l.Line.View(func(v LineView) { fn(v) })
}
