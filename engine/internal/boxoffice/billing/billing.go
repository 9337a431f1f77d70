// Package billing works out what a hold costs, and what was paid for each place of a booking. The log stores only totals and
// terms, so both are computed from the price list that the hold was made with. Package pricing has the arithmetic. Billing also
// loads bookings for package account, and validates orders.
//
// A code is a seat's number, or an area with a count: see inventory.SplitCode. A hold's seats are codes in ascending order, so
// its areas come last.
package billing

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

type Sale struct {
	codes []uint32 // one code for each place, so an area has several
	*pricing.Bill
	share *boxoffice.PackageShare // set if the places are one event's share of a package or a span
}

// Compute works out the price of a hold's seats. The Bill is nil if nothing costs anything.
func Compute(event *catalog.Event, seats []uint32, terms *boxoffice.PriceTerms) (Sale, error) {
	list, err := event.PricesAt(terms.Hold)
	if err != nil {
		return Sale{}, err
	}
	sale := Sale{codes: eachPlace(seats), share: terms.Package}
	if list.Currency == "" && len(terms.Types) == 0 {
		return sale, nil
	}

	places := AppendPlaces(make([]pricing.Place, 0, 6), list.Chart, sale.codes)
	for i, code := range sale.codes {
		if _, inChannel := slices.BinarySearch(terms.Channel.Seats, code); inChannel {
			places[i].Channel = terms.Channel.Name
		}
	}
	assignTypes(places, sale.codes, terms.Types)
	sale.Bill = PriceOn(list, places, &terms.HoldTerms)
	if list.Chart != event.Chart { // the chart has changed since the hold, so report the current ids
		for i, code := range sale.codes {
			if area, _, ok := inventory.SplitCode(code); ok {
				sale.Places[i].AreaID = event.Chart.Areas()[area].AreaID
			} else {
				sale.Places[i].SeatID = event.Chart.ID(code)
			}
		}
	}
	return sale, nil
}

func PriceOn(list *catalog.PriceList, places []pricing.Place, terms *boxoffice.HoldTerms) *pricing.Bill {
	return listFor(list, places, terms).PriceWith(places, VoucherOf(list.Settings, terms))
}

// listFor adapts a price list to one hold. In a package or a span, it prices only this event's share.
func listFor(list *catalog.PriceList, places []pricing.Place, terms *boxoffice.HoldTerms) *pricing.List {
	if terms.Package.IsSpan() {
		return list.ForSpan(terms)
	}
	if share := terms.Package; share != nil {
		return list.For(terms).InPackage(pricing.PackageSale{Name: share.Name, Nights: share.Nights, First: share.First, Places: slices.Clone(places), Voucher: VoucherOf(list.Settings, terms).Voucher})
	}
	return list.For(terms)
}

func VoucherOf(s *pricing.Settings, terms *boxoffice.HoldTerms) pricing.CodedVoucher {
	if terms.Discount.Listed { // the voucher is from a list of codes outside the event's settings
		return listedVoucher(terms)
	} else if v, known := s.Vouchers[terms.Voucher]; known {
		return pricing.CodedVoucher{Code: terms.Voucher, Voucher: v}
	}
	return pricing.CodedVoucher{}
}

func listedVoucher(t *boxoffice.HoldTerms) pricing.CodedVoucher {
	v := pricing.CodedVoucher{Code: t.Voucher, Percent: pricing.Percent(t.Discount.Percent)}
	if v.Percent == 0 {
		v.Amount = &pricing.Money{Amount: t.Discount.Amount}
	}
	return v
}

func OfHold(ctx context.Context, event *catalog.Event, hold uint32, seats []uint32) (s Sale, err error) {
	err = txn.Local(ctx, event, func(v txn.View) (err error) {
		terms := v.Office.PriceTerms(v.No, hold)
		s, err = Compute(v.Event, seats, &terms)
		return err
	})
	return s, err
}

// PlainAmount returns the price of a hold of one event, if that is the sum of its places' list prices. Its cost does not grow with the
// quantity in an area. ok is false if the hold needs OfHold.
func PlainAmount(v txn.View, hold uint32, seats []uint32) (amount payment.Money, ok bool) {
	terms := v.Office.PriceTerms(v.No, hold)
	list, err := v.PricesAt(terms.Hold)
	hasTerms := len(terms.Types) > 0 || terms.Voucher != "" || terms.Package != nil
	if err != nil || hasTerms {
		return amount, false
	}
	return list.Sum(seats)
}

func hasToken(caller *access.Identity) bool {
	return caller != nil && caller.Role == access.Buyer && caller.KeyID != ""
}

func hasPrices(list *catalog.PriceList) bool {
	for range list.ForPlaces() {
		return true
	}
	return false
}

// RefuseUnpriced returns an *invalid.FieldError if a hold has a place that had no price when it was held. An event without any
// prices is for a shop that charges its buyers itself, so their tokens, which the shop's page has for holding seats, cannot book it.
func RefuseUnpriced(ctx context.Context, event *catalog.Event, hold uint32, seats []uint32) error {
	list, err := event.PricesAt(hold)
	if err != nil {
		return err
	}
	if caller := event.Catalog.Identity(ctx); hasToken(caller) && !hasPrices(list) {
		return input.Invalid("prices", "are missing from %s, so only the shop's backend can book it. For a free event, set them to 0", event.ID)
	}
	if len(list.Unpriced) == 0 {
		return nil
	}
	return txn.Local(ctx, event, func(v txn.View) error {
		if terms := v.Office.PriceTerms(v.No, hold); terms.Package.IsNamed() {
			return nil // a package has prices of its own
		}
		list, err := v.PricesAt(hold) // event may be older than the hold's chart
		if err != nil {
			return err
		}
		return list.RefuseUnpriced(seats...)
	})
}

