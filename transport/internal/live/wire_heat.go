package live

import (
	"encoding/base64"

	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/transport/internal/response"
)

// This file encodes heat, which says how contested an event's seats are. Each seat and each section has a heat class, a number of
// one digit. Heat frames are JSON in both subprotocols, and also give the number of viewers: the clients who look at the event.

// appendHeatClasses appends the frame that gives a subscriber all of an event's heat. The seats' classes stay packed, in base64.
// The sections' classes become a list of numbers.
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

// appendHeatChange appends the text frame with the seats and sections whose heat class has changed. Empty lists are
// left out.
func appendHeatChange(b []byte, eventID string, change heat.Change, viewers int) []byte {
	b = beginHeat(b, eventID)
	b = appendClasses(b, "seats", change.Seats)
	b = appendClasses(b, "sections", change.Sections)
	return append(response.AppendInt(b, `,"viewers":`, viewers), `}}`...)
}

// beginHeat opens the two JSON objects of a heat frame.
func beginHeat(b []byte, eventID string) []byte {
	return response.AppendString(b, `{"heat":{"event_id":`, eventID)
}

// appendClasses appends a JSON member with the given name that lists pairs of an index and its class, unless list is empty.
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
