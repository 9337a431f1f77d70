package boxoffice

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

func (h *StockHouse) Actions() map[string]func() error {
	return map[string]func() error{
		"adjust": h.adjust, "adjust too": h.adjust, "add an item": h.addItem, "limits": h.changeLimits, "block": h.block,
		"claim": h.claim, "claim too": h.claim, "claim again": h.claim, "change a hold": h.changeHold, "release": h.release,
		"confirm": h.confirm, "confirm too": h.confirm, "exchange": h.exchange, "return": h.giveBack, "return too": h.giveBack,
		"write off late": h.writeOffLate, "join": h.join, "join too": h.join, "retry": h.retry, "time passes": h.wait, "restart": h.Restart,
	}
}

func (h *StockHouse) holder() string { return property.Pick(h.Dice, "ada", "ben", "cy", "dee") }

// callersKey returns a key with a fingerprint, which only the keys that callers send have.
func (h *StockHouse) callersKey() inventory.Key {
	key := h.NewKey()
	key.Print[0] = 1
	return key
}

func (h *StockHouse) basket(night int) (u units) {
	for range 1 + h.Roll(2) {
		u[h.Roll(h.nights[night].items)] += property.Pick(h.Dice, 1, 1, 2)
	}
	return u
}

func (h *StockHouse) someOrder(match func(*stockOrder) bool) *stockOrder {
	found := slices.DeleteFunc(slices.Clone(h.orders), func(o *stockOrder) bool { return !match(o) })
	if len(found) == 0 {
		return nil
	}
	return property.Pick(h.Dice, found...)
}

func (h *StockHouse) forget(order *stockOrder) {
	h.orders = slices.DeleteFunc(h.orders, func(o *stockOrder) bool { return o == order })
}

func (h *StockHouse) adjust() error {
	c := &boxoffice.Adjust{Key: h.callersKey()}
	var want refusal
	var deltas [stockNights]units
	for _, night := range property.Pick(h.Dice, []int{0}, []int{0}, []int{1}, []int{0, 1}, []int{1, 0}) {
		lines, r := h.adjustLines(night, &deltas[night])
		c.Nights = append(c.Nights, boxoffice.AdjustNight{Event: uint32(night), Lines: lines})
		if want.err == nil {
			want = r
		}
	}
	return h.run(fmt.Sprintf("adjust %d", len(c.Nights)), want, c, func(*shard.Result) {
		for _, night := range c.Nights {
			h.supply(int(night.Event), deltas[night.Event])
		}
	})
}

// adjustLines fills in deltas, and predicts the night's result.
func (h *StockHouse) adjustLines(night int, deltas *units) (lines []boxoffice.AdjustLine, _ refusal) {
	isOutdated := false
	for item, drawn := range h.basket(night) {
		if drawn == 0 {
			continue
		}
		deltas[item] = property.Pick(h.Dice, -2, -1, 0, 1, 2, 3, 4)
		line := boxoffice.AdjustLine{Area: uint32(item), Delta: int64(deltas[item])}
		if property.OneIn(h.Dice, 3) {
			missed := property.Pick(h.Dice, 0, 0, 0, 1) // a sale since the count
			line.Compare = true
			line.OnHand = uint32(h.onHand(night)[item] + missed)
			isOutdated = isOutdated || missed > 0
		}
		lines = append(lines, line)
	}
	if isOutdated {
		return lines, refusal{err: boxoffice.ErrCountChanged}
	}
	return lines, h.refuseShort(night, units{}.plus(-1, *deltas))
}

func (h *StockHouse) supply(night int, deltas units) {
	h.nights[night].supplied = h.nights[night].supplied.plus(1, deltas)
	h.nights[night].adjustments++
}

func (h *StockHouse) addItem() error {
	no := uint32(h.Roll(stockNights))
	night := &h.nights[no]
	if night.items == stockItems || !property.OneIn(h.Dice, 3) {
		return nil
	}
	night.items++
	chart, plan, err := h.putItems(night.items)
	c := &boxoffice.ChangeChart{
		Event: no, From: h.First.State.Event(no).PlanSum(), Chart: chart, Plan: plan, Epoch: [16]byte{byte(night.items)}, Meta: []byte("1"),
		Products: night.productLimits(),
	}
	return errors.Join(err, h.run("new item", refusal{}, c, func(*shard.Result) {}))
}

