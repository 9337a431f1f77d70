package exports

import (
	"fmt"
	"io"
	"strings"

	"github.com/usherhq/usher/engine/renewal"
)

var renewalColumns = []string{
	"from_booking_id", "from_code", "holder_id", "buyer_name", "email", "status", "event_id", "seat_ids", "areas", "missed", "types_dropped",
	"hold_id", "amount", "currency", "expires_at", "booking_id", "link",
}

// Renewals returns a writer of a row for each subscriber. The column "missed" lists the places that could not be held.
func Renewals(f Format, to io.Writer) (Writer[renewal.Item], error) {
	return newRows(f, to, renewalColumns, func(s *sheet, it *renewal.Item) error {
		var areas, missed []string
		for _, a := range it.Areas {
			areas = append(areas, fmt.Sprintf("%s: %d", a.AreaID, a.Quantity))
		}
		for _, m := range it.Missed {
			missed = append(missed, fmt.Sprintf("%s: %s", m.SeatID+m.AreaID, m.Reason))
		}
		var amount, currency, dropped any
		if it.Amount != nil {
			amount = *it.Amount
			currency = it.Amount.Currency
		}
		if it.TypesDropped {
			dropped = "true"
		}
		return s.row(
			it.FromBookingID, it.FromCode, it.HolderID, it.BuyerName, it.Email, it.Status, it.EventID,
			strings.Join(it.SeatIDs, ", "), strings.Join(areas, ", "), strings.Join(missed, ", "), dropped,
			it.HoldID, amount, currency, timeCell(&it.ExpiresAt), it.BookingID, it.Link,
		)
	})
}
