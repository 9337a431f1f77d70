package shard

import (
	"bytes"
	"math"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// Pay begins the checkout of a hold. It postpones the hold's expiry by Grace, within the hold's maximum lifetime. Meanwhile the
// hold can be neither extended nor paid in another way. The limits for buyers apply if Key names a buyer.
type Pay struct {
	Event    uint32
	Hold     uint32
	Token    uint64        // the hold's fencing token; 0 skips the check
	Amount   int64         // minor units
	Currency [3]byte       // zero if there is no amount
	Parts    []int64       // the price of each hold of a bundle, adding up to Amount. From SeasonsVersion on, the booking's fees may follow
	Method   []byte        // name of the provider, 1…MaxMethodLen
	Options  []byte        // the provider's own fields, ≤ MaxOptionsLen; forgotten once the payment is authorized
	Grace    int64         // milliseconds, 0…MaxTTL
	Seller   string        // through whom it is sold, ≤ MaxJournalName bytes; empty if unknown
	Key      inventory.Key // remembered by the event once the checkout has sold the seats or was declined
}

// MaxAmounts is the maximum length of Pay.Parts: one amount for each event, and one for the fees of the whole booking.
const MaxAmounts = MaxItems + 1

var (
	opPay       = opcode.Define[Pay](opcode.Op{Number: 28, Since: 4})
	opPaySeller = opcode.Define[Pay](opcode.Op{Number: 146, Since: TicketsVersion})
)

func (c *Pay) Op() *opcode.Op {
	if c.Seller != "" {
		return opPaySeller
	}
	return opPay
}

func (c *Pay) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }
func (c *Pay) Reset()                               { *c = Pay{} }

func (c *Pay) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.Fixed32(f, &c.Hold)
	fields.Fixed64(f, &c.Token)
	fields.Fixed64(f, &c.Amount)
	f.Array(c.Currency[:])
	fields.FixedList(f, fields.Len8, &c.Parts, MaxAmounts, fields.Fixed64)
	fields.Blob(f, fields.Len8, &c.Method, MaxMethodLen)
	fields.Blob(f, fields.Len16, &c.Options, MaxOptionsLen)
	fields.Fixed32(f, &c.Grace)
	if f.Variant() == opPaySeller.Number {
		fields.Blob(f, fields.Len8, &c.Seller, MaxJournalName)
		f.Require(0 < len(c.Seller) && len(c.Seller) <= MaxJournalName, "the seller's name is empty or too long")
	}
	keyField(f, &c.Key)
	f.Require(0 < len(c.Method) && len(c.Method) <= MaxMethodLen, "the payment method is empty or too long")
	f.Require(len(c.Options) <= MaxOptionsLen, "the payment options are too long")
	f.Require(c.Grace <= inventory.MaxTTL, "the grace period is too long")
}

// apply sets out.Number to the checkout, and out.Expires to the hold's postponed expiry. A retry gets the same checkout or its
// result. While another checkout pays the hold, the error is ErrPaymentOpen, and out.Number is that checkout.
func (c *Pay) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	e := s.Live(c.Event)
	if e == nil {
		out.Err = ErrUnknownEvent
		return
	}
	out.Event = c.Event
	out.Version = e.Version()
	if e.Replay(now, &c.Key, &out.Outcome) {
		return
	}
	if !c.valid() {
		out.Err = inventory.ErrBadRequest
		return
	}

	// A caller who has authenticated between two attempts sends two keys. Continue with the one that has the result.
	if key := e.FollowLink(now, c.Key); key != c.Key {
		linked := *c
		c = &linked
		linked.Key = key
	}

	if s.replayKeptDecline(e, c, out) {
		return
	}
	if out.Err = s.checkPayable(now, e, c, out); out.Err != nil || out.Replayed {
		return
	}
	if out.Err = s.checkRemembered(e, c); out.Err != nil {
		return
	}

	// Create the checkout, and keep the hold alive while it is being paid.
	s.beginFeed()
	e = s.own(c.Event)
	h, _ := e.Hold(c.Hold)
	created := c.record(now, h.Expires())
	created.until = s.payableUntil(e, h, c.Grace, c.Key.Buyer() != 0)
	created.channel = e.ChannelOfHold(c.Hold)
	n := s.newCheckout(created)
	if s.checkouts.Get(n).try > 0 { // further attempts use up the buyer's share of idempotency keys, which bounds them
		e.Charge(now, &c.Key)
	}
	s.postponeExpiry(e, c.Hold, created.until)
	s.writePayResult(e, n, out)
}

func (c *Pay) valid() bool {
	total := int64(0)
	for _, part := range c.Parts {
		if part < 0 || part > c.Amount-total {
			return false
		}
		total += part
	}
	validMethod := len(c.Method) > 0 && len(c.Method) <= MaxMethodLen && !bytes.ContainsRune(c.Method, ':')
	validSizes := len(c.Options) <= MaxOptionsLen && len(c.Seller) <= MaxJournalName && len(c.Parts) <= MaxAmounts
	partsAddUp := len(c.Parts) == 0 || total == c.Amount
	lacksCurrency := c.Amount > 0 && c.Currency == [3]byte{}
	validAmount := c.Amount >= 0 && !lacksCurrency
	validGrace := c.Grace >= 0 && c.Grace <= inventory.MaxTTL
	return validMethod && validSizes && partsAddUp && validAmount && validGrace
}

