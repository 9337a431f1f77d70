package seats

import (
	"bytes"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This is the model of starting a checkout with Pay, and of forgetting completed checkouts. model_settle.go handles the provider's
// reports in between. Each command's method writes into out the result that the real state machine must return.
//
// A checkout is "lapsed" if its hold expired during the payment, and "unwinding" while money that cannot buy seats is returned. It is
// forgotten when the real state drops its record. A bundle is a hold over several events, with one part in each. e.replay answers a retry
// from the idempotency table, and e.refuseKey says why that table has no room for a key.

// ModelCheckout is one attempt to pay for a hold. The model never removes checkouts, but marks them as
// forgotten.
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

// checkout returns the checkout with this number; nil if there is none or it is forgotten.
func (m *Model) checkout(n uint32) *ModelCheckout {
	if n < 1 || int(n) > len(m.Checkouts) || m.Checkouts[n-1].Forgotten {
		return nil
	}
	return m.Checkouts[n-1]
}

// checkoutOf returns the latest checkout of a hold that is not forgotten.
func (m *Model) checkoutOf(event, hold uint32) *ModelCheckout {
	for i := len(m.Checkouts) - 1; i >= 0; i-- {
		if c := m.Checkouts[i]; !c.Forgotten && c.Event == event && c.Hold == hold {
			return c
		}
	}
	return nil
}

// pay starts a checkout, and makes the hold last while it is being paid.
func (m *Model) pay(now int64, c *shard.Pay, out *shard.Result) {
	e := m.event(c.Event, out)
	if e == nil || e.replay(now, &c.Key, out) {
		return
	}
	if isBadPay(c) {
		out.Err = inventory.ErrBadRequest
		return
	}

	// A retried request can be known under two hashes of its idempotency key. Continue with the hash under which it is stored.
	linked := *c
	linked.Key = e.linked(now, c.Key)
	c = &linked
	if h := e.Find(c.Hold); h != nil && h.Lease && c.Token == 0 {
		out.Err = inventory.ErrTokenRequired
		return
	}

	// Start the checkout, unless the hold cannot be used or is being paid, or the key is in use or has no room.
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
		// The first checkout starts the feed of booking changes, which webhooks read.
		m.beginFeed()
		k := m.newCheckout(now, e, h, c)
		if k.Try > 0 {
			e.charge(now, &c.Key) // each further try counts against a buyer's share of the table
		}
		h.Paying = k.Number
		h.setEnd(k.Until)
		m.answerPay(e, k, out)
	}
}

// paysWithKey reports whether an unfinished payment uses this idempotency key. That includes a payment whose hold has expired meanwhile.
func (m *Model) paysWithKey(key *inventory.Key) bool {
	return !key.IsZero() && slices.ContainsFunc(m.Checkouts, func(k *ModelCheckout) bool {
		return (k.State == shard.CheckoutPaying || k.State == shard.CheckoutLapsed) && k.Key.Hash == key.Hash
	})
}

// parts returns the number of holds that are paid together.
func (h *ModelHold) parts() int {
	if h.Bundle == nil {
		return 1
	}
	return len(h.Bundle.Parts)
}

// isBadPay reports whether a Pay is invalid by itself. The prices of the parts must add up to the amount.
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

// answerPay writes the result of a Pay into out: the hold's token and new end, and the checkout's number and state.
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

// addCheckout stores a checkout, and sets its number and its Try. The try is included in the provider's key for the charge, so it must
// differ between the checkouts of one hold. It is normally one more than that of the hold's latest checkout. For a hold so old that its
// checkouts may be forgotten, the try is the checkout's number, which is unique.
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

// checkNotPaying puts a rejection into out if the hold is being paid. It reports whether the command may proceed.
func (h *ModelHold) checkNotPaying(out *shard.Result) bool {
	if h.Paying != 0 {
		out.Err = shard.ErrPaymentOpen
		out.Number = h.Paying
		out.Checkout = shard.CheckoutPaying
	}
	return h.Paying == 0
}

// endUnpaidCheckout updates the checkout of a hold that has just ended.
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

// forget clears the fields that are needed only while a payment is possible. The checkout itself stays, and is not marked as Forgotten.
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

// finish completes a checkout.
func (k *ModelCheckout) finish(now int64, st shard.CheckoutState) {
	k.forget()
	k.State = st
	k.EndedAt = now
	k.Taken = false
	k.Refunding = 0
	k.Next = 0
}

// checkoutsPerChunk is how many checkouts with consecutive numbers are forgotten together. All of them must have been complete for at least
// Retention. A checkout whose money was captured, and did not arrive late, need not wait that long, because its booking has all its data.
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

// forgetCheckouts forgets up to left chunks of checkouts that are due.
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
