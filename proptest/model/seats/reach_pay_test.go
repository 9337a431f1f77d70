package seats

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// beyondTable is an outcome that may occur less often: the table of keys was filled between a payment and its
// booking.
const beyondTable = "an answer beyond the table"

func init() {
	reachable["Pay"] = []error{
		nil, shard.ErrUnknownEvent, inventory.ErrBadRequest, inventory.ErrUnknownHold, inventory.ErrHoldExpired, inventory.ErrHoldReleased, inventory.ErrAlreadyBooked,
		inventory.ErrStaleFencingToken, inventory.ErrTokenRequired, shard.ErrPaymentOpen, inventory.ErrIdempotencyMismatch, inventory.ErrIdempotencyFull,
	}
	reachable["Settle"] = []error{
		nil, shard.ErrUnknownCheckout, inventory.ErrBadRequest, shard.ErrOtherPayment, inventory.ErrIdempotencyMismatch,
	}
	reachable["CancelSeats"] = []error{
		nil, inventory.ErrUnknownBooking, inventory.ErrBadRequest, inventory.ErrNotOfBooking, shard.ErrRefundTooHigh, inventory.ErrUnknownSeat,
		inventory.ErrDuplicateSeat, inventory.ErrUnknownArea, inventory.ErrIdempotencyMismatch, inventory.ErrIdempotencyFull,
	}
	reachable["EndPayment"] = []error{nil, shard.ErrUnknownCheckout, inventory.ErrBadRequest, shard.ErrMoneyWanted}
	reachable["Deliver"] = []error{nil, inventory.ErrBadRequest}
	reachable["SetAside"] = []error{nil, inventory.ErrBadRequest}
	reachable["Extend"] = append(reachable["Extend"], shard.ErrPaymentOpen)
	reachable["Book"] = append(reachable["Book"], shard.ErrPaymentOpen)
	outcomes = append(outcomes,
		"paid again while paying", "paid after it was sold", "paid after a decline", "a report's key twice", "forgotten checkouts",
		"the hold of a payment released", "the hold of a payment expired", "a payment failed after the hold's own end",
		"late payment: seats taken again", "late payment: sent back", "late payment: for several events", "late payment: of several events, sent back", "a wrong amount", "a bundle paid in parts",
		"trimmed", "trimmed while reserved", "trimmed while refunding", "trimmed places", "the last seats trimmed",
		"cancelled while reserved", "cancelled while refunding", "cancelled with nothing left", "cancelled of before",
		"a checkout made of a booking", "refunded in steps", "an old step", beyondTable, "old Cancel of what was paid",
		"old Book in the feed", "the feed begins with bookings", "deliveries", "paid over a restore",
		"people end one step", "people end nothing",
		"a refused change dead-lettered", "a refused change refused again", "a refused change sent again", "a refused change dropped", "a refused change that moved on",
	)
	for _, st := range []shard.CheckoutState{shard.CheckoutVoided, shard.CheckoutRefunded, shard.CheckoutCaptured} {
		outcomes = append(outcomes, fmt.Sprintf("people end in state %d", st))
	}
	for st := shard.CheckoutPaying; st <= shard.CheckoutUncollected; st++ {
		for w := shard.ReportAuthorized; w <= shard.ReportUncollected; w++ {
			outcomes = append(outcomes, pairName(st, w))
		}
		outcomes = append(outcomes, fmt.Sprintf("checkout ends in state %d", st))
	}
}

// stateBefore has the payments' state before a command.
type stateBefore struct {
	checkouts int
	k         ModelCheckout // the checkout that a result is for
	b         ModelBooking  // the booking that is cancelled
	bk        ModelCheckout // the booking's checkout
	begun     bool
	holds     int
	refused   bool // the webhook had already refused this change
}

// stateBefore records what a command may change.
func (x *Run) stateBefore(op Op) (was stateBefore) {
	was.checkouts = len(x.m.Checkouts)
	was.holds = x.m.holds()
	was.begun = x.m.Feed.Begun
	switch c := op.(type) {
	case *shard.Settle:
		if k := x.m.checkout(c.Checkout); k != nil {
			was.k = *k
		}
	case *shard.SetAside:
		was.refused = slices.ContainsFunc(x.m.aside(c.Subscriber), func(a ModelAside) bool { return a.Seq == c.Seq })
	case *shard.CancelSeats:
		was.booking(x.m, c.Event, c.Booking)
	case *shard.Cancel:
		was.booking(x.m, c.Event, c.Booking)
	}
	return was
}

func (was *stateBefore) booking(m *Model, event, n uint32) {
	if int(event) < len(m.Events) && n > 0 && int(n) <= len(m.Events[event].Bookings) {
		was.b = *m.Events[event].Bookings[n-1]
		if k := m.checkout(was.b.Checkout); k != nil {
			was.bk = *k
		}
	}
}

