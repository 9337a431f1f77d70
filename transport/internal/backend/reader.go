package backend

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine"
)

// Reader serves public reads, websockets and health probes. A gateway implements it from its copies of a node's state. For the
// methods, see [engine.Engine].
type Reader interface {
	Event(ctx context.Context, eventID string) (engine.Event, error)
	Events(ctx context.Context, f engine.EventFilter) (engine.EventPage, error)
	Published(ctx context.Context, eventID string) (bool, error)

	SeatMap(ctx context.Context, eventID string, minVersion uint64) (*engine.SeatMap, error)
	SeatVersions(ctx context.Context, eventID string, minVersion uint64) (*engine.SeatMap, error)
	SeatVersion(ctx context.Context, eventID string) (engine.Cursor, error)
	Changes(ctx context.Context, eventID string, since ...uint64) (engine.Changes, error)
	Watch(ctx context.Context, eventID string, from engine.Cursor) (Watcher, error)
	Stale(ctx context.Context, eventID string) (time.Duration, error)

	HeatViewer(ctx context.Context, eventID string) (HeatViewer, error)
	HeatFrames(ctx context.Context, eventID string) (HeatFrames, error)
	Line(ctx context.Context, ticket string) (Line, uint32, error)

	Ready() error
	Voting() error
	Done() <-chan struct{}
	Err() error
	Status() []engine.GroupStatus
	Warnings() []string
	Seen() []engine.SeenNode
}

// Watcher signals that an event has changed. Its user is the event's hub, the component of a server that reads the changes and sends them
// to the event's websockets.
type Watcher interface {
	// Signal returns a channel that gets a value after each change of the event. Several changes may share one value.
	Signal() <-chan struct{}
	// Close ends the signals. It is called once.
	Close()
}

// HeatViewer reports where on an event's seat map one client is looking; see [engine.HeatViewer]. That is an input of the event's heat,
// the measure of how contested its seats are. Only the goroutine that reads the client's connection calls it.
type HeatViewer interface {
	Look(at engine.Sight) error
	Focus() engine.HeatFocus
	Close()
}

// HeatFrames gives a hub the heat of an event, frame by frame; see [engine.HeatFrames]. Only the hub calls it.
type HeatFrames interface {
	Sections() int
	Classes() engine.HeatClasses
	Next() engine.HeatChange
	Looks(foci []engine.HeatFocus) (looks []engine.HeatLook, viewers int, err error)
}

// Line is a waiting room as this replica has it; see [engine.Line]. Values for the same waiting room are equal. Hubs
// and the connections' readers call it.
type Line interface {
	// View locks the waiting room while fn runs. fn must not keep the view.
	View(fn func(v LineView)) error
	// Place returns everything that the holder of ticket number n may know.
	Place(ctx context.Context, n uint32) (engine.Place, error)
}

// LineView is a waiting room at one moment.
type LineView interface {
	// Version changes whenever the waiting room or one of its tickets changes.
	Version() uint64
	// At returns the state of ticket number n. If there is no such ticket, state is engine.QueueLeft. If the ticket does
	// not wait, position is 0.
	At(n uint32) (state engine.QueueState, position int)
}
