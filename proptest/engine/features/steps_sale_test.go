package features

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
)

// pickPlace prefers places that are free, and above all those that are listed for resale.
func (w *world) pickPlace(n *night) *place {
	all := n.layout.places()
	if property.OneIn(w, 4) {
		all = where(all, (*place).isArea)
	} else if len(n.resale) > 0 && property.OneIn(w, 4) {
		return property.Pick(w, n.resale...).place
	}
	if p, ok := pick(w, where(all, func(p *place) bool { return n.free(p) > 0 })); ok && !property.OneIn(w, 10) {
		return p
	}
	return property.Pick(w, all...)
}

func (w *world) pickKind() string { return property.Pick(w, "", "", child, senior) }

// wish picks the tickets of an order for one night. In an area they are in the order in which the engine prices them.
func (w *world) wish(o *order, n *night) (tickets []*ticket) {
	add := func(p *place) {
		if p.isArea() || countPlaces(tickets)[p] == 0 {
			tickets = append(tickets, &ticket{order: o, night: n, state: held, place: p, kind: w.pickKind()})
		}
	}
	for range 1 + w.Roll(2) {
		p := w.pickPlace(n)
		add(p)
		if p.isArea() && !property.OneIn(w, 4) {
			add(p)
		}
		if p.whole && !property.OneIn(w, 6) {
			for _, other := range rowOf(p) {
				add(other)
			}
		}
	}
	return inPricingOrder(tickets)
}

func inPricingOrder(tickets []*ticket) []*ticket {
	order := []string{"", senior, child}
	slices.SortStableFunc(tickets, func(a, b *ticket) int { return slices.Index(order, a.kind) - slices.Index(order, b.kind) })
	return inHallOrder(tickets)
}

// typesOf returns the ticket types of a claim. The engine assigns them from an area's last place on.
func typesOf(tickets []*ticket) (types []engine.TicketRequest) {
	for _, t := range slices.Backward(tickets) {
		switch id := t.night.layout[t.place]; {
		case t.kind == "":
		case t.place.isArea():
			types = append(types, engine.TicketRequest{Type: t.kind, AreaID: id})
		default:
			types = append(types, engine.TicketRequest{Type: t.kind, SeatID: id})
		}
	}
	return types
}

// closed returns why a night sells nothing.
func (w *world) closed(n *night) (why reasons) {
	why.add(n.cancelled, "cancelled", engine.ErrEventCancelled)
	why.add(n.cancelled || w.isPast(n.offsale), "sale over", engine.ErrSaleOver)
	return why
}

// admit takes a holder through a night's waiting room. It returns the zero Place if there is none, or if the sale is over.
// If the night is sold out, the holder is still waiting.
func (w *world) admit(n *night, holder string) engine.Place {
	if n.room == nil || w.closed(n) != nil {
		return engine.Place{}
	}
	r := engine.JoinRequest{EventID: n.id, HolderID: holder}
	if n.room.invited != nil {
		r.Invitation = invitationOf(holder)
		n.room.used[holder] = true
	}
	w.log("join", r)
	p := must(w.e.Join(buyer(holder), r))
	for tries := 0; p.State != engine.QueueAdmitted; tries++ {
		if p.NothingLeft {
			need(n.isSoldOut(), "%s is told that nothing is left: %+v", holder, p)
			w.seen["waiting room of a sold-out night"]++
			break
		}
		need(tries < 10, "%s is not admitted: %+v", holder, p)
		w.advance(time.Second)
		p = must(w.e.QueuePlace(buyer(holder), p.Ticket))
	}
	return p
}

