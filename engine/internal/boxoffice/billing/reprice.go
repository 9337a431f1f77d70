package billing

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Pricer works out what the tickets of a booking would cost with other places or types: at today's prices, with the fees and the
// voucher of its sale.
type Pricer struct {
	list  *pricing.List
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
	p := &Pricer{list: v.Prices.List, chart: v.Chart, terms: terms}
	p.foreign = v.Inventory().Booking(booking).Money == inventory.MoneyElsewhere || pricesAtSale.Currency != v.Prices.Currency
	if pricesAtSale != v.Prices && !p.foreign {
		s := *v.Prices.Settings
		s.Fees, s.Vouchers, s.AnyAmount = pricesAtSale.Fees, pricesAtSale.Vouchers, pricesAtSale.AnyAmount
		p.list = s.List()
	}
	return p, nil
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
		}
	}
	switch {
	case len(prices) == 0:
		return after, 0
	case p.foreign: // such a booking paid no fees per booking, so none may be refunded
		p.keepDiscounts(before, after, prices)
	default:
		p.applyVoucher(after, prices)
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
	price, general := p.priceOf(changed, channels.after), p.priceOf(changed, "")
	if old.Type == changed.Type && (old.Seat == changed.Seat || !channels.joined && p.priceOf(old, "") == general && (!channels.takes || price == general)) {
		return 0, false
	}
	return price, price != p.priceOf(old, channels.before)
}

func (p *Pricer) priceOf(t *boxoffice.Ticket, channel string) int64 {
	places := AppendPlaces(nil, p.chart, []uint32{t.Seat})
	places[0].Type, places[0].Channel = t.Type, channel
	return p.list.Price(places, "").Places[0].Price.Amount
}

// keepDiscounts prices foreign tickets. Their voucher is unknown, so each keeps the discount that it seems to have had, even
// while its price is lower than that.
func (p *Pricer) keepDiscounts(before, after boxoffice.TicketList, prices map[int]int64) {
	for i, price := range prices {
		t := &after[i]
		t.Off = max(t.Off, p.withFees(p.priceOf(&before[i], ""))-t.Amount)
		t.Amount = max(p.withFees(price)-t.Off, 0)
	}
}

// applyVoucher gives some tickets new prices, less their share of the sale's voucher. A voucher for a fixed amount is spread
// over all valid tickets again.
func (p *Pricer) applyVoucher(tickets boxoffice.TicketList, prices map[int]int64) {
	var valid []int // in the order of a sale, which decides how a discount is rounded
	for i := range tickets {
		if !tickets[i].Ended {
			valid = append(valid, i)
		}
	}
	slices.SortStableFunc(valid, func(a, b int) int { return cmp.Compare(tickets[a].Seat, tickets[b].Seat) })
	usual := make([]int64, len(valid))
	for n, i := range valid {
		price, isNew := prices[i]
		if usual[n] = price; !isNew {
			usual[n] = p.withoutFees(tickets[i].Amount + tickets[i].Off)
		}
	}
	voucher, discounted := p.voucherLeft(tickets), slices.Clone(usual)
	p.list.Deduct(&voucher, discounted)
	for n, i := range valid {
		if _, isNew := prices[i]; isNew || voucher.Amount != nil {
			tickets[i].Amount = p.withFees(discounted[n])
			tickets[i].Off = p.withFees(usual[n]) - tickets[i].Amount
		}
	}
}

// voucherLeft returns the sale's voucher. One for a fixed amount lacks the shares of ended tickets, so that they are not granted again.
func (p *Pricer) voucherLeft(tickets boxoffice.TicketList) pricing.Voucher {
	v := p.list.Vouchers[p.terms.Voucher]
	if p.terms.Discount.Listed {
		v = listedVoucher(&p.terms.HoldTerms).Voucher
	}
	if v.Amount == nil {
		return v
	}
	var ofValid, ofEnded int64
	for _, t := range tickets {
		if share := p.withoutFees(t.Amount+t.Off) - p.withoutFees(t.Amount); t.Ended {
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

// bookingFees returns the fees per booking on some tickets. Those that have ended count, because their fees were not refunded.
func (p *Pricer) bookingFees(tickets boxoffice.TicketList) int64 {
	sum := int64(0)
	for _, t := range tickets {
		sum += p.withoutFees(t.Amount)
	}
	_, fees := p.list.FeesOn(sum)
	return fees
}

// withFees adds the fees per ticket to a price.
func (p *Pricer) withFees(price int64) int64 {
	fees, _ := p.list.FeesOn(price)
	return price + fees
}

// withoutFees is the inverse of withFees, which is strictly increasing.
func (p *Pricer) withoutFees(amount int64) int64 {
	low, high := int64(0), amount
	for low < high {
		if middle := low + (high-low)/2; p.withFees(middle) < amount {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low
}
