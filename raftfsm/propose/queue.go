package propose

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/raftfsm/outcome"
)

// intake holds the requests that wait for an entry. Every caller writes to it.
type intake struct {
	mu      sync.Mutex // guards the next five fields
	pending []*Request // oldest first
	queued  int        // the commands in pending and backlog; a request may carry many
	wakeAt  int        // run is woken when queued reaches this number
	closed  error
	backlog backlog

	outstanding atomic.Int64 // the commands whose callers are waiting, queued or not
	_           [64]byte     // keeps the fields that follow, which run writes, off the callers' cache line
}

func (p *Proposer) enqueue(r *Request) error {
	large := r.isLarge()
	p.mu.Lock()
	switch {
	case p.closed != nil:
		err := p.closed
		p.mu.Unlock()
		return notApplied(err)
	case p.queued+r.commands() > p.limit: // unlike outstanding, queued includes requests whose callers have left
		p.mu.Unlock()
		return notApplied(outcome.ErrOverload)
	}
	fillsEntry := p.add(r, large)
	filled := p.addQueued(r.commands())
	p.mu.Unlock()

	if filled || fillsEntry {
		p.signal()
	}
	return nil
}

// enqueueMany queues all the given requests of a batch, or refuses all of them.
func (p *Proposer) enqueueMany(b *Batch, requests []*Request) {
	anyLarge := slices.ContainsFunc(requests, (*Request).isLarge)
	p.mu.Lock()
	err := p.closed
	if err == nil && p.queued+len(requests) > p.limit {
		err = outcome.ErrOverload
	}
	if err != nil {
		p.mu.Unlock()
		b.Refuse(requests, err)
		return
	}
	if anyLarge {
		for _, r := range requests {
			p.add(r, r.isLarge())
		}
	} else {
		p.pending = append(p.pending, requests...)
	}
	filled := p.addQueued(len(requests))
	p.mu.Unlock()

	if filled || anyLarge {
		p.signal()
	}
}

// add reports whether r has made the backlog worth an entry. The caller must hold mu.
func (p *Proposer) add(r *Request, large bool) (fillsEntry bool) {
	if !large {
		p.pending = append(p.pending, r)
		return false
	}
	before := p.backlog.fillsEntry()
	p.backlog.push(r)
	return p.backlog.fillsEntry() && !before
}

// addQueued reports whether run must be woken. The caller must hold mu.
func (p *Proposer) addQueued(commands int) (filled bool) {
	before := p.queued
	p.queued += commands
	return before < p.wakeAt && p.queued >= p.wakeAt
}

func (p *Proposer) signal() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// takePending moves the pending requests to p.batch. If they are too few for an entry, it returns false, and run is woken when
// they are enough.
func (p *Proposer) takePending() bool {
	needed := p.commandsForEntry()
	roomForLarge := p.hasRoomForLarge()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.backlog.fillsEntry() {
		needed = 1 // some entry stays in flight until the backlog is gone, so gathering would wait for that
	}
	if !roomForLarge {
		needed += p.backlog.count
	}
	p.largeAreDue = roomForLarge && p.backlog.count > 0
	p.wakeAt = needed
	if p.queued < needed {
		return false
	}

	// The queue and the batch trade their memory, so that neither allocates.
	emptied := p.batch[:0]
	p.batch = p.pending
	p.pending = emptied
	p.queued = p.backlog.count
	return true
}

// requeue puts requests back at the front of the queue, so that they keep their turn. It skips nil elements.
func (p *Proposer) requeue(requests []*Request) {
	if len(requests) == 0 {
		return
	}

	p.mu.Lock()
	queue := p.lastSpare[:0]
	for _, r := range requests {
		if r == nil {
			continue
		}
		if r.isLarge() {
			p.backlog.push(r)
		} else {
			queue = append(queue, r)
		}
		p.queued += r.commands()
	}
	queue = append(queue, p.pending...)

	clear(p.pending)
	p.lastSpare = p.pending[:0]
	p.pending = queue
	p.mu.Unlock()
	p.signal()
}
