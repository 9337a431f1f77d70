package features

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
)

// span is consecutive nights of the series.
type span []*night

func (s span) last() *night { return s[len(s)-1] }

// pickSpan picks up to four nights, which are mostly on sale.
func (w *world) pickSpan() span {
	first := w.Roll(len(w.nights))
	if open, ok := pick(w, where(w.nights, w.isOpen)); ok && !property.OneIn(w, 10) {
		first = slices.Index(w.nights, open)
	}
	return w.nights[first:min(first+1+w.Roll(4), len(w.nights))]
}

func (w *world) isOpen(n *night) bool { return w.closed(n) == nil }

// placeLike returns the place of the night that has the id of another night's place, or nil.
func (n *night) placeLike(other *night, p *place) *place { return n.layout.lookup(other.layout[p]) }

func (n *night) hasChartOf(other *night) bool {
	return maps.Equal(n.layout, other.layout) && maps.Equal(n.names, other.names)
}

// freeFor returns how many places of a seat or an area a buyer can have, with the channel's key or without. p may be nil.
func (n *night) freeFor(p *place, hasKey bool) int {
	if p == nil || p.channel != "" && !hasKey {
		return 0
	}
	return n.free(p)
}

// freeOn returns how many places of a seat or an area of the span's first night are free on all of some nights.
func (s span) freeOn(nights []*night, p *place, hasKey bool) int {
	if slices.ContainsFunc(s, func(n *night) bool { return n.placeLike(s[0], p) == nil }) {
		return 0
	}
	least := p.capacity
	for _, n := range nights {
		least = min(least, n.freeFor(n.placeLike(s[0], p), hasKey))
	}
	return least
}

// addSpan gives an order the places of some tickets on all nights of a span, and returns the reasons against that. A voucher for an
// amount is spread over the nights, and only the first night has fees per booking.
func (w *world) addSpan(o *order, s span, first []*ticket, v *voucher, at desk) (why reasons) {
	tickets := make([][]*ticket, len(s))
	prices := make([]int64, len(s))
	for i, n := range s {
		for _, like := range first {
			t := &ticket{order: o, night: n, state: held, place: n.placeLike(like.night, like.place), kind: like.kind}
			if t.place == nil {
				why.add(true, "unknown place", engine.ErrUnknownSeat)
				why.add(true, "unknown place", engine.ErrUnknownArea)
				continue
			}
			tickets[i] = append(tickets[i], t)
			prices[i] += n.prices.of(t)
		}
	}
	off := w.spread(v, prices)
	if v != nil && v.percent > 0 { // each night rounds its own discount
		for i := range s {
			off[i] = v.off(prices[i], w.currency)
		}
	}
	for i, n := range s {
		share := &packageShare{off: off[i], total: sumOf(prices) - sumOf(off)}
		o.add(n, terms{prices: n.prices, voucher: v, desk: at, share: share, feeless: i > 0}, inPricingOrder(tickets[i]))
	}
	o.span = s
	return why
}

// spanClaim is a claim of a span.
type spanClaim struct {
	*world
	span
	item engine.ItemRequest
}

// claim is world.claim for all nights of the span, with named places or with the best seats.
func (c *spanClaim) claim(o *order, _ *night, at desk) (engine.ItemRequest, reasons) {
	var first []*ticket
	var v *voucher
	var why reasons
	if property.OneIn(c, 3) {
		first, v = c.askForBest(o)
	} else {
		first = c.wishThroughout(o)
		c.item, v, why = c.itemFor(first)
	}
	if first == nil {
		why.add(true, "no seats throughout", engine.ErrSeatsUnavailable)
	}
	why = append(why, c.addSpan(o, c.span, first, v, at)...)
	for _, n := range c.span {
		why = append(why, c.againstClaim(o, n, nil)...)
	}
	return c.item, why
}

// wishThroughout prefers places that are free on all nights.
func (c *spanClaim) wishThroughout(o *order) (tickets []*ticket) {
	isTaken := func(t *ticket) bool { return c.freeOn(c.span, t.place, true) < countPlaces(tickets)[t.place] }
	tickets = c.wish(o, c.span[0])
	for tries := c.Roll(4); tries > 0 && slices.ContainsFunc(tickets, isTaken); tries-- {
		tickets = c.wish(o, c.span[0])
	}
	return tickets
}

// askForBest makes the request for the best seats, and returns the tickets that it must get on the first night; nil: there are none.
func (c *spanClaim) askForBest(o *order) (tickets []*ticket, v *voucher) {
	first := c.span[0]
	c.item = engine.ItemRequest{EventID: first.id, Best: &engine.BestRequest{Quantity: property.Pick(c, 1, 1, 2, 2, 3)}}
	if !property.OneIn(c, 4) {
		c.item.Best.Category = first.names.of(property.Pick(c, "stalls", "stalls", "circle", "table"))
	}
	if property.OneIn(c, 5) {
		c.item.ChannelKey = fanClubKey
	}
	nearest := c.search(c.span, nil)
	if nearest == nil {
		return nil, nil
	}
	best := c.preferred(nearest)
	c.sawIf(!slices.Equal(best, nearest), "the best seats keep a gap whole")
	for _, p := range best {
		tickets = append(tickets, &ticket{order: o, night: first, state: held, place: p})
	}
	if property.OneIn(c, 2) {
		v = property.Pick(c, vouchers...)
		c.item.Voucher = v.code
	}
	return tickets, v
}

