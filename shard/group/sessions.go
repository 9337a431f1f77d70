package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// A buyer whom a waiting room has admitted shops in a session, which begins with their first claim and finishes when all its holds
// are booked. This file checks the session before a claim, and tells the room about the holds and bookings that follow.
//
// A bundle is a reservation over several events. A "group" is a set of events that share one Raft log, and a bundle may span several
// groups. Each event's hold is one part of the bundle, and the group of its first event decides whether it is booked.

// enter begins the session of a claim's admission, or checks that the session is valid, for each event of the claim. If it
// returns false, out holds the rejection, and the claim must not be applied.
func (g *Group) enter(now int64, e *Envelope, out *shard.Result) bool {
	for item := range e.ClaimedItems() {
		event := e.ClaimedEvent(item)
		if e.claimedBefore(item, event) {
			continue
		}
		if _, err := g.Rooms.Enter(now, e.Admission, event); err != nil {
			out.Reset(now)
			out.Event = event
			out.Err = err
			return false
		}
	}

	// If the room is holding seats for this buyer, accept them now, so that the limits count them. A claim without items must not
	// do that, because the loop above has not checked its session.
	offer, pending := g.Rooms.PendingOffer(e.Admission)
	if pending && e.ClaimedItems() > 0 {
		g.acceptWithClaim(now, e, offer)
	}
	return true
}

// noteGrant adds the holds that a claim was granted to the session of its admission.
func (g *Group) noteGrant(e *Envelope, out *shard.Result) {
	if h, ok := e.Cmd.(*shard.Hold); ok {
		g.Rooms.NoteHold(e.Admission, h.Event, out.Number)
		return
	}
	for i := range out.Granted {
		g.Rooms.NoteHold(e.Admission, out.Granted[i].Event, out.Granted[i].Hold)
	}
}

// applyToSeats applies a command other than a claim to the seats. If the command turns a hold into a booking, the rooms are told.
func (g *Group) applyToSeats(now int64, c shard.Command, out *shard.Result) {
	if g.Rooms.Len() == 0 {
		g.State.Apply(now, c, out)
		return
	}

	// Three commands can book a hold. Settle and Resolve also succeed for a hold that is booked already, so the state before the
	// command tells whether the booking is new.
	switch c := c.(type) {
	case *shard.Book: // books a hold directly
		g.State.Apply(now, c, out)
		if isNew(out) {
			g.noteBooking(now, c.Event, c.Hold)
		}
	case *shard.Settle: // records a step of a checkout's payment, which may book its hold
		wasUnsold := g.mayStillSell(c.Checkout)
		g.State.Apply(now, c, out)
		if wasUnsold && isNew(out) && sold(out.Checkout) {
			checkout, _ := g.State.Checkout(c.Checkout)
			g.noteBooking(now, checkout.Event, checkout.Hold)
		}
	case *shard.Resolve: // records another group's decision about a bundle: a reservation over several events
		wasUndecided := g.partIsOpen(c.Txn)
		g.State.Apply(now, c, out)
		if wasUndecided && isNew(out) && out.Bundle == shard.BundleBooked {
			bundle, _ := g.State.JoinedBundle(c.Txn)
			g.noteBookedParts(now, bundle.Parts)
		}
	default:
		g.State.Apply(now, c, out)
	}
}

// payPrepaid applies a prepaid booking, and tells the rooms of it.
func (g *Group) payPrepaid(now int64, c *boxoffice.PayPrepaid, out *shard.Result) {
	g.Office.Apply(now, c, out)
	if g.Rooms.Len() > 0 && isNew(out) && sold(out.Checkout) {
		g.noteBooking(now, c.Pay.Event, c.Pay.Hold)
	}
}

// confirm applies a confirmation, and tells the rooms of its booking.
func (g *Group) confirm(now int64, c *boxoffice.Confirm, out *shard.Result) {
	g.Office.Apply(now, c, out)
	if g.Rooms.Len() > 0 && isNew(out) {
		g.noteBooking(now, c.Event, c.Hold)
	}
}

// partIsOpen reports whether this group's part of a bundle, which another group decides, may still be booked.
func (g *Group) partIsOpen(t shard.Txn) bool {
	b, ok := g.State.JoinedBundle(t)
	if !ok {
		return false
	}
	return b.State == shard.BundleOpen || b.State == shard.BundleHeld
}

// mayStillSell reports whether a checkout, the payment for a hold, has not led to a booking, but still may. Even an expired or
// declined checkout can, if its payment arrives late.
func (g *Group) mayStillSell(number uint32) bool {
	checkout, known := g.State.Checkout(number)
	if !known {
		return false
	}
	return checkout.State == shard.CheckoutPaying || checkout.State == shard.CheckoutLapsed || checkout.State == shard.CheckoutDeclined
}

// sold reports whether a checkout that had no booking before has one in the given state.
func sold(state shard.CheckoutState) bool {
	return state == shard.CheckoutBooked || state == shard.CheckoutCaptured
}

// noteBooking tells the rooms that a hold has been booked, together with the other holds of its bundle in this group.
func (g *Group) noteBooking(now int64, event, hold uint32) {
	_, bundleNumber, _ := g.State.Event(event).HoldState(hold)
	if bundle, inBundle := g.State.Bundle(bundleNumber); inBundle {
		g.noteBookedParts(now, bundle.Parts)
		return
	}
	g.Rooms.NoteBooking(now, event, hold)
}

// noteBookedParts tells the rooms that the holds of a bundle have been booked. It skips the holds in other groups.
func (g *Group) noteBookedParts(now int64, parts []shard.Part) {
	const thisGroup = 0
	for _, part := range parts {
		if part.Group == thisGroup {
			g.Rooms.NoteBooking(now, part.Event, part.Hold)
		}
	}
}
