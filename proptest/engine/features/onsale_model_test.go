package features

import (
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
)

func (s *onsale) line(channel string, keep func(*visitor) bool) []*visitor {
	return where(s.visitors, func(v *visitor) bool { return v.channel == channel && keep(v) })
}

func (s *onsale) position(v *visitor) engine.Place { return must(s.e.QueuePlace(staff, v.id)) }

func (s *onsale) inPresale() bool {
	return !s.presale.IsZero() && s.isPast(s.presale) && (s.presaleEnd.IsZero() || !s.isPast(s.presaleEnd))
}

func (s *onsale) sells(n *show, channel string) bool {
	return s.isPast(n.onsale) || channel != "" && s.inPresale()
}

func (s *onsale) hasOpened(channel string) bool {
	return s.isPast(s.shows[0].onsale) || channel != "" && !s.presale.IsZero() && s.isPast(s.presale)
}

// reach returns what a night has left for a line.
func (s *onsale) reach(n *show, channel string) search {
	return search{n.night, where(n.layout.places(), func(p *place) bool {
		return n.free(p) > 0 && (p.channel == channel || p.channel == "" && s.allSeats && !s.isPast(n.onsale))
	}), s.orphans}
}

// possible returns the nights for which a visitor can be admitted. The general line also counts those that are not on sale yet.
func (s *onsale) possible(v *visitor) []*show {
	return where(v.shows, func(n *show) bool {
		return s.reach(n, v.channel).open != nil && (v.channel == "" || s.sells(n, v.channel))
	})
}

// settle does what is due, in the order of the group's leader.
func (s *onsale) settle() {
	s.catchUp()
	s.serveWaiters()
	for _, channel := range s.channels {
		for _, v := range s.line(channel, func(v *visitor) bool { return v.inside() && s.isPast(v.deadline) }) {
			s.sawIf(v.offer != nil && !v.started, "offer expires")
			s.end(v, engine.QueueExpired)
		}
		s.admit(channel)
	}
	for more := len(s.channels) > 1; more; { // lines that take turns need several steps
		more = false
		for _, channel := range s.channels {
			more = s.admit(channel) > 0 || more
		}
	}
	s.serveWaiters()
}

func (s *onsale) end(v *visitor, as engine.QueueState) {
	if v.isPending() {
		v.offer.endHold(engine.HoldReleased, s.clock.Now())
	}
	v.state = as
	v.started = false
	v.holds = nil
	v.result = result{}
}

// admit admits the visitors of a line one by one, so each sees what the earlier ones have left.
func (s *onsale) admit(channel string) (admitted int) {
	s.opened[channel] = s.hasOpened(channel)
	quota := s.quota(channel)
	hasRoom := func() bool { return admitted < quota }
	if hasRoom() && s.line(channel, (*visitor).asks) != nil {
		s.sawIf(s.serveWaiters(), "waiting list before a request")
	}
	before := len(s.orders)
	for _, v := range s.line(channel, (*visitor).waits) {
		if !hasRoom() || s.possible(v) == nil {
			continue
		}
		admitted++
		s.admissions[channel] = append(s.admissions[channel], s.clock.Now().UnixMilli()/100)
		v.state = engine.QueueAdmitted
		v.deadline = s.clock.Now().Add(s.firstUse)
		if v.request != nil {
			s.serve(v)
		}
	}
	s.sawIf(len(s.orders) > before+1, "offer after another in its entry")
	return admitted
}

func (s *onsale) admits(channel string) bool { return !s.paused[channel] && s.opened[channel] }

// quota returns how many visitors a line may admit at once. The lines share the room's space, and take turns if it is scarce.
func (s *onsale) quota(channel string) int {
	space := s.maxActive - len(where(s.visitors, (*visitor).inside))
	if !s.admits(channel) {
		return 0
	}
	for _, other := range s.channels {
		waiting := s.line(other, (*visitor).waits)
		competes := other != channel && s.admits(other) && slices.ContainsFunc(waiting, func(v *visitor) bool { return s.possible(v) != nil })
		switch {
		case !competes || len(waiting)+len(s.line(channel, (*visitor).waits)) <= space:
		case slices.Compare(s.turn(other), s.turn(channel)) < 0:
			return 0
		default:
			return (space + 1) / 2
		}
	}
	return space
}

