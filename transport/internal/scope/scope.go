// Package scope limits a caller to its own objects: a buyer to its holds and bookings, and an API key for some venues to their
// events. Everything else looks as if it did not exist. A caller without an identity has no such limit.
//
// Every route names a scope check. The usual ones examine a wildcard of the route's path. A route whose subject is in its body or
// query makes its own from the functions in checks.go.
package scope

import (
	"fmt"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/dispatch"
)

// None is for a route whose permission alone decides: its subject is public, belongs to no event and no holder, or is a list
// that the engine limits to the caller.
func None[In any](*dispatch.Request, In) error { return nil }

func Event[In any](r *dispatch.Request, _ In) error {
	return CheckEvents(r.Caller.Identity, r.Path("event_id"))
}

// Stock checks {stock_id}. A key for other venues gets ErrForbidden. The result depends only on the ID, so it does not show
// whether the stock exists.
func Stock[In any](r *dispatch.Request, _ In) error {
	return CheckVenues(r.Caller.Identity, r.Path("stock_id"))
}

func Venue[In any](r *dispatch.Request, _ In) error {
	return CheckVenues(r.Caller.Identity, r.Path("venue_id"))
}

// Chart checks that a key's venues own {chart_id}. If the id could also belong to another venue, the engine decides.
func Chart[In any](r *dispatch.Request, _ In) error { return checkChart(r) }

func checkChart(r *dispatch.Request) error {
	if i := r.Caller.Identity; !i.OwnsChart(r.Path("chart_id")) {
		return fmt.Errorf("%w: the key may only manage charts whose chart_id is one of its venues, or begins with one and a dot: %q", engine.ErrForbidden, i.Venues)
	}
	return nil
}

func Hold[In any](r *dispatch.Request, _ In) error { return HoldByID(r, r.Path("hold_id")) }

// HoldByID returns ErrUnknownHold if a hold is out of scope.
//
// The result stays true while the route runs, because a hold's events never change, and its holder changes only when a buyer
// accepts a waiting room's hold. The buyer's first read counts as accepting, so the read below shows the buyer as the holder,
// even if an interceptor has yet to allow that.
func HoldByID(r *dispatch.Request, holdID string) error {
	if Unlimited(r.Caller.Identity) {
		return nil
	}
	h, err := r.Backend.HoldByID(r.Context(), holdID)
	if err == nil && !engine.InScope(r.Caller.Identity, h.HolderID, h.EventID, h.Items) {
		return engine.ErrUnknownHold
	}
	if h.Status == engine.HoldBooked {
		// A payment can complete without an API call, so the limiter may not have learned yet that the hold was booked.
		r.Limiter.Booked(holdID)
	}
	return err
}

// Booking checks {booking_id}. A request that names a holder finds only that holder's bookings, even if its credentials have no limits.
func Booking[In any](r *dispatch.Request, _ In) error { return checkBooking(r) }

func checkBooking(r *dispatch.Request) error {
	if Unlimited(r.Caller.Identity) && r.Caller.Holder == "" {
		return nil
	}
	holderID, eventIDs, err := r.Backend.Node.BookingOwner(r.Context(), r.Path("booking_id"))
	if err != nil {
		return err
	}
	if !actsFor(r, holderID) || !r.Caller.Identity.ActsFor(holderID) || CheckEvents(r.Caller.Identity, eventIDs...) != nil {
		return engine.ErrUnknownBooking
	}
	return nil
}

// WaitlistEntry checks {entry_id}. A request that names a holder finds only that holder's entries.
func WaitlistEntry[In any](r *dispatch.Request, _ In) error { return checkWaitlistEntry(r) }

func checkWaitlistEntry(r *dispatch.Request) error {
	w, err := r.Backend.Engine.WaitlistEntry(r.Context(), r.Path("entry_id"))
	if err != nil {
		return err
	}
	if !actsFor(r, w.HolderID) || !engine.InScope(r.Caller.Identity, w.HolderID, w.EventID, nil) {
		return engine.ErrUnknownEntry
	}
	return nil
}

func actsFor(r *dispatch.Request, holderID string) bool {
	return r.Caller.Holder == "" || r.Caller.Holder == holderID
}
