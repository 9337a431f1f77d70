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

// loadDetail reads one night of a booking from its record n in v's event. It needs the settings of no other event.
func loadDetail(v txn.View, n uint32) (*account.Detail, error) {
	stored, err := TicketsToChange(v, n)
	if err != nil {
		return nil, err
	}

	// Find the terms, the fees and the taxes of the sale.
	record := v.Inventory().Booking(n)
	terms := v.Office.PriceTerms(v.No, stored.SoldAs)
	d := &account.Detail{
		Charges: account.NoCharges, Voucher: terms.Voucher, Tickets: make([]account.Ticket, len(stored.List)),
		Cancelled: record.State == inventory.BookingCancelled, EventCancelled: v.Office.IsCancelled(v.No), InSpan: terms.Package.IsSpan(),
	}
	prices, err := v.PricesAt(terms.Hold)
	if err != nil {
		return nil, err
	}
	if record.Money != inventory.MoneyElsewhere {
		d.Charges = chargesOfSale(prices, &terms)
	}
	d.Currency, err = currencyOfTickets(v, record, stored.List)
	if err != nil {
		return nil, err
	}

	// Assume that each ticket was sold on this night, and then correct that for the tickets that have changed.
	night := int(v.Seats().NightOf(v.No, n).Index)
	for i, t := range stored.List {
		d.Tickets[i] = account.Ticket{Ticket: t, Charges: d.Charges, Voucher: terms.Voucher, SoldOn: night, SoldAs: i}
	}
	addChannels(v.Inventory(), record.Hold, &terms, d.Tickets)

	// Only a booking whose tickets have changed has a stored list.
	if stored.Revision != 0 {
		addMoves(record, &terms, d.Tickets)
		if err := addOrigins(v, n, d); err != nil {
			return nil, err
		}
	}
	addListings(v.Office.Resales(v.No, n), d)

	// Tax is traced from the sale onwards, so a taxed night also needs its tickets as they were sold.
	if d.Charges.Taxed() {
		_, hasPlaces := v.Office.Places(v.No, n)
		hasChanged := stored.Revision != 0 || hasPlaces || slices.ContainsFunc(stored.List, func(t boxoffice.Ticket) bool { return t.Ended })
		if !hasChanged {
			d.AsSold = d.Tickets
			return d, nil
		}
		d.AsSold, err = ticketsOfSale(v, &terms, d)
	}
	return d, err
}

// currencyOfTickets returns the currency of a night's tickets, or "" if they have no prices. There are three special cases. A move
// gives a record a new hold, with the prices of that time. An imported booking has a currency of its own, and may have no prices. And
// a night without prices can hold tickets with the fees of another night's sale.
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
	if terms.Package.IsNamed() { // its fees per booking follow from all that was sold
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
		tickets[i] = account.Ticket{Ticket: boxoffice.Ticket{Type: sale.Places[i].TicketType, Amount: amount}, Charges: d.Charges}
	}
	return tickets, nil
}

// addChannels sets the channels that a night's own tickets were sold from. A ticket's Key is the place that it was sold with.
func addChannels(ev *inventory.Event, hold uint32, terms *boxoffice.PriceTerms, tickets []account.Ticket) {
	var counted map[uint32]uint32 // by area
	for i := range tickets {
		t := &tickets[i]
		if _, isOfChannel := slices.BinarySearch(terms.Channel.Seats, t.Key); isOfChannel {
			t.Channel = terms.Channel.Name
			continue
		}
		if terms.Seats != nil || t.Arrived() { // the terms say that it is of the general sale, or addOrigins knows its channel
			continue
		}

		// The sale has stored no terms. A seat remembers its channel even after that has ended, but an area only counts present places.
		area, _, inArea := inventory.SplitCode(t.Seat)
		switch {
		case t.Key < ev.Seats():
			t.Channel = ev.Channel(t.Key)
		case inArea && !t.Ended:
			places, channel := ev.PlacesOfChannel(hold, area)
			if counted[area] < places {
				if counted == nil {
					counted = make(map[uint32]uint32)
				}
				t.Channel = channel
				counted[area]++
			}
		}
	}
}

// addMoves marks the tickets that have another place or type than they were sold with. Their codes cannot tell, since a reissue
// changes those too. The first types of imported tickets are unknown.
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
		ticket := account.Ticket{Ticket: boxoffice.Ticket{Type: listing.Type, Amount: listing.Amount}, Charges: d.Charges}
		t := &ticket // an early release has not linked its listings to tickets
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

// addOrigins gives the tickets that have come from other nights the terms of their sales.
func addOrigins(v txn.View, n uint32, d *account.Detail) error {
	origins, departed := v.Office.Origins(v.No, n)
	for _, i := range departed {
		d.Tickets[i].Departed = true
	}
	firstArrival := slices.IndexFunc(d.Tickets, func(t account.Ticket) bool { return t.Arrived() })
	if firstArrival < 0 {
		return nil
	}

	// Apply the origins that the exchanges have recorded, and guess the missing ones.
	isKnown := make(map[int]bool) // by the index of the ticket
	for _, origin := range origins {
		charges, err := withFees(d.Charges, origin.Fees)
		if err != nil {
			return fmt.Errorf("%w: the fees of booking %s: %w", disk.ErrDamaged, v.BookingID(n), err)
		}
		for _, descent := range origin.Tickets {
			t := &d.Tickets[descent.Index]
			t.Charges = charges
			t.Voucher = origin.Voucher
			t.Channel = origin.Channel
			t.SoldOn = int(origin.Night)
			t.SoldAs = int(descent.Sold) - 1
			t.AddedOn = int(descent.AddedOn)
			t.AddedAs = int(descent.AddedAs)
			isKnown[int(descent.Index)] = true
		}
	}
	for i := firstArrival; i < len(d.Tickets); i++ {
		if d.Tickets[i].Arrived() && !isKnown[i] {
			guessOrigin(v, n, &d.Tickets[i])
		}
	}
	if firstArrival == 0 { // an exchange has added the night
		d.Voucher = d.Tickets[0].Voucher
	}
	return nil
}

// guessOrigin sets the terms of a ticket that an earlier release brought from another night without recording its sale. The ticket is
// assumed to have been sold on the booking's first night.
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