// turn returns a key that is lowest for the line whose turn it is.
func (s *onsale) turn(channel string) []int64 {
	all := s.admissions[channel]
	lastMinute := where(all, func(at int64) bool { return at >= s.clock.Now().UnixMilli()/100-600 })
	return []int64{slices.Max(append([]int64{0}, all...)), int64(len(lastMinute)), int64(slices.Index(s.channels, channel))}
}

// misses are the reasons against an offer. Of those at several nights, a visitor is told the last in this list.
var misses = []engine.NoHoldReason{engine.NoHoldNotOnSale, engine.NoHoldLimit, engine.NoHoldPrice, engine.NoHoldSeats}

func (s *onsale) serve(v *visitor) {
	nearest := 0
	for i, n := range s.possible(v) {
		miss := s.offer(v, n)
		if miss == "" {
			s.sawIf(i > 0, "offer on a later night")
			return
		}
		nearest = max(nearest, slices.Index(misses, miss))
	}
	v.miss = misses[nearest]
	s.seen["no offer: "+string(v.miss)]++
}

// offer holds the best places of a night for a visitor, or returns why not.
func (s *onsale) offer(v *visitor, n *show) engine.NoHoldReason {
	r := v.request
	kind := kindOf(v.request)
	if n.refusal(kind, 1, s.clock.Now()) != nil {
		kind = ""
	}
	reach := s.reach(n, v.channel)
	wanted := n.choices(r)
	choices := s.affordable(wanted, n.prices, v.channel, r, kind)
	found := reach.find(r, choices)
	switch {
	case !s.sells(n, v.channel):
		return engine.NoHoldNotOnSale
	case n.limits(v.holder, r.Quantity+n.has(pendingFor(v.holder))) != nil:
		s.sawIf(n.limits(v.holder, r.Quantity) == nil, "other offer counts against the limit")
		return engine.NoHoldLimit
	case wanted != nil && choices == nil:
		return engine.NoHoldPrice
	case found == nil:
		return engine.NoHoldSeats
	}
	for what, happened := range map[string]bool{
		"offer in a later category":       !slices.Contains(choices[0], found[0].category),
		"offer in a renamed category":     r.Categories != nil && !slices.Contains(r.Categories, n.names.of(found[0].category)),
		"offer in pieces":                 !found[0].isArea() && reach.group(r.Quantity, r.Accessible, r.Companion, []string{found[0].category}) == nil,
		"offer with a wheelchair space":   r.Accessible > 0,
		"offer without its type":          kind != kindOf(r),
		"presale offers general seats":    found[0].channel != v.channel,
		"offer avoids an orphan":          !slices.Equal(found, search{n.night, reach.open, engine.OrphansAllow}.find(r, choices)),
		"maximum price changes the seats": !slices.Equal(found, reach.find(r, wanted)),
		"new prices change the choices":   n == s.shows[0] && !slices.EqualFunc(choices, s.affordable(wanted, v.askedAt, v.channel, r, kind), slices.Equal),
	} {
		s.sawIf(happened, what)
	}
	v.offer = s.grant(s.position(v).HoldID, pendingFor(v.holder), n, found, kind)
	v.dropped = kind != kindOf(r)
	v.holds = []*order{v.offer}
	v.offer.expires = v.deadline
	s.saw("offer", v.offer, v.offer.tickets...)
	return ""
}

// kindOf returns the type that a request has for one of its tickets.
func kindOf(r *engine.SeatRequest) string {
	for kind := range r.Types {
		return kind
	}
	return ""
}

// choices returns the sets of categories to try for a request, in order.
func (n *show) choices(r *engine.SeatRequest) (choices [][]string) {
	if r.Categories == nil {
		return [][]string{categories}
	}
	for _, name := range r.Categories {
		if category, known := n.meaning[name]; known {
			choices = append(choices, []string{category})
		}
	}
	return choices
}

