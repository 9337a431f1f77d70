// Package engineapi is plumbing: it declares the interfaces through which a server calls its engine, for package transport
// and the packages below it. Applications use their aliases, such as transport.Engine.
package engineapi

import (
	"context"
	"io"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// Engine is the interface that applications know as transport.Engine; see [engine.Engine] for what its methods do. No methods may be added
// to it, because that would break the applications that implement it. It is called from many goroutines at once.
type Engine interface {
	Reader

	PutChart(ctx context.Context, chartID string, c *chart.Chart) (engine.ChartInfo, bool, error)
	Chart(ctx context.Context, chartID, sha256 string) ([]byte, engine.ChartInfo, error)

	CreateEvent(ctx context.Context, spec engine.EventSpec) (engine.Event, error)

	Block(ctx context.Context, r engine.BlockRequest) (engine.BlockResult, error)
	Blocks(ctx context.Context, eventID string) (engine.BlockList, error)

	Hold(ctx context.Context, r engine.HoldRequest) (engine.Hold, error)
	Alternatives(ctx context.Context, eventID string, seatIDs []string, max int) ([][]string, error)
	HoldByID(ctx context.Context, holdID string) (engine.Hold, error)
	Fence(ctx context.Context, holdID string, token uint64) (engine.Hold, error)
	Extend(ctx context.Context, r engine.ExtendRequest) (engine.Hold, error)
	Release(ctx context.Context, r engine.ReleaseRequest) error
	Book(ctx context.Context, r engine.BookRequest) (engine.Booking, error)
	BookingByID(ctx context.Context, id string) (engine.Booking, error)
	CancelBooking(ctx context.Context, r engine.CancelRequest) (engine.Booking, error)
	Bookings(ctx context.Context, q engine.BookingQuery) (engine.BookingPage, error)
	Feed(ctx context.Context, q engine.FeedQuery) (engine.FeedPage, error)
	PaymentNotice(ctx context.Context, method string, h http.Header, body []byte) (engine.NoticeResult, error)

	Heat(ctx context.Context, eventID string, seats int) (engine.HeatReport, error)

	Join(ctx context.Context, r engine.JoinRequest) (engine.Place, error)
	QueuePlace(ctx context.Context, ticket string) (engine.Place, error)
	LeaveQueue(ctx context.Context, ticket string) error
	Room(ctx context.Context, eventID string) (engine.Room, error)
	SetRoom(ctx context.Context, eventID string, c engine.RoomChange) (engine.Room, error)
	DrawOf(ctx context.Context, eventID string) (engine.Draw, error)
	WriteEntrants(ctx context.Context, eventID string, w io.Writer) error
	RoomKeys(ctx context.Context, eventID string) ([]engine.RoomKey, error)
	VerifyAdmission(ctx context.Context, r engine.VerifyRequest) (engine.VerifiedAdmission, error)

	ClusterStatus(ctx context.Context) (*engine.ClusterView, error)
	AddNode(ctx context.Context, c engine.NodeChange) error
	DrainNode(ctx context.Context, c engine.NodeChange) error
	RemoveNode(ctx context.Context, c engine.NodeChange) error
	TransferLead(ctx context.Context, group int, from, to string) ([]int, error)

	OpenPayments(ctx context.Context, q engine.PaymentQuery) (engine.OpenPaymentPage, error)
	EndedPayments(ctx context.Context, q engine.PaymentQuery) (engine.EndedPaymentPage, error)
	EndPayment(ctx context.Context, r engine.EndPaymentRequest) (engine.Payment, error)

	Backup(ctx context.Context, w io.Writer) error
}

// Reader holds the methods of an [Engine] that serve public reads, websockets and health probes. It is separate because a gateway, which
// is a server without an engine, implements these methods from its copies of a node's state. For the methods, see [engine.Engine].
type Reader interface {
	Event(ctx context.Context, eventID string) (engine.Event, error)
	Events(ctx context.Context, f engine.EventFilter) (engine.EventPage, error)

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
	Done() <-chan struct{}
	Err() error
	Status() []engine.GroupStatus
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
