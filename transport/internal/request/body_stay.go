package request

import (
	"slices"

	"github.com/usherhq/usher/engine"
)

// StayNights returns nil if the body lists no nights.
func StayNights(body *Fields) []engine.StayNight {
	body.AtMost("nights", engine.MaxSpan)
	return OptionalObjects(body, "nights", readStayNight)
}

func readStayNight(body *Fields) engine.StayNight {
	if !slices.ContainsFunc([]string{"seat_ids", "seats", "areas", "counts"}, body.Has) {
		return engine.StayNight{EventID: body.Text("event_id")}
	}
	body.Forbid("is not for a night of a stay", "stock_id", "best", "ticket_types", "voucher", "expected", "if_version", "channel_key")
	item := readItem(body)
	return engine.StayNight{EventID: item.EventID, SeatIDs: item.SeatIDs, Areas: item.Areas, Tickets: item.Tickets}
}
