package billing

import "github.com/usherhq/usher/engine/pricing"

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

// addNight merges the price of one night into that of a package, so that the buyer sees each place, fee and voucher once.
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

// mergeItems merges each item into the first element of sum for which add succeeds, or else appends it. An element takes at most
// one item.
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