// countPayments counts the outcomes of a command.
func (x *Run) countPayments(op Op, out shard.Result, was stateBefore, counts map[string]int) {
	counts["the feed begins with bookings"] += one(!was.begun && x.m.Feed.Begun && x.m.Feed.Seq > 0)
	if out.Err != nil {
		return
	}
	switch c := op.(type) {
	case *shard.Pay:
		counts["paid again while paying"] += one(out.Replayed && out.Checkout == shard.CheckoutPaying)
		counts["paid after it was sold"] += one(out.Replayed && out.Checkout == 0 && out.Count == 0)
		counts["paid after a decline"] += one(out.Replayed && out.Checkout == 0 && out.Count == 1)
		counts["a bundle paid in parts"] += one(len(c.Parts) > 1)
		eras := x.m.Events[c.Event].Eras
		counts["paid over a restore"] += one(!out.Replayed && len(eras) > 0 && int(c.Hold) <= eras[len(eras)-1].Holds)
	case *shard.Settle:
		x.countReport(c, out, was, counts)
	case *shard.CancelSeats:
		if !out.Replayed {
			x.countCancel(c, was, counts)
		}
	case *shard.Cancel:
		counts["old Cancel of what was paid"] += one(!out.Replayed && was.b.Checkout != 0 && !was.b.Cancelled)
	case *shard.Book:
		counts["old Book in the feed"] += one(!out.Replayed && was.begun)
	case *shard.EndPayment:
		counts[fmt.Sprintf("people end in state %d", out.Checkout)] += int(out.Count)
		counts["people end one step"] += one(out.Count > 0 && out.Checkout == shard.CheckoutRefunding)
		counts["people end nothing"] += one(out.Count == 0)
	case *shard.Deliver:
		counts["deliveries"] += one(!c.Gone)
	case *shard.SetAside:
		counts["a refused change dead-lettered"] += one(c.Step == shard.AsideSet && out.Count > 0)
		counts["a refused change refused again"] += one(c.Step == shard.AsideSet && out.Count > 0 && was.refused)
		counts["a refused change sent again"] += one(c.Step == shard.AsideRetry && out.Count > 0)
		counts["a refused change dropped"] += one(c.Step == shard.AsideDrop && out.Count > 0)
	}
}

func (x *Run) countReport(c *shard.Settle, out shard.Result, was stateBefore, counts map[string]int) {
	if out.Replayed {
		counts["a report's key twice"]++
		return
	}
	k := x.m.Checkouts[c.Checkout-1]
	counts[pairName(was.k.State, c.Word)]++
	money := c.Word == shard.ReportAuthorized || c.Word == shard.ReportCaptured
	counts["late payment: seats taken again"] += one(x.m.holds() > was.holds)
	counts["late payment: sent back"] += one(k.Late && !was.k.Late && k.State == shard.CheckoutUnwinding)
	counts["late payment: for several events"] += one(!was.k.Late && k.Late && k.Booking != 0 && c.Anew != 0)
	counts["late payment: of several events, sent back"] += one(!was.k.Late && k.Late && k.Booking == 0 && c.Anew != 0)
	counts["a wrong amount"] += one(was.k.State == shard.CheckoutPaying && money && k.State == shard.CheckoutUnwinding)
	e := x.m.Events[k.Event]
	counts["a payment failed after the hold's own end"] += one(was.k.State == shard.CheckoutPaying && k.State == shard.CheckoutFailed && was.k.Own <= out.Now)
	counts["refunded in steps"] += one(was.k.State == shard.CheckoutRefunding && k.State == shard.CheckoutRefunding && k.Returned > was.k.Returned)
	counts["an old step"] += one(was.k.State == shard.CheckoutRefunding && c.Word == shard.ReportRefunded && c.Step != was.k.Returned)
	limit := e.Create.MaxKeys
	counts[beyondTable] += one(limit > 0 && len(e.Answers) > int(limit))
}

func (x *Run) countCancel(c *shard.CancelSeats, was stateBefore, counts map[string]int) {
	b := x.m.Events[c.Event].Bookings[c.Booking-1]
	if !was.b.Cancelled && b.Cancelled {
		counts["the last seats trimmed"] += one(len(c.Seats) > 0)
		counts["cancelled while reserved"] += one(was.bk.State == shard.CheckoutBooked)
		counts["cancelled while refunding"] += one(was.bk.State == shard.CheckoutRefunding)
		counts["cancelled with nothing left"] += one(was.bk.State == shard.CheckoutCaptured && b.Money == inventory.MoneyReturned)
		counts["cancelled of before"] += one(was.b.Checkout == 0)
	}
	counts["a checkout made of a booking"] += one(len(x.m.Checkouts) > was.checkouts)
	if b.Cancelled {
		return
	}
	counts["trimmed"]++
	counts["trimmed while reserved"] += one(was.bk.State == shard.CheckoutBooked)
	counts["trimmed while refunding"] += one(was.bk.State == shard.CheckoutRefunding && c.Refund > 0)
	counts["trimmed places"] += one(isArea(c.Seats[len(c.Seats)-1]))
}

// countEnds counts the state at the end of a run.
func (x *Run) countEnds(counts map[string]int) {
	for _, h := range x.m.Feed.Subscribers {
		counts["a refused change that moved on"] += len(h.Aside) - len(x.m.aside(h.ID))
	}
	for _, k := range x.m.Checkouts {
		counts[fmt.Sprintf("checkout ends in state %d", k.State)]++
		counts["forgotten checkouts"] += one(k.Forgotten)
		h := x.m.Events[k.Event].Holds[k.Hold-1]
		counts["the hold of a payment released"] += one(h.State == inventory.HoldReleased && k.State == shard.CheckoutUnwinding)
		counts["the hold of a payment expired"] += one(h.State == inventory.HoldExpired && k.State == shard.CheckoutLapsed)
	}
}
