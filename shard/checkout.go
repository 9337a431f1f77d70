package shard

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// CheckoutState is the state of a checkout. docs/internals/architecture.md has a diagram of the transitions.
type CheckoutState uint8

// The states of a checkout. Numbers are in logs and snapshots: they never change.
const (
	CheckoutPaying      CheckoutState = 1  // the hold lasts until Until; the provider is asked to authorize the payment
	CheckoutBooked      CheckoutState = 2  // the seats are sold, and the reserved money must be captured
	CheckoutCaptured    CheckoutState = 3  // done
	CheckoutLapsed      CheckoutState = 4  // the hold expired before the provider answered; a late answer still counts
	CheckoutUnwinding   CheckoutState = 5  // the payment is unwanted: void it, or refund it if it was captured
	CheckoutDeclined    CheckoutState = 6  // done: the hold was released
	CheckoutFailed      CheckoutState = 7  // done: no money was reserved, and the hold has its old expiry again
	CheckoutVoided      CheckoutState = 8  // done: no money is reserved, and none was captured
	CheckoutRefunding   CheckoutState = 9  // a refund of Refunding is under way
	CheckoutRefunded    CheckoutState = 10 // done: everything was refunded
	CheckoutUncollected CheckoutState = 11 // done: the reserved money could not be captured; the booking was cancelled
)

// Pay begins the checkout of a hold. It postpones the hold's expiry by Grace. Meanwhile the hold can be
// neither extended nor paid in another way.
type Pay struct {
	Event    uint32
	Hold     uint32
	Token    uint64        // 0: not checked
	Amount   int64         // minor units
	Currency [3]byte       // zero: no amount
	Parts    []int64       // as in Book, but their sum is Amount
	Method   []byte        // name of the provider, 1…MaxMethodLen
	Options  []byte        // the provider's own fields, ≤ MaxOptionsLen; forgotten once the payment is authorized
	Grace    int64         // milliseconds, 0…MaxTTL
	Key      inventory.Key // remembered by the event once the checkout has sold the seats or was declined
}

var opPay = opcode.Define[Pay](opcode.Op{Number: 28, Since: 4})

func (*Pay) Op() *opcode.Op                         { return opPay }
func (c *Pay) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }
func (c *Pay) Reset()                               { *c = Pay{} }

func (c *Pay) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.Fixed32(f, &c.Hold)
	fields.Fixed64(f, &c.Token)
	fields.Fixed64(f, &c.Amount)
	f.Array(c.Currency[:])
	fields.FixedList(f, fields.Len8, &c.Parts, MaxItems, fields.Fixed64)
	fields.Blob(f, fields.Len8, &c.Method, MaxMethodLen)
	fields.Blob(f, fields.Len16, &c.Options, MaxOptionsLen)
	fields.Fixed32(f, &c.Grace)
	keyField(f, &c.Key)
	f.Require(0 < len(c.Method) && len(c.Method) <= MaxMethodLen, "the payment method is empty or too long")
	f.Require(len(c.Options) <= MaxOptionsLen, "the payment options are too long")
	f.Require(c.Grace <= inventory.MaxTTL, "the grace period is too long")
}

// Report is what a provider reports about a payment.
type Report uint8

// The reports of a provider. Numbers are in logs: they never change.
const (
	ReportAuthorized  Report = 1 // the money is reserved
	ReportCaptured    Report = 2 // the money was captured
	ReportDeclined    Report = 3 // the provider refused; no money is reserved
	ReportFailed      Report = 4 // no money is or will be reserved under this key; the buyer may try again
	ReportVoided      Report = 5 // no money is or will be reserved, and none was captured
	ReportRefunded    Report = 6 // the refund is complete
	ReportUncollected Report = 7 // the reserved money can no longer be captured
)

// Settle applies a provider's report to a checkout. Reports may arrive twice, late or out of order. Word, Anew and Gone
// keep their names, because users of engine/saga see them in Verdict.Settle.
type Settle struct {
	Checkout uint32
	Word     Report
	Payment  []byte  // the provider's id of the payment; required for ReportAuthorized and ReportCaptured
	Amount   int64   // of ReportAuthorized and ReportCaptured
	Currency [3]byte // likewise; zero: no amount
	Step     int64   // of ReportRefunded: CheckoutInfo.Returned when the refund was requested
	Reason   []byte  // of a refusal: text for people, ≤ MaxReasonLen
	// Anew and Gone are for money that arrives after the holds of several events have ended. The
	// seats must then be reserved again before they can be sold. Anew is the hold that has them all now;
	// Gone means that some are taken. With neither, the checkout waits as CheckoutLapsed.
	Anew uint32
	Gone bool
	Key  inventory.Key // of the provider's notice, so that each notice counts once; zero: not from a notice
}

var opSettle = opcode.Define[Settle](opcode.Op{Number: 29, Since: 4})

func (*Settle) Op() *opcode.Op { return opSettle }
func (c *Settle) Reset()       { *c = Settle{} }

