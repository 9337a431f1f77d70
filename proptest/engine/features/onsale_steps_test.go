package features

import (
	"cmp"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
)

// randomRequest returns a request that a night and a holder's invitation allow. Its maximum price is that of a category, or just below it.
func (s *onsale) randomRequest(n *show, holder, channel string) *engine.SeatRequest {
	r := &engine.SeatRequest{Quantity: min(1+s.Roll(3), cmp.Or(s.room.invited[holder], 3)), Apart: property.OneIn(s, 2)}
	if property.OneIn(s, 8) {
		r.Accessible = 1
		r.Companion = min(r.Quantity-1, s.Roll(2))
	}
	for range property.Pick(s, 0, 0, 1, 2, 4) {
		if name := n.names.of(property.Pick(s, categories...)); !slices.Contains(r.Categories, name) {
			r.Categories = append(r.Categories, name)
		}
	}
	if kind := s.pickKind(); kind == senior || kind == child && r.Quantity > 1 {
		r.Types = map[string]int{kind: 1}
	}
	if property.OneIn(s, 2) {
		r.MaxPrice = new(s.money(slices.Max(s.firstPrices(n.prices, property.Pick(s, categories...), channel, "")) - int64(s.Roll(2))))
	}
	return r
}

func (s *onsale) crowd() {
	for range 4 {
		s.join()
	}
}

func (s *onsale) join() {
	v := &visitor{holder: property.Pick(s, holders...), shows: s.shows, state: engine.QueueWaiting}
	r := engine.JoinRequest{EventID: s.shows[0].id, HolderID: v.holder}
	if property.OneIn(s, 4) || s.inPresale() && !s.hasOpened("") {
		v.channel = fanClub
		v.ranked = true
		r.ChannelKey = fanClubKey
	}
	if known := s.line(v.channel, func(other *visitor) bool { return other.holder == v.holder && other.live() }); known != nil {
		v = known[0]
	} else {
		if !property.OneIn(s, 4) {
			v.ranked = true
			v.shows = property.Pick(s, s.shows[:1], s.shows[:1], s.shows[1:], s.shows, []*show{s.shows[1], s.shows[0]})
			for _, n := range v.shows {
				r.Nights = append(r.Nights, n.id)
			}
		}
	}
	if v.channel != "" {
		if s.hasOpened("") && !v.inside() && len(s.possible(v)) == 0 {
			return // a channel without free seats may send its buyers to the general line
		}
		s.channels = []string{"", fanClub}
	}
	if v.id == "" {
		s.visitors = append(s.visitors, v)
	}
	if s.room.invited != nil {
		r.Invitation = invitationOf(v.holder)
		s.room.used[v.holder] = true
	}
	if len(s.visitors) == 1 || !property.OneIn(s, 5) { // the log remembers the names of categories from the first request on
		r.Request = s.randomRequest(v.shows[0], v.holder, v.channel)
		if v.waits() {
			v.request = r.Request
			v.askedAt = s.shows[0].prices
		}
	}
	s.log("join", r)
	p := must(s.e.Join(buyer(v.holder), r))
	same(p.New, v.id == "", "whether the place is new")
	v.id = p.Ticket
	s.settle()
}

func (s *onsale) changeRequest() {
	v, ok := pick(s, where(s.visitors, func(v *visitor) bool { return v.waits() || v.inside() && v.request == nil }))
	if !ok {
		return
	}
	c := engine.RequestChange{Ticket: v.id}
	if v.request == nil || !property.OneIn(s, 3) {
		c.Request = s.randomRequest(v.shows[0], v.holder, v.channel)
	}
	var why reasons
	why.add(!v.waits(), "not waiting", engine.ErrNotWaiting)
	s.log("request of "+v.String(), c.Request)
	if _, err := s.e.SetRequest(buyer(v.holder), c); s.expect("request", err, why) {
		s.sawIf(c.Request == nil, "request withdrawn")
		s.sawIf(c.Request != nil && v.request != nil, "request changed")
		v.request = c.Request
		v.askedAt = s.shows[0].prices
	}
}

