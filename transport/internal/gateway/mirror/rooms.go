package mirror

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

// A person who only waits costs the nodes nothing. A ticket's position is fetched when somebody subscribes to it, and again when
// the upstream lists the ticket as changed. After the opening draw, positions are read from its published result. Everything else
// is computed from the room's progress document.

const (
	callTimeout = 5 * time.Second
	// maxTicketLen, in bytes, is more than any queue ticket has. It bounds the size of a batch.
	maxTicketLen = 128
)

var errMalformedPositions = errors.New("the upstream's response about a waiting room is malformed")

// Rooms holds the waiting rooms of the queue tickets that a gateway's clients follow. It is safe for concurrent use.
type Rooms struct {
	// RoomSource is embedded so that the requests of downstream gateways go straight to the upstream. Served from this copy, each
	// gateway in a chain would add its polling interval to the delay.
	RoomSource
	log     *slog.Logger
	ctx     context.Context
	stop    context.CancelFunc
	running sync.WaitGroup

	// See lookUp.
	lookups, retries *lookups

	mu    sync.Mutex       // taken before room.mu
	rooms map[string]*room // by FoundPosition.Line; each has at least one follower
}

// NewRooms returns a mirror of src. It calls src only while a ticket is followed.
func NewRooms(src RoomSource, log *slog.Logger) *Rooms {
	const replicaOnly, mayAskLeader = true, false
	m := &Rooms{RoomSource: src, log: log, lookups: newLookups(replicaOnly), retries: newLookups(mayAskLeader), rooms: map[string]*room{}}
	m.ctx, m.stop = context.WithCancel(context.Background())
	return m
}

func (m *Rooms) Close() {
	m.mu.Lock()
	m.stop()
	m.mu.Unlock()
	m.running.Wait()
}

// Line follows a queue ticket until line.Release(n). The position is fetched now, so it shows the caller's earlier writes. The
// handle n is not the ticket's number, which can belong to another ticket after a restore. Errors: engine.ErrUnknownTicket,
// engine.ErrClosed, and those of the RoomSource.
func (m *Rooms) Line(ctx context.Context, ticket string) (line serving.Line[engine.Place], n uint32, err error) {
	found, foreign, err := m.lookUp(ctx, ticket)
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case m.ctx.Err() != nil:
		return nil, 0, engine.ErrClosed
	case err != nil:
		return nil, 0, err
	case found == nil:
		return nil, 0, engine.ErrUnknownTicket
	}

	r := m.rooms[found.Line]
	if r == nil {
		r = newRoom(m, found.Line)
		m.rooms[found.Line] = r
		m.running.Go(r.run)
	}
	return r, r.add(ticket, found, foreign), nil
}

func (m *Rooms) fetch(ctx context.Context, tickets []string) (PositionsResponse, error) {
	return m.ask(ctx, PositionsRequest{Tickets: tickets})
}

func (m *Rooms) ask(ctx context.Context, req PositionsRequest) (PositionsResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	res, err := m.Positions(ctx, req)
	if err == nil {
		err = res.unpack(req.Tickets)
	}
	return res, err
}
