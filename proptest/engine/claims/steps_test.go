package claims

import (
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
)

var holders = []string{"ada", "bob", "cyd", "dan", "eve"}

// play takes random steps. It returns false if a claim without a key stays undecided, because the model cannot know its effect.
func (x *sale) play(steps int) bool {
	for range steps {
		var claims []*claim
		switch n := x.dice.Roll(20); {
		case n < 13:
			claims = x.someClaims()
		case n < 14:
			claims = x.anyEvent().retries()
		case n < 16:
			x.endHold()
		case n < 18:
			claims = x.changeSettings().retries()
		case n < 19:
			x.leave()
		case x.clock != nil:
			x.advanceTime()
		}
		if !x.claimSome(claims, func() {}) {
			return false
		}
	}
	for _, e := range x.events {
		x.compare(e)
	}
	return true
}

// someClaims returns one claim, or several: mostly of one event, so that they compete, and some of them twice.
func (x *sale) someClaims() (claims []*claim) {
	hot := x.anyEvent()
	size := property.Pick(x.dice, 1, 1, 2, 4, 8)
	if property.OneIn(x.dice, 100) {
		size = 100 // more than the engine prepares together
	}
	for range size {
		var c *claim
		switch n := x.dice.Roll(12); {
		case n == 0 && len(claims) > 0:
			c = property.Pick(x.dice, claims...)
		case n <= 2 && len(x.made) > 0:
			c = x.retry()
		case n <= 5:
			c = x.newClaim(x.anyEvent())
		default:
			c = x.newClaim(hot)
		}
		claims = append(claims, c)
	}
	return claims
}

// retries returns the last claims that were granted with a key.
func (e *event) retries() (claims []*claim) {
	for _, h := range slices.Backward(e.holds) {
		if h.claim.IdempotencyKey != "" && len(claims) < 8 {
			claims = append(claims, h.claim)
		}
	}
	return claims
}

// anyEvent prefers the event that has all features.
func (x *sale) anyEvent() *event { return x.events[max(0, x.dice.Roll(len(x.events)+2)-2)] }

// claimSome makes claims at the same time, through one entry point or several, and compares the outcome with the model.
func (x *sale) claimSome(claims []*claim, meanwhile func()) (decided bool) {
	calls := make([]call, property.Pick(x.dice, 1, 1, 1, 3))
	for i := range calls {
		calls[i] = call{entryPoint: property.Pick(x.dice, entryPoints...), at: property.Pick(x.dice, x.nodes...)}
	}
	for _, c := range claims {
		to := &calls[x.dice.Roll(len(calls))]
		to.claims = append(to.claims, c)
	}
	outcomes, decided := x.send(slices.DeleteFunc(calls, func(c call) bool { return c.claims == nil }), meanwhile)
	if !decided {
		return false
	}
	x.explain(outcomes)
	for _, c := range claims {
		if c.event != nil {
			x.compare(c.event)
		}
		if c.shown != nil {
			x.compareSession(c.shown)
		}
	}
	x.made = append(x.made, claims...)
	return true
}

func (x *sale) newClaim(e *event) *claim {
	d := x.dice
	c := &claim{event: e, EventID: e.id, HolderID: property.Pick(d, holders...)}
	party := property.Pick(d, 1, 2, 2, 2, 3, 4)
	kind := d.Roll(10)
	child := property.OneIn(d, 3) && (e.children || property.OneIn(d, 5))
	switch {
	case kind < 6:
		first := d.Roll(rows)*perRow + d.Roll(perRow-party+1)
		for n := range party {
			c.SeatIDs = append(c.SeatIDs, seatID(first+n))
		}
		if child {
			c.Tickets = []engine.TicketRequest{{Type: "child", SeatID: property.Pick(d, c.SeatIDs...)}}
		}
	case kind < 9:
		c.Best = &engine.BestRequest{Quantity: party, Near: seatID(d.Roll(seats)), Category: property.Pick(d, "", "", "front", "rear")}
		if child {
			c.Tickets = []engine.TicketRequest{{Type: "child", Count: 1}}
		}
	}
	if kind == 9 || property.OneIn(d, 8) {
		c.Areas = []engine.AreaRequest{{AreaID: pit, Quantity: 1 + d.Roll(3)}}
		if child && kind == 9 {
			c.Tickets = []engine.TicketRequest{{Type: "child", AreaID: pit, Count: 1}}
		}
	}
	if property.OneIn(d, 3) && (e.voucherUses > 0 || property.OneIn(d, 5)) {
		c.Voucher = property.Pick(d, scarce, scarce, scarce, tenth, tenth, "NOSUCH")
	}
	if x.clock != nil && property.OneIn(d, 3) {
		c.TTL = 2 * time.Minute
	}
	if !property.OneIn(d, 3) {
		x.giveKey(c)
	} else if x.clock != nil && property.OneIn(d, 2) {
		// The order of a hold's seats depends on the settings, which a retry or a follower may see otherwise than the model.
		slices.Reverse(c.SeatIDs)
	}
	x.show(c, x.admissionOf(e, c.HolderID))
	if property.OneIn(d, 7) {
		x.spoil(c)
	}
	return c
}

