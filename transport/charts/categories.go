package charts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
)

// fillCategories gives a category to the seats and areas of a third-party plan that have none. It always creates a new category, so
// that these seats do not get the price of other seats unnoticed.
func (d *draft) fillCategories() {
	c := d.chart

	// Choose a name that no category has.
	name := defaultCategory
	taken := map[string]bool{}
	for _, category := range c.Categories {
		taken[strings.ToLower(category.Name)] = true
	}
	others := rowNames{} // each call of makeUnique returns another variant of the name
	for taken[strings.ToLower(name)] {
		name = others.makeUnique("No category")
	}

	// Assign the name to every seat and area without a category.
	filled := 0
	all := c.Seats() + len(c.Areas)
	fill := func(category *string) {
		if *category == "" {
			*category = name
			filled++
		}
	}
	for _, s := range c.Sections {
		for _, r := range s.Rows {
			for k := range r.Seats {
				fill(&r.Seats[k].Category)
			}
		}
	}
	for i := range c.Areas {
		fill(&c.Areas[i].Category)
	}
	if filled == 0 {
		return
	}

	// Add the category to the chart, and put a warning first in the list.
	c.Categories = append(c.Categories, chart.Category{Name: name, Color: colorOf(len(c.Categories))})
	problem := fmt.Sprintf("no seat has a category: all are in %q", name)
	if filled < all {
		problem = fmt.Sprintf("seats and areas without a category (%d of %d) are in %q: give it a price, or block them if they are not for sale", filled, all, name)
	}
	d.warnings = slices.Insert(d.warnings, 0, chart.Problem{Where: "chart", Problem: problem})
}
