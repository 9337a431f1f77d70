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

const (
	pageSize = 100
	// logTimeout bounds how long writing to the log may delay deliveries.
	logTimeout = 2 * time.Second
)

// delivery sends one group's feed to one receiver. The fields belong to one goroutine, and resendLoop uses only those that never
// change.
type delivery struct {
	outbox *Outbox
	to     *receiver
	group  int

	idle, idleResend *jobs.Waiter

	view     view
	at       uint64 // the receiver's position
	stored   uint64 // the position in the log
	since    int    // messages delivered since it was stored
	storedAt time.Duration

	buf    []inventory.FeedEntry
	probed map[uint64]bool // by Seq, the changes that were sent before their turn; true if the receiver accepted them
	mail   *mailQueue      // nil for a webhook
}

func (o *Outbox) newDelivery(to *receiver, group int) *delivery {
	return &delivery{outbox: o, to: to, group: group, idle: o.Jobs.NewWaiter(), idleResend: o.Jobs.NewWaiter(), view: view{scope: to.first}}
}

// changed returns a channel that the group's next change closes. It is nil for a venue's webhook, which the fanout wakes.
func (d *delivery) changed() <-chan struct{} {
	if d.to.webhook != nil {
		return nil
	}
	return d.outbox.Replicas.Changes.Group(d.group)
}

func (d *delivery) run(ctx context.Context) {
	if d.to.delivering[d.group].Acquire(ctx, 1) != nil {
		return
	}
	defer d.to.delivering[d.group].Release(1)
	if !d.findPosition(ctx) {
		return
	}
	d.to.delivers[d.group].Store(true) // not earlier, because only now the receiver's position is known
	defer d.to.delivers[d.group].Store(false)

	ctx, stop := context.WithCancel(ctx)
	var resending sync.WaitGroup
	resending.Add(1)
	d.outbox.Jobs.Go(func() {
		defer resending.Done()
		d.resendLoop(ctx)
	})
	defer resending.Wait()
	defer stop() // the receiver may be gone

	if d.mail != nil {
		d.mail.run(ctx)
	} else {
		d.deliverInOrder(ctx)
	}

	// Store the final position, or the next leader would send the last messages again.
	d.storeProgress(context.WithoutCancel(ctx))
}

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

// findPosition catches up first, because a new leader may not have applied the whole log, and would send old changes again. It
// returns false if ctx has ended.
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

// readNext fills buf, which stays empty if the replica has halted.
func (d *delivery) readNext(seq uint64) (feed Feed) {
	d.buf = d.buf[:0]
	_ = d.view.lockNext(d.outbox.Replicas.Reader(d.group), seq, pageSize, func(s *shard.State) {
		feed = feedOf(d.group, s)
		d.buf = d.view.next(s, seq, pageSize, d.buf)
	})
	return feed
}

// deliver retries one change until it is settled. It returns false if ctx has ended or the receiver is gone.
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

// storeProgress writes the position to the log. A failure is harmless, since a later call writes a newer one.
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

func (d *delivery) writeToLog(ctx context.Context, c command.Command) (shard.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	res, err := d.outbox.Replicas.Commit(ctx, d.group, c)
	if errors.Is(err, inventory.ErrBadRequest) && d.makeRoom(ctx) {
		res, err = d.outbox.Replicas.Commit(ctx, d.group, c)
	}
	return res, err
}

// makeRoom frees slots for subscribers in the log, and reports whether it did.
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
