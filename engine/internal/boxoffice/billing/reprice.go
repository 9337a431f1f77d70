package billing

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Pricer works out what the tickets of a booking would cost with other places or types: at today's prices, with the fees, the
// taxes and the voucher of its sale.
type Pricer struct {
	today *pricing.List
	list  Charges // those of the sale, or today's if foreign
	chart *chart.Index
	terms boxoffice.PriceTerms
	// foreign means that the tickets were not sold at this event's prices: they were imported, or the event had no prices then.
	foreign  bool
	channels []ticketChannels // by index: see SetChannels
}

// NewPricer returns the pricer of a booking. soldAs is the hold of its sale: see boxoffice.Office.SoldAs.
func NewPricer(v txn.View, booking, soldAs uint32) (*Pricer, error) {
	terms := v.Office.PriceTerms(v.No, soldAs)
	pricesAtSale, err := v.PricesAt(terms.Hold)
	if err != nil {
		return nil, err
	}
	p := &Pricer{today: v.Prices.List, list: Charges{v.Prices.List}, chart: v.Chart, terms: terms}
	p.foreign = v.Inventory().Booking(booking).Money == inventory.MoneyElsewhere || pricesAtSale.Currency != v.Prices.Currency
	if !p.foreign {
		p.list = chargesOfSale(pricesAtSale, &terms)
	}
	return p, nil
}

// CheckTypes rejects an exchange to a ticket type whose taxes the booking cannot have, because they were unknown at its sale.
func (p *Pricer) CheckTypes(before, after boxoffice.TicketList) error {
	for i, t := range after {
		_, ownTaxes := p.today.TypeTaxes[t.Type]
		if _, known := p.list.TicketTypes[t.Type]; ownTaxes && !known && t.Type != "" && t.Type != before[i].Type && p.list.Taxed() {
			return input.Invalid("ticket_types", "%s has taxes of its own, and was added after this sale, whose rates the booking keeps. Cancel the ticket and sell it again", t.Type)
		}
	}
	return nil
}

// Reprice returns the tickets after an exchange with their new amounts, and how much more the booking then costs, which may be
// negative. feesPaid is what [FeesPaid] returns: older releases did not charge the fees per booking on a move, so a fee may fall by
// more than was paid. Call SetChannels first.
func (p *Pricer) Reprice(before, after boxoffice.TicketList, feesPaid int64) (_ boxoffice.TicketList, more int64) {
	after = slices.Clone(after)
	prices := make(map[int]int64) // of the tickets whose price changes, by index
	for i := range after {
		if price, differs := p.newPrice(&before[i], &after[i], p.channels[i]); differs {
			prices[i] = price
		} else if old, t := &before[i], &after[i]; t.Type != old.Type && !p.foreign && p.list.Taxed() { // the type may have other taxes
			t.Amount = p.list.amountOf(p.list.priceIn(old.Amount, old.Type), t.Type)
			t.Off = p.list.amountOf(p.usualPrice(old), t.Type) - t.Amount
		}
	}
	switch {
	case len(prices) == 0:
	case p.foreign: // such a booking paid no fees per booking, so none may be refunded
		p.keepDiscounts(before, after, prices)
	default:
		p.applyVoucher(after, prices, p.voucherLeft(before))
		p.priceArrived(before, after, prices)
		more = max(p.bookingFees(after)-p.bookingFees(before), -feesPaid)
	}
	for i := range after {
		more += after[i].Amount - before[i].Amount
	}
	return after, more
}

// newPrice returns today's price of a changed ticket before discount and fees, and whether it differs from today's price of the
// old ticket. If not, the ticket keeps the price that it was bought at. It also keeps that price if it leaves the channel of its
// sale for a place with the same general price.
func (p *Pricer) newPrice(old, changed *boxoffice.Ticket, channels ticketChannels) (price int64, differs bool) {
	if p.terms.Package != nil && !old.Arrived() {
		return p.newShare(old, changed)
	}
	price, general := p.priceOf(changed, channels.after), p.priceOf(changed, "")
	if old.Type == changed.Type && (old.Seat == changed.Seat || !channels.joined && p.priceOf(old, "") == general && (!channels.takes || price == general)) {
		return 0, false
	}
	return price, price != p.priceOf(old, channels.before)
}

// newShare is newPrice for a ticket of a package. In a category that the package does not sell, the price changes by as much as that
// of a single ticket would, but does not fall below that.
func (p *Pricer) newShare(old, changed *boxoffice.Ticket) (price int64, differs bool) {
	pkg, stillSold := p.today.Packages[p.terms.Package.Name]
	if !stillSold {
		pkg = p.list.Packages[p.terms.Package.Name]
	}
	places := AppendPlaces(nil, p.chart, []uint32{old.Seat, changed.Seat})
	if price, sold := pkg.Share(places[1].Category, changed.Type); sold {
		was, wasSold := pkg.Share(places[0].Category, old.Type)
		return price, !wasSold || price != was
	}
	more := p.priceOf(changed, "") - p.priceOf(old, "")
	return max(p.usualPrice(old)+more, min(p.usualPrice(old), p.priceOf(changed, ""))), more != 0
}

