package engine

import (
	"context"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/waitroom"
)

func (s servingNode) Line(ctx context.Context, ticket string) (serving.Line[Place], uint32, error) {
	room, n, err := s.existingTicket(ctx, ticket)
	if err != nil {
		return nil, 0, err
	}
	return servingLine{s.e.lineOf(room)}, n, nil
}

func (s servingNode) existingTicket(ctx context.Context, ticket string) (*queue.Room, uint32, error) {
	room, n, err := s.e.findTicket(ctx, ticket)
	if err == nil {
		_, err = room.ReadTicket(ctx, n)
	}
	return room, n, err
}

func (s servingNode) LineOf(ctx context.Context, eventID string) (serving.LocalLine[Place], error) {
	_, room, err := s.e.eventLine(ctx, eventID)
	if err != nil {
		return nil, err
	}
	return servingLine{s.e.lineOf(room.Room)}, nil
}

// updateMaxAge is just under half a second, so that polls at that interval always get a new document.
const updateMaxAge = 450 * time.Millisecond

func (s servingNode) LineUpdate(ctx context.Context, ticket string, since uint64) (serving.LineUpdate, error) {
	room, _, err := s.existingTicket(ctx, ticket)
	if err != nil {
		return serving.LineUpdate{}, err
	}
	report, err := s.e.progressOf(ctx, room, updateMaxAge)
	if err != nil {
		return serving.LineUpdate{}, err
	}
	u := serving.LineUpdate{Line: fmt.Sprintf("%d/%d", room.Group, room.No), Document: report.Document, Basis: report.Basis}
	err = room.View(func(line *waitroom.Room, now int64) {
		changed, known := line.ChangedSince(since)
		u.Version = line.Version()
		u.ServerTime = unixMilli(now)
		u.Changed = changed
		u.Gap = !known
	})
	return u, err
}

func (s servingNode) DrawChunk(ctx context.Context, eventID, drawID string, chunk int) ([]byte, error) {
	ref, general, err := s.e.eventRoom(ctx, eventID)
	if err != nil {
		return nil, err
	}
	return general.DrawChunk(ctx, ref.No, drawID, chunk)
}

// servingLine values for the same line are equal, because lineOf returns the same pointer.
type servingLine struct{ *roomLine }

func (l servingLine) View(fn func(serving.LineView)) error {
	return l.room.View(func(room *waitroom.Room, _ int64) { fn(lineView{room}) })
}

func (l servingLine) Place(ctx context.Context, n uint32) (Place, error) {
	return l.e.positionOf(ctx, l.room, n)
}

func (l servingLine) Number(ticket string) (uint32, bool) { return l.room.TicketNumber(ticket) }

func (l servingLine) Ticket(n uint32) string { return l.room.TicketID(n) }

func (l servingLine) Inspect(fn func(serving.LineDetails)) error {
	return l.room.View(func(room *waitroom.Room, now int64) { fn(lineDetails{lineView{room}, now}) })
}

func (l servingLine) Replicas() int { return len(l.e.replicas.Nodes()) }

func (l servingLine) InspectReplica(i int, fn func(serving.LineDetails)) error {
	g := l.e.replicas.Nodes()[i].Replica(l.room.Group)
	return l.room.ViewIn(g, func(room *waitroom.Room, now int64) { fn(lineDetails{lineView{room}, now}) })
}

// lineView has only a pointer, so that View allocates nothing.
type lineView struct{ room *waitroom.Room }

func (v lineView) Version() uint64 { return v.room.Version() }

func (v lineView) At(n uint32) (string, int) {
	s, position, ok := v.room.State(n)
	if !ok {
		return string(QueueLeft), 0
	}
	state, _ := queueState(s)
	return string(state), int(position)
}

func (v lineView) Stamp(n uint32) uint64 { return v.room.Stamp(n) }

func (v lineView) Admitted(fn func(n uint32, deadline int64, started bool)) { v.room.EachAdmission(fn) }

type lineDetails struct {
	lineView
	now int64 // the log's time, in unix ms
}

func (v lineDetails) Crowd() (lobby, line int) {
	info := v.room.Info(v.now)
	return int(info.InLobby), int(info.Waiting)
}

func (v lineDetails) Inside() int {
	info := v.room.Info(v.now)
	return int(info.Admitted + info.InShop)
}

func (v lineDetails) Drawn() bool { return v.room.Info(v.now).Phase == waitroom.Opened }

func (v lineDetails) ETA(n uint32) *serving.Wait {
	t, ok := v.room.Ticket(n, v.now)
	if !ok || t.State != waitroom.Waiting {
		return nil
	}
	return (*serving.Wait)(queue.Estimate(&queue.TicketView{Ticket: t, Room: v.room.Info(v.now), Now: v.now}))
}

func (v lineDetails) Bytes() int { return v.room.Bytes() }
