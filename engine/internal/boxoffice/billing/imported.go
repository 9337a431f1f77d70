package billing

import (
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file converts the tickets of a booking that is imported from another ticketing system. A "code" identifies one place: a seat,
// or one unit of a standing area.

// ImportedTicket is what the other system knows about one ticket. It has the same fields as engine.ImportTicket.
type ImportedTicket struct {
	SeatID, AreaID, TicketType, Name string
	Amount                           *payment.Money
}

// ImportTickets adds the types, names and amounts of the tickets to booking, whose Seats and Order must be set. total is the amount of the
// whole booking, or nil if that is unknown. It returns total, or else the sum of the tickets' amounts.
func ImportTickets(event *catalog.Event, tickets []ImportedTicket, total *payment.Money, booking *boxoffice.ImportedBooking) (*payment.Money, error) {
	if len(tickets) == 0 && total == nil {
		return nil, nil
	}
	codes := eachPlace(booking.Seats)
	booking.Places = make([]boxoffice.Place, len(codes))
	hasTicket := make([]bool, len(codes))
	priced := make([]bool, len(codes))
	var sum payment.Money
	if total != nil {
		sum.Currency = total.Currency
	}

	// Match each ticket with a place, and copy its type, name and amount.
	for n, ticket := range tickets {
		field := fmt.Sprintf("tickets[%d]", n)
		i := ticket.find(event, codes, hasTicket)
		switch {
		case i < 0:
			return nil, input.Invalid(field, "must have the seat_id or the area_id of one of the item's places that no other ticket has")
		case !input.Printable(ticket.TicketType, boxoffice.MaxTypeName):
			return nil, input.Invalid(field+".ticket_type", "is longer than %d bytes, or has characters that cannot be printed", boxoffice.MaxTypeName)
		}
		hasTicket[i] = true
		booking.Places[i].Type = input.NFC(ticket.TicketType)
		if err := setName(&booking.Order, field+".name", codes[i], ticket.Name); err != nil {
			return nil, err
		}
		if amount := ticket.Amount; amount != nil {
			if err := checkImportedAmount(field+".amount", *amount, sum.Currency); err != nil {
				return nil, err
			}
			priced[i] = true
			sum = payment.Money{Amount: sum.Amount + amount.Amount, Currency: amount.Currency}
			booking.Places[i].Amount = amount.Amount
		}
	}
	if total == nil && sum.Currency != "" {
		total = &sum
	}

	// The places without an amount share the rest of the total evenly.
	var rest int64
	if total != nil {
		rest = total.Amount - sum.Amount
		if rest < 0 {
			return nil, input.Invalid("amount", "%v is less than the %v of its tickets", *total, sum)
		}
	}
	shareEvenly(booking.Places, priced, rest, sum.Currency)
	for i, code := range codes {
		booking.Places[i].Seat = code
	}
	return total, nil
}

// checkImportedAmount validates the amount of a ticket. currency is that of the booking, or empty if that is not known yet.
func checkImportedAmount(field string, amount payment.Money, currency string) error {
	isInRange := amount.Amount >= 0 && amount.Amount <= pricing.MaxAmount
	isOtherCurrency := currency != "" && amount.Currency != currency
	if !isInRange || !payment.IsCurrency(amount.Currency) || isOtherCurrency {
		return input.Invalid(field, "%d %s is not 0 to %d minor units of the item's currency", amount.Amount, amount.Currency, int64(pricing.MaxAmount))
	}
	return nil
}

// shareEvenly divides an amount among the places that are not marked as priced. The last of them gets any remainder of the rounding.
func shareEvenly(places []boxoffice.Place, priced []bool, amount int64, currency string) {
	var unpriced int64
	for _, hasAmount := range priced {
		if !hasAmount {
			unpriced++
		}
	}
	for i := range places {
		if priced[i] {
			continue
		}
		share := amount / unpriced
		if unpriced > 1 { // round down to a chargeable amount, for the surcharge of a later move
			share -= share % payment.Step(currency)
		}
		places[i].Amount = share
		amount -= share
		unpriced--
	}
}

// find returns the index in codes of the ticket's place, skipping the places that are marked as taken. It returns -1 if there is no
// such place.
func (t *ImportedTicket) find(event *catalog.Event, codes []uint32, taken []bool) int {
	seat, isSeat := event.Chart.Find(t.SeatID)
	area, isArea := event.Chart.FindArea(t.AreaID)
	if t.SeatID != "" && t.AreaID != "" {
		return -1
	}
	for i, code := range codes {
		if taken[i] {
			continue
		}
		areaOfCode, _, inArea := inventory.SplitCode(code)
		matchesSeat := isSeat && code == seat
		matchesArea := isArea && inArea && int(areaOfCode) == area
		if matchesSeat || matchesArea {
			return i
		}
	}
	return -1
}
