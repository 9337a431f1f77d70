package shard

import (
	"bytes"

	"github.com/usherhq/usher/shard/inventory"
)

// SettledMethod is the payment method that a confirmed booking records.
const SettledMethod = "elsewhere"

// Confirmation is the sale of a hold whose money the caller has taken, and refunds itself. It needs no checkout.
type Confirmation struct {
	Event, Hold uint32
	Token       uint64  // the hold's fencing token; 0 skips the check
	Amount      int64   // minor units
	Currency    [3]byte // zero if there is no amount
	Parts       []int64 // as in Pay
	Reference   []byte  // the caller's id of the payment, 1…MaxPaymentIDLen
	Seller      string  // as in Pay
	// Anew is as in Settle: the new hold on the places of an expired hold over several groups.
	Anew uint32
}

// Confirm books a hold, and writes the booking to out. If the hold has expired within inventory.Retention, and its holder may still have
// its places, these are booked under a new hold, and out.Late is true. For a hold over several groups that needs c.Anew: without it, the
// error is ErrHoldExpired, and out.More is set.
//
// The caller must know that no earlier command has booked an expired hold. channelOf returns the name of the channel that some of a
// hold's places came from, or "". The other errors are those of Book.
func (s *State) Confirm(now int64, c *Confirmation, channelOf func(event, hold uint32) string, out *Result) {
	e := s.at(c.Event)
	pay := Pay{Hold: c.Hold, Amount: c.Amount, Currency: c.Currency, Parts: c.Parts, Method: []byte(SettledMethod), Seller: c.Seller}
	h, known := e.Hold(c.Hold)
	switch {
	case !known || !s.holdIsShown(e, c.Hold):
		out.Err = inventory.ErrUnknownHold
	case !pay.valid() || len(c.Reference) == 0 || len(c.Reference) > MaxPaymentIDLen:
		out.Err = inventory.ErrBadRequest
	case c.Token == 0 && h.Lease():
		out.Err = inventory.ErrTokenRequired
	case c.Token != 0 && c.Token != e.Token(c.Hold):
		out.Err = inventory.ErrStaleFencingToken
	case h.State() == inventory.HoldReleased:
		out.Err = inventory.ErrHoldReleased
	default:
		out.Err = s.checkParts(e, &pay)
	}
	if out.Err != nil {
		return
	}

	// An expired hold's token is stale once others have had its seats, which may be free again all the same.
	hold := c.Hold
	var expired []Part
	switch out.Err = s.checkUsable(now, e, hold, c.Token, out); out.Err {
	case nil:
		out.Err = s.checkNotPaying(e, hold, out)
	case inventory.ErrHoldExpired, inventory.ErrStaleFencingToken:
		hold, expired = s.takeAgain(now, c, channelOf, out)
	}
	if out.Err != nil {
		return
	}

	// Add to the sales what the box office otherwise learns from a checkout.
	s.beginFeed()
	e = s.own(c.Event)
	sale := Book{Event: c.Event, Hold: hold, Amount: c.Amount, Currency: c.Currency, Parts: c.Parts}
	sale.Payment = append(append(make([]byte, 0, 96), SettledMethod+":"...), c.Reference...)
	if len(c.Parts) > 0 {
		sale.Amount = c.Parts[0]
	}
	before := len(s.sales)
	n := s.book(now, e, &sale, s.bookingFees(e, &sale), inventory.ChangeBooked, func(b *inventory.Booking) { b.Money = inventory.MoneySettled })
	for i := range s.sales[before:] {
		s.sales[before+i].seller = c.Seller
		if expired != nil {
			s.sales[before+i].Instead = expired[i].Hold
		}
	}
	e.AnswerBooking(n, &out.Outcome)
	if hold != c.Hold {
		out.Count = 1
	}
}

// takeAgain returns a new hold on the places of c.Hold, which has expired, or sets out.Err. If it has granted that hold itself, it
// also returns the expired parts, in the order of the new ones.
func (s *State) takeAgain(now int64, c *Confirmation, channelOf func(event, hold uint32) string, out *Result) (hold uint32, expired []Part) {
	e := s.at(c.Event)
	h, _ := e.Hold(c.Hold)
	paid, _ := s.CheckoutOf(c.Event, c.Hold)
	expired = s.HoldParts(c.Event, c.Hold)

	// After Retention the hold's terms and its bundle are forgotten. A hold without seats has served to pay for a change of a booking.
	out.Err = inventory.ErrHoldExpired
	switch {
	case h.Expires()+inventory.Retention <= now || h.Pending() || len(h.Seats()) == 0:
		return 0, nil
	case paid.State == CheckoutLapsed: // that payment may still buy the places
		out.Err = ErrPaymentOpen
		return 0, nil
	case c.Anew != 0:
		if s.replaces(now, e, h, c.Anew) {
			out.Err = nil
		}
		return c.Anew, nil
	case len(otherGroups(expired)) > 0:
		out.More = true
		return 0, nil
	}

	// Check all parts before any is granted. A tour's limit counts them together.
	holder := bytes.Clone(h.Holder())
	grants := make([]regrant, len(expired))
	gains := make([]Gain, len(expired))
	for i, part := range expired {
		if s.Live(part.Event) == nil {
			return 0, nil
		}
		var why string
		grants[i], why = s.mayGrantAgain(now, part.Event, part.Hold, s.at(part.Event).ChannelNamed(channelOf(part.Event, part.Hold)))
		gains[i] = Gain{part.Event, int(inventory.People(grants[i].seats))}
		if why != "" || s.RefuseTour(part.Event, holder, new(inventory.Outcome), gains[:i+1]...) != nil {
			return 0, nil
		}
	}

	bundleNo := uint32(noBundle)
	if len(expired) > 1 {
		bundleNo = s.newBundle(bundle{state: BundleHeld})
	}
	parts := make([]Part, len(grants))
	for i := range grants {
		parts[i] = Part{Event: grants[i].event, Hold: s.regrant(now, &grants[i], bundleNo)}
	}
	if bundleNo != noBundle {
		s.addParts(bundleNo, parts)
	}
	out.Err = nil
	return parts[0].Hold, expired
}
