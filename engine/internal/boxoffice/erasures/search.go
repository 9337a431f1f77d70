package erasures

import (
	"cmp"
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
)

// findings is what a search has found in one event. No index has the subject's hash, so a search scans every record.
type findings struct {
	*run
	at eventRef

	parties, holds, bookings []group.EraseItem
	shown                    uint32         // how many of bookings are visible to callers: not payments for moves, nor later parts
	wholes                   records.Wholes // the holds and bookings whose parts in other events must be erased too
	mentions                 []mention      // other people's orders that name the person
	parts                    []shard.Part   // this event's parts of the bundles that were found in another event

	// linkedHolds and linkedBookings belong to a record of the person, and are erased whatever their own holder and time.
	linkedHolds, linkedBookings map[uint32]bool
}

func (r *run) newFindings(at eventRef) *findings {
	return &findings{run: r, at: at, linkedHolds: make(map[uint32]bool), linkedBookings: make(map[uint32]bool)}
}

// predatesErasure reports whether a record is within the cutoff. created is in unix ms of the group's time.
func (f *findings) predatesErasure(created int64) bool { return created <= f.Until[f.at.group] }

// eraseEvent erases the person in one event. It searches twice if it finds anything, because a hold may have become a booking between
// the search and the command.
func (r *run) eraseEvent(ctx context.Context, at eventRef) error {
	defer r.pin(at)()
	for range 2 {
		f := r.newFindings(at)
		if err := cmp.Or(f.search(ctx), f.eraseRenewals(ctx)); err != nil {
			return err
		}
		if len(f.parties)+len(f.holds)+len(f.bookings)+len(f.mentions) == 0 {
			return nil
		}
		if err := f.commitAll(ctx); err != nil {
			return err
		}
	}
	return nil
}

// searchAtOnce records are compared under one lock of a group, in about a millisecond.
const searchAtOnce = 1024

// walk visits the numbers from 1 to last. It releases the group's lock and evaluates last again after every searchAtOnce numbers.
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

// search scans bookings first, because a booking links parties and holds to the person.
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

// commitAll erases bookings last. Their orders hold the e-mail addresses, by which the rest can be found again after a failure.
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

	if f.predatesErasure(f.storedAt(o, n)) {
		return true
	}

	// A newer booking is covered too if its payment began before the erasure.
	c, ok := o.Seats().Checkout(b.Checkout)
	return ok && c.Booking == n && f.predatesErasure(c.Began)
}

// storedAt returns when the group got the data of booking n, in unix ms. An imported booking is stored when its seats are reserved.
func (f *findings) storedAt(o *boxoffice.Office, n uint32) int64 {
	e := o.Seats().Event(f.at.event)
	b := e.Booking(n)
	if hold, ok := e.Hold(b.Hold); ok && o.Order(f.at.event, n).Imported {
		return min(hold.HeldAt(), b.BookedAt)
	}
	return b.BookedAt
}

// visitBooking adds the person's booking n with the payments for its moves, which are booking records of their own.
func (f *findings) visitBooking(o *boxoffice.Office, n uint32) {
	if f.linkedBookings[n] {
		return
	}
	paidBooking := cmp.Or(o.PaidFor(f.at.event, n), n) // n itself, unless n is the payment for a move
	if f.inRunningSeason(o, o.Seats().Event(f.at.event).Booking(paidBooking).Bundle) {
		return
	}
	if !f.ownsBooking(o, n) {
		f.visitMentions(o, n)
		return
	}
	for _, extra := range o.PaymentsOf(f.at.event, n) {
		f.addBooking(o, extra)
	}
	added := f.addBooking(o, n)
	if added && f.Kind != directory.OfHolder { // an erasure by holder id finds the other parts by itself
		f.wholes.AddBooking(o.Seats().Event(f.at.event).Booking(n))
	}
}

// addBooking reports whether booking n had anything to erase.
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

// isPersonal reports whether an order's reference is the subject or the order's address. Other references stay, for the shop's
// accounts.
func (f *findings) isPersonal(order *boxoffice.Order, holder []byte) bool {
	reference := []byte(order.Reference)
	if isErased(reference) {
		return false
	}
	if f.is(reference) {
		return true
	}
	if !isAddress(reference) {
		return false
	}
	sum := f.hash(reference) // equal hashes mean the same address, whatever its case
	return sum == f.hash([]byte(order.Email)) || sum == f.hash(holder)
}

func (f *findings) visitParty(o *boxoffice.Office, n uint32) {
	p, ok := o.Party(f.at.event, n)
	holder := []byte(p.Holder)
	if !ok || isErased(holder) {
		return
	}
	isKnown := f.linkedBookings[p.Booking] || f.isNoted(o, group.EraseParty, n)
	matchesPerson := f.predatesErasure(p.JoinedAt) && f.owns(holder, p.Contact.Email)
	if isKnown || matchesPerson {
		f.parties = append(f.parties, group.EraseItem{Kind: group.EraseParty, Number: n, Holder: f.pseudonym(holder)})
		f.linkedHolds[p.Hold] = true
	}
}

func (f *findings) visitHold(o *boxoffice.Office, n uint32) {
	h, ok := o.Seats().Event(f.at.event).Hold(n)
	if !ok || !f.ownsHold(o, h, n) {
		f.visitLinkedHold(o, n)
		return
	}
	f.addHold(h, n)

	// The erasure of a package's earlier nights may have spared this unpaid hold, because this night was still on sale. Erase
	// those parts now.
	isUnpaid := h.State() != inventory.HoldBooked
	if f.Kind == directory.OfEvent && isUnpaid && o.PriceTerms(f.at.event, n).Package != nil {
		f.wholes.AddHold(h)
	}
}

func (f *findings) ownsHold(o *boxoffice.Office, h inventory.Hold, n uint32) bool {
	if f.isNoted(o, group.EraseHold, n) {
		return true
	}
	return f.predatesErasure(h.HeldAt()) && f.owns(h.Holder(), "") && !f.inRunningSeason(o, h.Bundle())
}

// visitLinkedHold adds hold n if it belongs to a booking or a party that was found. Each move gives a booking another hold.
func (f *findings) visitLinkedHold(o *boxoffice.Office, n uint32) {
	h, ok := o.Seats().Event(f.at.event).Hold(n)
	if !ok {
		return
	}
	becameLinkedBooking := h.State() == inventory.HoldBooked && f.linkedBookings[h.Booking()]
	if f.linkedHolds[n] || becameLinkedBooking {
		f.addHold(h, n)
	}
}

// addHold adds a hold, unless a waiting room made it and the buyer has not picked it up. Such a hold has no holder id, only a
// keyed hash that the queue ticket stores anyway.
func (f *findings) addHold(h inventory.Hold, n uint32) {
	if !isErased(h.Holder()) && !h.Pending() {
		f.holds = append(f.holds, group.EraseItem{Kind: group.EraseHold, Number: n, Holder: f.pseudonym(h.Holder())})
	}
}
