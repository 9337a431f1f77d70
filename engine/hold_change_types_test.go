package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
)

func TestChangePassesTicketTypesOn(t *testing.T) {
	t.Parallel()
	type tickets = []engine.TicketRequest
	inPit := func(name string, count int) tickets { return tickets{{Type: name, AreaID: "pit", Count: count}} }
	seats := func(ids ...string) *[]string { return new(append([]string{}, ids...)) }
	twoChildren := engine.HoldRequest{SeatIDs: *seats("A-1", "A-2"), Tickets: childSeats("A-1", "A-2")}
	oneChild := engine.HoldRequest{SeatIDs: *seats("A-1", "A-2"), Tickets: childSeats("A-2")}
	standing := engine.HoldRequest{Areas: pit(2), Tickets: inPit("child", 2)}
	mixed := engine.HoldRequest{Areas: pit(2), Tickets: inPit("child", 1)}
	for name, tt := range map[string]struct {
		held     engine.HoldRequest
		change   engine.HoldChange
		children int
		refused  string // the field, if the change is ambiguous
	}{
		"other seats":               {held: twoChildren, change: engine.HoldChange{SeatIDs: seats("A-3", "A-4")}, children: 2},
		"fewer other seats":         {held: twoChildren, change: engine.HoldChange{SeatIDs: seats("A-3")}, children: 1},
		"more other seats":          {held: twoChildren, change: engine.HoldChange{SeatIDs: seats("A-3", "A-4", "A-5")}, children: 2},
		"the best seats":            {held: oneChild, change: engine.HoldChange{SeatIDs: seats(), Best: &engine.BestRequest{Quantity: 2}}, children: 1},
		"the best at base price":    {held: oneChild, change: engine.HoldChange{SeatIDs: seats(), Best: &engine.BestRequest{Quantity: 2}, Tickets: tickets{{}}}},
		"the adult moves":           {held: oneChild, change: engine.HoldChange{SeatIDs: seats("A-2", "A-3")}, children: 1},
		"the child is named":        {held: oneChild, change: engine.HoldChange{SeatIDs: seats("A-3", "A-4"), Tickets: childSeats("A-3")}, children: 1},
		"a seat at base price":      {held: oneChild, change: engine.HoldChange{SeatIDs: seats("A-1", "A-3"), Tickets: tickets{{SeatID: "A-3"}}}},
		"from seats to an area":     {held: oneChild, change: engine.HoldChange{SeatIDs: seats(), Areas: new(pit(2))}, children: 1},
		"from an area to seats":     {held: standing, change: engine.HoldChange{SeatIDs: seats("A-1"), Areas: new(pit(1))}, children: 2},
		"a third place":             {held: standing, change: engine.HoldChange{Areas: new(pit(3))}, children: 2},
		"an area at base price":     {held: standing, change: engine.HoldChange{Areas: new(pit(2)), Tickets: inPit("", 0)}},
		"the child stays":           {held: mixed, change: engine.HoldChange{Areas: new(pit(1)), Tickets: inPit("child", 1)}, children: 1},
		"either leaves the area":    {held: mixed, change: engine.HoldChange{Areas: new(pit(1))}, refused: "areas[0].ticket_types"},
		"either gets the seat":      {held: oneChild, change: engine.HoldChange{SeatIDs: seats("A-3")}, refused: "seats"},
		"either gets the best seat": {held: oneChild, change: engine.HoldChange{SeatIDs: seats(), Best: &engine.BestRequest{Quantity: 1}}, refused: "best.ticket_types"},
		"either gets the circle":    {held: oneChild, change: engine.HoldChange{SeatIDs: seats("A-3", "B-1")}, refused: "seats"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e, _ := open(t, engine.Config{Groups: 1})
			tt.held.EventID = family(t, e, func(s *engine.EventSpec) { s.TicketTypes["child"]["circle"] = euros(1000) }).EventID
			tt.held.HolderID = "ann"
			tt.change.HoldID = claim(t, e, tt.held).HoldID
			h, err := e.ChangeHold(t.Context(), tt.change)
			if tt.refused != "" {
				wantInvalid(t, "the change", err, tt.refused)
				return
			}
			noError(t, err)
			if got := childrenIn(h); got != tt.children {
				t.Errorf("the hold has %d children, want %d: %s", got, tt.children, components(h.Price()))
			}
		})
	}
}

func childrenIn(h engine.Hold) (count int) {
	for _, place := range h.Price().Places {
		if place.TicketType == "child" {
			count++
		}
	}
	return count
}

func TestChangeOfASpanPassesTicketTypesOn(t *testing.T) {
	t.Parallel()
	n := openInn(t, 2, func(_ int, s *engine.EventSpec) {
		s.TicketTypes = map[string]map[string]engine.Money{"child": {"double": euros(40_00)}}
	})
	r := n.stay(0, 1, "101")
	r.Tickets = childSeats("101")
	h := must(n.ChangeHold(t.Context(), toSeats(claim(t, n.Engine, r), "102")))(t)
	n.same("in another room", h.Amount, euros(85_00))
	h = must(n.ChangeHold(t.Context(), engine.HoldChange{HoldID: h.HoldID, SeatIDs: &[]string{}, Best: &engine.BestRequest{Quantity: 1, Category: "double"}}))(t)
	n.same("in the best room", h.Amount, euros(85_00))
}

func childSeats(ids ...string) (tickets []engine.TicketRequest) {
	for _, id := range ids {
		tickets = append(tickets, engine.TicketRequest{SeatID: id, Type: "child"})
	}
	return tickets
}
