package catalog

import (
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Offsets returns each event's distance in the series from the first, by event number. The events must be in order. The error is
// boxoffice.ErrSettingsChanged if one has moved since it was read.
func (c *Catalog) Offsets(events []*Event) (map[uint32]int, error) {
	first := events[0]
	order, err := c.orderFrom(first.Series(), first.Settings.EventDate)
	if err != nil {
		return nil, err
	}
	start, _ := order.search(first.rank)
	offsets := make(map[uint32]int, len(events))
	for _, ref := range events {
		index, isListed := order.search(ref.rank)
		if !isListed {
			return nil, boxoffice.ErrSettingsChanged
		}
		offsets[ref.No] = index - start
	}
	return offsets, nil
}

// SamePlaceIn returns the code that a seat, or one place in an area, has in another event. If the place was renamed in one of the
// events, it is found by an id that it had for earlier holds.
func (ref *Event) SamePlaceIn(other *Event, code uint32) (uint32, bool) {
	id := ref.PlaceID(code)
	if same, found := findPlace(other.Chart, id); found {
		return same, true
	}
	ids := []string{id}
	for _, past := range ref.pastCharts {
		ids = append(ids, formerID(past, code))
	}
	for _, x := range slices.Concat([]*chart.Index{other.Chart}, other.pastCharts) {
		for _, id := range ids {
			if same, found := findPlace(x, id); found && other.isMissingIn(ref, same) {
				return same, true
			}
		}
	}
	return 0, false
}

// isMissingIn reports whether a place of the event still exists, under an id that another event lacks.
func (ref *Event) isMissingIn(other *Event, code uint32) bool {
	present, exists := findPlace(ref.Chart, ref.PlaceID(code))
	_, isInOther := findPlace(other.Chart, ref.PlaceID(code))
	return exists && present == code && !isInOther
}

// formerID returns "" for a place that was added after the chart past.
func formerID(past *chart.Index, code uint32) string {
	area, _, inArea := inventory.SplitCode(code)
	switch {
	case inArea && int(area) < len(past.Areas()):
		return past.Areas()[area].AreaID
	case !inArea && int(code) < past.Len():
		return past.ID(code)
	}
	return ""
}

func findPlace(x *chart.Index, id string) (code uint32, found bool) {
	if seat, found := x.Find(id); found {
		return seat, true
	}
	area, found := x.FindArea(id)
	return inventory.AreaCode(uint32(area), 1), found
}
