package pricing

import (
	"slices"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/tax"
)

// List is Settings prepared for pricing many claims of one kind of sale. The Settings must not change while it is in use.
type List struct {
	*Settings
	currency  string
	step      int64 // the smallest amount that can be charged
	fees      []namedFee
	taxed     bool
	taxes     *tax.Set
	typeTaxes map[string]*tax.Set
	share     *share // nil unless the sale is of several nights
}

type namedFee struct {
	name string
	Fee
	taxes  *tax.Set
	waived bool
}

// List returns the settings as a List for online sales.
func (s *Settings) List() *List {
	l := &List{Settings: s, currency: s.Currency(), step: 1, taxes: s.Taxes.Set(), typeTaxes: make(map[string]*tax.Set)}
	l.taxed = l.currency != "" && s.HasTaxes()
	if !s.AnyAmount {
		l.step = payment.Step(l.currency)
	}
	for name, rates := range s.TypeTaxes {
		l.typeTaxes[name] = rates.Set()
	}
	l.fees = l.feesOf(Online, nil)
	return l
}

// AtCounter returns the list for a sale at the counter, in which the named fees are waived.
func (s *List) AtCounter(waived []string) *List {
	l := *s
	l.fees = s.feesOf(Counter, waived)
	return &l
}

// TicketFees returns what the list charges for each ticket, by the fee's name. It leaves out fees that are waived or for another kind
// of sale, and the fields that do not affect an amount.
func (s *List) TicketFees() map[string]Fee {
	fees := make(map[string]Fee)
	for _, fee := range s.fees {
		if fee.Per != PerBooking && !fee.waived {
			fees[fee.name] = Fee{Per: fee.Per, Amount: fee.Amount, Percent: fee.Percent, SkipFree: fee.SkipFree, Taxes: fee.Taxes}
		}
	}
	return fees
}

// WithFees returns the list with other fees, such as the TicketFees of a sale on another night.
func (s *List) WithFees(fees map[string]Fee) *List {
	l := *s
	l.Settings = new(*s.Settings)
	l.Fees = fees
	l.fees = l.feesOf(Online, nil)
	return &l
}

func (s *List) feesOf(kind SaleKind, waived []string) (fees []namedFee) {
	for _, name := range sorted(s.Fees) {
		fee := namedFee{name, s.Fees[name], s.taxes, slices.Contains(waived, name)}
		if fee.Taxes != nil {
			fee.taxes = fee.Taxes.Set()
		}
		if fee.Only == "" || fee.Only == kind {
			fees = append(fees, fee)
		}
	}
	return fees
}

// Taxed reports whether the list's bills have a Tax.
func (s *List) Taxed() bool { return s.taxed }

// Line is an amount whose tax is rounded by itself: the discounted price of one ticket, or one fee.
type Line struct {
	price int64
	taxes *tax.Set
	fee   int
}

const notAFee = -1

// IsFee reports whether the charge is a fee.
func (l Line) IsFee() bool { return l.fee >= 0 }

// TicketLines appends the charges of a ticket with a discounted price: the ticket, and then its fees.
func (s *List) TicketLines(charges []Line, price int64, ticketType string) []Line {
	taxes := s.taxes
	if len(s.typeTaxes) > 0 {
		if own, ok := s.typeTaxes[ticketType]; ok {
			taxes = own
		}
	}
	return s.feeCharges(append(charges, Line{price, taxes, notAFee}), price, false)
}

// BookingLines appends the fees per booking, for tickets whose discounted prices add up to sum. For a night of a package or a span, sum
// is ignored, and the fees are computed on the total of all nights.
func (s *List) BookingLines(charges []Line, sum int64) []Line {
	if s.share != nil {
		sum = s.share.total
	}
	return s.feeCharges(charges, sum, true)
}

func (s *List) feeCharges(charges []Line, price int64, perBooking bool) []Line {
	for i := range s.fees {
		fee := &s.fees[i]
		isPerBooking := fee.Per == PerBooking
		if isPerBooking != perBooking || fee.waived {
			continue
		}
		if price > 0 || !fee.SkipFree {
			charges = append(charges, Line{fee.on(price, s.step), fee.taxes, i})
		}
	}
	return charges
}

// Total returns what some charges cost, with their taxes.
func (s *List) Total(charges ...Line) (total tax.Breakdown) {
	for _, charge := range charges {
		total.Charge(charge.price, charge.taxes, s.step)
	}
	return total
}

// Gross returns Total(charges...).Gross without allocating.
func (s *List) Gross(charges ...Line) (gross int64) {
	for _, charge := range charges {
		gross += charge.taxes.Gross(charge.price, s.step)
	}
	return gross
}

// FirstPrice returns what an order of only this place costs with all fees, which is the price to show before anything is chosen.
// plusTax reports whether a tax is added to it.
func (s *List) FirstPrice(p Place) (amount int64, plusTax bool) {
	price := s.of(&p)
	charges := s.BookingLines(s.TicketLines(make([]Line, 0, 4), price, p.Type), price)
	for _, charge := range charges {
		amount += charge.price
	}
	return amount, s.Gross(charges...) > amount
}

func (f *Fee) on(price, step int64) int64 {
	if f.Amount != nil {
		return round(f.Amount.Amount, step)
	}
	return f.Percent.of(price, step)
}
