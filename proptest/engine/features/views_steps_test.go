package features

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/preview"
	"github.com/usherhq/usher/engine/till"
	"github.com/usherhq/usher/proptest/internal/property"
)

// tills are the sellers of all payments and payouts.
var tills = []string{"ann", "bob"}

func (o *office) steps() []step {
	plain := func(take func()) func(*world) { return func(*world) { take() } }
	// A step prefers the latest bookings, so that these get long ledgers. Without a suitable booking, it sells one.
	with := func(suits func(*sale) bool, take func(*sale)) func(*world) {
		return func(*world) {
			suitable := where(o.sales, suits)
			if s, ok := pick(o, suitable[max(len(suitable)-3, 0):]); ok {
				take(s)
			} else {
				o.sellSome()
			}
		}
	}
	hasTickets := func(s *sale) bool { return len(s.now.Tickets) > 0 }
	inSeries := func(s *sale) bool { return hasTickets(s) && s.now.Series != "" }
	return []step{
		{"sell", 5, plain(o.sellSome)},
		{"move", 5, with(inSeries, o.moveSome)},
		{"exchange", 8, with(inSeries, o.exchangeSome)},
		{"there and back", 5, with(func(s *sale) bool { return inSeries(s) && s.now.Disputes == nil && !s.repriced }, o.thereAndBack)},
		{"change a stay", 6, with((*sale).canBeStay, o.changeSomeStay)},
		{"longer and back", 2, with(func(s *sale) bool { return s.canBeStay() && s.now.Disputes == nil }, o.extendAndShorten)},
		{"cancel", 4, with(hasTickets, o.cancelSome)},
		{"cancel a night", 2, with(func(s *sale) bool { return inSeries(s) && len(s.now.Items) > 1 }, o.cancelNight)},
		{"resell", 3, with(inSeries, o.resellOne)},
		{"dispute", 3, with(func(s *sale) bool { return ledgerOf(&s.now).Paid > 0 }, o.disputeSome)},
		{"pay out", 2, with(func(s *sale) bool { return ledgerOf(&s.now).Owed > 0 }, o.payOutAll)},
		{"refund kept money", 1, with(func(s *sale) bool { return ledgerOf(&s.now).Kept > 0 }, o.refundSomeKept)},
		{"close a till", 1, plain(o.closeTill)},
		{"change an event", 2, plain(o.changeSomeEvent)},
	}
}

func ledgerOf(b *engine.Booking) *ledger.Ledger { return cmp.Or(b.Ledger, new(ledger.Ledger)) }

func (o *office) night(eventID string) *night {
	return o.nights[slices.IndexFunc(o.nights, func(n *night) bool { return n.id == eventID })]
}

func (o *office) openNights() []*night {
	return where(o.run, func(n *night) bool { return !n.cancelled })
}

func ticketsOn(eventID string, tickets []engine.Ticket) []engine.Ticket {
	return where(tickets, func(t engine.Ticket) bool { return t.EventID == eventID })
}

// count counts a step together with each feature of its booking.
func (o *office) count(step string, s *sale) {
	l := ledgerOf(&s.now)
	prices := s.terms[s.nights[0]].prices
	v := cmp.Or(s.voucher, new(voucher))
	for feature, present := range map[string]bool{
		"online": s.now.PaymentMethod == sandbox, "cash": s.now.PaymentMethod == cash, "card": s.now.PaymentMethod == card,
		"percent off": v.percent > 0, "amount off": v.amount > 0, "free": v.percent == 100, "limited voucher": v.tickets > 0,
		"channel":    slices.ContainsFunc(s.now.Tickets, func(t engine.Ticket) bool { return t.Name == fanClub }),
		"package":    s.now.Package != "",
		"span":       s.now.Through != "",
		"fees":       len(prices.fees) > 0,
		"added tax":  !rates[prices.taxes[0]].included,
		"no series":  len(s.now.Items) > 1 && s.now.Series == "",
		"exchanged":  slices.ContainsFunc(l.Entries, func(e ledger.Entry) bool { return e.Type == ledger.TransferIn }),
		"disputed":   l.ChargedBack > 0,
		"listed":     l.ForResale > 0,
		"kept money": l.Kept > 0,
	} {
		o.sawIf(present, step+": "+feature)
	}
}

