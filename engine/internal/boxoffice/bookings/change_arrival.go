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
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// planArrival makes the command an exchange of one night's tickets for those of r.To.
func (r *Change) planArrival(cmd *boxoffice.ChangeNights, s selected, nights []Night) error {
	to := Night{View: s.At(r.To.No)}
	if i := slices.IndexFunc(nights, func(n Night) bool { return n.No == to.No }); i >= 0 {
		to = nights[i]
	} else if len(nights) == shard.MaxItems {
		return input.Invalid("event_id", "cannot be added: the booking has had %d nights, which is the limit", shard.MaxItems)
	}
	one, err := r.only(s, to.View)
	switch {
	case err != nil:
		return err
	case s.Office.Cancellation(s.No).Refund: // without refunds, another night is what buyers are offered
		return boxoffice.ErrEventCancelled
	case s.Inventory().Booking(s.Booking).State != inventory.BookingBooked:
		return boxoffice.ErrBookingCancelled
	}
	r.Night = to.Event
	if err := checkOtherNight(s.Night, to); err != nil {
		return err
	}
	if isOver(to.View) && !r.overrides() {
		return input.Invalid("event_id", "%s is over, so its tickets admit nobody. Check the date, or use override", to.ID)
	}
	there := *one
	there.Booking = to.Booking
	source, leave, errSource := newPlanner(s.View, one)
	target, arrive, errTarget := newPlanner(to.View, &there)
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
	var old boxoffice.TicketList
	for _, c := range leave.Changes {
		old = append(old, source.tickets.List[c.Index])
	}
	after := target.tickets.List.Receive(arrive.Changes, 1)
	if err := cmp.Or(target.checkDistinct(after), source.checkRules(source.tickets.List.End(leave.Changes)), target.checkRules(after)); err != nil {
		return err
	}
	_, take := boxoffice.TicketDifference(target.tickets.List, after)
	channels := source.channelsOfArrivals(&arrive, old.Seats(), take)
	cmd.To = &boxoffice.Arrival{Night: arrive}
	err = billing.PriceExchange(to.View, r.booking, billing.Exchange{Leave: &leave, Arrival: cmd.To, Channels: channels, WithOrigins: r.Version18})
	cmd.Nights = append(cmd.Nights, leave)
	cmd.Payment.Amount = cmd.To.Night.Payment.Amount
	return err
}

// checkOtherNight rejects a night for which the booking of from can have no tickets.
func checkOtherNight(from, to Night) error {
	switch {
	case to.Settings.VenueID != from.Settings.VenueID && guests.IsHolder(string(from.Inventory().BookingHolder(from.Booking))):
		return input.Invalid("event_id", "is at another venue, where this guest could not open the tickets. Cancel the booking and book again")
	case to.Office.IsCancelled(to.No):
		return boxoffice.ErrEventCancelled
	}
	return nil
}

// channelsOfArrivals is openChannel for new tickets on another night. It returns the channel that each of them takes its place from.
func (p *planner) channelsOfArrivals(arrive *boxoffice.ChangeTickets, old, take []uint32) []string {
	left := make(map[uint32]uint32) // by place: how many tickets get theirs from the channel
	for _, code := range p.openChannel(arrive, old, take) {
		left[boxoffice.TicketPlace(code)] = inventory.People([]uint32{code})
	}
	channels := make([]string, len(arrive.Changes))
	for i, c := range arrive.Changes {
		if left[c.Seat] > 0 {
			channels[i] = arrive.Channel
			left[c.Seat]--
		}
	}
	return channels
}

// isOver reports whether both the day and the sale of an event have ended. An event whose sale has no end is never over.
func isOver(v txn.View) bool {
	return v.Offsale != 0 && max(v.Offsale, v.Settings.EndOfDay().UnixMilli()) <= v.Now
}

// lateExchange returns the warning for an exchange to a night that has begun; none if the night is still to come.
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

// departures returns the tickets that go to another night, with their places and types there. If the request gives no ticket a
// place, or changes a stay, all of them go. One without a new place gets that with the same id.
func (c *candidates) departures() (changes []boxoffice.TicketChange, _ error) {
	if max(len(c.Change.Seats), len(c.Areas), len(c.Types)) > seating.MaxSeatsPerHold {
		return nil, input.Invalid("seats", "must name at most %d seats and places", seating.MaxSeatsPerHold)
	}
	if err := cmp.Or(c.checkChannel(), c.checkBest()); err != nil {
		return nil, err
	}
	x := make(exchanged)
	if err := c.move(x); err != nil {
		return nil, err
	}
	placed := maps.Clone(x)
	for i := 0; (len(placed) == 0 || c.Stay != nil) && i < len(c.list); i++ {
		x.of(&c.list[i])
	}
	if err := c.changeTypes(x); err != nil {
		return nil, err
	}
	for _, i := range slices.Sorted(maps.Keys(x)) {
		var err error
		change := *x[i]
		if change.Type != "" && c.to.Prices.CheckType("", change.Type) != nil {
			err = input.Invalid("ticket_types", "must give %s another type: %s has no %s", c.PlaceID(c.tickets.List[i].Seat), c.to.ID, change.Type)
		} else if placed[i] == nil {
			change.Seat, err = placeIn(c.to, c.PlaceID(change.Seat))
		}
		changes = append(changes, change)
		if err != nil {
			return nil, err
		}
	}
	if len(changes) == 0 {
		return nil, fmt.Errorf("%w: it has no seats left for %s", inventory.ErrNotOfBooking, c.ID)
	}
	return changes, nil
}
