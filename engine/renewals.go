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
//
// The Raft log stores each renewal as a boxoffice.Renewal, which names events, holds and bookings by their numbers in the group, the
// events that share that log. In all functions, ref is this node's copy of an event of the new season.

// StartRenewals makes the group's leader hold last season's places for each subscriber, as a hold of a package that lasts until a
// deadline. It returns at once, with a report without items. Calling it again retries the renewals whose seats could not be held or
// whose holds have expired. It also moves the deadline of the renewals that are still held. What was paid or declined is never held
// again.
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
			// The campaign is the record that starts all renewals of the package. Each subscriber gets a link to pay without an
			// account, and the links need a secret of the cluster, which EnsureSecret creates.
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
	campaign, season, err := renewals.Check(ctx, ref, r, identityFrom(ctx))
	if err != nil {
		return renewal.Report{}, err
	}
	subscribers, err := season.Subscribers(ctx)
	return renewal.Report{
		Package: campaign.Package, Status: renewal.None, FromEventID: season.From.ID, FromPackage: campaign.FromPackage, Channel: campaign.Channel, Deadline: unixMilli(campaign.Deadline),
		Counts: renewal.Counts{Total: len(subscribers)}, Items: []renewal.Item{},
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
		item, person, err := e.renewalItem(ctx, ref.Group, &page[i])

		// Use counts the memory that the result keeps, and may let other requests take their turn.
		if err = cmp.Or(err, replicas.Use(ctx, bookingBytes)); err != nil {
			return none, err
		}
		if identityFrom(ctx).Reaches(person.Event.ID) {
			report.Items = append(report.Items, item)
		}
	}
	return report, nil
}

// renewalItem describes one renewal of group groupNo, and returns its subscriber. Only a caller with the permission access.Run gets the
// subscriber's link.
func (e *instance) renewalItem(ctx context.Context, groupNo int, stored *boxoffice.Renewal) (item renewal.Item, person renewals.Person, err error) {
	person, err = renewals.PersonOf(ctx, e.catalog, stored.From)
	if err != nil {
		return item, person, err
	}
	item = renewal.Item{
		FromBookingID: person.Event.BookingID(person.Number), FromCode: person.Event.BookingCode(person.Number), HolderID: person.Holder, BuyerName: person.BuyerName, Email: person.Email,
		Status: renewals.Statuses[stored.Status], SeatIDs: []string{}, TypesDropped: stored.TypesDropped,
	}
	item.Missed, err = renewals.Missed(ctx, e.catalog, groupNo, stored)
	if err != nil || item.Status == renewal.NotHeld {
		return item, person, err
	}

	err = e.addRenewalHold(ctx, &item, groupNo, stored)
	if err == nil && !person.Erased && identityFrom(ctx).May(access.Run) {
		item.Link, err = e.renewalLink(ctx, groupNo, stored, &person)
	}
	if errors.Is(err, ErrUnknownEvent) { // the night was deleted after the hold had ended
		err = nil
	}
	return item, person, err
}

// addRenewalHold adds to item the renewal's seats, and either its booking or its active hold.
func (e *instance) addRenewalHold(ctx context.Context, item *renewal.Item, groupNo int, stored *boxoffice.Renewal) error {
	ref, err := e.catalog.ByNumber(ctx, groupNo, stored.Event)
	if err != nil {
		return err
	}
	seats, areas := placesOf(ref, stored.Seats)
	item.EventID = ref.ID
	item.SeatIDs = append(item.SeatIDs, seats...)
	for _, a := range areas {
		item.Areas = append(item.Areas, renewal.Area{AreaID: a.AreaID, Quantity: a.Quantity})
	}
	if stored.Booking != 0 {
		item.BookingID = ref.BookingID(stored.Booking)
	} else if item.Status == renewal.Held {
		var hold Hold
		hold, _, err = readHold(ctx, ref, stored.Hold)
		item.HoldID, item.ExpiresAt = hold.HoldID, hold.ExpiresAt
		if hold.Amount.Currency != "" {
			item.Amount = &hold.Amount
		}
	}
	return err
}

// addSubscriber is a step of an attempt to book a hold. If the hold is a renewal, it completes the order with the subscriber's
// details from last season's booking. It reads that booking from a current replica, because a lagging replica may still have
// personal data that was erased.
//
// The data may still be erased between that read and the payment. The log detects that, since the command names the subscriber.
func (a *attempt) addSubscriber(ctx context.Context, holder string) error {
	ref := a.ref
	hold := a.cmd.Hold
	if group.IsPseudonym(holder) {
		return nil
	}

	// Find last season's booking. from stays nil if the hold is no renewal.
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

	// Complete fills in the name, address and language that the order lacks. It returns false if the person was erased, or if the
	// order has another address.
	if person.Complete(&a.order) {
		a.subscriber = holder
	}
	return nil
}
