package units

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/proptest/internal/property"
)

const (
	day         = 24 * time.Hour
	nightsAhead = 5
)

var areas = []string{"double", "suite"}

// charts has the units of each chart by area. An area has a place for each unit.
var charts = map[string]map[string][]string{
	"inn":     {"double": {"101", "102", "103"}, "suite": {"201", "202"}},
	"smaller": {"double": {"101", "103"}, "suite": {"201", "202"}},
	"renamed": {"double": {"101", "102", "A3"}, "suite": {"201", "202"}},
	"rebuilt": {"double": {"102", "103"}, "suite": {"101", "201", "202"}},
}

type hotel struct {
	property.Dice
	*engine.Engine
	t     *testing.T
	ctx   context.Context
	dir   string
	clock *enginetest.Clock

	nights          []*night
	stays           []*stay
	calendarChanged bool
	keys            int
	seen            property.Tally
}

func TestUnitsFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once(
		"any room", "any room in a full house", "any room in a changed calendar", "several rooms", "after midnight", "unit kept by an extension",
		"unit lost with its night", "unit lost on a night that stays", "assign: not_current_night", "assign: unit_unavailable", "assign: bad_request",
		"shift: ", "cancel nights: ", "change type: ", "resell: ", "adjust: ", "adjust: too_few_units", "delete: ", "postpone: ",
		"change chart: ", "change chart: unit_unavailable",
	)
	property.Seeds(t, 2, 30, reach, func(d property.Dice) (property.Tally, error) {
		h := &hotel{Dice: d, t: t, ctx: t.Context(), dir: t.TempDir(), seen: property.Tally{}}
		h.clock = enginetest.NewClock(time.Date(2030, 5, 1, 15, 0, 0, 0, time.UTC))
		h.open()
		for id, units := range charts {
			c := &chart.Chart{Categories: []chart.Category{{Name: "room"}}}
			for _, area := range areas {
				c.Areas = append(c.Areas, chart.Area{AreaID: area, Category: "room", Capacity: len(units[area]), Units: units[area]})
			}
			if _, _, err := h.PutChart(h.ctx, id, c); err != nil {
				return nil, err
			}
		}
		if err := h.addNights(); err != nil {
			return nil, err
		}
		return h.seen, property.Play(120, property.Stepper(h), h.Thaw)
	})
}

func (h *hotel) open() {
	h.Engine = enginetest.OpenOnDisk(h.t, enginetest.WithConfig(engine.Config{Dir: h.dir, Groups: 1, ArchiveAfter: time.Second, Clock: h.clock}))
}

// Thaw ends a run.
func (h *hotel) Thaw() error { return h.Close() }

func (h *hotel) Actions() map[string]func() error {
	actions := map[string]func() error{
		"sell": h.sell, "sell too": h.sell, "sell again": h.sell, "time passes": h.wait, "time passes too": h.wait, "restart": h.restart,
		"adjust": h.adjust, "change chart": h.changeChart, "change the calendar": h.changeCalendar,
	}
	for name, step := range map[string]func(*stay) error{
		"any room": h.assignAny, "any room too": h.assignAny, "any room again": h.assignAny, "any room once more": h.assignAny,
		"name rooms": h.assignNamed, "name rooms too": h.assignNamed, "extend": h.extend, "shift": h.shift,
		"cancel": h.cancel, "cancel nights": h.cancelNights, "change type": h.changeType, "resell": h.resell,
	} {
		actions[name] = func() error {
			if len(h.stays) == 0 {
				return nil
			}
			return step(h.pickStay())
		}
	}
	return actions
}

// pickStay prefers a stay that is in the house.
func (h *hotel) pickStay() (s *stay) {
	for range 4 {
		s = property.Pick(h, h.stays...)
		if len(s.places[h.nights[h.current()].id]) > 0 {
			break
		}
	}
	return s
}

// pickNight returns last night, tonight or one of the next two.
func (h *hotel) pickNight() *night { return h.nights[max(h.current()-1+h.Roll(4), 0)] }

// outcome counts a result, and returns the error unless it is a rejection.
func (h *hotel) outcome(step string, err error) error {
	enginetest.Drain(h.t, h.Engine)
	h.seen[step+": "+engine.Code(err)]++
	if engine.Code(err) == "internal" || engine.Retryable(err) {
		return err
	}
	return nil
}

