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

// This file makes, mails and opens the links of renewals. A renewal is a long hold of a package for a subscriber, somebody who had
// these seats last season. A campaign is the start of all renewals of one package. The link lets the subscriber pay without an
// account.

// renewalLink returns a subscriber's link. It names the renewal's first hold, so it survives changes of seats and of the deadline.
// g is the number of the renewal's group.
func (e *instance) renewalLink(ctx context.Context, g int, r *boxoffice.Renewal, p *renewals.Person) (string, error) {
	first, err := e.catalog.ByNumber(ctx, g, r.FirstEvent)
	if err != nil {
		return "", err
	}
	return e.mail.Link(ctx, first.HoldID(r.FirstHold), p.LinkSubject())
}

// readRenewal returns copies of the renewal that find returns and of its campaign, or guest.ErrLinkInvalid.
func readRenewal(ctx context.Context, ref *catalog.Event, find func(*boxoffice.Office) *boxoffice.Renewal) (r boxoffice.Renewal, c boxoffice.Campaign, err error) {
	err = txn.Read(ctx, ref, func(v txn.View) error {
		found := find(v.Office)
		if found == nil {
			return guest.ErrLinkInvalid
		}
		r = *found
		c = *v.Office.Campaign(found.Campaign)
		return nil
	})
	return r, c, err
}

// renewalLinkTarget returns what the link to a renewal's hold opens, or guest.ErrLinkInvalid.
func (e *instance) renewalLinkTarget(ctx context.Context, ref *catalog.Event, hold uint32) (t linkTarget, _ error) {
	ctx = WithCaller(ctx, Caller{}) // the browser may still have the token of another link
	r, c, err := readRenewal(ctx, ref, func(o *boxoffice.Office) *boxoffice.Renewal { return o.RenewalOfHold(ref.No, hold) })
	if err != nil {
		return t, err
	}
	it, p, err := e.renewalItem(ctx, ref.Group, &r)
	if err == nil && it.BookingID != "" {
		err = e.checkStillOwn(ctx, it.BookingID, &p)
	}
	if err != nil {
		return t, err
	}

	// The token reaches only this renewal, at the venues of all the series' events.
	t.LinkToken = guest.LinkToken{HolderID: p.Holder, EventID: cmp.Or(it.EventID, ref.ID), Email: p.Email, Renewal: &renewal.Offer{
		Status: it.Status, Package: c.Package, Deadline: cmp.Or(it.ExpiresAt, unixMilli(r.Deadline)), Places: int(r.Places),
		HoldID: it.HoldID, BookingID: it.BookingID, BuyerName: p.BuyerName,
	}}
	t.email = p.LinkSubject()
	t.scope = guests.Claims{Booking: ref.HoldID(hold), Venues: []string{ref.Settings.VenueID}}
	if r.Channel != "" && it.Status == renewal.Held {
		t.scope.Channels = []string{r.Channel}
	}
	series, err := ref.SeriesListings(ctx)
	for _, night := range series {
		if venue := access.VenueOf(night.ID); !slices.Contains(t.scope.Venues, venue) {
			t.scope.Venues = append(t.scope.Venues, venue)
		}
	}
	return t, err
}

// checkStillOwn returns guest.ErrLinkInvalid if a renewal's booking no longer belongs to the subscriber: it was erased or reissued,
// or has another address than the link was sent to. A new address counts only some time after the booking was made.
func (e *instance) checkStillOwn(ctx context.Context, bookingID string, p *renewals.Person) error {
	b, err := e.BookingByID(ctx, bookingID)
	moved := b.Email != "" && mail.Mailbox(b.Email) != mail.Mailbox(p.Email) && e.cfg.Clock.Wall().After(b.BookedAt.Add(bookedOfferLife))
	switch {
	case err != nil:
		return err
	case moved || b.HolderID != p.Holder:
		return guest.ErrLinkInvalid
	}
	return e.checkNotReissued(ctx, bookingID)
}

// mailRenewal returns the message that offers renewal n to its subscriber, or nil if none is due. It implements
// mailing.Service.Renewal.
func (e *instance) mailRenewal(ctx context.Context, ref *catalog.Event, n uint32) (*mail.Message, error) {
	r, c, err := readRenewal(ctx, ref, func(o *boxoffice.Office) *boxoffice.Renewal { return o.Renewal(n) })
	if err != nil || r.Status != boxoffice.RenewalHeld {
		return nil, err
	}
	it, p, err := e.renewalItem(ctx, ref.Group, &r)
	if err == nil {
		ref, err = e.catalog.ByNumber(ctx, ref.Group, r.Event)
	}
	if err != nil || p.Email == "" || it.Link == "" || ref.Settings.MailTo == MailToNobody {
		return nil, err
	}

	m, err := mailing.AboutEvent(ctx, ref, mail.RenewalOffer)
	m.To = p.Email
	m.Name = p.BuyerName
	m.Language = p.Language
	m.Link = it.Link
	m.Event.Tickets = heldForMail(ref, r.Seats)
	m.Quantity = int(inventory.People(r.Seats))
	m.Amount = it.Amount
	m.Package = mailPackage(ref, c.Package)
	m.TypesDropped = r.TypesDropped
	m.Missed = min(len(r.Missed), int(r.Places)-m.Quantity)
	m.ExpiresAt = unixMilli(r.Deadline).In(m.Event.StartsAt.Location())
	return m, err
}
