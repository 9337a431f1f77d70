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

	result         result
	rejection      *rejection    // the mail server's reply, if result is resultRejected
	failed         int           // number of failed attempts
	unreadable     int           // how often its message could not be composed
	began          time.Duration // time of the first failed try
	acceptedBefore uint64        // how many messages the receiver had accepted when the last try began
	failsAlone     bool          // it failed, the receiver accepted another message, and it failed again
	backoffs       int           // how often it has backed off by itself, apart from the gate's backoff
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
	acceptedBefore := d.to.accepted.Load()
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
		out.fail(ctx, item, acceptedBefore, &got)
	}
}

// fail handles a change that the receiver did not accept: it dead-letters the change if that is due, and otherwise
// backs off.
func (out *outgoing) fail(ctx context.Context, item *Message, acceptedBefore uint64, res *sendResult) {
	// If the receiver has accepted other messages between two failures of this change, the change is at fault.
	alone := out.failed > 0 && acceptedBefore > out.acceptedBefore
	out.failsAlone = out.failsAlone || alone
	if out.failed == 0 {
		out.began = out.now()
	}
	out.failed++
	out.acceptedBefore = acceptedBefore

	// If that is still unclear and the change has blocked the others for long, send a later change to find out.
	if res.suspect && !out.mustDeadLetter(res) && out.blocksTooLong() && !out.again && out.d.canDeadLetter(ctx, out.again) {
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
	if alone || !res.held {
		out.d.outbox.Jobs.Sleep(ctx, out.backoff())
	}
}

// mustDeadLetter reports whether to dead-letter the change. Nothing is dead-lettered while the receiver is down.
//
// An explicit refusal is enough once it has lasted for setAsideAfter, or at once if the receiver has lately refused only certain messages
// (refusesSome). A failure that the message may merely have caused (suspect), such as a 5xx status, needs more evidence: the change must
// have blocked the others for long, and failed enoughTries times, while the receiver has accepted another message.
func (out *outgoing) mustDeadLetter(res *sendResult) bool {
	switch {
	case out.setAsideAfter < 0:
		return false
	case res.refused && (out.now()-out.began >= out.setAsideAfter || out.d.to.refusesSome(out.now(), out.setAsideAfter)):
		return true
	}
	return res.suspect && out.blocksTooLong() && out.failsAlone && out.failed >= enoughTries
}

// blocksTooLong reports whether the change has blocked later ones for long enough to probe the receiver. After a recent dead
// letter, it is true at once.
func (out *outgoing) blocksTooLong() bool {
	return out.setAsideAfter >= 0 && (out.now()-out.began >= out.setAsideAfter || out.d.to.deadLetteredWithin(out.now(), out.setAsideAfter))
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