// priceArrived gives new prices to tickets that came from another night. They keep their discounts, whose voucher this night's
// terms may lack.
func (p *Pricer) priceArrived(before, after boxoffice.TicketList, prices map[int]int64) {
	for i, price := range prices {
		if old, t := &before[i], &after[i]; t.Arrived() {
			discount := p.usualPrice(old) - p.list.priceIn(old.Amount, old.Type)
			t.Amount = p.list.amountOf(max(price-discount, 0), t.Type)
			t.Off = p.list.amountOf(price, t.Type) - t.Amount
		}
	}
}

func (p *Pricer) priceOf(t *boxoffice.Ticket, channel string) int64 {
	places := AppendPlaces(nil, p.chart, []uint32{t.Seat})
	places[0].Type, places[0].Channel = t.Type, channel
	return p.today.Price(places, "").Places[0].Price.Amount
}

// keepDiscounts prices foreign tickets. Their voucher is unknown, so each keeps the discount that it seems to have had, even
// while its price is lower than that.
func (p *Pricer) keepDiscounts(before, after boxoffice.TicketList, prices map[int]int64) {
	for i, price := range prices {
		t := &after[i]
		t.Off = max(t.Off, p.list.amountOf(p.priceOf(&before[i], ""), before[i].Type)-t.Amount)
		t.Amount = max(p.list.amountOf(price, t.Type)-t.Off, 0)
	}
}

// applyVoucher gives some tickets new prices, less their share of the sale's voucher. A voucher for a fixed amount is spread
// over all valid tickets of the sale again.
func (p *Pricer) applyVoucher(tickets boxoffice.TicketList, prices map[int]int64, voucher pricing.Voucher) {
	var valid []int // in the order of a sale, which decides how a discount is rounded
	for i := range tickets {
		if !tickets[i].Ended && !tickets[i].Arrived() {
			valid = append(valid, i)
		}
	}
	slices.SortStableFunc(valid, func(a, b int) int { return cmp.Compare(tickets[a].Seat, tickets[b].Seat) })
	usual := make([]int64, len(valid))
	for n, i := range valid {
		price, isNew := prices[i]
		if usual[n] = price; !isNew {
			usual[n] = p.usualPrice(&tickets[i])
		}
	}
	discounted := slices.Clone(usual)
	p.list.Deduct(&voucher, discounted)
	for n, i := range valid {
		if _, isNew := prices[i]; isNew || voucher.Amount != nil {
			tickets[i].Amount = p.list.amountOf(discounted[n], tickets[i].Type)
			tickets[i].Off = p.list.amountOf(usual[n], tickets[i].Type) - tickets[i].Amount
		}
	}
}

// voucherLeft returns the sale's voucher. One for a fixed amount lacks the shares of ended tickets, so that they are not granted again.
func (p *Pricer) voucherLeft(tickets boxoffice.TicketList) pricing.Voucher {
	v := VoucherOf(p.list.Settings, &p.terms.HoldTerms).Voucher
	if v.Amount == nil {
		return v
	}
	if p.terms.Package != nil { // the other nights have the rest
		v.Amount = &pricing.Money{Amount: p.list.PackageDiscount()}
	}
	tickets = ofSale(tickets)
	var ofValid, ofEnded int64
	for _, t := range tickets {
		if share := p.usualPrice(&t) - p.list.priceIn(t.Amount, t.Type); t.Ended {
			ofEnded += share
		} else {
			ofValid += share
		}
	}
	left := max(v.Amount.Amount-ofEnded, 0)
	if len(tickets) < int(inventory.People(p.terms.Seats)) { // the commands of older releases drop ended tickets from the list
		left = min(left, ofValid)
	}
	return pricing.Voucher{Amount: &pricing.Money{Amount: left}}
}

// bookingFees returns the fees per booking on some tickets, with their taxes.
func (p *Pricer) bookingFees(tickets boxoffice.TicketList) int64 {
	return p.list.Gross(p.list.bookingLines(tickets)...)
}

// usualPrice returns a ticket's price before its discount.
func (p *Pricer) usualPrice(t *boxoffice.Ticket) int64 { return p.list.priceIn(t.Amount+t.Off, t.Type) }

// TaxNote returns ChangeTickets.Tax for the results of Reprice. The tax of foreign tickets is unknown, so only a surcharge has one,
// in the proportion of the new tickets.
func (p *Pricer) TaxNote(before, after boxoffice.TicketList, more int64) string {
	var change pool
	switch {
	case !p.list.Taxed():
	case !p.foreign:
		change = p.list.poolOf(after, true)
		change.add(p.list.poolOf(before, true), -1)
	case more > 0:
		for i := range after {
			if after[i].Amount > before[i].Amount {
				change.add(p.list.poolOf(after[i:i+1], false), 1)
			}
		}
		change = change.take(more)
	}
	return change.note()
}
