package catalog

import (
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/shard/seating"
)

// FloorPlan returns what the log needs to search a chart for seats, or nil if the chart is too large for a plan. Categories and
// sections are numbered in chart order. Only the proposing node computes the plan, which then travels through the log, so
// rounding cannot make nodes differ.
func FloorPlan(x *chart.Index) *seating.PlanSpec {
	c := x.Chart()
	if tooLargeForPlan(c) {
		return nil
	}
	m := planMaker{
		index: x, scale: newScale(x), apart: x.Apart(), category: make(map[string]uint16, len(c.Categories)),
		spec: &seating.PlanSpec{Categories: uint16(len(c.Categories)), Sections: uint16(len(c.Sections)), Seats: make([]seating.PlanSeat, 0, x.Len())},
	}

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

type planMaker struct {
	index    *chart.Index
	spec     *seating.PlanSpec
	category map[string]uint16
	scale    *Scale
	apart    []bool
}

// row adds the next n seats as one row. If the row is sold whole, as a table is, its seats count as adjacent despite any gaps.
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

// grownPlan returns the plan of an event that has moved to another chart, or nil if it would be too large. The log refers to
// seats, areas, categories and sections by number, so they keep their numbers, which g.Index holds even for removed items.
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

	seats, count := g.Numbers()
	spec.Numbers = seating.NumbersOf(count, seats)
	spec.Numbers.Memo = g.Memo()
	return spec
}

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