// freePlaces returns the places that are free on all of some nights, and that nobody has listed. Tables and channels are left out.
func (o *office) freePlaces(nights ...*night) []*place {
	taken := make(map[string]int)
	for _, s := range o.sales {
		for _, t := range s.now.Tickets {
			taken[t.EventID+t.SeatID+t.AreaID]++
		}
		for _, it := range o.listings(s) {
			taken[cmp.Or(it.EventID, s.now.EventID)+it.SeatID+it.AreaID] += len(hall)
		}
	}
	return where(firstLayout().places(), func(p *place) bool {
		return !p.whole && p.channel == "" && !slices.ContainsFunc(nights, func(n *night) bool { return taken[n.id+p.name] >= p.capacity })
	})
}

func (o *office) listings(s *sale) []engine.ResaleItem {
	if s.now.Series == "" {
		return nil
	}
	return where(must(o.e.Resale(staff, s.bookingID)).Items, func(it engine.ResaleItem) bool { return it.Status == engine.ResaleOnSale })
}

// sellSome sells one night, two, a package, a span, or a night of the series together with the other night.
func (o *office) sellSome() {
	open := o.openNights()
	nights := []*night{property.Pick(o, open...)}
	var r engine.HoldRequest
	switch {
	case property.OneIn(o, 4):
		nights = o.toCome()
		r.Package = packageName
	case property.OneIn(o, 2):
		nights = o.pickRun()
		r.Through = span(nights).last().id
	case property.OneIn(o, 4):
		nights = open[:2]
	case property.OneIn(o, 4):
		nights = append(nights, o.nights[len(o.run)])
	}
	var places []*place
	if property.OneIn(o, 4) {
		places = append(places, property.Pick(o, where(hall, func(p *place) bool { return p.channel != "" })...))
	}
	for range 1 + o.Roll(2) - len(places) {
		if p, ok := pick(o, where(o.freePlaces(nights...), func(p *place) bool { return p.isArea() || !slices.Contains(places, p) })); ok {
			places = append(places, p)
		}
	}
	o.sell(r, nights, places)
}

// sell reports whether the engine has sold the places. r has the package or the last night of a span, if any.
func (o *office) sell(r engine.HoldRequest, nights []*night, places []*place) bool {
	s := &sale{order: &order{nights: nights, terms: make(map[*night]terms)}, places: len(places)}
	if property.OneIn(o, 2) {
		s.voucher = property.Pick(o, vouchers...)
	}
	var tickets []*ticket
	pay := engine.BookRequest{PaymentMethod: o.anyMethod(), Seller: property.Pick(o, tills...)}
	pay.Email = "buyer@example.org"
	pay.Names = make(map[string]string)
	for _, p := range places {
		tickets = append(tickets, &ticket{night: nights[0], place: p, kind: o.pickKind()})
		if p.channel != "" {
			pay.Names[p.name] = p.channel
		}
	}
	item := engine.ItemRequest{Tickets: typesOf(inPricingOrder(tickets)), Voucher: s.voucherCode()}
	item.SeatIDs, item.Areas = nights[0].layout.request(tickets)
	if len(pay.Names) > 0 {
		item.ChannelKey = fanClubKey
	}
	r.HolderID = o.unique("buyer")
	r.AtCounter = pay.PaymentMethod != sandbox
	if r.AtCounter {
		r.WaiveFees = o.pickWaivers(nights[0])
	}
	if r.Package != "" || r.Through != "" || len(nights) == 1 {
		r.EventID = nights[0].id
		r.SeatIDs = item.SeatIDs
		r.Areas = item.Areas
		r.Tickets = item.Tickets
		r.Voucher = item.Voucher
		r.ChannelKey = item.ChannelKey
	} else {
		for _, n := range nights {
			item.EventID = n.id
			r.Items = append(r.Items, item)
		}
	}
	h, err := o.e.Hold(staff, r)
	if err != nil {
		return false
	}
	pay.HoldID = h.HoldID
	s.bookingID = must(o.e.Book(staff, pay)).BookingID
	for _, n := range o.nights {
		s.terms[n] = terms{prices: n.prices, voucher: s.voucher}
	}
	o.sales, o.orders = append(o.sales, s), append(o.orders, s.order)
	o.settle()
	s.tell("sell by %s at the till %s, package %q, through %q, voucher %q, waived %v: %s",
		pay.PaymentMethod, pay.Seller, r.Package, r.Through, item.Voucher, r.WaiveFees, strings.Join(describeTickets(s.now.Tickets), "; "))
	o.count("sell", s)
	o.compare("hold: its price is the sale", func() {
		agree("the hold", costOf(h.Price().Tax, h.Amount.Amount), "the ledger", flowsOf(&s.now).paid)
	}, s)
	return true
}

