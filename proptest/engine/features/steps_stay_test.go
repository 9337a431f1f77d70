package features

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
)

// stayChange is a request that extends, shortens or shifts a stay, with what the model expects of it.
type stayChange struct {
	*order
	r                    engine.MoveRequest
	kept, dropped, added []*night          // by date
	old, next            []*ticket         // of the dropped nights, and of the added ones
	shiftedFrom          map[*night]*night // for a shift: the night whose tickets each new night is to have
	bought               map[*night]terms
	moreOff              map[*ticket]int64 // what the tickets that stay take over of a voucher's amount
	why                  reasons
	isRetry              bool // its response cannot tell which nights were added
}

func (x *stayChange) due() int64 { return amountOf(x.next) - amountOf(x.old) }

// kind names the change in the tally.
func (x *stayChange) kind() string {
	switch {
	case x.dropped == nil:
		return "extension"
	case x.added == nil:
		return "shortening"
	}
	return "shift"
}

func byDate(nights []*night) []*night {
	return slices.SortedFunc(slices.Values(nights), func(a, b *night) int { return a.starts.Compare(b.starts) })
}

// canBeStay reports whether a booking was sold as a span, or for one night.
func (o *order) canBeStay() bool {
	bought := o.terms[o.night()]
	return !o.imported && !bought.isPackage() && (bought.share != nil || len(nightsOf(where(o.tickets, wasSold))) == 1)
}

func (w *world) changeStay() {
	candidates := where(w.orders, (*order).isBooked)
	if !property.OneIn(w, 10) {
		candidates = where(candidates, (*order).canBeStay)
	}
	o, ok := pick(w, candidates)
	if !ok {
		return
	}
	x := w.planStay(o)
	if x.why != nil && !property.OneIn(w, 3) {
		x = w.planStay(o)
	}
	if x.why == nil && x.due() > 0 && property.OneIn(w, 4) {
		w.changeStaySlowly(x)
		return
	}
	why := w.payFor(&x.r, x.due(), x.why)
	b, _, ok := w.sendMove("change of stay", o, x.r, why)
	if ok {
		w.noteStay(x, &b)
	} else if errors.Is(w.refusal, engine.ErrSeatsUnavailable) {
		w.verifyAddedNightsInTheWay(x)
	}
}

// pickEnds moves the last night of a stay, the first one, or both, by up to two nights. Or it picks any other span.
func (w *world) pickEnds(open []*night) span {
	first, last := slices.Index(w.nights, open[0]), slices.Index(w.nights, open[len(open)-1])
	switch by := property.Pick(w, -2, -1, -1, 1, 1, 2); w.Roll(6) {
	case 0, 1:
		last += by
	case 2:
		first += by
	case 3, 4:
		first += by
		last += by
	default:
		return w.pickSpan()
	}
	first = min(max(first, 0), len(w.nights)-1)
	last = min(max(last, first), len(w.nights)-1)
	return w.nights[first : last+1]
}

// shift returns the nights of a stay that have tickets, by the wanted nights that they move to. It returns nil unless both ends move
// the same way.
func (w *world) shift(o *order, open []*night, wanted span) map[*night]*night {
	by := slices.Index(w.nights, wanted[0]) - slices.Index(w.nights, open[0])
	byLast := slices.Index(w.nights, wanted.last()) - slices.Index(w.nights, span(open).last())
	if by*byLast <= 0 {
		return nil
	}
	from := make(map[*night]*night)
	for _, n := range wanted {
		if i := slices.Index(w.nights, n) - by; i < len(w.nights) && w.nights[i].of(o.with(valid)) != nil {
			from[n] = w.nights[i]
		}
	}
	return from
}

// divide finds the nights that stay, and those that are dropped and added. A gap between two nights of the stay is not filled.
func (x *stayChange) divide(open []*night, wanted span) {
	taken := where(wanted, func(n *night) bool {
		return x.shiftedFrom[n] != nil || x.shiftedFrom == nil && slices.Contains(open, n)
	})
	next := where(wanted, func(n *night) bool {
		return taken == nil || slices.Contains(taken, n) || n.starts.Before(taken[0].starts) || n.starts.After(span(taken).last().starts)
	})
	x.dropped = without(open, next)
	x.kept = without(open, x.dropped)
	x.added = without(next, open)
}

