package catalog

import (
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/shard/seating"
)

// grownPlan returns the plan of an event whose chart has changed, using the stable numbers that g has assigned to seats,
// areas, categories and sections. It returns nil if FloorPlan would, or if the removed items take their count over the
// limit.
func grownPlan(g *chart.Grown) *seating.PlanSpec {
	x := g.Index()
	c, spec := x.Chart(), FloorPlan(x.Shown())
	if spec == nil || len(c.Categories) > seating.MaxPlanGroups || len(c.Sections) > seating.MaxPlanGroups || len(c.Areas) > seating.MaxPlanAreas {
		return nil
	}
	categories, sections := make(map[string]uint16), make(map[string]uint16)
	for n := range c.Categories {
		categories[c.Categories[n].Name] = uint16(n)
	}
	for n := range c.Sections {
		sections[c.Sections[n].Name] = uint16(n)
	}
	shown := x.Shown().Chart()
	for i := range spec.Seats {
		s := &spec.Seats[i]
		s.Category, s.Section = categories[shown.Categories[s.Category].Name], sections[shown.Sections[s.Section].Name]
	}
	spec.Categories, spec.Sections, spec.Areas = uint16(len(c.Categories)), uint16(len(c.Sections)), nil
	for i := range c.Areas {
		spec.Areas = append(spec.Areas, seating.PlanArea{Capacity: uint32(c.Areas[i].Capacity), Category: categories[c.Areas[i].Category]})
	}
	seats, count := g.Numbers()
	spec.Numbers = seating.NumbersOf(count, seats)
	spec.Numbers.Memo = g.Memo()
	return spec
}
