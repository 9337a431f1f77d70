package webhooks

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
)

const directoryGroup = 0

func WebhookID(w *directory.Webhook) string { return publicid.Webhook(w.ID) }

// venueHooks are the receivers of the venues' webhooks at one moment. A webhook that changes gets a new receiver.
type venueHooks struct {
	byID     map[[16]byte]*receiver
	byVenue  map[string][]*receiver
	replaced chan struct{} // closed when there are newer ones
}

func newVenueHooks() *venueHooks {
	return &venueHooks{map[[16]byte]*receiver{}, map[string][]*receiver{}, make(chan struct{})}
}

func (o *Outbox) Integrations() (x directory.Integrations, err error) {
	err = o.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { x = d.Integrations() })
	return x, err
}

// WatchVenues starts the job that makes the receivers follow the directory.
func (o *Outbox) WatchVenues() {
	o.Jobs.Go(func() {
		var current []*directory.Webhook
		for ctx, idle := o.Jobs.Context(), o.Jobs.NewWaiter(); ctx.Err() == nil; {
			changed := o.Replicas.Changes.Group(directoryGroup)
			if x, err := o.Integrations(); err == nil && !slices.Equal(x.Webhooks, current) {
				current = x.Webhooks
				o.setVenueHooks(current)
			}
			idle.Wait(ctx, changed, jobs.Never)
		}
	})
}

func (o *Outbox) setVenueHooks(all []*directory.Webhook) {
	old := o.venues.Load()
	next := newVenueHooks()
	for _, w := range all {
		r := old.byID[shard.VenueSubscriber(w.ID)]
		if r == nil || r.webhook.Revision != w.Revision || r.webhook.Secret != w.Secret {
			r = o.newVenueReceiver(w, r)
		}
		next.byID[r.id] = r
		next.byVenue[w.Venue] = append(next.byVenue[w.Venue], r)
	}

	// Wake each group's fanout.
	o.venues.Store(next)
	close(old.replaced)
	for group := 1; group < o.Replicas.Groups(); group++ {
		o.Replicas.Changes.Raise(group)
	}

	for id, r := range old.byID {
		if next.byID[id] != r {
			r.sender.Close()
		}
	}
}

// newVenueReceiver returns a webhook's receiver. before is that of its previous revision, or nil.
func (o *Outbox) newVenueReceiver(w *directory.Webhook, before *receiver) *receiver {
	h := Hook{URL: w.URL, News: w.News, Imported: w.Imported, Venues: []string{w.Venue}}
	for _, text := range []string{w.Secret, w.OldSecret} {
		if secret, err := signed.ParseSecret(text); err == nil { // there may be no old one
			h.Secrets = append(h.Secrets, secret)
		}
	}
	r := o.newReceiver(shard.VenueSubscriber(w.ID), &h, o.Networks.NewSender(h, responseTimeout), "venue", w.Venue, "webhook", WebhookID(w))
	r.webhook = w
	r.counts = o.counters("venues")
	r.whole = &access.Identity{Venues: slices.Concat(h.Venues, w.OtherVenues)}

	// After a rotation, messages are signed with both secrets for a while, and then only with the new one.
	if len(h.Secrets) > 1 {
		r.lastingSecrets = h.Secrets[:1]
	}

	// Share the locks of the previous receiver, so that its deliveries end before the new ones begin.
	if before != nil {
		r.delivering = before.delivering
	}
	return r
}

func (r *receiver) expireOldSecret(now time.Time) {
	if r.lastingSecrets != nil && now.UnixMilli() >= r.webhook.OldUntil {
		_ = r.sender.Replace(r.lastingSecrets) // they are valid
	}
}

// OldestPending returns the unix ms of the oldest change that the logs show as still due to a venue's webhook, or 0. Halted
// groups do not count.
func (o *Outbox) OldestPending(ctx context.Context, w *directory.Webhook) (at int64, err error) {
	_, err = o.Replicas.EachRunningGroup(ctx, func(group int) error {
		var delivered uint64
		if err := o.Replicas.Reader(group).View(func(s *shard.State) { delivered = s.DeliveredUpTo(shard.VenueSubscriber(w.ID)) }); err != nil {
			return err
		}
		v := view{scope: &access.Identity{Venues: []string{w.Venue}}}
		next, err := o.firstChange(group, &v, delivered, subscription{w.News, w.Imported}.wants)
		if next == nil {
			return err
		}
		if at == 0 || next.At < at {
			at = next.At
		}
		return err
	})
	return at, err
}
