package billing

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
)

// PriceMove sets the amounts in cmd.Changes, and cmd.Tax, for a move within one night. taken lists the places that come from
// cmd.Channel. All nights of a request must share granted. The result is how much more the booking costs, which may be negative.
func PriceMove(v txn.View, b *account.Booking, night int, cmd *boxoffice.ChangeTickets, taken []uint32, granted Granted) (more int64, err error) {
	p, err := newPricer(v, b, night)
	if err != nil {
		return 0, err
	}
	p.granted = granted

	after, err := p.exchanged(cmd.Changes)
	if err != nil {
		return 0, err
	}

	p.followChannels(after, cmd.Channel, taken)
	more, err = p.reprice(after)
	if err != nil {
		return 0, err
	}
	cmd.Changes = boxoffice.ChangedTickets(storedForm(p.tickets), storedForm(after), cmd.Changes)
	cmd.Tax = p.taxNote(after, more)
	return more, nil
}

// exchanged returns a copy of the night's tickets with new places and types, but their old amounts.
func (p *pricer) exchanged(changes []boxoffice.TicketChange) ([]account.Ticket, error) {
	after := slices.Clone(p.tickets)
	for _, change := range changes {
		t := &after[change.Index]
		if change.Type != t.Type {
			if err := p.checkNewType(change.Type); err != nil {
				return nil, err
			}
		}
		if change.Seat != t.Seat {
			if err := p.Prices.RefuseUnpriced(change.Seat); err != nil {
				return nil, err
			}
		}
		t.Seat = change.Seat
		t.Type = change.Type
	}
	return after, nil
}

// pricer prices one night's tickets in other places or types: at today's prices, with the fees, taxes and voucher of their sale.
type pricer struct {
	txn.View // of the night's event, from txn.WithNights
	booking  *account.Booking
	night    int
	tickets  []account.Ticket // before the change

	charges account.Charges // of the sale, or today's if foreign
	terms   boxoffice.PriceTerms
	atSale  *pricing.List
	// foreign means that the tickets were not sold at this event's prices: they were imported, or the event had no prices then.
	foreign   bool
	inPackage bool // a package's prices do not depend on channels

	channels []ticketChannels
	others   map[int]*pricer
	granted  Granted // nil in an exchange, which prices all its tickets at once
}

// Granted maps the night of a sale to the further discount that a request has so far given to that sale's tickets, so that the
// request's later nights do not grant the same money again.
type Granted map[int]int64

func (g Granted) add(old, changed *account.Ticket) {
	if changed.SoldAs >= 0 {
		g[changed.SoldOn] += changed.Discount() - old.Discount()
	}
}

// newPricer returns the pricer of a night. v may be the view of any of the booking's nights.
func newPricer(v txn.View, b *account.Booking, night int) (*pricer, error) {
	n := &b.Nights[night]
	v = v.At(n.Event)
	p := &pricer{View: v, booking: b, night: night, tickets: n.Tickets, charges: n.Charges, terms: *TermsOfSale(v, n.Record), others: make(map[int]*pricer)}
	pricesAtSale, err := v.PricesAt(p.terms.Hold)
	if err != nil {
		return nil, err
	}
	p.atSale = pricesAtSale.List
	p.foreign = b.Imported() || pricesAtSale.Currency != v.Prices.Currency
	if p.foreign {
		p.charges = account.Charges{List: v.Prices.List}
		p.tickets = slices.Clone(n.Tickets)
		for i := range p.tickets {
			p.tickets[i].Charges = p.charges
		}
	}
	p.inPackage = TermsOfSale(v.At(b.Nights[0].Event), b.Nights[0].Record).Package.IsNamed()
	p.findChannels()
	return p, nil
}

func storedForm(tickets []account.Ticket) boxoffice.TicketList {
	list := make(boxoffice.TicketList, len(tickets))
	for i := range tickets {
		list[i] = tickets[i].Ticket
	}
	return list
}

// checkNewType rejects a ticket type whose taxes the night cannot have, because they were unknown at its sale.
func (p *pricer) checkNewType(name string) error {
	_, hasOwnTaxes := p.Prices.TypeTaxes[name]
	_, wasKnown := p.charges.TicketTypes[name]
	isNewSinceSale := name != "" && !wasKnown
	if isNewSinceSale && hasOwnTaxes && p.charges.Taxed() {
		return input.Invalid("ticket_types", "%s has taxes of its own, and was added after this sale, whose rates the booking keeps. Cancel the ticket and sell it again", name)
	}
	return nil
}