func (x *sale) giveKey(c *claim) {
	x.keys++
	c.IdempotencyKey = fmt.Sprint("order-", x.keys)
}

func (x *sale) show(c *claim, a *admission) {
	c.shown = a
	c.AdmissionToken = ""
	if a != nil {
		c.AdmissionToken = a.token
	}
}

// spoil gives a claim a fault.
func (x *sale) spoil(c *claim) {
	switch n := x.dice.Roll(9); {
	case n == 0:
		c.event = nil
		c.EventID = "nowhere:2099-01-01"
	case n == 1 && c.SeatIDs != nil:
		c.SeatIDs = append(c.SeatIDs, "Z-9")
	case n == 2 && c.SeatIDs != nil && c.Tickets == nil:
		c.SeatIDs = append(c.SeatIDs, c.SeatIDs[0])
	case n == 3 && c.Areas == nil:
		c.Areas = []engine.AreaRequest{{AreaID: "roof", Quantity: 1}}
	case n == 4:
		x.show(c, nil)
	case n == 5 && c.shown != nil:
		token := []byte(c.AdmissionToken)
		i := len(token) - 8 // in the signature
		token[i] = map[bool]byte{true: 'B', false: 'A'}[token[i] == 'A']
		c.shown = nil
		c.AdmissionToken = string(token)
	case len(x.admissions) > 0: // most are another holder's, of another room, or have ended
		x.show(c, property.Pick(x.dice, x.admissions...))
	}
}

// retry returns an earlier claim, mostly one that was granted. Now and then it comes with the holder's present admission, or is
// another request under the same key.
func (x *sale) retry() *claim {
	c := *property.Pick(x.dice, x.made...)
	if e := x.anyEvent(); len(e.holds) > 0 && !property.OneIn(x.dice, 4) {
		c = *property.Pick(x.dice, e.holds...).claim
	}
	if c.event == nil {
		return &c
	}
	switch x.dice.Roll(8) {
	case 0:
		x.show(&c, x.admissionOf(c.event, c.HolderID))
	case 1:
		other := x.newClaim(c.event)
		other.IdempotencyKey = c.IdempotencyKey
		slices.Sort(other.SeatIDs)
		return other
	case 2:
		if c.event.voucherUses > 0 {
			c.Voucher = tenth
		}
	}
	return &c
}

// admissionOf returns a holder's admission to an event. If it has ended, the holder mostly joins the waiting room again. The result
// is nil if the event has no waiting room, or has no seat left for which the room would admit the holder.
func (x *sale) admissionOf(e *event, holder string) *admission {
	for _, a := range slices.Backward(x.admissions) {
		if a.room == e.room && a.holder == holder {
			if !a.ended() || property.OneIn(x.dice, 4) {
				return a
			}
			break
		}
	}
	if status := e.status(); e.room == "" || !slices.Contains(status[:], "available") {
		return nil
	}
	ctx := x.t.Context()
	p := must(x, func(n *node) (engine.Place, error) {
		return n.Join(ctx, engine.JoinRequest{EventID: e.id, HolderID: holder})
	})
	for until := time.Now().Add(time.Minute); p.AdmissionToken == ""; x.tick() {
		if time.Now().After(until) {
			x.fail("%s is not admitted: %+v", holder, p)
		}
		p = must(x, func(n *node) (engine.Place, error) { return n.QueuePlace(ctx, p.Ticket) })
	}
	a := &admission{room: e.room, holder: holder, ticket: p.Ticket, token: p.AdmissionToken, state: unused, deadline: *p.ExpiresAt}
	x.admissions = append(x.admissions, a)
	return a
}

