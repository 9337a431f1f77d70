package seats

import (
	"bytes"
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// maxSubscriber is the number of webhooks in the generators, more than a group accepts.
const maxSubscriber = shard.MaxSubscribers + 3

var euros = [3]byte{'E', 'U', 'R'}

func (g *gen) pay() Op {
	no, e, n := g.target()
	return g.payFor(no, e, n)
}

func (g *gen) payFor(no uint32, e *ModelEvent, n uint32) *shard.Pay {
	c := &shard.Pay{
		Event: no, Hold: n, Token: g.token(e, n), Amount: int64(property.Pick(g.Dice, 1, 0, 2, 3)) * 1250, Method: []byte("sandbox")[:1+g.Roll(7)],
		Options: []byte("card")[:g.Roll(5)], Grace: property.Pick[int64](g.Dice, 0, 1, 700, 30_000), Key: g.key(),
	}
	if g.Roll(3) == 0 {
		c.Parts = g.shares(e, n, c)
	}
	if c.Amount > 0 || g.Roll(2) == 0 {
		c.Currency = euros
	}
	return c
}

// shares returns the prices of the holds that are paid together, mostly one for each hold. It sets c.Amount to their sum.
func (g *gen) shares(e *ModelEvent, n uint32, c *shard.Pay) (parts []int64) {
	want := 1
	if h := e.Find(n); h != nil {
		want = h.parts()
	}
	if property.OneIn(g.Dice, 6) {
		want += g.Roll(2)*2 - 1 // one too many or one too few
	}
	c.Amount = 0
	for range want {
		parts = append(parts, int64(g.Roll(3))*900)
		c.Amount += parts[len(parts)-1]
	}
	return parts
}

// someCheckout returns one of the latest checkouts, with equal chances for each state; nil if there is
// none.
func (g *gen) someCheckout() *ModelCheckout {
	n := len(g.m.Checkouts)
	if n == 0 {
		return nil
	}
	var byState [shard.CheckoutUncollected + 1][]*ModelCheckout
	var states []shard.CheckoutState
	for _, k := range g.m.Checkouts[max(0, n-25):] {
		if len(byState[k.State]) == 0 {
			states = append(states, k.State)
		}
		if !k.Forgotten || property.OneIn(g.Dice, 8) {
			byState[k.State] = append(byState[k.State], k)
		}
	}
	list := byState[property.Pick(g.Dice, states...)]
	if len(list) == 0 {
		return g.m.Checkouts[n-1]
	}
	return property.Pick(g.Dice, list...)
}

func (g *gen) anyReport() Op {
	k := g.someCheckout()
	if k == nil || property.OneIn(g.Dice, 30) {
		return g.reportFor(&ModelCheckout{Number: uint32(len(g.m.Checkouts) + g.Roll(3))}, shard.ReportCaptured)
	}
	return g.reportFor(k, shard.Report(1+g.Roll(7)))
}

func (g *gen) reportFor(k *ModelCheckout, word shard.Report) *shard.Settle {
	c := &shard.Settle{Checkout: k.Number, Word: word, Payment: []byte(k.Payment), Step: k.Returned, Reason: []byte("no funds")[:g.Roll(9)]}
	switch g.Roll(12) {
	case 0:
		c.Payment = nil
	case 1:
		c.Payment = fmt.Append(nil, "other", g.Roll(2))
	}

	// A report of a successful payment needs the payment's id and amount.
	paid := word == shard.ReportAuthorized || word == shard.ReportCaptured
	if paid && len(c.Payment) == 0 {
		c.Payment = fmt.Append(nil, "pi_", k.Number)
	}
	if paid || property.OneIn(g.Dice, 8) {
		c.Amount, c.Currency = k.Amount, k.Currency
	}

	late := k.State == shard.CheckoutLapsed || k.State == shard.CheckoutDeclined
	switch g.Roll(14) {
	case 0:
		c.Amount = int64(g.Roll(4)) * 1250
	case 5, 6:
		if late {
			c.Amount++
		}
	case 1:
		c.Currency = property.Pick(g.Dice, [3]byte{}, euros, [3]byte{'U', 'S', 'D'})
	}

	if late && paid && g.Roll(3) == 0 {
		c.Anew = uint32(max(0, len(g.m.Events[k.Event].Holds)-g.Roll(5)))
		c.Gone = property.OneIn(g.Dice, 4)
	}
	if g.Roll(4) == 0 {
		c.Step = property.Pick[int64](g.Dice, 0, 1, k.Returned+k.Refunding, 900)
	}
	if g.Roll(3) == 0 {
		c.Key = g.key()
	}
	return c
}

func (g *gen) cancelSome() Op {
	no, e := g.event()
	if b := g.homeBundle(); b != nil && b.Parts[0].Booking != 0 && g.Roll(2) == 0 {
		return g.cancelSeatsOf(b.Parts[0].Event, g.m.Events[b.Parts[0].Event], b.Parts[0].Booking)
	}
	n := len(e.Bookings)
	booking := uint32(max(0, n-g.Roll(6)))
	if k := g.someCheckout(); k != nil && k.Booking != 0 && g.Roll(3) > 0 {
		no = k.Event
		e = g.m.Events[k.Event]
		booking = k.Booking
	} else if property.OneIn(g.Dice, 8) {
		booking = uint32(g.Roll(n + 2))
	}
	return g.cancelSeatsOf(no, e, booking)
}

// cancelSeatsOf cancels a whole booking, or at least one of its seats. The seats or the refund may be invalid.
func (g *gen) cancelSeatsOf(no uint32, e *ModelEvent, booking uint32) Op {
	c := &shard.CancelSeats{Event: no, Booking: booking, Key: g.key()}
	if booking < 1 || int(booking) > len(e.Bookings) || g.Roll(4) == 0 {
		return c
	}
	b := e.Bookings[booking-1]
	left := g.m.refundable(b)
	c.Refund = property.Pick(g.Dice, left/2, left/3, left/3, 0, left, left+1)

	for i, s := range b.Seats {
		var skip bool
		switch {
		case len(c.Seats) > 0:
			skip = g.Roll(3) > 0
		case i < len(b.Seats)-1:
			skip = g.Roll(2) == 0
		}
		if skip {
			continue
		}
		if area, places, ok := inventory.SplitCode(s); ok && places > 1 {
			s = inventory.AreaCode(area, uint32(1+g.Roll(int(places))))
		}
		c.Seats = append(c.Seats, s)
	}
	switch g.Roll(12) {
	case 0:
		c.Seats = g.Places(e, 2)
	case 1, 2:
		c.Seats = g.badSeats(no, g.seats(e, 2))
	}
	return c
}

func (g *gen) endPayment() Op {
	c := &shard.EndPayment{Checkout: uint32(len(g.m.Checkouts) + 1), By: []byte("ann"), Reason: []byte("written off")[:1+g.Roll(11)]}
	if k := g.someCheckout(); k != nil && !property.OneIn(g.Dice, 30) {
		c.Checkout, c.Step = k.Number, k.Returned
	}
	switch g.Roll(12) {
	case 0:
		c.Step = property.Pick[int64](g.Dice, -1, 0, 1, 900)
	case 1:
		c.By = bytes.Repeat(c.By, g.Roll(2)*shard.MaxByLen)
	case 2:
		c.Reason = bytes.Repeat(c.Reason, g.Roll(2)*(inventory.MaxReasonLen+1))
	}
	return c
}

func (g *gen) deliver() Op {
	end := g.m.Feed.Seq
	if !g.m.Feed.Begun && g.Roll(4) > 0 {
		end = 0
	}
	c := &shard.Deliver{Subscriber: [16]byte{byte(g.Roll(4))}, Seq: uint64(g.Roll(int(end) + 2)), Gone: property.OneIn(g.Dice, 6)}
	if property.OneIn(g.Dice, 2) {
		c.Subscriber[0] = byte(g.Roll(maxSubscriber))
	}

	switch n := c.Subscriber[0]; { // no extra roll, which would change what existing seeds generate
	case c.Gone && n%2 == 1 && n > 1:
		return &shard.KeyFeed{Secret: [16]byte{n}}
	case n >= 4 && c.Seq%2 == 1:
		c.Subscriber = shard.VenueSubscriber([10]byte{n})
	}
	return c
}

// setAside mostly dead-letters one of a webhook's next three changes, or retries or drops an existing dead letter.
func (g *gen) setAside() Op {
	c := &shard.SetAside{Subscriber: [16]byte{byte(g.Roll(3))}, Step: property.Pick(g.Dice, shard.AsideSet, shard.AsideSet, shard.AsideSet, shard.AsideRetry, shard.AsideDrop)}
	next := g.m.feedAfter(g.m.delivered(c.Subscriber))
	refused := g.m.aside(c.Subscriber)
	switch {
	case c.Step == shard.AsideSet && len(next) > 0 && !property.OneIn(g.Dice, 4):
		c.Seq = next[g.Roll(min(len(next), 3))].Seq
	case len(refused) > 0 && !property.OneIn(g.Dice, 4):
		c.Seq = refused[g.Roll(len(refused))].Seq
	case property.OneIn(g.Dice, 2):
		c.Seq = uint64(g.Roll(int(g.m.Feed.Seq) + 2))
	}
	if c.Step == shard.AsideSet || property.OneIn(g.Dice, 20) {
		c.Status = property.Pick[uint16](g.Dice, 0, 400, 422)
	}
	if property.OneIn(g.Dice, 30) {
		c.Step = property.Pick[shard.AsideStep](g.Dice, 0, shard.AsideDrop+1)
	}
	return c
}

func (g *gen) illegalPay() Op {
	c := *g.pay().(*shard.Pay)
	switch g.Roll(9) {
	case 0:
		c.Amount = -1
	case 1:
		c.Method = property.Pick(g.Dice, nil, []byte("a:b"), bytes.Repeat([]byte("m"), shard.MaxMethodLen+1))
	case 2:
		c.Options = bytes.Repeat([]byte("o"), shard.MaxOptionsLen+1)
	case 3:
		c.Grace = property.Pick[int64](g.Dice, -1, inventory.MaxTTL+1)
	case 4:
		c.Parts = property.Pick(g.Dice, []int64{c.Amount, -1}, []int64{c.Amount + 1}, make([]int64, shard.MaxAmounts+1))
	case 5:
		c.Amount = 5
		c.Currency = [3]byte{}
		c.Parts = nil
	case 6:
		c.Event += 9
	default:
		return g.illegalReport()
	}
	return &c
}

func (g *gen) illegalReport() Op {
	c := *g.anyReport().(*shard.Settle)
	switch g.Roll(6) {
	case 0:
		c.Word = property.Pick[shard.Report](g.Dice, 0, shard.ReportRefundAccepted+1)
	case 1:
		c.Amount = -1
	case 2:
		c.Step = -1
	case 3:
		c.Reason = bytes.Repeat([]byte("r"), inventory.MaxReasonLen+1)
	case 4:
		c.Payment = bytes.Repeat([]byte("p"), shard.MaxPaymentIDLen+1)
	default:
		c.Word = shard.ReportAuthorized
		c.Payment = nil
	}
	return &c
}
