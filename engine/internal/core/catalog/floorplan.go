package catalog

import (
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/shard/seating"
)

// This file turns a chart into the plan that the log needs to search for seats: where each seat is, what is
// beside it, and its category. It has no state and no side effects.

// FloorPlan returns the plan of a chart. Categories and sections are numbered in chart order. The coordinates of seats
// and focal point are scaled so that the whole chart fits 0…seating.MaxCoordinate. Only the node that proposes the
// chart computes the plan, which then travels through the log, so rounding cannot make nodes differ. It returns
// nil for a chart with more categories, sections or areas than a plan has numbers for.
func FloorPlan(x *chart.Index) *seating.PlanSpec {
	c := x.Chart()
	if tooLargeForPlan(c) {
		return nil
	}
	m := planMaker{
		index: x, scale: newScale(x), apart: x.Apart(), category: make(map[string]uint16, len(c.Categories)),
		spec: &seating.PlanSpec{Categories: uint16(len(c.Categories)), Sections: uint16(len(c.Sections)), Seats: make([]seating.PlanSeat, 0, x.Len())},
	}

	// Number the categories, and add the seats, the areas and the focal point, such as the stage.
	for i := range c.Categories {
		m.category[c.Categories[i].Name] = uint16(i)
	}
	for i := range c.Sections {
		for j := range c.Sections[i].Rows {
			m.row(uint16(i), uint32(len(c.Sections[i].Rows[j].Seats)), c.Sections[i].Rows[j].Whole)
		}
	}
	for i := range c.Areas {
		m.spec.Areas = append(m.spec.Areas, seating.PlanArea{Capacity: uint32(c.Areas[i].Capacity), Category: m.category[c.Areas[i].Category]})
	}
	m.spec.Units = UnitsOf(x)
	m.spec.FocalX, m.spec.FocalY = m.scale.convert(m.scale.focus())
	return m.spec
}

// planMaker is the state of one call of FloorPlan.
type planMaker struct {
	index    *chart.Index
	spec     *seating.PlanSpec
	category map[string]uint16 // the number of each category, by name
	scale    *Scale
	apart    []bool // by seat: a gap, such as an aisle, separates it from the seat before
}

// row adds a row of n seats, which are the next seats in chart order. The flags Row and Whole are set only on a row's first seat. The
// seats of a row that is sold as a whole, such as a table, count as adjacent despite any gaps.
func (m *planMaker) row(section uint16, n uint32, whole bool) {
	from := uint32(len(m.spec.Seats))
	for i := from; i < from+n; i++ {
		s := m.index.Seat(i)
		p := seating.PlanSeat{
			Category: m.category[s.Category], Section: section,
			Row: i == from, Aisle: m.apart[i] && !whole, Whole: whole && i == from,
			Accessible: s.Accessible, Companion: s.Companion, Restricted: s.RestrictedView,
		}
		if s.X != nil && s.Y != nil {
			p.X, p.Y = m.scale.convert(*s.X, *s.Y)
		}
		m.spec.Seats = append(m.spec.Seats, p)
	}
}

// grownPlan returns the plan of an event that has moved to another chart. The log refers to seats, areas, categories and sections by
// number, so they keep their numbers across the move. g holds these stable numbers: g.Index is ordered by them and includes removed
// items, and its Shown is the new chart as drawn. grownPlan returns nil if either is too large for a plan.
func grownPlan(g *chart.Grown) *seating.PlanSpec {
	x := g.Index()
	c := x.Chart()
	spec := FloorPlan(x.Shown())
	if spec == nil || tooLargeForPlan(c) {
		return nil
	}

	// Replace the numbers of categories and sections in chart order by the stable ones.
	categories := make(map[string]uint16)
	sections := make(map[string]uint16)
	for n := range c.Categories {
		categories[c.Categories[n].Name] = uint16(n)
	}
	for n := range c.Sections {
		sections[c.Sections[n].Name] = uint16(n)
	}
	shown := x.Shown().Chart()
	for i := range spec.Seats {
		s := &spec.Seats[i]
		s.Category = categories[shown.Categories[s.Category].Name]
		s.Section = sections[shown.Sections[s.Section].Name]
	}
	spec.Categories = uint16(len(c.Categories))
	spec.Sections = uint16(len(c.Sections))
	spec.Units = UnitsOf(x)
	spec.Areas = nil
	for i := range c.Areas {
		spec.Areas = append(spec.Areas, seating.PlanArea{Capacity: uint32(c.Areas[i].Capacity), Category: categories[c.Areas[i].Category]})
	}

	// Add the seats' stable numbers.
	seats, count := g.Numbers()
	spec.Numbers = seating.NumbersOf(count, seats)
	spec.Numbers.Memo = g.Memo()
	return spec
}

// UnitsOf returns the units of a chart as its plan lists them.
func UnitsOf(x *chart.Index) (units []seating.Unit) {
	for no, area := range x.Areas() {
		for _, name := range area.Units {
			units = append(units, seating.Unit{Name: name, Area: uint32(no)})
		}
	}
	return units
}

// Every valid chart fits a plan: otherwise a length is negative, which does not compile.
var _ [seating.MaxPlanAreas - chart.MaxAreas][seating.MaxPlanGroups - chart.MaxGroups]struct{}

// tooLargeForPlan can be true for a chart that an earlier release has stored, and for one with the areas, sections and categories of an
// event's earlier charts.
func tooLargeForPlan(c *chart.Chart) bool {
	return len(c.Categories) > seating.MaxPlanGroups || len(c.Sections) > seating.MaxPlanGroups || len(c.Areas) > seating.MaxPlanAreas
}
