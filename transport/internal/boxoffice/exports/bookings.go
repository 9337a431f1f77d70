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

// This file exports bookings for applications, with IDs and exact amounts. A sheet has one row for each ticket. The money comes from
// the booking's ledger, which is its list of payments and refunds with their totals. An export can be limited to one event, and then
// shows only that event's tickets and its share of the ledger.

// ticketColumns names the columns: of the booking, of the ticket, of the order, and of the booking's money. price_text and the
// local times are for people. Add new columns at the end, because some applications read columns by position.
var ticketColumns = slices.Concat([]string{
	"booking_id", "event_id", "holder_id", "status", "payment_status", "payment_method", "payment_id", "booked_at", "cancelled_at",
	"ticket_id", "seat_id", "area_id", "section", "row", "number", "category", "price", "currency", "price_text",
	"ticket_type", "name", "order_reference", "email", "metadata", "imported", "checked_in_at", "seller",
}, totalColumns, []string{"for_resale", "booking_fee", "voucher", "booked_local", "cancelled_local", "checked_in_local"},
	[]string{"booking_code", "buyer_name", "accepted_terms", "terms_accepted_at", "price_tax", "price_without_tax", "price_tax_rates"}, taxColumns,
	[]string{"transferred", "package"})

// Bookings writes the head of a list of bookings, and returns a writer for them. A sheet has a row for each ticket, and one for a
// booking that has none left.
func Bookings(f Format, to io.Writer, s Selection) (Writer[engine.Booking], error) {
	if !f.IsSheet() {
		return NDJSON[engine.Booking](to), nil
	}
	times := newVenueTimes(s)
	return newRows(f, to, ticketColumns, func(b *engine.Booking) ([][]any, error) { return ticketRows(b, s.EventID, times) })
}

// ticketRows returns a row for each of a booking's tickets, limited to one event unless eventID is "". Only the first row holds the
// booking's money, so that the columns can be added up.
func ticketRows(b *engine.Booking, eventID string, times venueTimes) (all [][]any, _ error) {
	tickets := b.Tickets
	if eventID != "" {
		tickets = slices.DeleteFunc(slices.Clone(tickets), func(t engine.Ticket) bool { return t.EventID != eventID })
	}

	// The money cells stay empty if the booking has no ledger.
	share := ledgerOf(b, eventID)
	money := make([]any, len(totalColumns)+3) // the totals, for_resale, booking_fee and voucher
	currency := ""
	if share != nil {
		money = moneyCells(share, b.Ledger.TermsOf(eventID))
		currency = share.Currency
	}

	// A booking without tickets still gets a row, for its money.
	if len(tickets) == 0 {
		tickets = []engine.Ticket{{EventID: cmp.Or(eventID, b.EventID)}}
	}

	// Write the rows, in the order of ticketColumns. slices.Concat copies the cells, so clearing the booking's money after
	// the first row empties it only in the following rows.
	checkout := []any{b.Code, b.BuyerName, strings.Join(b.AcceptedTerms, " "), timeCell(b.TermsAcceptedAt)}
	ledgerSums := append(taxOfLedger(share).cells(forApplications), transferred(share))
	for i := range tickets {
		t := &tickets[i]
		local, err := times.cells(t.EventID, &b.BookedAt, b.CancelledAt, t.CheckedInAt)
		if err != nil {
			return nil, err
		}
		all = append(all, slices.Concat(ticketCells(b, t, currency), money, local, checkout, taxOfTicket(t).cells(forApplications), ledgerSums, []any{b.Package}))
		clear(ledgerSums)
		clear(money)
	}
	return all, nil
}

// ticketCells returns the first cells of a ticket's row, up to the column seller. currency is used if the ticket has no price.
func ticketCells(b *engine.Booking, t *engine.Ticket, currency string) []any {
	var price, priceText, imported any
	if t.Price != nil {
		priceText = t.Price.String()
		price = *t.Price
		currency = t.Price.Currency
	}
	if b.Imported {
		imported = "true"
	}
	status := b.Status
	if nightStatus(b, t.EventID) != "" { // marked as cancelled, so that an import of this file skips the row
		status = engine.BookingCancelled
	}
	return []any{
		b.BookingID, t.EventID, b.HolderID, status, b.PaymentStatus, b.PaymentMethod, b.PaymentID, timeCell(&b.BookedAt), timeCell(b.CancelledAt),
		t.TicketID, t.SeatID, t.AreaID, t.Section, t.Row, t.Number, t.Category, price, currency, priceText,
		t.TicketType, cmp.Or(t.Name, b.Names[t.SeatID]), b.OrderReference, b.Email, metadataCell(b.Metadata), imported, timeCell(t.CheckedInAt), b.Seller,
	}
}

// nightStatus returns how a booking for several events (its nights) has ended in one of them, for example by a cancellation or an
// exchange. It returns "" if the booking is still valid there.
func nightStatus(b *engine.Booking, eventID string) engine.ItemStatus {
	if i := slices.IndexFunc(b.Items, func(it engine.HoldItem) bool { return it.EventID == eventID }); i >= 0 {
		return b.Items[i].Status
	}
	return ""
}

// moneyCells returns the cells for totalColumns, for_resale, booking_fee and voucher.
func moneyCells(l *ledger.Ledger, terms ledger.Terms) []any {
	return append(totals(l), engine.Money{Amount: l.ForResale, Currency: l.Currency}, engine.Money{Amount: terms.BookingFees, Currency: l.Currency}, terms.Voucher)
}

func metadataCell(fields map[string]any) string {
	if len(fields) == 0 {
		return ""
	}
	return jsonCell(fields)
}

// jsonCell returns a value as JSON. It escapes all control and bidirectional characters, which could manipulate a
// terminal. encoding/json escapes control characters only below U+0020.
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
