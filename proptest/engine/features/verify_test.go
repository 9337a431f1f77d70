package features

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
)

// auditEvery is the number of steps between two audits, each of which reads over thirty reports.
const auditEvery = 5

// verify compares all that the engine shows with the model.
func (w *world) verify() {
	w.catchUp()
	check(enginetest.Check(w.e))
	w.feed.follow(w.e)
	for _, o := range w.orders {
		w.verifyHold(o)
		if o.bookingID != "" {
			b := must(w.e.BookingByID(staff, o.bookingID))
			verifyTickets(o, &b, "booking")
			verifyMoney(o, &b, "booking")
			w.verifyTax(o, &b, "booking")
			w.verifyCode(o, &b)
			b = w.feed.bookings[o.bookingID]
			if !slices.ContainsFunc(o.tickets, (*ticket).isRemote) {
				verifyTickets(o, &b, "the feed's copy of")
			}
			verifyMoney(o, &b, "the feed's copy of")
			w.verifyTax(o, &b, "the feed's copy of")
			w.verifyResale(o)
			w.verifyPasses(o)
			w.verifyEndedCodes(o)
		}
	}
	same(w.bank.total(), atBank(w.orders), "the provider's books")
	w.verifyPackageSeats()
	if w.sellsSpans {
		w.verifySpanReads()
	}
	for _, n := range w.nights {
		w.verifySeats(n)
		w.verifyDoor(n)
		w.verifyDebts(n)
		w.verifyWaitlist(n)
		w.verifyTypes(n)
		for _, v := range must(w.e.ListVouchers(staff, engine.VoucherQuery{EventID: n.id})).Items {
			i := slices.IndexFunc(vouchers, func(known *voucher) bool { return known.code == v.Code })
			uses, tickets := w.usage(n, vouchers[i])
			same([2]int{v.Used, v.TicketsUsed}, [2]int{uses, tickets}, "the uses and tickets of", v.Code, "for", n.id)
		}
	}
	w.verified++
	if w.verified%auditEvery == 0 {
		check(w.audit(nil))
	}
}

// ticketView is what is compared of a ticket, besides its id.
type ticketView struct {
	event, place, kind, name string
	price                    cost
	inside                   bool
}

func (t *ticket) view() ticketView {
	return ticketView{t.night.id, t.night.layout[t.place], t.kind, t.name, t.cost(), isInside(t)}
}

func viewOf(t *engine.Ticket) ticketView {
	return ticketView{t.EventID, t.SeatID + t.AreaID, t.TicketType, t.Name, costOf(t.Tax, cents(t.Price)), t.CheckedInAt != nil}
}

func viewsOf(tickets []engine.Ticket) map[string]ticketView {
	views := make(map[string]ticketView)
	for _, t := range tickets {
		views[t.TicketID] = viewOf(&t)
	}
	return views
}

func verifyTickets(o *order, b *engine.Booking, source string) {
	same(b.BookingID, o.bookingID, source, o.bookingID)
	same(b.Status == engine.BookingCancelled, o.cancelled, "the cancellation of", source, o.bookingID)
	same(len(b.Tickets), len(o.with(valid)), "the number of tickets in", source, o.bookingID)
	views := viewsOf(b.Tickets)
	for _, t := range o.with(valid) {
		same(views[t.id()], t.view(), "ticket", t.id(), "in", source, o.bookingID)
	}
}

// verifyCode checks that a booking keeps its code, and that the code finds it alone.
func (w *world) verifyCode(o *order, b *engine.Booking) {
	o.code = cmp.Or(o.code, b.Code)
	same(w.feed.bookings[o.bookingID].Code, o.code, "the code of the feed's copy of", o.bookingID)
	found := must(w.e.Bookings(staff, engine.BookingQuery{Code: o.code})).Items
	need(len(found) == 1 && found[0].BookingID == o.bookingID && found[0].Code == o.code, "the code %s of %s finds %+v", o.code, o.bookingID, found)
}

