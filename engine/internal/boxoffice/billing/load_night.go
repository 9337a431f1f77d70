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

// This file loads the tickets of one "night", which is a booking's record in one event. The state stores little more than each
// ticket's place and amount. The fees, taxes, voucher and sales channel are recovered here from the "terms" that were stored with the
// hold of the sale. A ticket has "arrived" if an exchange or a change of a stay brought it to this night.
//
// A "code" identifies a place: a seat's number, or a standing area with an ordinal. A ticket's Seat is its present place, and its Key
// is the code of the place that it was sold with.
//
// v is a locked view of one event and its group's state: v.No is the event's number, v.Seats() holds the group's bookings, and v.Office
// holds the terms of their sales.

// loadDetail reads one night of a booking from its record n in v's event. It needs the settings of no other event.
func loadDetail(v txn.View, n uint32) (*account.Detail, error) {
	stored, err := TicketsToChange(v, n)
	if err != nil {
		return nil, err
	}

	// Find the terms, the fees and the taxes of the sale.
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
	if record.Money != inventory.MoneyElsewhere { // MoneyElsewhere marks an imported booking, whose fees and taxes are unknown
		detail.Charges = chargesOfSale(prices, &terms)
	}
	detail.Currency, err = currencyOfTickets(v, record, stored.List)
	if err != nil {
		return nil, err
	}

	// Assume that each ticket was sold on this night, and then correct that for the tickets that have changed.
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
		// Office.Places has a list if an import or a change by an older release has stored what was paid for each place.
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

// currencyOfTickets returns the currency of a night's tickets, or "" if they have no prices. Usually that is the currency of the price
// list of the record's current hold, which is the hold of the last move if there was one. That does not work for an imported booking,
// which has its own currency. Nor does it work for a free night whose tickets came from another night with their fees. In both cases
// the record's currency is used, provided that a valid ticket has an amount.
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

// chargesOfSale returns the fees and taxes of a sale with these terms. list holds the prices at the time of its hold.
func chargesOfSale(list *catalog.PriceList, terms *boxoffice.PriceTerms) account.Charges {
	var places []pricing.Place
	if terms.Package.IsNamed() { // a package's fees per booking depend on all the places that were sold
		codes := eachPlace(terms.Seats)
		places = AppendPlaces(nil, list.Chart, codes)
		assignTypes(places, codes, terms.Types)
	}
	return account.Charges{List: listFor(list, places, &terms.HoldTerms)}
}

// ticketsOfSale returns the types and amounts with which a night was sold.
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

// addChannels sets the channels that a night's own tickets were sold from. A channel reserves places for some buyers, as in a presale.
func addChannels(event *inventory.Event, hold uint32, terms *boxoffice.PriceTerms, tickets []account.Ticket) {
	var counted map[uint32]uint32 // for each area, how many tickets have been given its channel
	for i := range tickets {
		ticket := &tickets[i]
		if _, isOfChannel := slices.BinarySearch(terms.Channel.Seats, ticket.Key); isOfChannel {
			ticket.Channel = terms.Channel.Name
			continue
		}
		// If the sale stored its seats, every other ticket is from the general sale. A ticket that has arrived gets its channel in
		// addOrigins.
		if terms.Seats != nil || ticket.Arrived() {
			continue
		}

		// The sale has stored no terms, so ask the inventory. A seat remembers its channel even after the ticket has ended. An area
		// only knows how many of the hold's present places are from a channel, so the first valid tickets get that channel.
		area, _, inArea := inventory.SplitCode(ticket.Seat)
		switch {
		case ticket.Key < event.Seats(): // the key is the number of a seat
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

// addMoves marks the tickets that have another place or type than they were sold with. A changed Code does not prove a move, because
// reissuing a ticket changes its Code too. The types with which imported tickets were sold are unknown, so only their places count.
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

// addListings notes which tickets were given back for resale.
func addListings(listings []boxoffice.Listing, d *account.Detail) {
	for _, listing := range listings {
		ticket := account.Ticket{Type: listing.Type, Amount: listing.Amount, Charges: d.Charges}
		// listing.Ticket is the index of the listed ticket plus 1. It is 0 in listings by an early release, for which a stand-in
		// ticket is used.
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

// addOrigins marks the tickets that have left for other nights, and gives the tickets that have arrived the terms of their sales. An
// origin is the stored link from arrived tickets to their sale.
func addOrigins(v txn.View, n uint32, detail *account.Detail) error {
	origins, departed := v.Office.Origins(v.No, n)
	for _, i := range departed {
		detail.Tickets[i].Departed = true
	}
	firstArrival := slices.IndexFunc(detail.Tickets, func(ticket account.Ticket) bool { return ticket.Arrived() })
	if firstArrival < 0 {
		return nil
	}

	// Apply the origins that the exchanges have recorded, and guess the missing ones.
	isKnown := make(map[int]bool) // by the index of the ticket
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

// guessOrigin sets the terms of a ticket that an earlier release brought from another night without recording its sale. The ticket is
// assumed to have been sold on the booking's first night.
func guessOrigin(v txn.View, n uint32, t *account.Ticket) {
	terms := TermsOfSale(v.First(n))
	t.SoldOn = 0
	t.SoldAs = -1 // the sold ticket is unknown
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

// withFees returns a night's charges with their fees per ticket replaced by the fees in note, which is JSON. An empty note changes
// nothing.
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

// TermsOfSale returns the terms that a booking's record was sold on.
func TermsOfSale(v txn.View, n uint32) *boxoffice.PriceTerms {
	return new(v.Office.PriceTerms(v.No, v.Office.SoldAs(v.No, n)))
}
