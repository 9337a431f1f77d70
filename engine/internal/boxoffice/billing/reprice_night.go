package billing

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/core/decimal"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
)

// In an exchange, a ticket keeps the voucher, the package and the fees of its sale, and gets the prices and the taxes of its new
// night. Each price is derived from the ticket that was originally sold, so the route that a ticket has taken does not matter.

type Exchange struct {
	Leave    *boxoffice.ChangeTickets // ends the old tickets
	Arrival  *boxoffice.Arrival       // holds the new places and types, in the order of the old tickets
	Channels []string                 // for each new ticket, the channel that it takes its place from
}

// PriceExchange prices the new tickets, and divides the old tickets' money into a transfer and a refund. The fees per booking do
// not change.
func PriceExchange(to txn.View, b *account.Booking, exchange Exchange) error {
	if paid := b.Currency(); paid != "" && to.Prices.Currency != "" && paid != to.Prices.Currency {
		return input.Refused(invalid.OtherCurrency, "event_id", "%s costs %s, and the booking was paid in %s. Cancel it and book again", to.ID, to.Prices.Currency, paid)
	}
	source, err := newPricer(to, b, b.NightOf(exchange.Leave.Event))
	if err != nil {
		return err
	}
	// The new night inherits the fees that staff have waived.
	exchange.Arrival.Counter = source.terms.Counter
	target, err := source.pricerOfTarget(to)
	if err != nil {
		return err
	}

	// Give each new ticket its fees and its price. Those that need a new price are priced together afterwards, because they may
	// share a voucher.
	changes := exchange.Arrival.Night.Changes
	old := make([]account.Ticket, len(changes))
	arrived := make([]account.Ticket, len(changes))
	var journeys []journey
	for i, change := range changes {
		if err := cmp.Or(target.checkNewType(change.Type), to.Prices.RefuseUnpriced(change.Seat)); err != nil {
			return err
		}
		index := int(exchange.Leave.Changes[i].Index)
		was := &source.tickets[index]
		ticket := &arrived[i]
		old[i] = b.Nights[source.night].Tickets[index]
		*ticket = account.Ticket{Seat: change.Seat, Type: change.Type, Charges: target.charges}
		newIndex := uint32(len(target.tickets) + i)
		if err := source.forwardTerms(index, ticket, target, newIndex, exchange.Arrival); err != nil {
			return err
		}
		switch today := target.priceOf(ticket, exchange.Channels[i]); {
		case b.Imported():
			if err := source.priceImported(index, ticket, target); err != nil {
				return err
			}
		case source.costsAsMuch(index, today):
			ticket.SetPrice(was.FullPrice(), was.Discount())
		default:
			journeys = append(journeys, journey{index: index, to: ticket, today: today})
		}
	}
	if err := source.priceJourneys(journeys); err != nil {
		return err
	}

	// Transfer the old tickets' money, and charge or refund the difference.
	var oldTotal, newTotal int64
	for i := range changes {
		changes[i].Amount = arrived[i].Amount
		changes[i].Off = arrived[i].Off
		oldTotal += old[i].Amount
		newTotal += arrived[i].Amount
	}
	transfer := min(oldTotal, newTotal)
	exchange.Arrival.Transfer = transfer
	exchange.Arrival.Night.Payment.Amount = newTotal - transfer
	exchange.Leave.Refund = oldTotal - transfer
	exchange.Leave.Tax = b.Nights[source.night].NoteOfReversedTax(old)
	if target.charges.Taxed() {
		exchange.Arrival.Tax, exchange.Arrival.Night.Tax = account.NotesOfPurchase(arrived, transfer, newTotal-transfer)
	}
	if b.Imported() { // the other system has accounted for the tax in its money
		exchange.Arrival.Tax = ""
	}
	return nil
}

// pricerOfTarget returns the pricer of the new night, which the booking may not have yet.
func (p *pricer) pricerOfTarget(to txn.View) (*pricer, error) {
	if night := p.booking.NightOf(to.No); night >= 0 {
		return p.pricerOf(night)
	}
	charges := account.Charges{List: to.Prices.For(&boxoffice.HoldTerms{Counter: p.terms.Counter})}
	return &pricer{View: to, charges: charges, inPackage: p.inPackage}, nil
}

