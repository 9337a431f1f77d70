package claims

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/pricing"
)

// event is the model of an event. It is written to be obviously right: it keeps a list of holds, and derives all else from that.
type event struct {
	id   string
	room string // the name of its waiting room; empty: none
	settings
	holds []*hold
	keys  map[string]*hold // by idempotency key; only a granted claim uses up its key
}

type hold struct {
	claim   *claim
	first   response
	seats   []int
	status  engine.HoldStatus
	session *admission // nil without a waiting room
}

// admission is a buyer's place in a waiting room, from the moment of being admitted.
type admission struct {
	room, holder  string
	ticket, token string
	state         sessionState
	deadline      time.Time
}

type sessionState string

const (
	unused    sessionState = "unused"
	inSession sessionState = "in session"
	expired   sessionState = "admission_expired"  // not used in time
	over      sessionState = "admission_replayed" // timed out, left, or finished by a booking
)

// claim is a request with what the model needs to know about it.
type claim struct {
	engine.HoldRequest
	event *event     // nil: there is no such event
	shown *admission // nil: AdmissionToken is empty or forged
}

func (c *claim) places() (n int) {
	for _, a := range c.Areas {
		n += a.Quantity
	}
	return n
}

func (c *claim) people() int {
	if c.Best != nil {
		return c.Best.Quantity + c.places()
	}
	return len(c.SeatIDs) + c.places()
}

// children returns how many tickets for children the claim has of a seat, of an area or, with neither, of the best seats.
func (c *claim) children(seatID, areaID string) (n int) {
	for _, t := range c.Tickets {
		if t.SeatID == seatID && t.AreaID == areaID {
			n += max(t.Count, 1)
		}
	}
	return n
}

// repeats reports whether two claims are the same request. The admission is not part of a request.
func (c *claim) repeats(first *claim) bool {
	a := c.HoldRequest
	b := first.HoldRequest
	a.AdmissionToken = ""
	b.AdmissionToken = ""
	return reflect.DeepEqual(a, b)
}

// verdict is what the model says about a claim.
type verdict struct {
	// responses has the correct ones. There are several if a claim has several faults that are found in different places: which
	// is found first depends on whether the leader rejects the claim from memory.
	responses []response
	replay    *hold // the hold whose first response is repeated
	seats     []int // of a new hold
	begins    bool  // the claim begins its session, if that has not begun
}

func (v *verdict) grants() bool { return v.replay == nil && v.responses[0].Code == "" }

func refusal(code string, details ...any) response {
	return response{Code: code, Details: detailsOf(details...)}
}

// decide returns the verdict on a claim. It changes nothing.
func decide(c *claim) verdict {
	e := c.event
	if e == nil {
		return verdict{responses: []response{refusal("unknown_event")}}
	}
	if faults := slices.Concat(c.badNames(), c.badAdmission()); len(faults) > 0 {
		if first := e.keys[c.IdempotencyKey]; first != nil && !c.repeats(first.claim) { // a rejected claim asks for its key's response
			faults = append(faults, refusal("idempotency_mismatch"))
		}
		return verdict{responses: faults}
	}
	bySettings := e.refuseBySettings(c)
	v := verdict{begins: bySettings == nil && e.room != ""}
	if first := e.keys[c.IdempotencyKey]; first != nil {
		if c.repeats(first.claim) {
			v.replay = first
			current := first.first
			current.Status = string(first.status)
			v.responses = []response{current, first.first} // a follower may not know yet that the hold has ended
		} else {
			// A follower that has not applied the first claim yet knows only what is wrong with the second.
			v.responses = append(bySettings, refusal("idempotency_mismatch"))
		}
		return v
	}
	if bySettings != nil {
		return verdict{responses: bySettings}
	}
	if c.Voucher == scarce && e.count(func(h *hold) int { return oneIf(h.claim.Voucher == scarce) }) >= e.voucherUses {
		v.responses = append(v.responses, refusal("voucher_used_up"))
	} else if e.room != "" && c.shown.ended() {
		v.responses = append(v.responses, refusal(string(c.shown.state)))
	}
	var refused *response
	v.seats, refused = e.choose(c)
	if refused != nil {
		v.responses = append(v.responses, *refused)
	}
	if v.responses == nil {
		v.responses = []response{e.quote(c, v.seats)}
	}
	return v
}

