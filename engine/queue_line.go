package engine

import (
	"context"
	"sync/atomic"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/waitroom"
)

// This file gives servers and tests direct access to a line, which is one queue of a waiting room. They refer to queue tickets by
// their numbers in the line, and read many of them under one lock.
//
// A queue ticket stands for one buyer's position. Buyers who come before the opening wait in the lobby, until a random draw puts
// them in line. An admitted buyer has a deadline to begin a session in the shop.

// Line gives callers that follow many tickets of a waiting room cheap access to their positions. Each room
// has one Line, which needs no Close.
type Line struct {
	impl any // *roomLine, hidden to keep builds fast: see instance.go
}

// roomLine is the state behind a Line.
type roomLine struct {
	e    *instance
	room *queue.Room

	codec     atomic.Pointer[requestCodec] // packs and unpacks the seats that buyers ask for while they wait; the latest one built
	preparing chan struct{}                // a lock, held while readyCodec commits what the room needs to accept such requests
}

// Line returns the line of a queue ticket, and the ticket's number in it. Errors: ErrUnknownTicket, and read errors.
func (eng *Engine) Line(ctx context.Context, ticket string) (*Line, uint32, error) {
	e := instanceOf(eng)
	room, n, err := e.findTicket(ctx, ticket)
	if err != nil {
		return nil, 0, err
	}
	if _, err := room.ReadTicket(ctx, n); err != nil {
		return nil, 0, err
	}
	return e.lineOf(room), n, nil
}

// lineOf returns the same *Line for the same room, so that callers can compare it.
func (e *instance) lineOf(room *queue.Room) *Line {
	line, known := e.lines.Load(room)
	if !known {
		line, _ = e.lines.LoadOrStore(room, &Line{&roomLine{e: e, room: room, preparing: make(chan struct{}, 1)}})
	}
	return line.(*Line)
}

// View calls fn while the waiting room is locked. fn must be quick, must not call methods of the engine,
// and must not keep v.
func (line *Line) View(fn func(v LineView)) error {
	if fn == nil {
		return input.Invalid("fn", "is nil")
	}
	return line.impl.(*roomLine).room.View(func(room *waitroom.Room, now int64) { fn(LineView{room, now}) })
}

// Place returns the state of ticket n, with its admission token once it is admitted.
func (line *Line) Place(ctx context.Context, n uint32) (Place, error) {
	l := line.impl.(*roomLine)
	return l.e.positionOf(ctx, l.room, n)
}

// LineOf returns the line of an event's waiting room. Errors: ErrUnknownEvent, ErrNoWaitingRoom, and read errors.
func (eng *Engine) LineOf(ctx context.Context, eventID string) (*Line, error) {
	e := instanceOf(eng)
	_, room, err := e.eventLine(ctx, eventID)
	if err != nil {
		return nil, err
	}
	return e.lineOf(room.Room), nil
}

// Number returns a queue ticket's number in this line; ok is false for a forged ticket and for one of
// another room.
//
//go:noinline
func (line *Line) Number(ticket string) (n uint32, ok bool) {
	return line.impl.(*roomLine).room.TicketNumber(ticket)
}

// Ticket returns the id of ticket n.
//
//go:noinline
func (line *Line) Ticket(n uint32) string { return line.impl.(*roomLine).room.TicketID(n) }

// Replicas returns the number of the line's replicas in this process.
//
//go:noinline
func (line *Line) Replicas() int { return len(line.impl.(*roomLine).e.replicas.Nodes()) }

// ViewReplica is View for replica i, 0…Replicas()-1, even if that replica is behind. Tests use it to
// compare replicas.
func (line *Line) ViewReplica(i int, fn func(v LineView)) error {
	l := line.impl.(*roomLine)
	g := l.e.replicas.Nodes()[i].Group(l.room.Group)
	return l.room.ViewIn(g, func(room *waitroom.Room, now int64) { fn(LineView{room, now}) })
}

// LineView is the state of a line at one moment.
type LineView struct {
	room *waitroom.Room
	now  int64 // the log's time, in Unix milliseconds
}

// Version grows with every change of the waiting room and its tickets.
func (v *LineView) Version() uint64 { return v.room.Version() }

// Crowd returns how many holders wait for the draw, and how many wait in line.
func (v *LineView) Crowd() (lobby, line int) {
	info := v.room.Info(v.now)
	return int(info.InLobby), int(info.Waiting)
}

// At returns a ticket's state and its position, which is 0 unless the ticket waits in line. It takes O(log
// n) time and allocates nothing.
func (v *LineView) At(n uint32) (state QueueState, position int) {
	s, at, ok := v.room.State(n)
	if !ok {
		return QueueLeft, 0
	}
	state, _ = queueState(s)
	return state, int(at)
}

// Stamp returns a value that changes whenever ticket n's Place.Request or Place.HasEmail changes. It takes constant time.
func (v *LineView) Stamp(n uint32) uint64 { return v.room.Stamp(n) }

// Admitted calls fn for each admission that is not over, in no order. deadline, in unix ms, is the end of
// the session if it has started, or else the latest time to start it.
func (v *LineView) Admitted(fn func(n uint32, deadline int64, started bool)) {
	v.room.EachAdmission(fn)
}

// Drawn reports whether the draw is done. It is also true if nobody took part.
func (v *LineView) Drawn() bool { return v.room.Info(v.now).Phase == waitroom.Opened }

// Inside returns the number of admitted holders, including those who have not begun their session.
func (v *LineView) Inside() int {
	info := v.room.Info(v.now)
	return int(info.Admitted + info.InShop)
}

// Bytes estimates the memory of the line in this replica.
func (v *LineView) Bytes() int { return v.room.Bytes() }

// ETA returns the expected wait of ticket n. It is nil if the ticket does not wait in line, or if the wait
// is unknown.
func (v *LineView) ETA(n uint32) *Span {
	t, ok := v.room.Ticket(n, v.now)
	if !ok || t.State != waitroom.Waiting {
		return nil
	}
	return (*Span)(queue.Estimate(&queue.TicketView{Ticket: t, Room: v.room.Info(v.now), Now: v.now}))
}
