//go:build slow

package highdemand

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// TestPlaybookHotel: a month of nights, each an event without a show time, spread over
// several groups. Guests read the rooms, ask for one at the versions that they read, and are
// told when somebody was quicker. Nobody ever has half a stay.
func TestPlaybookHotel(t *testing.T) {
	s := openStage(t, engine.Config{Groups: 4}, "grand", hotelChart())
	june := hotelNights(s, 30)

	// Six guests read the rooms at the same versions. All want room 801 from the 5th on, for two
	// to seven nights. The first who asks gets it. The others are told which nights have
	// changed, and get none of the other nights either.
	page := s.readMaps(june)
	six := s.letBuy(buyers{name: "six", count: 6, wants: func(i int) engine.HoldRequest { return stay(page, "801", 4, 2+i) }})
	six.checkServed(1, engine.ErrVersionConflict).checkRouted(engine.ModeOptimistic, "nights at once: ", "of attempts lost")
	for _, err := range six.refusals {
		var conflict *engine.VersionConflictError
		if !errors.As(err, &conflict) || len(conflict.Seats) != 1 || conflict.Seats[0].SeatID != "801" || conflict.Seats[0].Version == 0 {
			t.Errorf("a conflict must name the changed room and its version, but is %+v", err)
		}
	}
	s.closeBooks()

	// The refusals raise the heat, so the chance is lower on the floor of room 801.
	s.awaitHeat(june[4], 3)
	if top, garden := s.chance(june[4], "floor-8"), s.chance(june[4], "floor-1"); top >= garden {
		t.Errorf("the chance must be lower on the floor in demand, but is %.2f on floor 8 and %.2f on floor 1", top, garden)
	}

	// The season opens. Guests prefer the sea. A guest who is refused reads the rooms again, and
	// takes what is left. Most claims win, so the router stays with optimistic in spite of the heat.
	travellers := newTravellers(s, june, 240)
	season := s.letBuy(buyers{name: "guest", count: travellers.count, wants: travellers.first, again: travellers.again})
	season.checkRouted(engine.ModeOptimistic, "nights at once: ", "below 50 %")
	if len(season.holds) < travellers.count*2/3 {
		t.Errorf("%d of %d guests have a room", len(season.holds), travellers.count)
	}
	s.closeBooks()

	// Half of them pay. A night is booked if and only if its whole stay is.
	for _, h := range season.holds[:len(season.holds)/2] {
		b, err := s.engine.Book(s.ctx, engine.BookRequest{HoldID: h.HoldID, FencingTokens: tokens(h), PaymentMethod: "sandbox"})
		s.must("a stay is paid", err)
		if len(b.Items) != len(h.Items) {
			t.Errorf("a booking must have all nights of its stay, but has %d of %d", len(b.Items), len(h.Items))
		}
	}
	s.closeBooks()
}

// hotelChart returns a chart with 15 rooms on each of 8 floors: garden, city, and on top the sea.
func hotelChart() *chart.Chart {
	c := &chart.Chart{Name: "Grand Hotel", Categories: []chart.Category{{Name: "garden"}, {Name: "city"}, {Name: "sea"}}}
	for floor := 1; floor <= 8; floor++ {
		row := chart.Row{Name: "corridor"}
		for room := 1; room <= 15; room++ {
			id := fmt.Sprintf("%d%02d", floor, room)
			row.Seats = append(row.Seats, chart.Seat{SeatID: id, Number: id, Category: c.Categories[min(floor/3, 2)].Name})
		}
		c.Sections = append(c.Sections, chart.Section{Name: fmt.Sprintf("floor-%d", floor), Rows: []chart.Row{row}})
	}
	return c
}

func hotelNights(s *stage, n int) (nights []string) {
	for day := 1; day <= n; day++ {
		nights = append(nights, s.show(engine.EventSpec{
			VenueID: "grand-hotel", ChartID: "grand", EventDate: fmt.Sprintf("2027-06-%02d", day), Strategy: engine.ModeAuto,
		}))
	}
	return nights
}

// readMaps returns the rooms of all nights, as a guest's page has them.
func (s *stage) readMaps(nights []string) []*engine.SeatMap {
	maps := make([]*engine.SeatMap, len(nights))
	for i, id := range nights {
		m, err := s.engine.SeatMap(s.ctx, id, 0)
		if err != nil {
			s.t.Error(err)
		}
		maps[i] = m
	}
	return maps
}

// stay returns a request for a room at the versions that were read, from a night on.
func stay(page []*engine.SeatMap, room string, from, nights int) engine.HoldRequest {
	r := engine.HoldRequest{TTL: time.Hour}
	for _, m := range page[from : from+nights] {
		r.Items = append(r.Items, engine.ItemRequest{EventID: m.EventID, SeatIDs: []string{room}, IfVersion: &m.Version})
	}
	return r
}

func (s *stage) chance(event, section string) float64 {
	r, err := s.engine.Heat(s.ctx, event, 0)
	s.must("heat", err)
	for _, x := range r.Sections {
		if x.Section == section {
			return x.Chance
		}
	}
	s.t.Fatalf("no section %s", section)
	return 0
}

// travellers are the buyers of a season. Each has dates in mind, and prefers the sea.
type travellers struct {
	s      *stage
	nights []string
	count  int
	dice   []*rand.Rand // one for each guest
}

func newTravellers(s *stage, nights []string, n int) *travellers {
	g := &travellers{s: s, nights: nights, count: n}
	for i := range n {
		g.dice = append(g.dice, rand.New(rand.NewPCG(uint64(i), 6)))
	}
	return g
}

func (g *travellers) first(i int) engine.HoldRequest {
	r, _ := g.look(i)
	return r
}

// again reads the rooms again, and gives up after ten attempts.
func (g *travellers) again(i, try int, _ error) (engine.HoldRequest, bool) {
	if try == 10 {
		return engine.HoldRequest{}, false
	}
	return g.look(i)
}

// look reads the rooms, and picks one that is free on all nights of a stay of two to nine.
// If there is none, the guest tries other dates.
func (g *travellers) look(i int) (engine.HoldRequest, bool) {
	dice := g.dice[i]
	page := g.s.readMaps(g.nights)
	for range 50 {
		nights := 2 + dice.IntN(8)
		from := dice.IntN(len(g.nights) - nights + 1)
		if rooms := g.free(page[from : from+nights]); len(rooms) > 0 {
			return stay(page, rooms[dice.IntN(len(rooms))], from, nights), true
		}
	}
	return stay(page, "101", 0, 2), false
}

// free returns the rooms that are free on all of the nights: only those at the sea, if there are ten or more.
func (g *travellers) free(page []*engine.SeatMap) (rooms []string) {
	var sea []string
	for i := range g.s.house.Len() {
		vacant := true
		for _, m := range page {
			vacant = vacant && m.Status(i) == engine.SeatAvailable
		}
		switch {
		case vacant && g.s.house.Category(uint32(i)) == "sea":
			sea = append(sea, g.s.house.ID(uint32(i)))
		case vacant:
			rooms = append(rooms, g.s.house.ID(uint32(i)))
		}
	}
	if len(sea) >= 10 {
		return sea
	}
	return append(rooms, sea...)
}