// OfParts returns the price of a hold, nil if nothing costs anything. Only for several parts do the price's lines name their
// events, and amounts has each part's amount, followed by a package's fees per booking. The error is ErrUnknownHold if one of
// several parts ended so long ago that its seats are unknown.
func OfParts(ctx context.Context, parts []records.Part) (total payment.Money, price *pricing.Price, amounts []int64, err error) {
	if len(parts) == 1 {
		sale, err := OfHold(ctx, parts[0].Event, parts[0].Hold, parts[0].Seats)
		if sale.Bill == nil {
			return payment.Money{}, nil, nil, err
		}
		return sale.Amount, &sale.Price, nil, err
	}

	amounts = make([]int64, len(parts))
	for i, part := range parts {
		if len(part.Seats) == 0 {
			return payment.Money{}, nil, nil, inventory.ErrUnknownHold
		}
		sale, err := OfHold(ctx, part.Event, part.Hold, part.Seats)
		if err != nil {
			return payment.Money{}, nil, nil, err
		}
		if sale.Bill != nil {
			amounts[i] = sale.Amount.Amount
			total, price = Add(total, price, part.Event.ID, sale)
			if fees := sale.packageFees(); fees > 0 {
				amounts[i] -= fees
				amounts = append(amounts, fees)
			}
		}
	}
	return total, price, amounts, nil
}

// AppendPlaces appends the places with these codes, which come from eachPlace. It leaves their channels empty.
func AppendPlaces(places []pricing.Place, index *chart.Index, codes []uint32) []pricing.Place {
	for _, code := range codes {
		if area, _, ok := inventory.SplitCode(code); ok {
			a := &index.Areas()[area]
			places = append(places, pricing.Place{AreaID: a.AreaID, Category: a.Category})
			continue
		}
		places = append(places, pricing.Place{SeatID: index.ID(code), Category: index.Category(code)})
	}
	return places
}

// assignTypes gives a type that was requested for a seat to that seat, if the hold has it. Every other type goes to the last
// place without one, seats before standing places. codes come from eachPlace.
func assignTypes(places []pricing.Place, codes []uint32, types []boxoffice.TicketType) {
	rest := make([]boxoffice.TicketType, 0, 4)
	for _, ticketType := range types {
		i, ok := slices.BinarySearch(codes, ticketType.Seat)
		if ticketType.OfSeat && ok {
			places[i].Type = ticketType.Name
			continue
		}
		rest = append(rest, ticketType)
	}

	seats := len(SeatsOf(codes))
	for _, ticketType := range rest {
		left := assignBackwards(places[:seats], codes[:seats], ticketType, int(ticketType.Count))
		assignBackwards(places[seats:], codes[seats:], ticketType, left)
	}
}

func assignBackwards(places []pricing.Place, codes []uint32, ticketType boxoffice.TicketType, count int) (left int) {
	for i := len(places) - 1; i >= 0 && count > 0; i-- {
		if places[i].Type == "" && typeFits(ticketType, codes[i]) {
			places[i].Type = ticketType.Name
			count--
		}
	}
	return count
}

func typeFits(ticketType boxoffice.TicketType, code uint32) bool {
	area, _, namesArea := inventory.SplitCode(ticketType.Seat)
	if !ticketType.OfSeat || !namesArea {
		return true
	}
	areaOfPlace, _, inArea := inventory.SplitCode(code)
	return inArea && areaOfPlace == area
}

// eachPlace expands the code for n places in an area into n codes, numbered from 1. Without areas it returns codes itself.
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

func SeatsOf(codes []uint32) []uint32 {
	for i, c := range codes {
		if _, _, area := inventory.SplitCode(c); area {
			return codes[:i]
		}
	}
	return codes
}

// Add adds the sale of one event to the total and the price, which may be nil, of a hold's other events.
func Add(total payment.Money, price *pricing.Price, eventID string, sale Sale) (payment.Money, *pricing.Price) {
	if price == nil {
		price = new(pricing.Price)
	}
	total.Amount += sale.Amount.Amount
	price.Tax = tax.Sum(total.Amount, price.Tax, sale.Tax)
	if sale.Amount.Currency != "" {
		total.Currency = sale.Amount.Currency
	}
	if sale.share != nil {
		addNight(price, &sale.Price)
		return total, price
	}
	for _, p := range sale.Places {
		p.EventID = eventID
		price.Places = append(price.Places, p)
	}
	for _, f := range sale.Fees {
		f.EventID = eventID
		price.Fees = append(price.Fees, f)
	}
	for _, d := range sale.Discounts {
		d.EventID = eventID
		price.Discounts = append(price.Discounts, d)
	}
	return total, price
}

// TermsForLatePayment copies the terms of an expired hold for the hold that replaces it; nil if that needs none.
func TermsForLatePayment(ctx context.Context, event *catalog.Event, expired uint32) (terms *boxoffice.EventTerms, err error) {
	err = txn.Local(ctx, event, func(v txn.View) error {
		was := v.Office.PriceTerms(v.No, expired)
		// If the settings have changed (Version counts from 1), the new hold needs terms to get the expired hold's prices.
		hasOwnTerms := len(was.Types) > 0 || was.Voucher != "" || was.Package != nil
		if hasOwnTerms || v.Prices.NeedsTerms || v.Version > 1 {
			terms = &boxoffice.EventTerms{Event: v.No, HoldTerms: was.HoldTerms, Instead: was.Hold}
		}
		return nil
	})
	return terms, err
}

// Money returns nil without a currency.
func Money(amount int64, currency [3]byte) *payment.Money {
	if currency == [3]byte{} {
		return nil
	}
	return &payment.Money{Amount: amount, Currency: string(currency[:])}
}
