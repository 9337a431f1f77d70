package webhooks

import (
	"context"
	"time"

	"github.com/usherhq/usher/shard/inventory"
)

type result uint8

const (
	resultOpen     result = iota
	resultAccepted        // the receiver has it, or no longer needs it
	resultDeadLettered
	resultRejected // the mail server has rejected it, and its mailQueue decides what follows
)

// enoughTries is how often a change must fail, while the receiver accepts others, before the change is blamed.
const enoughTries = 4

// outgoing is one change on its way to one receiver, with the state of its retries.
type outgoing struct {
	d             *delivery
	feed          Feed
	change        *inventory.FeedEntry
	setAsideAfter time.Duration // negative: forever
	again         bool          // it is a dead letter that is sent again

	result            result
	rejection         *rejection
	failed            int
	unreadable        int           // how often its message could not be composed
	began             time.Duration // time of the first failed try
	acceptedAtLastTry uint64        // the receiver's count when the last failed try began
	provedFaulty      bool          // the receiver has accepted another message between two of its failures
	backoffs          int           // its own, apart from the gate's
}

func (out *outgoing) now() time.Duration { return out.d.outbox.Jobs.Now() }

// try sends the change once, and waits after a failure that is due to the change itself.
func (out *outgoing) try(ctx context.Context) {
	d := out.d
	if !d.to.wants(out.change) {
		out.result = resultAccepted
		return
	}
	isFirstTry := out.failed == 0
	permit, ok := d.to.gate.Enter(ctx, isFirstTry)
	if !ok {
		return
	}
	acceptedAtThisTry := d.to.accepted.Load()
	// Read the booking at every try, so that after a long outage the receiver gets it only once, in its present state.
	item, got, err := d.attempt(ctx, permit, out.feed, out.change)
	switch {
	case err != nil && out.setUnreadableMailAside(ctx, err):
		out.result = resultDeadLettered
	case err != nil:
		d.to.log.Debug("usher: could not read a booking for a webhook; retrying", "group", d.group, "seq", out.change.Seq, "err", err)
		d.outbox.Jobs.Sleep(ctx, retryBackoff.Min)
	case item == nil, got.accepted:
		out.result = resultAccepted
	case got.refused && d.mail != nil && !out.again:
		out.result = resultRejected
		out.rejection = d.newRejection(item, &got)
	case !got.gone && ctx.Err() == nil:
		out.fail(ctx, item, acceptedAtThisTry, &got)
	}
}

func (out *outgoing) fail(ctx context.Context, item *Message, acceptedAtThisTry uint64, res *sendResult) {
	othersGotThrough := out.failed > 0 && acceptedAtThisTry > out.acceptedAtLastTry
	if othersGotThrough {
		out.provedFaulty = true
	}
	if out.failed == 0 {
		out.began = out.now()
	}
	out.failed++
	out.acceptedAtLastTry = acceptedAtThisTry

	if out.needsProbe(res) {
		out.d.probe(ctx, out.feed, out.change)
	}

	switch {
	case out.mustDeadLetter(res) && out.d.deadLetter(ctx, item, out, res):
		out.result = resultDeadLettered
		return
	case res.refused && out.failed == 1:
		out.d.to.log.Warn("usher: "+out.d.to.noun()+" rejected a message: later messages wait while it is retried",
			"message", item.ID, "type", item.Type, "event", item.Event, "set_aside_after", out.setAsideAfter, "err", res.err)
	}

	// Back off here if the change is at fault, or if the gate will not delay the next attempt.
	if othersGotThrough || !res.held {
		out.d.outbox.Jobs.Sleep(ctx, out.backoff())
	}
}

func (out *outgoing) needsProbe(res *sendResult) bool {
	if !res.suspect {
		return false
	}
	if out.mustDeadLetter(res) {
		return false
	}
	// A dead letter that is sent again blocks nothing, and the evidence is of no use if the list is full.
	return out.blocksTooLong() && !out.again && out.d.canDeadLetter(out.again)
}

// mustDeadLetter reports whether to give the change up, which never happens while the receiver is down.
func (out *outgoing) mustDeadLetter(res *sendResult) bool {
	if out.setAsideAfter < 0 {
		return false
	}

	// An explicit refusal is enough once it is overdue, or at once if the receiver refuses only certain messages.
	if res.refused {
		if out.isOverdue() || out.d.to.refusesSome(out.now(), out.setAsideAfter) {
			return true
		}
	}

	// A failure that the message may merely have caused, such as a 5xx status, needs more evidence.
	hasEvidence := out.provedFaulty && out.failed >= enoughTries
	return res.suspect && out.blocksTooLong() && hasEvidence
}

func (out *outgoing) isOverdue() bool { return out.now()-out.began >= out.setAsideAfter }

// blocksTooLong reports whether it is time to probe the receiver. After a recent dead letter, it is true at once.
func (out *outgoing) blocksTooLong() bool {
	if out.setAsideAfter < 0 {
		return false
	}
	return out.isOverdue() || out.d.to.deadLetteredWithin(out.now(), out.setAsideAfter)
}

// backoff lasts at most until the change can be dead-lettered.
func (out *outgoing) backoff() time.Duration {
	wait := retryBackoff.Next(out.backoffs)
	out.backoffs++
	if left := out.setAsideAfter - (out.now() - out.began); left > 0 {
		wait = min(wait, left)
	}
	return wait
}