// verifyMoney compares a booking's ledger: its totals, and its entries by payment method.
func verifyMoney(o *order, b *engine.Booking, source string) {
	type totals struct {
		books
		net, owed, kept int64
	}
	l := b.Ledger
	want := o.total()
	if l == nil {
		l = new(ledger.Ledger)
	}
	same(totals{books{l.Paid, l.Refunded, l.ChargedBack}, l.Net, l.Owed, l.Kept},
		totals{want, want.paid - want.refunded - want.chargedBack, o.owed(), o.kept()}, "the ledger of", source, o.bookingID)
	same(cents(b.Owed), o.owed(), "what is owed for", source, o.bookingID)
	need(o.total(cash, card).refunded <= o.paidOut || b.PaymentStatus != engine.PaymentRefunded, "%s %s is refunded before its payout", source, o.bookingID)
	for _, method := range []string{sandbox, external, imported, cash, card} {
		var got books
		for _, entry := range l.Entries {
			switch {
			case entry.Method != method, entry.State == ledger.Cancelled:
			case entry.Type == ledger.Payment:
				got.paid += entry.Amount
			case entry.Type == ledger.Refund:
				got.refunded += entry.Amount
			case entry.Type == ledger.Chargeback:
				got.chargedBack += entry.Amount
			case entry.Type == ledger.ChargebackReversal:
				got.chargedBack -= entry.Amount
			}
		}
		same(got, o.total(method), "the entries for", method, "in the ledger of", source, o.bookingID)
	}
}

// verifyDebts checks a night's list of disputes and, if it is cancelled, that no refund counts as done while it is owed.
func (w *world) verifyDebts(n *night) {
	orders := where(w.orders, func(o *order) bool { _, has := o.terms[n]; return has && o.bookingID != "" })
	disputed := where(orders, func(o *order) bool { return o.payments[0].dispute != "" })
	same(len(must(boxoffice.Of(w.e).Disputes(staff, ledger.DisputeQuery{EventID: n.id})).Items), len(disputed), "the disputes of", n.id)
	if !n.cancelled {
		return
	}
	ev := must(w.e.Event(staff, n.id))
	share := func(o *order) *ledger.Ledger { return w.feed.bookings[o.bookingID].Ledger.OfEvent(n.id) }
	owing := where(orders, func(o *order) bool { return o.owed() > 0 && (share(o).Paid > 0 || share(o).Owed > 0) })
	// An order that also waits for its provider is unfinished in Total. In a series, the debt may be that of another night.
	waiting := where(owing, func(o *order) bool {
		return o.payments[0].dispute == payment.DisputeOpen || !o.isFrozen() && share(o).Owed == 0
	})
	counted := ev.Refunds.Owed + ev.Refunds.WithShop
	ofShop := where(owing, func(o *order) bool { return o.total(external).refunded > 0 })
	need(len(owing)-len(waiting) <= counted && counted <= len(owing) && ev.Refunds.WithShop <= len(ofShop),
		"%s has the refunds %+v, and owes %d", n.id, *ev.Refunds, len(owing))
	for _, o := range owing {
		w.saw("event owes", o)
	}
}

func (w *world) verifyHold(o *order) {
	if o.holdID == "" || w.mayForget(o.expires) {
		return
	}
	h, err := w.e.HoldByID(staff, o.holdID)
	need(err == nil, "hold %s: %w", o.holdID, err)
	same(h.Status, o.hold, "hold", o.holdID)
	same(h.BookingID, o.bookingID, "the booking of", o.holdID)
}

func (w *world) verifyResale(o *order) {
	if o.isFrozen() {
		return
	}
	var got, want []string
	for _, item := range must(w.e.Resale(staff, o.bookingID)).Items {
		if item.Status == engine.ResaleOnSale {
			got = append(got, fmt.Sprintf("%s of %s for %d", item.SeatID+item.AreaID, cmp.Or(item.EventID, o.night().id), cents(item.Amount)))
		}
	}
	for _, t := range o.with(listed) {
		want = append(want, fmt.Sprintf("%s of %s for %d", t.night.layout[t.place], t.night.id, t.amount))
	}
	slices.Sort(got)
	slices.Sort(want)
	same(fmt.Sprint(got), fmt.Sprint(want), "the resale of", o.bookingID)
}

