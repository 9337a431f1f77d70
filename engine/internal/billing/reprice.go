package billing

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/ticket"
)

// Pricer works out what the tickets of a booking would cost with other places or types: at today's prices, with the fees and the
// voucher of its sale.
type Pricer struct {
	list  *pricing.List
	chart *chart.Index
	terms boxoffice.PriceTerms
	// foreign means that the tickets were not sold on such terms: they were imported, or the event had no prices.
	foreign bool
}

// NewPricer returns the pricer of a booking that was sold as a hold: see boxoffice.Office.SoldAs.
func NewPricer(v txn.View, booking, soldAs uint32) (*Pricer, error) {
	terms := v.Office.PriceTerms(v.No, soldAs)
	then, err := v.PricesAt(terms.Hold)
	if err != nil {
		return nil, err
	}
	p := &Pricer{list: v.Prices.List, chart: v.Chart, terms: terms}
	p.foreign = v.Inventory().Booking(booking).Money == inventory.MoneyElsewhere || then.Currency != v.Prices.Currency
	if then != v.Prices && !p.foreign {
		s := *v.Prices.Settings
		s.Fees, s.Vouchers = then.Fees, then.Vouchers
		p.list = s.List()
	}
	return p, nil
}

// Reprice returns the tickets after an exchange with their new amounts, and how much more the booking then costs, which may be
// negative. Tickets that stay as they are can get another share of a voucher's amount.
//
// Tickets that have ended are priced too, so that their share of a voucher is not granted again. feesPaid is what
// [FeesPaid] returns: at today's prices a percentage fee may fall by more than that.
func (p *Pricer) Reprice(before, after ticket.List, feesPaid int64) (_ ticket.List, more int64) {
	after = slices.Clone(after)
	was, paidBefore := p.bill(before, true)
	is, paidAfter := p.bill(after, true)
	usualBefore, usualAfter := p.WithoutVoucher(before), p.WithoutVoucher(after)
	bookingFees := is - was // the difference of the totals, less that of the tickets
	for i := range after {
		t, difference := &after[i], paidAfter[i]-paidBefore[i]
		bookingFees -= difference
		switch {
		case t.Ended:
			continue
		case usualBefore[i] == usualAfter[i]: // it keeps the price that it was bought at
			t.Amount = max(before[i].Amount+difference, 0)
		case p.foreign: // its voucher is unknown, so it keeps the discount that it seems to have had
			t.Amount = max(paidAfter[i]-max(paidBefore[i]-before[i].Amount, 0), 0)
		default:
			t.Amount = paidAfter[i]
		}
		more += t.Amount - before[i].Amount
	}
	if p.foreign { // it has not paid these fees, so a refund of them would come out of its other tickets
		return after, more
	}
	return after, more + max(bookingFees, -feesPaid)
}

// FeesPaid returns how much of a booking's refundable money belongs to none of its tickets, valid or for resale.
func FeesPaid(v txn.View, booking uint32, tickets ticket.List) int64 {
	left := v.Seats().Refundable(v.No, booking)
	for _, t := range tickets.Valid() {
		left -= t.Amount
	}
	for _, r := range v.Office.Resales(v.No, booking) {
		if r.Status == boxoffice.ResaleOpen {
			left -= r.Amount
		}
	}
	return max(left, 0)
}

// WithoutVoucher returns what each ticket costs without the booking's voucher.
func (p *Pricer) WithoutVoucher(tickets ticket.List) []int64 {
	_, each := p.bill(tickets, false)
	return each
}

// bill returns the total for tickets that are bought together, and each one's pricing.Bill.Paid.
func (p *Pricer) bill(tickets ticket.List, withVoucher bool) (total int64, each []int64) {
	order := make([]int, len(tickets)) // a sale prices places in the order of their codes, which decides how a discount is rounded
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(tickets[a].Seat, tickets[b].Seat) })
	places := make([]pricing.Place, 0, len(tickets))
	for n, i := range order {
		seat := tickets[i].Seat
		places = AppendPlaces(places, p.chart, []uint32{seat})
		if _, kept := slices.BinarySearch(p.terms.Channel.Seats, seat); kept {
			places[n].Channel = p.terms.Channel.Name
		}
		places[n].Type = tickets[i].Type
	}
	terms := &p.terms.HoldTerms
	if !withVoucher {
		terms = new(boxoffice.HoldTerms)
	}
	b := priceOn(p.list, places, terms)
	each = make([]int64, len(tickets))
	for n, i := range order {
		each[i] = b.Paid[n]
	}
	return b.Amount.Amount, each
}
