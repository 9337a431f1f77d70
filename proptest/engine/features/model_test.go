package features

import (
	"cmp"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

// night is an event.
type night struct {
	id        string
	layout    layout
	names     names
	prices    *priceList
	limit     int  // per holder; 0: none
	childRule bool // a child needs company
	room      *room
	series    string // the nights of a series are in one group
	starts    time.Time
	offsale   time.Time
	cancelled bool
	changes   int // of its settings and its chart

	expectsLatecomers bool // its sale ends a set time after its start, and a package includes it until then
	wasEvicted        bool // at least once

	resalePolicy engine.ResalePolicy
	onDispute    payment.DisputeStatus // cancel_on_dispute
	typeLimits   map[string]typeLimit

	tickets []*ticket // all that were ever held or imported
	resale  []*ticket // those that are listed, in the order in which they are sold
	parties []*party
}

// room is a waiting room, which the nights may share.
type room struct {
	invited map[string]int  // the seats of each holder's invitation, 0 for any number; nil: the room is open to all
	used    map[string]bool // whose invitation has been used
}

// ticket is one person's right to a place, from the hold on. It stays the same ticket when it is moved or reissued.
type ticket struct {
	order   *order
	night   *night
	state   ticketState
	place   *place
	kind    string // its ticket type
	price   int64  // before its discount and fees; 0 if it was imported
	off     int64  // its share of the voucher; if it was imported, the discount that it seems to have had
	amount  int64
	name    string
	codes   []code // all that it ever had; the last one is the current one
	checkin string // the id of the check-in that counts
	door    string // of that check-in
	channel string // of the place that it was sold with
	pass    *pass  // nil unless it was sold in a package
	offPass bool   // it was reissued alone

	// An exchange for another night ends a ticket, and makes a new one.
	sold     *ticket // the ticket that has left the night of the sale; nil: this one has not come from another night
	charges  terms   // the fees and taxes of a ticket that has come from another night
	departed bool    // another ticket has taken its place

	// A change of a stay adds tickets that no night has sold. Their sold has only the night whose voucher they use.
	added    bool
	full     bool    // of such a sold: the ticket has not got the voucher
	previous *ticket // an added ticket as it was before its last move, which stands in for the ticket that was sold
	first    *ticket // an added ticket as it was when it left the night on which it was added; it then stands in instead
}

func (t *ticket) arrived() bool { return t.sold != nil }

// asSold returns the ticket from which the price of one that has arrived is derived.
func (t *ticket) asSold() *ticket { return cmp.Or(t.first, t.previous, t.sold) }

// saleNight returns the night that has sold the ticket, whose voucher and fees it has on any night.
func (t *ticket) saleNight() *night { return cmp.Or(t.sold, t).night }

func (t *ticket) voucher() *voucher {
	if t.arrived() && t.sold.full {
		return nil
	}
	return t.order.terms[t.saleNight()].voucher
}

// terms returns the fees and taxes of a ticket.
func (t *ticket) terms() terms {
	if t.arrived() {
		return t.charges
	}
	return t.order.terms[t.night]
}

type ticketState string

const (
	held   ticketState = "held"
	valid  ticketState = "valid"
	listed ticketState = "listed" // for resale
	ended  ticketState = "ended"
)

// code is a ticket_id.
type code struct {
	id      string
	reissue bool // it has revoked the earlier codes. Others only replace them
}

func (t *ticket) id() string { return t.codes[len(t.codes)-1].id }

// isRemote reports whether a ticket is in another group than its booking. Its check-in then reaches the feed only once a job has
// relayed it.
func (t *ticket) isRemote() bool { return t.night != t.order.night() && t.night.series == "" }

func is(states ...ticketState) func(*ticket) bool {
	return func(t *ticket) bool { return slices.Contains(states, t.state) }
}

func isInside(t *ticket) bool { return t.checkin != "" }

// order is a hold, and the booking that it becomes; or an imported booking.
type order struct {
	holder  string
	tickets []*ticket
	terms   map[*night]terms
	nights  []*night                     // in the order of its items
	ends    map[*night]engine.ItemStatus // of the nights that have ended alone
	span    span                         // as it was sold or last changed; nil: the order is not of a span

	holdID  string
	hold    engine.HoldStatus
	expires time.Time // of the hold, or when it ended
	renewal bool      // the hold outlasts a declined card and a cancelled night

	bookingID      string
	code           string // of the booking, as it was first read
	imported       bool
	surplus        int64 // what an import has paid beyond its tickets
	cancelled      bool
	feesWait       bool // a change of the stay has made the fees per booking wait for the last night
	payments       []*charge
	charged        cost   // the sum of the payments, and of the moves that have changed only the tax
	keptComponents []pool // what the money that is kept may consist of: see sameShare
	paidOut        int64  // of the refunds that Usher cannot make itself
}

// terms are what an order's tickets for one night were bought with.
type terms struct {
	prices  *priceList
	voucher *voucher
	desk
	share   *packageShare // nil: single tickets
	feeless bool          // the night has no fees per booking, or they have been refunded
}

// isPackage reports whether the tickets have the prices of a package. Those of a span have the usual ones.
func (s terms) isPackage() bool { return s.share != nil && s.share.season != nil }

func (o *order) with(states ...ticketState) []*ticket { return where(o.tickets, is(states...)) }

// night returns the first of the order's nights.
func (o *order) night() *night { return o.tickets[0].night }

func (o *order) isBooked() bool { return o.bookingID != "" && !o.cancelled }

// party is an entry of a waiting list.
type party struct {
	id, holder, category string
	quantity             int
	kind                 string // the type of one of its tickets
	voucher              *voucher
	offer                *order
	replaced             bool // its offer has replaced another, whose ticket types it may keep
	leftAt               time.Time
}

// taken returns how many places of a seat or an area are held or booked.
func (n *night) taken(p *place, states ...ticketState) int {
	return len(where(n.tickets, func(t *ticket) bool { return t.place == p && slices.Contains(states, t.state) }))
}

func (n *night) free(p *place) int { return p.capacity - n.taken(p, held, valid) }

// isSoldOut reports whether nothing is free outside the channels.
func (n *night) isSoldOut() bool {
	return !slices.ContainsFunc(n.layout.places(), func(p *place) bool { return p.channel == "" && n.free(p) > 0 })
}

// refusesListings reports whether the setting resale forbids to list tickets now.
func (n *night) refusesListings() bool {
	hasOwnUnsold := slices.ContainsFunc(n.layout.places(), func(p *place) bool {
		return n.taken(p, valid, listed) < p.capacity && (p.channel == "" || n.taken(p, held) > 0)
	})
	return n.resalePolicy == engine.ResaleOff || n.resalePolicy == engine.ResaleWhenSoldOut && hasOwnUnsold
}

// lacks reports whether there is no room for more tickets, once those in leaving are gone.
func (n *night) lacks(more, leaving []*ticket) bool {
	freed := countPlaces(leaving)
	for p, count := range countPlaces(more) {
		if count > n.free(p)+freed[p] {
			return true
		}
	}
	return false
}

// has returns how many tickets count for a holder's limits.
func (n *night) has(holder string) int {
	return len(where(n.tickets, func(t *ticket) bool { return t.order.holder == holder && is(held, valid)(t) }))
}

// limits returns the rules that forbid a holder more tickets.
func (n *night) limits(holder string, more int) (why reasons) {
	total := n.has(holder) + more
	why.add(n.limit > 0 && total > n.limit, "limit", engine.ErrLimitExceeded)
	if n.room != nil && n.room.used[holder] {
		seats := n.room.invited[holder]
		why.add(seats > 0 && total > seats, "invitation", engine.ErrLimitExceeded)
	}
	return why
}

// childrenAlone returns how many of a booking's tickets break the night's ticket rule.
func (n *night) childrenAlone(tickets []*ticket) int {
	if !n.childRule || slices.ContainsFunc(tickets, func(t *ticket) bool { return t.kind != child }) {
		return 0
	}
	return len(tickets)
}

// usage returns how many holds and bookings have a voucher, and how many tickets they have: for the night, or for its series.
func (w *world) usage(n *night, v *voucher) (uses, tickets int) {
	for _, o := range where(w.orders, func(o *order) bool { return o.hold == engine.HoldHeld || o.isBooked() }) {
		all := o.discounted(n, v)
		uses += min(len(all), 1)
		for _, sold := range o.nights {
			ofNight := where(all, func(t *ticket) bool { return t.saleNight() == sold })
			live := len(where(ofNight, is(held, valid, listed)))
			if v.amount > 0 { // a longer stay uses no more of an amount than its sale has
				live = min(live, len(where(ofNight, wasSold)))
			}
			tickets += live
		}
	}
	return uses, tickets
}

// discounted returns the tickets of an order that count against a night's voucher until they end, on whichever night they are.
func (o *order) discounted(n *night, v *voucher) []*ticket {
	return where(o.tickets, func(t *ticket) bool { return t.voucher() == v && (t.saleNight() == n || v.spans(n)) })
}

// unusableFor returns why a new order cannot have its vouchers.
func (w *world) unusableFor(o *order, at time.Time) (why reasons) {
	for _, n := range o.nights {
		v := o.terms[n].voucher
		against := w.unusable(n, v, len(o.discounted(n, v)), at)
		why = append(why, against...)
		why.add(against != nil && v.spans(n), "less than a place is left", engine.ErrVoucherUsedUp)
		w.sawIf(against != nil && v.spans(n) && len(o.nights) > 1, "a series voucher is short of several nights")
	}
	return why
}

// unusable returns why a voucher cannot be used for more tickets that are claimed at a given time. v may be nil.
func (w *world) unusable(n *night, v *voucher, more int, at time.Time) (why reasons) {
	if v == nil {
		return nil
	}
	uses, tickets := w.usage(n, v)
	why.add(v.uses > 0 && uses >= v.uses || v.tickets > 0 && tickets >= v.tickets, "voucher used up", engine.ErrVoucherUsedUp)
	why.add(v.tickets > 0 && tickets+more > v.tickets || v.perUse > 0 && more > v.perUse, "voucher too small", engine.ErrVoucherTooSmall)
	why.add(!v.until.IsZero() && !at.Before(v.until), "voucher expired", engine.ErrVoucherExpired)
	return why
}

// end ends tickets without a refund.
func end(tickets []*ticket) {
	for _, t := range tickets {
		t.night.resale = without(t.night.resale, []*ticket{t})
		t.state = ended
	}
}

// endHold ends a hold that has not become a booking.
func (o *order) endHold(status engine.HoldStatus, at time.Time) {
	o.hold = status
	o.expires = at
	end(o.tickets)
}

// cancel cancels a booking, and refunds all that is not kept.
func (o *order) cancel() {
	end(o.tickets)
	o.cancelled = true
	o.refund(nil, o.refundable())
}

// settleResale refunds the listed tickets whose places have been sold. In an area, the organizer's own places are sold first.
func (w *world) settleResale(n *night) {
	for _, t := range n.resale {
		if countPlaces(n.resale)[t.place] > t.place.capacity-n.taken(t.place, valid) {
			w.saw("resold", t.order, t)
			end([]*ticket{t})
			t.order.refund(n, t.amount)
		}
	}
}

// saw counts a step together with each feature of the order and the tickets that it has acted on.
func (w *world) saw(step string, o *order, tickets ...*ticket) {
	n := o.night()
	bought := o.terms[n]
	some := func(f func(*ticket) bool) bool { return slices.ContainsFunc(tickets, f) }
	skips := slices.ContainsFunc(bought.prices.fees, func(f fee) bool { return f.skipFree && f.amount > 0 })
	for feature, present := range map[string]bool{
		"area":             some(func(t *ticket) bool { return t.place.isArea() }),
		"table":            some(func(t *ticket) bool { return t.place.whole }),
		"channel":          some(func(t *ticket) bool { return t.place.channel != "" }),
		"type":             some(func(t *ticket) bool { return t.kind != "" }),
		"inside":           slices.ContainsFunc(o.tickets, isInside),
		"resale":           len(o.with(listed)) > 0,
		"voucher":          bought.voucher != nil,
		"amount off":       bought.voucher != nil && bought.voucher.amount > 0,
		"percent off":      bought.voucher != nil && bought.voucher.percent > 0,
		"booking fee":      bought.hasBookingFee(func(f fee) bool { return f.amount > 0 }),
		"percent fee":      bought.hasBookingFee(func(f fee) bool { return f.percent > 0 }),
		"evicted":          slices.ContainsFunc(o.nights, func(n *night) bool { return n.wasEvicted }),
		"fees":             len(bought.prices.fees) > 0,
		"tax":              o.isTaxed(),
		"tax in " + w.code: o.isTaxed(),
		"old rates":        o.isTaxed() && !slices.Equal(bought.prices.taxes, n.prices.taxes),
		"counter fees":     bought.counter && slices.ContainsFunc(bought.prices.fees, func(f fee) bool { return f.only != "" }),
		"waiver":           len(bought.waived) > 0,
		"skipped fee":      !o.imported && skips && some(func(t *ticket) bool { return t.price == t.off }),
		"cap":              some(func(t *ticket) bool { return t.night.typeLimits[t.kind].tickets > 0 }),
		"ended type": some(func(t *ticket) bool {
			until := t.night.typeLimits[t.kind].until
			return !until.IsZero() && w.isPast(until)
		}),
		"old prices":     bought.prices != n.prices,
		"import":         o.imported,
		"two nights":     len(o.terms) > 1,
		"package":        bought.isPackage(),
		"span":           len(o.span) > 1,
		"renewal":        o.renewal,
		"later night":    some(func(t *ticket) bool { return t.night != n }),
		"several nights": len(nightsOf(tickets)) > 1,
		"arrived":        some((*ticket).arrived),
		"series voucher": bought.voucher.spans(n),
		"two methods":    slices.ContainsFunc(o.payments, func(c *charge) bool { return c.method != o.payments[0].method }),
		"chargeback":     o.total().chargedBack > 0,
		"kept money":     o.kept() > 0,
		"waiting room":   n.room != nil,
		"offer":          slices.ContainsFunc(n.parties, func(p *party) bool { return p.offer == o }),
	} {
		w.sawIf(present, step+": "+feature)
		w.sawIf(present && len(o.span) > 1, step+" of a span: "+feature)
	}
}

func (w *world) sawIf(present bool, what string) {
	if present {
		w.seen[what]++
	}
}