// changesKeptNights reports whether a shift gives other tickets to a night that stays. Package stays predicts those changes.
func (x *stayChange) changesKeptNights(open []*night) bool {
	describe := func(tickets []*ticket) (all []string) {
		for _, t := range tickets {
			all = append(all, fmt.Sprintf("%p %s %s %p", t.place, t.night.layout[t.place], t.kind, cmp.Or(t.pass, cmp.Or(t.sold, t).pass)))
		}
		slices.Sort(all)
		return all
	}
	return x.shiftedFrom != nil && slices.ContainsFunc(x.kept, func(n *night) bool {
		return !slices.Equal(describe(x.patternFor(n, open)), describe(n.of(x.with(valid))))
	})
}

// planStay picks new ends for a booking.
func (w *world) planStay(o *order) *stayChange {
	open := byDate(o.nightsLeft())
	wanted := w.pickEnds(open)
	x := &stayChange{order: o, r: w.moveRequest(o), shiftedFrom: w.shift(o, open, wanted), bought: make(map[*night]terms)}
	x.divide(open, wanted)
	if x.changesKeptNights(open) {
		return w.planStay(o)
	}
	x.r.Through = wanted.last().id
	if wanted[0] != open[0] || property.OneIn(w, 2) {
		x.r.EventID = wanted[0].id
	}
	if !o.canBeStay() {
		x.why.add(true, "no stay", errInvalid)
		return x
	}
	x.why.add(x.added == nil && x.dropped == nil, "same nights", errInvalid)
	for _, n := range x.dropped {
		x.old = append(x.old, n.of(o.with(valid))...)
		x.why.add(n.of(o.with(listed)) != nil, "resale", errInvalid)
	}
	x.why.add(slices.ContainsFunc(x.old, isInside), "inside", engine.ErrAlreadyCheckedIn)
	w.addNights(x, open)
	w.grantVoucher(x)
	x.shareVoucher(w.currency)
	return x
}

// patternFor returns the tickets that a night copies: those that are shifted to it, or else those of the nearest night that the stay
// keeps, or else of the old stay.
func (x *stayChange) patternFor(n *night, open []*night) []*ticket {
	from := x.shiftedFrom
	if from == nil {
		from = x.inPlace(x.kept)
	}
	if len(from) == 0 && x.shiftedFrom != nil {
		return x.firstTickets(open)
	}
	if len(from) == 0 {
		from = x.inPlace(open)
	}
	nights := byDate(slices.Collect(maps.Keys(from)))
	if nights == nil {
		return nil
	}
	nearest := nights[0]
	if earlier := where(nights, func(other *night) bool { return !other.starts.After(n.starts) }); earlier != nil {
		nearest = span(earlier).last()
	}
	return from[nearest].of(x.with(valid))
}

// inPlace maps those of some nights that have tickets to themselves.
func (x *stayChange) inPlace(nights []*night) map[*night]*night {
	from := make(map[*night]*night)
	for _, n := range where(nights, func(n *night) bool { return n.of(x.with(valid)) != nil }) {
		from[n] = n
	}
	return from
}

func (x *stayChange) firstTickets(open []*night) []*ticket {
	for _, n := range open {
		if tickets := n.of(x.with(valid)); tickets != nil {
			return tickets
		}
	}
	return nil
}

