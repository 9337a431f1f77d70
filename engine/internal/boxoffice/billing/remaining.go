package billing

import (
	"slices"
	"strconv"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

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