func (a *admission) ended() bool { return a.state == expired || a.state == over }

func oneIf(b bool) int {
	if b {
		return 1
	}
	return 0
}

func (c *claim) badNames() []response {
	for i, id := range c.SeatIDs {
		switch {
		case seatNumber(id) < 0:
			return []response{refusal("unknown_seat", []string{id})}
		case slices.Contains(c.SeatIDs[:i], id):
			return []response{refusal("bad_request")}
		}
	}
	if len(c.Areas) > 0 && c.Areas[0].AreaID != pit {
		return []response{refusal("unknown_area")}
	}
	return nil
}

func (c *claim) badAdmission() []response {
	switch a := c.shown; {
	case c.event.room == "":
		return nil
	case c.AdmissionToken == "":
		return []response{refusal("admission_required")}
	case a == nil:
		return []response{refusal("admission_invalid")}
	case a.room != c.event.room: // a node that has not met the other room yet takes the token for a forgery
		return []response{refusal("admission_foreign"), refusal("admission_invalid")}
	case a.holder != c.HolderID:
		return []response{refusal("admission_foreign")}
	case a.ended() && c.IdempotencyKey == "":
		return []response{refusal(string(a.state))}
	}
	return nil
}

// refuseBySettings returns why the present settings do not allow a claim, whichever seats are free.
func (e *event) refuseBySettings(c *claim) []response {
	children := 0
	for _, t := range c.Tickets {
		children += max(t.Count, 1)
	}
	switch {
	case e.maxPerClaim > 0 && c.people() > e.maxPerClaim:
		return []response{refusal("claim_size", c.people(), e.maxPerClaim)}
	case children > 0 && !e.children:
		return []response{refusal("bad_request")}
	case children == c.people():
		return []response{refusal("tickets_missing")}
	case c.Voucher != "" && (e.voucherUses == 0 || c.Voucher != scarce && c.Voucher != tenth):
		return []response{refusal("unknown_voucher")}
	}
	return nil
}

// count adds up a number of each hold that is held or booked.
func (e *event) count(of func(*hold) int) (n int) {
	for _, h := range e.holds {
		if h.status == engine.HoldHeld || h.status == engine.HoldBooked {
			n += of(h)
		}
	}
	return n
}

// status returns the status of each seat.
func (e *event) status() (all [seats]string) {
	for n := range all {
		all[n] = "available"
	}
	for _, h := range e.holds {
		for _, n := range h.seats {
			if h.status == engine.HoldHeld || h.status == engine.HoldBooked {
				all[n] = string(h.status)
			}
		}
	}
	return all
}

// choose returns the seats that a claim gets, in the order of the chart, or why it gets none.
func (e *event) choose(c *claim) (chosen []int, refused *response) {
	status := e.status()
	for _, id := range c.SeatIDs {
		chosen = append(chosen, seatNumber(id))
	}
	slices.Sort(chosen)
	if c.Best != nil {
		chosen = e.best(c.Best, status)
	}
	var taken []string
	for _, n := range chosen {
		if status[n] != "available" {
			taken = append(taken, seatID(n)+" "+status[n])
		}
	}
	if left := pitPlaces - e.count(func(h *hold) int { return h.claim.places() }); left < c.places() {
		taken = append(taken, fmt.Sprint(pit, " ", left))
	}
	has := e.count(func(h *hold) int { return oneIf(h.claim.HolderID == c.HolderID) * h.claim.people() })
	switch single, lastOfRun := orphans(chosen, status); {
	case taken != nil || c.Best != nil && chosen == nil:
		return nil, new(refusal("seats_unavailable", taken))
	case e.perHolder > 0 && has+c.people() > e.perHolder:
		return nil, new(refusal("limit_exceeded", has, e.perHolder))
	case c.Best == nil && single != nil && (e.orphans == engine.OrphansForbid || e.orphans == engine.OrphansAvoid && !lastOfRun):
		return nil, new(refusal("orphan_seats", single))
	}
	return chosen, nil
}