func (c *Settle) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Checkout)
	fields.Fixed8(f, &c.Word)
	fields.Blob(f, fields.Len8, &c.Payment, inventory.MaxPaymentLen)
	fields.Fixed64(f, &c.Amount)
	f.Array(c.Currency[:])
	fields.Fixed64(f, &c.Step)
	fields.Blob(f, fields.Len8, &c.Reason, inventory.MaxReasonLen)
	fields.Fixed32(f, &c.Anew)
	f.Flags(&c.Gone)
	keyField(f, &c.Key)
	f.Require(ReportAuthorized <= c.Word && c.Word <= ReportUncollected, "the provider's report is unknown")
}

// CancelSeats cancels a booking, or some of its seats, and refunds some of the money.
type CancelSeats struct {
	Event   uint32
	Booking uint32
	Seats   []uint32 // as in Hold; none: all remaining seats, also of a bundle
	Refund  int64    // minor units, at most what can still be refunded; without Seats ignored: everything is refunded
	Key     inventory.Key
}

var opCancelSeats = opcode.Define[CancelSeats](opcode.Op{Number: 30, Since: 4})

func (*CancelSeats) Op() *opcode.Op                         { return opCancelSeats }
func (c *CancelSeats) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }

func (c *CancelSeats) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.Fixed32(f, &c.Booking)
	f.Seats(&c.Seats, seating.MaxSeatsPerHold)
	fields.Fixed64(f, &c.Refund)
	keyField(f, &c.Key)
	f.Require(len(c.Seats) <= seating.MaxSeatsPerHold, "the cancellation has too many seats")
}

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
	Parts     []int64 // as in Pay, until the seats are sold or can no longer be sold
	Method    string
	Options   []byte        // while the state is CheckoutPaying or CheckoutLapsed
	Payment   string        // the provider's id without the provider's name; empty while unknown
	Began     int64         // unix ms
	Until     int64         // when the hold expires while it is being paid
	EndedAt   int64         // unix ms; set in the states marked done
	Returned  int64         // how much was refunded before; it also identifies the current refund
	Refunding int64         // of CheckoutRefunding: the amount of the current refund
	Taken     bool          // of CheckoutUnwinding: the money was captured
	Late      bool          // the money arrived after the hold had ended
	Key       inventory.Key // while the state is CheckoutPaying or CheckoutLapsed
	Reason    string        // why the payment was declined, failed or is not wanted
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

// pendingPayment has the fields that a checkout needs only until its payment has a result. A declined checkout keeps
// its parts, because it may still be paid late. The record is replaced, never changed in place.
type pendingPayment struct {
	ends    int64 // when the hold would have expired without the payment
	parts   []int64
	options []byte
	key     inventory.Key
}

type checkout struct {
	state     CheckoutState
	taken     bool
	late      bool
	channel   uint8 // the channel that some of its seats were allotted to; 0: none
	currency  [3]byte
	event     uint32
	hold      uint32
	booking   uint32
	try       uint32
	amount    int64
	began     int64
	until     int64
	endedAt   int64
	returned  int64 // how much of amount has been refunded
	refunding int64 // amount of the current refund
	next      int64 // amount to refund after the current refund, or after the capture
	method    string
	payment   string
	reason    string
	pending   *pendingPayment // set while the seats may still be sold; some providers find a payment only by its options
}

// refundable returns how much of the amount can still be refunded.
func (r *checkout) refundable() int64 { return r.amount - r.returned - r.refunding - r.next }

// finish moves the checkout to a final state.
func (r *checkout) finish(now int64, st CheckoutState) {
	r.state, r.endedAt, r.pending, r.taken = st, now, nil, false
	r.refunding, r.next = 0, 0
}

// unwind moves the checkout to CheckoutUnwinding: its money is not wanted.
func (r *checkout) unwind(reason string) {
	r.state, r.endedAt, r.pending, r.reason = CheckoutUnwinding, 0, nil, reason
	r.refunding, r.next = 0, 0
}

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
	h := frame.Mix(uint64(n)<<32|uint64(r.event), uint64(r.channel)<<40|uint64(r.state)<<32|flags<<24|uint64(r.currency[0])<<16|uint64(r.currency[1])<<8|uint64(r.currency[2]))
	h = frame.Mix(h, uint64(r.hold)<<32|uint64(r.booking))
	for _, v := range [...]int64{int64(r.try), r.amount, r.began, r.until, r.endedAt, r.returned, r.refunding, r.next} {
		h = frame.Mix(h, uint64(v))
	}
	for _, text := range [...]string{r.method, r.payment, r.reason} {
		h = frame.MixBytes(h, []byte(text))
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

func (r *checkout) info(n uint32) CheckoutInfo {
	c := CheckoutInfo{
		Number: n, State: r.state, Event: r.event, Hold: r.hold, Booking: r.booking, Try: r.try,
		Amount: r.amount, Currency: r.currency, Method: r.method, Payment: r.payment, Began: r.began,
		Until: r.until, EndedAt: r.endedAt, Returned: r.returned, Refunding: r.refunding,
		Taken: r.taken, Late: r.late, Reason: r.reason,
	}
	if r.pending != nil {
		c.Parts, c.Options, c.Key = r.pending.parts, r.pending.options, r.pending.key
	}
	return c
}