// changeLimits may set a limit below what holders already have.
func (h *StockHouse) changeLimits() error {
	no := uint32(h.Roll(stockNights))
	night := &h.nights[no]
	night.limits[h.Roll(products)] = property.Pick(h.Dice, 0, 0, 1, 2, 3)
	c := &boxoffice.ChangeEvent{Event: no, Meta: []byte("1"), Limits: inventory.HoldLimits{Products: night.productLimits()}}
	return h.run("limits", refusal{}, c, func(*shard.Result) {})
}

func (h *StockHouse) block() error {
	no := h.Roll(stockNights)
	night := &h.nights[no]
	if night.blocked != (units{}) {
		c := &shard.Restrict{Event: uint32(no), Unblock: true, Places: night.blocked.codes(), Key: h.callersKey()}
		return h.run("unblock", refusal{}, c, func(*shard.Result) { night.blocked = units{} })
	}
	basket := h.basket(no)
	c := &shard.Restrict{Event: uint32(no), Places: basket.codes(), Key: h.callersKey()}
	return h.run("block", h.refuseShort(no, basket), c, func(*shard.Result) { night.blocked = basket })
}

func (h *StockHouse) claim() error {
	ttl := property.Pick[int64](h.Dice, minute, 5*minute)
	o := &stockOrder{holder: h.holder(), lines: [stockNights]units{h.basket(0)}, bothNights: property.OneIn(h.Dice, 3), expires: h.now + ttl}
	var c command.Command = &shard.Hold{Seats: o.lines[0].codes(), Holder: []byte(o.holder), TTL: ttl, Key: h.callersKey()}
	what := "hold"
	if o.bothNights {
		what = "hold of both nights"
		o.lines[1] = h.basket(1)
		items := []inventory.Item{{Seats: o.lines[0].codes()}, {Event: 1, Seats: o.lines[1].codes()}}
		c = &shard.Claim{Items: items, Holder: []byte(o.holder), TTL: ttl, Key: h.callersKey()}
	}
	return h.run(what, h.predictOrder(o), c, func(out *shard.Result) {
		o.hold = out.Number
		h.orders = append(h.orders, o)
	})
}

func (h *StockHouse) changeHold() error {
	o := h.someOrder(func(o *stockOrder) bool { return o.state == orderHeld && !o.bothNights && !o.isOffer })
	if o == nil {
		return nil
	}
	basket := h.basket(0)
	if property.OneIn(h.Dice, 2) {
		basket = h.otherSizes(o.lines[0])
	}
	want := h.predict(0, o.holder, basket.plus(-1, o.lines[0]))
	want.short = nil // they include the hold's own units, which the model of seats tests
	return h.run("change", want, &boxoffice.ChangeHold{Hold: o.hold, Seats: basket.codes(), Key: h.callersKey()}, func(out *shard.Result) {
		o.hold = out.Number
		o.lines[0] = basket
	})
}

func (h *StockHouse) otherSizes(basket units) (moved units) {
	for item, n := range basket {
		if other := (item + products) % stockItems; other < h.nights[0].items {
			item = other
		}
		moved[item] += n
	}
	return moved
}

func (h *StockHouse) release() error {
	o := h.someOrder(func(o *stockOrder) bool { return o.state == orderHeld })
	if o == nil || property.OneIn(h.Dice, 2) {
		return nil
	}
	return h.run("release", refusal{}, &shard.Release{Hold: o.hold, Key: h.callersKey()}, func(*shard.Result) { h.forget(o) })
}

// confirm must sell an expired order if it could be claimed now.
func (h *StockHouse) confirm() error {
	state := property.Pick(h.Dice, orderHeld, orderHeld, orderHeld, orderExpired, orderExpired, orderSold)
	o := h.someOrder(func(o *stockOrder) bool { return o.state == state && o.hold != 0 })
	if o == nil {
		return nil
	}
	what := "confirm"
	var want refusal
	switch state {
	case orderSold:
		want.err = inventory.ErrAlreadyBooked
	case orderExpired:
		what = "confirm late"
		if why := h.predictOrder(o).err; why != nil {
			what = fmt.Sprintf("confirm late (%v)", why)
			want.err = inventory.ErrHoldExpired
			h.forget(o)
		}
	}
	c := &boxoffice.Confirm{Hold: o.hold, Reference: []byte("order")}
	return h.run(what, want, c, func(out *shard.Result) {
		o.state = orderSold
		o.booking = out.Number
	})
}

