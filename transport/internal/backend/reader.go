package backend

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

// Reader serves public reads, websockets and health probes. A gateway implements it from its copies of a node's state. For the
// methods, see [engine.Engine] and [serving.Node].
type Reader interface {
	Event(ctx context.Context, eventID string) (engine.Event, error)
	Events(ctx context.Context, f engine.EventFilter) (engine.EventPage, error)
	Published(ctx context.Context, eventID string) (bool, error)

	SeatMap(ctx context.Context, eventID string, minVersion uint64) (*engine.SeatMap, error)
	SeatVersions(ctx context.Context, eventID string, minVersion uint64) (*engine.SeatMap, error)
	SeatVersion(ctx context.Context, eventID string) (engine.Cursor, error)
	Changes(ctx context.Context, eventID string, since ...uint64) (engine.Changes, error)
	Signals(ctx context.Context, eventID, epoch string) (serving.Watcher, error)
	Stale(ctx context.Context, eventID string) (time.Duration, error)

	HeatViewer(ctx context.Context, eventID string) (serving.HeatViewer, error)
	HeatFrames(ctx context.Context, eventID string) (serving.HeatFrames, error)
	Line(ctx context.Context, ticket string) (serving.Line[engine.Place], uint32, error)

	Ready() error
	Voting() error
	Done() <-chan struct{}
	Err() error
	Status() []engine.GroupStatus
	Warnings() []string
	Seen() []engine.SeenNode
}