// hold claims places for one night, for two, for a span, or as a package. It returns nil if the claim is rejected.
func (w *world) hold() *order {
	o := &order{holder: property.Pick(w, holders...), terms: make(map[*night]terms)}
	nights := []*night{w.pickNight()}
	asSpan := w.sellsSpans && !property.OneIn(w, 3)
	asPackage := !asSpan && w.toCome() != nil && (property.OneIn(w, 6) || w.longRun && property.OneIn(w, 2))
	stay := &spanClaim{world: w}
	switch {
	case asSpan:
		stay.span = w.pickSpan()
		nights = stay.span[:1]
	case asPackage:
		nights = w.toCome()[:1]
	case property.OneIn(w, 7):
		nights = w.nights[len(w.nights)-2:]
	}
	admission := w.admit(nights[0], o.holder)
	r := engine.HoldRequest{HolderID: o.holder, AdmissionToken: admission.AdmissionToken, IdempotencyKey: w.unique("key")}
	by := buyer(o.holder)
	if property.OneIn(w, w.counterOdds) {
		by = staff
		r.AdmissionToken = ""
		r.AtCounter = true
		r.WaiveFees = w.pickWaivers(nights[0])
	}
	claim := w.claim
	if asPackage {
		claim = w.claimPackage
		r.Package = packageName
	}
	if asSpan {
		r.Through = stay.last().id
		claim = stay.claim
	}
	var why reasons
	for _, n := range nights {
		item, against := claim(o, n, desk{r.AtCounter, r.WaiveFees})
		r.Items, why = append(r.Items, item), append(why, against...)
		why.add(n.room != nil && r.AdmissionToken == "" && !r.AtCounter, "no admission", engine.ErrAdmissionRequired)
	}
	why = append(why, w.unusableFor(o, w.clock.Now())...)
	if len(nights) == 1 {
		it := r.Items[0]
		r.Items = nil
		r.EventID = it.EventID
		r.SeatIDs = it.SeatIDs
		r.Areas = it.Areas
		r.Tickets = it.Tickets
		r.Voucher = it.Voucher
		r.ChannelKey = it.ChannelKey
		r.Best = it.Best
		if len(why) == 0 {
			w.quote(by, o, &r)
		}
	}
	h, ok := send(by, w, "hold", (*engine.Engine).Hold, r, why)
	if ok {
		w.noteHold(o, &h)
	} else if asSpan {
		stay.verifyRefusal(o, w.refusal)
	}
	if admission.Ticket != "" { // whoever stays in the room holds up the waiting list
		check(w.e.LeaveQueue(buyer(o.holder), admission.Ticket))
		w.catchUp()
	}
	if !ok {
		return nil
	}
	return o
}

// claim adds tickets for a night to an order. It returns their part of the request, and the reasons against it.
func (w *world) claim(o *order, n *night, at desk) (engine.ItemRequest, reasons) {
	tickets := w.wish(o, n)
	item, v, why := w.itemFor(tickets)
	o.add(n, terms{prices: n.prices, voucher: v, desk: at}, tickets)
	return item, append(why, w.againstClaim(o, n, nil)...)
}

// itemFor asks for some tickets of one night. It may name a voucher, and lack a channel's key.
func (w *world) itemFor(tickets []*ticket) (item engine.ItemRequest, v *voucher, why reasons) {
	n := tickets[0].night
	item = engine.ItemRequest{EventID: n.id, Tickets: typesOf(tickets)}
	item.SeatIDs, item.Areas = n.layout.request(tickets)
	if slices.ContainsFunc(tickets, isInChannel) {
		item.ChannelKey = property.Pick(w, fanClubKey, fanClubKey, fanClubKey, "")
		why.add(item.ChannelKey == "", "channel", engine.ErrSeatsUnavailable)
	}
	if property.OneIn(w, 2) {
		v = property.Pick(w, vouchers...)
		item.Voucher = v.code
	}
	return item, v, why
}

