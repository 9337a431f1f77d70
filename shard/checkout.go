package shard

import (
	"iter"
	"strings"

	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

// A checkout is the record of one attempt to pay for a hold. It follows the payment from its authorization through its capture to
// any refunds. This file defines the record, its indexes and the methods that read it; pay.go creates checkouts, and settle.go
// advances them. A finished checkout is eventually forgotten. Fields marked "derived" are not in snapshots, and are rebuilt on
// restore.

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
	Disputes  dispute.Totals // see RecordDispute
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

// pendingPayment holds the fields that a checkout needs only until its payment has a result. A declined checkout keeps its parts,
// because it may still be paid late. The record is replaced, never changed in place.
type pendingPayment struct {
	ends    int64 // when the hold would have expired without the payment
	parts   []int64
	options []byte
	key     inventory.Key
}

// checkout is the stored record of one attempt to pay a hold. CheckoutInfo explains most of its fields.
type checkout struct {
	state     CheckoutState
	taken     bool
	late      bool
	refused   bool
	channel   uint8 // the channel that some of its seats were allotted to; 0 if there is none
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
	seller    string // through whom the seats are sold; the box office stores it with the booking
	// pending is set while the seats may still be sold; some providers find a payment only by its options. After a decline that left
	// the hold in place, pending holds only the idempotency key.
	pending *pendingPayment
}

// refundable returns how much of the amount can still be refunded.
func (r *checkout) refundable() int64 { return r.amount - r.returned - r.refunding - r.next }

// finish moves the checkout to a final state.
func (r *checkout) finish(now int64, st CheckoutState) {
	r.state = st
	r.endedAt = now
	r.pending = nil
	r.taken = false
	r.refunding = 0
	r.next = 0
}

// unwind moves the checkout to CheckoutUnwinding: its money is not wanted.
func (r *checkout) unwind(reason string) {
	r.state = CheckoutUnwinding
	r.endedAt = 0
	r.pending = nil
	r.reason = reason
	r.refunding = 0
	r.next = 0
}

// Sum returns the contribution of checkout n to the state's digest. An unused record contributes 0.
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
	h := frame.Mix(uint64(n)<<32|uint64(r.event), uint64(r.channel)<<40|uint64(r.state)<<32|flags<<24|uint64(r.currency[0])<<16|uint64(r.currency[1])<<8|uint64(r.currency[2]))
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

// holdRef identifies a hold of the group.
type holdRef struct{ event, hold uint32 }

// adjacentTries holds the numbers of the previous and the next stored checkout of the same hold, or 0 where there is none.
type adjacentTries struct{ older, newer uint32 }

// checkouts stores a group's checkouts. Once a checkout is forgotten, its booking holds everything that is still needed.
type checkouts struct {
	checkoutTable
	busy     int                      // how many checkouts are busy; derived
	keys     map[[16]byte]uint32      // checkouts that are paying or have expired, by the hash of their key; derived
	index    map[holdRef]uint32       // the newest stored checkout of each hold; derived
	tries    map[uint32]adjacentTries // only checkouts of holds with several; derived
	failures failureIndex             // derived
	step     step                     // scratch memory of applyReport
}

type checkoutTable = table.Table[checkout, *checkout]

func newCheckouts() checkouts { return checkouts{checkoutTable: checkoutTable{Due: never}} }

// newCheckout stores a new checkout and returns its number.
func (s *State) newCheckout(r checkout) uint32 {
	n := table.Add(&s.checkouts.checkoutTable, s.gen)
	r.try = s.nextTry(&r, n)
	s.putCheckout(n, r)
	s.checkouts.indexHold(n, &r)
	return n
}

// nextTry returns the attempt number of checkout n: 0 for a hold's first attempt, and otherwise the previous number plus 1. If the
// previous checkout may have been forgotten, it returns n. The number goes into the provider's idempotency key for the charge, so no
// two attempts for a hold may share it.
func (s *State) nextTry(r *checkout, n uint32) uint32 {
	if h, ok := s.at(r.event).Hold(r.hold); !ok || h.HeldAt()+inventory.Retention <= r.began {
		return n // the newest may be forgotten while an older one is still stored
	}
	if before := s.checkouts.Get(s.checkouts.index[holdRef{r.event, r.hold}]); before != nil {
		return before.try + 1
	}
	return 0
}

// usesKey reports whether the checkout has an idempotency key that no other payment may use. The key of a failed checkout is free,
// so that the buyer can try another card with it.
func (r *checkout) usesKey() bool {
	return r.pending != nil && !r.pending.key.IsZero() && r.state != CheckoutFailed
}

// isKeptDecline reports whether the payment was declined, and its hold has stayed held.
func (r *checkout) isKeptDecline() bool {
	return r.state == CheckoutFailed && strings.HasPrefix(r.reason, KeptDecline)
}

// putCheckout replaces checkout n and updates the indexes.
func (s *State) putCheckout(n uint32, r checkout) {
	was := s.checkouts.Get(n)
	if r.refused && (r.state != was.state || r.returned != was.returned) {
		r.refused = false // the refund that was refused has ended
	}

	// Take the old record out of the indexes, and put the new record in.
	if was.usesKey() {
		delete(s.checkouts.keys, was.pending.key.Hash)
	}
	if was.state.busy() {
		s.checkouts.busy--
	}
	s.checkouts.failures.count(was, -1)
	s.checkouts.indexState(n, table.Put(&s.checkouts.checkoutTable, n, r, s.gen))

	// Tell the leader's jobs and the box office about the change.
	s.changes.add(n)
	if s.extra.followed[n] {
		s.extra.changed = append(s.extra.changed, n)
	}
}

// reindex adds a checkout that was read from a snapshot to the indexes.
func (t *checkouts) reindex(n uint32, r *checkout) {
	t.indexState(n, r)
	t.indexHold(n, r)
}

// indexState adds a checkout to the indexes that depend on its state.
func (t *checkouts) indexState(n uint32, r *checkout) {
	if t.index == nil {
		t.index = make(map[holdRef]uint32)
		t.tries = make(map[uint32]adjacentTries)
		t.keys = make(map[[16]byte]uint32)
	}
	if r.usesKey() {
		t.keys[r.pending.key.Hash] = n
	}
	if r.state.busy() {
		t.busy++
	}
	t.failures.count(r, 1)
}

// indexHold makes a checkout the newest of its hold.
func (t *checkouts) indexHold(n uint32, r *checkout) {
	k := holdRef{r.event, r.hold}
	t.link(t.index[k], n)
	t.index[k] = n
}

// link links two checkouts of a hold to each other; 0 means that there is none on that side.
func (t *checkouts) link(older, newer uint32) {
	if older != 0 {
		t.setAdjacent(older, adjacentTries{t.tries[older].older, newer})
	}
	if newer != 0 {
		t.setAdjacent(newer, adjacentTries{older, t.tries[newer].newer})
	}
}

func (t *checkouts) setAdjacent(n uint32, b adjacentTries) {
	if b == (adjacentTries{}) {
		delete(t.tries, n)
		return
	}
	t.tries[n] = b
}

// KeptUntil returns when the record may be forgotten, in unix ms. A captured checkout may go at once, because its
// booking has everything needed. But if its payment was late, only the record leads from the hold that the buyer knows
// to the booking.
func (r *checkout) KeptUntil() int64 {
	switch {
	case r.state.busy():
		return never
	case r.state == CheckoutCaptured && !r.late:
		return r.endedAt
	}
	return r.endedAt + inventory.Retention
}

// unindex removes a forgotten checkout from the indexes. It needs no scan, because a cancelled event's
// checkouts are all forgotten within a few commands.
func (t *checkouts) unindex(n uint32, r *checkout) {
	b := t.tries[n]
	k := holdRef{r.event, r.hold}
	delete(t.tries, n)
	t.failures.count(r, -1)
	t.link(b.older, b.newer)
	switch {
	case b.newer != 0: // the hold's newest checkout stays the same
	case b.older != 0:
		t.index[k] = b.older
	default:
		delete(t.index, k)
	}
}

// EventOfCheckout returns the event of checkout n, more cheaply than Checkout. It returns false if there is no such checkout.
func (s *State) EventOfCheckout(n uint32) (uint32, bool) {
	if r := s.checkouts.Get(n); r != nil {
		return r.event, true
	}
	return 0, false
}

// Checkout returns checkout n. It returns false if the checkout does not exist or was forgotten.
func (s *State) Checkout(n uint32) (CheckoutInfo, bool) {
	r := s.checkouts.Get(n)
	if r == nil {
		return CheckoutInfo{}, false
	}
	return s.describe(n, r), true
}

// CheckoutOf returns the newest checkout of a hold that is still stored.
func (s *State) CheckoutOf(event, hold uint32) (CheckoutInfo, bool) {
	return s.Checkout(s.checkouts.index[holdRef{event, hold}])
}

// CheckoutTry returns the checkout of a hold with this Try.
func (s *State) CheckoutTry(event, hold, try uint32) (CheckoutInfo, bool) {
	for n := s.checkouts.index[holdRef{event, hold}]; n != 0; n = s.checkouts.tries[n].older {
		if r := s.checkouts.Get(n); r.try == try {
			return s.describe(n, r), true
		}
	}
	return CheckoutInfo{}, false
}

// CountOpenCheckouts returns how many checkouts are busy, without a scan. Read-only.
func (s *State) CountOpenCheckouts() int { return s.checkouts.busy }

// OpenCheckouts returns the busy checkouts with numbers above after, in order. Read-only.
func (s *State) OpenCheckouts(after uint32) iter.Seq[CheckoutInfo] {
	return func(yield func(CheckoutInfo) bool) {
		t := &s.checkouts
		for n := after; n < t.Last; n++ {
			p := t.Pages.At(n / table.RecordsInPage)
			if p == nil || p.Due != never {
				n |= table.RecordsInPage - 1 // no checkout on this page is busy, so skip to the page's end
			} else if r := &p.Recs[n%table.RecordsInPage]; r.state.busy() && !yield(s.describe(n+1, r)) {
				return
			}
		}
	}
}

// Checkouts returns how many checkouts were ever created. They are numbered 1…Checkouts().
func (s *State) Checkouts() uint32 { return s.checkouts.Last }

// DropOptions removes the provider's own fields from checkout n, if it still has them.
func (s *State) DropOptions(n uint32) {
	if was := s.checkouts.Get(n); was != nil && was.pending != nil && len(was.pending.options) > 0 {
		r := *was
		pending := *was.pending
		r.pending = &pending
		pending.options = nil
		s.putCheckout(n, r)
	}
}

// KeptDecline begins the reason of a CheckoutFailed whose payment was in fact declined, but whose hold was to stay held.
const KeptDecline = "declined: "

// Failures counts checkouts that have ended without money.
type Failures struct {
	Declined int // by the provider
	Failed   int // for another reason, or when the money was to be captured
}

const minuteMS = 60_000

type eventMinute struct {
	event  uint32
	minute int64 // counted from 1970
}

// failureIndex counts the stored checkouts that have failed, by event and by the minute in which they ended. It has no zero entries.
type failureIndex map[eventMinute]Failures

// count adds a checkout to the index with by = 1, or takes it out with -1, if it has failed.
func (x *failureIndex) count(r *checkout, by int) {
	if r.state != CheckoutDeclined && r.state != CheckoutFailed && r.state != CheckoutUncollected {
		return
	}
	if *x == nil {
		*x = failureIndex{}
	}
	at := eventMinute{r.event, r.endedAt / minuteMS}
	f := (*x)[at]
	if r.state == CheckoutDeclined || r.isKeptDecline() {
		f.Declined += by
	} else {
		f.Failed += by
	}
	(*x)[at] = f
	if f == (Failures{}) {
		delete(*x, at)
	}
}

// FailuresSince counts the checkouts of an event that have failed since a time in unix ms, rounded down to the minute. It
// costs one lookup for each minute, and is complete for the last inventory.Retention. A checkout that was paid late does not count.
func (s *State) FailuresSince(event uint32, since int64) (sum Failures) {
	for minute := since / minuteMS; minute <= s.now/minuteMS; minute++ {
		f := s.checkouts.failures[eventMinute{event, minute}]
		sum.Declined += f.Declined
		sum.Failed += f.Failed
	}
	return sum
}
