package webhooks

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Venues can have their own webhooks, and each gets a "delivery" that sends it the group's feed of changes. With many venues, waking
// every delivery at every sale would be expensive. So on each leader, one fanout reads the feed, and wakes only the deliveries that
// have work.

// fanout follows the feed of a group that this process leads, and wakes the deliveries of the venues that have changes. So a
// sale costs the same however many webhooks other venues have. It never waits for a delivery.
type fanout struct {
	outbox *Outbox
	term   *jobs.Runner // runs goroutines until this node loses the group's leadership
	group  *raftfsm.Group

	hooks   *venueHooks                   // all venues' webhooks, as of the last call of follow
	running map[*receiver]runningDelivery // the deliveries to the webhooks of venues that have events in the group
	at      uint64                        // sequence number of the last change whose deliveries were woken
	retries uint64                        // shard.State.RetryCount when last read; it changes when dead letters are to be resent
	buf     []inventory.FeedEntry
}

type runningDelivery struct {
	*delivery
	stop context.CancelFunc
}

// run wakes deliveries until ctx ends. While no venue has a webhook, it ignores the feed, and waits only for a new set of webhooks.
func (f *fanout) run(ctx context.Context) {
	for idle := f.term.NewWaiter(); ctx.Err() == nil; {
		changed := f.outbox.Replicas.Changes.Group(f.group.No())
		if hooks := f.outbox.venues.Load(); hooks != f.hooks {
			f.follow(hooks)
		}
		if len(f.hooks.byID) == 0 {
			changed = f.hooks.replaced
		} else if more := f.wakeDeliveries(); more {
			continue
		}
		idle.Wait(ctx, changed, jobs.Never)
	}
}

// follow stops the deliveries to former receivers, and starts those to new ones.
func (f *fanout) follow(hooks *venueHooks) {
	for r, d := range f.running {
		if hooks.byID[r.id] != r {
			d.stop()
			delete(f.running, r)
		}
	}
	f.hooks = hooks
	if len(hooks.byID) == 0 {
		return
	}

	// Start the deliveries of the venues that have events in this group.
	venues := map[string]bool{}
	_ = f.group.View(func(s *shard.State) { // a replica that has halted has nothing to deliver
		if len(f.running) == 0 {
			f.at = s.FeedEnd() // a new delivery reads the earlier changes by itself
		}
		for no := range uint32(s.Events()) {
			venues[access.VenueOf(s.Facts(no).ID)] = true
		}
	})
	for venue := range venues {
		for _, r := range hooks.byVenue[venue] {
			f.deliveryTo(r)
		}
	}
}

// wakeDeliveries wakes the deliveries that the next changes are for. It reports whether there may be more.
func (f *fanout) wakeDeliveries() (more bool) {
	// Read the next page of the feed, and collect the venues of its changes.
	var venues []string
	retries := f.retries
	f.buf = f.buf[:0]
	_ = f.group.View(func(s *shard.State) {
		f.buf = s.Feed(f.at, pageSize, f.buf)
		retries = s.RetryCount()
		for _, change := range f.buf {
			if venue := access.VenueOf(s.Facts(change.Event).ID); !slices.Contains(venues, venue) {
				venues = append(venues, venue)
			}
			f.at = change.Seq
		}
	})

	// Wake the deliveries of those venues.
	for _, venue := range venues {
		for _, r := range f.hooks.byVenue[venue] {
			f.deliveryTo(r).idle.Wake()
		}
	}

	// If a dead letter (a rejected message that was skipped) was queued for a retry, wake the goroutines that resend.
	if retries != f.retries {
		f.retries = retries
		for _, d := range f.running {
			d.idleResend.Wake()
		}
	}
	return len(f.buf) == pageSize
}

// deliveryTo returns the delivery to a receiver, and starts it if necessary.
func (f *fanout) deliveryTo(r *receiver) *delivery {
	if d, ok := f.running[r]; ok {
		return d.delivery
	}
	ctx, stop := context.WithCancel(f.term.Context())
	d := f.outbox.newDelivery(r, f.group.No())
	f.running[r] = runningDelivery{d, stop}
	f.term.Go(func() { d.run(ctx) })
	return d
}