// againstClaim returns why an order cannot have its tickets for a night, in place of those that its holder has.
func (w *world) againstClaim(o *order, n *night, has []*ticket) reasons {
	tickets := n.of(o.tickets)
	why := append(w.closed(n), n.unavailable(tickets, has, w.clock.Now())...)
	if len(tickets) > len(has) {
		why = append(why, n.limits(o.holder, len(tickets)-len(has))...)
	}
	why.add(n.lacks(tickets, has), "taken", engine.ErrSeatsUnavailable)
	why.add(restOfTables(tickets) != nil, "table", engine.ErrPartOfWhole)
	why.add(n.childrenAlone(tickets) > 0, "ticket rule", engine.ErrTicketsMissing)
	return why
}

// add prices the tickets of an order for one night.
func (o *order) add(n *night, bought terms, tickets []*ticket) {
	for _, t := range tickets {
		t.price = bought.prices.of(t)
		if bought.isPackage() {
			t.price = bought.share.share(t)
		}
	}
	for t, share := range bought.prices.shares(tickets, bought.discount()) {
		t.amount = bought.withFees(t.price-share, t.kind).gross
		t.off = share
	}
	o.terms[n] = bought
	o.nights = append(o.nights, n)
	o.tickets = append(o.tickets, tickets...)
}

// due returns what a hold costs.
func (o *order) due() int64 {
	return amountOf(o.tickets) + o.bookingFees(o.tickets, o.nights...).sum().gross
}

func (w *world) noteHold(o *order, h *engine.Hold) {
	o.holdID = h.HoldID
	o.hold = engine.HoldHeld
	o.expires = h.ExpiresAt
	if o.span != nil {
		verifySpanHold(o, h)
	}
	same(h.Amount.Amount, o.due(), "the amount of", h.HoldID)
	if h.Status == engine.HoldHeld {
		verifyPrice(o, h.Amount.Amount, h.Price(), h.HoldID)
	}
	w.noteOrder(o)
}

func (w *world) noteOrder(o *order) {
	w.orders = append(w.orders, o)
	o.ends = make(map[*night]engine.ItemStatus)
	o.keptComponents = []pool{nil}
	noteTickets(o.tickets)
}

func noteTickets(tickets []*ticket) {
	for _, t := range tickets {
		t.night.tickets = append(t.night.tickets, t)
		if !t.arrived() {
			t.channel = t.place.channel
		}
	}
}

func (w *world) buy() {
	if o := w.hold(); o != nil {
		w.book(o)
	}
}

// endHold pays for a hold or an offer, or releases it.
func (w *world) endHold() {
	o, ok := pick(w, where(w.orders, func(o *order) bool { return o.hold == engine.HoldHeld }))
	switch {
	case !ok:
	case property.OneIn(w, 4):
		w.release(o)
	default:
		w.book(o)
	}
}

func (w *world) release(o *order) {
	w.log("release", o.holdID)
	check(w.e.Release(buyer(o.holder), engine.ReleaseRequest{HoldID: o.holdID}))
	o.endHold(engine.HoldReleased, w.clock.Now())
}

func (w *world) book(o *order) {
	pay := w.tender(o.due())
	r := engine.BookRequest{HoldID: o.holdID, PaymentMethod: pay.method, PaymentOptions: pay.options, Seller: w.inTurn(sellers...), IdempotencyKey: w.unique("key")}
	if t := property.Pick(w, o.tickets...); !t.place.isArea() {
		r.Names = w.nameSeat(o, t.night.layout[t.place])
	}
	var why reasons
	why.add(pay.declined, "declined", engine.ErrPaymentDeclined)
	b, ok := send(staff, w, "book", (*engine.Engine).Book, r, why)
	if !ok {
		for _, t := range o.tickets {
			t.name = ""
		}
		if !o.renewal {
			o.endHold(engine.HoldReleased, w.clock.Now())
		}
		return
	}
	o.charged = o.cost()
	o.hold = engine.HoldBooked
	same(costOf(b.Tax, cents(b.Amount)), o.charged, "the amount of the new booking", b.BookingID)
	o.pay(pay.method, o.due())
	w.noteBooking(o, &b)
	w.saw("sale", o, o.tickets...)
}