// verifyEndedCodes checks that each code but the current one of a valid ticket is still known, and has ended.
func (w *world) verifyEndedCodes(o *order) {
	for _, t := range o.tickets {
		for _, c := range t.codes {
			if t.state != valid || c.id != t.id() {
				_, err := w.e.TicketByText(staff, c.id)
				need(errors.Is(err, engine.ErrTicketEnded) || errors.Is(err, engine.ErrEventCancelled), "the ended ticket %s: %v", c.id, err)
			}
		}
	}
}

func (w *world) verifySeats(n *night) {
	m := must(w.e.SeatMap(staff, n.id, 0))
	same(m.Seats+len(m.Areas), len(n.layout), "the size of the chart of", n.id)
	for i := range m.Seats {
		p := n.layout.find(m.Chart.ID(m.Chart.Number(uint32(i))))
		want := engine.SeatAvailable
		switch {
		case n.taken(p, valid) > 0:
			want = engine.SeatBooked
		case n.taken(p, held) > 0:
			want = engine.SeatHeld
		case p.channel != "" || n.cancelled:
			want = engine.SeatBlocked
		}
		same(m.Status(i), want, "seat", n.layout[p], "of", n.id)
	}
	for _, got := range m.Areas {
		p := n.layout.find(got.AreaID)
		want := engine.AreaCount{AreaID: got.AreaID, Capacity: p.capacity, Free: n.free(p), Held: n.taken(p, held), Booked: n.taken(p, valid)}
		if n.cancelled {
			want.Blocked = want.Free
			want.Free = 0
		}
		same(got, want, "an area of", n.id)
	}
}

func (w *world) verifyDoor(n *night) {
	attendees := must(boxoffice.Of(w.e).Guests(staff, boxoffice.GuestQuery{EventID: n.id})).Items
	same(len(attendees), len(where(n.tickets, is(valid))), "the length of the door list of", n.id)
	for _, g := range attendees {
		t := w.codes[g.TicketID]
		need(t != nil && t.state == valid && t.id() == g.TicketID, "the door list has the ticket %s", g.TicketID)
		want := t.view()
		want.price = cost{} // door staff see no prices
		same(viewOf(&g.Ticket), want, "ticket", g.TicketID, "in the door list")
	}
	same(must(w.e.Checkins(staff, n.id)).CheckedIn, len(where(n.tickets, isInside)), "the number of people inside", n.id)
	for _, c := range where(w.checkins, func(c *checkin) bool { return c.ticket.night == n && !w.mayForget(c.undoneAt) }) {
		got, err := w.e.CheckinByID(staff, c.id)
		need(err == nil, "check-in %s: %w", c.id, err)
		same(got.UndoneAt == nil, c.undoneAt.IsZero(), "whether", c.id, "counts")
		need(w.codes[got.TicketID] == c.ticket, "check-in %s is of another ticket, %s", c.id, got.TicketID)
	}
}

func (w *world) verifyWaitlist(n *night) {
	for _, p := range where(n.parties, func(p *party) bool { return !w.mayForget(p.leftAt) }) {
		entry, err := w.e.WaitlistEntry(staff, p.id)
		need(err == nil, "entry %s: %w", p.id, err)
		same(entry.Status, w.statusOf(n, p), "entry", p.id)
	}
}

// feedCopy is what a shop knows that reads only the feed.
type feedCopy struct {
	next     string
	bookings map[string]engine.Booking
}

func (f *feedCopy) follow(e *engine.Engine) {
	if f.bookings == nil {
		f.bookings = make(map[string]engine.Booking)
	}
	for more := true; more; {
		page := must(e.Feed(staff, engine.FeedQuery{After: f.next}))
		for _, item := range page.Items {
			f.bookings[item.Booking.BookingID] = item.Booking
		}
		f.next, more = page.Next, page.More
	}
}
