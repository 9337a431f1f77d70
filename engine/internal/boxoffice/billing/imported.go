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

// ImportTickets adds the types, names and amounts of the tickets to b, whose Seats and Order must be set. total is the amount of the
// whole booking, or nil if that is unknown. It returns total, or else the sum of the tickets' amounts.
func ImportTickets(ref *catalog.Event, tickets []ImportedTicket, total *payment.Money, b *boxoffice.ImportedBooking) (*payment.Money, error) {
	if len(tickets) == 0 && total == nil {
		return nil, nil
	}
	codes := eachPlace(b.Seats)
	b.Places = make([]boxoffice.Place, len(codes))
	hasTicket := make([]bool, len(codes))
	priced := make([]bool, len(codes))
	var sum payment.Money
	if total != nil {
		sum.Currency = total.Currency
	}

	// Match each ticket with a place, and copy its type, name and amount.
	for n, t := range tickets {
		field := fmt.Sprintf("tickets[%d]", n)
		i := t.find(ref, codes, hasTicket)
		switch {
		case i < 0:
			return nil, input.Invalid(field, "must have the seat_id or the area_id of one of the item's places that no other ticket has")
		case !input.Printable(t.TicketType, boxoffice.MaxTypeName):
			return nil, input.Invalid(field+".ticket_type", "is longer than %d bytes, or has characters that cannot be printed", boxoffice.MaxTypeName)
		}
		hasTicket[i] = true
		b.Places[i].Type = input.NFC(t.TicketType)
		if err := setName(&b.Order, field+".name", codes[i], t.Name); err != nil {
			return nil, err
		}
		if a := t.Amount; a != nil {
			isInRange := a.Amount >= 0 && a.Amount <= pricing.MaxAmount
			isOtherCurrency := sum.Currency != "" && a.Currency != sum.Currency
			if !isInRange || !payment.IsCurrency(a.Currency) || isOtherCurrency {
				return nil, input.Invalid(field+".amount", "%d %s is not 0 to %d minor units of the item's currency", a.Amount, a.Currency, int64(pricing.MaxAmount))
			}
			priced[i] = true
			sum = payment.Money{Amount: sum.Amount + a.Amount, Currency: a.Currency}
			b.Places[i].Amount = a.Amount
		}
	}
	if total == nil && sum.Currency != "" {
		total = &sum
	}

	// The places without an amount share the rest of the total evenly.
	var rest, unpriced int64
	for _, hasAmount := range priced {
		if !hasAmount {
			unpriced++
		}
	}
	if total != nil {
		rest = total.Amount - sum.Amount
		if rest < 0 {
			return nil, input.Invalid("amount", "%v is less than the %v of its tickets", *total, sum)
		}
	}
	for i, code := range codes {
		b.Places[i].Seat = code
		if !priced[i] {
			b.Places[i].Amount = rest / unpriced
			if unpriced > 1 { // round down to a chargeable amount, for the surcharge of a later move
				b.Places[i].Amount -= b.Places[i].Amount % payment.Step(sum.Currency)
			}
			rest -= b.Places[i].Amount
			unpriced--
		}
	}
	return total, nil
}

// find returns the index in codes of the ticket's place, skipping the places that are marked as taken. It returns -1 if there is no
// such place.
func (t *ImportedTicket) find(ref *catalog.Event, codes []uint32, taken []bool) int {
	seat, isSeat := ref.Chart.Find(t.SeatID)
	area, isArea := ref.Chart.FindArea(t.AreaID)
	if t.SeatID != "" && t.AreaID != "" {
		return -1
	}
	for i, code := range codes {
		areaOfCode, _, inArea := inventory.SplitCode(code)
		matchesSeat := isSeat && code == seat
		matchesArea := isArea && inArea && int(areaOfCode) == area
		if !taken[i] && (matchesSeat || matchesArea) {
			return i
		}
	}
	return -1
}
