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

// fanout follows a group's feed, and wakes only the deliveries of the venues that have changes. So a sale costs the same however
// many webhooks other venues have. It never waits for a delivery.
type fanout struct {
	outbox *Outbox
	term   *jobs.Runner
	group  *raftfsm.Replica

	hooks   *venueHooks
	running map[*receiver]runningDelivery // for the venues that have events in the group
	at      uint64                        // sequence number of the last change whose deliveries were woken
	retries uint64                        // the last shard.State.RetryCount
	buf     []inventory.FeedEntry
}

type runningDelivery struct {
	*delivery
	stop context.CancelFunc
}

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

func (f *fanout) wakeDeliveries() (more bool) {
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

	for _, venue := range venues {
		for _, r := range f.hooks.byVenue[venue] {
			f.deliveryTo(r).idle.Wake()
		}
	}

	if retries != f.retries {
		f.retries = retries
		for _, d := range f.running {
			d.idleResend.Wake()
		}
	}
	return len(f.buf) == pageSize
}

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
