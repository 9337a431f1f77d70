package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// An admitted buyer shops in a session, which begins with their first claim and finishes when all its holds are booked.

// enter begins or checks the session of a claim's admission. If it returns false, out holds the rejection.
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

	// Accept a pending offer now, so that the limits count it. The session of a claim without items has not been checked.
	offer, pending := g.Rooms.PendingOffer(e.Admission)
	if pending && e.ClaimedItems() > 0 {
		g.acceptWithClaim(now, e, offer)
	}
	return true
}

func (g *Group) noteGrant(e *Envelope, out *shard.Result) {
	if h, ok := e.Cmd.(*shard.Hold); ok {
		g.Rooms.NoteHold(e.Admission, h.Event, out.Number)
		return
	}
	for i := range out.Granted {
		g.Rooms.NoteHold(e.Admission, out.Granted[i].Event, out.Granted[i].Hold)
	}
}

func (g *Group) applyToSeats(now int64, c shard.Command, out *shard.Result) {
	if g.Rooms.Len() == 0 {
		g.State.Apply(now, c, out)
		return
	}

	// Settle and Resolve also succeed for a hold that is booked already, so the earlier state tells whether the booking is new.
	switch c := c.(type) {
	case *shard.Book:
		g.State.Apply(now, c, out)
		if isNew(out) {
			g.noteBooking(now, c.Event, c.Hold)
		}
	case *shard.Settle:
		wasUnsold := g.mayStillSell(c.Checkout)
		g.State.Apply(now, c, out)
		if wasUnsold && isNew(out) && sold(out.Checkout) {
			checkout, _ := g.State.Checkout(c.Checkout)
			g.noteBooking(now, checkout.Event, checkout.Hold)
		}
	case *shard.Resolve:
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

func (g *Group) payPrepaid(now int64, c *boxoffice.PayPrepaid, out *shard.Result) {
	g.Office.Apply(now, c, out)
	if g.Rooms.Len() > 0 && isNew(out) && sold(out.Checkout) {
		g.noteBooking(now, c.Pay.Event, c.Pay.Hold)
	}
}

func (g *Group) confirm(now int64, c *boxoffice.Confirm, out *shard.Result) {
	g.Office.Apply(now, c, out)
	if g.Rooms.Len() > 0 && isNew(out) {
		g.noteBooking(now, c.Event, c.Hold)
	}
}

func (g *Group) partIsOpen(t shard.Txn) bool {
	b, ok := g.State.JoinedBundle(t)
	if !ok {
		return false
	}
	return b.State == shard.BundleOpen || b.State == shard.BundleHeld
}

// mayStillSell reports whether a checkout may yet make a booking. An expired or declined one can, if its payment arrives late.
func (g *Group) mayStillSell(number uint32) bool {
	checkout, known := g.State.Checkout(number)
	if !known {
		return false
	}
	return checkout.State == shard.CheckoutPaying || checkout.State == shard.CheckoutLapsed || checkout.State == shard.CheckoutDeclined
}

func sold(state shard.CheckoutState) bool {
	return state == shard.CheckoutBooked || state == shard.CheckoutCaptured
}

func (g *Group) noteBooking(now int64, event, hold uint32) {
	_, bundleNumber, _ := g.State.Event(event).HoldState(hold)
	if bundle, inBundle := g.State.Bundle(bundleNumber); inBundle {
		g.noteBookedParts(now, bundle.Parts)
		return
	}
	g.Rooms.NoteBooking(now, event, hold)
}

func (g *Group) noteBookedParts(now int64, parts []shard.Part) {
	const thisGroup = 0
	for _, part := range parts {
		if part.Group == thisGroup {
			g.Rooms.NoteBooking(now, part.Event, part.Hold)
		}
	}
}
