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

// This file works out how much of a booking's money can still be refunded, and how much of a refund the organizer may keep.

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

// RemainingOfParts is RemainingOf for the shares of some parts of a bundle, as SplitByEvent makes them. v is of the first part.
func RemainingOfParts(v txn.View, bundle *shard.BundleInfo, wanted []bool) Remaining {
	booking := bundle.Parts[0].Booking
	r := RemainingOf(v, booking)
	if !slices.Contains(wanted, false) || r.ByProvider+r.ByHand == 0 {
		return r
	}
	a := AccountOf(v, booking)
	a.split(bundle, func(part int) string { return strconv.FormatBool(wanted[part]) })
	l := a.Ledger.OfEvent("true")
	left := max(l.Net-l.Kept, 0)
	r.ByHand = min(r.ByHand, left)
	r.ByProvider = min(r.ByProvider, left-r.ByHand)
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

// WholeBooking is the refund of a cancellation that leaves nothing of its booking, and so includes the fees per booking.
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
	most := cmp.Or(Money(refund, AccountOf(v, booking).Currency), &payment.Money{})
	switch {
	case all && keep != nil:
		return 0, input.Invalid("keep", "cannot be used together with keeping everything")
	case all:
		return refund, nil
	case keep.Amount < 0 || keep.Amount > refund || keep.Amount > 0 && keep.Currency != most.Currency:
		return 0, input.Invalid("keep", "%v is not between 0 and the %v that would be refunded", *keep, *most)
	}
	if RemainingOf(v, booking).ByProvider > 0 {
		return keep.Amount, checkRefundable("keep", refund-keep.Amount, *most)
	}
	return keep.Amount, nil
}

// checkRefundable rejects a part of a provider's payment that no card can be credited with, since its refund would fail forever.
func checkRefundable(field string, part int64, of payment.Money) error {
	if step := payment.Step(of.Currency); part%step != 0 && of.Amount%step == 0 {
		return input.Invalid(field, "must be a multiple of %v, like every refund to a card", payment.Money{Amount: step, Currency: of.Currency})
	}
	return nil
}
