package letter

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/mail"
)

type ticketCard struct {
	Position string
	Place    string
	Details  string
	Name, ID string
	QRCode   *Image // nil if the ticket has no code
	QRLabel  string
}

var orderKinds = []mail.Kind{mail.Tickets, mail.OrderChanged, mail.OrderCancelled, mail.EventPostponed, mail.EventCancelled, mail.RefundChanged}

func isAboutOrder(m *mail.Message) bool { return slices.Contains(orderKinds, m.Kind) && hasOrders(m) }

func (w *writer) order(whole *mail.Order) error {
	// Show only the nights that have changed, except in a span.
	o := newsOf(whole)
	if whole.IsSpan {
		o = whole
		w.isSpan = true
	}

	// A ticket that is offered for resale is not valid, but is still the buyer's.
	valid, codes := countTickets(o)
	validInWhole, _ := countTickets(whole)
	owned := valid + o.ForResale
	ownedInWhole := validInWhole + whole.ForResale

	// Write the introduction, the money, and the notices.
	hasOtherTickets := ownedInWhole > owned
	onlySomeNights := len(o.Events) < len(whole.Events)
	w.introduce(o, valid, hasOtherTickets)
	w.showsPrices = showsAllPrices(o, w.ticketsLeft)
	w.receipt(o)
	w.refunds(o, onlySomeNights)
	if codes > w.ticketsLeft {
		w.Notices = append(w.Notices, w.fill(w.texts.MoreTickets, strconv.Itoa(w.ticketsLeft), strconv.Itoa(codes)))
	}
	if o.ForResale > 0 && valid > 0 {
		w.Notices = append(w.Notices, w.forResale(o))
	}
	if ownedInWhole > 0 {
		w.Button = w.orderLink(whole)
		w.Notes = append(w.Notes, w.texts.KeepPrivate)
	}

	if o.IsSpan {
		return w.stay(o, codes)
	}
	if len(o.Passes) > 0 {
		card := eventCard{Name: Line(o.Package.DisplayName), When: w.texts.Pass, Where: where(mainEvent(o))}
		if err := w.addCard(card, o.Passes, codes); err != nil {
			return err
		}
	}
	for i := range o.Events {
		ev := &o.Events[i]
		if err := w.addCard(w.night(o, ev), ev.Tickets, codes); err != nil {
			return err
		}
	}
	return nil
}

// refundChanged is for an order whose money has moved, but whose tickets have not changed.
func (w *writer) refundChanged(o *mail.Order) {
	hasNoRefund := o.Amount != nil && o.Refunded == nil && o.Owed == nil
	if hasNoRefund {
		w.withoutTickets(o, w.texts.NewReceipt, w.texts.NewReceiptIntro)
	} else {
		w.withoutTickets(o, w.texts.RefundNews, w.texts.RefundNewsIntro)
	}
}

// linkOnly is for an order whose tickets may change again without a message.
func (w *writer) linkOnly(o *mail.Order) { w.withoutTickets(o, w.texts.Changed, w.texts.LinkOnlyIntro) }

// withoutTickets writes a message with an order's money and its link.
func (w *writer) withoutTickets(o *mail.Order, title, intro string) {
	main := mainEvent(o)
	card := eventCard{Name: topicOf(o), When: w.when(main)}
	topic := card.Name
	if o.IsSpan {
		card.Name, card.When = w.stayTopic(o)
		topic = w.facts(card.Name, card.When)
	}
	w.begin(title, topic, intro)
	w.receipt(o)
	w.refunds(o, false)
	if valid, _ := countTickets(o); valid+o.ForResale > 0 {
		w.Button = w.orderLink(o)
		w.Notes = append(w.Notes, w.texts.KeepPrivate)
	} else {
		card.Status = w.night(o, main).Status
	}
	w.Events = []eventCard{card}
}

// newsOf returns an order with only the nights that its message is about.
func newsOf(whole *mail.Order) *mail.Order {
	o := *whole
	o.Events = slices.DeleteFunc(slices.Clone(o.Events), func(ev mail.Event) bool { return ev.Unchanged })
	if len(o.Events) == 0 || len(o.Events) == len(whole.Events) {
		return whole
	}

	// What describes the order as a whole does not apply to a selection of its nights.
	o.Package = mail.Package{}
	o.Passes = nil
	o.ForResale = 0
	for i := range o.Events {
		o.ForResale += o.Events[i].ForResale
	}
	return &o
}