// someOfANight picks at least one ticket of a booking, all of one night.
func (o *office) someOfANight(s *sale) []engine.Ticket {
	return pickSome(o, ticketsOn(property.Pick(o, s.now.Tickets...).EventID, s.now.Tickets))
}

// destination is what a move or an exchange makes of a ticket.
type destination struct{ place, kind string }

// pickDestinations gives each ticket another free place, or often the same on another night. It returns nil if there are too few.
func (o *office) pickDestinations(tickets []engine.Ticket, to *night) (all []destination) {
	free := o.freePlaces(to)
	for _, t := range tickets {
		p, ok := pick(o, free)
		if !ok {
			return nil
		}
		if old := to.layout.find(t.SeatID + t.AreaID); to.id != t.EventID && slices.Contains(free, old) && property.OneIn(o, 2) {
			p = old
		}
		all = append(all, destination{p.name, property.Pick(o, t.TicketType, t.TicketType, o.pickKind())})
		free = without(free, []*place{p})
	}
	return all
}

func (o *office) moveSome(s *sale) {
	tickets := o.someOfANight(s)
	n := o.night(tickets[0].EventID)
	o.relocate(s, tickets, n, o.pickDestinations(tickets, n))
}

func (o *office) exchangeSome(s *sale) {
	tickets := o.someOfANight(s)
	n := o.otherNight(tickets[0].EventID)
	o.relocate(s, tickets, n, o.pickDestinations(tickets, n))
}

func (o *office) otherNight(eventID string) *night {
	return property.Pick(o, without(o.openNights(), []*night{o.night(eventID)})...)
}

// relocate moves or exchanges tickets, and returns the new ones; nil if the engine has rejected that.
func (o *office) relocate(s *sale, tickets []engine.Ticket, to *night, places []destination) []engine.Ticket {
	if places == nil {
		return nil
	}
	r := o.moveRequest(s.order)
	r.PaymentMethod = o.anyMethod()
	r.Seller = property.Pick(o, tills...)
	what := "move"
	told := ""
	if to.id != tickets[0].EventID {
		what = "exchange"
		r.EventID = to.id
	}
	for i, t := range tickets {
		r.Seats[t.TicketID] = places[i].place
		if places[i].kind != t.TicketType {
			r.TicketTypes[t.TicketID] = places[i].kind
		}
		r.Channel = cmp.Or(r.Channel, to.layout.find(places[i].place).channel)
		told += fmt.Sprintf(" %s → %s %s %s;", describeTicket(&t), day(to.id), places[i].place, places[i].kind)
	}
	uses := o.voucherUses(s, s.nights)
	before := s.now
	p, previewErr := o.e.PreviewMove(staff, r)
	if _, err := o.e.MoveBooking(staff, r); !o.wasMade(s, what, previewErr, err) {
		return nil
	}
	o.count(what, s)
	o.settle()
	s.relocated = true
	s.tell("%s%s due %d (%s), refund %d", what, told, p.Due, r.PaymentMethod, p.Refund)
	o.comparePreview(s, what, p, &before)
	arrived := where(s.now.Tickets, func(t engine.Ticket) bool {
		return !slices.ContainsFunc(before.Tickets, func(old engine.Ticket) bool { return old.TicketID == t.TicketID })
	})
	if what == "exchange" {
		o.compareExchange(s, &before, tickets, arrived)
		o.compare("exchange: a voucher's use stays", func() { agree("before", uses, "after", o.voucherUses(s, s.nights)) }, s)
	}
	return arrived
}

// wasMade reports whether a change has succeeded, which its preview must have foreseen.
func (o *office) wasMade(s *sale, what string, previewErr, err error) bool {
	o.compare("preview: is rejected like the "+what, func() {
		need((previewErr == nil) == (err == nil), "the preview returns %v, and the %s %v", previewErr, what, err)
	}, s)
	return err == nil
}

