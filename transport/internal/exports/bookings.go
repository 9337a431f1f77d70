package exports

import (
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/formula"
)

// csvColumns names the columns: of the booking, of the ticket, and of the order. price is in minor units, for
// calculations; price_text is for people. Add new columns at the end, because some applications read columns by position.
var csvColumns = []string{
	"booking_id", "event_id", "holder_id", "status", "payment_status", "payment_method", "payment_id", "booked_at", "cancelled_at",
	"ticket_id", "seat_id", "area_id", "section", "row", "number", "category", "price", "currency", "price_text",
	"ticket_type", "name", "order_reference", "email", "metadata", "imported", "checked_in_at",
}

// csvBookings writes one line for each ticket. A booking that has no tickets left gets one line without a ticket.
type csvBookings struct {
	to    *csv.Writer
	event string // if set, only this event's tickets are written
}

// Bookings writes the head of a list of bookings, and returns a writer for them. If event is set, CSV has only its tickets.
func Bookings(media string, to io.Writer, event string) (Writer[engine.Booking], error) {
	if media != answer.TypeCSV {
		return NDJSON[engine.Booking](to), nil
	}
	c := csvBookings{csv.NewWriter(to), event}
	return c, c.to.Write(csvColumns)
}

func (c csvBookings) Write(page []engine.Booking) error {
	for i := range page {
		if err := c.write(&page[i]); err != nil {
			return err
		}
	}
	return nil
}

func (c csvBookings) write(b *engine.Booking) error {
	tickets := b.Tickets
	if c.event != "" {
		tickets = slices.DeleteFunc(slices.Clone(tickets), func(t engine.Ticket) bool { return t.EventID != c.event })
	}
	if len(tickets) == 0 {
		tickets = []engine.Ticket{{EventID: cmp.Or(c.event, b.EventID)}}
	}
	for i := range tickets {
		if err := c.to.Write(csvLine(b, &tickets[i])); err != nil {
			return err
		}
	}
	return nil
}

func (c csvBookings) Close() error {
	c.to.Flush()
	return c.to.Error()
}

func csvLine(b *engine.Booking, t *engine.Ticket) []string {
	cancelled, price, currency, priceText := "", "", "", ""
	if b.CancelledAt != nil {
		cancelled = b.CancelledAt.Format(time.RFC3339Nano)
	}
	if t.Price != nil {
		price, currency, priceText = strconv.FormatInt(t.Price.Amount, 10), t.Price.Currency, t.Price.String()
	}
	imported, checkedIn := "", ""
	if b.Imported {
		imported = "true"
	}
	if t.CheckedInAt != nil {
		checkedIn = t.CheckedInAt.Format(time.RFC3339Nano)
	}
	line := []string{
		b.BookingID, t.EventID, b.HolderID, string(b.Status), string(b.PaymentStatus), b.PaymentMethod, b.PaymentID,
		b.BookedAt.Format(time.RFC3339Nano), cancelled,
		t.TicketID, t.SeatID, t.AreaID, t.Section, t.Row, t.Number, t.Category, price, currency, priceText,
		t.TicketType, b.Names[t.SeatID], b.OrderReference, b.Email, metadataCell(b.Metadata), imported, checkedIn,
	}
	for i := range line {
		line[i] = formula.Harmless(line[i])
	}
	return line
}

// metadataCell returns a booking's metadata as JSON. It may have any characters, so it escapes those that a terminal would
// obey, which encoding/json does only below U+0020.
func metadataCell(fields map[string]any) string {
	if len(fields) == 0 {
		return ""
	}
	raw, _ := json.Marshal(fields) // the engine stores only strings, numbers and bools
	var cell strings.Builder
	for _, r := range string(raw) {
		if unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) {
			fmt.Fprintf(&cell, `\u%04x`, r)
		} else {
			cell.WriteRune(r)
		}
	}
	return cell.String()
}
