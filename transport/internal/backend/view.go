package backend

import (
	"context"

	"github.com/usherhq/usher/engine"
)

// view adapts the engine's methods that return concrete types where Reader has interfaces.
type view struct {
	*engine.Engine
	*engine.Admin
	*engine.Rooms
}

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