// thereAndBack exchanges a ticket, may move or exchange it again, and returns it to its place.
func (o *office) thereAndBack(s *sale) {
	first := property.Pick(o, s.now.Tickets...)
	home := o.night(first.EventID)
	if first.AreaID != "" && !slices.Contains(o.freePlaces(home), home.layout.find(first.AreaID)) { // it might buy a listed place
		return
	}
	price := priceOfTickets(s.now.Tickets).gross
	isShared := s.voucher != nil && s.voucher.amount > 0 && (s.places > 1 || s.now.Through != "") && s.relocated
	before := o.standing(s)
	tickets := []engine.Ticket{first}
	kind := "there and back"
	for hop := range 1 + o.Roll(2) {
		to := o.otherNight(home.id)
		if hop > 0 {
			kind = "there, on and back"
		}
		tickets = o.relocate(s, tickets, to, o.pickDestinations(tickets, to))
		if len(tickets) != 1 {
			return
		}
	}
	if o.relocate(s, tickets, home, []destination{{first.SeatID + first.AreaID, first.TicketType}}) == nil {
		return
	}
	o.count("there and back", s)
	switch v := cmp.Or(s.voucher, new(voucher)); {
	case s.now.Package != "":
		kind += " with a package"
	case first.Name != "":
		kind += " with a channel"
	case v.percent > 0:
		kind += " with a percentage off"
	case v.amount > 0:
		kind += " with an amount off"
	}
	// What another ticket has left of a voucher's amount goes to the next ticket that gets a new price.
	if back := priceOfTickets(s.now.Tickets).gross; isShared && back < price {
		return
	}
	after := o.standing(s)
	for view := range before {
		o.compare(kind+": "+view, func() { agree("before", before[view], "after", after[view]) }, s)
	}
}

func (o *office) cancelSome(s *sale) {
	r := engine.CancelRequest{BookingID: s.bookingID}
	told := "all"
	if s.now.Series != "" && !property.OneIn(o, 3) {
		told = ""
		for _, t := range o.someOfANight(s) {
			r.TicketIDs = append(r.TicketIDs, t.TicketID)
			told = told + describeTicket(&t) + ";"
		}
	}
	o.cancel(s, "cancel", told, r)
}

func (o *office) cancelNight(s *sale) {
	id := property.Pick(o, s.now.Tickets...).EventID
	o.cancel(s, "cancel a night", day(id), engine.CancelRequest{BookingID: s.bookingID, EventIDs: []string{id}})
}

// cancel keeps nothing, the fees, a small amount, or everything.
func (o *office) cancel(s *sale, what, told string, r engine.CancelRequest) {
	before := s.now
	plain, _ := o.e.PreviewCancel(staff, r) // the second preview returns the same error
	if property.OneIn(o, 2) {
		r.Keep = new(o.money(plain.Fees))
	} else {
		o.keep(&r, plain.Refund)
	}
	p, previewErr := o.e.PreviewCancel(staff, r)
	if _, err := o.e.CancelBooking(staff, r); !o.wasMade(s, "cancellation", previewErr, err) {
		return
	}
	o.count(what, s)
	o.settle()
	s.tell("%s: %s keep %d (all: %t), refund %d, covered %d, of it fees %d", what, told, cents(r.Keep), r.KeepAll, p.Refund, p.Covered, p.Fees)
	o.comparePreview(s, "cancellation", p, &before)
	if p.Kept > 0 && p.Kept <= p.Fees && before.Disputes == nil {
		o.compareKeptFees(s, &before)
	}
}

// resellOne lists a ticket, and mostly sells its seat to somebody else.
func (o *office) resellOne(s *sale) {
	t := property.Pick(o, s.now.Tickets...)
	if _, err := o.e.GiveBack(staff, engine.ResaleRequest{BookingID: s.bookingID, TicketIDs: []string{t.TicketID}}); err != nil {
		return
	}
	s.tell("list %s", describeTicket(&t))
	o.settle()
	o.compareBookings()
	n := o.night(t.EventID)
	before := ledgerOf(&s.now)
	isOnly := len(o.listings(s)) == 1
	if t.SeatID == "" || property.OneIn(o, 3) || !o.sell(engine.HoldRequest{}, []*night{n}, []*place{n.layout.find(t.SeatID)}) {
		return
	}
	s.tell("its seat is sold")
	o.count("resold", s)
	if isOnly {
		o.compare("resale: refunds what was for resale", func() {
			agree("for resale", before.ForResale, "refunded", ledgerOf(&s.now).Refunded-before.Refunded)
		}, s)
	}
}

