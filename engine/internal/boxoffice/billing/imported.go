package billing

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// ImportedTicket has the fields of engine.ImportTicket.
type ImportedTicket struct {
	SeatID, AreaID, TicketType, Name string
	Amount                           *payment.Money
}

// ImportTickets adds what another system knows about the tickets of a booking to b, whose Seats and Order are set. total is
// the booking's amount, or nil. It returns that amount, or else the sum of the tickets'.
func ImportTickets(ref *catalog.Event, tickets []ImportedTicket, total *payment.Money, b *boxoffice.ImportedBooking) (*payment.Money, error) {
	if len(tickets) == 0 && total == nil {
		return nil, nil
	}
	codes := eachPlace(b.Seats)
	b.Places = make([]boxoffice.Place, len(codes))
	named := make([]bool, len(codes))
	priced := make([]bool, len(codes))
	var sum payment.Money
	if total != nil {
		sum.Currency = total.Currency
	}
	for n, t := range tickets {
		field := fmt.Sprintf("tickets[%d]", n)
		i := t.find(ref, codes, named)
		switch {
		case i < 0:
			return nil, input.Invalid(field, "must have the seat_id or the area_id of one of the item's places that no other ticket has")
		case !input.Printable(t.TicketType, boxoffice.MaxTypeName):
			return nil, input.Invalid(field+".ticket_type", "is longer than %d bytes, or has characters that cannot be printed", boxoffice.MaxTypeName)
		}
		named[i] = true
		b.Places[i].Type = input.NFC(t.TicketType)
		if err := setName(&b.Order, field+".name", codes[i], t.Name); err != nil {
			return nil, err
		}
		if a := t.Amount; a != nil {
			if a.Amount < 0 || a.Amount > pricing.MaxAmount || !payment.IsCurrency(a.Currency) || sum.Currency != "" && a.Currency != sum.Currency {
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
	rest, unpriced := int64(0), int64(len(slices.DeleteFunc(slices.Clone(priced), func(hasAmount bool) bool { return hasAmount }))) // places without an amount share the rest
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

// find returns the index of the ticket's place among those that are not named yet; -1: there is none.
func (t *ImportedTicket) find(ref *catalog.Event, codes []uint32, named []bool) int {
	seat, isSeat := ref.Chart.Find(t.SeatID)
	area, isArea := ref.Chart.FindArea(t.AreaID)
	if t.SeatID != "" && t.AreaID != "" {
		return -1
	}
	for i, code := range codes {
		in, _, inArea := inventory.SplitCode(code)
		if !named[i] && (isSeat && code == seat || isArea && inArea && int(in) == area) {
			return i
		}
	}
	return -1
}
