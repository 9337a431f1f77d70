package billing

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file has the limits of a refund: how much of a booking's money is left, and how much of it the organizer may keep. The
// refund itself is computed in bookings/refund.go.

// Remaining is what cancelling a whole booking would add to the refunds in its ledger, in minor units.
type Remaining struct {
	Currency           string
	ByProvider, ByHand int64
}

// RemainingOf returns the money of a booking that the organizer has, and has not kept. For a booking over several events, pass its
// first part.
func RemainingOf(v txn.View, booking uint32) (r Remaining) {
	r.add(v, booking, ledger.Sale)
	for _, n := range v.Office.PaymentsOf(v.No, booking) {
		r.add(v, n, ledger.Move)
	}
	return r
}

// RemainingOfParts is RemainingOf for the wanted events of a multi-event booking, with the shares that SplitByEvent gives them. v
// is the view of the first event.
func RemainingOfParts(v txn.View, bundle *shard.BundleInfo, wanted []bool) Remaining {
	booking := bundle.Parts[0].Booking
	r := RemainingOf(v, booking)
	if !slices.Contains(wanted, false) || r.ByProvider+r.ByHand == 0 {
		return r
	}
	a := AccountOf(v, booking)
	a.SplitByEvent(bundle, func(part int) string { return strconv.FormatBool(wanted[part]) }) // the wanted parts get the event id "true"
	l := a.Ledger.OfEvent("true")
	left := max(l.Net-l.Kept, 0)
	r.ByHand = min(r.ByHand, left)
	r.ByProvider = min(r.ByProvider, left-r.ByHand)
	return r
}

// RemainingOfNight is RemainingOf for the cancellation of one night. The last one takes the whole booking with it.
func RemainingOfNight(v txn.View, booking uint32) Remaining {
	first, n := v.First(booking)
	if b := v.Bundle(booking); b.NightsLeft() == 1 {
		return RemainingOf(first, n)
	}
	var r Remaining
	payments, parts := v.Seats().SourcesOfRefund(v.Seats().NightOf(v.No, booking), v.Seats().RefundableFor(v.No, booking))
	for i, payment := range payments {
		var one Remaining
		one.add(first, payment, ledger.Sale)
		part := max(parts[i]-v.Seats().Disputed(first.No, payment), 0)
		r = Remaining{cmp.Or(r.Currency, one.Currency), r.ByProvider + min(one.ByProvider, part), r.ByHand + min(one.ByHand, part)}
	}
	return r
}

// add adds one payment. Each needs a ledger of its own, because a chargeback of one is not set off against another.
func (r *Remaining) add(v txn.View, n uint32, why ledger.Reason) {
	p := paymentOf(v, n, why)
	if p.State != inventory.BookingBooked || p.Currency == [3]byte{} {
		return
	}
	l := ledgerOf(v, &p)
	r.Currency = l.Currency
	if left := max(l.Net-l.Kept, 0); p.byShop || p.Money == inventory.MoneyElsewhere {
		r.ByHand += left
	} else {
		r.ByProvider += left
	}
}

// WholeBooking, passed as ToKeep's refund, means all that is still refundable, including the fees per booking.
const WholeBooking = math.MaxInt64

// ToKeep returns how much of a cancellation's refund the organizer keeps: everything if all is set, else keep, which may be
// nil.
func ToKeep(v txn.View, booking uint32, refund int64, keep *payment.Money, all bool) (int64, error) {
	switch {
	case keep == nil && !all:
		return 0, nil
	case !v.Seats().BookingIsShown(v.No, booking):
		return 0, inventory.ErrUnknownBooking
	case v.Inventory().Booking(booking).State != inventory.BookingBooked:
		return 0, nil // cancelling again changes nothing
	}
	refund = min(refund, v.Seats().Refundable(v.No, booking))
	fullRefund := cmp.Or(Money(refund, AccountOf(v, booking).Currency), &payment.Money{})
	switch {
	case all && keep != nil:
		return 0, input.Invalid("keep", "cannot be used together with keeping everything")
	case all:
		return refund, nil
	case keep.Amount < 0 || keep.Amount > refund || keep.Amount > 0 && keep.Currency != fullRefund.Currency:
		return 0, input.Invalid("keep", "%v is not between 0 and the %v that would be refunded", *keep, *fullRefund)
	}
	if RemainingOf(v, booking).ByProvider > 0 {
		return keep.Amount, checkRefundable("keep", refund-keep.Amount, *fullRefund)
	}
	return keep.Amount, nil
}

// checkRefundable rejects a partial refund that is not a multiple of the currency's payment.Step. A provider would never accept
// it.
func checkRefundable(field string, part int64, whole payment.Money) error {
	if step := payment.Step(whole.Currency); part%step != 0 && whole.Amount%step == 0 {
		return input.Invalid(field, "must be a multiple of %v, like every refund to a card", payment.Money{Amount: step, Currency: whole.Currency})
	}
	return nil
}