// reprice sets the amounts in after, and returns how much more the booking costs.
func (p *pricer) reprice(after []account.Ticket) (more int64, err error) {
	prices := p.newPrices(after)

	switch {
	case len(prices) == 0:
	case p.foreign: // such a booking has paid no fees per booking, so none may be refunded
		p.keepDiscounts(after, prices)
	default:
		if err := p.priceArrivals(after, prices); err != nil {
			return 0, err
		}
		p.applyVoucher(after, prices)

		// Earlier releases did not charge fees per booking on a move, so a fee may fall by more than was paid.
		feeChange := p.charges.BookingFees(after) - p.charges.BookingFees(p.tickets)
		more = max(feeChange, -p.booking.OwnFees(p.night))
	}
	for i := range after {
		more += after[i].Amount - p.tickets[i].Amount
	}
	return more, nil
}

// newPrices returns today's prices of the tickets in after whose price changes, by index. The others get their amounts at once.
func (p *pricer) newPrices(after []account.Ticket) map[int]int64 {
	prices := make(map[int]int64)
	for i := range after {
		old := &p.tickets[i]
		t := &after[i]
		if price, differs := p.newPrice(old, t, p.channels[i]); differs {
			prices[i] = price
		} else if t.Type != old.Type && !p.foreign && p.charges.Taxed() { // the new type may have other taxes
			t.SetPrice(old.FullPrice(), old.Discount())
		}
	}
	return prices
}

// hasSold reports whether a ticket is known to belong to the sale of the pricer's night, wherever it is now.
func (p *pricer) hasSold(t *account.Ticket) bool { return t.SoldOn == p.night && t.SoldAs >= 0 }

// newPrice returns today's price of a changed ticket before discount and fees, and whether it differs from today's price of the
// old ticket. If not, the ticket keeps the price that it was bought at.
func (p *pricer) newPrice(old, changed *account.Ticket, channels ticketChannels) (price int64, differs bool) {
	if p.terms.Package.IsNamed() && !old.Arrived() {
		return p.newShare(old, changed)
	}
	price = p.priceOf(changed, channels.after)
	general := p.priceOf(changed, "")

	// Places with the same general price are equal, unless an earlier move has put the ticket into a channel, or this one takes a
	// place at a channel's own price.
	takesChannelPrice := channels.takes && price != general
	isEqualPlace := !channels.joined && p.priceOf(old, "") == general && !takesChannelPrice
	isSameOrEqualPlace := old.Seat == changed.Seat || isEqualPlace
	if old.Type == changed.Type && isSameOrEqualPlace {
		return 0, false
	}
	return price, price != p.priceOf(old, channels.before)
}

// newShare is newPrice for this night's share of a package price. In a category that the package does not sell, the share changes
// by the difference between the places' single prices. A move to a cheaper place never lowers it below that place's own price.
func (p *pricer) newShare(old, changed *account.Ticket) (price int64, differs bool) {
	pkg, stillSold := p.Prices.Packages[p.terms.Package.Name]
	if !stillSold {
		pkg = p.charges.Packages[p.terms.Package.Name]
	}
	places := AppendPlaces(nil, p.Chart, []uint32{old.Seat, changed.Seat})
	oldPlace, newPlace := places[0], places[1]
	if price, sold := pkg.Share(newPlace.Category, changed.Type); sold {
		was, wasSold := pkg.Share(oldPlace.Category, old.Type)
		return price, !wasSold || price != was
	}
	single := p.priceOf(changed, "")
	more := single - p.priceOf(old, "")
	return max(old.FullPrice()+more, min(old.FullPrice(), single)), more != 0
}

func (p *pricer) priceOf(t *account.Ticket, channel string) int64 {
	places := AppendPlaces(nil, p.Chart, []uint32{t.Seat})
	places[0].Type = t.Type
	if !p.inPackage {
		places[0].Channel = channel
	}
	return p.Prices.Price(places, "").Places[0].Price.Amount
}

// keepDiscounts prices foreign tickets. Their voucher is unknown, so the discount is estimated from what was paid. It is stored
// in full for later moves, even if it exceeds the new price.
func (p *pricer) keepDiscounts(after []account.Ticket, prices map[int]int64) {
	for i, price := range prices {
		t := &after[i]
		t.Off = p.seemingDiscount(&p.tickets[i])
		t.Amount = max(p.charges.AmountOf(price, t.Type)-t.Off, 0)
	}
}

