package boxoffice

import (
	"cmp"
	"context"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/backstage"
	"github.com/usherhq/usher/engine/internal/boxoffice/renewals"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/paging"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/renewal"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	shardoffice "github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// StartRenewals makes the group's leader hold last season's places for each subscriber, as a hold of a package that lasts until a
// deadline. It returns at once, with a report without items. Calling it again retries the renewals that could not be held or have
// expired, and moves the deadline of those still held. What was paid or declined is never held again.
//
// Errors: engine.ErrUnknownEvent, also for a night of either season that is out of the caller's scope; engine.ErrUnknownPackage;
// *engine.InvalidError; engine.ErrNotOnSale if the package is incomplete or has no nights left; idempotency errors; consensus
// errors.
func (o *Office) StartRenewals(ctx context.Context, r renewal.Request) (renewal.Report, error) {
	e := instanceOf(o)
	ref, _, err := e.Find(ctx, catalog.EventID(r.EventID), input.Required("from_event_id", r.FromEventID != ""), input.Required("deadline", r.Deadline != ""))
	if err != nil {
		return renewal.Report{}, err
	}
	if r.DryRun {
		return previewRenewals(ctx, ref, &r)
	}
	return backstage.Commit(ctx, &e.Steps, txn.Op[renewal.Report]{
		Event: ref, Key: e.IdempotencyKey(ctx, "start renewals", r.IdempotencyKey), Fields: []string{r.Package, r.FromEventID, r.FromPackage, r.Deadline, r.Channel},
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			campaign, _, err := renewals.Check(ctx, ref, &r, engine.CallerFrom(ctx).Identity)
			if err == nil {
				_, err = guests.EnsureSecret(ctx, e.Replicas, e.Wall()) // so that reading the subscribers' links never writes
			}
			return &shardoffice.StartRenewals{Event: ref.No, Key: key, Campaign: campaign}, err
		},
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (renewal.Report, error) {
			return e.renewalReport(ctx, ref, &renewal.Query{Package: r.Package})
		},
	})
}

func previewRenewals(ctx context.Context, ref *catalog.Event, r *renewal.Request) (renewal.Report, error) {
	ctx, ref, err := txn.ForPreview(ctx, ref)
	if err != nil {
		return renewal.Report{}, err
	}
	campaign, season, err := renewals.Check(ctx, ref, r, engine.CallerFrom(ctx).Identity)
	if err != nil {
		return renewal.Report{}, err
	}
	subscribers, err := season.Subscribers(ctx)
	return renewal.Report{
		Package: campaign.Package, Status: renewal.None, FromEventID: season.From.ID, FromPackage: campaign.FromPackage, Channel: campaign.Channel, Deadline: localtime.FromLog(campaign.Deadline),
		Counts: renewal.Counts{Total: len(subscribers)}, Items: []renewal.Item{},
	}, err
}

// Renewals returns the progress of a package's renewals, and a page of its subscribers. It leaves out those whose booking of last
// season is out of the caller's scope. Errors: engine.ErrUnknownEvent, engine.ErrUnknownPackage, *engine.InvalidError, read errors.
func (o *Office) Renewals(ctx context.Context, q renewal.Query) (renewal.Report, error) {
	e := instanceOf(o)
	ref, _, err := e.Find(ctx, catalog.EventID(q.EventID), input.PageLimit(&q.Limit), input.OneOf("status", q.Status, append(renewals.Statuses[:], renewal.Incomplete)...))
	if err != nil {
		return renewal.Report{}, err
	}
	return e.renewalReport(replicas.OneRead(ctx), ref, &q)
}

const itemBytes = 1 << 10

func (e *instance) renewalReport(ctx context.Context, ref *catalog.Event, q *renewal.Query) (none renewal.Report, _ error) {
	nights, err := renewals.Nights(ctx, ref, q.Package, engine.CallerFrom(ctx).Identity)
	if err != nil {
		return none, err
	}
	report, page, err := renewals.Read(ctx, ref, nights, q)
	if err != nil {
		return none, err
	}
	room := paging.Room{Limit: q.Limit}
	for i := range page {
		if room.Full() {
			report.Next = renewals.Cursor(q, page[i].Index)
			break
		}
		item, person, err := e.Renewals.Item(ctx, ref.Group, &page[i].Renewal)

		if err = cmp.Or(err, replicas.Use(ctx, itemBytes)); err != nil {
			return none, err
		}
		if engine.CallerFrom(ctx).Identity.Reaches(person.Event.ID) {
			report.Items = append(report.Items, item)
			room.Add(&report.Items[len(report.Items)-1])
		}
	}
	return report, nil
}

func (e *instance) renewalLinkTarget(ctx context.Context, ref *catalog.Event, hold uint32) (target linkTarget, _ error) {
	ctx = engine.WithCaller(ctx, engine.Caller{}) // the browser may still have the token of another link
	stored, campaign, err := renewals.Find(ctx, ref, func(o *shardoffice.Office) *shardoffice.Renewal { return o.RenewalOfHold(ref.No, hold) })
	if err != nil {
		return target, err
	}
	item, subscriber, err := e.Renewals.Item(ctx, ref.Group, &stored)
	if err == nil && item.BookingID != "" {
		err = e.checkStillOwn(ctx, item.BookingID, &subscriber)
	}
	if err != nil {
		return target, err
	}

	target.LinkToken = guest.LinkToken{HolderID: subscriber.Holder, EventID: cmp.Or(item.EventID, ref.ID), Email: subscriber.Email, Renewal: &renewal.Offer{
		Status: item.Status, Package: campaign.Package, Deadline: cmp.Or(item.ExpiresAt, localtime.FromLog(stored.Deadline)), Places: int(stored.Places),
		HoldID: item.HoldID, BookingID: item.BookingID, BuyerName: subscriber.BuyerName,
	}}
	target.email = subscriber.LinkSubject()

	// While the seats are held, the subscriber may also choose from the renewal's channel.
	target.scope = guests.Claims{Booking: ref.HoldID(hold), Venues: []string{ref.Settings.VenueID}}
	if stored.Channel != "" && item.Status == renewal.Held {
		target.scope.Channels = []string{stored.Channel}
	}
	series, err := ref.SeriesListings(ctx)
	for _, night := range series {
		if venue := access.VenueOf(night.ID); !slices.Contains(target.scope.Venues, venue) {
			target.scope.Venues = append(target.scope.Venues, venue)
		}
	}
	return target, err
}

// checkStillOwn rejects the link if a renewal's booking was erased or reissued, or has another address. Another address is
// tolerated for bookedOfferLife, so that the link's page can show the tickets to whoever has just paid.
func (e *instance) checkStillOwn(ctx context.Context, bookingID string, subscriber *renewals.Person) error {
	booking, err := e.engine.BookingByID(ctx, bookingID)
	hasOtherAddress := booking.Email != "" && mail.Mailbox(booking.Email) != mail.Mailbox(subscriber.Email)
	changedHands := hasOtherAddress && e.Wall().After(booking.BookedAt.Add(bookedOfferLife))
	switch {
	case err != nil:
		return err
	case changedHands || booking.HolderID != subscriber.Holder:
		return guest.ErrLinkInvalid
	}
	return e.checkNotReissued(ctx, bookingID)
}
