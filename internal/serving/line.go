package serving

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine/progress"
)

// Line reads many queue tickets of one line cheaply: by their numbers, and under one lock. Values for the same line are equal. It is
// safe for concurrent use.
type Line[Place any] interface {
	// View calls fn while the line is locked. fn must be quick, must not call the engine, and must not keep v.
	View(fn func(v LineView)) error
	// Place returns everything that the holder of ticket n may know, which includes the admission token.
	Place(ctx context.Context, n uint32) (Place, error)
}

// LineView is the tickets of a line at one moment.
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

// LocalLine is a line of an engine in this process. The benchmarks and the demo drive their crowds through it.
type LocalLine[Place any] interface {
	Line[Place]
	// Number returns a queue ticket's number; ok is false for a forged ticket and for one of another line.
	Number(ticket string) (n uint32, ok bool)
	// Ticket returns the id of ticket n.
	Ticket(n uint32) string
	// Inspect is View with more details.
	Inspect(fn func(v LineDetails)) error
	// Replicas returns the number of the line's replicas in this process.
	Replicas() int
	// InspectReplica is Inspect for replica i, 0…Replicas()-1, even if that replica is behind.
	InspectReplica(i int, fn func(v LineDetails)) error
}

// LineDetails is the whole state of a LocalLine at one moment.
type LineDetails interface {
	LineView
	// Crowd returns how many holders wait for the draw, and how many wait in line.
	Crowd() (lobby, line int)
	// Inside returns the number of admitted holders, including those who have not begun their session.
	Inside() int
	// Drawn reports whether the draw is done. It is also true if nobody took part.
	Drawn() bool
	// ETA returns the expected wait of ticket n. It is nil if the ticket does not wait in line, or if the wait is unknown.
	ETA(n uint32) *Wait
	// Bytes estimates the memory of the line in this replica.
	Bytes() int
}

// Wait is a time from now, between Low and High whole seconds.
type Wait struct{ Low, High int }

// LineUpdate lets a gateway keep its copies of places current. It works out new positions from Document, and reads again only
// the tickets that have changed in another way.
type LineUpdate struct {
	Line       string    `json:"line"` // the same for all tickets of a waiting room, on every node
	Version    uint64    `json:"version"`
	ServerTime time.Time `json:"server_time"`
	// Document gives the positions. It is shared, and may be half a second older than Version.
	Document *progress.Document `json:"document"`
	// Basis is a value to compare with that of the previous update. If it differs, any Place may have changed in a way that neither
	// Document nor Changed shows, for example because an event was published.
	Basis string `json:"basis"`
	// Changed lists the numbers of the tickets whose state, events or admission token have changed, except by the draw.
	Changed []uint32 `json:"changed,omitempty"`
	// Gap means that the changes are no longer known: any ticket may have changed.
	Gap bool `json:"gap,omitempty"`
}
