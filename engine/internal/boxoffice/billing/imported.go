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

// ImportedTicket has the same fields as engine.ImportTicket.
type ImportedTicket struct {
	EventID, SeatID, AreaID, TicketType, Name string
	Amount                                    *payment.Money
}

type importedPlaces struct {
	nights            []*catalog.Event
	starts            []int // the index of each night's first place, and then the number of places
	places            []boxoffice.Place
	hasTicket, priced []bool        // by place
	sum               payment.Money // of the priced places
}

// ImportTickets adds the tickets' types, names and amounts to booking, whose seats and Order must be set. A nil total means the
// sum of the tickets' amounts.
func ImportTickets(nights []*catalog.Event, tickets []ImportedTicket, total *payment.Money, booking *boxoffice.ImportedBooking) error {
	if len(tickets) == 0 && total == nil {
		return nil
	}
	all := importedPlaces{nights: nights, starts: []int{0}}
	for _, part := range booking.Parts(nights[0].No) {
		for _, code := range eachPlace(part.Seats) {
			all.places = append(all.places, boxoffice.Place{Seat: code})
		}
		all.starts = append(all.starts, len(all.places))
	}
	all.hasTicket = make([]bool, len(all.places))
	all.priced = make([]bool, len(all.places))
	if total != nil {
		all.sum.Currency = total.Currency
	}
	for n := range tickets {
		if err := all.describe(fmt.Sprintf("tickets[%d]", n), &tickets[n], &booking.Order); err != nil {
			return err
		}
	}

	if total == nil {
		total = &all.sum
	}
	rest := total.Amount - all.sum.Amount
	if rest < 0 {
		return input.Invalid("amount", "%v is less than the %v of its tickets", *total, all.sum)
	}
	shareEvenly(all.places, all.priced, rest, total.Currency)

	// Each later night has the amount of its places, and the first has all else.
	copy(booking.Sale.Currency[:], total.Currency)
	booking.Sale.Amount = total.Amount
	booking.Places = all.of(0)
	for i := range booking.Later {
		booking.LaterPlaces[i] = all.of(1 + i)
		booking.Later[i].Amount = paidFor(all.of(1 + i))
		booking.Sale.Amount -= booking.Later[i].Amount
	}
	if len(booking.Later) > 0 {
		booking.Fees = booking.Sale.Amount - paidFor(booking.Places)
	}
	return nil
}

func (all *importedPlaces) of(night int) []boxoffice.Place {
	return slices.Clip(all.places[all.starts[night]:all.starts[night+1]])
}

func paidFor(places []boxoffice.Place) (sum int64) {
	for _, p := range places {
		sum += p.Amount
	}
	return sum
}

func (all *importedPlaces) describe(field string, ticket *ImportedTicket, order *boxoffice.Order) error {
	if !input.Printable(ticket.TicketType, boxoffice.MaxTypeName) {
		return input.Invalid(field+".ticket_type", "is longer than %d bytes, or has characters that cannot be printed", boxoffice.MaxTypeName)
	}
	found := false
	for night, event := range all.nights {
		if ticket.EventID != "" && ticket.EventID != event.ID {
			continue
		}
		i := ticket.find(event, all.of(night), all.hasTicket[all.starts[night]:])
		if i < 0 {
			continue
		}
		i += all.starts[night]
		found = true
		place := &all.places[i]
		all.hasTicket[i] = true
		place.Type = input.NFC(ticket.TicketType)
		if err := setName(order, field+".name", boxoffice.SeatName{Part: uint32(night), Seat: place.Seat, Name: ticket.Name}); err != nil {
			return err
		}
		if amount := ticket.Amount; amount != nil {
			if err := checkImportedAmount(field+".amount", *amount, all.sum.Currency); err != nil {
				return err
			}
			all.priced[i] = true
			all.sum = payment.Money{Amount: all.sum.Amount + amount.Amount, Currency: amount.Currency}
			place.Amount = amount.Amount
		}
	}
	if !found {
		return input.Invalid(field, "must have the seat_id or the area_id of one of the item's places that no other ticket has")
	}
	return nil
}

// checkImportedAmount validates a ticket's amount. currency is the booking's, or empty if that is not known yet.
func checkImportedAmount(field string, amount payment.Money, currency string) error {
	isInRange := amount.Amount >= 0 && amount.Amount <= pricing.MaxAmount
	isOtherCurrency := currency != "" && amount.Currency != currency
	if !isInRange || !payment.IsCurrency(amount.Currency) || isOtherCurrency {
		return input.Invalid(field, "%d %s is not 0 to %d minor units of the item's currency", amount.Amount, amount.Currency, int64(pricing.MaxAmount))
	}
	return nil
}

// shareEvenly divides an amount among the unpriced places. The last gets the remainder.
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

func (t *ImportedTicket) find(event *catalog.Event, places []boxoffice.Place, taken []bool) int {
	seat, isSeat := event.Chart.Find(t.SeatID)
	area, isArea := event.Chart.FindArea(t.AreaID)
	if t.SeatID != "" && t.AreaID != "" {
		return -1
	}
	for i, place := range places {
		if taken[i] {
			continue
		}
		areaOfCode, _, inArea := inventory.SplitCode(place.Seat)
		matchesSeat := isSeat && place.Seat == seat
		matchesArea := isArea && inArea && int(areaOfCode) == area
		if matchesSeat || matchesArea {
			return i
		}
	}
	return -1
}
