package engine

import (
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/shard/inventory"
)

// This file converts the log's list of places to the ids that callers see. The log stores each place as a code: a seat's code is
// its number, and a standing area's code packs the area's number with a quantity. ref is this node's copy of the event, with its
// chart.

// placesOf converts the log's list of seat numbers and area codes to seat ids and areas.
func placesOf(ref *catalog.Event, codes []uint32) (ids []string, areas []AreaRequest) {
	return appendPlaces(make([]string, 0, len(codes)), ref, codes)
}

// appendPlaces converts the log's codes to seat ids, which it appends to ids, and to areas.
func appendPlaces(ids []string, ref *catalog.Event, codes []uint32) (_ []string, areas []AreaRequest) {
	// If the event has moved to another chart since ref was read, get a copy whose chart has all the codes.
	ref, codes = ref.Covering(codes)
	for _, code := range codes {
		if area, quantity, isArea := inventory.SplitCode(code); isArea {
			areas = append(areas, AreaRequest{AreaID: ref.Chart.Areas()[area].AreaID, Quantity: int(quantity)})
		} else {
			ids = append(ids, ref.Chart.ID(code))
		}
	}
	return ids, areas
}
