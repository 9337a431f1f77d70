package boxoffice

import (
	"cmp"
	"errors"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

var (
	// ErrNotCurrentNight means that a booking has no place in an area with units on the current night of its series.
	ErrNotCurrentNight = errors.New("usher: the booking has no place with units on the current night")
	// ErrUnitUnavailable means that a unit is assigned to a booking, or that all free units are excluded.
	ErrUnitUnavailable = errors.New("usher: the unit is not available")
	// ErrTooFewUnits means that an area would have more places than units.
	ErrTooFewUnits = errors.New("usher: the area would have more places than units")
)

// Assign sets the units of a booking, from the current night on. The booking must be all in this group.
type Assign struct {
	Event, Booking uint32      // the first record, whose event remembers Key
	Revision       uint32      // what Office.RevisionOfNights must still return
	Previous       *UnitNight  // the series' night before the current one, if it has one
	Nights         []UnitNight // the current night, and the booking's nights that follow it without a gap
	// If Named is set, the booking gets exactly Units, which may be none. Otherwise each of its places gets a unit that is not among Units.
	Named bool
	Units []string
	Key   inventory.Key
}

var opAssign = opcode.Define[Assign](opcode.Op{Number: 121, Since: seating.UnitsClusterVersion, Office: true})

func (*Assign) Op() *opcode.Op { return opAssign }

// RequestKey implements [shard.Keyed].
func (c *Assign) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }

// Work implements [opcode.Costly].
func (c *Assign) Work() int { return 8 * (1 + len(c.Nights)) }

// Fields implements [fields.Value].
func (c *Assign) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Booking)
	f.U32(&c.Revision)
	fields.Optional(f, &c.Previous, (*UnitNight).list)
	listUnitNights(f, &c.Nights)
	f.Bool(&c.Named)
	listUnits(f, &c.Units)
	key(f, &c.Key)
}

// apply sets out.Number to the booking. With ErrUnitUnavailable, it is 1 + the unit's index in the current night's plan, or 0 if
// all free units are excluded. With ErrBookingChanged, the command must be planned again.
func (c *Assign) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(*inventory.Event) {
		if out.Err = c.refuse(o, now); out.Err != nil {
			return
		}
		tonight := c.Nights[0]
		record := o.recordIn(tonight.Event, c.Event, c.Booking)
		units := c.Units
		if c.Named {
			out.Err = c.refuseNamed(o, record, out)
		} else {
			units, out.Err = c.chooseUnits(o, record)
		}
		if out.Err != nil {
			return
		}

		changed := o.setUnits(tonight.Event, Assignment{Booking: record, Units: slices.Clone(units), Ends: tonight.Ends, At: now})
		for i := 1; i < len(c.Nights); i++ {
			changed = o.passUnitsOn(c.Event, c.Booking, c.Nights[i-1], c.Nights[i]) || changed
		}
		if changed {
			o.seats.NoteChange(now, c.Event, c.Booking, inventory.ChangeAssigned)
		}
		out.Number = c.Booking
	})
}

func (c *Assign) refuse(o *Office, now int64) error {
	if !o.seats.BookingIsShown(c.Event, c.Booking) {
		return inventory.ErrUnknownBooking
	}
	bundle := o.seats.BundleOf(c.Event, c.Booking)
	spansGroups := bundle.Number != 0 && !bundle.InOneGroup()
	isForeign := func(night UnitNight) bool { return o.recordIn(night.Event, c.Event, c.Booking) == 0 }
	if spansGroups || len(c.Nights) == 0 || slices.ContainsFunc(c.Nights, isForeign) {
		return inventory.ErrBadRequest
	}

	tonight := c.Nights[0]
	switch {
	case now >= tonight.Ends, c.Revision != o.RevisionOfNights(c.Event, c.Booking):
		return ErrBookingChanged
	case c.Previous != nil && now < c.Previous.Ends:
		return ErrNotCurrentNight
	case len(PlacesWithUnits(o.seats.Event(tonight.Event), o.recordIn(tonight.Event, c.Event, c.Booking))) == 0:
		return ErrNotCurrentNight
	}
	return nil
}

func (c *Assign) refuseNamed(o *Office, record uint32, out *shard.Result) error {
	e := o.seats.Event(c.Nights[0].Event)
	if len(fittingUnits(e, record, c.Units)) < len(c.Units) {
		return ErrBookingChanged
	}
	for _, unit := range c.Units {
		if !o.read(e.No()).assignments.isFreeFor(record, unit) {
			index, _ := e.Plan().FindUnit(unit)
			out.Number = uint32(index) + 1
			return ErrUnitUnavailable
		}
	}
	return nil
}

func (c *Assign) chooseUnits(o *Office, record uint32) ([]string, error) {
	e := o.seats.Event(c.Nights[0].Event)
	places := PlacesWithUnits(e, record)
	excluded := make(map[string]bool, len(c.Units))
	for _, unit := range c.Units {
		excluded[unit] = true
	}
	var free []string
	for _, unit := range e.Plan().Units() {
		if places[unit.Area] > 0 && !excluded[unit.Name] && o.read(e.No()).assignments.byUnit[unit.Name] == 0 {
			free = append(free, unit.Name)
		}
	}
	c.sortByPreference(o, free)

	units := fittingUnits(e, record, append(exceptUnits(o.Units(e.No(), record), c.Units), free...))
	var wanted uint32
	for _, quantity := range places {
		wanted += quantity
	}
	if len(units) < int(wanted) {
		return nil, ErrUnitUnavailable
	}
	return units, nil
}

// sortByPreference puts first the units that are free for the most nights. Among these, the booking's own of last night come
// first, and those of other bookings last, because their occupants may not have left yet.
func (c *Assign) sortByPreference(o *Office, units []string) {
	nights := make(map[string]int, len(units))
	for i, night := range c.Nights {
		plan := o.seats.Event(night.Event).Plan()
		taken := &o.read(night.Event).assignments
		record := o.recordIn(night.Event, c.Event, c.Booking)
		for _, unit := range units {
			if _, exists := plan.FindUnit(unit); exists && nights[unit] == i && taken.isFreeFor(record, unit) {
				nights[unit]++
			}
		}
	}

	var lastNight map[string]uint32
	var own uint32
	if c.Previous != nil {
		lastNight = o.read(c.Previous.Event).assignments.byUnit
		own = o.recordIn(c.Previous.Event, c.Event, c.Booking)
	}
	rank := func(unit string) int {
		switch lastNight[unit] {
		case 0:
			return 1
		case own:
			return 0
		}
		return 2
	}
	slices.SortStableFunc(units, func(a, b string) int { return cmp.Or(nights[b]-nights[a], rank(a)-rank(b)) })
}
