package bookings

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// plannedIssueStep is how far a ticket's serial number advances in a planner's prediction.
const plannedIssueStep boxoffice.IssueStep = 1

// exchanged is keyed by the ticket's index.
type exchanged map[uint32]*boxoffice.TicketChange

// of returns a ticket's change, which it adds with the current values if there is none yet.
func (x exchanged) of(t *candidate) *boxoffice.TicketChange {
	if x[t.number] == nil {
		x[t.number] = &boxoffice.TicketChange{Index: t.number, Seat: t.Seat, Type: t.Type, Amount: t.Amount, Off: t.Off}
	}
	x[t.number].Unused = t.unused
	return x[t.number]
}

// exchange returns the requested places and types, still with the old amounts.
func (c *candidates) exchange() (changes []boxoffice.TicketChange, err error) {
	if err := cmp.Or(c.checkChannel(), c.checkBest()); err != nil {
		return nil, err
	}
	namesNothing := len(c.Change.Seats)+len(c.Areas)+len(c.Types)+len(c.BestFor) == 0
	namesTooMany := max(len(c.Change.Seats), len(c.Areas), len(c.Types)) > seating.MaxSeatsPerHold
	if namesNothing || namesTooMany {
		return nil, input.Invalid("seats", "must name 1 to %d seats and places, unless ticket_types does", seating.MaxSeatsPerHold)
	}

	byTicket := make(exchanged)
	if err := c.move(byTicket); err != nil {
		return nil, err
	}
	if err := c.changeTypes(byTicket); err != nil {
		return nil, err
	}
	for _, i := range slices.Sorted(maps.Keys(byTicket)) {
		changes = append(changes, *byTicket[i])
	}

	after := c.tickets.List.Exchange(changes, plannedIssueStep)
	switch same := slices.Equal(after, c.tickets.List); {
	case same && len(c.Types) > 0:
		return nil, input.Refused(invalid.NothingChanges, "ticket_types", "would leave the tickets with the types that they have")
	case same:
		return nil, input.Refused(invalid.NothingChanges, "seats", "would leave the booking with the seats that it has")
	}
	return changes, c.checkDistinct(after)
}

func (p *planner) checkDistinct(tickets boxoffice.TicketList) error {
	seats := tickets.Seats()
	for i := 1; i < len(seats); i++ {
		if seats[i] == seats[i-1] {
			return input.Refused(invalid.SeatTwice, "seats", "would give the booking seat %s twice", p.PlaceID(seats[i]))
		}
	}
	return nil
}

func (c *candidates) move(byTicket exchanged) error {
	for _, step := range []func(exchanged) error{c.moveSeats, c.moveAreas, c.moveToBest} {
		if err := step(byTicket); err != nil {
			return err
		}
	}
	return nil
}

func (c *candidates) moveSeats(byTicket exchanged) error {
	for _, from := range ticketIDsFirst(c.Change.Seats) {
		to, err := placeIn(c.to, c.Change.Seats[from])
		if err != nil {
			return err
		}
		t, err := c.one(from)
		if err != nil {
			return err
		}
		byTicket.of(t).Seat = to
	}
	return nil
}

func (c *candidates) one(id string) (*candidate, error) {
	if isTicketID(id) {
		t, err := c.byID(id)
		if err == nil {
			t.picked = true
		}
		return t, err
	}
	place, err := placeIn(c.View, id)
	if err != nil {
		return nil, err
	}
	taken, ok := c.take(place, 1, nil)
	if !ok {
		return nil, fmt.Errorf("%w: %s", c.missing, id)
	}
	return taken[0], nil
}