// changeOfTickets returns a command that changes at least one of a sold order's tickets at a night.
func (h *StockHouse) changeOfTickets(o *stockOrder, night uint32, action boxoffice.Action) (_ *boxoffice.ChangeTickets, changed units) {
	c := &boxoffice.ChangeTickets{Event: night, Booking: o.booking, Action: action, Settings: h.First.Office.SettingsVersion(night)}
	if o.bothNights {
		c.Booking = h.First.State.BundleOf(0, o.booking).Parts[night].Booking
	}
	c.Hold = h.First.State.Event(night).Booking(c.Booking).Hold

	c.From = h.First.Office.Tickets(night, c.Booking)
	if c.From.Revision == 0 {
		c.From.SoldAs = c.Hold
		for item, n := range o.lines[night] {
			for unit := range uint32(n) {
				c.From.List = append(c.From.List, boxoffice.SoldTicket(inventory.AreaCode(uint32(item), unit+1)))
			}
		}
	}
	valid := c.From.List.Valid()
	chosen := h.Roll(len(valid))
	for i, t := range valid {
		if i == chosen || property.OneIn(h.Dice, 3) {
			item, _, _ := inventory.SplitCode(t.Seat)
			changed[item]++
			c.Changes = append(c.Changes, boxoffice.TicketChange{Index: uint32(c.From.List.Find(t.Code))})
		}
	}
	slices.SortFunc(c.Changes, func(a, b boxoffice.TicketChange) int { return cmp.Compare(a.Index, b.Index) })
	return c, changed
}

func (h *StockHouse) exchange() error {
	o := h.someOrder(func(o *stockOrder) bool { return o.state == orderSold && !o.bothNights })
	if o == nil {
		return nil
	}
	c, old := h.changeOfTickets(o, 0, boxoffice.ActionExchange)
	c.Key = h.callersKey()
	c.Override = property.OneIn(h.Dice, 5)
	item := h.Roll(h.nights[0].items)
	change := units{}.plus(-1, old)
	for i := range c.Changes {
		c.Changes[i].Seat = inventory.AreaCode(uint32(item), 1)
		change[item]++
	}
	want := h.predict(0, o.holder, change)
	if c.Override {
		want = h.refuseShort(0, change)
	}
	return h.run("exchange", want, c, func(*shard.Result) { o.lines[0] = o.lines[0].plus(1, change) })
}

func (h *StockHouse) giveBack() error {
	o := h.someOrder(func(o *stockOrder) bool { return o.state == orderSold })
	if o == nil {
		return nil
	}
	what, c, writeOff, returned := h.cancellation(o)
	if property.OneIn(h.Dice, 2) {
		return h.run("return of "+what, refusal{}, c, func(*shard.Result) { h.takeBack(o, returned) })
	}
	return h.run("write-off of "+what, refusal{}, writeOff, func(*shard.Result) {
		for night, lost := range returned {
			o.writtenOff = o.writtenOff || lost != (units{}) && lost == o.lines[night]
		}
		h.takeBack(o, returned)
		for night, lost := range returned {
			if lost != (units{}) {
				h.supply(night, units{}.plus(-1, lost))
			}
		}
	})
}

// cancellation draws one of the three commands that cancel, and returns it alone and as a write-off.
func (h *StockHouse) cancellation(o *stockOrder) (what string, _ command.Command, _ *boxoffice.WriteOff, returned [stockNights]units) {
	night := h.Roll(stockNights)
	if o.lines[night] == (units{}) {
		night = 1 - night
	}
	if property.OneIn(h.Dice, 3) {
		c := &shard.CancelSeats{Booking: o.booking, Key: h.callersKey()}
		return "all", c, &boxoffice.WriteOff{Whole: c}, o.lines
	}
	tickets, changed := h.changeOfTickets(o, uint32(night), boxoffice.ActionCancel)
	returned[night] = changed
	if !o.bothNights {
		tickets.Key = h.callersKey()
		return "units", tickets, &boxoffice.WriteOff{Tickets: tickets}, returned
	}
	c := &boxoffice.ChangeNights{Booking: o.booking, Nights: []boxoffice.ChangeTickets{*tickets}, Key: h.callersKey()}
	return "a night's units", c, &boxoffice.WriteOff{Nights: c}, returned
}

