package boxoffice

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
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
	"github.com/usherhq/usher/waitroom"
)

// A link is an id, a dot and a signature that also covers the address it was mailed to. The id names an order, an offer from the
// waiting list, a turn in a waiting room, or a renewal. Reissuing tickets must end earlier links.

const (
	linkTokenLife = 15 * time.Minute // short, because a token outlives a correction of the address
	// bookedOfferLife keeps an offer's link working after its booking, so that its page can show the tickets.
	bookedOfferLife = time.Hour
)

type linkTarget struct {
	guest.LinkToken
	email        string // the address that the signature must cover
	scope        guests.Claims
	offerBooking string
}

// OpenLink exchanges a mailed link for a buyer token, without writing to the log. An order's token reaches only that booking, a
// renewal's only its hold and booking, and an offer's or admission's its events. Errors: guest.ErrLinkInvalid, read errors.
func (o *Office) OpenLink(ctx context.Context, link string) (guest.LinkToken, error) {
	e := instanceOf(o)
	link = strings.TrimSpace(link)
	id, _, _ := strings.Cut(link, ".")
	if err := e.CheckReady(ctx, input.Required("link", link != "")); err != nil {
		return guest.LinkToken{}, err
	}

	var target linkTarget
	var secret *directory.GuestSecret
	err := e.readLinkTarget(ctx, id, func(read linkTarget, err error) error {
		target = read
		if err == nil {
			secret, err = guests.Verify(ctx, e.Replicas, guest.ErrLinkInvalid, func(s *directory.GuestSecret) bool {
				return guests.IsLink(s, e.Wall(), link, id, target.email)
			})
		}
		return err
	})

	if err == nil && !isConfirmedTurn(secret, &target) {
		err = e.checkOwnOrders(ctx, &target)
	}

	// The caller is not told whether the target exists.
	if isUnknownLinkTarget(err) {
		err = guest.ErrLinkInvalid
	}
	if err != nil {
		return guest.LinkToken{}, err
	}

	target.Token, target.ExpiresAt, err = e.signBuyerToken(secret, target.HolderID, linkTokenLife, target.scope)
	return target.LinkToken, err
}

// isConfirmedTurn reports whether a turn's link went to the guest's confirmed address. It may then reach all of the guest's
// orders, since whoever reads that mail can sign in as the guest anyway.
func isConfirmedTurn(secret *directory.GuestSecret, t *linkTarget) bool {
	isTurn := t.Ticket != ""
	return isTurn && t.HolderID == guests.ConfirmedHolder(secret, access.VenueOf(t.EventID), mail.Mailbox(t.email))
}

func isUnknownLinkTarget(err error) bool {
	unknown := []error{engine.ErrUnknownBooking, engine.ErrUnknownHold, engine.ErrUnknownEntry, engine.ErrUnknownTicket, engine.ErrUnknownEvent}
	return slices.ContainsFunc(unknown, func(target error) bool { return errors.Is(err, target) })
}

// readLinkTarget reads the target that id names, and passes it to verify. If verify fails on a replica that lags, both are
// retried after a catch-up.
func (e *instance) readLinkTarget(ctx context.Context, id string, verify func(linkTarget, error) error) error {
	if ticket, holder, email, ok := guests.ParseTurnID(id); ok {
		room, n, err := e.Queues.RoomOfTicket(ctx, ticket)
		if err != nil {
			return err
		}
		return e.Replicas.RetryAfterCatchUp(ctx, room.Group, func() error { return verify(e.turnLinkTarget(ctx, room, n, ticket, holder, email)) })
	}

	target := catalog.BookingID(id)
	read := e.orderLinkTarget
	if _, isOffer := publicid.Parse(publicid.Party, id); isOffer {
		target = e.EntryID(id)
		read = func(ctx context.Context, ref *catalog.Event, _ uint32) (linkTarget, error) {
			return e.offerLinkTarget(ctx, ref, id)
		}
	} else if _, isRenewal := publicid.Parse(publicid.Hold, id); isRenewal {
		target = catalog.HoldID(id)
		read = e.renewalLinkTarget
	}
	ref, n, err := e.Find(ctx, target)
	if err != nil {
		return err
	}
	return txn.Confirm(ctx, ref, func(ref *catalog.Event) error { return verify(read(ctx, ref, n)) })
}

// checkOwnOrders rejects a link that would reach orders with another address, because it may have gone to a mistyped one.
func (e *instance) checkOwnOrders(ctx context.Context, t *linkTarget) error {
	own, err := e.reachedOrders(ctx, t)
	if slices.ContainsFunc(own, func(b engine.Booking) bool {
		return b.BookingID != t.offerBooking && mail.Mailbox(b.Email) != mail.Mailbox(t.email)
	}) {
		return guest.ErrLinkInvalid
	}
	return err
}

// reachedOrders returns the guest's bookings at a link's events. It reads as the empty Caller, who may read everything, because
// the guest has no token yet. More than one page of bookings at an event makes the link invalid.
func (e *instance) reachedOrders(ctx context.Context, t *linkTarget) (all []engine.Booking, _ error) {
	for _, id := range t.scope.Events {
		own, err := e.engine.Bookings(engine.WithCaller(ctx, engine.Caller{}), engine.BookingQuery{EventID: id, HolderID: t.HolderID})
		if err != nil || own.Next != "" {
			return nil, cmp.Or(err, guest.ErrLinkInvalid)
		}
		all = append(all, own.Items...)
	}
	return all, nil
}

