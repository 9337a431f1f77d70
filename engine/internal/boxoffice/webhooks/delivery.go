package webhooks

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file sends the feed of one Raft group, which lists the changes of its bookings, to one receiver: a shop's webhook or the mail
// server. Each change has a sequence number, Seq. The receiver's "position" is the Seq up to which it has been served. It is written
// to the log now and then, so that the next leader can continue from there.
//
// A receiver is "gone" when it wants no more messages. A message that it keeps rejecting is dead-lettered: listed in the log and
// skipped. A "probe" sends a later change out of turn, to learn whether the receiver is down or rejects only one message. Times of
// type time.Duration are readings of the monotonic clock Jobs.Now.

const (
	// pageSize is how many changes are read at a time.
	pageSize = 100
	// logTimeout bounds how long writing to the log may delay deliveries.
	logTimeout = 2 * time.Second
)

// delivery sends one group's feed to one receiver. The fields belong to one goroutine. A second
// goroutine, resendLoop, uses only those that never change.
type delivery struct {
	outbox *Outbox
	to     *receiver
	group  int

	idle, idleResend *jobs.Waiter // run and resendLoop, respectively, wait on them for work

	view     view          // filters the feed to the events in the receiver's scope
	at       uint64        // the receiver's position: the Seq of the last change that was delivered
	stored   uint64        // the position as it was last written to the log
	since    int           // how many messages were delivered since the position was last stored
	storedAt time.Duration // when the position was last stored

	buf    []inventory.FeedEntry // the page of changes that readNext has read
	probed map[uint64]bool       // by Seq, the changes that were sent before their turn; true if the receiver accepted them
	mail   *mailQueue            // nil for a webhook
}

func (o *Outbox) newDelivery(to *receiver, group int) *delivery {
	return &delivery{outbox: o, to: to, group: group, idle: o.Jobs.NewWaiter(), idleResend: o.Jobs.NewWaiter(), view: view{scope: to.first}}
}

// changed returns a channel that the group's next change closes. It returns nil for a webhook that a venue has registered, because one
// goroutine, the fanout, watches the feed for all of those and wakes their deliveries.
func (d *delivery) changed() <-chan struct{} {
	if d.to.webhook != nil {
		return nil
	}
	return d.outbox.Replicas.Changes.Group(d.group)
}

// run delivers until ctx ends or the receiver is gone.
func (d *delivery) run(ctx context.Context) {
	// Wait until the previous delivery to this receiver has ended, and find out where to continue.
	if d.to.delivering[d.group].Acquire(ctx, 1) != nil { // a semaphore of size 1; it fails only when ctx ends
		return
	}
	defer d.to.delivering[d.group].Release(1)
	if !d.findPosition(ctx) {
		return
	}
	d.to.delivers[d.group].Store(true) // not earlier, because only now the receiver's position is known
	defer d.to.delivers[d.group].Store(false)

	// Resend dead letters in a second goroutine, for as long as this one delivers.
	ctx, stop := context.WithCancel(ctx)
	var resending sync.WaitGroup
	resending.Add(1)
	d.outbox.Jobs.Go(func() {
		defer resending.Done()
		d.resendLoop(ctx)
	})
	defer resending.Wait()
	defer stop() // the receiver may be gone

	// Deliver. Mail has a queue of its own, because its order does not matter.
	if d.mail != nil {
		d.mail.run(ctx)
	} else {
		d.deliverInOrder(ctx)
	}

	// Store the final position. Otherwise the next leader, which may be this process after a restart, would send the last messages
	// again.
	d.storeProgress(context.WithoutCancel(ctx))
}

// deliverInOrder sends one change after the other, until ctx ends or the receiver is gone.
func (d *delivery) deliverInOrder(ctx context.Context) {
	for ctx.Err() == nil && !d.to.gone.Load() {
		changed := d.changed()
		feed := d.readNext(d.at)
		for i := range d.buf {
			if !d.deliver(ctx, feed, &d.buf[i]) {
				break
			}
		}
		if len(d.buf) == 0 {
			// The receiver is up to date, also with the changes outside its scope that the view has skipped.
			d.to.lastSeq[d.group].Store(max(d.at, d.view.scanned))
			d.awaitChange(ctx, changed, jobs.Never)
		}
	}
}

