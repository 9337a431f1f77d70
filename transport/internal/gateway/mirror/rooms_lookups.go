package mirror

import (
	"context"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/gateway/link"
)

// fetchers is how many batches of a kind may be in flight. Later ones gather meanwhile.
const fetchers = 4

// lookups fetches the positions of new subscriptions in batches, since a crowd subscribes all at once.
type lookups struct {
	local    bool // the upstream must answer from its own replica, without asking the leader
	inFlight chan struct{}

	mu   sync.Mutex // taken before Rooms.mu
	pace link.Pace
	open *batch // the batch that still takes tickets; may be nil
}

func newLookups(local bool) *lookups {
	return &lookups{local: local, inFlight: make(chan struct{}, fetchers)}
}

type batch struct {
	tickets   []string
	holders   []string      // for whom each ticket is read
	done      chan struct{} // closed when positions and err are set
	positions PositionsResponse
	err       error
}

// lookUp returns the position of a queue ticket, or nil if it is unknown. foreign says that the caller acts for another holder. If the
// upstream's replica lacks the ticket, it retries in a separate batch, which may wait for the leader without delaying other lookups.
func (m *Rooms) lookUp(ctx context.Context, ticket string) (found *FoundPosition, foreign bool, err error) {
	if len(ticket) > maxTicketLen {
		return nil, false, nil
	}
	for _, stage := range []*lookups{m.lookups, m.retries} {
		pending, index := stage.add(m, ticket, engine.CallerFrom(ctx).Holder)
		if pending == nil {
			return nil, false, engine.ErrClosed
		}
		select {
		case <-pending.done:
		case <-ctx.Done():
			return nil, false, ctx.Err()
		}
		if pending.err != nil {
			return nil, false, pending.err
		}
		found, err = pending.positions.at(index)
		if found != nil {
			return found, pending.positions.Foreign[index], nil
		}
	}
	return nil, false, err
}

// add returns the ticket's batch and its index there. The batch is nil if the mirror is closed.
func (l *lookups) add(m *Rooms, ticket, holder string) (*batch, int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	wait := l.pace.Add()
	if l.open == nil || len(l.open.tickets) == maxBatch {
		// Rooms.mu keeps the goroutine from starting after Close.
		m.mu.Lock()
		defer m.mu.Unlock()
		if m.ctx.Err() != nil {
			return nil, 0
		}
		b := &batch{done: make(chan struct{})}
		l.open = b
		m.running.Go(func() { l.send(m, b, wait) })
	}
	l.open.tickets = append(l.open.tickets, ticket)
	l.open.holders = append(l.open.holders, holder)
	return l.open, len(l.open.tickets) - 1
}

func (l *lookups) send(m *Rooms, b *batch, after time.Duration) {
	defer close(b.done)
	time.Sleep(after)
	l.inFlight <- struct{}{}
	defer func() { <-l.inFlight }()
	l.mu.Lock()
	if l.open == b {
		l.open = nil
	}
	l.mu.Unlock()
	b.positions, b.err = m.ask(m.ctx, PositionsRequest{Tickets: b.tickets, Holders: b.holders, Local: l.local})
}
