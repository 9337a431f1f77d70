package webhooks

import (
	"context"
	"time"

	"github.com/usherhq/usher/raftfsm/jobs"
)

// This file handles rejected mail that cannot be "dead-lettered" yet, which means listed in the log as failed and then skipped. A
// "letter" is a change of the feed in the mail queue, and the "position" is the point in the feed up to which all letters are settled.
//
// A rejected letter waits in the queue if dead-lettering could lose it: during a "long run" of rejections, when the server may be
// rejecting the whole account, or while the list of dead letters is full of paid tickets. The position then "stalls" before the
// letter. New mail is still sent, and the queue itself retries the failed letters with backoff. As long as the server accepts nothing,
// it retries only a few of them, the "probes".

// rejection is the mail server's reply to a letter.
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

// stall is the state of a position that waits before a rejected letter.
type stall struct {
	active   bool          // the position is stalled now
	noRoom   bool          // the letter could not be dead-lettered, which is not tried again before retryAt
	retryAt  time.Duration // the time of the next retry, by the monotonic clock Jobs.Now
	retries  int           // the number of backoffs since the queue was last empty
	probing  bool          // if the server accepts any message, the retry happens at once and not at retryAt
	accepted uint64        // how many messages the server had accepted when the probing began
}

// due returns when the letters must be retried.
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

// deadLetterOrStall dead-letters the first letter, which was rejected. If the letter must wait instead, it returns false.
func (q *mailQueue) deadLetterOrStall(ctx context.Context, l *letter) bool {
	d := q.d
	rejected := l.rejection
	// noRoom keeps a dead-lettering that has failed from being repeated before the next retry is due.
	if !q.mustWait(l) && !q.stall.noRoom {
		if d.deadLetter(ctx, &rejected.item, &outgoing{change: &l.FeedEntry}, &rejected.result) {
			return true
		}
		q.stall.noRoom = true
	}

	// The letter stays, so begin a stall unless one is in progress. The first stall since the queue was empty ends its backoff as soon
	// as the server accepts any message.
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

// mustWait reports whether a rejected letter must stay in the queue. In a long run, the server may be rejecting the account and not the
// letter. So the letter waits until the server has accepted another message, and has then rejected the letter again. Even that is no
// proof, since a sending quota may have let just one message through. Paid tickets therefore also wait until they are mailHopelessAfter
// old.
func (q *mailQueue) mustWait(l *letter) bool {
	if !l.rejection.isInLongRun() {
		return false
	}
	age := time.Duration(q.d.outbox.Replicas.Reader(q.d.group).Now()-l.At) * time.Millisecond
	isRecentPaid := l.rank == RankPaid && age < mailHopelessAfter
	return !l.secondTurn || isRecentPaid // secondTurn: it was retried after the server had accepted another message
}

// retryStalled queues failed letters again when a retry is due. If the server has accepted a message since some letters failed, it
// queues all of those. Otherwise it queues only a few probes, to find out whether the server is back.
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

	// Schedule the next retry. After probes, any accepted message brings it forward.
	s.noRoom = false
	s.probing = !requeued
	s.accepted = accepted
	s.backOff(now)
}

// hasFailed reports whether a letter waits for a retry.
func (l *letter) hasFailed() bool {
	if l.done || l.queued {
		return false
	}
	return l.rejection == nil || !l.rejection.isFinal()
}

// requeueAfterAcceptance queues each failed letter again if the server has accepted another message since it rejected that letter.
// accepted is the server's present count of accepted messages. It reports whether it queued any letter.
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

// queueProbes queues the first letter, and for each venue the failed letter with the fewest attempts.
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

// isBetterProbeThan prefers the letter with fewer attempts, and then the more urgent one.
func (l *letter) isBetterProbeThan(other *letter) bool {
	if l.attempts != other.attempts {
		return l.attempts < other.attempts
	}
	return l.rank < other.rank
}
