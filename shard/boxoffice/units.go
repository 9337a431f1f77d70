package boxoffice

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// A unit, such as a hotel room, is a label on one night of a booking. Counts alone decide every sale. After each command, on each night:
//
//  1. A unit has at most one booking.
//  2. A booking has no more units of an area than places in it.
//  3. An area with units has no more places than units.
//
// So a place without a unit always finds a free one on its night, whatever has happened to the other nights.
//
// That the unit is also free for the rest of the stay follows from a fourth rule: a booking has a unit on a night after the current
// one only if it has the unit on the night before. Assign begins with the current night, and a unit that is lost on a night is lost on
// all later ones. This rule depends on the calendar, which staff can change, so nothing relies on it: a unit is passed on from night
// to night only for as long as it is free.

// UnitNight is a night of a series, with the time in unix ms at which it is over. The state machine knows no calendar.
type UnitNight struct {
	Event uint32
	Ends  int64
}

func (n *UnitNight) list(f *fields.Fields) {
	f.U32(&n.Event)
	f.I64(&n.Ends)
}

func listUnitNights(f *fields.Fields, nights *[]UnitNight) {
	fields.List(f, nights, shard.MaxItems, func(f *fields.Fields, n *UnitNight) { n.list(f) })
}

func listUnits(f *fields.Fields, units *[]string) {
	fields.List(f, units, seating.MaxSeatsPerHold, func(f *fields.Fields, name *string) { f.Text(name, seating.MaxUnitLen) })
}

// Assignment lists the units that a booking record has, until a later Assignment replaces it.
type Assignment struct {
	Booking uint32
	Units   []string // a record that loses places keeps the first ones
	Ends    int64    // as in UnitNight; ascends over the nights of a booking
	At      int64    // unix ms; only set on the first night of an Assign
}

// Fields implements [fields.Value].
func (r *Assignment) Fields(f *fields.Fields) {
	f.U32(&r.Booking)
	listUnits(f, &r.Units)
	f.I64(&r.Ends)
	f.I64(&r.At)
}

func (*Assignment) keptUntil() int64 { return never }

// assignments only ever adds records. The maps are nil while there is none.
type assignments struct {
	ledger[Assignment]
	byBooking map[uint32][]Assignment
	byUnit    map[string]uint32 // the booking record that has the unit now
}

func (t *assignments) init() { t.ledger = newLedger(frameAssignments, t.index, nil) }

func (t *assignments) index(_ uint32, r *Assignment) {
	if t.byBooking == nil {
		t.byBooking = make(map[uint32][]Assignment)
		t.byUnit = make(map[string]uint32)
	}
	for _, unit := range t.of(r.Booking).Units {
		delete(t.byUnit, unit)
	}
	for _, unit := range r.Units {
		t.byUnit[unit] = r.Booking
	}
	t.byBooking[r.Booking] = append(t.byBooking[r.Booking], *r)
}

func (t *assignments) of(booking uint32) (latest Assignment) {
	if all := t.byBooking[booking]; len(all) > 0 {
		latest = all[len(all)-1]
	}
	return latest
}

func (t *assignments) isFreeFor(booking uint32, unit string) bool {
	return t.byUnit[unit] == 0 || t.byUnit[unit] == booking
}

func (t *assignments) check(e *inventory.Event) error {
	for booking := range t.byBooking {
		units := t.of(booking).Units
		isOthers := func(unit string) bool { return t.byUnit[unit] != booking }
		if !hasBooking(e, booking) || slices.ContainsFunc(units, isOthers) || len(fittingUnits(e, booking, units)) < len(units) {
			return fmt.Errorf("booking %d shares one of the units %q, or has no place for it", booking, units)
		}
	}
	for _, unit := range e.Plan().Units() {
		if places := e.Area(int(unit.Area)).Capacity; places > e.Plan().UnitsIn(unit.Area) {
			return fmt.Errorf("area %d has %d places, and fewer units", unit.Area, places)
		}
	}
	return nil
}

// PlacesWithUnits returns a booking record's places by area, for the areas that have units.
func PlacesWithUnits(e *inventory.Event, booking uint32) map[uint32]uint32 {
	places := make(map[uint32]uint32)
	if e.Booking(booking).State != inventory.BookingBooked {
		return places
	}
	for _, code := range e.BookingSeats(booking) {
		if area, quantity, inArea := inventory.SplitCode(code); inArea && e.Plan().UnitsIn(area) > 0 {
			places[area] += quantity
		}
	}
	return places
}

// fittingUnits returns the units for which a booking record has a place, each once, preferring the earlier ones.
func fittingUnits(e *inventory.Event, booking uint32, units []string) (fitting []string) {
	places := PlacesWithUnits(e, booking)
	for _, name := range units {
		if area, found := areaOfUnit(e.Plan(), name); found && places[area] > 0 && !slices.Contains(fitting, name) {
			places[area]--
			fitting = append(fitting, name)
		}
	}
	return fitting
}

func areaOfUnit(plan *seating.Plan, name string) (area uint32, found bool) {
	index, found := plan.FindUnit(name)
	if !found {
		return 0, false
	}
	return plan.Units()[index].Area, true
}

