// Package serving is what Usher's own server and tools need from an engine beyond its public API. Start at [Of].
//
// Package engine imports this package, so the type parameter Place stands for engine.Place. Errors are named as in package engine.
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

// Bind is set by package engine, and only Of calls it.
var Bind func(engine any) any

// Of returns the Node of an *engine.Engine, without allocating.
func Of[Place any](e interface {
	QueuePlace(ctx context.Context, ticket string) (Place, error)
}) Node[Place] {
	return Bind(e).(Node[Place])
}

// Node is an engine as its server sees it. It is safe for concurrent use. Its methods never panic, and fail with ErrClosed or do
// nothing once the engine is closed.
type Node[Place any] interface {
	// Published reports whether everybody may see an event. It waits for no leader, unless the caller may not see the event.
	// Error: ErrUnknownEvent.
	Published(ctx context.Context, eventID string) (bool, error)
	// Stale returns how long it has been since this process heard from a leader of the event's group, or 0 if there is a leader.
	// It needs no quorum. Error: ErrUnknownEvent.
	Stale(ctx context.Context, eventID string) (time.Duration, error)
	// Signals follows an event. Errors: ErrUnknownEvent, and ErrEpochChanged unless epoch is the event's or empty.
	Signals(ctx context.Context, eventID, epoch string) (Watcher, error)
	// EventRevision is a cheap check for changed settings. Errors: ErrUnknownEvent, read errors.
	EventRevision(ctx context.Context, eventID string) (EventRevision, error)
	// LimitedTypes is a cheap check of which ticket types are on sale. Errors: ErrUnknownEvent, read errors.
	LimitedTypes(ctx context.Context, eventID string) (LimitedTypes, error)
	// ReservedTypes returns an event's setting, which is shared and must not be changed. It reads only this replica, and returns
	// nil for an event that is unknown there.
	ReservedTypes(ctx context.Context, eventID string) map[string]eventspec.ReservedType
	// HoldEvent returns the event, or the first event, for which a hold's id was issued. It reads no state, so it also works for
	// a forgotten hold. Error: ErrUnknownHold.
	HoldEvent(ctx context.Context, holdID string) (eventID string, err error)
	// BookingOwner cheaply returns a booking's HolderID, and its own and its items' EventIDs. It has the errors of Engine.BookingByID.
	BookingOwner(ctx context.Context, bookingID string) (holderID string, eventIDs []string, err error)
	// FindChart is Engine.Chart for only SHA256 and Private. It does not read the document.
	FindChart(ctx context.Context, chartID, sha256 string) (sum string, private bool, err error)

	HeatViewer(ctx context.Context, eventID string) (HeatViewer, error)
	// HeatFrames starts with the event's current heat as its Classes.
	HeatFrames(ctx context.Context, eventID string) (HeatFrames, error)

	// Line returns a queue ticket's line and number. Errors: ErrUnknownTicket, read errors.
	Line(ctx context.Context, ticket string) (Line[Place], uint32, error)
	// LineOf returns an event's general line, or that of engine.WithLine. Errors: ErrUnknownEvent, ErrNoWaitingRoom, read errors.
	LineOf(ctx context.Context, eventID string) (LocalLine[Place], error)
	// LineUpdate returns what has happened in a queue ticket's line since it had a version. It has the errors of Line.
	LineUpdate(ctx context.Context, ticket string, since uint64) (LineUpdate, error)
	// DrawChunk returns one chunk of a draw's result, for progress.DrawnPlace. drawID comes from the progress document. A chunk
	// never changes. It is empty if the waiting room has another draw, or the draw has no such chunk. Errors: ErrUnknownEvent,
	// ErrNoWaitingRoom, ErrDrawNotDone, read errors.
	DrawChunk(ctx context.Context, eventID, drawID string, chunk int) ([]byte, error)

	// BeginAttempt makes the rejection of a write final for all attempts with this idempotency key, which may be empty. It fails
	// if an earlier attempt has decided the response. Otherwise the caller must make the write with the returned context, and pass its
	// error, which may be nil, through end.
	BeginAttempt(ctx context.Context, idempotencyKey string, w Write) (_ context.Context, end func(error) error, _ error)

	// TrustsCaller reports whether a method is a payment.Believer, and so only for operators.
	TrustsCaller(method string) bool
	SandboxIsLocal() bool

	// SetWarning replaces the node's warning about a subject, also in the cluster's status. text is a sentence that says what to
	// do, or "" for none.
	SetWarning(about, text string)
	// SetGateways replaces this node's gateways in the cluster's status. The list must not change afterwards.
	SetGateways(gateways []Gateway)
	// Meet exchanges lineages, and returns the engine's own. If one of the others replaces it, the engine first stops selling
	// permanently. The others need not be trusted, because only somebody who has this cluster's backup can make a lineage that replaces it.
	Meet(others ...Lineage) Lineage
}

// Plain data of the log's layer, which transport may not import.
type (
	Gateway = raftfsm.Gateway
	// Lineage names a cluster and those that it replaces. It has no secrets, and its JSON is meant for other nodes and gateways.
	Lineage = directory.Lineage
)

type Watcher interface {
	// Signal returns a channel that gets one value for one or more changes of seats or holds, and one when the engine is closed.
	Signal() <-chan struct{}
	Close()
}

type EventRevision struct {
	Epoch           string
	SettingsVersion uint32
	Cancelled       bool // a cancellation does not change SettingsVersion
}

// LimitedTypes has the engine.TicketTypeStatus of each ticket type that has dates or a cap. It leaves out reserved types, so it is
// the same for all callers. It is shared, and never changes.
type LimitedTypes map[string]string
