package bookings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

type candidate struct {
	boxoffice.Ticket
	number uint32 // its index in the booking's tickets, or the number of its resale listing
	used   bool   // it is checked in
	hasID  bool   // false for a resale listing that has no reference to its ticket
	picked bool   // no other item of the request may take it
	unused bool   // it was picked among an area's tickets because it is not checked in
}

// candidates are the tickets that a request can choose from, ordered by number.
type candidates struct {
	*planner
	list    []candidate
	missing error // for a ticket that is not in the list
}

func (p *planner) pick(cmd *boxoffice.ChangeTickets) (err error) {
	if p.Action == boxoffice.ActionExchange {
		cmd.Changes, err = p.valid().exchange()
		return err
	}

	c := p.valid()
	if p.Action == boxoffice.ActionTakeBack {
		c = p.listed()
	} else if len(c.list) == 0 {
		return fmt.Errorf("%w: it has no seats left", inventory.ErrNotOfBooking)
	}
	if err := c.pickNamed(); err != nil {
		return err
	}

	// An empty selection means all tickets.
	all := p.Selection.IsAll()
	for _, t := range c.list {
		switch {
		case !t.picked && !all:
		case p.Action == boxoffice.ActionTakeBack:
			cmd.Resales = append(cmd.Resales, t.number)
		default:
			cmd.Changes = append(cmd.Changes, boxoffice.TicketChange{Index: t.number, Unused: t.unused})
		}
	}
	return nil
}

func (p *planner) valid() *candidates {
	c := &candidates{planner: p, missing: inventory.ErrNotOfBooking}
	for i, t := range p.tickets.List {
		if !t.Ended {
			_, used := p.Office.CheckinOf(boxoffice.TicketRef{Event: p.No, Booking: p.Booking, Code: t.Key})
			c.list = append(c.list, candidate{Ticket: t, number: uint32(i), used: used, hasID: true})
		}
	}
	return c
}

func (p *planner) listed() *candidates {
	c := &candidates{planner: p, missing: boxoffice.ErrNotForResale}
	for _, r := range p.Office.Resales(p.No, p.Booking) {
		if r.Status == boxoffice.ResaleOpen {
			c.list = append(c.list, candidate{Code: r.Code, Seat: r.Seat, Type: r.Type, number: r.Number, hasID: r.Ticket != 0})
		}
	}
	return c
}

// pickNamed picks the tickets of the request, the most specific first, so that a count does not take a ticket that is named.
func (c *candidates) pickNamed() error {
	for _, id := range c.Selection.TicketIDs {
		t, err := c.byID(id)
		if err != nil {
			return err
		}
		if t.picked {
			return input.Invalid("ticket_ids", "has %s twice", id)
		}
		t.picked = true
	}
	for _, typed := range c.Selection.Types {
		typed.Type = strings.TrimSpace(typed.Type)
		typed.Count = cmp.Or(typed.Count, 1)
		area, err := areaIn(c.View, typed.AreaID)
		if err != nil {
			return err
		}
		if _, ok := c.take(area, typed.Count, &typed.Type); !ok {
			return fmt.Errorf("%w: %d × %s with %s", c.missing, typed.Count, typed.AreaID, typeText(typed.Type))
		}
	}
	for _, code := range c.Selection.Places {
		quantity := int(inventory.People([]uint32{code}))
		taken, ok := c.take(boxoffice.TicketPlace(code), quantity, nil)
		if _, _, inArea := inventory.SplitCode(code); !ok && inArea {
			return fmt.Errorf("%w: the request names %d of %s, and there are only %d", c.missing, quantity, c.PlaceID(code), len(taken))
		} else if !ok {
			return fmt.Errorf("%w: %s", c.missing, c.PlaceID(code))
		}
	}
	return nil
}

func typeText(name string) string {
	if name == "" {
		return "no ticket type"
	}
	return "the ticket type " + name
}

// take picks n more tickets for a place, of the type ofType unless that is nil. It prefers tickets that are not checked in, and
// among those the last.
func (c *candidates) take(place uint32, n int, ofType *string) (taken []*candidate, ok bool) {
	for _, evenIfUsed := range []bool{false, true} {
		for i := len(c.list) - 1; i >= 0 && len(taken) < n; i-- {
			t := &c.list[i]
			isSkipped := t.used && !evenIfUsed
			isAvailable := !t.picked && !isSkipped
			hasType := ofType == nil || t.Type == *ofType
			if t.Seat == place && isAvailable && hasType {
				t.unused = !evenIfUsed && t.InArea()
				t.picked = true
				taken = append(taken, t)
			}
		}
	}
	return taken, len(taken) == n
}

func (c *candidates) byID(id string) (*candidate, error) {
	raw, ok := publicid.ParseTicket(asIssued(id))
	isOfBooking := raw.Group == c.Group && raw.Event == c.No && raw.Booking == c.Booking
	if !ok || !isOfBooking || !raw.MadeWith(&c.Ciphers) {
		return nil, fmt.Errorf("%w: %s", inventory.ErrNotOfBooking, id)
	}
	if i := slices.IndexFunc(c.list, func(t candidate) bool { return t.hasID && t.Code == raw.Code }); i >= 0 {
		return &c.list[i], nil
	}
	if c.Action == boxoffice.ActionTakeBack {
		return nil, fmt.Errorf("%w: %s", c.missing, id)
	}
	return nil, fmt.Errorf("%w: %s", boxoffice.ErrTicketEnded, id)
}

func areaIn(v txn.View, id string) (uint32, error) {
	no, ok := v.Chart.FindArea(id)
	if !ok {
		return 0, v.UnknownArea(id)
	}
	return inventory.AreaCode(uint32(no), 1), nil
}

// ticketIDsFirst orders a map's keys so that an area's id does not take a ticket that is also named by its own id.
func ticketIDsFirst(m map[string]string) []string {
	var ticketIDs, others []string
	for _, id := range input.SortedKeys(m) {
		if isTicketID(id) {
			ticketIDs = append(ticketIDs, id)
		} else {
			others = append(others, id)
		}
	}
	return append(ticketIDs, others...)
}

func isTicketID(id string) bool {
	_, ok := publicid.ParseTicket(asIssued(id))
	return ok
}

// asIssued undoes what people do to a ticket's id when they type it.
func asIssued(id string) string { return strings.ToLower(strings.TrimSpace(id)) }
