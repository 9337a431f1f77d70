package engine

import (
	"cmp"
	"context"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/boxoffice/renewals"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/renewal"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file makes, mails and opens the links of renewals. A renewal is a long hold of a package, a set of events that are sold
// together, for a subscriber: somebody who had these seats last season. The link lets the subscriber pay without an account.
//
// The Raft log stores each renewal as a boxoffice.Renewal, which names events and holds by their numbers in their group, the events
// that share that log.

// renewalLink returns a subscriber's link. It names the renewal's first hold, so it survives changes of seats and of the deadline.
// groupNo is the number of the renewal's group.
func (e *instance) renewalLink(ctx context.Context, groupNo int, stored *boxoffice.Renewal, subscriber *renewals.Person) (string, error) {
	first, err := e.catalog.ByNumber(ctx, groupNo, stored.FirstEvent)
	if err != nil {
		return "", err
	}
	return e.mail.Link(ctx, first.HoldID(stored.FirstHold), subscriber.LinkSubject())
}

// readRenewal returns copies of the renewal that find returns and of its campaign, or guest.ErrLinkInvalid. A campaign is the start
// of all renewals of one package.
func readRenewal(ctx context.Context, ref *catalog.Event, find func(*boxoffice.Office) *boxoffice.Renewal) (stored boxoffice.Renewal, campaign boxoffice.Campaign, err error) {
	err = txn.Read(ctx, ref, func(v txn.View) error {
		found := find(v.Office)
		if found == nil {
			return guest.ErrLinkInvalid
		}
		stored = *found
		campaign = *v.Office.Campaign(found.Campaign)
		return nil
	})
	return stored, campaign, err
}

// renewalLinkTarget returns what the link to a renewal's hold opens, or guest.ErrLinkInvalid. Opening a link gives the browser a
// token, and the target's scope says what that token may reach.
func (e *instance) renewalLinkTarget(ctx context.Context, ref *catalog.Event, hold uint32) (target linkTarget, _ error) {
	ctx = WithCaller(ctx, Caller{}) // the browser may still have the token of another link
	stored, campaign, err := readRenewal(ctx, ref, func(o *boxoffice.Office) *boxoffice.Renewal { return o.RenewalOfHold(ref.No, hold) })
	if err != nil {
		return target, err
	}
	item, subscriber, err := e.renewalItem(ctx, ref.Group, &stored)
	if err == nil && item.BookingID != "" {
		err = e.checkStillOwn(ctx, item.BookingID, &subscriber)
	}
	if err != nil {
		return target, err
	}

	// Describe the renewal for the page that the link opens.
	target.LinkToken = guest.LinkToken{HolderID: subscriber.Holder, EventID: cmp.Or(item.EventID, ref.ID), Email: subscriber.Email, Renewal: &renewal.Offer{
		Status: item.Status, Package: campaign.Package, Deadline: cmp.Or(item.ExpiresAt, unixMilli(stored.Deadline)), Places: int(stored.Places),
		HoldID: item.HoldID, BookingID: item.BookingID, BuyerName: subscriber.BuyerName,
	}}
	target.email = subscriber.LinkSubject()

	// The token reaches only this renewal, at the venues of all the series' events. While the seats are held, it also has the
	// renewal's channel, the set of reserved seats that the subscriber may choose from.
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

// checkStillOwn returns guest.ErrLinkInvalid if a renewal's booking no longer belongs to the subscriber. That is so if the booking was
// erased or reissued, or if its e-mail address differs from the one that the link was sent to. A different address is tolerated for
// the time bookedOfferLife after booking, so that the link's page can show the tickets to whoever has just paid.
func (e *instance) checkStillOwn(ctx context.Context, bookingID string, subscriber *renewals.Person) error {
	booking, err := e.BookingByID(ctx, bookingID)
	hasOtherAddress := booking.Email != "" && mail.Mailbox(booking.Email) != mail.Mailbox(subscriber.Email)
	changedHands := hasOtherAddress && e.cfg.Clock.Wall().After(booking.BookedAt.Add(bookedOfferLife))
	switch {
	case err != nil:
		return err
	case changedHands || booking.HolderID != subscriber.Holder:
		return guest.ErrLinkInvalid
	}
	return e.checkNotReissued(ctx, bookingID)
}

// mailRenewal returns the message that offers renewal n to its subscriber, or nil if none is due. It implements
// mailing.Service.Renewal.
func (e *instance) mailRenewal(ctx context.Context, ref *catalog.Event, n uint32) (*mail.Message, error) {
	stored, campaign, err := readRenewal(ctx, ref, func(o *boxoffice.Office) *boxoffice.Renewal { return o.Renewal(n) })
	if err != nil || stored.Status != boxoffice.RenewalHeld {
		return nil, err
	}
	item, subscriber, err := e.renewalItem(ctx, ref.Group, &stored)
	if err == nil {
		ref, err = e.catalog.ByNumber(ctx, ref.Group, stored.Event)
	}
	if err != nil {
		return nil, err
	}
	canBeOffered := subscriber.Email != "" && item.Link != ""
	if !canBeOffered || ref.Settings.MailTo == MailToNobody {
		return nil, nil
	}

	message, err := mailing.AboutEvent(ctx, ref, mail.RenewalOffer)
	message.To = subscriber.Email
	message.Name = subscriber.BuyerName
	message.Language = subscriber.Language
	message.Link = item.Link
	message.Event.Tickets = heldForMail(ref, stored.Seats)
	message.Quantity = int(inventory.People(stored.Seats))
	message.Amount = item.Amount
	message.Package = mailPackage(ref, campaign.Package)
	message.TypesDropped = stored.TypesDropped
	message.Missed = min(len(stored.Missed), int(stored.Places)-message.Quantity)
	message.ExpiresAt = unixMilli(stored.Deadline).In(message.Event.StartsAt.Location())
	return message, err
}
