package units

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// night is what the model knows of an event.
type night struct {
	id    string
	date  time.Time
	ends  time.Time
	chart string // a key of charts
}

func (n *night) areaOf(unit string) string {
	for area, units := range charts[n.chart] {
		if slices.Contains(units, unit) {
			return area
		}
	}
	return ""
}

// stay is a booking as it was last read. The keys of its maps are event ids.
type stay struct {
	id     string
	places map[string]map[string]int // by area
	units  map[string][]string
}

func stayOf(b engine.Booking) *stay {
	s := &stay{id: b.BookingID, places: map[string]map[string]int{}, units: map[string][]string{}}
	for _, ticket := range b.Tickets {
		if s.places[ticket.EventID] == nil {
			s.places[ticket.EventID] = map[string]int{}
		}
		s.places[ticket.EventID][ticket.AreaID]++
	}
	for _, u := range b.Units {
		for _, id := range u.EventIDs {
			s.units[id] = append(s.units[id], u.Unit)
		}
	}
	return s
}

// current returns the index of the first night that is not over.
func (h *hotel) current() int {
	return slices.IndexFunc(h.nights, func(n *night) bool { return h.clock.Now().Before(n.ends) })
}

// isTaken reports whether a stay other than the one with this id has a unit on a night.
func (h *hotel) isTaken(n *night, unit, id string) bool {
	return slices.ContainsFunc(h.stays, func(other *stay) bool { return other.id != id && slices.Contains(other.units[n.id], unit) })
}

// origin says where the units of one night of a stay come from in a step.
type origin int

const (
	kept     origin = iota // it had them
	passedOn               // it has them on the night before
	assigned               // the step has checked them
)

// update reads a stay after a step, and checks that each night has as many of the units that it may have as it has places for.
func (h *hotel) update(s *stay, originOf func(i int) origin) error {
	b, err := h.BookingByID(h.ctx, s.id)
	if err != nil {
		return err
	}
	was := *s
	*s = *stayOf(b)
	var before []string
	for i, n := range h.nights {
		from := originOf(i)
		possible := was.units[n.id]
		switch from {
		case passedOn:
			possible = before
		case assigned:
			possible = s.units[n.id]
		}
		possible = slices.DeleteFunc(slices.Clone(possible), func(unit string) bool {
			hasLeft := i > h.current() && !slices.Contains(before, unit)
			return hasLeft || n.areaOf(unit) == "" || h.isTaken(n, unit, s.id)
		})
		if !h.calendarChanged && !s.fills(n, possible) {
			return fmt.Errorf("on %s, %s has the places %v and the units %v; it had %v, and may have %v", n.id, s.id, s.places[n.id], s.units[n.id], was.units[n.id], possible)
		}
		h.noteChange(from, was.units[n.id], s.units[n.id], len(s.places[n.id]) > 0)
		before = s.units[n.id]
	}
	return nil
}

// fills reports whether the stay's units on a night are among the possible ones, and as many of these as it has places for.
func (s *stay) fills(n *night, possible []string) bool {
	want := map[string]int{}
	for _, unit := range possible {
		area := n.areaOf(unit)
		want[area] = min(want[area]+1, s.places[n.id][area])
	}
	for _, unit := range s.units[n.id] {
		if !slices.Contains(possible, unit) {
			return false
		}
		want[n.areaOf(unit)]--
	}
	return isAllZero(want)
}

func isAllZero[K comparable](counts map[K]int) bool {
	return !slices.ContainsFunc(slices.Collect(maps.Values(counts)), func(n int) bool { return n != 0 })
}

func (h *hotel) noteChange(from origin, had, has []string, hasPlaces bool) {
	switch {
	case from == kept && len(has) < len(had) && !hasPlaces:
		h.seen["unit lost with its night"]++
	case from == kept && len(has) < len(had):
		h.seen["unit lost on a night that stays"]++
	}
}

// Verify checks that each night's list shows what the stays were last seen to have, and that no two of them share a unit.
func (h *hotel) Verify() error {
	type stayInArea struct{ id, area string }
	for _, n := range h.nights {
		want := map[string]string{}
		unassigned := map[stayInArea]int{}
		for _, s := range h.stays {
			for area, places := range s.places[n.id] {
				unassigned[stayInArea{s.id, area}] = places
			}
			for _, unit := range s.units[n.id] {
				if want[unit] != "" {
					return fmt.Errorf("on %s, both %s and %s have %s", n.id, want[unit], s.id, unit)
				}
				want[unit] = s.id
				unassigned[stayInArea{s.id, n.areaOf(unit)}]--
			}
		}

		list, err := h.Spans().Units(h.ctx, n.id)
		if err != nil {
			return err
		}
		for _, u := range list.Unassigned {
			unassigned[stayInArea{u.BookingID, u.AreaID}] -= u.Quantity
		}
		isWrong := func(u engine.Unit) bool { return u.BookingID != want[u.Unit] || u.AreaID != n.areaOf(u.Unit) }
		if slices.ContainsFunc(list.Units, isWrong) || !isAllZero(unassigned) || !list.EndsAt.Equal(n.ends) {
			return fmt.Errorf("the list is %+v, but the stays have %v until %v, and these places are unexplained: %v", list, want, n.ends, unassigned)
		}
	}
	return enginetest.Check(h.Engine)
}