// countTickets counts valid tickets and their QR codes.
func countTickets(o *mail.Order) (valid, codes int) {
	for i := range o.Events {
		for _, t := range o.Events[i].Tickets {
			valid++
			if !t.OnPass {
				codes++
			}
		}
	}
	return valid, codes + len(o.Passes)
}

func (w *writer) night(o *mail.Order, ev *mail.Event) eventCard {
	card := w.event(ev)
	if len(o.Passes) > 0 && card.Where == where(mainEvent(o)) {
		card.Where = ""
	}

	switch {
	case ev.Exchanged && len(ev.Tickets) == 0:
		card.Status = w.texts.Exchanged
	case ev.Cancelled:
		card.Status = w.texts.EventIsOff
		card.Note = unlimitedLine(ev.CancelReason)
	case len(ev.Tickets) > 0:
	case ev.ForResale > 0, len(o.Events) == 1 && o.ForResale > 0:
		card.Status = w.texts.ForResale
	case ev.Resold:
		card.Status = w.texts.Resold
	default:
		card.Status = w.texts.TicketsAreVoid
	}

	for _, place := range w.places(ev.ResoldPlaces, withOwnCode) {
		card.GivenBack = append(card.GivenBack, w.texts.Resold+w.texts.Colon+place)
	}
	for _, place := range w.places(ev.ListedPlaces, withOwnCode) {
		card.GivenBack = append(card.GivenBack, w.texts.ForResale+w.texts.Colon+place)
	}

	if places := w.places(ev.Tickets, coveredByPass); len(places) > 0 && !slices.Equal(places, w.places(o.Passes, withOwnCode)) {
		card.Held = places
		if !o.IsSpan { // the note's text says "season pass", which would be wrong for a stay
			card.Note = w.texts.OnPass
		}
	}
	return card
}

const (
	coveredByPass = true
	withOwnCode   = false
)

func (w *writer) places(tickets []mail.Ticket, onPass bool) (all []string) {
	for _, t := range tickets {
		if t.OnPass == onPass {
			all = append(all, w.place(&t))
		}
	}
	slices.Sort(all)
	return all
}

// addCard adds as many QR codes as the message has room for. total counts those of all cards.
func (w *writer) addCard(card eventCard, tickets []mail.Ticket, total int) error {
	for i := range tickets {
		if tickets[i].OnPass || w.ticketsLeft == 0 {
			continue
		}
		w.ticketsShown++
		t, err := w.ticket(&tickets[i], w.ticketsShown, total)
		if err != nil {
			return err
		}
		card.Tickets = append(card.Tickets, t)
		w.ticketsLeft--
	}
	w.Events = append(w.Events, card)
	return nil
}

func topicOf(o *mail.Order) string {
	return cmp.Or(Line(o.Package.DisplayName), eventName(mainEvent(o))+others(len(currentEvents(o))))
}

// introduce begins a message about the nights in o. tickets counts their valid tickets, and hasOthers says whether other nights
// have some too.
func (w *writer) introduce(o *mail.Order, tickets int, hasOthers bool) {
	topic := topicOf(o)
	changed := w.texts.ChangedIntro
	if o.IsSpan {
		topic = w.facts(w.stayTopic(o))
	}
	if hasOthers && w.msg.Kind != mail.EventCancelled {
		w.Notices = append(w.Notices, w.texts.OthersStay)
		changed = w.texts.NightsIntro
	}

	if w.msg.ZoneCorrected {
		w.begin(w.texts.Zone, topic, w.texts.ZoneIntro)
		return
	}
	allForResale := tickets == 0 && o.ForResale > 0
	eventHasNews := w.msg.Kind == mail.EventPostponed || w.msg.Kind == mail.EventCancelled // that matters more than the resale
	if allForResale && !eventHasNews {
		w.begin(w.texts.Changed, topic, w.forResale(o))
		return
	}

	switch w.msg.Kind {
	case mail.OrderChanged:
		w.begin(w.texts.Changed, topic, changed)
	case mail.OrderCancelled:
		w.begin(w.texts.Cancelled, topic, w.texts.CancelledIntro)
	case mail.EventPostponed:
		intro := w.texts.MovedOneOf // the message's data does not say which event has moved
		if len(o.Events) == 1 {
			intro = w.fill(w.texts.MovedIntro, w.when(&o.Events[0]))
		}
		w.begin(w.texts.Moved, topic, intro)
	case mail.EventCancelled:
		if off := cancelledEvents(newsOf(o)); len(off) > 0 {
			topic = eventName(&off[0]) + others(len(off))
		}
		if tickets > 0 || hasOthers {
			w.begin(w.texts.CalledOff, topic, w.texts.CalledOffOneOf)
		} else {
			w.begin(w.texts.CalledOff, topic, w.texts.CalledOffIntro)
		}
	default:
		intro := w.texts.TicketsIntro
		if len(o.Passes) > 0 && !o.IsSpan {
			intro = w.texts.PassIntro
		}
		w.begin(w.texts.Tickets, topic, intro)
	}
}

