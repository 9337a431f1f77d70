package queue

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/syncmap"
	"github.com/usherhq/usher/waitroom"
)

const defaultWaiting = 65_536

type Config struct {
	Replicas   *replicas.Set
	Ready      func() error // returns nil once the engine is ready
	Logger     *slog.Logger
	MaxWaiting int // how many joins of a room may wait to be sent; 0 means 65,536
}

type Queues struct {
	Config
	ctx    context.Context
	rooms  syncmap.Map // roomKey → *Room
	joins  joinSenders
	health healthInbox
}

type roomKey struct {
	group int
	no    uint32
}

// New needs a ctx that ends when the engine is closed.
func New(ctx context.Context, cfg Config) *Queues {
	cfg.MaxWaiting = cmp.Or(cfg.MaxWaiting, defaultWaiting)
	return &Queues{Config: cfg, ctx: ctx, health: healthInbox{groups: make(map[int]map[uint32]reported)}}
}

// AwaitEnd stops new senders of joins, and waits for the running ones.
func (q *Queues) AwaitEnd() { q.joins.close() }

func (q *Queues) Forget() { q.rooms.Clear() }

func (q *Queues) ForgetArchived() {
	for key := range q.rooms.Range {
		at := key.(roomKey)
		_ = q.Replicas.Reader(at.group).ViewRooms(func(rs *waitroom.Rooms) { // a halted replica is skipped
			if _, archived := rs.Archived(at.no); archived {
				q.rooms.Delete(key)
			}
		})
	}
}

// RoomOfEvent returns an event's room, and the event's index among the room's events. The error is replicas.ErrNotHere if the
// event has no room yet.
func (q *Queues) RoomOfEvent(ctx context.Context, group int, event uint32) (room *Room, night int, err error) {
	var info waitroom.RoomInfo
	err = q.Replicas.RetryAfterCatchUp(ctx, group, func() error {
		g := q.Replicas.Reader(group)
		no := uint32(0)
		found := false
		if err := g.ViewRooms(func(rs *waitroom.Rooms) { no, found = rs.ForEvent(event) }); err != nil {
			return err
		}
		if !found {
			return fmt.Errorf("%w: event %d of group %d has no waiting room yet", replicas.ErrNotHere, event, group)
		}
		return viewRoom(g, no, func(room *waitroom.Room) { info = room.Info(g.Now()) })
	})
	if err != nil {
		return nil, 0, err
	}
	return q.cacheRoom(group, &info), slices.Index(info.Events, event), nil
}

func (q *Queues) cacheRoom(group int, info *waitroom.RoomInfo) *Room {
	if known := q.cachedRoom(group, info.No); known != nil {
		return known
	}
	room := newRoom(q, group, info)
	_ = room.View(func(*waitroom.Room, int64) {}) // reads the numbering of the tickets; after an error, the next view does
	actual, _ := q.rooms.LoadOrStore(roomKey{group, info.No}, room)
	return actual.(*Room)
}

func (q *Queues) cachedRoom(group int, no uint32) *Room {
	room, _ := q.rooms.Load(roomKey{group, no})
	r, _ := room.(*Room)
	return r
}

// RoomOfTicket returns ErrUnknownTicket for a malformed or forged id.
func (q *Queues) RoomOfTicket(ctx context.Context, ticket string) (*Room, uint32, error) {
	id, ok := publicid.Parse(publicid.QueueTicket, ticket)
	if !ok {
		return nil, 0, waitroom.ErrUnknownTicket
	}
	room, err := q.RoomByNumber(ctx, id.Group, id.Event)
	if err == nil && !room.ownsTicket(&id) {
		err = waitroom.ErrUnknownTicket
	}
	return room, id.Number, err
}

// Cached is RoomOfTicket without waiting. It returns nil unless the ticket is valid and its room is cached.
func (q *Queues) Cached(ticket string) (*Room, uint32) {
	if id, ok := publicid.Parse(publicid.QueueTicket, ticket); ok {
		if room := q.cachedRoom(id.Group, id.Event); room != nil && room.ownsTicket(&id) {
			return room, id.Number
		}
	}
	return nil, 0
}

// RoomByNumber returns waitroom.ErrUnknownTicket for an unknown room, because the numbers come from queue tickets.
func (q *Queues) RoomByNumber(ctx context.Context, group int, no uint32) (*Room, error) {
	if room := q.cachedRoom(group, no); room != nil {
		return room, nil
	}
	if err := q.Ready(); err != nil {
		return nil, err
	}
	if !q.Replicas.Has(group) {
		return nil, waitroom.ErrUnknownTicket
	}
	var info waitroom.RoomInfo
	err := q.Replicas.RetryAfterCatchUp(ctx, group, func() error {
		g := q.Replicas.Reader(group)
		return viewRoom(g, no, func(room *waitroom.Room) { info = room.Info(g.Now()) })
	})
	if errors.Is(err, replicas.ErrNotHere) {
		return nil, waitroom.ErrUnknownTicket
	}
	if err != nil {
		return nil, err
	}
	return q.cacheRoom(group, &info), nil
}