// addNights makes the tickets of the added nights at today's prices, and finds the reasons against them.
func (w *world) addNights(x *stayChange, open []*night) {
	if x.added == nil {
		return
	}
	pattern := x.patternFor(x.added[0], open)
	if pattern == nil {
		x.why.add(true, "no tickets", engine.ErrNotOfBooking)
		return
	}
	if !slices.ContainsFunc(x.added, func(n *night) bool { return !slices.Equal(pattern, x.patternFor(n, open)) }) {
		w.varyTicket(x, property.Pick(w, pattern...))
	}
	x.r.Channel = property.Pick(w, "", fanClub)
	for _, n := range x.added {
		pattern := x.patternFor(n, open)
		tickets := x.copyTickets(pattern, n)
		x.next = append(x.next, tickets...)
		x.why.add(x.lacksChannel(tickets, pattern), "channel", engine.ErrSeatsUnavailable)
		if !x.r.Override {
			x.why = slices.Concat(x.why, w.closed(n), n.limits(x.holder, len(tickets)))
		}
	}
	before := x.with(valid)
	x.why = append(x.why, w.againstMove(&x.r, before, append(without(before, x.old), x.next...), x.added...)...)
}

func (x *stayChange) lacksChannel(tickets, pattern []*ticket) bool {
	return x.r.Channel == "" && slices.ContainsFunc(tickets, isInChannel) && !slices.ContainsFunc(pattern, opensChannel)
}

// varyTicket may ask for another place or type for the copies of a ticket.
func (w *world) varyTicket(x *stayChange, t *ticket) {
	if n := x.added[0]; property.OneIn(w, 4) {
		x.r.Seats[t.id()] = n.layout[w.pickPlace(n)]
	}
	if kind := w.pickKind(); kind != t.kind && property.OneIn(w, 5) {
		x.r.TicketTypes[t.id()] = kind
	}
}

// grantVoucher decides on which nights the new tickets count against the voucher. They replace dropped tickets as far as those reach.
// Further tickets get a percentage only if their own night's voucher covers them.
func (w *world) grantVoucher(x *stayChange) {
	v := x.terms[x.night()].voucher
	if v == nil {
		return
	}
	freed := where(x.old, func(t *ticket) bool { return t.voucher() != nil })
	granted := 0
	for _, n := range x.added {
		more := n.of(x.next)
		for len(more) > 0 && len(freed) > 0 {
			more[0].sold.night = freed[0].saleNight()
			more = more[1:]
			freed = freed[1:]
		}
		if v.amount > 0 || len(more) == 0 {
			continue
		}
		uses, tickets := w.usage(n, v)
		if v.spans(n) {
			tickets += granted
		} else if x.terms[n].voucher == nil {
			uses++
		}
		isCovered := (v.uses == 0 || uses <= v.uses) && (v.tickets == 0 || tickets+len(more) <= v.tickets) && (v.perUse == 0 || len(more) <= v.perUse)
		if !isCovered {
			for _, t := range more {
				t.sold.full = true
			}
			continue
		}
		for _, t := range more {
			t.sold.night = n
		}
		granted += len(more)
		bought := x.bought[n]
		bought.voucher = v
		x.bought[n] = bought
	}
}

// copyTickets returns the tickets of an added night, without a discount. They have its present fees, and the waivers of the sale.
func (x *stayChange) copyTickets(pattern []*ticket, n *night) (tickets []*ticket) {
	bought, hadNight := x.terms[n]
	if !hadNight {
		bought = terms{prices: n.prices, feeless: true}
	}
	x.bought[n] = bought
	for _, like := range pattern {
		t := &ticket{order: x.order, night: n, state: valid, kind: like.kind, name: like.name, added: true, sold: &ticket{night: x.night()}}
		t.place = n.layout.lookup(cmp.Or(x.r.Seats[like.id()], like.night.layout[like.place]))
		if t.place == nil {
			x.why.add(true, "unknown place", errInvalid)
			x.why.add(true, "unknown place", engine.ErrUnknownSeat)
			x.why.add(true, "unknown place", engine.ErrUnknownArea)
			continue
		}
		x.why.add(!t.place.isArea() && countPlaces(tickets)[t.place] > 0, "seat twice", errInvalid)
		if kind, changes := x.r.TicketTypes[like.id()]; changes {
			t.kind = kind
		}
		t.channel = cmp.Or(t.place.channel, like.channel)
		t.pass = cmp.Or(like.pass, cmp.Or(like.sold, like).pass)
		t.charges = terms{prices: n.prices, desk: x.deskOfSale()}.on(bought.prices)
		t.price = t.today()
		tickets = append(tickets, t)
	}
	return tickets
}