func (w *writer) forResale(o *mail.Order) string {
	return w.fill(w.texts.ForResaleNote, strconv.Itoa(o.ForResale))
}

func (w *writer) ticket(t *mail.Ticket, number, total int) (card ticketCard, err error) {
	price := ""
	if w.showsPrices {
		price = w.money(t.Price)
	}
	card = ticketCard{
		Position: w.fill(w.texts.Nth, strconv.Itoa(number), strconv.Itoa(total)), Place: w.place(t),
		Details: w.facts(Line(t.Category), Line(t.Type), price), Name: Line(t.Name), ID: Line(t.TicketID), QRLabel: w.texts.QRCode,
	}
	if t.QRCode != "" {
		card.QRCode, err = w.qrCode(t.QRCode, number)
	}
	return card, err
}

// hasWord matches a section's name that needs no label, such as "Stalls" or "Sector 5".
var hasWord = regexp.MustCompile(`\pL{4}`)

// saysItsKind matches the name of a table or a box that needs no label, such as "Box A".
var saysItsKind = regexp.MustCompile(`\pL{3}`)

func (w *writer) place(t *mail.Ticket) string {
	if t.Area != "" && w.isSpan { // the area is a type of room, or a class
		return w.facts(Line(t.Area))
	}
	if t.Area != "" {
		return w.facts(w.texts.Standing, Line(t.Area))
	}
	var pieces []string
	row := cmp.Or(map[string]string{"table": w.texts.Table, "booth": w.texts.Booth, "box": w.texts.Box}[t.RowKind], w.texts.Row)
	for _, f := range []fact{{w.texts.Section, t.Section}, {row, t.Row}, {w.texts.Seat, t.Number}} {
		isNamedSection := f.Label == w.texts.Section && hasWord.MatchString(f.Value)
		isNamedTableOrBox := f.Label == row && t.RowKind != "" && saysItsKind.MatchString(f.Value)
		if isNamedSection || isNamedTableOrBox {
			pieces = append(pieces, w.isolate(Line(f.Value)))
		} else if f.Value != "" {
			pieces = append(pieces, f.Label+"\u00a0"+w.isolate(Line(f.Value)))
		}
	}
	return strings.Join(pieces, " · ")
}

func (w *writer) orderLink(o *mail.Order) *link {
	return &link{w.texts.ShowTickets, w.site.eventURL(mainEvent(o).EventID, "order", o.Link)}
}

func reference(o *mail.Order) string { return Line(cmp.Or(o.Code, o.BookingID)) }

// currentEvents returns the events that an order is named after.
func currentEvents(o *mail.Order) []mail.Event {
	if current := eventsWhere(o, func(ev mail.Event) bool { return len(ev.Tickets) > 0 || ev.ForResale > 0 }); len(current) > 0 {
		return current
	}
	if last := eventsWhere(o, func(ev mail.Event) bool { return !ev.Exchanged }); len(last) > 0 {
		return last
	}
	return o.Events
}

func mainEvent(o *mail.Order) *mail.Event {
	current := currentEvents(o)
	return &current[max(0, slices.IndexFunc(current, func(ev mail.Event) bool { return len(ev.Tickets) > 0 }))]
}

func cancelledEvents(o *mail.Order) []mail.Event {
	return eventsWhere(o, func(ev mail.Event) bool { return ev.Cancelled && !ev.Exchanged })
}

func eventsWhere(o *mail.Order, wanted func(mail.Event) bool) []mail.Event {
	return slices.DeleteFunc(slices.Clone(o.Events), func(ev mail.Event) bool { return !wanted(ev) })
}

func others(events int) string {
	if events < 2 {
		return ""
	}
	return fmt.Sprintf(" (+%d)", events-1)
}
