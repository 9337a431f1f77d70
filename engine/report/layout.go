package report

import (
	"cmp"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
)

// layout lists the categories and sections of a chart in the chart's order, so that a report has them even if they have sold nothing.
type layout struct {
	capacity int
	zones    map[By][]zone
}

type zone struct {
	key, name string
	capacity  int
}

func resizedAreas(v txn.View) map[string]int {
	resized := make(map[string]int)
	for no := range v.Head().Areas() {
		area := v.Chart.Areas()[no]
		if capacity := int(v.Head().Area(no).Capacity); capacity != area.Capacity {
			resized[area.AreaID] = capacity
		}
	}
	return resized
}

func newLayout(event *catalog.Event, resized map[string]int) *layout {
	chart := event.Chart.Shown().Chart()
	l := &layout{zones: make(map[By][]zone)}
	ofCategory := make(map[string]int)
	add := func(by By, key, name string, capacity int) {
		l.zones[by] = append(l.zones[by], zone{key, cmp.Or(name, key), capacity})
	}

	for _, section := range chart.Sections {
		seats := 0
		for _, row := range section.Rows {
			seats += len(row.Seats)
			for i := range row.Seats {
				ofCategory[row.Seats[i].Category]++
			}
		}
		add(BySection, section.Name, section.DisplayName, seats)
		l.capacity += seats
	}
	for _, area := range chart.Areas {
		if capacity, ok := resized[area.AreaID]; ok {
			area.Capacity = capacity
		}
		add(BySection, area.AreaID, area.Name, area.Capacity)
		ofCategory[area.Category] += area.Capacity
		l.capacity += area.Capacity
	}

	for _, category := range chart.Categories {
		if ofCategory[category.Name] > 0 {
			add(ByCategory, category.Name, category.DisplayName, ofCategory[category.Name])
		}
	}
	if ofCategory[""] > 0 {
		add(ByCategory, "", "", ofCategory[""])
	}
	return l
}
