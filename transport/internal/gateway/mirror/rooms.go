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

// A gateway mirrors the waiting rooms in which its clients queue, so that a person who only waits costs the nodes nothing.
//
// A ticket's position is fetched when somebody subscribes to it (rooms_lookups.go), and again when the upstream says that the ticket
// has changed (rooms_poll.go). After the opening draw, positions are read from its published result (rooms_draw.go). Everything else
// is computed from the room's progress document, which says how far the line has moved (rooms_follower.go).

const (
	callTimeout = 5 * time.Second
	// maxTicketLen, in bytes, is more than any queue ticket has. It bounds the size of a batch.
	maxTicketLen = 128
)

var errMalformedPositions = errors.New("the upstream's response about a waiting room is malformed")

// Rooms holds the waiting rooms of the queue tickets that a gateway's clients follow. It is safe for concurrent use.
type Rooms struct {
	// RoomSource is the upstream. It is embedded so that Rooms can itself be the source of other gateways. Their requests go straight to
	// the upstream. If they were served from this copy, each gateway in a chain would add its polling interval to the delay.
	RoomSource
	log     *slog.Logger
	ctx     context.Context
	stop    context.CancelFunc
	running sync.WaitGroup

	// A new subscription's ticket is first looked up in the upstream's own replica. If that lacks the ticket, the lookup is retried,
	// and may then wait for the leader.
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

// Close ends the mirror's goroutines, and waits for them.
func (m *Rooms) Close() {
	m.mu.Lock()
	m.stop()
	m.mu.Unlock()
	m.running.Wait()
}

// Line starts to follow a queue ticket, and returns its waiting room and a handle n for the subscription. The position is fetched from the
// upstream now, so it shows the caller's earlier writes. It is kept current until line.Release(n) is called.
//
// n is not the ticket's number on the nodes. That number would be no safe handle, because after a restore it can belong to another ticket.
// Errors: engine.ErrUnknownTicket, engine.ErrClosed, and those of the RoomSource.
func (m *Rooms) Line(ctx context.Context, ticket string) (line serving.Line[engine.Place], n uint32, err error) {
	found, err := m.lookUp(ctx, ticket)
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

	// Add the ticket to its room. The room's first ticket starts the polling.
	r := m.rooms[found.Line]
	if r == nil {
		r = newRoom(m, found.Line)
		m.rooms[found.Line] = r
		m.running.Go(r.run)
	}
	return r, r.add(ticket, found), nil
}

// fetch reads the positions of queue tickets from the upstream, which may wait for the leader.
func (m *Rooms) fetch(ctx context.Context, tickets []string) (PositionsResponse, error) {
	return m.ask(ctx, PositionsRequest{Tickets: tickets})
}

// ask sends one request for positions, and decodes the response.
func (m *Rooms) ask(ctx context.Context, req PositionsRequest) (PositionsResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	req.Packed = true
	res, err := m.Positions(ctx, req)
	if err == nil {
		err = res.unpack(req.Tickets)
	}
	return res, err
}
