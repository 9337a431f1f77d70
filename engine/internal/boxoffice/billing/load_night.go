package billing

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// loadDetail reads one night from its record n. The state stores little more than each ticket's place and amount, so the rest is
// recovered from the terms of the sale. It needs the settings of no other event.
func loadDetail(v txn.View, n uint32) (*account.Detail, error) {
	stored, err := TicketsToChange(v, n)
	if err != nil {
		return nil, err
	}

	record := v.Inventory().Booking(n)
	terms := v.Office.PriceTerms(v.No, stored.SoldAs)
	detail := &account.Detail{
		Charges: account.NoCharges, Voucher: terms.Voucher, Tickets: make([]account.Ticket, len(stored.List)),
		Cancelled: record.State == inventory.BookingCancelled, EventCancelled: v.Office.IsCancelled(v.No), InSpan: terms.Package.IsSpan(),
	}
	prices, err := v.PricesAt(terms.Hold)
	if err != nil {
		return nil, err
	}
	if record.Money != inventory.MoneyElsewhere { // an import's fees and taxes are unknown
		detail.Charges = chargesOfSale(prices, &terms)
	}
	detail.Currency, err = currencyOfTickets(v, record, stored.List)
	if err != nil {
		return nil, err
	}

	// Assume that each ticket was sold on this night. addOrigins corrects that.
	night := int(v.Seats().NightOf(v.No, n).Index)
	for i, t := range stored.List {
		detail.Tickets[i] = account.Ticket{Ticket: t, Charges: detail.Charges, Voucher: terms.Voucher, SoldOn: night, SoldAs: i}
	}
	addChannels(v.Inventory(), record.Hold, &terms, detail.Tickets)

	// Only a booking whose tickets have changed has a stored list.
	if stored.Revision != 0 {
		addMoves(record, &terms, detail.Tickets)
		if err := addOrigins(v, n, detail); err != nil {
			return nil, err
		}
	}
	addListings(v.Office.Resales(v.No, n), detail)

	// Tax is traced from the sale onwards, so a taxed night also needs its tickets as they were sold.
	if detail.Charges.Taxed() {
		// An import, or a change by an older release, has stored what was paid for each place.
		_, hasPlaces := v.Office.Places(v.No, n)
		hasChanged := stored.Revision != 0 || hasPlaces || slices.ContainsFunc(stored.List, func(t boxoffice.Ticket) bool { return t.Ended })
		if !hasChanged {
			detail.AsSold = detail.Tickets
			return detail, nil
		}
		detail.AsSold, err = ticketsOfSale(v, &terms, detail)
	}
	return detail, err
}

// currencyOfTickets returns "" if the tickets have no prices. The price list of the record's current hold usually tells, but not
// for an imported booking, nor for a free night whose tickets came from another night with their fees.
func currencyOfTickets(v txn.View, record *inventory.Booking, tickets boxoffice.TicketList) (string, error) {
	prices, err := v.PricesAt(v.Office.PriceTerms(v.No, record.Hold).Hold)
	switch {
	case err != nil:
		return "", err
	case record.Money != inventory.MoneyElsewhere && prices.Currency != "":
		return prices.Currency, nil
	case !slices.ContainsFunc(tickets, func(t boxoffice.Ticket) bool { return !t.Ended && t.Amount > 0 }):
		return "", nil
	case record.Currency != [3]byte{}:
		return string(record.Currency[:]), nil
	}
	return prices.Currency, nil
}

// chargesOfSale returns a sale's fees and taxes. list must be the price list of the sale's hold.
func chargesOfSale(list *catalog.PriceList, terms *boxoffice.PriceTerms) account.Charges {
	var places []pricing.Place
	if terms.Package.IsNamed() { // a package's fees per booking depend on all the places that were sold
		codes := eachPlace(terms.Seats)
		places = AppendPlaces(nil, list.Chart, codes)
		assignTypes(places, codes, terms.Types)
	}
	return account.Charges{List: listFor(list, places, &terms.HoldTerms)}
}

func ticketsOfSale(v txn.View, terms *boxoffice.PriceTerms, d *account.Detail) ([]account.Ticket, error) {
	seats := terms.Seats
	if seats == nil { // a ticket's key is the place that it was sold with
		var sold boxoffice.TicketList
		for _, t := range d.Tickets {
			if !t.Arrived() {
				sold = append(sold, boxoffice.SoldTicket(t.Key))
			}
		}
		seats = sold.Seats()
	}
	sale, err := Compute(v.Event, seats, terms)
	if err != nil {
		return nil, err
	}
	tickets := make([]account.Ticket, len(sale.Paid))
	for i, amount := range sale.Paid {
		tickets[i] = account.Ticket{Type: sale.Places[i].TicketType, Amount: amount, Charges: d.Charges}
	}
	return tickets, nil
}

