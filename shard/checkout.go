package shard

import (
	"strings"

	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// CheckoutState is the state of a checkout. docs/internals/architecture.md has a diagram of the transitions.
type CheckoutState uint8

// The states of a checkout. Numbers are in logs and snapshots: they never change.
const (
	CheckoutPaying      CheckoutState = 1  // the hold lasts until Until; the provider is asked to authorize the payment
	CheckoutBooked      CheckoutState = 2  // the seats are sold, and the reserved money must be captured
	CheckoutCaptured    CheckoutState = 3  // done
	CheckoutLapsed      CheckoutState = 4  // the hold expired before the provider responded; a late response still counts
	CheckoutUnwinding   CheckoutState = 5  // the payment is unwanted: void it, or refund it if it was captured
	CheckoutDeclined    CheckoutState = 6  // done: the hold was released
	CheckoutFailed      CheckoutState = 7  // done: no money was reserved, and the hold has its old expiry again
	CheckoutVoided      CheckoutState = 8  // done: no money is reserved, and none was captured
	CheckoutRefunding   CheckoutState = 9  // a refund of Refunding is in progress
	CheckoutRefunded    CheckoutState = 10 // done: everything was refunded
	CheckoutUncollected CheckoutState = 11 // done: the reserved money could not be captured; the booking was cancelled
)

// CheckoutInfo describes a checkout. Callers must not write to its slices.
type CheckoutInfo struct {
	Number    uint32
	State     CheckoutState
	Event     uint32
	Hold      uint32
	Booking   uint32 // set once sold
	Try       uint32 // which attempt to pay the hold this is: 0 is the first, later ones have higher numbers
	Amount    int64
	Currency  [3]byte
	Parts     []int64 // the amount for each event's hold, until the seats are sold or can no longer be sold
	Method    string
	Options   []byte         // while the state is CheckoutPaying or CheckoutLapsed
	Payment   string         // the provider's id without the provider's name; empty while unknown
	Began     int64          // unix ms
	Until     int64          // when the hold expires while it is being paid
	EndedAt   int64          // unix ms; set in the states marked done
	Returned  int64          // how much was refunded before; it also identifies the current refund
	Refunding int64          // of CheckoutRefunding: the amount of the current refund
	Taken     bool           // of CheckoutUnwinding: the money was captured
	Late      bool           // the payment succeeded after the hold had ended
	Key       inventory.Key  // while the state is CheckoutPaying or CheckoutLapsed
	Reason    string         // why the payment was declined, failed or is not wanted
	Disputes  dispute.Totals // the payment's chargebacks
	// RefundRefused is set while the provider refuses the current refund: see ReportRefundRefused.
	RefundRefused bool
}

// Busy reports whether the provider must still be asked for something.
func (c *CheckoutInfo) Busy() bool { return c.State.busy() }

func (st CheckoutState) busy() bool {
	switch st {
	case CheckoutPaying, CheckoutBooked, CheckoutLapsed, CheckoutUnwinding, CheckoutRefunding:
		return true
	}
	return false
}

// pendingPayment is what a checkout needs until its payment has a result. It is replaced, never changed in place. A declined
// checkout keeps its parts, because it may still be paid late.
type pendingPayment struct {
	ends    int64 // when the hold would have expired without the payment
	parts   []int64
	options []byte
	key     inventory.Key
}

// checkout is the stored form of a CheckoutInfo. It follows a payment from its authorization through its capture to any refunds.
// Amounts are in minor units, and times in unix ms.
type checkout struct {
	state    CheckoutState // 0 in an unused record
	taken    bool
	late     bool
	refused  bool
	channel  uint8 // the channel that some of its seats came from, or 0
	currency [3]byte

	event   uint32
	hold    uint32
	booking uint32 // 0 until the hold is sold
	try     uint32
	amount  int64
	began   int64
	until   int64
	endedAt int64 // 0 while the checkout is busy

	// Refunds are made one at a time.
	returned  int64
	refunding int64
	next      int64 // amount to refund after the current refund, or after the capture

	method  string // the provider's name
	payment string
	reason  string
	seller  string // through whom the seats are sold; the box office stores it with the booking
	// pending is set while the seats may still be sold. It includes the payment's options, because some providers need them to
	// look the payment up. After a kept decline, it has only the idempotency key.
	pending *pendingPayment
}

func (r *checkout) refundable() int64 { return r.amount - r.returned - r.refunding - r.next }

func (r *checkout) finish(now int64, st CheckoutState) {
	r.state = st
	r.endedAt = now
	r.pending = nil
	r.taken = false
	r.refunding = 0
	r.next = 0
}

func (r *checkout) unwind(reason string) {
	r.state = CheckoutUnwinding
	r.endedAt = 0
	r.pending = nil
	r.reason = reason
	r.refunding = 0
	r.next = 0
}

// Sum returns the contribution of checkout n to the state's digest.
func (r *checkout) Sum(n uint32) uint64 {
	if r.state == 0 {
		return 0
	}
	flags := uint64(0)
	if r.taken {
		flags |= 1
	}
	if r.late {
		flags |= 2
	}
	if r.refused {
		flags |= 4
	}
	currency := uint64(r.currency[0])<<16 | uint64(r.currency[1])<<8 | uint64(r.currency[2])
	h := frame.Mix(uint64(n)<<32|uint64(r.event), uint64(r.channel)<<40|uint64(r.state)<<32|flags<<24|currency)
	h = frame.Mix(h, uint64(r.hold)<<32|uint64(r.booking))
	for _, v := range [...]int64{int64(r.try), r.amount, r.began, r.until, r.endedAt, r.returned, r.refunding, r.next} {
		h = frame.Mix(h, uint64(v))
	}
	for _, text := range [...]string{r.method, r.payment, r.reason} {
		h = frame.MixBytes(h, []byte(text))
	}
	if r.seller != "" {
		h = frame.MixBytes(h, []byte(r.seller))
	}
	if p := r.pending; p != nil {
		h = frame.MixBytes(frame.MixBytes(frame.Mix(h, uint64(p.ends)^frame.K2), p.key.Hash[:]), p.key.Print[:])
		for _, part := range p.parts {
			h = frame.Mix(h, uint64(part))
		}
		h = frame.MixBytes(h, p.options)
	}
	return h
}

// info leaves Disputes empty.
func (r *checkout) info(n uint32) CheckoutInfo {
	c := CheckoutInfo{
		Number: n, State: r.state, Event: r.event, Hold: r.hold, Booking: r.booking, Try: r.try,
		Amount: r.amount, Currency: r.currency, Method: r.method, Payment: r.payment, Began: r.began,
		Until: r.until, EndedAt: r.endedAt, Returned: r.returned, Refunding: r.refunding,
		Taken: r.taken, Late: r.late, Reason: r.reason, RefundRefused: r.refused,
	}
	if r.pending != nil {
		c.Parts = r.pending.parts
		c.Options = r.pending.options
		c.Key = r.pending.key
	}
	return c
}

// usesKey reports whether the checkout has an idempotency key that no other payment may use. The key of a failed checkout is free,
// so that the buyer can try another card with it.
func (r *checkout) usesKey() bool {
	return r.pending != nil && !r.pending.key.IsZero() && r.state != CheckoutFailed
}

// isKeptDecline reports whether the payment was declined but its hold stayed, because a renewal must survive a declined card.
func (r *checkout) isKeptDecline() bool {
	return r.state == CheckoutFailed && strings.HasPrefix(r.reason, KeptDecline)
}

// KeptUntil returns when the record may be forgotten, in unix ms. A captured checkout may be forgotten at once, because its booking
// has everything needed. A late payment is the exception: its seats were sold through a new hold, so only the checkout connects the
// buyer's original hold to the booking.
func (r *checkout) KeptUntil() int64 {
	switch {
	case r.state.busy():
		return never
	case r.state == CheckoutCaptured && !r.late:
		return r.endedAt
	}
	return r.endedAt + inventory.Retention
}

// KeptDecline prefixes the reason of a declined payment whose hold was not released, such as a renewal. Its checkout ends as
// CheckoutFailed, so only the prefix shows the decline.
const KeptDecline = "declined: "
