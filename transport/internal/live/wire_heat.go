package live

import (
	"encoding/base64"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/response"
)

// appendHeatClasses appends the text frame that gives a new follower all of an event's heat.
func appendHeatClasses(b []byte, eventID string, c engine.HeatClasses, sections, viewers int) []byte {
	b = appendHeat(b, eventID)
	b = append(b, `,"classes":"`...)
	b = base64.StdEncoding.AppendEncode(b, c.Seats)
	b = append(b, `","sections":[`...)
	for i := range sections {
		b = append(b, '0'+c.Sections[i/2]>>(4*(i%2))&0xf, ',') // two 4-bit classes per byte, low bits first; a class is one digit
	}
	b = response.CloseList(b)
	return append(response.AppendInt(b, `,"viewers":`, viewers), `}}`...)
}

// appendHeatChange appends the text frame with the seats and sections whose heat class has changed. Empty lists are
// left out.
func appendHeatChange(b []byte, eventID string, c engine.HeatChange, viewers int) []byte {
	b = appendHeat(b, eventID)
	b = appendClasses(b, "seats", c.Seats)
	b = appendClasses(b, "sections", c.Sections)
	return append(response.AppendInt(b, `,"viewers":`, viewers), `}}`...)
}

func appendHeat(b []byte, eventID string) []byte {
	return response.AppendString(b, `{"heat":{"event_id":`, eventID)
}

func appendClasses(b []byte, name string, list []engine.HeatClass) []byte {
	if len(list) == 0 {
		return b
	}
	b = append(b, `,"`+name+`":[`...)
	for _, c := range list {
		b = response.AppendUint(b, `[`, c.Index)
		b = append(b, ',', '0'+c.Class, ']', ',')
	}
	return response.CloseList(b)
}
