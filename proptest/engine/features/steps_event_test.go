package features

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
)

func (w *world) changeEvent(n *night, change func(*engine.EventSpec)) engine.Event {
	r := engine.EventChange{EventID: n.id, IdempotencyKey: w.unique("key"), Override: true, Change: func(s *engine.EventSpec) error {
		change(s)
		return nil
	}}
	ev, _ := send(staff, w, "change of settings", (*engine.Engine).ChangeEvent, r, nil)
	n.changes++
	return ev
}

// changeSettings changes the prices or a rule. What has been held or booked stays as it is.
func (w *world) changeSettings() {
	n := w.pickNight()
	if n.cancelled {
		return
	}
	switch w.Roll(4) {
	case 0:
		n.limit = property.Pick(w, 0, 3, 5)
	case 1:
		n.childRule = !n.childRule
		n.resalePolicy = engine.ResalePolicy(w.inTurn("", "always", "when_sold_out", "off"))
	default:
		n.prices = w.randomPrices()
	}
	w.sendSettings(n)
}

// raiseBookingFee makes orders more expensive, but none of their tickets. Random prices almost never do that.
func (w *world) raiseBookingFee(n *night) {
	if n.cancelled || len(n.prices.fees) > 2*len(feeChoices) {
		return
	}
	n.prices = new(*n.prices) // orders keep the list of their sale
	n.prices.fees = append(slices.Clone(n.prices.fees), fee{name: w.unique("handling"), per: engine.PerBooking, amount: 50})
	w.sendSettings(n)
}

// chargeFeesEverywhere changes nothing but where the fees apply.
func (w *world) chargeFeesEverywhere(n *night) {
	if n.cancelled {
		return
	}
	n.prices = new(*n.prices)
	n.prices.fees = slices.Clone(n.prices.fees)
	for i := range n.prices.fees {
		n.prices.fees[i].only = ""
	}
	w.sendSettings(n)
}

func (w *world) sendSettings(n *night) {
	w.log("settings", fmt.Sprintf("%s: limit %d, ticket rule %t, resale %q, prices %+v, types %v", n.id, n.limit, n.childRule, n.resalePolicy, *n.prices, n.typeLimits))
	w.changeEvent(n, n.apply)
}

// changeChart renames a place, lets two seats swap their ids, adds a row, or removes a seat. With the first, all categories get new
// names, and with the second, two swap theirs.
func (w *world) changeChart() {
	n := w.pickNight()
	next := maps.Clone(n.layout)
	called := names{}
	maps.Copy(called, n.names)
	stalls := where(next.places(), func(p *place) bool { return p.row == "A" })
	a, b := property.Pick(w, stalls...), property.Pick(w, stalls...)
	var why reasons
	why.add(n.cancelled, "cancelled", engine.ErrEventCancelled)
	switch w.Roll(4) {
	case 0:
		p := property.Pick(w, next.places()...)
		next[p] = w.unique(p.name)
		for _, category := range categories {
			called[category] = category + " since " + next[p]
		}
	case 1:
		next[a], next[b] = next[b], next[a]
		called["circle"], called["pit"] = called.of("pit"), called.of("circle")
	case 2:
		for _, p := range where(hall, func(p *place) bool { return p.row == lateRow && next[p] == "" }) {
			next[p] = p.name
		}
	case 3:
		if len(stalls) > 3 {
			delete(next, a)
			why.add(n.taken(a, held, valid, listed) > 0, "taken", engine.ErrSeatsUnavailable)
		}
	}
	if maps.Equal(next, n.layout) {
		return
	}
	r := engine.ChartChange{EventID: n.id, ChartID: w.store(next.chart(called)), Renamed: make(map[string]string), IdempotencyKey: w.unique("key")}
	for p, id := range n.layout {
		if next[p] != "" && next[p] != id {
			r.Renamed[id] = next[p]
		}
	}
	r.RenamedCategories = make(map[string]string)
	for _, category := range categories {
		if was, is := n.names.of(category), called.of(category); was != is {
			r.RenamedCategories[was] = is
		}
	}
	if _, ok := send(staff, w, "change of chart", (*engine.Engine).ChangeChart, r, why); ok {
		w.seen["category renamed while a party waits"] += len(where(w.active(n), func(p *party) bool {
			return p.offer == nil && called.of(p.category) != n.names.of(p.category)
		}))
		n.layout = next
		n.names = called
		n.changes++
	}
}

