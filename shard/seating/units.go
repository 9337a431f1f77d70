package seating

import "encoding/binary"

// Limits of the units of a plan.
const (
	MaxUnits   = 10_000
	MaxUnitLen = 64 // bytes of a name
)

// UnitsClusterVersion is the cluster version with units in charts and plans.
const UnitsClusterVersion = 19

// Unit is a named place of an area, such as a hotel room. Claims take no units: the box office assigns them to bookings.
type Unit struct {
	Name string // unique in the plan
	Area uint32
}

type units struct {
	list   []Unit
	byName map[string]int
	inArea map[uint32]uint32
}

// Units returns the units in the order of the PlanSpec. p may be nil. Callers must not write to the slice.
func (p *Plan) Units() []Unit {
	if p == nil {
		return nil
	}
	return p.units.list
}

// FindUnit returns a unit's index in Units. p may be nil.
func (p *Plan) FindUnit(name string) (index int, found bool) {
	if p != nil {
		index, found = p.units.byName[name]
	}
	return index, found
}

// UnitsIn returns how many units an area has. p may be nil.
func (p *Plan) UnitsIn(area uint32) uint32 {
	if p == nil {
		return 0
	}
	return p.units.inArea[area]
}

func withUnits(document []byte, list []Unit) []byte {
	if len(list) == 0 {
		return document
	}
	b := binary.AppendUvarint([]byte{unitsVersion}, uint64(len(list)))
	for _, unit := range list {
		b = binary.AppendUvarint(b, uint64(unit.Area))
		b = binary.AppendUvarint(b, uint64(len(unit.Name)))
		b = append(b, unit.Name...)
	}
	return append(b, document...)
}

func (r *planReader) units() (u units) {
	if len(r.rest) == 0 || r.rest[0] != unitsVersion {
		return u
	}
	r.byte()
	const minUnitBytes = 3
	count := r.length("units", MaxUnits, minUnitBytes)
	if count == 0 {
		r.fail("nothing in it needs this version")
	}
	u = units{list: make([]Unit, count), byName: make(map[string]int, count), inArea: make(map[uint32]uint32)}
	for i := range u.list {
		area := uint32(r.number("the area of a unit", MaxPlanAreas))
		size := r.length("bytes of a unit's name", MaxUnitLen, 1)
		name := string(r.rest[:size])
		r.rest = r.rest[size:]
		if _, taken := u.byName[name]; taken || name == "" {
			r.fail("unit %d has no name of its own", i)
		}
		u.list[i] = Unit{Name: name, Area: area}
		u.byName[name] = i
		u.inArea[area]++
	}
	return u
}

func (r *planReader) checkUnits(p *Plan) {
	for i, unit := range p.units.list {
		if int(unit.Area) >= len(p.areas) || p.areas[unit.Area].Capacity > p.UnitsIn(unit.Area) {
			r.fail("the area of unit %d is missing, or has too few units", i)
		}
	}
}
