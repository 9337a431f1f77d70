package charts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
)

// fillCategories puts seats and areas without a category into a new one, so that they do not get the price of other seats unnoticed.
func (d *draft) fillCategories() {
	c := d.chart

	name := defaultCategory
	taken := map[string]bool{}
	for _, category := range c.Categories {
		taken[strings.ToLower(category.Name)] = true
	}
	others := rowNames{}
	for taken[strings.ToLower(name)] {
		name = others.makeUnique("No category")
	}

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

	c.Categories = append(c.Categories, chart.Category{Name: name, Color: colorOf(len(c.Categories))})
	problem := fmt.Sprintf("no seat has a category: all are in %q", name)
	if filled < all {
		problem = fmt.Sprintf("seats and areas without a category (%d of %d) are in %q: give it a price, or block them if they are not for sale", filled, all, name)
	}
	d.warnings = slices.Insert(d.warnings, 0, chart.Problem{Where: "chart", Problem: problem})
}