// findPosition reads the receiver's position from the log. It catches up first: a new leader, or a
// node that has just started, may not have applied the whole log yet, and would send old changes
// again. It returns false if ctx has ended.
func (d *delivery) findPosition(ctx context.Context) bool {
	for ctx.Err() == nil {
		err := d.outbox.Replicas.CatchUp(ctx, d.group, replicas.Linearizable)
		if err == nil {
			err = d.outbox.Replicas.Reader(d.group).View(func(s *shard.State) { d.at = s.DeliveredUpTo(d.to.id) })
		}
		if err == nil {
			d.storedAt = d.outbox.Jobs.Now()
			d.stored = d.at
			d.probed = make(map[uint64]bool)
			d.to.lastSeq[d.group].Store(d.at)
			return true
		}
		d.outbox.Jobs.Sleep(ctx, retryBackoff.Min)
	}
	return false
}

// readNext reads the changes after seq into buf. It reads nothing if the replica has halted.
func (d *delivery) readNext(seq uint64) (feed Feed) {
	d.buf = d.buf[:0]
	_ = d.view.lockNext(d.outbox.Replicas.Reader(d.group), seq, pageSize, func(s *shard.State) {
		feed = feedOf(d.group, s)
		d.buf = d.view.next(s, seq, pageSize, d.buf)
	})
	return feed
}

// deliver sends one change until the receiver has accepted it, no longer needs it, or has refused it for so long that it
// was dead-lettered. It returns false if ctx has ended or the receiver is gone.
func (d *delivery) deliver(ctx context.Context, feed Feed, f *inventory.FeedEntry) bool {
	out := outgoing{d: d, feed: feed, change: f, setAsideAfter: d.to.setAsideAfter}
	if d.probed[f.Seq] {
		out.result = resultAccepted
	}
	delete(d.probed, f.Seq)
	for out.result == resultOpen && ctx.Err() == nil && !d.to.gone.Load() {
		out.try(ctx)
	}
	switch out.result {
	case resultOpen:
		return false
	case resultAccepted:
		d.since++
	case resultDeadLettered: // dead-lettering has moved the position in the log
		d.storedAt = d.outbox.Jobs.Now()
		d.stored = f.Seq
		d.since = 0
	}
	d.at = f.Seq
	d.to.lastSeq[d.group].Store(d.at)
	if d.isProgressDue() {
		d.storeProgress(ctx)
	}
	return true
}

func (d *delivery) isProgressDue() bool {
	return d.since >= progressMessages || d.outbox.Jobs.Now()-d.storedAt >= progressEvery
}

// awaitChange waits until the group changes, at most until a time by Jobs.Now, and writes the progress to the log when that is due.
func (d *delivery) awaitChange(ctx context.Context, changed <-chan struct{}, until time.Duration) {
	due := jobs.Never
	if d.at > d.stored {
		due = d.storedAt + progressEvery
	}
	d.idle.Wait(ctx, changed, min(due, until))
	if ctx.Err() == nil && d.outbox.Jobs.Now() >= due {
		d.storeProgress(ctx)
	}
}

// storeProgress writes the receiver's position to the log. If that fails, a later call writes a
// newer position.
func (d *delivery) storeProgress(ctx context.Context) {
	if d.at <= d.stored {
		return
	}
	d.storedAt = d.outbox.Jobs.Now()
	_, err := d.writeToLog(ctx, &shard.Deliver{Subscriber: d.to.id, Seq: d.at})
	if err != nil {
		d.to.log.Debug("usher: could not store the progress of a webhook", "group", d.group, "err", err)
		return
	}
	d.stored = d.at
	d.since = 0
}

// writeToLog writes a command about the hook to the log. If the log has no room for a new hook,
// writeToLog makes room and tries again.
func (d *delivery) writeToLog(ctx context.Context, c command.Command) (shard.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	res, err := d.outbox.Replicas.Commit(ctx, d.group, c)
	if errors.Is(err, inventory.ErrBadRequest) && d.makeRoom(ctx) {
		res, err = d.outbox.Replicas.Commit(ctx, d.group, c)
	}
	return res, err
}

// makeRoom frees a slot in the log, which stores positions for a limited number of receivers ("subscribers"). For a venue's webhook,
// it removes the subscribers of deleted webhooks. For other receivers, it removes the hooks that this node's configuration no longer
// lists. It reports whether it removed any.
func (d *delivery) makeRoom(ctx context.Context) (made bool) {
	if d.to.webhook != nil {
		return d.outbox.forgetDeleted(ctx, d.group)
	}
	known := slices.DeleteFunc(d.outbox.subscribers(d.group), shard.IsVenueSubscriber)
	configured := append(d.outbox.Configured(), MailSubscriber)
	if len(known) < shard.MaxSubscribers {
		return false
	}
	obsolete := slices.DeleteFunc(known, func(id [16]byte) bool { return slices.Contains(configured, id) })
	return d.outbox.forget(ctx, d.group, obsolete)
}
