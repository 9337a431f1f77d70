package engine

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/raftfsm/directory"
)

const (
	linkTokenLife = 15 * time.Minute // short, because a token outlives a correction of the address
	// bookedOfferLife is how long the link of an offer works after it was booked, so that its page can show the tickets.
	bookedOfferLife = time.Hour
)

// linkTarget is what a link opens.
type linkTarget struct {
	guest.LinkToken
	email        string
	scope        guests.Claims
	offerBooking string // the id of the booking that the offer has become
}

// OpenLink exchanges a mailed link for a buyer token, without writing to the log. That of an order reaches only its booking, and
// that of an offer is the guest's token for one event. Errors: guest.ErrLinkInvalid, read errors.
func (eng *Engine) OpenLink(ctx context.Context, link string) (guest.LinkToken, error) {
	e := instanceOf(eng)
	link = strings.TrimSpace(link)
	id, _, _ := strings.Cut(link, ".")
	target, readTarget := catalog.BookingID(id), orderLinkTarget
	if _, isOffer := publicid.Parse(publicid.Party, id); isOffer {
		target, readTarget = partyID(id), e.offerLinkTarget
	}
	var t linkTarget
	var secret *directory.GuestSecret
	ref, n, err := e.find(ctx, target, input.Required("link", link != ""))
	if err == nil {
		err = txn.Confirm(ctx, ref, func(ref *catalog.Event) (err error) {
			if t, err = readTarget(ctx, ref, n); err == nil {
				secret, err = guests.Verify(ctx, e.replicas, guest.ErrLinkInvalid, func(s *directory.GuestSecret) bool {
					return guests.IsLink(s, e.cfg.Clock.Wall(), link, id, t.email)
				})
			}
			return err
		})
	}
	if err == nil && t.EntryID != "" {
		err = e.checkOwnOrders(ctx, &t)
	}
	if errors.Is(err, ErrUnknownBooking) || errors.Is(err, ErrUnknownEntry) || errors.Is(err, ErrUnknownEvent) {
		err = guest.ErrLinkInvalid
	}
	if err != nil {
		return guest.LinkToken{}, err
	}
	t.Token, t.ExpiresAt, err = e.signBuyerToken(secret, t.HolderID, linkTokenLife, t.scope)
	return t.LinkToken, err
}

// checkOwnOrders rejects the link of an offer whose token would reach orders of another address. The entry's may be mistyped.
func (e *instance) checkOwnOrders(ctx context.Context, t *linkTarget) error {
	own, err := e.Bookings(WithCaller(ctx, Caller{}), BookingQuery{EventID: t.EventID, HolderID: t.HolderID})
	if own.Next != "" || slices.ContainsFunc(own.Items, func(b Booking) bool {
		return b.BookingID != t.offerBooking && mail.Mailbox(b.Email) != mail.Mailbox(t.email)
	}) {
		return guest.ErrLinkInvalid
	}
	return err
}

func orderLinkTarget(ctx context.Context, ref *catalog.Event, n uint32) (linkTarget, error) {
	b, err := readBooking(ctx, ref, n, txn.Fresh, false)
	scope := guests.Claims{Booking: b.BookingID, Venues: []string{ref.Settings.VenueID}}
	for _, it := range b.Items {
		if venue := access.VenueOf(it.EventID); !slices.Contains(scope.Venues, venue) {
			scope.Venues = append(scope.Venues, venue)
		}
	}
	return linkTarget{guest.LinkToken{HolderID: b.HolderID, EventID: ref.ID, BookingID: b.BookingID}, b.Email, scope, ""}, err
}

func (e *instance) offerLinkTarget(ctx context.Context, ref *catalog.Event, n uint32) (linkTarget, error) {
	w, err := localParty(ctx, ref, n)
	open := w.Status == WaitOffered
	if w.Status == WaitBooked {
		var b Booking
		b, err = e.BookingByID(ctx, w.BookingID)
		open = e.cfg.Clock.Wall().Before(b.BookedAt.Add(bookedOfferLife))
	}
	if err == nil && (!open || !guests.IsHolder(w.HolderID)) {
		err = guest.ErrLinkInvalid
	}
	scope := guests.Claims{Venues: []string{ref.Settings.VenueID}, Events: []string{ref.ID}}
	return linkTarget{guest.LinkToken{HolderID: w.HolderID, EventID: ref.ID, EntryID: w.EntryID}, w.Email, scope, w.BookingID}, err
}
