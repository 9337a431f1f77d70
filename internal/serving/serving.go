// Package serving is what Usher's own server and tools need from an engine beyond its public API. Start at [Of].
//
// Package engine imports this package to implement it, so its types cannot be named here. The type parameter Place always
// stands for engine.Place, and errors have the names that package engine gives them.
//
// A gateway has no engine. It implements [Line], [Watcher], [HeatViewer] and [HeatFrames] from its mirrors.
package serving

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/directory"
)

// Bind returns the Node of an *engine.Engine. Package engine sets it, and only Of calls it.
var Bind func(engine any) any

// Of returns the Node of e, which must be an *engine.Engine. It allocates nothing.
func Of[Place any](e interface {
	QueuePlace(ctx context.Context, ticket string) (Place, error)
}) Node[Place] {
	return Bind(e).(Node[Place])
}

// Node is an engine as its server sees it. It is safe for concurrent use. Like the engine's public methods, its methods never
// panic, and fail with ErrClosed or do nothing once the engine is closed.
type Node[Place any] interface {
	// Published reports whether everybody may see an event. It waits for no leader, unless the caller may not see the event.
	// Error: ErrUnknownEvent.
	Published(ctx context.Context, eventID string) (bool, error)
	// Stale returns how long it has been since this process heard from a leader of the event's group, or 0 if there is a leader.
	// It needs no quorum. Error: ErrUnknownEvent.
	Stale(ctx context.Context, eventID string) (time.Duration, error)
	// Signals follows an event. Errors: ErrUnknownEvent, and ErrEpochChanged unless epoch is the event's or empty.
	Signals(ctx context.Context, eventID, epoch string) (Watcher, error)
	// EventRevision is a cheap way to find out whether an event's settings have changed. Errors: ErrUnknownEvent, read errors.
	EventRevision(ctx context.Context, eventID string) (EventRevision, error)
	// LimitedTypes is a cheap way to find out which ticket types are on sale. Errors: ErrUnknownEvent, read errors.
	LimitedTypes(ctx context.Context, eventID string) (LimitedTypes, error)
	// ReservedTypes returns an event's setting of that name, which is shared and must not be changed. It reads only this replica,
	// and returns nil for an event that is unknown there.
	ReservedTypes(ctx context.Context, eventID string) map[string]eventspec.ReservedType
	// HoldEvent returns the event, or the first event, for which a hold's id was issued, also if the hold has been forgotten. It reads
	// no state. The error for any other id is engine.ErrUnknownHold.
	HoldEvent(ctx context.Context, holdID string) (eventID string, err error)
	// BookingOwner is a cheap way to find out a booking's HolderID, and the EventID of the booking and of each of its items. It has the
	// errors of Engine.BookingByID.
	BookingOwner(ctx context.Context, bookingID string) (holderID string, eventIDs []string, err error)
	// FindChart returns the SHA256 and Private of the ChartInfo that Engine.Chart returns, and the same errors. It does not read
	// the document.
	FindChart(ctx context.Context, chartID, sha256 string) (sum string, private bool, err error)

	// HeatViewer returns a viewer of an event, with no focus yet.
	HeatViewer(ctx context.Context, eventID string) (HeatViewer, error)
	// HeatFrames returns a source of frames whose Classes are the event's current heat.
	HeatFrames(ctx context.Context, eventID string) (HeatFrames, error)

	// Line returns the line of a queue ticket, and the ticket's number in it. Errors: ErrUnknownTicket, read errors.
	Line(ctx context.Context, ticket string) (Line[Place], uint32, error)
	// LineOf returns the line of an event's waiting room: the general one, or that of engine.WithLine. Errors: ErrUnknownEvent,
	// ErrNoWaitingRoom, read errors.
	LineOf(ctx context.Context, eventID string) (LocalLine[Place], error)
	// LineUpdate returns what has happened in a queue ticket's line since it had a version. It has the errors of Line.
	LineUpdate(ctx context.Context, ticket string, since uint64) (LineUpdate, error)
	// DrawChunk returns one piece of a draw's result, in which progress.DrawnPlace looks up a buyer's position. drawID comes from
	// the progress document. A chunk never changes. It is empty if the waiting room has another draw, or the draw has no such chunk.
	// Errors: ErrUnknownEvent, ErrNoWaitingRoom, ErrDrawNotDone, read errors.
	DrawChunk(ctx context.Context, eventID, drawID string, chunk int) ([]byte, error)

	// TrustsCaller reports whether a payment method is a payment.Believer, and so is only for operators.
	TrustsCaller(method string) bool
	// SandboxIsLocal returns the engine's Config.LocalSandbox.
	SandboxIsLocal() bool

	// SetWarning adds a problem of the server to the node's warnings, also in the cluster's status. The text is a sentence that says
	// what to do. It replaces the earlier one with the same subject, and "" removes that.
	SetWarning(about, text string)
	// SetGateways replaces this node's gateways in the cluster's status. The list must not change afterwards.
	SetGateways(gateways []Gateway)
	// Meet exchanges lineages, and returns the engine's own. If one of the others replaces it, the engine first stops selling
	// permanently. The others need not be trusted, because only somebody who has this cluster's backup can make a lineage that replaces it.
	Meet(others ...Lineage) Lineage
}

// Plain data of the log's layer, which transport may not import.
type (
	// Gateway is a gateway that is connected to a node.
	Gateway = raftfsm.Gateway
	// Lineage names a cluster and those that it replaces. It has no secrets, and its JSON is meant for other nodes and gateways.
	Lineage = directory.Lineage
)

// Watcher signals that an event has changed, to a caller who then reads the event.
type Watcher interface {
	// Signal returns a channel that gets one value for one or more changes of seats or holds, and one when the engine is closed.
	Signal() <-chan struct{}
	// Close ends the signals.
	Close()
}

// EventRevision tells the states of an event's settings apart.
type EventRevision struct {
	Epoch           string // as in engine.Event, like the next field
	SettingsVersion uint32
	Cancelled       bool // a cancellation does not change SettingsVersion
}

// LimitedTypes has the engine.TicketTypeStatus of each ticket type that has dates or a cap. It leaves out reserved types, so it is
// the same for all callers. It is shared, and never changes.
type LimitedTypes map[string]string