// deskOfSale returns where a stay was sold. A single night remembers the counter only if that has made a difference to its fees.
func (o *order) deskOfSale() desk {
	bought := o.terms[o.night()]
	hasCounterFees := slices.ContainsFunc(bought.prices.fees, func(f fee) bool { return f.only != "" })
	if bought.share == nil && !hasCounterFees && len(bought.waived) == 0 {
		return desk{}
	}
	return bought.desk
}

// shareVoucher completes the prices. What no ticket uses of a voucher's amount goes to the added nights, and then to those that stay.
func (x *stayChange) shareVoucher(c currency) {
	v := x.terms[x.night()].voucher
	off := make(map[*ticket]int64)
	if v != nil && v.amount > 0 {
		left := voucherLeft(x.order, x.night(), without(x.tickets, x.old))
		off = c.spreadOverNights(left, x.added, x.next)
		for _, share := range off {
			left.amount -= share
		}
		x.moreOff = c.spreadOverNights(left, x.kept, x.with(valid))
	} else {
		for _, n := range x.added {
			c.spreadOverTickets(v, where(n.of(x.next), func(t *ticket) bool { return !t.sold.full }), off)
		}
	}
	for _, t := range x.next {
		t.off = off[t]
		t.amount = t.cost().gross
	}
}

// spreadOverNights divides an amount among some nights, and each night's share among its tickets.
func (c currency) spreadOverNights(v *voucher, nights []*night, tickets []*ticket) map[*ticket]int64 {
	var sums []int64
	for _, n := range nights {
		sums = append(sums, sumOf(discountedPrices(n.of(tickets))))
	}
	each := make(map[*ticket]int64)
	for i, share := range c.spread(v, sums) {
		c.spreadOverTickets(&voucher{amount: share}, nights[i].of(tickets), each)
	}
	return each
}

// spreadOverTickets stores in each the share of a voucher that some tickets of one night get, on top of their discounts.
func (c currency) spreadOverTickets(v *voucher, tickets []*ticket, each map[*ticket]int64) {
	tickets = inHallOrder(tickets)
	for i, share := range c.spread(v, discountedPrices(tickets)) {
		each[tickets[i]] = share
	}
}

func discountedPrices(tickets []*ticket) (prices []int64) {
	for _, t := range tickets {
		prices = append(prices, t.price-t.off)
	}
	return prices
}

// verifyAddedNightsInTheWay checks which nights the refusal of a change names.
func (w *world) verifyAddedNightsInTheWay(x *stayChange) {
	refusal, ok := errors.AsType[*engine.SpanUnavailableError](w.refusal)
	need(ok, "the refusal of a change of a stay names no nights: %v", w.refusal)
	lacking := where(x.added, func(n *night) bool {
		return n.lacks(n.of(x.next), nil) || x.lacksChannel(n.of(x.next), x.patternFor(n, byDate(x.nightsLeft())))
	})
	same(fmt.Sprint(refusal.EventIDs), fmt.Sprint(idsOf(lacking)), "the added nights in the way")
	w.sawIf(len(lacking) > 1, "several added nights are in the way")
}

func (w *world) noteStay(x *stayChange, b *engine.Booking) {
	before := x.with(valid)
	o := x.order
	w.saw(x.kind(), o, slices.Concat(x.old, x.next)...)
	w.sawIf(o.span == nil && x.added != nil, "a single night becomes a stay")
	w.sawIf(x.kept == nil, "no night of a stay stays")
	w.sawIf(slices.ContainsFunc(x.added, func(n *night) bool { return o.ends[n] != "" }), "a stay gets a night back")
	w.sawIf(x.added != nil && slices.ContainsFunc(x.kept, func(n *night) bool { return !w.isOpen(n) }), "a stay that has begun gains a night")
	x.replaceTickets()
	if x.next != nil {
		w.issue(x.next, b, false)
	}
	w.settleStay(x)
	if slices.ContainsFunc(x.added, func(n *night) bool { return !w.isOpen(n) }) {
		need(len(b.Warnings) > 0 || x.isRetry, "there is no warning about a night that is not on sale")
	} else {
		w.warned(len(b.Warnings), w.broken(before, o.with(valid)), o)
	}

	// Transfers between nights with other rates change the tax in the amount. verifyTax checks what is left on each night.
	o.charged = costOf(b.Tax, o.charged.gross+max(x.due(), 0))
}

