package features

import (
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
)

func (w *world) statusOf(n *night, p *party) engine.WaitStatus {
	switch {
	case !p.leftAt.IsZero():
		return engine.WaitLeft
	case p.offer == nil && w.closed(n) == nil:
		return engine.WaitWaiting
	case p.offer != nil && p.offer.hold == engine.HoldHeld:
		return engine.WaitOffered
	case p.offer != nil && p.offer.hold == engine.HoldBooked:
		return engine.WaitBooked
	}
	return engine.WaitLapsed
}

// active returns the parties that wait or have an offer.
func (w *world) active(n *night) []*party {
	return where(n.parties, func(p *party) bool {
		status := w.statusOf(n, p)
		return status == engine.WaitWaiting || status == engine.WaitOffered
	})
}

// joinWaitlist mostly asks for one place more than the scarcest category has left.
func (w *world) joinWaitlist() {
	n := w.pickNight()
	left := make(map[string]int)
	for _, place := range n.layout.places() {
		left[place.category] += n.free(place)
	}
	scarcest := slices.MinFunc([]string{"circle", "pit", "lawn"}, func(a, b string) int { return left[a] - left[b] })
	p := &party{holder: property.Pick(w, holders...), category: property.Pick(w, scarcest, scarcest, "circle", "pit")}
	free := left[p.category]
	p.quantity = min(free+1, 3)
	r := engine.WaitRequest{EventID: n.id, HolderID: p.holder, Category: n.names.of(p.category), Quantity: p.quantity, Apart: true, IdempotencyKey: w.unique("key")}
	usedBefore := n.room != nil && n.room.used[p.holder]
	if n.room != nil && n.room.invited != nil {
		r.Invitation = invitationOf(p.holder)
		n.room.used[p.holder] = true
	}
	why := append(w.closed(n), n.limits(p.holder, p.quantity)...)
	if property.OneIn(w, 2) {
		r.Tickets = new(p.ask(property.Pick(w, vouchers...)))
		why = append(why, w.unusable(n, p.voucher, p.quantity, w.clock.Now())...)
	}
	why.add(free >= p.quantity, "seats left", engine.ErrSeatsLeft)
	why.add(slices.ContainsFunc(w.active(n), func(other *party) bool { return other.holder == p.holder }), "waiting", engine.ErrAlreadyWaiting)
	if entry, ok := send(buyer(p.holder), w, "wait", (*engine.Engine).JoinWaitlist, r, why); ok {
		n.parties = append(n.parties, p)
		p.id = entry.EntryID
	} else if n.room != nil {
		n.room.used[p.holder] = usedBefore
	}
}

// ask makes a party ask for a voucher, and for a ticket type for one of its tickets.
func (p *party) ask(v *voucher) engine.OfferTickets {
	p.kind = senior
	p.voucher = v
	if p.quantity > 1 {
		p.kind = child
	}
	return engine.OfferTickets{Types: map[string]int{p.kind: 1}, Voucher: v.code}
}

// changeEntry gives a party another voucher. If it has an offer, a new hold replaces that.
func (w *world) changeEntry() {
	n := w.pickNight()
	p, ok := pick(w, where(w.active(n), func(p *party) bool { return n.limits(p.holder, 0) == nil }))
	if !ok {
		return
	}
	next := *p
	r := engine.EntryChange{EntryID: p.id, OfferTickets: next.ask(property.Pick(w, without(vouchers, []*voucher{p.voucher})...)), IdempotencyKey: w.unique("key")}
	why := append(w.closed(n), w.unusable(n, next.voucher, p.quantity, w.clock.Now())...)
	next.replaced = p.offer != nil
	if next.replaced {
		why = append(why, n.unavailable([]*ticket{{kind: next.kind}}, p.offer.tickets, w.clock.Now())...)
	}
	if _, ok := send(buyer(p.holder), w, "change of entry", (*engine.Engine).ChangeWaitlistEntry, r, why); !ok {
		return
	}
	*p = next
	if p.offer != nil {
		p.offer.endHold(engine.HoldReleased, w.clock.Now())
		p.offer = nil
		w.seen["offer changed"]++
	}
}

func (w *world) leaveWaitlist() {
	n := w.pickNight()
	p, ok := pick(w, w.active(n))
	if !ok || !property.OneIn(w, 2) {
		return
	}
	w.log("stop waiting", p.id)
	check(w.e.LeaveWaitlist(buyer(p.holder), p.id))
	p.leftAt = w.clock.Now()
	if p.offer != nil {
		p.offer.endHold(engine.HoldReleased, p.leftAt)
	}
}

// noteOffers adds the holds that the engine has made for waiting parties. They must keep the rules of a claim.
func (w *world) noteOffers(n *night) {
	for _, p := range where(n.parties, func(p *party) bool { return p.offer == nil && p.leftAt.IsZero() }) {
		entry, err := w.e.WaitlistEntry(staff, p.id)
		need(err == nil, "entry %s: %w", p.id, err)
		same(entry.Category, n.names.of(p.category), "the category of an entry")
		if entry.HoldID == "" {
			continue
		}
		h := must(w.e.HoldByID(staff, entry.HoldID))
		w.log("  offered", []any{p.id, h.HoldID, h.SeatIDs, h.Areas})
		o := &order{holder: p.holder, terms: make(map[*night]terms)}
		ids := h.SeatIDs
		for _, a := range h.Areas {
			ids = append(ids, slices.Repeat([]string{a.AreaID}, a.Quantity)...)
		}
		var tickets []*ticket
		for _, id := range ids {
			t := &ticket{order: o, night: n, state: held, place: n.layout.find(id)}
			same(t.place.category, p.category, "the category of an offer")
			tickets = append(tickets, t)
		}
		same(len(tickets), p.quantity, "the size of an offer")
		over := w.isPast(h.ExpiresAt) // it came and went while time passed
		need(over || !n.lacks(tickets, nil), "the offer %s has places that are taken", h.HoldID)
		need(over || n.limits(p.holder, p.quantity) == nil, "the offer %s breaks a rule: %v", h.HoldID, n.limits(p.holder, p.quantity))
		bought := terms{prices: n.prices}
		if p.voucher != nil && entry.Tickets.Voucher == engine.VoucherApplied {
			bought.voucher = p.voucher
		}
		need(over || w.unusable(n, bought.voucher, p.quantity, h.HeldAt) == nil, "the offer %s has a voucher that cannot be used", h.HoldID)
		tickets = inHallOrder(tickets)
		if refusal := n.refusal(p.kind, 1, h.HeldAt); p.kind != "" && entry.Tickets.TypesDropped {
			// A cap may have been full only until another hold expired.
			need(refusal != nil || n.typeLimits[p.kind].tickets > 0 && h.HeldAt.Before(w.clock.Now()), "the offer %s has lost its type", h.HoldID)
			w.seen["offer without its type"]++
		} else {
			need(over || p.replaced || refusal == nil, "the offer %s has a type despite: %v", h.HoldID, refusal)
			tickets[len(tickets)-1].kind = p.kind
		}
		o.add(n, bought, tickets)
		w.noteHold(o, &h)
		p.offer = o
		if over {
			o.endHold(engine.HoldExpired, h.ExpiresAt)
		}
		w.seen["offer"]++
	}
}