func (s *onsale) leave() {
	if v, ok := pick(s, where(s.visitors, (*visitor).live)); ok {
		s.giveUp(v)
	}
}

func (s *onsale) giveUp(v *visitor) {
	s.log("leave", v.String())
	check(s.e.LeaveQueue(buyer(v.holder), v.id))
	s.sawIf(v.isPending(), "holder leaves an offer")
	s.end(v, engine.QueueLeft)
	s.admit(v.channel) // in the same command, and so before the other line
}

// touch accepts an offer: by the shop's call, or because its buyer reads it. Nobody else can.
func (s *onsale) touch() {
	v, ok := pick(s, where(s.visitors, func(v *visitor) bool { return v.offer != nil && v.offer.holder != v.holder }))
	if !ok {
		return
	}
	s.log("accept", v.String())
	accept := func(holder, holdID string) error {
		_, err := s.e.AcceptHold(staff, engine.AcceptRequest{HoldID: holdID, HolderID: holder})
		return err
	}
	id := v.offer.holdID
	if !v.isPending() {
		s.expect("accept", accept(v.holder, id), reasons{{"released", engine.ErrHoldReleased}})
		return
	}
	s.expect("accept", accept("stranger", id), reasons{{"stranger", engine.ErrUnknownHold}})
	why := s.enter(v)
	s.sawIf(why == nil, "offer accepted")
	if why == nil && property.OneIn(s, 2) {
		same(must(s.e.HoldByID(buyer(v.holder), id)).HolderID, v.holder, "the holder of", id)
	} else {
		s.expect("accept", accept(v.holder, id), why)
	}
}

// acceptAfterImports uses up the limit of a buyer who has an offer. Random steps rarely do that.
func (s *onsale) acceptAfterImports() {
	v, ok := pick(s, where(s.visitors, (*visitor).isPending))
	if !ok {
		return
	}
	for range 3 {
		s.importFor(v.offer.night(), v.holder)
	}
	s.log("accept", v.String())
	_, err := s.e.AcceptHold(staff, engine.AcceptRequest{HoldID: v.offer.holdID, HolderID: v.holder})
	s.expect("accept", err, s.enter(v))
	s.verify()
}

// shop claims the best seats with an admission.
func (s *onsale) shop() {
	v, ok := pick(s, where(s.visitors, func(v *visitor) bool { return v.inside() && s.sells(v.shows[0], v.channel) }))
	if !ok {
		return
	}
	quantity := 1 + s.Roll(3)
	pending := v.isPending()
	n := v.shows[0]
	r := engine.HoldRequest{
		EventID: n.id, HolderID: v.holder, Best: &engine.BestRequest{Quantity: quantity}, AdmissionToken: s.position(v).AdmissionToken, IdempotencyKey: s.unique("key"),
	}
	if v.channel != "" {
		r.ChannelKey = fanClubKey
	}
	s.sawIf(s.enter(v) == nil && pending, "offer accepted by a claim")
	found := s.reach(n, v.channel).group(quantity, 0, 0, categories)
	why := n.limits(v.holder, quantity)
	why.add(found == nil, "taken", engine.ErrSeatsUnavailable)
	if h, ok := send(buyer(v.holder), s.world, "hold", (*engine.Engine).Hold, r, why); ok {
		v.holds = append(v.holds, s.grant(h.HoldID, v.holder, n, found, ""))
	}
}

func isHeld(o *order) bool { return o.hold == engine.HoldHeld }

