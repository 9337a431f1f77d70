package engine

import (
	"cmp"
	"context"
	"encoding/hex"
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
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/waitroom"
)

// This file opens the links that Usher mails to buyers. A link is an id, a dot and a signature that also covers the address it was
// sent to. The id names one of four targets: an order, an offer from the waiting list, a renewal, or a turn (an admission) in a
// waiting room. Opening a link gives a short-lived buyer token for that target. A guest is a buyer without an account.

const (
	linkTokenLife = 15 * time.Minute // short, because a token outlives a correction of the address
	// bookedOfferLife is how long the link of an offer works after it was booked, so that its page can show the tickets.
	bookedOfferLife = time.Hour
)

// linkTarget is what a link opens.
type linkTarget struct {
	guest.LinkToken
	email        string        // what the signature must cover: the address that the link was mailed to
	scope        guests.Claims // what the token may reach
	offerBooking string        // the id of the booking that the offer has become
}

// OpenLink exchanges a mailed link for a buyer token, without writing to the log. That of an order reaches only its booking, and that
// of a renewal only its hold and booking. That of an offer or an admission is the guest's token for its events.
// Errors: guest.ErrLinkInvalid, read errors.
func (eng *Engine) OpenLink(ctx context.Context, link string) (guest.LinkToken, error) {
	e := instanceOf(eng)
	link = strings.TrimSpace(link)
	id, _, _ := strings.Cut(link, ".")
	if err := e.checkReady(ctx, input.Required("link", link != "")); err != nil {
		return guest.LinkToken{}, err
	}

	// Read what the link names, and verify the link's signature against the address that is stored there.
	var t linkTarget
	var secret *directory.GuestSecret
	err := e.readLinkTarget(ctx, id, func(read linkTarget, err error) error {
		t = read
		if err == nil {
			secret, err = guests.Verify(ctx, e.replicas, guest.ErrLinkInvalid, func(s *directory.GuestSecret) bool {
				return guests.IsLink(s, e.cfg.Clock.Wall(), link, id, t.email)
			})
		}
		return err
	})

	// The token must not reach orders of another address. A turn's link for a confirmed guest needs no such check: whoever reads
	// that guest's mail can sign in as the guest anyway.
	if err == nil && (t.Ticket == "" || !hasConfirmed(secret, t.EventID, t.HolderID, t.email)) {
		err = e.checkOwnOrders(ctx, &t)
	}

	// The caller is not told whether the target exists.
	if errors.Is(err, ErrUnknownBooking) || errors.Is(err, ErrUnknownHold) || errors.Is(err, ErrUnknownEntry) || errors.Is(err, ErrUnknownTicket) || errors.Is(err, ErrUnknownEvent) {
		err = guest.ErrLinkInvalid
	}
	if err != nil {
		return guest.LinkToken{}, err
	}

	t.Token, t.ExpiresAt, err = e.signBuyerToken(secret, t.HolderID, linkTokenLife, t.scope)
	return t.LinkToken, err
}

// readLinkTarget reads the target that a link's id names, and calls verify with the result. If verify fails on a replica that lags,
// the replica catches up and both are tried again.
func (e *instance) readLinkTarget(ctx context.Context, id string, verify func(linkTarget, error) error) error {
	if ticket, holder, email, ok := guests.ParseTurnID(id); ok {
		room, n, err := e.findTicket(ctx, ticket)
		if err != nil {
			return err
		}
		return e.replicas.RetryAfterCatchUp(ctx, room.Group, func() error { return verify(e.turnLinkTarget(ctx, room, n, holder, email)) })
	}

	// The kind of id tells an offer and a renewal from an order.
	target := catalog.BookingID(id)
	read := orderLinkTarget
	if _, isOffer := publicid.Parse(publicid.Party, id); isOffer {
		target = partyID(id)
		read = e.offerLinkTarget
	} else if _, isRenewal := publicid.Parse(publicid.Hold, id); isRenewal {
		target = catalog.HoldID(id)
		read = e.renewalLinkTarget
	}
	ref, n, err := e.find(ctx, target)
	if err != nil {
		return err
	}
	return txn.Confirm(ctx, ref, func(ref *catalog.Event) error { return verify(read(ctx, ref, n)) })
}

// checkOwnOrders rejects a link whose token would reach orders with another address, because the link may have gone to a mistyped
// address.
func (e *instance) checkOwnOrders(ctx context.Context, t *linkTarget) error {
	own, err := e.reachedOrders(ctx, t)
	if slices.ContainsFunc(own, func(b Booking) bool {
		return b.BookingID != t.offerBooking && mail.Mailbox(b.Email) != mail.Mailbox(t.email)
	}) {
		return guest.ErrLinkInvalid
	}
	return err
}

// reachedOrders returns the guest's bookings at the events that a link opens. The link of an order opens none.
func (e *instance) reachedOrders(ctx context.Context, t *linkTarget) (all []Booking, _ error) {
	for _, id := range t.scope.Events {
		own, err := e.Bookings(WithCaller(ctx, Caller{}), BookingQuery{EventID: id, HolderID: t.HolderID})
		if err != nil || own.Next != "" {
			return nil, cmp.Or(err, guest.ErrLinkInvalid)
		}
		all = append(all, own.Items...)
	}
	return all, nil
}

// checkNotReissued returns guest.ErrLinkInvalid if tickets of a booking have been reissued. That ends the links that were mailed
// before the booking was made; the buyer then gets a link to the order.
func (e *instance) checkNotReissued(ctx context.Context, bookingID string) error {
	ctx = WithCaller(ctx, Caller{})
	ref, n, err := e.find(ctx, catalog.BookingID(bookingID))
	if err != nil {
		return err
	}
	reissues, err := records.Reissues(ctx, records.Ref{Event: ref, Number: n})
	if reissues > 0 {
		return guest.ErrLinkInvalid
	}
	return err
}

