package live

import (
	"encoding/base64"

	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/transport/internal/response"
)

// appendHeatClasses appends the frame with all of an event's heat. Heat frames are JSON in both subprotocols.
func appendHeatClasses(b []byte, eventID string, classes heat.Snapshot, sections, viewers int) []byte {
	b = beginHeat(b, eventID)
	b = append(b, `,"classes":"`...)
	b = base64.StdEncoding.AppendEncode(b, classes.Seats)
	b = append(b, `","sections":[`...)
	for i := range sections {
		// A byte holds two classes of four bits, the first in its low bits.
		shift := 4 * (i % 2)
		class := (classes.Sections[i/2] >> shift) & 0xf
		b = append(b, '0'+class, ',')
	}
	b = response.CloseList(b)
	return append(response.AppendInt(b, `,"viewers":`, viewers), `}}`...)
}

func appendHeatChange(b []byte, eventID string, change heat.Change, viewers int) []byte {
	b = beginHeat(b, eventID)
	b = appendClasses(b, "seats", change.Seats)
	b = appendClasses(b, "sections", change.Sections)
	return append(response.AppendInt(b, `,"viewers":`, viewers), `}}`...)
}

func beginHeat(b []byte, eventID string) []byte {
	return response.AppendString(b, `{"heat":{"event_id":`, eventID)
}

func appendClasses(b []byte, name string, list []heat.ClassAt) []byte {
	if len(list) == 0 {
		return b
	}
	b = append(b, `,"`+name+`":[`...)
	for _, item := range list {
		b = response.AppendUint(b, `[`, item.Index)
		b = append(b, ',', '0'+item.Class, ']', ',')
	}
	return response.CloseList(b)
}