func addChannels(event *inventory.Event, hold uint32, terms *boxoffice.PriceTerms, tickets []account.Ticket) {
	var counted map[uint32]uint32 // for each area, how many tickets have been given its channel
	for i := range tickets {
		ticket := &tickets[i]
		if _, isOfChannel := slices.BinarySearch(terms.Channel.Seats, ticket.Key); isOfChannel {
			ticket.Channel = terms.Channel.Name
			continue
		}
		// With stored seats, every other ticket is from the general sale. addOrigins handles the tickets that have arrived.
		if terms.Seats != nil || ticket.Arrived() {
			continue
		}

		// Without stored terms, ask the inventory. A seat remembers its channel even after the ticket has ended. An area only
		// counts the hold's present places from a channel, so the first valid tickets get it.
		area, _, inArea := inventory.SplitCode(ticket.Seat)
		switch {
		case ticket.Key < event.Seats():
			ticket.Channel = event.Channel(ticket.Key)
		case inArea && !ticket.Ended:
			places, channel := event.PlacesOfChannel(hold, area)
			if counted[area] < places {
				if counted == nil {
					counted = make(map[uint32]uint32)
				}
				ticket.Channel = channel
				counted[area]++
			}
		}
	}
}

// addMoves marks the tickets whose place or type has changed since the sale. It cannot go by a ticket's Code, which reissuing
// changes too. The types with which imported tickets were sold are unknown, so only their places count.
func addMoves(record *inventory.Booking, terms *boxoffice.PriceTerms, tickets []account.Ticket) {
	codes := eachPlace(terms.Seats)
	sold := make([]pricing.Place, len(codes))
	assignTypes(sold, codes, terms.Types)
	for i := range tickets {
		t := &tickets[i]
		firstType := ""
		if at, found := slices.BinarySearch(codes, t.Key); found {
			firstType = sold[at].Type
		}
		hasNewType := t.Type != firstType && record.Money != inventory.MoneyElsewhere
		t.Moved = t.Seat != boxoffice.TicketPlace(t.Key) || hasNewType
	}
}

func addListings(listings []boxoffice.Listing, d *account.Detail) {
	for _, listing := range listings {
		ticket := account.Ticket{Type: listing.Type, Amount: listing.Amount, Charges: d.Charges}
		// listing.Ticket is the ticket's index plus 1, and 0 in listings by an early release.
		t := &ticket
		if listing.Ticket != 0 {
			t = &d.Tickets[listing.Ticket-1]
		}
		switch listing.Status {
		case boxoffice.ResaleSold:
			t.Resale = account.Resold
		case boxoffice.ResaleOpen:
			t.Resale = account.Listed
			d.ForResale = append(d.ForResale, *t)
		}
	}
}

// addOrigins marks the tickets that have left for other nights, and gives those that have arrived the terms of their sales.
func addOrigins(v txn.View, n uint32, detail *account.Detail) error {
	origins, departed := v.Office.Origins(v.No, n)
	for _, i := range departed {
		detail.Tickets[i].Departed = true
	}
	firstArrival := slices.IndexFunc(detail.Tickets, func(ticket account.Ticket) bool { return ticket.Arrived() })
	if firstArrival < 0 {
		return nil
	}

	isKnown := make(map[int]bool)
	for _, origin := range origins {
		charges, err := withFees(detail.Charges, origin.Fees)
		if err != nil {
			return fmt.Errorf("%w: the fees of booking %s: %w", disk.ErrDamaged, v.BookingID(n), err)
		}
		for _, descent := range origin.Tickets {
			ticket := &detail.Tickets[descent.Index]
			ticket.Charges = charges
			ticket.Voucher = origin.Voucher
			ticket.Channel = origin.Channel
			ticket.SoldOn = int(origin.Night)
			ticket.SoldAs = int(descent.Sold) - 1 // stored plus 1, so -1 means that no sold ticket is known
			ticket.AddedOn = int(descent.AddedOn)
			ticket.AddedAs = int(descent.AddedAs)
			isKnown[int(descent.Index)] = true
		}
	}
	for i := firstArrival; i < len(detail.Tickets); i++ {
		if detail.Tickets[i].Arrived() && !isKnown[i] {
			guessOrigin(v, n, &detail.Tickets[i])
		}
	}
	if firstArrival == 0 { // an exchange has added the night
		detail.Voucher = detail.Tickets[0].Voucher
	}
	return nil
}

// guessOrigin handles a ticket that an earlier release exchanged without recording its sale, by assuming the booking's first night.
func guessOrigin(v txn.View, n uint32, t *account.Ticket) {
	terms := TermsOfSale(v.First(n))
	t.SoldOn = 0
	t.SoldAs = -1
	t.Voucher = ""
	if t.Off > 0 || terms.Package != nil {
		t.Voucher = terms.Voucher
	}
	if terms.Package != nil { // that release has counted the package's saving as a discount
		t.Off = 0
	}
	// The channel is certain only if the whole sale went through it.
	if len(terms.Channel.Seats) == int(inventory.People(terms.Seats)) {
		t.Channel = terms.Channel.Name
	}
}

// withFees replaces the fees per ticket with those in note, unless that is empty.
func withFees(c account.Charges, note string) (account.Charges, error) {
	if note == "" {
		return c, nil
	}
	var fees map[string]pricing.Fee
	if err := json.Unmarshal([]byte(note), &fees); err != nil {
		return c, err
	}
	return account.Charges{List: c.WithFees(fees)}, nil
}

func TermsOfSale(v txn.View, n uint32) *boxoffice.PriceTerms {
	return new(v.Office.PriceTerms(v.No, v.Office.SoldAs(v.No, n)))
}
