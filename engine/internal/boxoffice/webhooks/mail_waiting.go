package webhooks

import (
	"context"
	"time"

	"github.com/usherhq/usher/raftfsm/jobs"
)

// A rejected letter waits in the queue if dead-lettering could lose it: during a long run, or while the list of dead letters is
// full of paid tickets. The position then "stalls". New mail is still sent, and the queue retries the failed letters with
// backoff. As long as the server accepts nothing, it retries only a few "probes".

type rejection struct {
	item     Message // without SendMail, which would keep the whole message in memory
	result   sendResult
	accepted uint64 // how many messages the server had accepted by then
}

func (d *delivery) newRejection(item *Message, res *sendResult) *rejection {
	r := &rejection{item: *item, result: *res, accepted: d.to.accepted.Load()}
	r.item.SendMail = nil
	return r
}

func (r *rejection) isInLongRun() bool { return runOf(r.result.err).isLong() }

// isFinal reports whether only a change of the booking, or an operator, makes the queue try the letter again.
func (r *rejection) isFinal() bool { return !RetriesMail(int(r.result.status)) && !r.isInLongRun() }

type stall struct {
	active   bool
	noRoom   bool // dead-lettering has failed, and is not tried again before retryAt
	retryAt  time.Duration
	retries  int    // the number of backoffs since the queue was last empty
	probing  bool   // any accepted message brings the retry forward
	accepted uint64 // how many messages the server had accepted when the probing began
}

func (s *stall) due() time.Duration {
	if !s.active {
		return jobs.Never
	}
	return s.retryAt
}

func (s *stall) backOff(now time.Duration) {
	s.retryAt = now + retryBackoff.Next(s.retries)
	s.retries++
}

// deadLetterOrStall returns false if the rejected first letter must wait.
func (q *mailQueue) deadLetterOrStall(ctx context.Context, l *letter) bool {
	d := q.d
	rejected := l.rejection
	if !q.mustWait(l) && !q.stall.noRoom {
		if d.deadLetter(ctx, &rejected.item, &outgoing{change: &l.FeedEntry}, &rejected.result) {
			return true
		}
		q.stall.noRoom = true
	}

	// The first stall since the queue was empty ends its backoff as soon as the server accepts any message.
	if !q.stall.active {
		q.stall.active = true
		if q.stall.retries == 0 {
			q.stall.probing = true
		}
		q.stall.accepted = rejected.accepted
		q.stall.backOff(d.outbox.Jobs.Now())
	}
	return false
}

// mustWait keeps a letter of a long run in the queue until the server has accepted another message, and has then rejected the
// letter again. Even that is no proof, since a sending quota may have let just one message through, so recent paid tickets keep
// waiting.
func (q *mailQueue) mustWait(l *letter) bool {
	if !l.rejection.isInLongRun() {
		return false
	}
	age := time.Duration(q.d.outbox.Replicas.Reader(q.d.group).Now()-l.At) * time.Millisecond
	isRecentPaid := l.rank == RankPaid && age < mailHopelessAfter
	return !l.secondTurn || isRecentPaid
}

func (q *mailQueue) retryStalled() {
	s := &q.stall
	now := q.d.outbox.Jobs.Now()
	accepted := q.d.to.accepted.Load()
	recovered := s.probing && accepted > s.accepted
	isDue := now >= s.retryAt || recovered
	if !s.active || !isDue {
		return
	}
	requeued := q.requeueAfterAcceptance(accepted)
	if !requeued {
		q.queueProbes()
	}

	s.noRoom = false
	s.probing = !requeued
	s.accepted = accepted
	s.backOff(now)
}

func (l *letter) hasFailed() bool {
	if l.done || l.queued {
		return false
	}
	return l.rejection == nil || !l.rejection.isFinal()
}

// requeueAfterAcceptance queues each failed letter whose rejection is older than the server's last acceptance.
func (q *mailQueue) requeueAfterAcceptance(accepted uint64) (requeued bool) {
	for _, l := range q.letters {
		if l.hasFailed() && l.rejection != nil && l.rejection.accepted < accepted {
			l.secondTurn = true
			q.enqueue(l)
			requeued = true
		}
	}
	return requeued
}

func (q *mailQueue) queueProbes() {
	if first := q.letters[0]; first.hasFailed() {
		q.enqueue(first)
	}
	var venues []string
	chosen := make(map[string]*letter)
	for _, l := range q.letters {
		if !l.hasFailed() {
			continue
		}
		best := chosen[l.venue]
		if best == nil {
			venues = append(venues, l.venue)
		}
		if best == nil || l.isBetterProbeThan(best) {
			chosen[l.venue] = l
		}
	}
	for _, venue := range venues {
		q.enqueue(chosen[venue])
	}
}

func (l *letter) isBetterProbeThan(other *letter) bool {
	if l.attempts != other.attempts {
		return l.attempts < other.attempts
	}
	return l.rank < other.rank
}
