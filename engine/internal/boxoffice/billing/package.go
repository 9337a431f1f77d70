package billing

import "github.com/usherhq/usher/engine/pricing"

// This file prices packages. A package is several events ("nights") that are sold together at one price. Each night is billed for its
// share, and the shares are merged here, so that the buyer sees each seat, fee and voucher once.

// packageFees returns the fees per booking in the bill of a package's night, with their taxes.
func (s Sale) packageFees() int64 {
	if s.share == nil {
		return 0
	}
	fees := s.Amount.Amount
	for _, paid := range s.Paid {
		fees -= paid
	}
	return fees
}

// addNight adds the price of one night to that of a package, which has one item for each place, fee and voucher.
func addNight(sum, night *pricing.Price) {
	sum.Places = mergeItems(sum.Places, night.Places, func(to *pricing.PlacePrice, p pricing.PlacePrice) bool {
		if to.SeatID != p.SeatID || to.AreaID != p.AreaID || to.TicketType != p.TicketType {
			return false
		}
		to.Add(&p)
		return true
	})
	sum.Fees = mergeItems(sum.Fees, night.Fees, func(to *pricing.FeePrice, f pricing.FeePrice) bool {
		if to.Name != f.Name || to.PerTicket != f.PerTicket {
			return false
		}
		to.Amount.Amount += f.Amount.Amount
		to.TaxAmount += f.TaxAmount
		return true
	})
	sum.Discounts = mergeItems(sum.Discounts, night.Discounts, func(to *pricing.Discount, d pricing.Discount) bool {
		to.Amount.Amount += d.Amount.Amount
		return true
	})
}

// mergeItems merges items into sum, and returns the result. add must merge an item into an element of sum if the two match, and report
// whether they did. Each element of sum takes at most one item, and items without a match are appended.
func mergeItems[T any](sum, items []T, add func(to *T, item T) bool) []T {
	used := make([]bool, len(sum))
next:
	for _, item := range items {
		for i := range used {
			if !used[i] && add(&sum[i], item) {
				used[i] = true
				continue next
			}
		}
		sum = append(sum, item)
	}
	return sum
}
