package bookings

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// planArrival adds an exchange for the night r.To to cmd: the old tickets leave their night, and new tickets arrive. nights lists
// all nights of the booking.
func (r *Change) planArrival(cmd *boxoffice.ChangeNights, from selected, nights []Night) error {
	// Check that both nights allow the exchange.
	to := Night{View: from.At(r.To.No)}
	if i := slices.IndexFunc(nights, func(n Night) bool { return n.No == to.No }); i >= 0 {
		to = nights[i]
	} else if len(nights) == shard.MaxItems {
		return input.Refused(invalid.TooManyNights, "event_id", "cannot be added: the booking has had %d nights, which is the limit", shard.MaxItems)
	}
	request, err := r.only(from, to.View)
	switch {
	case err != nil:
		return err
	case from.Office.Cancellation(from.No).Refund: // if the event was cancelled without refunds, its buyers may still exchange
		return boxoffice.ErrEventCancelled
	case from.Inventory().Booking(from.Booking).State != inventory.BookingBooked:
		return boxoffice.ErrBookingCancelled
	}
	r.Night = to.Event
	if err := checkOtherNight(from.Night, to); err != nil {
		return err
	}
	if isOver(to.View) && !r.overrides() {
		return input.Refused(invalid.NightOver, "event_id", "%s is over, so its tickets admit nobody. Check the date, or use override", to.ID)
	}

	// Choose the new places.
	requestOnTarget := *request
	requestOnTarget.Booking = to.Booking
	source, leave, errSource := newPlanner(from.View, request)
	target, arrive, errTarget := newPlanner(to.View, &requestOnTarget)
	source.to = to.View
	if errSource != nil || errTarget != nil {
		return cmp.Or(errSource, errTarget)
	}
	arrive.Changes, err = source.valid().departures()
	if err != nil {
		return err
	}

	leave.Action = boxoffice.ActionCancel
	for _, c := range arrive.Changes {
		leave.Changes = append(leave.Changes, boxoffice.TicketChange{Index: c.Index, Unused: c.Unused})
	}
	var oldTickets boxoffice.TicketList
	for _, c := range leave.Changes {
		oldTickets = append(oldTickets, source.tickets.List[c.Index])
	}

	// Both nights must still follow their events' rules.
	after := target.tickets.List.Receive(arrive.Changes, plannedIssueStep)
	if err := cmp.Or(target.checkDistinct(after), source.checkRules(source.tickets.List.End(leave.Changes)), target.checkRules(after)); err != nil {
		return err
	}

	// Price the new tickets.
	_, neededPlaces := boxoffice.TicketDifference(target.tickets.List, after)
	channels := source.channelsOfArrivals(&arrive, oldTickets.Seats(), neededPlaces)
	cmd.To = &boxoffice.Arrival{Night: arrive}
	err = billing.PriceExchange(to.View, r.booking, billing.Exchange{Leave: &leave, Arrival: cmd.To, Channels: channels})
	cmd.Nights = append(cmd.Nights, leave)
	cmd.Payment.Amount = cmd.To.Night.Payment.Amount
	return err
}

func checkOtherNight(from, to Night) error {
	switch {
	case to.Settings.VenueID != from.Settings.VenueID && guests.IsHolder(string(from.Inventory().BookingHolder(from.Booking))):
		return input.Invalid("event_id", "is at another venue, where this guest could not open the tickets. Cancel the booking and book again")
	case to.Office.IsCancelled(to.No):
		return boxoffice.ErrEventCancelled
	}
	return nil
}

// channelsOfArrivals sets arrive.Channel, and returns the channel of each new ticket's place, or "" for general sale.
func (p *planner) channelsOfArrivals(arrive *boxoffice.ChangeTickets, vacated, needed []uint32) []string {
	fromChannel := make(map[uint32]uint32)
	for _, code := range p.openChannel(arrive, vacated, needed) {
		fromChannel[boxoffice.TicketPlace(code)] = inventory.People([]uint32{code})
	}

	channels := make([]string, len(arrive.Changes))
	for i, change := range arrive.Changes {
		if fromChannel[change.Seat] > 0 {
			channels[i] = arrive.Channel
			fromChannel[change.Seat]--
		}
	}
	return channels
}

// isOver reports whether both the day and the sale of an event have ended. A sale without an end is never over.
func isOver(v txn.View) bool {
	return v.Offsale != 0 && max(v.Offsale, v.Settings.EndOfDay().UnixMilli()) <= v.Now
}

// lateExchange warns of an exchange for a night that has begun or is over.
func (r *Change) lateExchange(v txn.View) []chart.Problem {
	if r.To == nil {
		return nil
	}
	switch to := v.At(r.To.No); {
	case !v.Loaded(r.To.No), to.Offsale == 0:
	case isOver(to) && r.overrides():
		return []chart.Problem{{Where: "event_id", Problem: fmt.Sprintf("overridden: %s is over", to.ID)}}
	case to.Settings.ShowTime != "" && to.Settings.StartsAt.UnixMilli() <= v.Now:
		return []chart.Problem{{Where: "event_id", Problem: fmt.Sprintf("%s has already begun", to.ID)}}
	}
	return nil
}

// departures returns the tickets that go to another night, with their places and types there: those that the request names or, if
// it gives no new places, all. A ticket without a new place keeps its place's id.
func (c *candidates) departures() (changes []boxoffice.TicketChange, _ error) {
	if max(len(c.Change.Seats), len(c.Areas), len(c.Types)) > seating.MaxSeatsPerHold {
		return nil, input.Invalid("seats", "must name at most %d seats and places", seating.MaxSeatsPerHold)
	}
	if err := cmp.Or(c.checkChannel(), c.checkBest()); err != nil {
		return nil, err
	}

	byTicket := make(exchanged)
	if err := c.move(byTicket); err != nil {
		return nil, err
	}
	withNewPlace := maps.Clone(byTicket)
	if len(withNewPlace) == 0 {
		for i := range c.list {
			byTicket.of(&c.list[i]) // adds the ticket with its present place and type
		}
	}
	if err := c.changeTypes(byTicket); err != nil {
		return nil, err
	}

	for _, i := range slices.Sorted(maps.Keys(byTicket)) {
		change := *byTicket[i]
		if change.Type != "" && c.to.Prices.CheckType("", change.Type) != nil {
			return nil, input.Refused(invalid.TypeNotOffered, "ticket_types", "must give %s another type: %s has no %s", c.PlaceID(c.tickets.List[i].Seat), c.to.ID, change.Type)
		}
		if withNewPlace[i] == nil {
			samePlace, err := placeIn(c.to, c.PlaceID(change.Seat))
			if err != nil {
				return nil, err
			}
			change.Seat = samePlace
		}
		changes = append(changes, change)
	}
	if len(changes) == 0 {
		return nil, fmt.Errorf("%w: it has no seats left for %s", inventory.ErrNotOfBooking, c.ID)
	}
	return changes, nil
}
