package pricing

import (
	"slices"

	"github.com/usherhq/usher/engine/payment"
)

// SpanShare is one night's share of the sale of a span, in minor units. Each night has its usual prices, but the fees per booking
// and a voucher with a fixed amount count once for all nights.
type SpanShare struct {
	First bool  // this night has the fees per booking
	Off   int64 // this night's share of a voucher with a fixed amount
	Total int64 // the discounted prices of all nights, on which the fees per booking are charged
}

// InSpan returns the list that prices one night of a span.
func (s *List) InSpan(night SpanShare) *List {
	return s.withShare(&share{isSpan: true, total: night.Total, off: night.Off}, night.First)
}

// SpanAmount returns what one place costs on all nights of a span, without a voucher: the sum of the bills of the nights' InSpan
// lists. It does not allocate. Both slices are by night. A night without prices adds nothing.
func SpanAmount(nights []*List, places []Place) (amount int64) {
	var prices int64
	charges := make([]Line, 0, 8)
	for i, list := range nights {
		if list.currency != "" {
			price := list.of(&places[i])
			prices += price
			amount += list.Gross(list.TicketLines(charges, price, places[i].Type)...)
		}
	}
	if first := nights[0]; first.currency != "" {
		amount += first.Gross(first.BookingLines(charges, prices)...)
	}
	return amount
}

// BookingFeesVary reports whether some fee per booking depends on what the places cost.
func (s *List) BookingFeesVary() bool {
	return slices.ContainsFunc(s.fees, func(fee namedFee) bool {
		isCharged := fee.Per == PerBooking && !fee.waived
		dependsOnPrice := fee.Amount == nil || fee.SkipFree
		return isCharged && dependsOnPrice
	})
}

// ShareSpan divides a sale among the nights of a span. sums lists what the places of each night cost, before the discount and the
// fees. The zero Voucher means no discount.
func ShareSpan(sums []int64, voucher Voucher, currency string) []SpanShare {
	step := payment.Step(currency)
	var sum int64
	for _, ofNight := range sums {
		sum += ofNight
	}

	discounted := slices.Clone(sums)
	if voucher.Amount != nil {
		spread(discounted, sum, voucher.off(sum, step), step)
	} else {
		for i, ofNight := range sums {
			discounted[i] -= voucher.off(ofNight, step)
		}
	}

	shares := make([]SpanShare, len(sums))
	shares[0].First = true
	for i := range sums {
		shares[0].Total += discounted[i]
		if voucher.Amount != nil {
			shares[i].Off = sums[i] - discounted[i]
		}
	}
	return shares
}
