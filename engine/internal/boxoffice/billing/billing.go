// Package billing works out what a hold costs, and what was paid for each place of a booking. The log stores only totals and terms
// (ticket types, voucher and channel), so both are computed from the price list that the hold was made with. Package pricing has
// the arithmetic. A code is a seat's number, or an area with a count: see inventory.SplitCode.
//
// load.go reads a booking from the state, for package account to work out its money. reprice.go prices a move, reprice_night.go an
// exchange for another night, and orders.go validates what a shop stores with a booking.
package billing

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Sale is the price of some places.
type Sale struct {
	codes []uint32 // one code for each place; see eachPlace
	*pricing.Bill
	share *boxoffice.PackageShare
}

// Compute works out the price of a hold's seats. The Bill is nil if nothing costs anything.
func Compute(ref *catalog.Event, seats []uint32, terms *boxoffice.PriceTerms) (Sale, error) {
	list, err := ref.PricesAt(terms.Hold)
	if err != nil {
		return Sale{}, err
	}
	s := Sale{codes: eachPlace(seats), share: terms.Package}
	if list.Currency == "" && len(terms.Types) == 0 {
		return s, nil
	}

	// Give each place its channel and ticket type, and price the places.
	places := AppendPlaces(make([]pricing.Place, 0, 6), list.Chart, s.codes)
	for i, code := range s.codes {
		if _, inChannel := slices.BinarySearch(terms.Channel.Seats, code); inChannel {
			places[i].Channel = terms.Channel.Name
		}
	}
	assignTypes(places, s.codes, terms.Types)
	s.Bill = PriceOn(list, places, &terms.HoldTerms)
	if list.Chart != ref.Chart { // the chart has changed since the hold, so report the current ids
		for i, code := range s.codes {
			if no, _, ok := inventory.SplitCode(code); ok {
				s.Places[i].AreaID = ref.Chart.Areas()[no].AreaID
			} else {
				s.Places[i].SeatID = ref.Chart.ID(code)
			}
		}
	}
	return s, nil
}

// PriceOn returns the price of places with a hold's terms.
func PriceOn(list *catalog.PriceList, places []pricing.Place, t *boxoffice.HoldTerms) *pricing.Bill {
	return listFor(list, places, t).PriceWith(places, VoucherOf(list.Settings, t))
}

// listFor returns the list with the fees of a hold of these places, and with its share of a package or a span.
func listFor(list *catalog.PriceList, places []pricing.Place, t *boxoffice.HoldTerms) *pricing.List {
	if t.Package.IsSpan() {
		return list.ForSpan(t)
	}
	if p := t.Package; p != nil {
		return list.For(t).InPackage(pricing.PackageSale{Name: p.Name, Nights: p.Nights, First: p.First, Places: slices.Clone(places), Voucher: VoucherOf(list.Settings, t).Voucher})
	}
	return list.For(t)
}

// VoucherOf returns the voucher that a hold's terms name, or the zero value if they name none.
func VoucherOf(s *pricing.Settings, t *boxoffice.HoldTerms) pricing.CodedVoucher {
	if t.Discount.Listed {
		return listedVoucher(t)
	} else if v, known := s.Vouchers[t.Voucher]; known {
		return pricing.CodedVoucher{Code: t.Voucher, Voucher: v}
	}
	return pricing.CodedVoucher{}
}

// listedVoucher rebuilds a voucher that is not in the event's settings from the discount that the hold's terms store.
func listedVoucher(t *boxoffice.HoldTerms) pricing.CodedVoucher {
	v := pricing.CodedVoucher{Code: t.Voucher, Voucher: pricing.Voucher{Percent: pricing.Percent(t.Discount.Percent)}}
	if v.Percent == 0 {
		v.Amount = &pricing.Money{Amount: t.Discount.Amount}
	}
	return v
}

// OfHold returns the price of a hold, given its seats.
func OfHold(ctx context.Context, ref *catalog.Event, hold uint32, seats []uint32) (s Sale, err error) {
	err = txn.Local(ctx, ref, func(v txn.View) (err error) {
		terms := v.Office.PriceTerms(v.No, hold)
		s, err = Compute(v.Event, seats, &terms)
		return err
	})
	return s, err
}

// OfParts returns the price of a multi-event hold, and the amount of each part. A package's fees per booking follow as one more
// amount. The error is ErrUnknownHold if a part ended so long ago that its seats are unknown.
func OfParts(ctx context.Context, parts []records.Part) (total payment.Money, price *pricing.Price, amounts []int64, err error) {
	amounts = make([]int64, len(parts))
	for i, p := range parts {
		if len(p.Seats) == 0 {
			return payment.Money{}, nil, nil, inventory.ErrUnknownHold
		}
		s, err := OfHold(ctx, p.Event, p.Hold, p.Seats)
		if err != nil {
			return payment.Money{}, nil, nil, err
		}
		if s.Bill != nil {
			amounts[i] = s.Amount.Amount
			total, price = Add(total, price, p.Event.ID, s)
			if fees := s.packageFees(); fees > 0 {
				amounts[i] -= fees
				amounts = append(amounts, fees)
			}
		}
	}
	return total, price, amounts, nil
}

