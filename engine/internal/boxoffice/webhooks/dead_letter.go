package webhooks

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
)

// A "receiver" is a shop's webhook or the mail server, and gets the changes of a group's feed as messages. A message that its receiver
// keeps rejecting must not block the later messages. It is dead-lettered: listed in the group's log until an operator has it sent
// again. This file writes dead letters, and retry.go decides when. In names such as shard.SetAside, "aside" means
// dead-lettered.
//
// A delivery sends one Raft group's feed to one receiver, d.to, and an outgoing is one change with the state of its attempts. The
// receiver's "position" is the sequence number, Seq, up to which it has been served. Times of type time.Duration are readings of the
// monotonic clock Jobs.Now, and timeout is the receiver's setAsideAfter: how long a rejected message may block the others.

// deadLetter dead-letters a change in the log, and moves the receiver's position past it. It returns false if that fails.
func (d *delivery) deadLetter(ctx context.Context, item *Message, out *outgoing, attempt *sendResult) bool {
	if !d.canDeadLetter(out.again) {
		return false
	}

	// A mail server that rejects many messages in a row (a "long run") may be rejecting the account and not the messages. Such a
	// rejection is stored as temporary, so that the message is retried.
	status := attempt.status
	run := runOf(attempt.err)
	if run.isLong() && !RetriesMail(int(status)) {
		status = codeInLongRun
	}

	// A full list of mail makes room by dropping its least important message. If that is the new message, the position has already
	// moved past it, and nothing is left to do.
	if d.to.isMail() && !out.again {
		room, dropped := d.makeRoomForMail(ctx, out.change, status)
		if !room {
			return dropped
		}
	}

	// Write the dead letter.
	before := d.to.countDeadLetters(d.outbox.Replicas)
	_, err := d.writeToLog(ctx, &shard.SetAside{Subscriber: d.to.id, Seq: out.change.Seq, Step: shard.AsideSet, Status: status})
	if err != nil {
		d.to.log.Debug("usher: could not dead-letter a rejected webhook message; retrying", "group", d.group, "err", err)
		return false
	}

	// The run may still become long, so remember the message, whose rejection would then become temporary.
	if run != nil && !RetriesMail(int(status)) {
		d.mail.doubtful.add(out.change.Seq, run)
	}

	// Count it, and tell the operators.
	d.to.noteDeadLetter(d.outbox.Jobs.Now(), d.to.setAsideAfter)
	d.to.reportedFull[d.group].Store(false)
	d.to.counts.deadLetter.Inc()
	problem := "usher: " + d.to.noun() + " rejected a message: it was dead-lettered, and delivery continues."
	about := []any{"message", item.ID, "type", item.Type, "event", item.Event, "booking", item.Booking, "err", attempt.err}
	isFirstOfHook := before == 0 && !d.to.isMail() // operators need to act once, however many messages follow
	isVenueWebhook := d.to.webhook != nil
	if isFirstOfHook || isVenueWebhook {
		d.to.alert(problem, d.to.remedy(), about...)
	} else {
		d.to.log.Warn(problem+d.to.remedy(), about...)
	}
	return true
}

// canDeadLetter reports whether the list of dead letters has room for a change that the receiver refuses. again means that the change
// is a dead letter that was sent again. It is still in the list, so it needs no room. Nor does mail, because deadLetter makes room for it.
func (d *delivery) canDeadLetter(again bool) bool {
	if again || d.to.isMail() {
		return true
	}
	n := shard.MaxAside
	_ = d.outbox.Replicas.Reader(d.group).View(func(s *shard.State) { n = s.AsideCount(d.to.id) })
	if n < shard.MaxAside {
		return true
	}
	if !d.to.reportedFull[d.group].Swap(true) {
		d.to.alert("usher: "+d.to.noun()+" rejects messages and the dead-letter list is full, so later messages are blocked.", d.to.remedy(), "group", d.group, "set_aside", n)
	}
	return false
}

// deadLetterAllowance is for a receiver that rejects some messages and accepts others. Once it has accepted a message after a recent dead
// letter, this many further rejections are dead-lettered without the usual delay. With a limit of one, a receiver that rejects most
// messages would delay the rest for long. Without a limit, a receiver that rejects everything during an outage would have all its
// messages dead-lettered.
const deadLetterAllowance = 10

// remedy tells operators what to do about dead letters.
func (r *receiver) remedy() string {
	if r.isMail() {
		return " See: usher mail failed"
	}
	return " Fix the receiver, then run: usher hooks retry --all"
}

// deadLetterRecord describes the last time that a receiver's message was dead-lettered.
type deadLetterRecord struct {
	at        time.Duration
	accepted  uint64 // how many messages the receiver had accepted by then
	allowance int    // how many more may be dead-lettered without delay, even if the receiver accepts none
}

// deadLetteredWithin reports whether a message was dead-lettered less than timeout ago.
func (r *receiver) deadLetteredWithin(now, timeout time.Duration) bool {
	last := r.lastDeadLetter.Load()
	return last != nil && now-last.at < timeout
}

// refusesSome reports whether the receiver seems to reject only certain messages: one was dead-lettered recently, and the receiver has
// since accepted another or still has allowance left. The next message that it rejects then needs fewer attempts.
func (r *receiver) refusesSome(now, timeout time.Duration) bool {
	if !r.deadLetteredWithin(now, timeout) {
		return false
	}
	last := r.lastDeadLetter.Load()
	return last.allowance > 0 || r.accepted.Load() > last.accepted
}

// noteDeadLetter records that a message is dead-lettered now. The allowance is refilled if the receiver has accepted a message since a
// recent dead letter. Otherwise it falls by one.
func (r *receiver) noteDeadLetter(now, timeout time.Duration) {
	next := &deadLetterRecord{at: now, accepted: r.accepted.Load()}
	last := r.lastDeadLetter.Load()
	if r.deadLetteredWithin(now, timeout) && next.accepted > last.accepted {
		next.allowance = deadLetterAllowance
	} else if last != nil {
		next.allowance = max(last.allowance-1, 0)
	}
	r.lastDeadLetter.Store(next)
}

// countDeadLetters returns how many changes are dead-lettered in the groups that this process leads.
func (r *receiver) countDeadLetters(set *replicas.Set) (n int) {
	for group := 1; group < len(r.delivers); group++ { // group 0, the directory, has no feed
		if r.delivers[group].Load() {
			_ = set.Reader(group).View(func(s *shard.State) { n += s.AsideCount(r.id) })
		}
	}
	return n
}