func (h *StockHouse) takeBack(o *stockOrder, returned [stockNights]units) {
	for night := range returned {
		o.lines[night] = o.lines[night].plus(-1, returned[night])
	}
	if o.lines == [stockNights]units{} {
		h.forget(o)
		h.cancelled = append(h.cancelled, o)
	}
}

// writeOffLate writes off a booking that is cancelled, which is too late unless it is the retry of a write-off.
func (h *StockHouse) writeOffLate() error {
	if len(h.cancelled) == 0 {
		return nil
	}
	o := property.Pick(h.Dice, h.cancelled...)
	var want refusal
	if !o.writtenOff {
		want.err = boxoffice.ErrBookingCancelled
	}
	return h.run("late write-off", want, &boxoffice.WriteOff{Whole: &shard.CancelSeats{Booking: o.booking}}, func(*shard.Result) {})
}

func (h *StockHouse) join() error {
	p := stockParty{holder: h.holder(), item: h.Roll(h.nights[0].items+1) - 1, quantity: 1 + h.Roll(2)}
	if len(h.waiting) > 0 && !property.OneIn(h.Dice, 3) { // parties with the same criteria share a queue
		p.item, p.quantity = h.waiting[0].item, h.waiting[0].quantity
	}
	isWaiting := slices.ContainsFunc(h.waiting, func(other stockParty) bool { return other.holder == p.holder })
	hasOffer := slices.ContainsFunc(h.orders, func(o *stockOrder) bool { return o.holder == p.holder && o.isOffer && o.state == orderHeld })
	isAllowed := func(choice units) bool { return h.refuseProduct(0, p.holder, choice).err == nil }
	var want refusal
	switch _, couldClaim := h.offerFor(p); {
	case isWaiting || hasOffer:
		want.err = boxoffice.ErrAlreadyWaiting
	case !slices.ContainsFunc(h.choices(p), isAllowed):
		want = h.refuseProduct(0, p.holder, h.choices(p)[0])
	case couldClaim:
		want.err = boxoffice.ErrSeatsLeft
	}
	wish := boxoffice.Wish{Quantity: uint32(p.quantity), Category: uint32(p.item + 1)}
	return h.run("join", want, &boxoffice.JoinWaitlist{Wish: wish, Holder: []byte(p.holder), Offer: offerTime, Key: h.callersKey()}, func(out *shard.Result) {
		p.number = out.Number
		h.waiting = append(h.waiting, p)
	})
}

// retry sends a successful command again. Verify then finds that nothing has changed.
func (h *StockHouse) retry() error {
	if len(h.sent) == 0 {
		return nil
	}
	c := property.Pick(h.Dice, h.sent...)
	out, err := h.Expect(h.now, nil, c)
	if err == nil && !out.Replayed {
		return fmt.Errorf("%T%+v is applied again", c, c)
	}
	h.Seen[fmt.Sprintf("retry of %T", c)]++
	return err
}

// wait may leave expired holds for the next command to end, if nobody waits for their units.
func (h *StockHouse) wait() error {
	daysPass := property.OneIn(h.Dice, 10)
	h.now += property.Pick[int64](h.Dice, minute/2, minute, 3*minute)
	if daysPass {
		h.now += 2 * inventory.Retention
	}
	for _, o := range h.orders {
		if o.state == orderHeld && o.expires <= h.now {
			o.state = orderExpired
		}
	}

	// After days, the holds are forgotten, and so are all keys but those of changes of counts.
	if daysPass {
		h.orders = slices.DeleteFunc(h.orders, func(o *stockOrder) bool { return o.state == orderExpired })
		for _, o := range h.orders {
			o.hold = 0
		}
		h.sent = slices.DeleteFunc(h.sent, func(c command.Command) bool {
			switch c := c.(type) {
			case *boxoffice.Adjust, *boxoffice.ChangeTickets, *boxoffice.ChangeNights, *shard.Restrict:
				return false
			case *boxoffice.WriteOff:
				return c.Whole != nil
			}
			return true
		})
	} else if len(h.waiting) == 0 && property.OneIn(h.Dice, 2) {
		return nil
	}
	return h.run("expire", refusal{}, &shard.Expire{Limit: 1000}, func(*shard.Result) {})
}