// tick gives the waiting rooms time to admit.
func (x *sale) tick() {
	if x.clock == nil {
		time.Sleep(5 * time.Millisecond)
		return
	}
	x.advance(50 * time.Millisecond)
}

func (x *sale) advanceTime() {
	d := property.Pick(x.dice, 1, 2, 6) * int(time.Minute)
	x.note("%v pass", time.Duration(d))
	x.advance(time.Duration(d))
}

func (x *sale) advance(d time.Duration) {
	x.clock.Advance(d)
	for _, h := range x.holds() {
		if h.status == engine.HoldHeld && !h.first.ExpiresAt.After(x.now()) {
			h.status = engine.HoldExpired
		}
	}
	for _, a := range x.admissions {
		if !a.ended() && !a.deadline.After(x.now()) {
			a.state = map[sessionState]sessionState{unused: expired, inSession: over}[a.state]
		}
	}
}

func (x *sale) holds() (all []*hold) {
	for _, e := range x.events {
		all = append(all, e.holds...)
	}
	return all
}

// endHold releases or books a hold. A booking costs what the claim was quoted, and ends the session if that holds nothing else.
func (x *sale) endHold() {
	held := slices.DeleteFunc(x.holds(), func(h *hold) bool { return h.status != engine.HoldHeld })
	if len(held) == 0 {
		return
	}
	h := property.Pick(x.dice, held...)
	ctx := x.t.Context()
	defer func() { x.note("%s of %s is %s", h.first.SeatIDs, h.first.EventID, h.status) }()
	if !property.OneIn(x.dice, 3) {
		must(x, func(n *node) (any, error) { return nil, n.Release(ctx, engine.ReleaseRequest{HoldID: h.first.HoldID}) })
		h.status = engine.HoldReleased
		return
	}
	r := engine.BookRequest{HoldID: h.first.HoldID, FencingToken: h.first.Token, PaymentMethod: "sandbox", IdempotencyKey: h.first.HoldID}
	if b := must(x, func(n *node) (engine.Booking, error) { return n.Book(ctx, r) }); *b.Amount != h.first.Amount {
		x.fail("the booking of %v costs %v", h.first, b.Amount)
	}
	h.status = engine.HoldBooked
	if a := h.session; a != nil && !slices.ContainsFunc(held, func(o *hold) bool { return o.session == a && o != h }) {
		a.state = over
		x.settle()
	}
}

func (x *sale) leave() {
	if len(x.admissions) == 0 {
		return
	}
	if a := property.Pick(x.dice, x.admissions...); !a.ended() {
		x.note("%s leaves room %s", a.holder, a.room)
		must(x, func(n *node) (any, error) { return nil, n.LeaveQueue(x.t.Context(), a.ticket) })
		a.state = over
		x.settle()
	}
}

// changeSettings changes one setting of an event, and returns the event.
func (x *sale) changeSettings() *event {
	e := x.anyEvent()
	d := x.dice
	n := d.Roll(8)
	switch n {
	case 0, 1:
		e.surcharge += 100
	case 2:
		e.fee = property.Pick[int64](d, 0, 100, 300)
	case 3:
		e.children = !e.children
	case 4:
		e.voucherUses = d.Roll(4)
	case 5:
		e.perHolder = property.Pick(d, 0, 4, 8)
	case 6:
		e.maxPerClaim = property.Pick(d, 0, 2, 4)
	case 7:
		e.orphans = property.Pick(d, engine.OrphansAllow, engine.OrphansAvoid, engine.OrphansForbid)
	}
	x.note("%s has the settings %+v", e.id, e.settings)
	change := engine.EventChange{EventID: e.id, Change: func(spec *engine.EventSpec) error { e.writeTo(spec); return nil }}
	must(x, func(n *node) (engine.Event, error) { return n.ChangeEvent(x.t.Context(), change) })
	if n > 2 { // new prices and fees hold at once, also at a follower that has not applied them
		x.settle()
	}
	return e
}

// settle waits until all nodes have applied what has happened. A follower that is behind may name another of a claim's faults.
func (x *sale) settle() {
	if len(x.nodes) == 1 {
		return
	}
	ctx := engine.WithConsistency(x.t.Context(), engine.Leader)
	for _, n := range x.nodes {
		for _, e := range x.events {
			must(x, func(*node) (engine.Event, error) { return n.Event(ctx, e.id) })
		}
	}
}