// affordable removes the categories in which a ticket of the party may cost more than its maximum.
func (s *onsale) affordable(choices [][]string, l *priceList, channel string, r *engine.SeatRequest, kind string) (left [][]string) {
	for _, among := range choices {
		among = where(among, func(category string) bool {
			prices := s.firstPrices(l, category, channel, kind)
			if r.Quantity > 1 {
				prices = append(prices, s.firstPrices(l, category, channel, "")...)
			}
			return r.MaxPrice == nil || slices.Max(prices) <= r.MaxPrice.Amount
		})
		if among != nil {
			left = append(left, among)
		}
	}
	return left
}

// firstPrice returns what an order of one ticket costs, with its fees and before any tax is added.
func (l *priceList) firstPrice(p *place, kind string) int64 {
	online := terms{prices: &priceList{currency: l.currency}}
	for _, f := range l.fees {
		f.taxes = nil
		online.prices.fees = append(online.prices.fees, f)
	}
	price := l.of(&ticket{order: new(order), place: p, kind: kind})
	return online.withFees(price, kind).gross + online.feesOn(price, engine.PerBooking).sum().gross
}

// firstPrices returns the first prices of all places of a category in a line.
func (s *onsale) firstPrices(l *priceList, category, channel, kind string) (prices []int64) {
	for _, p := range where(hall, func(p *place) bool { return p.category == category }) {
		if p.channel == channel || p.channel == "" && (s.allSeats || category != "stalls") {
			prices = append(prices, l.firstPrice(p, kind))
		}
	}
	return prices
}

// grant notes a hold, which must have exactly these places. The last one has the ticket type.
func (s *onsale) grant(holdID, holder string, n *show, places []*place, kind string) *order {
	o := &order{holder: holder, terms: map[*night]terms{}}
	var tickets []*ticket
	for _, p := range places {
		tickets = append(tickets, &ticket{order: o, night: n.night, state: held, place: p})
	}
	tickets = inHallOrder(tickets)
	tickets[len(tickets)-1].kind = kind
	o.add(n.night, terms{prices: n.prices}, tickets)

	var want, got []string
	for _, p := range places {
		want = append(want, n.layout[p])
	}
	s.log("  expected", []any{holder, n.id, want})
	need(holdID != "", "%s: the engine has no hold, the model %v", holder, want)
	h := must(s.e.HoldByID(staff, holdID))
	for _, a := range h.Areas {
		got = append(got, slices.Repeat([]string{a.AreaID}, a.Quantity)...)
	}
	same(h.EventID+" "+sorted(append(got, h.SeatIDs...)), n.id+" "+sorted(want), holder)
	s.noteHold(o, &h)
	return o
}

func sorted(list []string) string { return fmt.Sprint(slices.Sorted(slices.Values(list))) }

// serveWaiters offers seats that have come back to the waiting lists, and reports whether there was an offer.
func (s *onsale) serveWaiters() (offered bool) {
	for _, n := range s.shows {
		p := n.waiter
		if p == nil || p.tried == n.chances() || s.paused[""] || slices.ContainsFunc(p.behind, (*visitor).live) {
			continue
		}
		p.tried = n.chances()
		if found := s.reach(n, "").find(p.request, p.choices); found != nil && n.limits(p.holder, len(found)) == nil {
			s.grant(must(s.e.WaitlistEntry(staff, p.id)).HoldID, p.holder, n, found, "")
			n.waiter = nil
			offered = true
			s.seen["waiting list offer"]++
		}
	}
	return offered
}

// chances grows with each reason for a waiting list to search again.
func (n *show) chances() int { return n.changes + len(where(n.tickets, is(ended))) }

// enter begins a visitor's session, and accepts a pending offer. It returns the limits that have ended the offer instead.
func (s *onsale) enter(v *visitor) reasons {
	now := s.clock.Now()
	if !v.started {
		v.started = true
		v.deadline = now.Add(s.session)
	}
	if !v.isPending() {
		return nil
	}
	o := v.offer
	if why := o.night().limits(v.holder, len(o.tickets)); why != nil {
		o.endHold(engine.HoldReleased, now)
		v.result = result{miss: engine.NoHoldLimit}
		return why
	}
	v.deadline = later(v.deadline, o.expires)
	o.expires = later(o.expires, now.Add(s.life))
	o.holder = v.holder
	return nil
}

func later(a, b time.Time) time.Time { return slices.MaxFunc([]time.Time{a, b}, time.Time.Compare) }