// endNight ends a sale or cancels an event, but seldom, since little can happen afterwards.
func (w *world) endNight() {
	n := property.Pick(w, w.nights...)
	switch {
	case n.cancelled || !property.OneIn(w, 4):
	case w.closed(n) == nil && (len(w.active(n)) > 0 || property.OneIn(w, 2)):
		w.endSale(n)
	default:
		w.cancelEvent(n)
	}
}

func (w *world) endSale(n *night) {
	at := w.clock.Now().Add(time.Minute).Truncate(time.Second)
	w.log("the sale ends in a minute", n.id)
	w.changeEvent(n, func(s *engine.EventSpec) {
		s.OffsaleAt = &at
		s.OffsaleBeforeSeconds = nil
	})
	n.offsale = at
	n.expectsLatecomers = false
	w.seen["sale ends while a party waits"] += len(where(w.active(n), func(p *party) bool { return p.offer == nil }))
	w.advance(time.Minute)
}

// nearEndOfFirstSale lets time pass until the sale of the first night has just ended, or is about to.
func (w *world) nearEndOfFirstSale() {
	at := w.nights[0].offsale.Add(property.Pick(w, 0, -time.Minute))
	w.advance(max(at.Sub(w.clock.Now()), 0))
}

// evictEarlyNights lets the first two nights of a run with spans pass. The engine evicts them unless it has work left for them.
func (w *world) evictEarlyNights() {
	early := w.nights[:2]
	for range 2 {
		w.advance(3 * retention)
		if n, ok := pick(w, where(w.nights, w.isOpen)); ok { // only a command advances the time of the log
			w.changeEvent(n, func(s *engine.EventSpec) { s.Name = w.unique("name") })
		}
	}
	w.advance(time.Minute)
	for _, n := range early {
		n.wasEvicted = n.wasEvicted || must(w.e.Capacity(staff)).Evicted >= len(early)
	}
}

func (w *world) hasBegun(n *night) bool { return w.isPast(n.starts) }

// isOver reports whether a night's day and its sale have both ended.
func (w *world) isOver(n *night) bool {
	return w.isPast(n.starts.Add(4*time.Hour)) && w.isPast(n.offsale)
}

// isLongOver reports whether a night has been over for a week.
func (w *world) isLongOver(n *night) bool {
	const week = 7 * 24 * time.Hour
	return w.isOver(n) && w.isPast(n.starts.Add(4*time.Hour+week)) && w.isPast(n.offsale.Add(week))
}

// cancelEvent cancels a night with its holds. Bookings lose their other nights too, unless these are of its series.
func (w *world) cancelEvent(n *night) {
	w.log("cancel the event", n.id)
	must(w.e.CancelEvent(staff, engine.EventCancellation{EventID: n.id, Reason: "flood"}))
	n.cancelled = true
	orders := where(w.orders, func(o *order) bool {
		return slices.ContainsFunc(o.tickets, func(t *ticket) bool { return t.night == n })
	})
	// The scans come first, while the cancellation is still on its way to the other night. It travels when the engine next polls,
	// so with inBubble they always win.
	for _, o := range where(orders, (*order).isFrozen) {
		for _, t := range where(o.with(valid), func(t *ticket) bool { return t.night != n }) {
			_, err := w.e.CheckIn(staff, engine.CheckinRequest{Ticket: t.id(), EventID: t.night.id})
			need(err != nil, "a ticket of the cancelled booking %s admits to %s", o.bookingID, t.night.id)
		}
	}
	for _, o := range orders {
		if o.hold == engine.HoldHeld && !o.renewal {
			if slices.ContainsFunc(o.tickets, (*ticket).isRemote) { // a hold that another group decides outlasts the event
				check(w.e.Release(buyer(o.holder), engine.ReleaseRequest{HoldID: o.holdID}))
			}
			o.endHold(engine.HoldReleased, w.clock.Now())
		}
		if !o.isBooked() {
			continue
		}
		w.saw("event ends", o, n.of(o.with(valid))...)
		if o.isFrozen() {
			o.cancel()
		} else {
			o.cancellingNights(n).carryOut(0)
		}
	}
	w.advance(time.Minute)
}
