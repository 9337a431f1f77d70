package webhooks

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/usherhq/usher/shard/inventory"
)

// result says what has become of a change that is sent to a receiver.
type result uint8

const (
	resultOpen     result = iota
	resultTaken           // the receiver has it, or no longer needs it
	resultSetAside        // it was dead-lettered
)

// enoughTries is how often a change must fail, while the receiver takes others, before the change
// is blamed and not the receiver.
const enoughTries = 4

// trial sends one change to one receiver.
type trial struct {
	d             *delivery
	feed          Feed
	change        *inventory.FeedEntry
	setAsideAfter time.Duration // how long it may fail before it is dead-lettered; negative: forever
	again         bool          // it was dead-lettered, and an operator wants it sent again
	// probe sends another message, to find out whether the receiver takes any; nil: do not probe.
	probe func(ctx context.Context, feed Feed, blocking *inventory.FeedEntry)

	result      result
	failed      int           // number of failed attempts
	began       time.Duration // time of the first failed try
	takenBefore uint64        // how many messages the receiver had taken when the last try began
	failsAlone  bool          // it failed, the receiver took another message, and it failed again
	pauses      int           // number of pauses that the change made by itself, without the gate
}

func (t *trial) now() time.Duration { return t.d.box.Jobs.Now() }

// try sends the change once. After a failure that is due to the change itself, try waits. While the
// receiver is down, its gate makes the change wait.
func (t *trial) try(ctx context.Context) {
	d := t.d
	if !d.to.wants(t.change) {
		t.result = resultTaken
		return
	}
	pass, ok := d.to.gate.Enter(ctx, t.failed == 0)
	if !ok {
		return
	}
	had := d.to.taken.Load()
	// Read the booking at every try. If it changes meanwhile, a later entry of the feed reports
	// that. A receiver that was down for long so gets each booking only once, in its present state.
	item, err := d.box.Message(ctx, &Entry{t.feed, *t.change}, d.to.whole)
	switch {
	case err != nil:
		pass.Drop()
		d.to.log.Debug("usher: could not read a booking for a webhook; retrying", "group", d.group, "seq", t.change.Seq, "err", err)
		d.box.Jobs.Sleep(ctx, retryBackoff.Min)
		return
	case item == nil:
		pass.Drop()
		t.result = resultTaken
		return
	}
	got := d.send(ctx, pass, item)
	switch {
	case got.taken:
		t.result = resultTaken
	case !got.gone && ctx.Err() == nil:
		t.fail(ctx, item, had, &got)
	}
}

// fail handles a change that the receiver did not accept: it dead-letters the change if that is due, and otherwise
// backs off.
func (t *trial) fail(ctx context.Context, item *Message, had uint64, a *answer) {
	alone := t.failed > 0 && had > t.takenBefore
	t.failsAlone = t.failsAlone || alone
	if t.failed == 0 {
		t.began = t.now()
	}
	t.failed, t.takenBefore = t.failed+1, had
	if a.suspect && !t.mustSetAside(a) && t.blocksTooLong() && t.probe != nil && t.d.canSetAside(ctx, t.again) {
		t.probe(ctx, t.feed, t.change)
	}
	switch {
	case t.mustSetAside(a) && t.d.setAside(ctx, item, t, a):
		t.result = resultSetAside
		return
	case a.refused && t.failed == 1:
		t.d.to.log.Warn("usher: a webhook receiver rejected a message: later messages wait while it is retried",
			"message", item.ID, "type", item.Type, "event", item.Event, "set_aside_after", t.setAsideAfter, "err", a.err)
	}
	if alone || !a.held {
		t.d.box.Jobs.Sleep(ctx, t.backoff())
	}
}

// mustSetAside reports whether to dead-letter the change: the receiver has rejected it for long, or fails on it but
// accepts others. Nothing is dead-lettered while the receiver is down.
func (t *trial) mustSetAside(a *answer) bool {
	switch {
	case t.setAsideAfter < 0:
		return false
	case a.refused && (t.now()-t.began >= t.setAsideAfter || t.d.to.refusesSome(t.now(), t.setAsideAfter)):
		return true
	}
	return a.suspect && t.blocksTooLong() && t.failsAlone && t.failed >= enoughTries
}

// blocksTooLong reports whether the change has blocked the others for so long that the reason must be found. If another
// change was dead-lettered recently, that is so at once.
func (t *trial) blocksTooLong() bool {
	return t.setAsideAfter >= 0 && (t.now()-t.began >= t.setAsideAfter || t.d.to.setAsideWithin(t.now(), t.setAsideAfter))
}

// backoff returns how long the change waits before its next attempt, at most until it can be dead-lettered.
func (t *trial) backoff() time.Duration {
	wait := retryBackoff.Next(t.pauses)
	t.pauses++
	if left := t.setAsideAfter - (t.now() - t.began); left > 0 {
		wait = min(wait, left)
	}
	return wait
}

// answer is the result of sending a message.
type answer struct {
	taken   bool
	gone    bool
	refused bool   // the receiver is up, and would refuse the message again
	suspect bool   // the message itself may cause the failure
	held    bool   // the receiver is down, and its gate delays the next try
	status  uint16 // HTTP status; 0: there was no response
	err     error
}

// send sends a message once, and tells the receiver's gate whether the receiver is up.
func (d *delivery) send(ctx context.Context, pass Pass, item *Message) (a answer) {
	now := d.box.Wall()
	d.to.expireOldSecret(now)
	err := d.to.sender.Send(ctx, item.ID, now, item.Body)
	a.err = err
	var said *AnswerError
	if errors.As(err, &said) {
		a.status, a.refused, a.suspect = uint16(said.Status), said.Refuses(), said.Refuses() || said.Fails()
	} else {
		a.suspect = !Unreachable(err)
	}
	switch {
	case err == nil:
		a.taken = true
		d.to.counts.delivered.Inc()
		d.to.taken.Add(1)
		d.box.markUp(d.to, pass)
	case errors.Is(err, ErrGone):
		a.gone = true
		d.to.counts.gone.Inc()
		d.box.markUp(d.to, pass)
		if !d.to.gone.Swap(true) {
			d.to.alert("usher: a webhook receiver responded with 410 (Gone): delivery stops", " until this process restarts")
		}
	case ctx.Err() != nil:
		pass.Drop()
	case a.refused:
		d.to.counts.failed.Inc()
		d.box.markUp(d.to, pass)
	default:
		d.to.counts.failed.Inc()
		wait := time.Duration(0)
		if said != nil {
			wait = said.Wait
			if said.Status == http.StatusTooManyRequests {
				wait = max(wait, retryBackoff.Min)
			}
		}
		a.held = d.box.markDown(d.to, pass, wait, err)
	}
	return a
}
