package webhooks

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
)

// deadLetter lists a change in the log, and moves the receiver's position past it. It returns false if that fails.
func (d *delivery) deadLetter(ctx context.Context, item *Message, out *outgoing, attempt *sendResult) bool {
	if !d.canDeadLetter(out.again) {
		return false
	}

	// In a long run, the server may be rejecting the account, so store the rejection as temporary.
	status := attempt.status
	run := runOf(attempt.err)
	if run.isLong() && !RetriesMail(int(status)) {
		status = codeInLongRun
	}

	// If the new message itself is dropped to make room, the position has already moved past it.
	if d.to.isMail() && !out.again {
		room, dropped := d.makeRoomForMail(ctx, out.change, status)
		if !room {
			return dropped
		}
	}

	before := d.to.countDeadLetters(d.outbox.Replicas)
	_, err := d.writeToLog(ctx, &shard.SetAside{Subscriber: d.to.id, Seq: out.change.Seq, Step: shard.AsideSet, Status: status})
	if err != nil {
		d.to.log.Debug("usher: could not dead-letter a rejected webhook message; retrying", "group", d.group, "err", err)
		return false
	}

	// The run may still become long, which would make this rejection temporary.
	if run != nil && !RetriesMail(int(status)) {
		d.mail.doubtful.add(out.change.Seq, run)
	}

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

// canDeadLetter reports whether the list has room. A letter that is sent again is still in the list, and deadLetter makes room
// for mail.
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

// deadLetterAllowance is how many further rejections are dead-lettered without delay, once a receiver has accepted a message
// after a recent dead letter. With only one, a receiver that rejects most messages would delay the rest for long. Without a
// limit, one that rejects everything during an outage would have all its messages dead-lettered.
const deadLetterAllowance = 10

func (r *receiver) remedy() string {
	if r.isMail() {
		return " See: usher mail failed"
	}
	return " Fix the receiver, then run: usher hooks retry --all"
}

type deadLetterRecord struct {
	at        time.Duration
	accepted  uint64 // how many messages the receiver had accepted by then
	allowance int    // what is left of deadLetterAllowance
}

func (r *receiver) deadLetteredWithin(now, timeout time.Duration) bool {
	last := r.lastDeadLetter.Load()
	return last != nil && now-last.at < timeout
}

// refusesSome reports whether the receiver seems to reject only certain messages. Its next rejection then needs fewer attempts.
func (r *receiver) refusesSome(now, timeout time.Duration) bool {
	if !r.deadLetteredWithin(now, timeout) {
		return false
	}
	last := r.lastDeadLetter.Load()
	return last.allowance > 0 || r.accepted.Load() > last.accepted
}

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

// countDeadLetters covers the groups that this process leads.
func (r *receiver) countDeadLetters(set *replicas.Set) (n int) {
	for group := 1; group < len(r.delivers); group++ {
		if r.delivers[group].Load() {
			_ = set.Reader(group).View(func(s *shard.State) { n += s.AsideCount(r.id) })
		}
	}
	return n
}
