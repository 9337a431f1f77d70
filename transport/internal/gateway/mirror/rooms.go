package mirror

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
)

// The mirror of waiting rooms fetches a position when somebody subscribes to it (rooms_lookups.go), and when the upstream says that
// its ticket has changed (rooms_poll.go). Drawn positions come from the published draw (rooms_draw.go). Everything else is computed
// from the progress document (rooms_follower.go). So a person who only waits costs the nodes nothing. The room hub of package live
// reads memory, and never waits for the upstream (room.go).

const (
	callTimeout = 5 * time.Second
	// maxTicketLen, in bytes, is more than any queue ticket has. It bounds the size of a batch.
	maxTicketLen = 128
)

var errMalformedPositions = errors.New("the upstream's response about a waiting room is malformed")

// Rooms has the waiting rooms of the queue tickets that a gateway's clients follow. It is safe for concurrent use.
type Rooms struct {
	// RoomSource makes a mirror the upstream of other gateways. Their requests pass through, so that a chain of gateways does
	// not add up polling intervals.
	RoomSource
	log     *slog.Logger
	ctx     context.Context
	stop    context.CancelFunc
	running sync.WaitGroup

	lookups, retries *lookups

	mu    sync.Mutex       // taken before room.mu
	rooms map[string]*room // by Found.Line; each has a follower
}

// NewRooms returns a mirror of src. It calls src only while a ticket is followed.
func NewRooms(src RoomSource, log *slog.Logger) *Rooms {
	m := &Rooms{RoomSource: src, log: log, lookups: newLookups(true), retries: newLookups(false), rooms: map[string]*room{}}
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

// Line fetches the position of a queue ticket, which therefore shows the caller's earlier writes. It keeps the position current until
// the line's method Release is called with n.
//
// n names this subscription, and is not the ticket's number on the nodes: after a restore, that may be somebody else's.
// Errors: engine.ErrUnknownTicket, engine.ErrClosed, and those of the RoomSource.
func (m *Rooms) Line(ctx context.Context, ticket string) (line backend.Line, n uint32, err error) {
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
	r := m.rooms[found.Line]
	if r == nil {
		r = newRoom(m, found.Line)
		m.rooms[found.Line] = r
		m.running.Go(r.run)
	}
	return r, r.add(ticket, found), nil
}

func (m *Rooms) fetch(ctx context.Context, tickets []string) (PositionsResponse, error) {
	return m.ask(ctx, PositionsRequest{Tickets: tickets})
}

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