// saleOf traces a ticket back to the night that sold it. soldIn.tickets[soldAs] is the ticket as it left that night, so soldIn is
// usually sale. If a change of a stay added the ticket, soldIn is the night on which it was added. If an earlier release did not
// record the sold ticket, the present one stands in for it.
func (p *pricer) saleOf(index int) (sale, soldIn *pricer, soldAs int, err error) {
	ticket := &p.tickets[index]
	sale = p
	if ticket.SoldOn != p.night {
		sale, err = p.pricerOf(ticket.SoldOn)
	}
	switch {
	case err != nil, ticket.SoldAs >= 0:
		return sale, sale, ticket.SoldAs, err
	case ticket.AddedAs == 0:
		return sale, p, index, nil
	case ticket.AddedOn == p.night:
		return sale, p, ticket.AddedAs - 1, nil
	}
	soldIn, err = p.pricerOf(ticket.AddedOn)
	return sale, soldIn, ticket.AddedAs - 1, err
}

func (p *pricer) pricerOf(night int) (other *pricer, err error) {
	if known := p.others[night]; known != nil {
		return known, nil
	}
	other, err = newPricer(p.View, p.booking, night)
	if err != nil {
		return nil, err
	}
	other.granted = p.granted
	p.others[night] = other
	return other, nil
}

// forwardTerms gives t the fees with which p.tickets[index] was sold, and records that sale as an origin in the arrival. newIndex
// is t's index in the new night.
func (p *pricer) forwardTerms(index int, t *account.Ticket, target *pricer, newIndex uint32, arrival *boxoffice.Arrival) error {
	_, soldIn, soldAs, err := p.saleOf(index)
	if err != nil {
		return err
	}
	was := &p.tickets[index]
	sold := &soldIn.tickets[soldAs]
	origin := boxoffice.Origin{Night: uint8(was.SoldOn), Voucher: was.Voucher, Channel: was.Channel}
	if !soldIn.foreign && !target.foreign { // the fees of a foreign ticket are unknown
		fees := target.withOwnTaxes(sold.Charges.TicketFees())
		if note := feesNote(fees); note != feesNote(target.charges.TicketFees()) {
			origin.Fees = note
			t.Charges = account.Charges{List: target.charges.WithFees(fees)}
		}
	}
	// In a stay, a ticket that was never sold is linked to the ticket that was added.
	descent := boxoffice.Descent{Index: newIndex, Sold: uint32(was.SoldAs + 1)}
	if was.SoldAs < 0 && p.booking.IsStay() {
		descent.AddedOn = uint8(soldIn.night)
		descent.AddedAs = uint32(soldAs + 1)
	}
	addOrigin(arrival, origin, descent)
	return nil
}

func addOrigin(arrival *boxoffice.Arrival, origin boxoffice.Origin, ticket boxoffice.Descent) {
	at := slices.IndexFunc(arrival.Origins, func(o boxoffice.Origin) bool {
		return o.Night == origin.Night && o.Voucher == origin.Voucher && o.Channel == origin.Channel && o.Fees == origin.Fees
	})
	if at < 0 {
		at = len(arrival.Origins)
		arrival.Origins = append(arrival.Origins, origin)
	}
	arrival.Origins[at].Tickets = append(arrival.Origins[at].Tickets, ticket)
}

// withOwnTaxes changes the fees of another night, in place, to the taxes that they have on p's night.
func (p *pricer) withOwnTaxes(fees map[string]pricing.Fee) map[string]pricing.Fee {
	for name, fee := range fees {
		if own, exists := p.charges.Fees[name]; exists {
			fee.Taxes = own.Taxes
		} else if !p.charges.Taxed() {
			fee.Taxes = nil
		}
		fees[name] = fee
	}
	return fees
}

// feesNote encodes fees for Origin.Fees. Equal fees have equal notes, because JSON sorts the keys of a map.
func feesNote(fees map[string]pricing.Fee) string {
	text, _ := json.Marshal(fees) // it cannot fail for an event's settings
	return string(text)
}

// priceImported prices t, the successor of p.tickets[index]. The fees of an import are unknown, so an existing amount is reused
// where possible.
func (p *pricer) priceImported(index int, t *account.Ticket, target *pricer) error {
	_, soldIn, soldAs, err := p.saleOf(index)
	if err != nil {
		return err
	}
	was := &p.tickets[index]
	sold := &soldIn.tickets[soldAs]
	today := target.priceOf(t, "")
	t.Off = p.seemingDiscount(was)
	switch today {
	case p.priceOf(was, ""):
		t.Amount = was.Amount
	case soldIn.priceOf(sold, ""):
		t.Amount = sold.Amount
	default:
		t.Amount = max(account.Charges{List: target.Prices.List}.AmountOf(today, t.Type)-t.Off, 0)
	}
	return nil
}

