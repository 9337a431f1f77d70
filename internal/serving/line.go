package serving

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine/progress"
)

// Line reads many queue tickets under one lock. Values for the same line are equal. It is safe for concurrent use.
type Line[Place any] interface {
	// View calls fn while the line is locked. fn must be quick, must not call the engine, and must not keep v.
	View(fn func(v LineView)) error
	// Place returns all that the holder of ticket n may know, including the admission token.
	Place(ctx context.Context, n uint32) (Place, error)
}

type LineView interface {
	// Version changes whenever the waiting room or one of its tickets changes.
	Version() uint64
	// At returns the engine.QueueState of ticket n, which is QueueLeft if there is no such ticket, and its position, which is 0 unless
	// it waits in line. It takes logarithmic time and allocates nothing.
	At(n uint32) (state string, position int)
	// Stamp returns a value that changes whenever ticket n's Place.Request or Place.HasEmail changes. It takes constant time.
	Stamp(n uint32) uint64
	// Admitted calls fn for each admission that is not over, in no order. deadline, in unix ms, is the end of the session if it has
	// started, or else the latest time to start it.
	Admitted(fn func(n uint32, deadline int64, started bool))
}

// LocalLine is a line of an engine in this process, for the benchmarks and the demo.
type LocalLine[Place any] interface {
	Line[Place]
	// Number returns a ticket's number, or false if it is forged or of another line.
	Number(ticket string) (n uint32, ok bool)
	Ticket(n uint32) string
	Inspect(fn func(v LineDetails)) error
	Replicas() int
	// InspectReplica is Inspect for one of the Replicas in this process, even if it is behind.
	InspectReplica(i int, fn func(v LineDetails)) error
}

type LineDetails interface {
	LineView
	// Crowd counts the holders who wait for the draw, and those in line.
	Crowd() (lobby, line int)
	// Inside counts the admitted holders, even those who have not begun their session.
	Inside() int
	// Drawn reports whether the draw is done, or had no participants.
	Drawn() bool
	// ETA is nil if ticket n does not wait in line, or the wait is unknown.
	ETA(n uint32) *Wait
	Bytes() int
}

// Wait is in seconds from now.
type Wait struct{ Low, High int }

// LineUpdate lets a gateway compute new positions from Document, and read again only the tickets that have changed otherwise.
type LineUpdate struct {
	Line       string    `json:"line"` // the same for all tickets of a waiting room, on every node
	Version    uint64    `json:"version"`
	ServerTime time.Time `json:"server_time"`
	// Document is shared, and may be half a second older than Version.
	Document *progress.Document `json:"document"`
	// Basis differs from the previous update's if any Place may have changed in a way that neither Document nor Changed shows, as
	// when an event is published.
	Basis string `json:"basis"`
	// Changed lists the numbers of the tickets whose state, events or admission token have changed, except by the draw.
	Changed []uint32 `json:"changed,omitempty"`
	// Gap means that any ticket may have changed.
	Gap bool `json:"gap,omitempty"`
}
