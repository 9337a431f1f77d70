package billing

import (
	"cmp"
	"math"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file prices a hold that is not made yet, and compares that price with an existing hold's. A hold's "terms" are its ticket
// types, voucher and counter fees. A "channel" reserves places for buyers who know its key, and may have prices of its own.
//
// A list of "seats" holds the numbers of seats, followed by one code for each standing area, which packs the area with a count of
// places. Prices are looked up by the number of a hold, because each hold keeps the prices of its time.

// nextHold stands for a hold that is yet to be made, and so has the current prices.
const nextHold = math.MaxUint32

// Quote returns what a hold of these seats would cost if it were made now. The Bill is nil if nothing costs anything.
//
// The channel's prices apply to the seats in that channel. In a standing area, they apply to as many places as the channel has free,
// plus the places that it gave to the hold that is being replaced. replaced is that hold's number, or 0.
func Quote(v txn.View, seats []uint32, terms boxoffice.HoldTerms, channel string, replaced uint32) (Sale, error) {
	priceTerms := boxoffice.PriceTerms{HoldTerms: terms, Hold: nextHold, Channel: boxoffice.ChannelSeats{Name: channel}}
	for _, seat := range SeatsOf(seats) {
		if channel != "" && v.Inventory().Channel(seat) == channel {
			priceTerms.Channel.Seats = append(priceTerms.Channel.Seats, seat)
		}
	}
	for _, code := range seats[len(SeatsOf(seats)):] {
		area, places, _ := inventory.SplitCode(code)
		alreadyHeld, _ := v.Inventory().PlacesOfChannel(replaced, area)
		priceTerms.Channel.AddPlaces(area, min(places, alreadyHeld+v.Inventory().ChannelPlaces(area, channel)))
	}
	return Compute(v.Event, seats, &priceTerms)
}

// HasRisen reports whether a hold's total, or any one of its places, would cost more in a hold that is made now with the terms next. A
// place that got cheaper does not make up for a place that got more expensive, because the buyer may be about to drop the cheaper
// place. The hold's voucher counts only if next has the same voucher. atCounter means that staff are making the sale.
func HasRisen(v txn.View, hold *inventory.HoldInfo, next *boxoffice.HoldTerms, atCounter bool) (bool, error) {
	// Build the terms of the hold as it is, and as it would be now. If the voucher changes, both sides are priced without a voucher.
	oldTerms := v.Office.PriceTerms(v.No, hold.Number)
	newTerms := oldTerms
	newTerms.Hold = nextHold
	newTerms.Discount = next.Discount
	if oldTerms.Voucher != next.Voucher {
		oldTerms.HoldTerms = boxoffice.HoldTerms{Types: oldTerms.Types, Counter: oldTerms.Counter, Package: oldTerms.Package}
		newTerms.HoldTerms = oldTerms.HoldTerms
	}
	newTerms.Counter = next.Counter
	if atCounter { // staff choose the fees themselves
		oldTerms.Counter = withWaivers(v, oldTerms.Counter, next.Counter)
	}

	// Price the same seats both ways, and compare the totals and each place.
	oldSale, err := Compute(v.Event, hold.Seats, &oldTerms)
	if err != nil {
		return false, err
	}
	newSale, err := Compute(v.Event, hold.Seats, &newTerms)
	risen := newSale.Total().Amount > oldSale.Total().Amount
	if oldSale.Bill != nil && newSale.Bill != nil {
		for i, paid := range newSale.Paid {
			risen = risen || paid > oldSale.Paid[i]
		}
	}
	return risen, err
}

// withWaivers returns the waived fees with which HasRisen prices the old hold. A fee that staff stop waiving is their own choice, and
// must not count as a price rise. The old hold is therefore priced with the waivers of next. It also keeps its own waivers of fees that
// the event has since removed. Either argument may be nil, which means that no fee is waived.
func withWaivers(v txn.View, old, next *boxoffice.CounterSale) *boxoffice.CounterSale {
	var none boxoffice.CounterSale
	isStillCharged := func(fee string) bool {
		_, exists := v.Prices.Fees[fee]
		return exists
	}
	waivedBefore := cmp.Or(old, &none).Waived
	waivedNow := cmp.Or(next, &none).Waived
	gone := slices.DeleteFunc(slices.Clone(waivedBefore), isStillCharged)
	return &boxoffice.CounterSale{Waived: append(gone, waivedNow...)}
}

// Total returns the sum of a sale; zero if nothing costs anything.
func (s Sale) Total() (total payment.Money) {
	if s.Bill != nil {
		total = s.Amount
	}
	return total
}