// checkNotReissued keeps a link that predates the booking from opening reissued tickets. The buyer gets a link to the order instead.
func (e *instance) checkNotReissued(ctx context.Context, bookingID string) error {
	ctx = engine.WithCaller(ctx, engine.Caller{})
	ref, n, err := e.Find(ctx, catalog.BookingID(bookingID))
	if err != nil {
		return err
	}
	reissues, err := records.Reissues(ctx, records.Ref{Event: ref, Number: n})
	if reissues > 0 {
		return guest.ErrLinkInvalid
	}
	return err
}

func (e *instance) checkNoneReissued(ctx context.Context, t *linkTarget) ([]engine.Booking, error) {
	own, err := e.reachedOrders(ctx, t)
	for i := 0; err == nil && i < len(own); i++ {
		err = e.checkNotReissued(ctx, own[i].BookingID)
	}
	return own, err
}

// orderLinkTarget makes the signature cover the number of reissues, so that a reissue ends earlier links.
func (e *instance) orderLinkTarget(ctx context.Context, ref *catalog.Event, n uint32) (linkTarget, error) {
	b, err := e.ReadBooking(ctx, ref, n, txn.Fresh)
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
	return linkTarget{
		LinkToken: guest.LinkToken{HolderID: b.HolderID, EventID: ref.ID, BookingID: b.BookingID},
		email:     guests.OrderSubject(b.Email, reissues),
		scope:     scope,
	}, err
}

func (e *instance) offerLinkTarget(ctx context.Context, ref *catalog.Event, entryID string) (linkTarget, error) {
	party, err := e.engine.WaitlistEntry(ctx, entryID)
	open := party.Status == engine.WaitOffered
	if party.Status == engine.WaitBooked {
		var b engine.Booking
		b, err = e.engine.BookingByID(ctx, party.BookingID)
		open = e.Wall().Before(b.BookedAt.Add(bookedOfferLife))
	}
	works := open && guests.IsHolder(party.HolderID)
	if err == nil && !works {
		err = guest.ErrLinkInvalid
	}
	scope := guests.Claims{Venues: []string{ref.Settings.VenueID}, Events: []string{ref.ID}}
	target := linkTarget{
		HolderID: party.HolderID, EventID: ref.ID, EntryID: party.EntryID,
		email:        party.Email,
		scope:        scope,
		offerBooking: party.BookingID,
	}
	if err == nil && party.Status == engine.WaitBooked {
		_, err = e.checkNoneReissued(ctx, &target)
	}
	return target, err
}

// turnLinkTarget returns the target of a link to queue ticket n. It rejects the link if the admission has ended, unless the guest
// still has a hold or has just booked. email comes from the link, and is not verified yet.
func (e *instance) turnLinkTarget(ctx context.Context, room *queue.Room, n uint32, ticket, holder, email string) (target linkTarget, _ error) {
	position, err := e.engine.QueuePlace(ctx, ticket)
	if err != nil {
		return target, err
	}
	if entrant := room.EntrantID(holder); position.Entrant != hex.EncodeToString(entrant[:]) {
		return target, guest.ErrLinkInvalid
	}

	venue := access.VenueOf(position.EventID)
	target.LinkToken = guest.LinkToken{HolderID: holder, EventID: position.EventID, Ticket: position.Ticket, Email: email}
	target.scope = guests.Claims{Venues: []string{venue}, Events: []string{position.EventID}}
	for _, id := range position.Events {
		if id != position.EventID && access.VenueOf(id) == venue {
			target.scope.Events = append(target.scope.Events, id)
		}
	}
	if position.Channel != "" { // the channel's key may be on another device
		target.scope.Channels = []string{position.Channel}
	}

	// A running admission needs no more checks.
	var state waitroom.TicketState
	var newest bool
	if err := room.View(func(r *waitroom.Room, _ int64) {
		admission, exists := r.Admission(n)
		if exists && r.Contact(n) != nil {
			target.email = r.Contact(n).Email
		}
		last, _ := r.Find(admission.Entrant)
		state = admission.State
		newest = last == n
	}); err != nil || position.State == engine.QueueAdmitted {
		return target, err
	}

	// The admission has ended, so the link can only open a hold or a recent booking.
	opensHolds := newest && target.email != ""
	switch {
	case state == waitroom.Finished:
		// The guest has booked, and checkOwnOrders compares the link's address with the order's.
		target.email = email
	case !opensHolds:
		return target, guest.ErrLinkInvalid
	}
	target.EventID, err = e.eventOfPurchase(ctx, &target, opensHolds)
	return target, err
}

func (e *instance) linkedEventWithHold(ctx context.Context, t *linkTarget) (string, error) {
	for _, id := range t.scope.Events {
		held, err := e.engine.Holds(engine.WithCaller(ctx, engine.Caller{}), engine.HoldQuery{EventID: id, HolderID: t.HolderID})
		if err != nil {
			return "", err
		}
		if len(held.Items) > 0 {
			return id, nil
		}
	}
	return "", nil
}

func (e *instance) eventOfPurchase(ctx context.Context, t *linkTarget, opensHolds bool) (event string, err error) {
	if opensHolds { // Holds are read first, since one may become a booking meanwhile.
		event, err = e.linkedEventWithHold(ctx, t)
		if err != nil {
			return "", err
		}
	}
	own, err := e.checkNoneReissued(ctx, t)
	if err != nil || event != "" {
		return event, err
	}
	for _, b := range own {
		if e.Wall().Before(b.BookedAt.Add(bookedOfferLife)) {
			return b.EventID, nil
		}
	}
	return "", guest.ErrLinkInvalid
}