// changed checks a stay after a step that can only take units from it.
func (h *hotel) changed(s *stay, step string, err error) error {
	return errors.Join(h.outcome(step, err), h.update(s, func(int) origin { return kept }))
}

// addNights keeps some nights ahead on sale. Their sales end at midnight, or at 06:00.
func (h *hotel) addNights() error {
	for h.current() < 0 || len(h.nights)-h.current() < nightsAhead {
		date := h.clock.Now().Truncate(day)
		if len(h.nights) > 0 {
			date = h.nights[len(h.nights)-1].date.Add(day)
		}
		n := &night{date: date, ends: date.Add(28 * time.Hour), chart: "inn"}
		spec := engine.EventSpec{
			VenueID: "inn", Series: "inn", ChartID: n.chart, EventDate: date.Format(time.DateOnly),
			Prices: map[string]engine.Money{"room": {Amount: 100_00, Currency: "EUR"}},
		}
		if property.OneIn(h, 2) {
			n.ends = date.Add(30 * time.Hour)
			spec.OffsaleAt = new(n.ends)
		}
		created, err := h.CreateEvent(h.ctx, spec)
		if err != nil {
			return err
		}
		n.id = created.EventID
		h.nights = append(h.nights, n)
	}
	return nil
}

func (h *hotel) wait() error {
	h.clock.Advance(time.Duration(1+h.Roll(16)) * time.Hour)
	enginetest.Drain(h.t, h.Engine)
	return h.addNights()
}

func (h *hotel) restart() error {
	if !property.OneIn(h, 3) {
		return nil
	}
	if err := errors.Join(enginetest.Snapshot(h.Engine), h.Close()); err != nil {
		return err
	}
	h.open()
	return nil
}