// replaceTickets ends the dropped nights, and adds the new ones.
func (x *stayChange) replaceTickets() {
	o := x.order
	o.feesWait = true
	end(x.old)
	for _, t := range x.old {
		t.departed = true
	}
	for _, n := range x.dropped {
		o.ends[n] = engine.ItemExchanged
		if x.added == nil {
			o.ends[n] = engine.ItemCancelled
		}
	}
	for _, n := range x.added {
		if !slices.Contains(o.nights, n) {
			o.nights = append(o.nights, n)
			o.span = byDate(slices.Concat(x.kept, x.added))
		}
		o.terms[n] = x.bought[n]
		delete(o.ends, n)
	}
	for _, t := range x.next {
		for _, earlier := range where(t.night.of(o.tickets), func(earlier *ticket) bool { return earlier.pass == t.pass }) {
			earlier.pass = nil // a pass stands for one ticket on each night
		}
		o.tickets = append(o.tickets, t)
	}
	noteTickets(x.next)
}

// settleStay books the money. The dropped nights pay for the added ones in the order of their dates.
func (w *world) settleStay(x *stayChange) {
	pool := amountOf(x.old)
	unpaid := where(x.added, func(n *night) bool {
		costs := amountOf(n.of(x.next))
		pool -= costs
		return pool < 0 && costs > 0
	})
	if x.due() > 0 {
		x.pay(x.r.PaymentMethod, x.due(), unpaid...)
	}
	toTransfer := amountOf(x.next)
	for _, n := range x.dropped {
		worth := amountOf(n.of(x.old))
		x.refund(n, max(worth-toTransfer, 0))
		toTransfer = max(toTransfer-worth, 0)
	}
	for _, n := range x.kept {
		tickets := n.of(x.with(valid))
		paid := amountOf(tickets)
		for _, t := range where(tickets, func(t *ticket) bool { return x.moreOff[t] > 0 }) {
			t.off += x.moreOff[t]
			t.amount = t.cost().gross
			w.seen["a night that stays takes over a voucher"]++
		}
		x.refund(n, paid-amountOf(tickets))
	}
	for _, n := range x.added {
		w.settleResale(n)
	}
}

// changeStaySlowly lets something happen while the buyer is on the bank's site. Any change of the booking's nights overtakes it.
func (w *world) changeStaySlowly(x *stayChange) {
	aside := w.beginToPay(&x.r, x.next)
	had := x.nightsLeft()
	what := property.Pick(w, "another change", "new prices", "reopen", "check-in", "cancelled night", "cancelled event")
	w.seen["pending stay: "+what]++
	switch what {
	case "another change":
		w.sendSecondChange(x.r)
	case "new prices":
		n := property.Pick(w, x.added...)
		n.prices = w.randomPrices()
		w.sendSettings(n)
	case "reopen":
		w.reopen()
	case "check-in":
		w.scanTicket(property.Pick(w, x.with(valid)...))
	case "cancelled night":
		w.cancelNightsOf(x.order, property.Pick(w, had...))
	case "cancelled event":
		n := property.Pick(w, where(w.nights, func(n *night) bool { return !n.cancelled })...)
		end(n.of(aside))
		w.cancelEvent(n)
	}
	w.catchUp()
	lostNight := len(x.nightsLeft()) < len(had) || slices.ContainsFunc(x.added, func(n *night) bool { return n.cancelled })
	x.why.add(lostNight || slices.ContainsFunc(x.old, isInside), "overtaken", engine.ErrBookingChanged)
	if b, ok := w.finishPaying("change of stay", x.order, x.r, aside, x.due(), x.why); ok {
		x.isRetry = true
		w.noteStay(x, &b)
		w.seen["pending stay: paid"]++
	}
}
