package engine

import (
	"cmp"
	"context"
	"errors"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/renewals"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/renewal"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
)

// This file starts the renewals of a season and reports on them. A subscriber is somebody who has booked last season's package, a
// set of nights that are sold together. A renewal holds the subscriber's seats in the new package until a deadline. The leader of
// the package's group makes these holds in the background; package renewals has that job.

// StartRenewals makes the group's leader hold last season's places for each subscriber, as a hold of a package that lasts until a
// deadline. It returns at once, with a report without items. Another call tries again those that were not held or have expired, and
// moves the deadline of those that are held. What was paid or declined is never held again.
//
// Errors: ErrUnknownEvent, also for a night of either season that is out of the caller's scope; ErrUnknownPackage; *InvalidError;
// ErrNotOnSale if the package is incomplete or has no nights left; idempotency errors; consensus errors.
func (eng *Engine) StartRenewals(ctx context.Context, r renewal.Request) (renewal.Report, error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(r.EventID), input.Required("from_event_id", r.FromEventID != ""), input.Required("deadline", r.Deadline != ""))
	if err != nil {
		return renewal.Report{}, err
	}
	if r.DryRun {
		return previewRenewals(ctx, ref, &r)
	}
	return commit(ctx, txn.Op[renewal.Report]{
		Event: ref, Key: idempotencyKey(ctx, "start renewals", r.IdempotencyKey), Fields: []string{r.Package, r.FromEventID, r.FromPackage, r.Deadline, r.Channel},
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			campaign, _, err := renewals.Check(ctx, ref, &r, identityFrom(ctx))
			if err == nil {
				_, err = guests.EnsureSecret(ctx, e.replicas, e.cfg.Clock.Wall()) // so that reading the links never writes
			}
			return &boxoffice.StartRenewals{Event: ref.No, Key: key, Campaign: campaign}, err
		},
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (renewal.Report, error) {
			return e.renewalReport(ctx, ref, &renewal.Query{Package: r.Package})
		},
	})
}

// previewRenewals validates a request and counts its subscribers, but starts nothing.
func previewRenewals(ctx context.Context, ref *catalog.Event, r *renewal.Request) (renewal.Report, error) {
	ctx = replicas.OneRead(ctx)
	c, season, err := renewals.Check(ctx, ref, r, identityFrom(ctx))
	if err != nil {
		return renewal.Report{}, err
	}
	all, err := season.Subscribers(ctx)
	return renewal.Report{
		Package: c.Package, Status: renewal.None, FromEventID: season.From.ID, FromPackage: c.FromPackage, Channel: c.Channel, Deadline: unixMilli(c.Deadline),
		Counts: renewal.Counts{Total: len(all)}, Items: []renewal.Item{},
	}, err
}

// Renewals returns the progress of a package's renewals, and a page of its subscribers. It leaves out those whose booking of last
// season is out of the caller's scope. Errors: ErrUnknownEvent, ErrUnknownPackage, *InvalidError, read errors.
func (eng *Engine) Renewals(ctx context.Context, q renewal.Query) (renewal.Report, error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(q.EventID), input.PageLimit(&q.Limit), input.OneOf("status", q.Status, append(renewals.Statuses[:], renewal.Incomplete)...))
	if err != nil {
		return renewal.Report{}, err
	}
	return e.renewalReport(replicas.OneRead(ctx), ref, &q)
}

// renewalReport returns the counts of a package's renewals, and the page of subscribers that q asks for.
func (e *instance) renewalReport(ctx context.Context, ref *catalog.Event, q *renewal.Query) (none renewal.Report, _ error) {
	nights, err := renewals.Nights(ctx, ref, q.Package, identityFrom(ctx))
	if err != nil {
		return none, err
	}
	report, page, err := renewals.Read(ctx, ref, nights, q)
	if err != nil {
		return none, err
	}
	for i := range page {
		it, person, err := e.renewalItem(ctx, ref.Group, &page[i])
		if err = cmp.Or(err, replicas.Use(ctx, bookingBytes)); err != nil {
			return none, err
		}
		if identityFrom(ctx).Reaches(person.Event.ID) {
			report.Items = append(report.Items, it)
		}
	}
	return report, nil
}

// renewalItem describes one renewal of group g, and returns its subscriber. Only a caller with the permission access.Run gets the
// subscriber's link.
func (e *instance) renewalItem(ctx context.Context, g int, r *boxoffice.Renewal) (it renewal.Item, p renewals.Person, err error) {
	p, err = renewals.PersonOf(ctx, e.catalog, r.From)
	if err != nil {
		return it, p, err
	}
	it = renewal.Item{
		FromBookingID: p.Event.BookingID(p.Number), FromCode: p.Event.BookingCode(p.Number), HolderID: p.Holder, BuyerName: p.BuyerName, Email: p.Email,
		Status: renewals.Statuses[r.Status], SeatIDs: []string{}, TypesDropped: r.TypesDropped,
	}
	it.Missed, err = renewals.Missed(ctx, e.catalog, g, r)
	if err != nil || it.Status == renewal.NotHeld {
		return it, p, err
	}

	if err = e.addRenewalHold(ctx, &it, g, r); err == nil && !p.Erased && identityFrom(ctx).May(access.Run) {
		it.Link, err = e.renewalLink(ctx, g, r, &p)
	}
	if errors.Is(err, ErrUnknownEvent) { // the night was deleted after the hold had ended
		err = nil
	}
	return it, p, err
}

// addRenewalHold adds a renewal's seats to it, and its booking or its active hold.
func (e *instance) addRenewalHold(ctx context.Context, it *renewal.Item, g int, r *boxoffice.Renewal) error {
	ref, err := e.catalog.ByNumber(ctx, g, r.Event)
	if err != nil {
		return err
	}
	seats, areas := placesOf(ref, r.Seats)
	it.EventID = ref.ID
	it.SeatIDs = append(it.SeatIDs, seats...)
	for _, a := range areas {
		it.Areas = append(it.Areas, renewal.Area{AreaID: a.AreaID, Quantity: a.Quantity})
	}
	if r.Booking != 0 {
		it.BookingID = ref.BookingID(r.Booking)
	} else if it.Status == renewal.Held {
		var h Hold
		h, _, err = readHold(ctx, ref, r.Hold)
		it.HoldID, it.ExpiresAt = h.HoldID, h.ExpiresAt
		if h.Amount.Currency != "" {
			it.Amount = &h.Amount
		}
	}
	return err
}

// addSubscriber completes the order for a renewal's hold with the details of last season's booking. It reads that booking from a
// current replica, because a lagging one may still have details that were erased.
//
// An erasure may still come between that read and the payment. Only cluster version 18 can tell, so nothing is copied before it.
func (a *attempt) addSubscriber(ctx context.Context, holder string) error {
	ref := a.ref
	hold := a.cmd.Hold
	if group.IsPseudonym(holder) || !a.e.replicas.Supports(shard.OriginsVersion) {
		return nil
	}
	from, err := txn.Get(ctx, ref, func(v txn.View) (*boxoffice.Subscription, error) {
		if r := v.Office.RenewalOfHold(v.No, hold); r != nil {
			return new(r.From), nil
		}
		return nil, nil
	})
	if from == nil {
		return err
	}
	person, err := renewals.PersonOf(replicas.WithLevel(ctx, replicas.Linearizable), ref.Catalog, *from)
	switch {
	case errors.Is(err, ErrUnknownEvent), errors.Is(err, ErrUnknownBooking): // last season's event was deleted
		return nil
	case err != nil:
		return err
	}
	if person.Complete(&a.order) {
		a.subscriber = holder
	}
	return nil
}