func (p *pricer) seemingDiscount(t *account.Ticket) int64 {
	return max(t.Off, p.charges.AmountOf(p.priceOf(t, ""), t.Type)-t.Amount)
}

// applyVoucher prices the tickets that have never left the night. A voucher for a fixed amount is spread over all of them again.
func (p *pricer) applyVoucher(after []account.Ticket, prices map[int]int64) {
	var valid []int // in the order of a sale, which decides how a discount is rounded
	for i := range after {
		if !after[i].Ended && !after[i].Arrived() {
			valid = append(valid, i)
		}
	}
	slices.SortStableFunc(valid, func(a, b int) int { return cmp.Compare(after[a].Seat, after[b].Seat) })

	full := make([]int64, len(valid))
	for n, i := range valid {
		price, isNew := prices[i]
		if !isNew {
			price = after[i].FullPrice()
		}
		full[n] = price
	}
	voucher := p.voucherLeft(p.night, valid)
	discounted := slices.Clone(full)
	p.charges.Deduct(&voucher, discounted)
	for n, i := range valid {
		if _, isNew := prices[i]; isNew || voucher.Amount != nil {
			after[i].SetPrice(full[n], full[n]-discounted[n])
			p.granted.add(&p.tickets[i], &after[i])
		}
	}
}

func (p *pricer) priceArrivals(after []account.Ticket, prices map[int]int64) error {
	var journeys []journey
	for i := range after {
		if price, isNew := prices[i]; isNew && after[i].Arrived() {
			journeys = append(journeys, journey{index: i, to: &after[i], today: price})
		}
	}
	if err := p.priceJourneys(journeys); err != nil {
		return err
	}
	for _, j := range journeys {
		p.granted.add(&p.tickets[j.index], j.to)
	}
	return nil
}

// voucherLeft returns what the tickets with these indexes in a night can use of the voucher of p's sale. A fixed amount is
// reduced by what the sale's other tickets have used, on any night. Cancelled tickets count, so that their share is not granted
// again.
func (p *pricer) voucherLeft(night int, tickets []int) pricing.Voucher {
	voucher := VoucherOf(p.charges.Settings, &p.terms.HoldTerms).Voucher
	if voucher.Amount == nil {
		return voucher
	}
	total := voucher.Amount.Amount
	if p.booking.IsStay() { // all nights share the amount
		left := total - p.booking.Discounts()
		for _, i := range tickets {
			left += p.booking.Nights[night].Tickets[i].Discount()
		}
		for _, more := range p.granted {
			left -= more
		}
		return pricing.Voucher{Amount: &pricing.Money{Amount: max(left, 0)}}
	}
	if p.terms.Package != nil { // the other nights have the rest
		total = p.charges.PackageDiscount()
	}

	// A Departed ticket counts only through its successor.
	var ofThese, ofOthers int64
	ticketsFound := 0
	for i, n := range p.booking.Nights {
		for j := range n.Tickets {
			t := &n.Tickets[j]
			if !p.hasSold(t) || t.Departed {
				continue
			}
			ticketsFound++
			if i == night && slices.Contains(tickets, j) {
				ofThese += t.Discount()
			} else {
				ofOthers += t.Discount()
			}
		}
	}
	left := max(total-ofOthers-p.granted[p.night], 0)
	if ticketsFound < len(eachPlace(p.terms.Seats)) { // the commands of older releases drop ended tickets from the list
		left = min(left, ofThese)
	}
	return pricing.Voucher{Amount: &pricing.Money{Amount: left}}
}

// taxNote returns ChangeTickets.Tax. The tax paid on foreign tickets is unknown, so their note covers only the surcharge, taxed
// like the tickets that became more expensive.
func (p *pricer) taxNote(after []account.Ticket, more int64) string {
	if !p.charges.Taxed() {
		return ""
	}
	if !p.foreign {
		return account.NoteOfMove(p.charges, p.tickets, after)
	}
	var upgraded []account.Ticket
	for i := range after {
		if after[i].Amount > p.tickets[i].Amount {
			upgraded = append(upgraded, after[i])
		}
	}
	_, note := account.NotesOfPurchase(upgraded, 0, more)
	return note
}