// orphans returns the free seats that lose their last free neighbour if a group of adjacent seats is taken. lastOfRun means that
// the group with one orphan is a whole run of free seats: then the party cannot do better there.
func orphans(group []int, status [seats]string) (ids []string, lastOfRun bool) {
	if len(group) == 0 {
		return nil, false
	}
	run := func(from, step int) (n int) {
		for s := from + step; s >= 0 && s/perRow == from/perRow && status[s] == "available"; s += step {
			n++
		}
		return n
	}
	first, last := group[0], group[len(group)-1]
	left, right := run(first, -1), run(last, 1)
	if left == 1 {
		ids = append(ids, seatID(first-1))
	}
	if right == 1 {
		ids = append(ids, seatID(last+1))
	}
	return ids, left+right == 1
}

// best returns the adjacent free seats whose middle is nearest to b.Near, and of equally near ones the first. With an orphan rule,
// a group that leaves no orphan comes before all others.
func (e *event) best(b *engine.BestRequest, status [seats]string) (best []int) {
	const orphanPenalty = 1 << 20
	least := math.MaxInt
	near := seatNumber(b.Near)
	for first := range seats {
		var group []int
		for n := first; n/perRow == first/perRow && len(group) < b.Quantity && status[n] == "available"; n++ {
			group = append(group, n)
		}
		if len(group) < b.Quantity || b.Category != "" && b.Category != category(first) {
			continue
		}
		dx := 2*(first%perRow-near%perRow) + b.Quantity - 1
		dy := 2 * (first/perRow - near/perRow) // doubled, to stay whole numbers
		cost := dx*dx + dy*dy
		switch single, _ := orphans(group, status); {
		case single != nil && e.orphans == engine.OrphansForbid:
			continue
		case single != nil && e.orphans == engine.OrphansAvoid:
			cost += orphanPenalty
		}
		if cost < least {
			least = cost
			best = group
		}
	}
	return best
}

// quote returns the response that grants these seats, without the fields that only the engine can know.
func (e *event) quote(c *claim, chosen []int) response {
	r := response{EventID: e.id, HolderID: c.HolderID, Status: "held", Areas: c.Areas, Price: &pricing.Price{}}
	sum := int64(0)
	add := func(p pricing.PlacePrice, category string, child bool) {
		p.Price = eur(e.price(category, child))
		if child {
			p.TicketType = "child"
		}
		r.Price.Places = append(r.Price.Places, p)
		sum += p.Price.Amount
	}
	if c.Best == nil && c.Areas == nil && c.Tickets == nil && c.Voucher == "" && e.fee == 0 && !e.children {
		chosen = nil // plain seats at their usual prices are listed as they were asked for
		for _, id := range c.SeatIDs {
			chosen = append(chosen, seatNumber(id))
		}
	}
	for i, n := range chosen {
		r.SeatIDs = append(r.SeatIDs, seatID(n))
		add(pricing.PlacePrice{SeatID: seatID(n)}, category(n), c.children(seatID(n), "") > 0 || i >= len(chosen)-c.children("", ""))
	}
	for i := range c.places() {
		add(pricing.PlacePrice{AreaID: pit}, pit, i >= c.places()-c.children("", pit))
	}
	off := map[string]int64{scarce: scarceOff, tenth: sum / 10}[c.Voucher]
	var listed, deducted int64
	for i := range r.Price.Places {
		p := &r.Price.Places[i]
		listed += p.Price.Amount
		share := listed*off/max(sum, 1) - deducted
		deducted += share
		if share != e.fee {
			p.Subtotal = eur(p.Price.Amount - share + e.fee)
		}
	}
	if off > 0 {
		r.Price.Discounts = []pricing.Discount{{Voucher: c.Voucher, Amount: eur(off)}}
		sum -= off
	}
	if e.fee > 0 {
		booking := sum / 10
		service := e.fee * int64(c.people())
		r.Price.Fees = []pricing.FeePrice{{Name: "booking", Amount: eur(booking)}, {Name: "service", Amount: eur(service), PerTicket: true}}
		sum += booking + service
	}
	r.Amount = eur(sum)
	return r
}