// nameSeat gives a new name to an order's tickets for a seat, on all nights.
func (w *world) nameSeat(o *order, seatID string) map[string]string {
	name := w.unique("Guest")
	for _, t := range o.with(held, valid) {
		if t.night.layout[t.place] == seatID {
			t.name = name
		}
	}
	return map[string]string{seatID: name}
}

func (w *world) noteBooking(o *order, b *engine.Booking) {
	o.bookingID = b.BookingID
	for _, n := range where(o.nights, func(n *night) bool { return n.cancelled }) {
		cancellation{o, n.of(o.tickets), []*night{n}}.carryOut(0)
		w.seen["a renewal is paid with a cancelled night"]++
	}
	if o.cancelled {
		return
	}
	w.issue(where(o.tickets, func(t *ticket) bool { return !t.night.cancelled }), b, false)
	w.notePasses(o)
	for _, n := range w.nights {
		w.settleResale(n)
	}
}

// issue makes tickets valid, and finds their new codes in their booking. No code is issued twice. Tickets that look
// the same are told apart by their order.
func (w *world) issue(tickets []*ticket, b *engine.Booking, reissue bool) {
	for _, t := range where(tickets[0].order.tickets, func(t *ticket) bool { return slices.Contains(tickets, t) }) {
		t.state = valid
		i := slices.IndexFunc(b.Tickets, func(got engine.Ticket) bool { return w.codes[got.TicketID] == nil && viewOf(&got) == t.view() })
		if i < 0 {
			need(false, "%s has no ticket %+v with a new id, but %+v", b.BookingID, t.view(), viewsOf(b.Tickets))
		}
		id := b.Tickets[i].TicketID
		t.codes = append(t.codes, code{id, reissue})
		w.codes[id] = t
	}
}

// importBooking imports an order with prices of its own. The rules of the event do not apply.
func (w *world) importBooking() {
	w.importFor(w.pickNight(), property.Pick(w, holders...))
}

func (w *world) importFor(n *night, holder string) {
	o := &order{holder: holder, imported: true, terms: map[*night]terms{n: {prices: n.prices}}}
	o.tickets = w.wish(o, n)
	o.nights = []*night{n}
	o.surplus = property.Pick[int64](w, 0, 300)
	item := engine.ImportItem{EventID: n.id, HolderID: o.holder, OrderReference: w.unique("order")}
	item.SeatIDs, item.Areas = n.layout.request(o.tickets)
	for _, t := range o.tickets {
		t.amount = property.Pick[int64](w, 10000, 2500, 0)
		t.name = w.unique("Guest")
		it := engine.ImportTicket{SeatID: n.layout[t.place], TicketType: t.kind, Name: t.name, Amount: new(w.money(t.amount))}
		if t.place.isArea() {
			it.AreaID = it.SeatID
			it.SeatID = ""
		}
		item.Tickets = append(item.Tickets, it)
	}
	item.Amount = new(w.money(amountOf(o.tickets) + o.surplus))
	var why reasons
	why.add(n.cancelled, "cancelled", engine.ErrEventCancelled)
	why.add(n.lacks(o.tickets, nil), "taken", engine.ErrSeatsUnavailable)
	if r, ok := send(staff, w, "import", importOne, item, why); ok {
		o.pay(imported, item.Amount.Amount)
		o.charged = untaxed(item.Amount.Amount)
		w.sawIf(n.unavailable(o.tickets, nil, anyTime) != nil, "import beyond a cap")
		w.noteOrder(o)
		w.noteBooking(o, new(must(w.e.BookingByID(staff, r.BookingID))))
	}
}

func importOne(e *engine.Engine, ctx context.Context, item engine.ImportItem) (engine.ImportResult, error) {
	results, err := e.ImportBookings(ctx, engine.ImportRequest{Items: []engine.ImportItem{item}})
	if err != nil {
		return engine.ImportResult{}, err
	}
	return results[0], results[0].Err
}