func (c *candidates) moveAreas(byTicket exchanged) error {
	for i, a := range c.Areas {
		from, errFrom := areaIn(c.View, a.AreaID)
		to, errTo := areaIn(c.to, a.ToAreaID)
		if err := cmp.Or(errFrom, errTo); err != nil {
			return err
		}
		if a.Quantity < 1 || a.Quantity > seating.MaxSeatsPerHold {
			return input.Invalid(fmt.Sprintf("areas[%d].quantity", i), "%d is not between 1 and %d", a.Quantity, seating.MaxSeatsPerHold)
		}
		taken, ok := c.take(from, a.Quantity, nil)
		if !ok {
			return fmt.Errorf("%w: %s", c.missing, a.AreaID)
		}
		for _, t := range taken {
			byTicket.of(t).Seat = to
		}
	}
	return nil
}

func (r *Change) checkBest() error {
	switch {
	case r.Best == nil && len(r.BestFor) > 0:
		return input.Invalid("best", "is required with best_for")
	case r.Best != nil && int(r.Best.Quantity) != len(r.BestFor):
		return input.Invalid("best_for", "names %d tickets, but best.quantity is %d", len(r.BestFor), r.Best.Quantity)
	}
	return nil
}

func (c *candidates) moveToBest(byTicket exchanged) error {
	if c.Best == nil {
		return nil
	}

	// The search must avoid the seats that the booking has up for resale, or that the request gives to other tickets.
	var from []uint32
	named := c.Office.ListedSeatsIn(c.to.No, c.No, c.Booking)
	for _, change := range byTicket {
		named = append(named, change.Seat)
	}
	slices.Sort(named)
	var moving []*boxoffice.TicketChange
	for _, id := range c.BestFor {
		t, err := c.one(id)
		if err != nil {
			return err
		}
		if byTicket[t.number] != nil {
			return input.Invalid("best_for", "has %s, which the request moves already", id)
		}
		moving = append(moving, byTicket.of(t))
		from = append(from, t.Seat)
	}

	ev := c.to.Inventory()
	const (
		afterAllPresales = math.MaxInt64 // the times of presales do not bind staff
		byChannelLine    = false
	)
	channelKey := ev.KeyFor(&inventory.Item{Best: c.Best}, c.channelsFor(from))
	reach, _ := ev.ReachOf(afterAllPresales, channelKey, byChannelLine)
	seats, err := ev.BestForChange(c.Best, reach, nil, named)
	for i, seat := range seats {
		moving[i].Seat = seat
	}
	return err
}

// changeTypes applies Change.Types. An empty name removes the type.
func (c *candidates) changeTypes(byTicket exchanged) error {
	offered := c.to.Prices.Settings
	if c.Buyer {
		offered = c.to.Prices.ForBuyers
	}
	for _, id := range ticketIDsFirst(c.Types) {
		field := "ticket_types." + id
		name := strings.TrimSpace(c.Types[id])
		if p, unknown := errors.AsType[*pricing.Problem](offered.CheckType(field, name)); unknown && name != "" {
			return input.Invalid(field, "%s", p.What)
		}
		t, err := c.toRetype(field, id)
		if err != nil {
			return err
		}
		byTicket.of(t).Type = name
	}
	return nil
}

// toRetype finds a ticket without picking it, because the same request may also move it.
func (c *candidates) toRetype(field, id string) (*candidate, error) {
	if isTicketID(id) {
		return c.byID(id)
	}
	place, err := placeIn(c.View, id)
	if err != nil {
		return nil, err
	}
	switch i := slices.IndexFunc(c.list, func(t candidate) bool { return t.Seat == place }); {
	case i < 0:
		return nil, fmt.Errorf("%w: %s", c.missing, id)
	case c.list[i].InArea():
		return nil, input.Invalid(field, "is an area: name one of its tickets by its ticket_id")
	default:
		return &c.list[i], nil
	}
}

func placeIn(v txn.View, id string) (uint32, error) {
	if seat, ok := v.Chart.Find(id); ok {
		return seat, nil
	}
	if area, ok := v.Chart.FindArea(id); ok {
		return inventory.AreaCode(uint32(area), 1), nil
	}
	return 0, &invalid.UnknownSeatError{SeatIDs: []string{id}}
}