func exceptUnits(units, others []string) []string {
	return slices.DeleteFunc(slices.Clone(units), func(unit string) bool { return slices.Contains(others, unit) })
}

// Assignments returns the assignments of a booking record, the oldest first. Callers must not change them. Read-only.
func (o *Office) Assignments(event, booking uint32) []Assignment {
	return o.read(event).assignments.byBooking[booking]
}

// Units returns the units that a booking record has. Callers must not change them. Read-only.
func (o *Office) Units(event, booking uint32) []string {
	return o.read(event).assignments.of(booking).Units
}

func (o *Office) setUnits(event uint32, r Assignment) (changed bool) {
	changed = !slices.Equal(o.Units(event, r.Booking), r.Units)
	if changed {
		o.write(event).assignments.add(o.gen, r)
	}
	return changed
}

// recordIn returns a booking's record in the event night, or 0. The booking must be all in this group.
func (o *Office) recordIn(night, event, booking uint32) uint32 {
	if night == event {
		return booking
	}
	for _, part := range o.seats.BundleOf(event, booking).Parts {
		if part.Event == night {
			return part.Booking
		}
	}
	return 0
}

func (o *Office) passUnitsOn(event, booking uint32, from, to UnitNight) (changed bool) {
	before := o.read(from.Event).assignments.of(o.recordIn(from.Event, event, booking))
	record := o.recordIn(to.Event, event, booking)
	taken := &o.read(to.Event).assignments
	free := slices.DeleteFunc(slices.Clone(before.Units), func(unit string) bool { return !taken.isFreeFor(record, unit) })
	units := fittingUnits(o.seats.Event(to.Event), record, free)
	return o.setUnits(to.Event, Assignment{Booking: record, Units: units, Ends: max(to.Ends, before.Ends+1)})
}

func (c *ChangeNights) extendUnits(o *Office, now int64) {
	o.dropLostUnits(now)
	for i := 1; i < len(c.Span); i++ {
		isAdded := slices.ContainsFunc(c.Stay.Added, func(a AddedNight) bool { return a.Edit == nil && a.Night.Event == c.Span[i].Event })
		if isAdded {
			o.passUnitsOn(c.Event, c.Booking, c.Span[i-1], c.Span[i])
		}
	}
}

// bookingAmended is called in the middle of a command, so it leaves the record's units to dropLostUnits.
func (o *Office) bookingAmended(event, booking uint32) {
	o.recountBookingsUse(event, booking)
	if len(o.seats.Event(event).Plan().Units()) > 0 {
		o.amended = append(o.amended, shard.Part{Event: event, Booking: booking})
	}
}

// dropLostUnits takes from the amended records the units that no longer fit. Every way of losing a place passes through it, and
// has told the feed already.
func (o *Office) dropLostUnits(now int64) {
	for _, record := range o.amended {
		had := o.read(record.Event).assignments.of(record.Booking)
		lost := exceptUnits(had.Units, fittingUnits(o.seats.Event(record.Event), record.Booking, had.Units))
		if len(lost) == 0 {
			continue
		}
		o.takeUnits(record, lost)

		// A guest who is refunded a past night stays in the room. Any other lost night is a departure.
		if now >= had.Ends {
			continue
		}
		for _, night := range o.seats.BundleOf(record.Event, record.Booking).Parts {
			if o.read(night.Event).assignments.of(night.Booking).Ends > had.Ends {
				o.takeUnits(night, lost)
			}
		}
	}
	o.amended = o.amended[:0]
}

func (o *Office) takeUnits(record shard.Part, units []string) {
	had := o.read(record.Event).assignments.of(record.Booking)
	o.setUnits(record.Event, Assignment{Booking: record.Booking, Units: exceptUnits(had.Units, units), Ends: had.Ends})
}

// refuseUnits checks an event's units against a new plan. out.Number is the area of ErrTooFewUnits, or as for Assign. Read-only.
func (o *Office) refuseUnits(now int64, event uint32, plan *seating.Plan, out *shard.Result) error {
	e := o.seats.Event(event)
	for _, unit := range plan.Units() {
		if e.CapacityIn(plan, unit.Area) > plan.UnitsIn(unit.Area) {
			out.Number = unit.Area
			return ErrTooFewUnits
		}
	}

	// An occupied room that got another name would look free.
	taken := &o.read(event).assignments
	for i, unit := range e.Plan().Units() {
		area, found := areaOfUnit(plan, unit.Name)
		isOccupied := now < taken.of(taken.byUnit[unit.Name]).Ends
		if isOccupied && (!found || area != unit.Area) {
			out.Number = uint32(i) + 1
			return ErrUnitUnavailable
		}
	}
	return nil
}

// dropRemovedUnits follows a change of chart, which can take units only from nights that are over.
func (o *Office) dropRemovedUnits(now int64, e *inventory.Event) {
	for booking := uint32(1); booking <= e.Bookings() && o.read(e.No()).assignments.last() > 0; booking++ {
		had := o.read(e.No()).assignments.of(booking)
		if o.setUnits(e.No(), Assignment{Booking: booking, Units: fittingUnits(e, booking, had.Units), Ends: had.Ends}) {
			o.seats.NoteChange(now, e.No(), booking, inventory.ChangeAssigned)
		}
	}
}
