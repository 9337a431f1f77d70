package erasures

import (
	"cmp"
	"context"
	"slices"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// This file finds a person's bookings, holds, waiting-list parties, checkouts and invitations in a Raft group, and erases them.
// eraseEvent is the main step. There is no index by person, so each kind of record is scanned, a few at a time, and a visit method
// decides about each record.
//
// Erasing replaces the holder id with a pseudonym, and removes names and addresses. A "bundle" is a hold or booking over several
// events, with one "part" in each. A record is "noted" if an earlier attempt of this erasure has found it.

// searchAtOnce is how many records are compared under one lock of a group. That takes about a millisecond.
const searchAtOnce = 1024

// walk calls visit for the numbers from 1 to last. It releases the group's lock, which view takes, after every searchAtOnce numbers,
// and evaluates last again.
func walk[S any](ctx context.Context, g int, view func(int, func(S)) error, last func(S) uint32, visit func(S, uint32)) error {
	for n, done := uint32(0), false; !done; {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := view(g, func(state S) {
			end := last(state)
			for i := 0; i < searchAtOnce && n < end; i++ {
				n++
				visit(state, n)
			}
			done = n >= end
		}); err != nil {
			return err
		}
	}
	return nil
}

// findings is what a search has found in one event.
type findings struct {
	*run
	at eventRef

	parties, holds, bookings []group.EraseItem
	shown                    uint32   // how many of bookings are visible to callers: not payments for moves, nor later parts
	bundles                  []uint32 // multi-event holds and bookings, whose parts in other events must be erased too
	mentions                 []mention
	parts                    []shard.Part // of the bundles that were found in another event

	// The holds and bookings that belong to something of the person, whatever their own holder and time.
	linkedHolds, linkedBookings map[uint32]bool
}

func (r *run) newFindings(at eventRef) *findings {
	return &findings{run: r, at: at, linkedHolds: make(map[uint32]bool), linkedBookings: make(map[uint32]bool)}
}

// predatesErasure reports whether a record is old enough for the erasure to cover it. created is in unix ms of the group's
// time.
func (f *findings) predatesErasure(created int64) bool { return created <= f.Until[f.at.group] }

// eraseEvent erases the person in one event. It searches twice if it finds anything, because a hold may have become a booking between
// the search and the command.
func (r *run) eraseEvent(ctx context.Context, at eventRef) error {
	defer r.pin(at)()
	for range 2 {
		f := r.newFindings(at)
		if err := cmp.Or(f.search(ctx), f.eraseRenewals(ctx)); err != nil || len(f.parties)+len(f.holds)+len(f.bookings)+len(f.mentions) == 0 {
			return err
		}
		if err := f.commitAll(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (f *findings) search(ctx context.Context) error {
	g, no := f.at.group, f.at.event
	if err := walk(ctx, g, f.viewOffice, func(o *boxoffice.Office) uint32 { return o.Seats().Event(no).Bookings() }, f.visitBooking); err != nil {
		return err
	}
	if err := walk(ctx, g, f.viewOffice, func(o *boxoffice.Office) uint32 { return o.LastParty(no) }, f.visitParty); err != nil {
		return err
	}
	return f.searchHolds(ctx, f.visitHold)
}

func (f *findings) searchHolds(ctx context.Context, visit func(*boxoffice.Office, uint32)) error {
	return walk(ctx, f.at.group, f.viewOffice, func(o *boxoffice.Office) uint32 { return o.Seats().Event(f.at.event).LastHold() }, visit)
}

// commitAll erases everything that was found. Bookings go last: their orders hold the e-mail addresses, so an attempt that fails
// earlier can find the rest again.
func (f *findings) commitAll(ctx context.Context) error {
	if err := f.note(ctx); err != nil { // first, because erased records cannot be found again
		return err
	}
	if err := f.eraseOtherParts(ctx); err != nil {
		return err
	}
	if err := f.eraseReasonsOfBookings(ctx); err != nil {
		return err
	}
	if err := f.erase(ctx, f.at, slices.Concat(f.parties, f.holds, f.bookings)); err != nil {
		return err
	}
	f.progress.Found.Bookings += f.shown
	return f.eraseMentions(ctx)
}

// ownsBooking reports whether booking n is the person's, and older than the erasure.
func (f *findings) ownsBooking(o *boxoffice.Office, n uint32) bool {
	e := o.Seats().Event(f.at.event)
	b := e.Booking(n)
	order := o.Order(f.at.event, n)
	switch {
	case f.isNoted(o, group.EraseBooking, n), f.isNoted(o, group.EraseHold, b.Hold):
		return true
	case !f.owns(e.BookingHolder(n), order.Email) && !f.is([]byte(order.Reference)):
		return false
	case f.Kind == directory.OfHolder && !f.is(e.BookingHolder(n)):
		return false // another holder's reference can be any number
	}
	c, ok := o.Seats().Checkout(b.Checkout)
	return f.predatesErasure(b.BookedAt) || ok && c.Booking == n && f.predatesErasure(c.Began)
}

func (f *findings) visitBooking(o *boxoffice.Office, n uint32) {
	if f.linkedBookings[n] || f.inRunningSeason(o, o.Seats().Event(f.at.event).Booking(cmp.Or(o.PaidFor(f.at.event, n), n)).Bundle) {
		return
	}
	if !f.ownsBooking(o, n) {
		f.visitMentions(o, n)
		return
	}
	b := o.Seats().Event(f.at.event).Booking(n)
	for _, extra := range o.PaymentsOf(f.at.event, n) {
		f.addBooking(o, extra)
	}
	if f.addBooking(o, n) && b.Bundle != 0 && f.Kind != directory.OfHolder { // all parts have one holder
		f.bundles = append(f.bundles, b.Bundle)
	}
}

// addBooking adds booking n to the findings, and reports whether it had anything to erase.
func (f *findings) addBooking(o *boxoffice.Office, n uint32) bool {
	f.linkedBookings[n] = true
	holder := o.Seats().Event(f.at.event).BookingHolder(n)
	order := o.Order(f.at.event, n)
	it := group.EraseItem{Kind: group.EraseBooking, Number: n, Holder: f.pseudonym(holder)}
	if f.isPersonal(&order.Order, holder) {
		it.Kind = group.EraseReference
	} else if isErased(holder) && !order.HasPersonalData() {
		return false
	}
	f.bookings = append(f.bookings, it)
	if o.Seats().BookingIsShown(f.at.event, n) {
		f.shown++
	}
	return true
}

// isPersonal reports whether the reference of an order is the subject or the order's e-mail address. Other references stay, for
// the shop's accounts.
func (f *findings) isPersonal(order *boxoffice.Order, holder []byte) bool {
	reference := []byte(order.Reference)
	if isErased(reference) {
		return false
	}
	return f.is(reference) || isAddress(reference) && (f.hash(reference) == f.hash([]byte(order.Email)) || f.hash(reference) == f.hash(holder))
}

func (f *findings) visitParty(o *boxoffice.Office, n uint32) {
	p, ok := o.Party(f.at.event, n)
	holder := []byte(p.Holder)
	if !ok || isErased(holder) {
		return
	}
	isKnown := f.linkedBookings[p.Booking] || f.isNoted(o, group.EraseParty, n)
	if isKnown || f.predatesErasure(p.JoinedAt) && f.owns(holder, p.Contact.Email) {
		f.parties = append(f.parties, group.EraseItem{Kind: group.EraseParty, Number: n, Holder: f.pseudonym(holder)})
		f.linkedHolds[p.Hold] = true
	}
}

func (f *findings) visitHold(o *boxoffice.Office, n uint32) {
	h, ok := o.Seats().Event(f.at.event).Hold(n)
	if ok && (f.isNoted(o, group.EraseHold, n) || f.predatesErasure(h.HeldAt()) && f.owns(h.Holder(), "") && !f.inRunningSeason(o, h.Bundle())) {
		f.addHold(h, n)
		if f.Kind == directory.OfEvent && h.State() != inventory.HoldBooked && h.Bundle() != 0 && o.PriceTerms(f.at.event, n).Package != nil {
			f.bundles = append(f.bundles, h.Bundle()) // the erasures of its earlier nights may have spared it
		}
	} else {
		f.visitLinkedHold(o, n)
	}
}

// visitLinkedHold adds hold n if it belongs to a booking or a party that was found before. Each move gives a booking another hold.
func (f *findings) visitLinkedHold(o *boxoffice.Office, n uint32) {
	if h, ok := o.Seats().Event(f.at.event).Hold(n); ok && (f.linkedHolds[n] || h.State() == inventory.HoldBooked && f.linkedBookings[h.Booking()]) {
		f.addHold(h, n)
	}
}

// addHold adds a hold to the findings. It skips a waiting room's pending offer, whose holder is only the keyed hash that its queue
// ticket keeps too.
func (f *findings) addHold(h inventory.Hold, n uint32) {
	if !isErased(h.Holder()) && !h.Pending() {
		f.holds = append(f.holds, group.EraseItem{Kind: group.EraseHold, Number: n, Holder: f.pseudonym(h.Holder())})
	}
}

// eraseOtherParts erases what the bundles that were found have in the other events of the erasure's venues.
func (f *findings) eraseOtherParts(ctx context.Context) error {
	var others []*findings
	in := func(at eventRef) *findings {
		i := slices.IndexFunc(others, func(other *findings) bool { return other.at == at })
		if i < 0 {
			i = len(others)
			others = append(others, f.newFindings(at))
		}
		return others[i]
	}
	for _, n := range f.bundles {
		if err := f.findOtherParts(n, in); err != nil {
			return err
		}
	}
	for _, other := range others {
		if err := other.eraseParts(ctx); err != nil {
			return err
		}
	}
	return nil
}

// eraseParts erases f.parts, with their holds and payments.
func (f *findings) eraseParts(ctx context.Context) error {
	defer f.pin(f.at)()
	count := func(*boxoffice.Office) uint32 { return uint32(len(f.parts)) }
	if err := walk(ctx, f.at.group, f.viewOffice, count, func(o *boxoffice.Office, i uint32) { f.addPart(o, f.parts[i-1]) }); err != nil {
		return err
	}
	if err := f.searchHolds(ctx, f.visitLinkedHold); err != nil {
		return err
	}
	return f.commitAll(ctx)
}

// findOtherParts adds the parts of bundle n of this group to the findings of their events.
func (f *findings) findOtherParts(n uint32, in func(eventRef) *findings) error {
	var b shard.BundleInfo
	if err := f.viewOffice(f.at.group, func(o *boxoffice.Office) { b, _ = o.Seats().Bundle(n) }); err != nil {
		return err
	}
	home := shard.Txn{Home: uint16(f.at.group), Bundle: n}
	if b.Home != 0 {
		home = shard.Txn{Home: b.Home, Bundle: b.At}
	}
	groups := []int{int(home.Home)} // the home group coordinates the bundle, and knows its other groups
	for i := 0; i < len(groups); i++ {
		g := groups[i]
		if err := f.viewOffice(g, func(o *boxoffice.Office) {
			b, _ = o.Seats().JoinedBundle(home)
			if i == 0 {
				b, _ = o.Seats().Bundle(home.Bundle)
			}
			for _, p := range b.Parts {
				if at := (eventRef{g, p.Event}); p.Group == 0 && at != f.at && f.events[at] != "" { // Group 0 means g itself
					other := in(at)
					other.parts = append(other.parts, p)
				} else if p.Group != 0 && !slices.Contains(groups, int(p.Group)) {
					groups = append(groups, int(p.Group))
				}
			}
		}); err != nil {
			return err
		}
	}
	return nil
}

func (f *findings) addPart(o *boxoffice.Office, p shard.Part) {
	f.linkedHolds[p.Hold] = true
	if p.Booking != 0 {
		for _, n := range append(slices.Clip(o.PaymentsOf(p.Event, p.Booking)), p.Booking) {
			f.addBooking(o, n)
		}
	}
}

// eraseCheckouts erases the orders of payments that have made no booking, with their holds. Options stay while their payment is in
// progress, because providers need them for retries: see endPayments.
func (r *run) eraseCheckouts(ctx context.Context, g int) error {
	// List the checkouts that still have an order or provider options.
	var numbers []uint32
	if err := r.viewOffice(g, func(o *boxoffice.Office) {
		searched := func(event uint32) bool { return r.searches(eventRef{g, event}) }
		numbers = o.UnpaidCheckoutsOf(searched)
		for c := range o.Seats().OpenCheckouts(0) {
			if len(c.Options) > 0 && searched(c.Event) && o.UnpaidOrder(c.Number) == nil {
				numbers = append(numbers, c.Number)
			}
		}
	}); err != nil {
		return err
	}

	// Find the person's among them, and erase those.
	var items []group.EraseItem
	var holds []*findings
	known := len(r.progress.Payments)
	if err := walk(ctx, g, r.viewOffice, func(*boxoffice.Office) uint32 { return uint32(len(numbers)) }, func(o *boxoffice.Office, i uint32) {
		var hold *findings
		items, hold = r.visitCheckout(o, g, numbers[i-1], items)
		if hold != nil {
			holds = append(holds, hold)
		}
	}); err != nil {
		return err
	}
	if len(r.progress.Payments) > known { // save first, because they cannot be found again once their holds are erased
		if err := r.saveProgress(ctx); err != nil {
			return err
		}
	}
	for _, f := range holds {
		if err := f.commitAll(ctx); err != nil {
			return err
		}
	}
	return r.erase(ctx, eventRef{group: g}, items)
}

// visitCheckout appends the items that erase checkout n, if it is the person's. It also returns findings with the checkout's hold, if
// the search of the event would miss that hold.
func (r *run) visitCheckout(o *boxoffice.Office, g int, n uint32, items []group.EraseItem) (_ []group.EraseItem, hold *findings) {
	c, known := o.Seats().Checkout(n)
	order := o.UnpaidOrder(n)
	if !known { // nothing tells whose order it is, and it can no longer become that of a booking
		return append(items, group.EraseItem{Kind: group.EraseUnpaidOrder, Number: n}), nil
	}
	f := &findings{run: r, at: eventRef{g, c.Event}}
	if !r.searches(f.at) || !f.predatesErasure(c.Began) {
		return items, nil
	}

	// If the holder is not the person, the order or the provider options may still identify them.
	var holder []byte
	h, held := o.Seats().Event(c.Event).Hold(c.Hold)
	if held {
		holder = h.Holder()
	}
	if owned := r.owns(holder, ""); !owned && held {
		if !r.isMentioned(c.Options) && (order == nil || !r.owns(nil, order.Email)) && !f.isNoted(o, group.EraseHold, c.Hold) {
			return items, nil
		}
		f.addHold(h, c.Hold)
		if h.Bundle() != 0 {
			f.bundles = append(f.bundles, h.Bundle())
		}
		hold = f
	}

	// Erase the order, or only its personal details.
	switch {
	case order == nil:
	case !held || f.isPersonal(order, holder): // without its hold it can no longer be booked
		items = append(items, group.EraseItem{Kind: group.EraseUnpaidOrder, Number: n})
	default:
		items = append(items, group.EraseItem{Kind: group.EraseUnpaidDetails, Number: n})
	}

	// The provider needs the options until the payment ends, so track the checkout for later. If too many are tracked, erase the
	// options now.
	switch at := (directory.CheckoutAt{Group: uint16(g), Number: n}); {
	case len(c.Options) == 0 || slices.Contains(r.progress.Payments, at):
	case !held && r.Kind != directory.OfEvent && !r.isMentioned(c.Options): // it may be anybody's
	case len(r.progress.Payments) < directory.MaxErasurePayments:
		r.progress.Payments = append(r.progress.Payments, at)
	default:
		items = append(items, group.EraseItem{Kind: group.EraseOptions, Number: n})
	}
	return items, hold
}

// eraseInvitations erases in the waiting rooms of some events of a group.
func (r *run) eraseInvitations(ctx context.Context, g int, events []eventRef) error {
	seen := make(map[uint32]bool)
	for _, at := range events {
		var room uint32
		var roomEvents []uint32
		if err := r.viewRooms(g, func(rs *waitroom.Rooms) {
			no, ok := rs.ForEvent(at.event)
			if left, archived := rs.Archived(no); ok && !seen[no] && (!archived || left.Invitations > 0) {
				room = no
				roomEvents = slices.Clone(rs.EventsWith(at.event))
				seen[no] = true
			}
		}); err != nil {
			return err
		}
		if covered, err := r.coversRoom(g, roomEvents); err != nil {
			return err
		} else if !covered {
			continue
		}
		if err := r.eraseInRoom(ctx, at, room); err != nil {
			return err
		}
	}
	return nil
}

// eraseInRoom erases invitations in the waiting room of an event.
func (r *run) eraseInRoom(ctx context.Context, at eventRef, room uint32) error {
	defer r.pinRoom(at.group, room)()
	var items []group.EraseItem
	if err := walk(ctx, at.group, r.viewRooms, func(rs *waitroom.Rooms) uint32 { return rs.Room(room).LastInvitation() }, func(rs *waitroom.Rooms, n uint32) {
		v, ok := rs.Room(room).InvitationAt(n)
		switch code, holder := []byte(v.Code), []byte(v.Holder); {
		case !ok:
		case r.is(code) || r.Kind == directory.OfEvent && isAddress(code):
			items = append(items, group.EraseItem{Kind: group.EraseInvitationCode, Number: n})
		case len(holder) > 0 && !isErased(holder) && r.owns(holder, ""):
			items = append(items, group.EraseItem{Kind: group.EraseInvitation, Number: n, Holder: r.pseudonym(holder)})
		}
	}); err != nil {
		return err
	}
	return r.erase(ctx, at, items)
}

// coversRoom reports whether the invitations for these events may be erased. Those of a series are needed until the sales of all its
// events that the erasure does not search have ended.
func (r *run) coversRoom(g int, events []uint32) (covered bool, err error) {
	if len(events) == 0 {
		return false, nil
	}
	err = r.viewOffice(g, func(o *boxoffice.Office) {
		covered = !slices.ContainsFunc(events, func(no uint32) bool {
			return r.events[eventRef{g, no}] == "" || !r.searches(eventRef{g, no}) && r.isOnSale(o, eventRef{g, no})
		})
	})
	return covered, err
}

func (r *run) isOnSale(o *boxoffice.Office, at eventRef) bool {
	end := o.Seats().Facts(at.event).OffsaleAt
	return end == 0 || end > max(o.Seats().Now(), r.Until[at.group])
}
