package events

import (
	"context"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard/seating"
)

// ItemChart returns the chart of a stock with the items in has and more. Each is an area without places, in a category of its
// own. field names the request's map whose keys are more.
func ItemChart(field string, has []chart.Area, more []string) (*chart.Chart, error) {
	c := new(chart.Chart)
	spelled := make(map[string]string) // the items by their names in lower case
	add := func(item string) {
		c.Categories = append(c.Categories, chart.Category{Name: item})
		c.Areas = append(c.Areas, chart.Area{AreaID: item, Name: item, Category: item})
		spelled[strings.ToLower(item)] = item
	}
	for _, a := range has {
		add(a.AreaID)
	}
	for _, item := range more {
		if err := input.CheckID(field, item); err != nil {
			return nil, err
		}
		switch known := spelled[strings.ToLower(item)]; {
		case known == "":
			add(item)
		case known != item:
			return nil, input.Invalid(field+"."+item, "differs from the item %s only in letter case", known)
		}
	}
	if len(c.Areas) > seating.MaxPlanAreas {
		return nil, input.Invalid(field, "would give the stock %d items, at most %d are allowed: use another stock for the rest", len(c.Areas), seating.MaxPlanAreas)
	}
	return c, nil
}

// putItems stores an ItemChart in the directory, without an id.
func (m *Manager) putItems(ctx context.Context, field string, has []chart.Area, more []string) (catalog.ChartSum, error) {
	c, err := ItemChart(field, has, more)
	if err != nil {
		return catalog.ChartSum{}, err
	}
	canonical := c.Encode()
	doc := m.Charts.Pack(chart.Sum(canonical), 0, canonical)
	if err := m.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
		return doc.Sum, err
	}
	if err := m.Charts.Send(ctx, directoryGroup, doc); err != nil {
		return doc.Sum, err
	}
	return doc.Sum, m.Replicas.AwaitWrites(ctx, directoryGroup)
}
