package letter

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/tax"
)

type ticketCard struct {
	Position, Place, Details, Name, ID string
	QRCode                             *Image
	QRLabel                            string
}

var orderKinds = []mail.Kind{mail.Tickets, mail.OrderChanged, mail.OrderCancelled, mail.EventPostponed, mail.EventCancelled}

func isAboutOrder(m *mail.Message) bool { return slices.Contains(orderKinds, m.Kind) && hasOrders(m) }

func (w *writer) order(o *mail.Order) error {
	total := 0
	for i := range o.Events {
		total += len(o.Events[i].Tickets)
	}
	w.introduce(o, total)
	w.account(o)
	if total > w.ticketsLeft {
		w.Notices = append(w.Notices, w.fill(w.t.MoreTickets, strconv.Itoa(w.ticketsLeft), strconv.Itoa(total)))
	}
	if o.ForResale > 0 && total > 0 {
		w.Notices = append(w.Notices, w.forResale(o))
	}
	if total+o.ForResale > 0 {
		w.Button, w.Notes = w.orderLink(o), append(w.Notes, w.t.KeepPrivate)
	}
	number := 0
	for i := range o.Events {
		ev := &o.Events[i]
		card := w.event(ev)
		if ev.Cancelled {
			card.Status, card.Note = w.t.EventIsOff, unlimitedLine(ev.CancelReason)
		} else if len(ev.Tickets) == 0 && o.ForResale > 0 {
			card.Status = w.t.ForResale
		} else if len(ev.Tickets) == 0 {
			card.Status = w.t.TicketsAreVoid
		}
		for j := range min(len(ev.Tickets), w.ticketsLeft) {
			number++
			t, err := w.ticket(&ev.Tickets[j], number, total)
			if err != nil {
				return err
			}
			card.Tickets = append(card.Tickets, t)
		}
		w.Events, w.ticketsLeft = append(w.Events, card), w.ticketsLeft-len(card.Tickets)
	}
	return nil
}

func (w *writer) introduce(o *mail.Order, tickets int) {
	topic := eventName(mainEvent(o)) + others(len(o.Events))
	if tickets == 0 && o.ForResale > 0 && w.m.Kind != mail.EventPostponed {
		w.begin(w.t.Changed, topic, w.forResale(o))
		return
	}
	switch w.m.Kind {
	case mail.OrderChanged:
		w.begin(w.t.Changed, topic, w.t.ChangedIntro)
	case mail.OrderCancelled:
		w.begin(w.t.Cancelled, topic, w.t.CancelledIntro)
	case mail.EventPostponed:
		intro := w.t.MovedOneOf // the message does not say which
		if len(o.Events) == 1 {
			intro = w.fill(w.t.MovedIntro, w.when(&o.Events[0]))
		}
		w.begin(w.t.Moved, topic, intro)
	case mail.EventCancelled:
		if off := cancelledEvents(o); len(off) > 0 {
			topic = eventName(&off[0]) + others(len(off))
		}
		if tickets > 0 {
			w.begin(w.t.CalledOff, topic, w.t.CalledOffOneOf)
		} else {
			w.begin(w.t.CalledOff, topic, w.t.CalledOffIntro)
		}
	default:
		w.begin(w.t.Tickets, topic, w.t.TicketsIntro)
	}
}

func (w *writer) forResale(o *mail.Order) string {
	return w.fill(w.t.ForResaleNote, strconv.Itoa(o.ForResale))
}

// account says what was paid, and what comes back. It names only refunds that are recorded: an event's cancellation may be sent
// before they are, and need not have any.
func (w *writer) account(o *mail.Order) {
	w.Summary = []summaryRow{{Label: w.t.Booking, Value: reference(o)}}
	if o.Amount != nil {
		w.Summary = append(w.Summary, w.withTax(w.t.Paid, o.Amount, o.Tax))
	}
	if o.Refunded != nil {
		w.Summary = append(w.Summary, w.withTax(w.t.Refund, o.Refunded, o.RefundedTax))
		if w.m.Kind != mail.Tickets && w.m.Kind != mail.EventPostponed {
			w.Notices = append(w.Notices, w.fill(w.t.RefundNote, w.money(o.Refunded)))
		}
	}
	if o.Owed != nil {
		w.Summary = append(w.Summary, w.withTax(w.t.Owed, o.Owed, o.OwedTax))
		w.Notices = append(w.Notices, w.fill(w.t.OwedNote, w.money(o.Owed)))
	}
	if slices.ContainsFunc(w.Summary, func(row summaryRow) bool { return len(row.Parts) > 0 }) {
		w.Notes = append(w.Notes, w.t.NoInvoice)
	}
	switch returned := amount(o.Refunded) + amount(o.Owed); {
	case returned >= amount(o.Amount):
	case w.m.Kind == mail.EventCancelled && !slices.ContainsFunc(cancelledEvents(o), func(ev mail.Event) bool { return !ev.Refunds }):
		w.Notices = append(w.Notices, w.t.RefundsFollow)
	case w.m.Kind == mail.EventCancelled, w.m.Kind == mail.OrderCancelled && returned == 0:
		w.Notices = append(w.Notices, w.t.AskForRefund)
	}
}

