package seats

import (
	"bytes"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// ModelCheckout is one attempt to pay for a hold. The model marks as forgotten the checkouts that the real state drops.
type ModelCheckout struct {
	shard.CheckoutInfo
	Own       int64 // the hold's end without the checkout
	Channel   int   // the highest channel number among its seats, or 0
	Next      int64 // the amount to refund after Refunding, or after the capture
	Paid      bool  // created by a Pay; if false, created from a booking to refund it
	Forgotten bool
}

// anyReason stands for any text that the state machine chooses as a reason.
const anyReason = "some reason"

// checkout returns nil for an unknown or forgotten checkout.
func (m *Model) checkout(n uint32) *ModelCheckout {
	if n < 1 || int(n) > len(m.Checkouts) || m.Checkouts[n-1].Forgotten {
		return nil
	}
	return m.Checkouts[n-1]
}

func (m *Model) checkoutOf(event, hold uint32) *ModelCheckout {
	for i := len(m.Checkouts) - 1; i >= 0; i-- {
		if c := m.Checkouts[i]; !c.Forgotten && c.Event == event && c.Hold == hold {
			return c
		}
	}
	return nil
}

func (m *Model) pay(now int64, c *shard.Pay, out *shard.Result) {
	e := m.event(c.Event, out)
	if e == nil || e.replay(now, &c.Key, out) {
		return
	}
	if isBadPay(c) {
		out.Err = inventory.ErrBadRequest
		return
	}

	// A retried request can have two hashes of its key. Continue with the stored one.
	linked := *c
	linked.Key = e.linked(now, c.Key)
	c = &linked
	if h := e.Find(c.Hold); h != nil && h.Lease && c.Token == 0 {
		out.Err = inventory.ErrTokenRequired
		return
	}

	h := m.usableHold(now, e, c.Hold, c.Token, out)
	switch {
	case h == nil:
		if out.Err == inventory.ErrAlreadyBooked {
			out.Number = e.Find(c.Hold).Booking
		}
	case h.Paying != 0:
		m.payAgain(e, c, m.checkout(h.Paying), out)
	case len(c.Parts) > h.parts():
		out.Err = inventory.ErrBadRequest
	case m.paysWithKey(&c.Key):
		out.Err = inventory.ErrIdempotencyMismatch
	case e.refuseKey(&c.Key) != nil:
		out.Err = e.refuseKey(&c.Key)
	default:
		m.beginFeed()
		k := m.newCheckout(now, e, h, c)
		if k.Try > 0 {
			e.charge(now, &c.Key)
		}
		h.Paying = k.Number
		h.setEnd(k.Until)
		m.answerPay(e, k, out)
	}
}

func (m *Model) paysWithKey(key *inventory.Key) bool {
	return !key.IsZero() && slices.ContainsFunc(m.Checkouts, func(k *ModelCheckout) bool {
		return (k.State == shard.CheckoutPaying || k.State == shard.CheckoutLapsed) && k.Key.Hash == key.Hash
	})
}

func (h *ModelHold) parts() int {
	if h.Bundle == nil {
		return 1
	}
	return len(h.Bundle.Parts)
}

func isBadPay(c *shard.Pay) bool {
	sum := int64(0)
	for _, p := range c.Parts {
		if p < 0 || p > c.Amount {
			return true
		}
		sum += p
	}
	badMethod := len(c.Method) < 1 || len(c.Method) > shard.MaxMethodLen || bytes.Contains(c.Method, []byte(":"))
	badGrace := c.Grace < 0 || c.Grace > inventory.MaxTTL
	wrongSum := len(c.Parts) > 0 && sum != c.Amount
	noCurrency := c.Amount > 0 && c.Currency == [3]byte{}
	badAmount := c.Amount < 0 || wrongSum || noCurrency
	tooLong := len(c.Parts) > shard.MaxAmounts || len(c.Options) > shard.MaxOptionsLen
	return badMethod || badGrace || badAmount || tooLong
}

// payAgain answers a Pay for a hold that is already being paid.
func (m *Model) payAgain(e *ModelEvent, c *shard.Pay, k *ModelCheckout, out *shard.Result) {
	switch {
	case c.Key.IsZero() || c.Key.Hash != k.Key.Hash:
		out.Err = shard.ErrPaymentOpen
		out.Number = k.Number
		out.Checkout = k.State
	case !sameRequest(c.Key, k.Key):
		out.Err = inventory.ErrIdempotencyMismatch
	default:
		m.answerPay(e, k, out)
		out.Replayed = true
	}
}

func (m *Model) answerPay(e *ModelEvent, k *ModelCheckout, out *shard.Result) {
	e.answerHold(e.Holds[k.Hold-1], k.Until, out)
	out.Number, out.Checkout = k.Number, k.State
}

func (m *Model) newCheckout(now int64, e *ModelEvent, h *ModelHold, c *shard.Pay) *ModelCheckout {
	channel := 0
	for _, seat := range seatsIn(h.Seats) {
		channel = max(channel, e.Seats[seat].Channel)
	}
	return m.addCheckout(ModelCheckout{Own: h.Ends, Channel: channel, Paid: true, CheckoutInfo: shard.CheckoutInfo{
		State: shard.CheckoutPaying, Event: e.No, Hold: h.Number, Amount: c.Amount, Currency: c.Currency,
		Parts: slices.Clone(c.Parts), Method: string(c.Method), Options: bytes.Clone(c.Options), Began: now,
		Until: m.payingEnd(e, h, c), Key: c.Key,
	}})
}

// addCheckout sets the checkout's number and Try. The try is part of the provider's key for the charge, so it must differ between
// the checkouts of one hold. For a hold so old that its checkouts may be forgotten, it is the checkout's unique number.
func (m *Model) addCheckout(k ModelCheckout) *ModelCheckout {
	k.Number = uint32(len(m.Checkouts) + 1)
	h := m.Events[k.Event].Find(k.Hold)
	before := m.checkoutOf(k.Event, k.Hold)
	switch {
	case h == nil || h.HeldAt+inventory.Retention <= k.Began:
		k.Try = k.Number
	case before != nil:
		k.Try = before.Try + 1
	}
	m.Checkouts = append(m.Checkouts, &k)
	return &k
}

// checkNotPaying returns false, with a rejection in out, if the hold is being paid.
func (h *ModelHold) checkNotPaying(out *shard.Result) bool {
	if h.Paying != 0 {
		out.Err = shard.ErrPaymentOpen
		out.Number = h.Paying
		out.Checkout = shard.CheckoutPaying
	}
	return h.Paying == 0
}

func (m *Model) endUnpaidCheckout(h *ModelHold) {
	if h.Paying == 0 {
		return
	}
	k := m.checkout(h.Paying)
	h.Paying = 0
	if h.State == inventory.HoldExpired {
		k.State = shard.CheckoutLapsed
	} else {
		k.unwind()
	}
}

// forget clears the fields that are needed only while a payment is possible. It does not set Forgotten.
func (k *ModelCheckout) forget() {
	k.Parts = nil
	k.Options = nil
	k.Key = inventory.Key{}
}

// unwind starts to return money that cannot buy seats.
func (k *ModelCheckout) unwind() {
	k.forget()
	k.State = shard.CheckoutUnwinding
	k.EndedAt = 0
	k.Refunding = 0
	k.Next = 0
	k.Reason = anyReason
}

func (k *ModelCheckout) finish(now int64, st shard.CheckoutState) {
	k.forget()
	k.State = st
	k.EndedAt = now
	k.Taken = false
	k.Refunding = 0
	k.Next = 0
}

// checkoutsPerChunk is how many consecutive checkouts are forgotten together. One whose money was captured, and not late, need
// not wait for Retention, because its booking has all its data.
const checkoutsPerChunk = 64

// checkoutsForgettable returns when the chunk of checkouts that begins at index first can be forgotten, or never.
func (m *Model) checkoutsForgettable(first int) int64 {
	if len(m.Checkouts) < first+checkoutsPerChunk || m.Checkouts[first].Forgotten {
		return never
	}
	at := int64(0)
	for _, k := range m.Checkouts[first : first+checkoutsPerChunk] {
		switch {
		case k.Busy():
			return never
		case k.State == shard.CheckoutCaptured && !k.Late:
			at = max(at, k.EndedAt)
		default:
			at = max(at, k.EndedAt+inventory.Retention)
		}
	}
	return at
}

func (m *Model) forgetCheckouts(now int64, left int) {
	for first := 0; first < len(m.Checkouts) && left > 0; first += checkoutsPerChunk {
		if m.checkoutsForgettable(first) <= now {
			for _, k := range m.Checkouts[first : first+checkoutsPerChunk] {
				k.Forgotten = true
			}
			left--
		}
	}
}
