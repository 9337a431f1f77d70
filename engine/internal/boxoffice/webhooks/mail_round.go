package webhooks

import (
	"context"
	"sync"
)

type round struct {
	q *mailQueue

	mu       sync.Mutex // guards the queue's letters and turns too
	messages int        // sent or in flight
	changes  int        // taken, including those that needed no message
	failed   []*letter  // letters whose message could not be written, or met an outage
}

// sendRound sends while the server is up. A letter that fails without a rejection is queued again. After enoughTries attempts it
// leaves the rounds, and is retried alone once it is the oldest.
func (q *mailQueue) sendRound(ctx context.Context) {
	r := &round{q: q}
	var senders sync.WaitGroup
	for range min(mailAtOnce, q.turns.Len()) {
		senders.Go(func() { r.send(ctx) })
	}
	senders.Wait()
	for _, l := range r.failed {
		if l.attempts < enoughTries {
			q.enqueue(l)
		}
	}
}

func (r *round) send(ctx context.Context) {
	var unused *letter
	for ctx.Err() == nil {
		permit, up := r.q.d.to.gate.EnterIfUp()
		if !up {
			return
		}
		l := r.take(unused)
		if l == nil {
			permit.Drop()
			return
		}

		item, res, err := r.q.d.attempt(ctx, permit, r.q.feed, &l.FeedEntry)
		r.record(l, item, &res, err)
		unused = nil
		if item == nil {
			unused = l
		}
	}
}

// take returns the next letter, or nil at the end of the round. unused is the sender's previous letter if that needed no message.
// Its venue keeps the turn, so that its tickets do not wait behind thousands of check-ins.
func (r *round) take(unused *letter) *letter {
	r.mu.Lock()
	defer r.mu.Unlock()
	if unused != nil {
		r.messages-- // it was counted as a message when it was taken
	}
	for r.messages < roundMessages && r.changes < roundChanges {
		l, ok := r.pop(unused)
		if !ok {
			break
		}
		l.queued = false
		if l.done || r.q.d.probed[l.Seq] { // it was already sent outside the rounds
			l.done = true
			continue
		}
		r.messages++
		r.changes++
		return l
	}
	return nil
}

func (r *round) pop(unused *letter) (*letter, bool) {
	if unused != nil && r.q.turns.LenOf(unused.venue) > 0 {
		return r.q.turns.PopOf(unused.venue)
	}
	return r.q.turns.Pop()
}

func (r *round) record(l *letter, item *Message, res *sendResult, unreadable error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	needsNoMessage := item == nil && unreadable == nil
	if !needsNoMessage {
		l.attempts++
	}
	switch {
	case needsNoMessage || res.accepted:
		r.q.finish(l)
	case res.refused:
		l.rejection = r.q.d.newRejection(item, res)
	default:
		l.rejection = nil
		r.failed = append(r.failed, l)
	}
}
