package exports

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/ledger"
)

// Net is Paid − Refunded − To pay out − Charged back + Exchanged. Package bookinglist detects a human-readable export by these
// headings.
var moneyHeadings = []string{"Currency", "Paid", "Refunded", "To pay out", "Charged back", "Exchanged", "Net", "Of which kept"}

func readableMoney(l *ledger.Ledger) []any {
	if l.Currency == "" {
		return make([]any, len(moneyHeadings))
	}
	return withAmounts(nil, l.Currency, l.Paid, l.Refunded-l.Owed, l.Owed, l.ChargedBack, l.Transferred, l.Net, l.Kept)
}

var orderHeadings = slices.Concat(
	[]string{"Order", "Buyer", "E-mail", "Status", "Event", "Event date"}, placeHeadings, []string{"Name on ticket", "Price"}, moneyHeadings,
	[]string{"Of which fees", "Voucher", "Payment method", "Seller", "Ordered", "Cancelled", "Checked in", "Time zone", "Reference", "Details"},
	taxHeadings("Price"), taxHeadings("Net"),
)

// Orders returns a writer of a row for each ticket. If eventID is set, it shows only that event's tickets and money.
func (n *Names) Orders(f Format, to io.Writer, eventID string) (Writer[engine.Booking], error) {
	return newRows(f, to, orderHeadings, func(s *sheet, b *engine.Booking) error {
		fees := n.feesOf(b)

		events := []string{cmp.Or(eventID, b.EventID)}
		for _, it := range b.Items {
			if eventID == "" && !slices.Contains(events, it.EventID) {
				events = append(events, it.EventID)
			}
		}
		for _, id := range events {
			if err := n.orderRows(s, b, id, fees); err != nil {
				return err
			}
		}
		return nil
	})
}

// orderRows writes a booking's rows in one event. Only the first has the money, so that the columns can be added up.
func (n *Names) orderRows(s *sheet, booking *engine.Booking, eventID string, fees map[string]int64) error {
	event := n.event(eventID)
	share := cmp.Or(ledgerOf(booking, eventID), &ledger.Ledger{})
	money := append(readableMoney(share), nil) // the extra cell is "Of which fees"
	voucher := cmp.Or(booking.Ledger, &ledger.Ledger{}).TermsOf(eventID).Voucher
	if fee, known := fees[eventID]; known {
		money[len(money)-1] = engine.Money{Amount: fee, Currency: share.Currency}
	}
	methods := paymentMethodsCell(share)
	order := []any{booking.Code, booking.BuyerName, booking.Email, orderStatus(booking, eventID, event, share), event.name, event.when}
	details := detailsCell(booking.Metadata)
	tax := taxOfLedger(share)

	write := func(t *engine.Ticket, place []any) error {
		var price any
		if t.Price != nil {
			price = *t.Price
		}
		s.add(order...)
		s.add(place...)
		s.add(t.Name, price)
		s.add(money...)
		s.add(voucher, methods, booking.Seller, localCell(&booking.BookedAt, event.zone), localCell(booking.CancelledAt, event.zone))
		s.add(localCell(t.CheckedInAt, event.zone), event.zone.String(), booking.OrderReference, details)
		taxOfTicket(t).addTo(s, forPeople)
		tax.addTo(s, forPeople)
		tax = taxed{}
		clear(money[1:]) // keep the currency, which also applies to each ticket's price
		return n.endRow(s)
	}

	// A booking without tickets still gets a row, for its money.
	hasTickets := false
	tickets := ticketsAndUnits(booking)
	for i := range tickets {
		if t := &tickets[i]; t.EventID == eventID {
			hasTickets = true
			if err := write(t, n.place(t)); err != nil {
				return err
			}
		}
	}
	if !hasTickets {
		return write(&engine.Ticket{}, make([]any, len(placeHeadings)))
	}
	return nil
}

func (n *Names) endRow(s *sheet) error {
	if n.err != nil {
		return n.err
	}
	return s.row()
}

func paymentMethodsCell(l *ledger.Ledger) string {
	var names []string
	for _, entry := range l.Entries {
		if name := methodName(entry.Method); entry.Type == ledger.Payment && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return strings.Join(names, " and ")
}

func detailsCell(fields map[string]any) string {
	var list []string
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		list = append(list, fmt.Sprintf("%s: %v", key, fields[key]))
	}
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) {
			return ' '
		}
		return r
	}, strings.Join(list, ", "))
}

var ledgerHeadings = slices.Concat(
	[]string{"Time", "Order", "Buyer", "Event", "Event date", "Entry", "Status", "Method", "By", "Amount"}, moneyHeadings,
	[]string{"Voucher", "Paid out on", "Time zone", "Reference", "Payment reference"}, taxHeadings("Net"),
)

func (n *Names) Ledgers(f Format, to io.Writer, eventID string) (Writer[engine.Booking], error) {
	return newRows(f, to, ledgerHeadings, func(s *sheet, b *engine.Booking) error {
		share := cmp.Or(ledgerOf(b, eventID), &ledger.Ledger{})
		for i, entry := range share.Entries {
			event := n.event(entry.EventID)

			by := entry.PaidOutBy
			state := entryStates[entry.State]
			if entry.Type == ledger.Payment {
				by = entry.Seller
			}
			if entry.State == ledger.Succeeded && !entry.PaidOutAt.IsZero() {
				state = "Paid out"
			}
			if entry.Refused {
				state = "Refused"
			}

			single := ledger.New(share.Currency, share.Entries[i:i+1])
			s.add(localCell(&entry.At, event.zone), b.Code, b.BuyerName, event.name, event.when, entryName(&entry), state)
			s.add(methodName(cmp.Or(entry.PaidOutWith, entry.Method)), by, engine.Money{Amount: entry.Amount, Currency: share.Currency})
			s.add(readableMoney(single)...)
			s.add(entry.Voucher, localCell(&entry.PaidOutAt, event.zone), event.zone.String(), b.OrderReference, entry.PaymentID)
			taxOfLedger(single).addTo(s, forPeople)
			if err := n.endRow(s); err != nil {
				return err
			}
		}
		return nil
	})
}

var attendeeHeadings = slices.Concat([]string{"Name on ticket", "Buyer", "Order"}, placeHeadings, []string{"Checked in", "Door", "Time zone", "Reference"})

// Attendees returns a writer of a row for each attendee. It omits ticket IDs, since they grant entry.
func (n *Names) Attendees(f Format, to io.Writer) (Writer[boxoffice.Guest], error) {
	return newRows(f, to, attendeeHeadings, func(s *sheet, g *boxoffice.Guest) error {
		zone := n.event(g.EventID).zone
		s.add(g.Name, n.order(g.BookingID).buyer, g.BookingCode)
		s.add(n.place(&g.Ticket)...)
		s.add(localCell(g.CheckedInAt, zone), g.Door, zone.String(), g.OrderReference)
		return n.endRow(s)
	})
}