// endHold books or releases a hold. Staff do so, because a buyer's call would accept an offer.
func (s *onsale) endHold() {
	switch o, ok := pick(s, where(s.orders, isHeld)); {
	case !ok:
	case property.OneIn(s, 4):
		s.log("release", o.holdID)
		check(s.e.Release(staff, engine.ReleaseRequest{HoldID: o.holdID}))
		o.endHold(engine.HoldReleased, s.clock.Now())
	case !slices.Contains(holders, o.holder):
		r := engine.BookRequest{HoldID: o.holdID, PaymentMethod: sandbox, IdempotencyKey: s.unique("key")}
		send(staff, s.world, "book", (*engine.Engine).Book, r, reasons{{"not accepted", engine.ErrHoldNotAccepted}})
	default:
		s.book(o)
		for _, v := range s.visitors {
			if o.isBooked() && slices.Contains(v.holds, o) && !slices.ContainsFunc(v.holds, isHeld) {
				s.end(v, engine.QueueLeft)
				s.seen["session ends with a booking"]++
			}
		}
	}
}

// wait puts a request on the waiting list, if other buyers have the seats that would fit.
func (s *onsale) wait() {
	n := property.Pick(s, s.shows...)
	p := &waiter{holder: property.Pick(s, s.visitors...).holder, tried: n.chances()}
	if n.waiter != nil || !s.sells(n, "") || n.has(p.holder) > 0 {
		return
	}
	for range 10 {
		r := s.randomRequest(n, p.holder, "")
		p.request = r
		p.choices = s.affordable(n.choices(r), n.prices, "", r, "")
		empty := s.reach(&show{night: &night{layout: n.layout}}, "")
		if s.reach(n, "").find(r, p.choices) != nil || empty.find(r, p.choices) == nil {
			continue
		}
		entry, ok := send(buyer(p.holder), s.world, "wait", (*engine.Engine).JoinWaitlist, engine.WaitRequest{
			EventID: n.id, HolderID: p.holder, Quantity: r.Quantity, Apart: r.Apart, Accessible: r.Accessible, Companion: r.Companion,
			Choices: &engine.WaitChoices{Categories: r.Categories, MaxPrice: r.MaxPrice}, IdempotencyKey: s.unique("key"),
		}, n.limits(p.holder, r.Quantity))
		if ok {
			p.behind = s.line("", func(v *visitor) bool { return v.holder != p.holder && slices.Contains(v.shows, n) })
			n.waiter = p
			p.id = entry.EntryID
			if property.OneIn(s, 2) {
				s.compete(n, p)
			}
		}
		return
	}
}

// compete gives a party and a later request the same criteria, and makes both due in one command. Random steps almost never do that.
func (s *onsale) compete(n *show, p *waiter) {
	s.whilePaused(func() {
		for _, v := range s.line("", (*visitor).live) {
			s.giveUp(v)
		}
		r := engine.JoinRequest{EventID: n.id, HolderID: p.holder, Nights: []string{n.id}, Request: p.request, Invitation: invitationOf(p.holder)}
		r.Request.Types = nil
		s.log("join", r)
		s.visitors = append(s.visitors, &visitor{
			id: must(s.e.Join(buyer(p.holder), r)).Ticket, holder: p.holder, shows: []*show{n}, ranked: true,
			request: p.request, askedAt: s.shows[0].prices, state: engine.QueueWaiting,
		})
	})
}

func (s *onsale) tick() { s.advance(time.Minute) }

// pause stops both lines while requests pile up and an event changes. One entry then admits them.
func (s *onsale) pause() {
	s.whilePaused(func() {
		s.crowd()
		property.Pick(s, s.changeEvent, s.tick)()
	})
}

func (s *onsale) whilePaused(do func()) {
	set := func(state string) {
		s.log("the room is", state)
		must(s.e.Rooms().SetRoom(staff, s.shows[0].id, engine.RoomChange{State: &state}))
		for _, channel := range s.channels {
			s.paused[channel] = state == "paused"
			s.admit(channel)
		}
	}
	set("paused")
	do()
	s.verify()
	set("open")
}

func (s *onsale) changeEvent() {
	property.Pick(s, s.changeSettings, s.changeSettings, s.changeTypeLimit, s.changeChart)()
	for _, n := range s.shows {
		n.noteNames()
	}
}