// disputeSome decides a booking's open dispute, or disputes all or a part of one of its payments.
func (o *office) disputeSome(s *sale) {
	l := ledgerOf(&s.now)
	paid := property.Pick(o, where(l.Entries, func(e ledger.Entry) bool { return e.Type == ledger.Payment })...)
	r := ledger.DisputeRequest{BookingID: s.bookingID, DisputeID: "dispute", Status: property.Pick(o, payment.DisputeOpen, payment.DisputeLost)}
	if paid.Reason != ledger.Sale {
		r.PaymentID = paid.PaymentID
	}
	switch {
	case s.now.Disputes != nil:
		r.PaymentID = s.now.Disputes[0].PaymentID
		r.Status = property.Pick(o, payment.DisputeWon, payment.DisputeLost)
	case property.OneIn(o, 2):
		r.Amount = new(o.money(min(paid.Amount, property.Pick[int64](o, 770, 1500))))
	}
	if _, err := boxoffice.Of(o.e).RecordDispute(staff, r); err != nil {
		return
	}
	o.count("dispute", s)
	o.sawIf(r.Status == payment.DisputeWon, "a dispute is won")
	o.sawIf(r.Amount != nil, "a partial dispute")
	o.sawIf(l.Refunded > 0, "a dispute after a refund")
	o.settle()
	s.tell("a dispute of %d (%s) is %s", s.now.Disputes[0].Amount.Amount, s.now.Disputes[0].PaymentMethod, r.Status)
}

func (o *office) payOutAll(s *sale) {
	by := property.Pick(o, tills...)
	if _, err := boxoffice.Of(o.e).PayOut(staff, boxoffice.PayoutRequest{BookingID: s.bookingID, By: by}); err == nil {
		s.tell("%s pays out", by)
		o.seen["pay out"]++
	}
}

func (o *office) refundSomeKept(s *sale) {
	amount := min(ledgerOf(&s.now).Kept, property.Pick[int64](o, 30, 300, million))
	if _, err := boxoffice.Of(o.e).RefundKept(staff, ledger.KeptRefund{BookingID: s.bookingID, Amount: new(o.money(amount))}); err == nil {
		s.tell("refund %d of the kept money", amount)
		o.seen["refund kept money"]++
	}
}

func (o *office) tills() *till.Service { return till.New(boxoffice.Of(o.e).Reports(), o.e.Access()) }

func (o *office) closeTill() {
	r := must(o.tills().Report(staff, till.Span{Seller: property.Pick(o, tills...)}))
	counts := []till.Count{{Method: cash, Currency: o.code}, {Method: card, Currency: o.code}}
	must(o.tills().Close(staff, till.CloseRequest{Span: r.Span, Counts: counts}))
	r.From = cmp.Or(r.From, start) // a span without a beginning would now begin at this closing
	o.closed = append(o.closed, r)
	o.seen["close a till"]++
}

// changeSomeEvent gives a night other prices, or cancels it. Two nights of the package stay.
func (o *office) changeSomeEvent() {
	n := property.Pick(o, o.openNights()...)
	if len(o.toCome()) > 2 && len(o.sales) > 3 {
		o.cancelWithDryRun(n)
		return
	}
	if !property.OneIn(o, 3) {
		return
	}
	n.prices = o.taxedPrices()
	o.sendSettings(n)
	for _, s := range o.sales {
		s.repriced = true
		s.tell("%s gets other prices", day(n.id))
	}
}

// refundedByStaff includes the refunds that are not owed yet, because they wait for a dispute.
func refundedByStaff(l *ledger.Ledger) int64 {
	return ledger.New(l.Currency, where(l.Entries, func(e ledger.Entry) bool { return e.Method != sandbox })).Refunded
}

func (o *office) cancelWithDryRun(n *night) {
	var announced, made preview.Refunds
	for _, r := range must(o.e.PreviewCancellation(staff, n.id)).Refunds {
		announced.Bookings = r.Bookings
		announced.Amount = r.Amount
		announced.ByStaff = r.ByStaff
	}
	var concerned []*sale
	var before []*ledger.Ledger
	for _, s := range o.sales {
		if s.now.EventID == n.id || slices.ContainsFunc(s.now.Items, func(it engine.HoldItem) bool { return it.EventID == n.id }) {
			concerned, before = append(concerned, s), append(before, ledgerOf(&s.now))
			s.tell("the event of %s is cancelled", day(n.id))
			o.count("event ends", s)
		}
	}
	must(o.e.CancelEvent(staff, engine.EventCancellation{EventID: n.id, Reason: "flood"}))
	n.cancelled = true
	o.settle()
	o.clock.Advance(time.Minute) // the cancellation reaches the other group when the engine next polls
	o.settle()
	for i, s := range concerned {
		l := ledgerOf(&s.now)
		refund := l.Refunded - before[i].Refunded
		made.Bookings += int(min(refund, 1))
		made.Amount += refund
		made.ByStaff = made.ByStaff + refundedByStaff(l) - refundedByStaff(before[i])
		o.sawIf(refund > 0 && l.ChargedBack > 0, "a cancelled event refunds a disputed booking")
	}
	o.compare("preview: an event's cancellation", func() { agree("the dry run", announced, "the ledgers", made) }, concerned...)
}
