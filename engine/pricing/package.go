package pricing

import (
	"slices"

	"github.com/usherhq/usher/engine/payment"
)

// Package holds the prices of a package as one of its nights sees them. They are multiples of [payment.Step].
type Package struct {
	Prices      map[string]Money            // of all nights together, by category; other categories are not sold
	TicketTypes map[string]map[string]Money // by ticket type, then by category; anything they omit falls back to Prices
	Night       int                         // which of the nights this is, from 0
	Nights      int                         // how many there are, 1…64
	EventIDs    []string                    // of the nights; they do not affect a price
}

// Price returns the price of all nights together. It returns false if the category is not sold as this package.
func (p Package) Price(category, ticketType string) (Money, bool) {
	price, sold := p.Prices[category]
	if own, ok := p.TicketTypes[ticketType][category]; ok && sold {
		price = own
	}
	return price, sold
}

// Share returns the night's share of Price. The shares add up exactly, and the larger ones come first.
func (p Package) Share(category, ticketType string) (int64, bool) {
	price, sold := p.Price(category, ticketType)
	return shareOf(price.Amount, payment.Step(price.Currency), p.Night, p.Nights), sold
}

// shareOf divides an amount among the nights in whole steps. The first nights get the remainder.
func shareOf(amount, step int64, night, nights int) int64 {
	steps := amount / step
	n := int64(max(nights, 1))
	if int64(night) < steps%n {
		return (steps/n + 1) * step
	}
	return steps / n * step
}

// PackageSale is the sale of some places as a package.
type PackageSale struct {
	Name    string
	Nights  uint64 // a bit for each Package.Night that is sold
	First   bool   // this night has the fees per booking
	Places  []Place
	Voucher Voucher // zero: none
}

type share struct {
	Package      // zero for a span
	isSpan  bool // the places have their usual prices
	total   int64
	off     int64
}

func (s *share) discount(v *Voucher, sum, step int64) int64 {
	switch {
	case s == nil, s.isSpan && v.Amount == nil:
		return v.off(sum, step)
	// A fixed discount was divided among the nights in advance, from expected prices. This night's seats may cost less than its share.
	case s.isSpan:
		return min(s.off, sum)
	}

	return s.off
}

// withShare returns the list for one night of a sale. Only the first night keeps the fees per booking.
func (s *List) withShare(night *share, first bool) *List {
	l := *s
	l.share = night
	isPerBooking := func(fee namedFee) bool { return fee.Per == PerBooking }
	if !first && slices.ContainsFunc(l.fees, isPerBooking) {
		l.fees = slices.DeleteFunc(slices.Clone(l.fees), isPerBooking)
	}
	return &l
}

// InPackage returns the list that prices this night's share of a sale. A place costs the same on all nights of a package, so each
// night can compute the whole sale from its own settings.
func (s *List) InPackage(sale PackageSale) *List {
	p := s.Packages[sale.Name]

	byNight := make([]int64, max(p.Nights, 1))
	total := int64(0)
	for _, place := range sale.Places {
		price, _ := p.Price(place.Category, place.Type)
		step := payment.Step(price.Currency)
		for night := range p.Nights {
			if sale.Nights>>night&1 != 0 {
				amount := shareOf(price.Amount, step, night, p.Nights)
				byNight[night] += amount
				total += amount
			}
		}
	}

	step := payment.Step(s.currency)
	undiscounted := byNight[p.Night]
	off := sale.Voucher.off(total, step)
	spread(byNight, total, off, step)
	return s.withShare(&share{Package: p, total: total - off, off: undiscounted - byNight[p.Night]}, sale.First)
}

// PackageDiscount returns this night's share of the discount, if the list is from InPackage or InSpan, and otherwise 0.
func (s *List) PackageDiscount() int64 {
	if s.share == nil {
		return 0
	}
	return s.share.off
}
