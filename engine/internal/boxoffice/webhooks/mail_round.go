package webhooks

import (
	"context"
	"sync"
)

// This file sends one round of mail: a few messages, concurrently, with the venues taking turns. A "letter" is a change of the feed
// that may need a message, and the message is written only when its turn comes. The gate gives a permit for each attempt while the
// mail server is up.

// round sends the next few messages of a queue, several at a time.
type round struct {
	q *mailQueue

	mu       sync.Mutex // guards the queue's letters and turns too
	messages int        // messages that were sent, or are in flight
	changes  int        // letters that were taken from the queue, including those that needed no message
	failed   []*letter  // letters whose message could not be written, or met an outage
}

// sendRound sends the messages whose turn it is, while the server is up. A letter that fails without being rejected is queued for
// another round. After enoughTries attempts it leaves the rounds, and the queue retries it by itself when it has become the oldest
// letter.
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

// send is one of the round's senders. It sends letters until the round ends or the server is down.
func (r *round) send(ctx context.Context) {
	var unused *letter // this sender's previous letter, if no message was sent for it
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

		// item is nil if no message was sent: the change needs none, or err says why it could not be composed.
		item, res, err := r.q.d.attempt(ctx, permit, r.q.feed, &l.FeedEntry)
		r.record(l, item, &res, err)
		unused = nil
		if item == nil {
			unused = l
		}
	}
}

// take returns the next letter, or nil at the end of the round. unused is the sender's previous letter if that needed no message, and
// otherwise nil. Its venue then keeps the turn, so that its tickets do not wait behind thousands of check-ins.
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

// pop removes the next letter from the queue: from the venue of unused if that has more, and otherwise from the venue whose turn it
// is.
func (r *round) pop(unused *letter) (*letter, bool) {
	if unused != nil && r.q.turns.LenOf(unused.venue) > 0 {
		return r.q.turns.PopOf(unused.venue)
	}
	return r.q.turns.Pop()
}

// record stores the result of an attempt in the letter. item is the message, or nil if there was none. unreadable is the error if the
// message could not be composed.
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
