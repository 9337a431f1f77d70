package webhooks

import (
	"context"
	"time"

	"github.com/usherhq/usher/shard/inventory"
)

// This file retries one message, and decides whether its receiver is down or the message should be dead-lettered, so that later
// messages can go. A message reports a "change" in the feed. The receiver's "gate" gives a permit for each attempt, and backs off
// while the receiver is down.
//
// To "dead-letter" a message (`Aside` in names) is to list it in the log as failed, and skip it. That happens in two cases: the
// receiver has refused the message for long, or the message keeps failing while the receiver accepts others. To find out the latter, a
// "probe" sends a later change out of turn. Times of type time.Duration are readings of a monotonic clock.

// result says what has become of a change that is sent to a receiver.
type result uint8

const (
	resultOpen         result = iota // it must be tried again
	resultAccepted                   // the receiver has it, or no longer needs it
	resultDeadLettered               // it was dead-lettered
	resultRejected                   // the mail server has rejected it, and its mailQueue decides what follows
)

// enoughTries is how often a change must fail, while the receiver accepts others, before the change
// is blamed and not the receiver.
const enoughTries = 4

// outgoing is one change on its way to one receiver, with the state of its retries.
type outgoing struct {
	d             *delivery // sends the feed to the receiver, d.to
	feed          Feed
	change        *inventory.FeedEntry
	setAsideAfter time.Duration // how long it may fail before it is dead-lettered; negative: forever
	again         bool          // it was dead-lettered, and an operator wants it sent again

	result            result
	rejection         *rejection    // the mail server's reply, if result is resultRejected
	failed            int           // number of failed attempts
	unreadable        int           // how often its message could not be composed
	began             time.Duration // time of the first failed try
	acceptedAtLastTry uint64        // how many messages the receiver had accepted when the last failed try began
	provedFaulty      bool          // the receiver has accepted another message between two of its failures, so the change is at fault
	backoffs          int           // how often it has backed off by itself, apart from the gate's backoff
}

func (out *outgoing) now() time.Duration { return out.d.outbox.Jobs.Now() }

// try sends the change once. After a failure that is due to the change itself, try waits. While the
// receiver is down, its gate makes the change wait.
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
	// Read the booking at every try. If it changes meanwhile, a later entry of the feed reports that. After a long outage, the
	// receiver therefore gets each booking only once, in its present state.
	item, got, err := d.attempt(ctx, permit, out.feed, out.change)
	switch {
	// The message could not be composed. Mail is dead-lettered if that failure is unlikely to clear soon. Anything else is retried.
	case err != nil && out.setUnreadableMailAside(ctx, err):
		out.result = resultDeadLettered
	case err != nil:
		d.to.log.Debug("usher: could not read a booking for a webhook; retrying", "group", d.group, "seq", out.change.Seq, "err", err)
		d.outbox.Jobs.Sleep(ctx, retryBackoff.Min)
	case item == nil, got.accepted: // item is nil if the change needs no message
		out.result = resultAccepted
	case got.refused && d.mail != nil && !out.again:
		out.result = resultRejected
		out.rejection = d.newRejection(item, &got)
	case !got.gone && ctx.Err() == nil:
		out.fail(ctx, item, acceptedAtThisTry, &got)
	}
}

// fail handles a change that the receiver did not accept: it dead-letters the change if that is due, and otherwise
// backs off. acceptedAtThisTry is how many messages the receiver had accepted when the failed try began.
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

	// Dead-letter the change if that is due. Otherwise warn at its first refusal.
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

// needsProbe reports whether to send a later change out of turn, to learn whether this change or the receiver is at fault.
func (out *outgoing) needsProbe(res *sendResult) bool {
	if !res.suspect { // the message cannot have caused the failure
		return false
	}
	if out.mustDeadLetter(res) { // there is enough evidence already
		return false
	}
	// A dead letter that is sent again blocks nothing. And the evidence is of use only if the log can take another dead letter.
	return out.blocksTooLong() && !out.again && out.d.canDeadLetter(out.again)
}

// mustDeadLetter reports whether to dead-letter the change. Nothing is dead-lettered while the receiver is down.
func (out *outgoing) mustDeadLetter(res *sendResult) bool {
	if out.setAsideAfter < 0 {
		return false
	}

	// An explicit refusal is enough once it has lasted too long, or at once if the receiver has lately refused only certain messages.
	if res.refused {
		if out.isOverdue() || out.d.to.refusesSome(out.now(), out.setAsideAfter) {
			return true
		}
	}

	// A failure that the message may merely have caused, such as a 5xx status, needs more evidence.
	hasEvidence := out.provedFaulty && out.failed >= enoughTries
	return res.suspect && out.blocksTooLong() && hasEvidence
}

// isOverdue reports whether the change has been failing for setAsideAfter or longer.
func (out *outgoing) isOverdue() bool { return out.now()-out.began >= out.setAsideAfter }

// blocksTooLong reports whether the change has blocked later ones for long enough to probe the receiver. After a recent dead
// letter, it is true at once.
func (out *outgoing) blocksTooLong() bool {
	if out.setAsideAfter < 0 {
		return false
	}
	return out.isOverdue() || out.d.to.deadLetteredWithin(out.now(), out.setAsideAfter)
}

// backoff returns how long the change waits before its next attempt, at most until it can be dead-lettered.
func (out *outgoing) backoff() time.Duration {
	wait := retryBackoff.Next(out.backoffs)
	out.backoffs++
	if left := out.setAsideAfter - (out.now() - out.began); left > 0 {
		wait = min(wait, left)
	}
	return wait
}