// checkNoneReissued returns the orders that a link reaches. It fails with guest.ErrLinkInvalid if any of them has reissued tickets.
func (e *instance) checkNoneReissued(ctx context.Context, t *linkTarget) ([]Booking, error) {
	own, err := e.reachedOrders(ctx, t)
	for i := 0; err == nil && i < len(own); i++ {
		err = e.checkNotReissued(ctx, own[i].BookingID)
	}
	return own, err
}

// orderLinkTarget returns the target of a link to booking n. The signature also covers the number of reissues, so a reissue ends
// earlier links.
func orderLinkTarget(ctx context.Context, ref *catalog.Event, n uint32) (linkTarget, error) {
	b, err := readBooking(ctx, ref, n, txn.Fresh, false)
	if err != nil {
		return linkTarget{}, err
	}
	reissues, err := records.Reissues(ctx, records.Ref{Event: ref, Number: n})
	scope := guests.Claims{Booking: b.BookingID, Venues: []string{ref.Settings.VenueID}}
	for _, it := range b.Items {
		if venue := access.VenueOf(it.EventID); !slices.Contains(scope.Venues, venue) {
			scope.Venues = append(scope.Venues, venue)
		}
	}
	return linkTarget{guest.LinkToken{HolderID: b.HolderID, EventID: ref.ID, BookingID: b.BookingID}, guests.OrderSubject(b.Email, reissues), scope, ""}, err
}

// offerLinkTarget returns the target of a link to the offer for entry n of the waiting list. The link works only for a guest, while
// the offer is open and for a short time after it was booked.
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
	t := linkTarget{guest.LinkToken{HolderID: w.HolderID, EventID: ref.ID, EntryID: w.EntryID}, w.Email, scope, w.BookingID}
	if err == nil && w.Status == WaitBooked {
		_, err = e.checkNoneReissued(ctx, &t)
	}
	return t, err
}

// turnLinkTarget returns the target of a link to queue ticket n. It rejects the link if the admission has ended, unless the guest
// still has a hold or has just booked. email is what the link says, and is not verified yet.
func (e *instance) turnLinkTarget(ctx context.Context, room *queue.Room, n uint32, holder, email string) (t linkTarget, _ error) {
	if err := e.replicas.AwaitFreshness(ctx, room.Group); err != nil {
		return t, err
	}

	// The queue ticket must belong to the holder that the link names.
	p, err := e.positionOf(ctx, room, n)
	if entrant := room.EntrantID(holder); err != nil || p.Entrant != hex.EncodeToString(entrant[:]) {
		return t, cmp.Or(err, guest.ErrLinkInvalid)
	}

	// The token reaches the ticket's events at this venue.
	venue := access.VenueOf(p.EventID)
	t.LinkToken = guest.LinkToken{HolderID: holder, EventID: p.EventID, Ticket: p.Ticket, Email: email}
	t.scope = guests.Claims{Venues: []string{venue}, Events: []string{p.EventID}}
	for _, id := range p.Events {
		if id != p.EventID && access.VenueOf(id) == venue {
			t.scope.Events = append(t.scope.Events, id)
		}
	}
	if p.Channel != "" { // its key is on the device with which the guest has joined
		t.scope.Channels = []string{p.Channel}
	}

	// Read the ticket's address and state, and whether it is the guest's newest ticket. A running admission needs no more checks.
	var state waitroom.TicketState
	var newest bool
	if err := room.View(func(r *waitroom.Room, _ int64) {
		a, exists := r.Admission(n)
		if exists && r.Contact(n) != nil {
			t.email = r.Contact(n).Email
		}
		last, _ := r.Find(a.Entrant)
		state = a.State
		newest = last == n
	}); err != nil || p.State == QueueAdmitted {
		return t, err
	}

	// The admission has ended. If a hold has outlasted it, the ticket still has the present address, unless the guest has joined
	// again. If it has ended with a booking, checkOwnOrders compares the link's address with that of the order.
	opensHolds := newest && t.email != ""
	switch {
	case !e.replicas.Supports(shard.EndedLinksVersion): // no ended ticket has an address
		t.email = email
		opensHolds = true
	case state == waitroom.Finished:
		t.email = email
	case !opensHolds:
		return t, guest.ErrLinkInvalid
	}
	t.EventID, err = e.eventOfPurchase(ctx, &t, opensHolds)
	return t, err
}

// eventOfPurchase returns one of a link's events at which the guest has just booked or, with opensHolds, has a hold. If there is
// none, or tickets have been reissued, the error is guest.ErrLinkInvalid.
func (e *instance) eventOfPurchase(ctx context.Context, t *linkTarget, opensHolds bool) (event string, _ error) {
	for i := 0; opensHolds && event == "" && i < len(t.scope.Events); i++ { // holds first, since one may become a booking meanwhile
		held, err := e.Holds(WithCaller(ctx, Caller{}), HoldQuery{EventID: t.scope.Events[i], HolderID: t.HolderID})
		if err != nil {
			return "", err
		}
		if len(held.Items) > 0 {
			event = t.scope.Events[i]
		}
	}
	own, err := e.checkNoneReissued(ctx, t)
	if err != nil || event != "" {
		return event, err
	}
	for _, b := range own {
		if e.cfg.Clock.Wall().Before(b.BookedAt.Add(bookedOfferLife)) {
			return b.EventID, nil
		}
	}
	return "", guest.ErrLinkInvalid
}