// search returns the nearest group of the seats that are free on some nights of the span, and that pass a filter unless that is nil.
func (c *spanClaim) search(nights []*night, filter func(*place) bool) []*place {
	first := c.span[0]
	wanted := c.item.Best
	open := where(first.layout.places(), func(p *place) bool {
		return c.freeOn(nights, p, c.item.ChannelKey != "") > 0 && (filter == nil || filter(p))
	})
	among := where(categories, func(name string) bool { return wanted.Category == "" || wanted.Category == first.names.of(name) })
	return search{night: first, open: open}.group(wanted.Quantity, 0, 0, among)
}

// preferred returns the best seats that are taken on both sides of the span, or else on one side, or else the nearest ones.
func (c *spanClaim) preferred(nearest []*place) []*place {
	from, to := slices.Index(c.nights, c.span[0]), slices.Index(c.nights, c.last())
	beside := where(without(c.nights[max(from-1, 0):min(to+2, len(c.nights))], c.span), func(n *night) bool {
		return c.isOpen(n) && n.hasChartOf(c.span[0])
	})
	for sides := len(beside); sides > 0; sides-- {
		isTaken := func(p *place) bool {
			return len(where(beside, func(n *night) bool { return n.freeFor(p, false) == 0 })) >= sides
		}
		if found := c.search(c.span, isTaken); found != nil {
			return found
		}
	}
	return nearest
}

// verifyRefusal checks which nights the refusal of the claim's places names.
func (c *spanClaim) verifyRefusal(o *order, err error) {
	if !errors.Is(err, engine.ErrSeatsUnavailable) {
		return
	}
	refusal, ok := errors.AsType[*engine.SpanUnavailableError](err)
	need(ok, "the refusal of a span names no nights: %v", err)
	need(slices.Contains(refusal.EventIDs, refusal.Cause.EventID), "%v has its cause in %s", err, refusal.Cause.EventID)
	lacking := where(c.span, func(n *night) bool {
		if c.item.Best != nil {
			return c.search([]*night{n}, nil) == nil
		}
		tickets := n.of(o.tickets)
		return n.lacks(tickets, nil) || c.item.ChannelKey == "" && slices.ContainsFunc(tickets, isInChannel)
	})
	if lacking != nil {
		same(fmt.Sprint(refusal.EventIDs), fmt.Sprint(idsOf(lacking)), "the nights in the way")
		c.sawIf(len(lacking) > 1 && len(lacking) < len(c.span), "some nights are in the way")
		return
	}

	// Each night has seats, but not the same ones.
	named := where(c.span, func(n *night) bool { return slices.Contains(refusal.EventIDs, n.id) })
	same(fmt.Sprint(refusal.EventIDs), fmt.Sprint(idsOf(named)), "the order of the nights in the way")
	need(c.item.Best != nil && c.search(named, nil) == nil, "%v, but these nights have the places", err)
	for _, n := range named {
		need(c.search(without(named, []*night{n}), nil) != nil, "%v, but the others are in the way without %s", err, n.id)
	}
	c.seen["nights are in the way together"]++
}

// verifySpanHold compares the places of a new hold of a span.
func verifySpanHold(o *order, h *engine.Hold) {
	same(h.Through, o.span.last().id, "the last night of", h.HoldID)
	items := h.Items
	if len(items) == 0 {
		items = []engine.HoldItem{{EventID: h.EventID, SeatIDs: h.SeatIDs, Areas: h.Areas}}
	}
	same(len(items), len(o.span), "the number of nights in", h.HoldID)
	for i, n := range o.span {
		seats, _ := n.layout.request(n.of(o.tickets))
		same(items[i].EventID, n.id, "a night of", h.HoldID)
		same(sorted(items[i].SeatIDs), sorted(seats), "the seats of", h.HoldID, "on", n.id)
	}
}

// shrinkNewSpan holds a span, and gives one of its places back at once. The voucher and the fees per booking are shared out again.
func (w *world) shrinkNewSpan() {
	old := w.hold()
	if old == nil || old.span == nil || len(old.tickets) == len(old.span) {
		return
	}
	n := old.night()
	bought := old.terms[old.night()]
	first := n.of(old.tickets)
	first = without(first, []*ticket{property.Pick(w, first...)})
	seats, areas := n.layout.request(first)
	r := engine.HoldChange{HoldID: old.holdID, SeatIDs: &seats, Areas: &areas, Tickets: allTypesOf(first), IdempotencyKey: w.unique("key")}
	by := buyer(old.holder)
	if bought.counter {
		by = staff
		r.AtCounter = true
	}
	next := &order{holder: old.holder, terms: make(map[*night]terms)}
	why := w.addSpan(next, old.span, first, bought.voucher, bought.desk)
	why.add(restOfTables(first) != nil, "table", engine.ErrPartOfWhole)
	if slices.ContainsFunc(old.span, func(n *night) bool { return n.childrenAlone(first) > 0 }) {
		if bought.counter { // whether staff may break the rule depends on whether the nights share a price
			return
		}
		why.add(true, "ticket rule", engine.ErrTicketsMissing)
	}
	if w.sendChangeOfNights(by, old, next, r, why) {
		w.saw("smaller hold", next, next.tickets...)
		w.book(next)
	}
}