func (h *hotel) sell() error {
	first := h.current() + h.Roll(2)
	r := engine.HoldRequest{EventID: h.nights[first].id, Through: h.nights[first+h.Roll(3)].id, HolderID: "ada"}
	r.Areas = property.Pick(h,
		[]engine.AreaRequest{{AreaID: "double", Quantity: 1}}, []engine.AreaRequest{{AreaID: "suite", Quantity: 1}},
		[]engine.AreaRequest{{AreaID: "double", Quantity: 1 + h.Roll(2)}}, []engine.AreaRequest{{AreaID: "double", Quantity: 1}, {AreaID: "suite", Quantity: 1}},
	)
	if r.Through == r.EventID && property.OneIn(h, 2) {
		r.Through = ""
	}
	hold, err := h.Hold(h.ctx, r)
	if err != nil {
		return h.outcome("sell", err)
	}
	b, err := h.Book(h.ctx, engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"})
	if err != nil {
		return err
	}
	h.stays = append(h.stays, stayOf(b))
	return h.outcome("sell", nil)
}

// assign makes a request that must have the error code want. If it succeeds, it is retried, and the stay must have that many units tonight.
func (h *hotel) assign(s *stay, r engine.AssignRequest, want string, count int) error {
	h.keys++
	r.BookingID = s.id
	r.IdempotencyKey = fmt.Sprint(h.keys)
	tonight := h.current()
	id := h.nights[tonight].id
	first, err := h.Assign(h.ctx, r)

	// Named units of a stay that has not begun are checked against its first night.
	isAbsent := len(s.places[id]) == 0
	code := engine.Code(err)
	switch {
	case isAbsent && (code == "not_current_night" || code == "bad_request" && len(r.Units)+len(r.Exclude) > 0):
		return h.changed(s, "assign", err)
	case isAbsent || code != want:
		return fmt.Errorf("%+v of %+v on %s: %v, and the model says %q", r, s, id, err, want)
	case err != nil:
		return h.changed(s, "assign", err)
	}

	if again, err := h.Assign(h.ctx, r); err != nil || fmt.Sprint(again.Units) != fmt.Sprint(first.Units) {
		return fmt.Errorf("%+v gives %v, and its retry %v, %v", r, first.Units, again.Units, err)
	}
	got := stayOf(first).units[id]
	has := func(unit string) bool { return slices.Contains(got, unit) }
	lacks := func(unit string) bool { return !has(unit) }
	if len(got) != count || slices.ContainsFunc(r.Units, lacks) || slices.ContainsFunc(r.Exclude, has) {
		return fmt.Errorf("%+v gives %v on %s, for %d places", r, got, id, count)
	}
	return h.update(s, func(i int) origin {
		switch {
		case i == tonight:
			return assigned
		case i > tonight:
			return passedOn
		}
		return kept
	})
}

func (h *hotel) assignAny(s *stay) error {
	tonight := h.nights[h.current()]
	var r engine.AssignRequest
	if property.OneIn(h, 4) {
		r.Exclude = []string{property.Pick(h, charts[tonight.chart]["double"]...)}
	}

	// Without exclusions the model does not count: the request must succeed.
	want := ""
	count := 0
	for area, places := range s.places[tonight.id] {
		count += places
		free := slices.DeleteFunc(slices.Clone(charts[tonight.chart][area]), func(unit string) bool {
			return h.isTaken(tonight, unit, s.id) || slices.Contains(r.Exclude, unit)
		})
		if r.Exclude != nil && len(free) < places {
			want = "unit_unavailable"
		}
		h.note("any room in a full house", len(free) == places)
	}
	had := s.units[tonight.id]
	if err := h.assign(s, r, want, count); err != nil || count == 0 || want != "" {
		return err
	}
	if slices.ContainsFunc(had, func(unit string) bool { return !slices.Contains(slices.Concat(s.units[tonight.id], r.Exclude), unit) }) {
		return fmt.Errorf("%s had %v, and %+v has moved it to %v", s.id, had, r, s.units[tonight.id])
	}
	h.note("any room", true)
	h.note("several rooms", count > 1)
	h.note("after midnight", h.clock.Now().After(tonight.date.Add(day)))
	h.note("any room in a changed calendar", h.calendarChanged)
	return nil
}

func (h *hotel) note(what string, happened bool) {
	if happened {
		h.seen[what]++
	}
}

// assignNamed names up to two units. None takes the assignment back.
func (h *hotel) assignNamed(s *stay) error {
	tonight := h.nights[h.current()]
	var r engine.AssignRequest
	want := ""
	left := map[string]int{}
	maps.Copy(left, s.places[tonight.id])
	for range property.Pick(h, 0, 1, 1, 1, 2) {
		unit := property.Pick(h, "101", "102", "103", "201", "202")
		left[tonight.areaOf(unit)]--
		switch {
		case left[tonight.areaOf(unit)] < 0, slices.Contains(r.Units, unit):
			want = "bad_request"
		case want == "" && h.isTaken(tonight, unit, s.id):
			want = "unit_unavailable"
		}
		r.Units = append(r.Units, unit)
	}
	r.Unassign = r.Units == nil
	return h.assign(s, r, want, len(r.Units))
}

func (h *hotel) extend(s *stay) error {
	return h.moveStay(s, "extend", "", h.current()+h.Roll(nightsAhead))
}

func (h *hotel) shift(s *stay) error {
	first := h.current() + h.Roll(3)
	return h.moveStay(s, "shift", h.nights[first].id, first+h.Roll(2))
}

// moveStay gives a stay other ends. An added night gets the units of the night before it, unless that is outside of the new span.
func (h *hotel) moveStay(s *stay, step, firstID string, last int) error {
	had := s.places
	_, err := h.MoveBooking(h.ctx, engine.MoveRequest{BookingID: s.id, EventID: firstID, Through: h.nights[last].id, PaymentMethod: "sandbox"})
	if err != nil {
		return h.changed(s, step, err)
	}
	failure := errors.Join(h.outcome(step, nil), h.update(s, func(i int) origin {
		if id := h.nights[i].id; had[id] == nil && id != firstID {
			return passedOn
		}
		return kept
	}))
	h.note("unit kept by an extension", had[h.nights[last].id] == nil && len(s.units[h.nights[last].id]) > 0)
	return failure
}

func (h *hotel) cancel(s *stay) error {
	_, err := h.CancelBooking(h.ctx, engine.CancelRequest{BookingID: s.id})
	return h.changed(s, "cancel", err)
}

// cancelNights cancels a night, or one room of it.
func (h *hotel) cancelNights(s *stay) error {
	h.keys++
	r := engine.CancelRequest{BookingID: s.id, EventIDs: []string{h.pickNight().id}, IdempotencyKey: fmt.Sprint(h.keys)}
	if property.OneIn(h, 2) {
		r.Areas = []engine.AreaRequest{{AreaID: "double", Quantity: 1}}
	}
	_, err := h.CancelBooking(h.ctx, r)
	return h.changed(s, "cancel nights", err)
}

func (h *hotel) changeType(s *stay) error {
	from := h.Roll(2)
	move := engine.AreaMove{AreaID: areas[from], ToAreaID: areas[1-from], Quantity: 1}
	h.keys++
	r := engine.MoveRequest{BookingID: s.id, EventIDs: []string{h.pickNight().id}, Areas: []engine.AreaMove{move}, IdempotencyKey: fmt.Sprint(h.keys)}
	_, err := h.MoveBooking(h.ctx, r)
	return h.changed(s, "change type", err)
}

// resell lists a night for resale, and takes it back at once, so that nobody's purchase changes the stay later.
func (h *hotel) resell(s *stay) error {
	r := engine.ResaleRequest{BookingID: s.id, EventIDs: []string{h.pickNight().id}}
	_, err := h.GiveBack(h.ctx, r)
	if failure := h.changed(s, "resell", err); failure != nil || err != nil {
		return failure
	}
	_, err = h.TakeBack(h.ctx, r)
	return h.changed(s, "take back", err)
}

func (h *hotel) adjust() error {
	h.keys++
	first := h.current() + h.Roll(2)
	_, err := h.Stock(h.nights[first].id).Apply(h.ctx, engine.Adjustment{
		IdempotencyKey: fmt.Sprint(h.keys), Through: h.nights[first+h.Roll(2)].id,
		Counts: engine.Counts{property.Pick(h, areas...): property.Pick(h, -1, 1)},
	})
	return h.outcome("adjust", err)
}

// changeChart may not take a unit from a night that is not over.
func (h *hotel) changeChart() error {
	n := h.pickNight()
	next := night{chart: property.Pick(h, slices.Sorted(maps.Keys(charts))...)}
	_, err := h.ChangeChart(h.ctx, engine.ChartChange{EventID: n.id, ChartID: next.chart})
	if err != nil {
		return h.outcome("change chart", err)
	}
	for _, s := range h.stays {
		isMoved := func(unit string) bool { return n.areaOf(unit) != next.areaOf(unit) }
		if !h.calendarChanged && h.clock.Now().Before(n.ends) && slices.ContainsFunc(s.units[n.id], isMoved) {
			return fmt.Errorf("%s has moved to the chart %s, although %s has %v", n.id, next.chart, s.id, s.units[n.id])
		}
	}
	n.chart = next.chart
	for _, s := range h.stays {
		if err := h.update(s, func(int) origin { return kept }); err != nil {
			return err
		}
	}
	return h.outcome("change chart", nil)
}

// changeCalendar deletes a night, postpones the last one, or lets a night last until noon, which can make last night current again.
func (h *hotel) changeCalendar() error {
	n := h.pickNight()
	next := *n
	step := "prolong"
	switch h.Roll(8) {
	case 0, 1, 2:
		n = h.nights[len(h.nights)-2]
		err := h.DeleteEvent(h.ctx, engine.EventDeletion{EventID: n.id})
		if err == nil {
			h.nights = slices.DeleteFunc(h.nights, func(other *night) bool { return other == n })
		}
		return errors.Join(h.outcome("delete", err), h.addNights())
	case 3:
		step = "postpone"
		n = h.nights[len(h.nights)-1]
		next = *n
		next.date = n.date.Add(day)
		next.ends = n.ends.Add(day)
	case 4:
		next.ends = n.date.Add(36 * time.Hour)
	default:
		return nil
	}
	_, err := h.ChangeEvent(h.ctx, engine.EventChange{EventID: n.id, Change: func(spec *engine.EventSpec) error {
		spec.EventDate = next.date.Format(time.DateOnly)
		spec.OffsaleAt = &next.ends
		return nil
	}})
	if err == nil {
		*n = next
		h.calendarChanged = h.calendarChanged || slices.ContainsFunc(h.stays, func(s *stay) bool { return len(s.units[n.id]) > 0 || step == "prolong" })
	}
	return h.outcome(step, err)
}