// withTax splits an amount into net and taxes. Included and added taxes look alike, since all prices in a message contain both.
func (w *writer) withTax(label string, total *payment.Money, b *tax.Breakdown) summaryRow {
	row := summaryRow{Label: label, Value: w.money(total)}
	if b == nil || len(b.Rates) == 0 {
		return row
	}
	money := func(amount int64) string { return w.money(&payment.Money{Amount: amount, Currency: total.Currency}) }
	row.Parts = []fact{{w.t.Net, money(b.Net)}}
	for _, r := range b.Rates {
		name := w.isolate(Line(r.Name)) + " " + w.isolate(w.percent(r.Percent))
		if r.Base != b.Net {
			name += " " + w.fill(w.t.TaxBase, money(r.Base))
		}
		row.Parts = append(row.Parts, fact{name, money(r.Amount)})
	}
	return row
}

func amount(m *payment.Money) int64 {
	if m == nil {
		return 0
	}
	return m.Amount
}

func (w *writer) ticket(t *mail.Ticket, number, total int) (card ticketCard, err error) {
	card = ticketCard{
		Position: w.fill(w.t.Nth, strconv.Itoa(number), strconv.Itoa(total)), Place: w.place(t),
		Details: w.facts(Line(t.Category), Line(t.Type), w.money(t.Price)), Name: Line(t.Name), ID: Line(t.TicketID), QRLabel: w.t.QRCode,
	}
	if t.QRCode != "" {
		card.QRCode, err = w.qrCode(t.QRCode, number)
	}
	return card, err
}

// hasWord matches a section's name that needs no label, such as "Stalls" or "Sector 5".
var hasWord = regexp.MustCompile(`\pL{4}`)

// saysItsKind matches such a name of a table or a box, as "Box A".
var saysItsKind = regexp.MustCompile(`\pL{3}`)

func (w *writer) place(t *mail.Ticket) string {
	if t.Area != "" {
		return w.facts(w.t.Standing, Line(t.Area))
	}
	var parts []string
	row := cmp.Or(map[string]string{"table": w.t.Table, "booth": w.t.Booth, "box": w.t.Box}[t.RowKind], w.t.Row)
	for _, f := range []fact{{w.t.Section, t.Section}, {row, t.Row}, {w.t.Seat, t.Number}} {
		if f.Label == w.t.Section && hasWord.MatchString(f.Value) || f.Label == row && t.RowKind != "" && saysItsKind.MatchString(f.Value) {
			parts = append(parts, w.isolate(Line(f.Value)))
		} else if f.Value != "" {
			parts = append(parts, f.Label+"\u00a0"+w.isolate(Line(f.Value)))
		}
	}
	return strings.Join(parts, " · ")
}

func (w *writer) orderLink(o *mail.Order) *link {
	return &link{w.t.ShowTickets, w.site.eventURL(mainEvent(o).EventID, "order", o.Link)}
}

func reference(o *mail.Order) string { return Line(cmp.Or(o.Code, o.BookingID)) }

// mainEvent returns the first event for which an order has tickets, or else its first.
func mainEvent(o *mail.Order) *mail.Event {
	return &o.Events[max(0, slices.IndexFunc(o.Events, func(ev mail.Event) bool { return len(ev.Tickets) > 0 }))]
}

func cancelledEvents(o *mail.Order) []mail.Event {
	return slices.DeleteFunc(slices.Clone(o.Events), func(ev mail.Event) bool { return !ev.Cancelled })
}

// others follows the name of one of so many events.
func others(events int) string {
	if events < 2 {
		return ""
	}
	return fmt.Sprintf(" (+%d)", events-1)
}