// journey is a ticket that needs a new price in an exchange, or in a move after one.
type journey struct {
	index int // of the old ticket, in the pricer's night
	to    *account.Ticket
	today int64 // the price of its new place

	full         int64 // its new price before the discount
	discountSold int64
}

func (p *pricer) priceJourneys(journeys []journey) error {
	sharing := make(map[*pricer][]journey) // tickets that share a fixed amount, by their sale
	isStay := p.booking.IsStay()
	var firstSharer *pricer // in a stay, the one key of sharing
	for _, j := range journeys {
		sale, soldIn, soldAs, err := p.saleOf(j.index)
		if err != nil {
			return err
		}

		sold := &soldIn.tickets[soldAs]
		isEqualPlace := soldIn.costsAsMuch(soldAs, j.today)
		j.discountSold = sold.Discount()
		j.full = sold.FullPrice()
		if !isEqualPlace {
			j.full = sale.fullPriceElsewhere(j.full, soldIn.singlePriceOf(sold), j.today)
		}

		voucher := VoucherOf(sale.charges.Settings, &sale.terms.HoldTerms).Voucher
		isSamePercentage := isEqualPlace && voucher.Amount == nil
		switch {
		case isSamePercentage || !sale.canReapply(&voucher, sold):
			j.to.SetPrice(j.full, min(j.discountSold, j.full))
		case voucher.Amount == nil:
			discounted := []int64{j.full}
			sale.charges.Deduct(&voucher, discounted)
			j.to.SetPrice(j.full, j.full-discounted[0])
		case isStay: // whichever nights have sold the tickets, what is left is divided once
			firstSharer = cmp.Or(firstSharer, sale)
			sharing[firstSharer] = append(sharing[firstSharer], j)
		default:
			sharing[sale] = append(sharing[sale], j)
		}
	}

	for sale, group := range sharing {
		sale.shareVoucher(p.night, group)
	}
	return nil
}

// canReapply reports whether the voucher of p's sale can be applied again to the successor of a sold ticket.
func (p *pricer) canReapply(voucher *pricing.Voucher, sold *account.Ticket) bool {
	lacksOrigin := sold.SoldAs < 0
	switch {
	case sold.Voucher == "" || p.foreign:
		return false
	case lacksOrigin && p.terms.Package.IsNamed(): // the package's voucher is folded into the ticket's price
		return false
	case voucher.Amount == nil:
		return true
	}

	// It takes an origin to find the tickets that share a fixed amount, except in a stay, where all tickets share it.
	return !lacksOrigin || p.booking.IsStay()
}

// singlePriceOf returns today's general price of a ticket's place, or its price at the sale if it has none any more.
func (p *pricer) singlePriceOf(t *account.Ticket) int64 {
	places := AppendPlaces(nil, p.Chart, []uint32{t.Seat})
	places[0].Type = t.Type
	return cmp.Or(p.priceOf(t, ""), p.atSale.Price(places, "").Places[0].Price.Amount)
}

// fullPriceElsewhere returns a ticket's price in another place, before its discount. paid is its present full price. single and
// today are the current prices of a single ticket in the old and the new place.
func (p *pricer) fullPriceElsewhere(paid, single, today int64) int64 {
	switch {
	case p.terms.Package.IsNamed() && paid < single: // a percentage, since a fixed saving could make a cheaper night free
		return decimal.Round(today, paid, single, payment.Step(p.Prices.Currency))
	case p.terms.Package.IsNamed() || p.foreign:
		return max(paid+today-single, 0)
	}
	return today
}

// shareVoucher divides what is left of the fixed amount of p's sale among tickets whose predecessors are on night. They keep the
// discounts that they were sold with if these still fit, so that an exchange there and back changes nothing.
func (p *pricer) shareVoucher(night int, group []journey) {
	slices.SortStableFunc(group, func(a, b journey) int { return cmp.Compare(a.to.Seat, b.to.Seat) })
	var indexes []int
	var discounted []int64
	sumSold := int64(0)
	allFit := true
	for _, j := range group {
		indexes = append(indexes, j.index)
		discounted = append(discounted, j.full)
		sumSold += j.discountSold
		allFit = allFit && j.discountSold <= j.full
	}
	voucher := p.voucherLeft(night, indexes)
	p.charges.Deduct(&voucher, discounted)
	for i, j := range group {
		if allFit && sumSold == voucher.Amount.Amount {
			j.to.SetPrice(j.full, j.discountSold)
		} else {
			j.to.SetPrice(j.full, j.full-discounted[i])
		}
	}
}
