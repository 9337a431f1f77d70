package exports

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
)

// Add new columns at the end: some applications read them by position. price_text and the local times are for people.
var ticketColumns = slices.Concat([]string{
	"booking_id", "event_id", "holder_id", "status", "payment_status", "payment_method", "payment_id", "booked_at", "cancelled_at",
	"ticket_id", "seat_id", "area_id", "section", "row", "number", "category", "price", "currency", "price_text",
	"ticket_type", "name", "order_reference", "email", "metadata", "imported", "checked_in_at", "seller",
}, totalColumns, []string{"for_resale", "booking_fee", "voucher", "booked_local", "cancelled_local", "checked_in_local"},
	[]string{"booking_code", "buyer_name", "accepted_terms", "terms_accepted_at", "price_tax", "price_without_tax", "price_tax_rates"}, taxColumns,
	[]string{"transferred", "package", "through", "nights"})

// Bookings returns a writer of bookings for applications, with IDs and exact amounts.
func Bookings(f Format, to io.Writer, s Selection) (Writer[engine.Booking], error) {
	if !f.IsSheet() {
		return NDJSON[engine.Booking](to), nil
	}
	times := newVenueTimes(s)
	return newRows(f, to, ticketColumns, func(out *sheet, b *engine.Booking) error { return ticketRows(out, b, s.EventID, times) })
}

// ticketRows writes a row for each of a booking's tickets, limited to one event unless eventID is "". Only the first row holds the
// booking's money, so that the columns can be added up.
func ticketRows(s *sheet, b *engine.Booking, eventID string, times venueTimes) error {
	tickets := ticketsAndUnits(b)
	isElsewhere := func(t engine.Ticket) bool { return t.EventID != eventID }
	if eventID != "" && slices.ContainsFunc(tickets, isElsewhere) {
		tickets = slices.DeleteFunc(slices.Clone(tickets), isElsewhere)
	}

	// A booking without tickets still gets a row, for its money.
	if len(tickets) == 0 {
		tickets = []engine.Ticket{{EventID: cmp.Or(eventID, b.EventID)}}
	}

	share := ledgerOf(b, eventID)
	texts := bookingTexts{bookedAt: timeCell(&b.BookedAt), cancelledAt: timeCell(b.CancelledAt), metadata: metadataCell(b.Metadata)}
	if share != nil {
		texts.currency = share.Currency
	}
	if b.Imported {
		texts.imported = "true"
	}
	nights := nightsCell(b)
	terms := strings.Join(b.AcceptedTerms, " ")
	termsAt := timeCell(b.TermsAcceptedAt)

	for i := range tickets {
		t := &tickets[i]
		zone, err := times.zone(t.EventID)
		if err != nil {
			return err
		}
		addTicket(s, b, t, &texts)
		addMoney(s, share, b, eventID)
		s.add(localText(&b.BookedAt, zone), localText(b.CancelledAt, zone), localText(t.CheckedInAt, zone), b.Code, b.BuyerName, terms, termsAt)
		taxOfTicket(t).addTo(s, forApplications)
		addTaxAndTransferred(s, share)
		if err := s.row(b.Package, b.Through, nights); err != nil {
			return err
		}
		share = nil
	}
	return nil
}

// ticketsAndUnits returns a booking's tickets, and a stand-in for each unit of its stocks, which has a row but no ticket.
func ticketsAndUnits(b *engine.Booking) []engine.Ticket {
	if b.Counts == nil || b.Status != engine.BookingBooked {
		return b.Tickets
	}
	items := b.Items
	if len(items) == 0 {
		items = []engine.HoldItem{{EventID: b.EventID, Counts: b.Counts}}
	}
	tickets := slices.Clip(b.Tickets)
	for _, item := range items {
		for _, a := range item.Counts.Areas() {
			tickets = append(tickets, slices.Repeat([]engine.Ticket{{EventID: item.EventID, AreaID: a.AreaID}}, a.Quantity)...)
		}
	}
	return tickets
}

// nightsCell returns on how many nights a stay has tickets, by which an import knows that it has them all. It is nil for other bookings.
func nightsCell(b *engine.Booking) any {
	if b.Through == "" || len(b.Tickets) == 0 {
		return nil
	}
	return count(len(slices.CompactFunc(slices.Clone(b.Tickets), func(x, y engine.Ticket) bool { return x.EventID == y.EventID })))
}

type bookingTexts struct {
	bookedAt, cancelledAt, metadata, imported string
	currency                                  string // for a ticket without a price
}

func addTicket(s *sheet, b *engine.Booking, t *engine.Ticket, texts *bookingTexts) {
	status := b.Status
	if nightStatus(b, t.EventID) != "" { // marked as cancelled, so that an import of this file skips the row
		status = engine.BookingCancelled
	}
	s.add(b.BookingID, t.EventID, b.HolderID, status, b.PaymentStatus, b.PaymentMethod, b.PaymentID, texts.bookedAt, texts.cancelledAt)
	s.add(t.TicketID, t.SeatID, t.AreaID, t.Section, t.Row, t.Number, t.Category)
	if t.Price != nil {
		s.add(*t.Price, t.Price.Currency, t.Price.String())
	} else {
		s.add(nil, texts.currency, nil)
	}
	s.add(t.TicketType, cmp.Or(t.Name, b.Names[t.SeatID]), b.OrderReference, b.Email, texts.metadata, texts.imported, timeCell(t.CheckedInAt), b.Seller)
}

// nightStatus returns how a booking for several events has ended in one of them, or "" if it is still valid there.
func nightStatus(b *engine.Booking, eventID string) engine.ItemStatus {
	if i := slices.IndexFunc(b.Items, func(it engine.HoldItem) bool { return it.EventID == eventID }); i >= 0 {
		return b.Items[i].Status
	}
	return ""
}

func addMoney(s *sheet, share *ledger.Ledger, b *engine.Booking, eventID string) {
	if share == nil {
		s.skip(len(totalColumns) + 3)
		return
	}
	terms := b.Ledger.TermsOf(eventID)
	addTotals(s, share)
	addAmounts(s, share.Currency, share.ForResale, terms.BookingFees)
	s.add(terms.Voucher)
}

func metadataCell(fields map[string]any) string {
	if len(fields) == 0 {
		return ""
	}
	return jsonCell(fields)
}

// jsonCell escapes all control and bidirectional characters, which could manipulate a terminal. encoding/json escapes control
// characters only below U+0020.
func jsonCell(value any) string {
	raw, _ := json.Marshal(value) // the engine stores only strings, numbers and bools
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
