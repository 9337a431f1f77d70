package live

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/response"
)

// AreasFrame returns the text frame that follows a binary snapshot or delta, which has no room for areas, or nil if areas is
// empty. The counts are those of version to. from is nil if areas lists all areas of the event.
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

func AllAreas(seatMap *engine.SeatMap) []engine.AreaFree {
	list := make([]engine.AreaFree, len(seatMap.Areas))
	for i, area := range seatMap.Areas {
		list[i] = engine.AreaFree{Index: uint32(i), Free: area.Free}
	}
	return list
}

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
