package features

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
)

const packageName = "season"

// season is the package of a series. It does not sell the lawn, and seniors pay its full prices.
type season struct {
	nights []*night
	usual  map[string]int64 // by category
	child  int64
}

// packageShare is a night's part in the sale of a package or a span.
type packageShare struct {
	*season       // nil for a span
	off     int64 // its share of the voucher
	total   int64 // the discounted prices of all nights
}

// putPackage offers up to three nights at prices that mostly cannot be divided evenly. Later calls change the prices.
func (w *world) putPackage() {
	if slices.ContainsFunc(w.nights, func(n *night) bool { return n.series == "" || len(n.names) > 0 || w.isPast(n.offsale) }) || w.season != nil && w.toCome() == nil {
		return
	}
	s := &season{nights: w.nights[:min(3, len(w.nights))], usual: make(map[string]int64), child: 1000 + w.step}
	spec := engine.PackageSpec{EventIDs: idsOf(s.nights), Prices: map[string]engine.Money{}, TicketTypes: map[string]map[string]engine.Money{child: {}}}
	for _, category := range without(categories, []string{"lawn"}) {
		s.usual[category] = property.Pick[int64](w, 5000, 9000, 20000) + w.step*int64(w.Roll(3))
		spec.Prices[category], spec.TicketTypes[child][category] = w.money(s.usual[category]), w.money(s.child)
	}
	w.log("package", spec)
	must(w.e.PutPackage(staff, engine.PackageChange{EventID: w.pickNight().id, Name: packageName, PackageSpec: spec}))
	w.season = s
}

func (s *season) sells(t *ticket) bool { return s.usual[t.place.category] > 0 }

// share returns the price of a ticket: each night takes its part of what the earlier ones have left, rounded up.
func (s *season) share(t *ticket) (share int64) {
	left := s.usual[t.place.category]
	step := t.night.prices.step
	if t.kind == child {
		left = s.child
	}
	for i := range slices.Index(s.nights, t.night) + 1 {
		nights := int64(len(s.nights) - i)
		share = (left/step + nights - 1) / nights * step
		left -= share
	}
	return share
}

// discount returns what is spread over the night's tickets at the sale.
func (s terms) discount() *voucher {
	if s.isPackage() || s.share != nil && s.voucher != nil && s.voucher.amount > 0 {
		return &voucher{amount: s.share.off}
	}
	return s.voucher
}

// toCome returns the nights that the buyer of a package gets now.
func (w *world) toCome() []*night {
	if w.season == nil {
		return nil
	}
	return where(w.season.nights, func(n *night) bool { return w.isOpen(n) && (!w.hasBegun(n) || n.expectsLatecomers) })
}

// addPackage gives an order the places of some tickets on all nights to come, and returns the reasons against that.
func (w *world) addPackage(o *order, first []*ticket, v *voucher, at desk) (why reasons) {
	nights := w.toCome()
	tickets := make([][]*ticket, len(nights))
	prices := make([]int64, len(nights))
	for i, n := range nights {
		for _, like := range first {
			t := &ticket{order: o, night: n, state: held, place: n.layout.lookup(like.night.layout[like.place]), kind: like.kind}
			if t.place == nil || !w.season.sells(t) {
				why.add(true, "not in the package", engine.ErrNotInPackage)
				continue
			}
			tickets[i] = append(tickets[i], t)
			prices[i] += w.season.share(t)
		}
	}
	off := w.spread(v, prices)
	for i, n := range nights {
		share := &packageShare{w.season, off[i], sumOf(prices) - sumOf(off)}
		o.add(n, terms{prices: n.prices, voucher: v, desk: at, share: share, feeless: i > 0}, inPricingOrder(tickets[i]))
	}
	w.sawIf(len(nights) < len(w.season.nights), "package in mid-season")
	return why
}

// claimPackage is claim for all nights to come, of which n is the first.
func (w *world) claimPackage(o *order, n *night, at desk) (engine.ItemRequest, reasons) {
	first := w.wish(o, n)
	item, v, why := w.itemFor(first)
	item.EventID = w.pickNight().id
	why = append(why, w.addPackage(o, first, v, at)...)
	for _, n := range o.nights {
		why = append(why, w.againstClaim(o, n, nil)...)
	}
	return item, why
}

// replacePackageHold is replaceHold for a package or a span. Staff accept today's prices. A package drops the nights that are no
// longer to come.
func (w *world) replacePackageHold(old *order) {
	nights := w.toCome()
	if old.span != nil {
		nights = old.span
	}
	if nights == nil {
		return
	}
	n := nights[0]
	next := &order{holder: old.holder, renewal: old.renewal, terms: make(map[*night]terms)}
	first := w.changedTickets(next, n, n.of(old.tickets))
	item, v, _ := w.itemFor(first)
	r := engine.HoldChange{
		HoldID: old.holdID, SeatIDs: &item.SeatIDs, Areas: &item.Areas, Tickets: allTypesOf(first), Voucher: &item.Voucher, ChannelKey: fanClubKey,
		AtCounter: true, WaiveFees: new(w.pickWaivers(n)), Reprice: true, IdempotencyKey: w.unique("key"),
	}
	var why reasons
	if at := (desk{true, *r.WaiveFees}); old.span != nil {
		why = w.addSpan(next, old.span, first, v, at)
	} else {
		why = w.addPackage(next, first, v, at)
	}
	for _, n := range next.nights {
		why = append(why, w.againstClaim(next, n, n.of(old.tickets))...)
	}
	old.hold = engine.HoldReleased // so that its use of the voucher does not count
	why = append(why, w.unusableFor(next, w.clock.Now())...)
	old.hold = engine.HoldHeld
	w.sendChangeOfNights(staff, old, next, r, why)
}

// sendChangeOfNights reports whether next has replaced the hold of a package or a span.
func (w *world) sendChangeOfNights(by context.Context, old, next *order, r engine.HoldChange, why reasons) bool {
	h, ok := send(by, w, "change of hold", (*engine.Engine).ChangeHold, r, why)
	if ok {
		need(h.ExpiresAt.Equal(old.expires), "%s ends at %v, and its replacement at %v", old.holdID, old.expires, h.ExpiresAt)
		old.endHold(engine.HoldReleased, w.clock.Now())
		w.noteHold(next, &h)
		w.saw("change of hold", next, next.tickets...)
		w.catchUp()
	}
	return ok
}

// freeInPackage returns how many places of a seat or an area are on general sale on all nights to come.
func (w *world) freeInPackage(id string) int {
	var each []int
	for _, n := range w.toCome() {
		p := n.layout.lookup(id)
		if p == nil || p.channel != "" || w.season.usual[p.category] == 0 {
			return 0
		}
		each = append(each, n.free(p))
	}
	return slices.Min(each)
}

// verifyPackageSeats checks that the package's map offers what is free on all its nights.
func (w *world) verifyPackageSeats() {
	nights := w.toCome()
	if nights == nil {
		return
	}
	m := must(w.e.PackageSeats(staff, engine.PackageSeatsQuery{EventID: nights[0].id, Name: packageName}))
	for i := range m.Seats {
		id := m.Chart.ID(m.Chart.Number(uint32(i)))
		same(m.Status(i) == engine.SeatAvailable, w.freeInPackage(id) > 0, "whether the package offers", id)
	}
	for _, a := range m.Areas {
		same(a.Free, w.freeInPackage(a.AreaID), "the package's places in", a.AreaID)
	}
}
