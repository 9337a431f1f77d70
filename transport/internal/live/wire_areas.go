package live

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/response"
)

// In live frames a standing area is a pair: its index and its free places. JSON frames have these pairs beside the
// seats. The binary frames of usher.v1.bin have no room for them, so a text frame for the same version follows the
// binary one.

// AllAreas returns the free places of all areas, for a snapshot.
func AllAreas(m *engine.SeatMap) []engine.AreaFree {
	list := make([]engine.AreaFree, len(m.Areas))
	for i, a := range m.Areas {
		list[i] = engine.AreaFree{Index: uint32(i), Free: a.Free}
	}
	return list
}

// appendAreasFree appends the JSON member "areas", or nothing if there are no areas.
func appendAreasFree(b []byte, areas []engine.AreaFree) []byte {
	if len(areas) == 0 {
		return b
	}
	b = append(b, `,"areas":[`...)
	for _, a := range areas {
		b = response.AppendUint(b, `[`, a.Index)
		b = response.AppendInt(b, `,`, a.Free)
		b = append(b, `],`...)
	}
	return response.CloseList(b)
}

// AreasFrame returns the text frame that follows a binary one, nil if there are no areas in it. from is nil if areas
// has all areas.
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