// checkPayable returns an error if the hold cannot be paid. If the same request is already paying it,
// checkPayable fills out and sets out.Replayed.
func (s *State) checkPayable(now int64, e *inventory.Event, c *Pay, out *Result) error {
	if h, ok := e.Hold(c.Hold); ok && c.Token == 0 && h.Lease() {
		return inventory.ErrTokenRequired
	}
	if err := s.checkUsable(now, e, c.Hold, c.Token, out); err != nil {
		if h, _ := e.Hold(c.Hold); err == inventory.ErrAlreadyBooked {
			out.Number = h.Booking()
		}
		return err
	}
	err := s.checkNotPaying(e, c.Hold, out)
	if err == nil {
		return s.checkParts(e, c)
	}

	r := s.checkouts.Get(out.Number) // checkNotPaying has set out.Number to the paying checkout
	if c.Key.IsZero() || r.pending.key.Hash != c.Key.Hash {
		return err
	}
	if !r.pending.key.SameRequest(&c.Key) {
		out.Number = 0
		out.Checkout = 0
		return inventory.ErrIdempotencyMismatch
	}
	s.writePayResult(e, out.Number, out)
	out.Replayed = true
	return nil
}

// checkParts refuses a payment with more Parts than holds, because the surplus money would belong to no booking.
func (s *State) checkParts(e *inventory.Event, c *Pay) error {
	holds := 1
	if h, _ := e.Hold(c.Hold); h.Bundle() != 0 {
		b, _ := s.Bundle(h.Bundle())
		holds = len(b.Parts)
		if holds > 1 && b.InOneGroup() && s.version >= SeasonsVersion {
			holds++ // the fees of the booking
		}
	}
	if len(c.Parts) > holds {
		return inventory.ErrBadRequest
	}
	return nil
}

func (s *State) checkNotPaying(e *inventory.Event, hold uint32, out *Result) error {
	if h, _ := e.Hold(hold); !h.Paying() {
		return nil
	}
	out.Number = s.checkouts.index[holdRef{e.No(), hold}]
	out.Checkout = CheckoutPaying
	return ErrPaymentOpen
}

// assuredTries is how many attempts to pay for a hold a buyer gets even while others have filled the idempotency table. It must be
// bounded, because each attempt stores a checkout that the full table does not count.
const assuredTries = 5

func (s *State) checkRemembered(e *inventory.Event, c *Pay) error {
	// Only the first attempts may use the extra room for payments.
	keyErr := s.refusePaymentKey(e, &c.Key)
	if before := s.checkouts.Get(s.checkouts.index[holdRef{e.No(), c.Hold}]); before != nil && before.try >= assuredTries-1 {
		keyErr = e.RefuseKey(&c.Key)
	}
	switch {
	case s.checkouts.keys[c.Key.Hash] != 0:
		return inventory.ErrIdempotencyMismatch
	case keyErr != nil:
		return keyErr
	case s.checkouts.Last == math.MaxUint32:
		return inventory.ErrTooManyHolds
	}
	return nil
}

// record returns the new checkout. ends is when the hold would expire without the payment.
func (c *Pay) record(now, ends int64) checkout {
	return checkout{
		state: CheckoutPaying, event: c.Event, hold: c.Hold, amount: c.Amount, currency: c.Currency,
		began: now, method: string(c.Method), seller: c.Seller,
		pending: &pendingPayment{ends: ends, parts: slices.Clone(c.Parts), options: slices.Clone(c.Options), key: c.Key},
	}
}

func (s *State) postponeExpiry(e *inventory.Event, hold uint32, until int64) {
	e.SetPaying(hold, true)
	s.moveExpiry(e, hold, until)
}

// restoreExpiry gives a hold its old expiry back, or ends it. Its checkout must no longer be paying.
func (s *State) restoreExpiry(now int64, e *inventory.Event, hold uint32, ends int64) {
	e.SetPaying(hold, false)
	if ends > now {
		s.moveExpiry(e, hold, ends)
		return
	}
	e.EndHold(now, hold, inventory.HoldExpired)
	s.endDependents(now, e)
}

func (s *State) writePayResult(e *inventory.Event, n uint32, out *Result) {
	r := s.checkouts.Get(n)
	e.AnswerHold(r.hold, r.until, &out.Outcome)
	out.Number = n
	out.Checkout = r.state
}

// updateUnpaidCheckouts updates the checkouts of holds that ended while being paid. After an expiry, a late payment can still buy
// the seats.
func (s *State) updateUnpaidCheckouts(now int64, e *inventory.Event) {
	for hold, ok := e.TakeUnpaid(); ok; hold, ok = e.TakeUnpaid() {
		n := s.checkouts.index[holdRef{e.No(), hold}]
		r := *s.checkouts.Get(n)
		if r.state != CheckoutPaying {
			continue // the command that ended the hold has also ended the checkout
		}
		if h, _ := e.Hold(hold); h.State() == inventory.HoldExpired {
			r.state = CheckoutLapsed
		} else {
			r.unwind("the hold was released")
		}
		s.putCheckout(n, r)
	}
}

// replayKeptDecline replays the hold's latest payment to a retry, if that payment was a kept decline. Without the replay, a
// client that has missed the response would ask the bank again with every retry.
func (s *State) replayKeptDecline(e *inventory.Event, c *Pay, out *Result) bool {
	n := s.checkouts.index[holdRef{e.No(), c.Hold}]
	r := s.checkouts.Get(n)
	if r == nil || r.pending == nil || !r.isKeptDecline() {
		return false
	}
	hold, found := e.Hold(c.Hold)
	isRetry := r.pending.key.Hash == c.Key.Hash && r.pending.key.SameRequest(&c.Key)
	if !found || !isRetry || hold.State() != inventory.HoldHeld {
		return false
	}
	s.writePayResult(e, n, out)
	out.Replayed = true
	return true
}
