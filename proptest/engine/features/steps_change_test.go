package features

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
)

// quote asks for the price of a claim for one night, a span or a package, which the engine is about to grant.
func (w *world) quote(by context.Context, o *order, r *engine.HoldRequest) {
	q := must(w.e.Quote(by, engine.QuoteRequest{
		EventID: r.EventID, SeatIDs: r.SeatIDs, Areas: r.Areas, Tickets: r.Tickets, Voucher: r.Voucher, ChannelKey: r.ChannelKey,
		HolderID: r.HolderID, AdmissionToken: r.AdmissionToken, AtCounter: r.AtCounter, WaiveFees: r.WaiveFees, Package: r.Package,
		Through: r.Through, Best: r.Best,
	}))
	verifyPrice(o, q.Amount.Amount, q.Price, "a quote")
	if r.Best != nil {
		seats, _ := o.night().layout.request(o.night().of(o.tickets))
		same(sorted(q.SeatIDs), sorted(seats), "the best seats of a quote")
	}
}

// changeHold gives a hold other places, ticket types or another voucher. Mostly it makes the hold first, since few are left unpaid.
func (w *world) changeHold() {
	isHeld := func(o *order) bool { return o.hold == engine.HoldHeld }
	if !slices.ContainsFunc(w.orders, isHeld) {
		w.hold()
	}
	old, ok := pick(w, where(w.orders, isHeld))
	if !ok {
		return
	}
	switch w.Roll(8) {
	case 0, 1:
		w.changeSettings()
	case 2:
		w.raiseBookingFee(old.night())
	case 3:
		w.changeTypeLimit()
	case 4:
		w.chargeFeesEverywhere(old.night())
	}
	var admission engine.Place
	if !property.OneIn(w, 5) {
		admission = w.admit(old.night(), old.holder)
	}
	if isHeld(old) { // time may have passed in the waiting room
		w.replaceHold(old, admission.AdmissionToken)
	}
	if admission.Ticket != "" {
		check(w.e.LeaveQueue(buyer(old.holder), admission.Ticket))
		w.catchUp()
	}
	if o := w.orders[len(w.orders)-1]; isHeld(o) && property.OneIn(w, 2) {
		w.book(o)
	}
}

// changeOutdatedHold makes a hold, changes the settings that it depends on, changes the hold, and releases it.
func (w *world) changeOutdatedHold() {
	o := w.hold()
	if o == nil {
		return
	}
	n := o.night()
	if property.OneIn(w, 4) {
		n.typeLimits[property.Pick(w, child, senior)] = typeLimit{until: w.clock.Now().Truncate(time.Second)}
	}
	if property.OneIn(w, 4) {
		n.prices = w.randomPrices()
	}
	w.chargeFeesEverywhere(n)
	w.replaceHold(o, "")
	w.release(w.orders[len(w.orders)-1])
	w.catchUp()
	clear(n.typeLimits)
	n.prices = w.randomPrices()
	w.sendSettings(n)
}

// replaceHold sends the change of a hold. If it succeeds, the model has a new order in place of the old one.
func (w *world) replaceHold(old *order, admission string) {
	if old.terms[old.night()].share != nil {
		w.replacePackageHold(old)
		return
	}
	n := old.night()
	next := &order{holder: old.holder, terms: make(map[*night]terms)}
	has := n.of(old.tickets)
	tickets := w.changedTickets(next, n, has)
	bought := terms{prices: n.prices, voucher: old.terms[n].voucher}
	r := engine.HoldChange{HoldID: old.holdID, AdmissionToken: admission, Reprice: property.OneIn(w, 3), IdempotencyKey: w.unique("key")}
	seats, areas := n.layout.request(tickets)
	r.SeatIDs = &seats
	r.Areas = &areas
	r.Tickets = allTypesOf(tickets)
	switch w.Roll(6) {
	case 0:
		bought.voucher = property.Pick(w, vouchers...)
		r.Voucher = &bought.voucher.code
	case 1:
		bought.voucher = nil
		r.Voucher = new("")
	}
	before, after := countPlaces(has), countPlaces(tickets)
	added := where(tickets, func(t *ticket) bool { return after[t.place] > before[t.place] })
	offered, _ := pick(w, where(n.parties, func(p *party) bool { return p.offer == old }))

	by := buyer(old.holder)
	atCounter := property.OneIn(w, 4) != old.terms[n].counter
	sameWaivers := true
	r.AtCounter = atCounter
	r.Override = !atCounter && property.OneIn(w, 2) // it does nothing without AtCounter
	if atCounter {
		by = staff
		r.AdmissionToken = ""
		bought.desk = (desk{true, where(old.terms[n].waived, n.prices.hasFee)})
		if property.OneIn(w, 3) {
			r.WaiveFees = new(w.pickWaivers(n))
			sameWaivers = slices.Equal(*r.WaiveFees, bought.waived)
			bought.waived = *r.WaiveFees
		}
	}
	shrinks := !r.Reprice && sameWaivers && bought.voucher == old.terms[n].voucher && isSubsetOf(tickets, has)

	var why reasons
	if !shrinks || n.cancelled {
		why = w.closed(n)
	}
	if shrinks {
		bought = old.terms[n]
		why.add(!atCounter && n.childrenAlone(tickets) > n.childrenAlone(has), "ticket rule", engine.ErrTicketsMissing)
	} else {
		why.add(n.childrenAlone(tickets) > 0, "ticket rule", engine.ErrTicketsMissing)
		why.add(!r.Reprice && hasRisen(old, n, bought), "prices", engine.ErrPricesChanged)
	}
	why.add(len(old.terms) > 1, "two nights", engine.ErrNotChangeable)
	why.add(offered != nil && (len(added) > 0 || len(tickets) != len(has)), "offer", engine.ErrNotChangeable)
	why.add(len(added) > 0 && n.room != nil && admission == "" && !atCounter, "no admission", engine.ErrAdmissionRequired)
	why.add(n.lacks(tickets, has), "taken", engine.ErrSeatsUnavailable)
	why.add(restOfTables(tickets) != nil, "table", engine.ErrPartOfWhole)
	if len(tickets) > len(has) {
		why = append(why, n.limits(old.holder, len(tickets)-len(has))...)
	}
	if slices.ContainsFunc(added, isInChannel) {
		r.ChannelKey = property.Pick(w, fanClubKey, fanClubKey, "")
		why.add(r.ChannelKey == "" && !(atCounter && slices.ContainsFunc(has, isInChannel)), "channel", engine.ErrSeatsUnavailable)
	}
	why = append(why, n.unavailable(tickets, has, w.clock.Now())...)
	expires := old.expires
	old.endHold(engine.HoldReleased, w.clock.Now()) // so that its use of the voucher does not count
	if !shrinks {
		why = append(why, w.unusable(n, bought.voucher, len(tickets), w.clock.Now())...)
	}

	h, ok := send(by, w, "change of hold", (*engine.Engine).ChangeHold, r, why)
	if !ok {
		old.hold = engine.HoldHeld
		old.expires = expires
		for _, t := range old.tickets {
			t.state = held
		}
		return
	}
	was := must(w.e.HoldByID(staff, old.holdID))
	same(was.ReplacedBy, h.HoldID, "what has replaced", old.holdID)
	need(h.ExpiresAt.Equal(expires) && h.HeldAt.Equal(was.HeldAt) && h.FencingToken > was.FencingToken, "%+v is replaced by %+v", was, h)
	next.add(n, bought, tickets)
	w.noteHold(next, &h)
	if offered != nil {
		offered.offer = next
		offered.voucher = bought.voucher
	}
	w.saw("change of hold", next, tickets...)
	if shrinks {
		w.saw("smaller hold", next, tickets...)
	}
	if onResale := countPlaces(n.resale); slices.ContainsFunc(added, func(t *ticket) bool { return onResale[t.place] > 0 }) {
		w.seen["change of hold: listed place"]++
	}
	w.catchUp()
}