// AppendPlaces appends the places of a chart with these codes, which eachPlace has returned. It leaves their channels empty.
func AppendPlaces(places []pricing.Place, x *chart.Index, codes []uint32) []pricing.Place {
	for _, code := range codes {
		if no, _, ok := inventory.SplitCode(code); ok {
			a := &x.Areas()[no]
			places = append(places, pricing.Place{AreaID: a.AreaID, Category: a.Category})
			continue
		}
		places = append(places, pricing.Place{SeatID: x.ID(code), Category: x.Category(code)})
	}
	return places
}

// assignTypes sets the ticket types of places. codes has their codes, as eachPlace returns them. A type that names no seat, or
// a seat that the claim did not get, goes to the last place that has no type yet. Seats are filled before standing places.
func assignTypes(places []pricing.Place, codes []uint32, types []boxoffice.TicketType) {
	// Assign the types that name one of the seats.
	rest := make([]boxoffice.TicketType, 0, 4)
	for _, t := range types {
		i, ok := slices.BinarySearch(codes, t.Seat)
		if t.OfSeat && ok {
			places[i].Type = t.Name
			continue
		}
		rest = append(rest, t)
	}

	// Assign the other types from the last place backwards, first to seats and then to places in areas.
	for _, t := range rest {
		area, _, typeNamesArea := inventory.SplitCode(t.Seat)
		left := t.Count
		for _, fillAreas := range []bool{false, true} {
			for i := len(places) - 1; i >= 0 && left > 0; i-- {
				placeArea, _, inArea := inventory.SplitCode(codes[i])
				isForOneArea := t.OfSeat && typeNamesArea
				typeFits := !isForOneArea || inArea && placeArea == area
				if places[i].Type == "" && inArea == fillAreas && typeFits {
					places[i].Type = t.Name
					left--
				}
			}
		}
	}
}

// eachPlace returns one code for each place. It expands the code for n places in an area into n codes, numbered from 1. If there are
// no areas, it returns codes itself.
func eachPlace(codes []uint32) []uint32 {
	if len(SeatsOf(codes)) == len(codes) {
		return codes
	}
	out := make([]uint32, 0, len(codes))
	for _, code := range codes {
		area, n, ok := inventory.SplitCode(code)
		if !ok {
			out = append(out, code)
			continue
		}
		for ordinal := uint32(1); ordinal <= n; ordinal++ {
			out = append(out, inventory.AreaCode(area, ordinal))
		}
	}
	return out
}

// SeatsOf returns the codes without those of areas, which come last.
func SeatsOf(codes []uint32) []uint32 {
	for i, c := range codes {
		if _, _, area := inventory.SplitCode(c); area {
			return codes[:i]
		}
	}
	return codes
}

// Add adds the sale b of one event to the total and the itemized price of a hold's other events, and returns both. price may be nil.
func Add(total payment.Money, price *pricing.Price, eventID string, b Sale) (payment.Money, *pricing.Price) {
	if price == nil {
		price = new(pricing.Price)
	}
	total.Amount += b.Amount.Amount
	price.Tax = tax.Sum(total.Amount, price.Tax, b.Tax)
	if b.Amount.Currency != "" {
		total.Currency = b.Amount.Currency
	}
	if b.share != nil {
		addNight(price, &b.Price)
		return total, price
	}
	for _, p := range b.Places {
		p.EventID = eventID
		price.Places = append(price.Places, p)
	}
	for _, f := range b.Fees {
		f.EventID = eventID
		price.Fees = append(price.Fees, f)
	}
	for _, d := range b.Discounts {
		d.EventID = eventID
		price.Discounts = append(price.Discounts, d)
	}
	return total, price
}

// TermsForLatePayment copies the pricing terms of an expired hold, for the hold that replaces it when its payment arrives
// late. The result is nil if the new hold needs none.
func TermsForLatePayment(ctx context.Context, ref *catalog.Event, expired uint32) (terms *boxoffice.EventTerms, err error) {
	err = txn.Local(ctx, ref, func(v txn.View) error {
		was := v.Office.PriceTerms(v.No, expired)
		hasOwnTerms := len(was.Types) > 0 || was.Voucher != "" || was.Package != nil
		if hasOwnTerms || v.Prices.NeedsTerms || v.Version > 1 {
			terms = &boxoffice.EventTerms{Event: v.No, HoldTerms: was.HoldTerms, Instead: was.Hold}
		}
		return nil
	})
	return terms, err
}

// Money converts an amount in the log. It returns nil without a currency.
func Money(amount int64, currency [3]byte) *payment.Money {
	if currency == [3]byte{} {
		return nil
	}
	return &payment.Money{Amount: amount, Currency: string(currency[:])}
}
