package live

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/response"
)

// This file encodes standing areas, which have a number of free places instead of seats. In a frame an area is a pair: its index and
// its free places. JSON snapshots and deltas list these pairs beside the seats. The binary frames of usher.v1.bin have no room for
// them, so a text frame for the same version follows the binary frame.

// AreasFrame returns the text frame that follows a binary snapshot or delta, or nil if areas is empty. The counts are those of
// version to. from is the version at which a delta begins, and is nil if areas lists all areas of the event.
func AreasFrame(eventID string, from *uint64, to uint64, areas []engine.AreaFree) []byte {
	if len(areas) == 0 {
		return nil
	}
	b := response.AppendString(nil, `{"areas":{"event_id":`, eventID)
	if from != nil {
		b = response.AppendUint(b, `,"from":`, *from)
	}
	b = response.AppendUint(b, `,"to":`, to)
	return append(appendAreasFree(b, areas), `}}`...)
}

// AllAreas returns the free places of all areas, for a snapshot.
func AllAreas(seatMap *engine.SeatMap) []engine.AreaFree {
	list := make([]engine.AreaFree, len(seatMap.Areas))
	for i, area := range seatMap.Areas {
		list[i] = engine.AreaFree{Index: uint32(i), Free: area.Free}
	}
	return list
}

// appendAreasFree appends the JSON member "areas", or nothing if there are no areas.
func appendAreasFree(b []byte, areas []engine.AreaFree) []byte {
	if len(areas) == 0 {
		return b
	}
	b = append(b, `,"areas":[`...)
	for _, area := range areas {
		b = response.AppendUint(b, `[`, area.Index)
		b = response.AppendInt(b, `,`, area.Free)
		b = append(b, `],`...)
	}
	return response.CloseList(b)
}
