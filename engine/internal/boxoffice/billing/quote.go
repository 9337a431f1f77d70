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

// nextHold stands for a hold that is yet to be made, and so has the current prices.
const nextHold = math.MaxUint32

// Quote returns what a hold of these seats would cost now. The Bill is nil if nothing costs anything. In an area, the channel's
// prices apply to as many places as it has free, plus those that it gave to the hold that is being replaced. replaced is that
// hold's number, or 0.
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

// HasRisen reports whether a hold's total, or any one of its places, would cost more now with the terms next. A cheaper place
// does not make up for a more expensive one, because the buyer may be about to drop it. The hold's voucher counts only if next
// has the same.
func HasRisen(v txn.View, hold *inventory.HoldInfo, next *boxoffice.HoldTerms, atCounter bool) (bool, error) {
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

// withWaivers returns the waivers of next, plus those of old for fees that the event has since removed. A fee that staff stop
// waiving must not count as a price rise. Either argument may be nil.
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

func (s Sale) Total() (total payment.Money) {
	if s.Bill != nil {
		total = s.Amount
	}
	return total
}