// allTypesOf is typesOf for a change, in which a seat that is not named keeps its type.
func allTypesOf(tickets []*ticket) []engine.TicketRequest {
	types := typesOf(tickets)
	for _, t := range where(tickets, func(t *ticket) bool { return t.kind == "" }) {
		if id := t.night.layout[t.place]; t.place.isArea() {
			types = append(types, engine.TicketRequest{AreaID: id})
		} else {
			types = append(types, engine.TicketRequest{SeatID: id})
		}
	}
	return types
}

func isInChannel(t *ticket) bool { return t.place.channel != "" }

// isSubsetOf reports whether some tickets are fewer than all, and each has the place and the type of one of these.
func isSubsetOf(some, all []*ticket) bool {
	for _, t := range some {
		alike := func(u *ticket) bool { return u.place == t.place && u.kind == t.kind }
		if len(where(some, alike)) > len(where(all, alike)) {
			return false
		}
	}
	return len(some) < len(all)
}

// changedTickets drops one of a hold's tickets. Or it keeps some of its places, may add others, and gives all new ticket types.
func (w *world) changedTickets(o *order, n *night, has []*ticket) (tickets []*ticket) {
	if len(has) > 1 && property.OneIn(w, 2) {
		for _, t := range without(has, []*ticket{property.Pick(w, has...)}) {
			tickets = append(tickets, &ticket{order: o, night: n, state: held, place: t.place, kind: t.kind})
		}
		return tickets
	}
	keepsAll := property.OneIn(w, 2)
	for _, t := range has {
		if keepsAll || property.OneIn(w, 2) {
			tickets = append(tickets, &ticket{order: o, night: n, state: held, place: t.place, kind: w.pickKind()})
		}
	}
	if len(tickets) == 0 || property.OneIn(w, 2) {
		kept := countPlaces(tickets)
		tickets = append(tickets, where(w.wish(o, n), func(t *ticket) bool { return t.place.isArea() || kept[t.place] == 0 })...)
	}
	return inPricingOrder(tickets)
}

// hasRisen reports whether a hold's tickets for a night, or any one of them, cost more at its current prices. The voucher counts if it stays.
// The fees that staff choose at the counter are no rise.
func hasRisen(o *order, n *night, next terms) bool {
	old := o.terms[n]
	if next.voucher != old.voucher {
		next.voucher = nil
		old.voucher = nil
	}
	if next.counter {
		old.desk = desk{true, append(without(old.waived, where(old.waived, n.prices.hasFee)), next.waived...)}
	}
	at := func(bought terms) *order {
		var copies []*ticket
		for _, t := range n.of(o.tickets) {
			copies = append(copies, new(*t))
		}
		priced := &order{terms: make(map[*night]terms)}
		priced.add(n, bought, copies)
		return priced
	}
	was, is := at(old), at(next)
	return is.due() > was.due() || !slices.EqualFunc(is.tickets, was.tickets, func(now, then *ticket) bool { return now.amount <= then.amount })
}
