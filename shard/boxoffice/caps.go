package boxoffice

import (
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// This file enforces the dates and caps of ticket types (inventory.TypeLimits). A ticket counts against its type's cap while it
// is held, booked, for resale, or being paid for in an exchange. The counts are derived from the records, so a new cap includes
// earlier sales. They are kept up to date, because a sold-out type rejects claims at the full rate of an on-sale.
//
// The type issued holds the counts. It belongs to the event's "file", which has all box office records about the event, and may be
// evicted to the archive on disk. The file's table "terms" has the ticket types and the voucher of each hold, and its table "paid"
// has the tickets of each booking that has changed since its sale.

// Errors of claims with a limited ticket type. Outcome.Number is the type's index in the event's inventory.TypeLimits.
var (
	// ErrTypeNotOnSale means that the log's time is outside of the type's dates.
	ErrTypeNotOnSale = errors.New("usher: the ticket type is not on sale")
	// ErrTypeSoldOut means that too few tickets of the type are left. Outcome.Count says how many more can be had.
	ErrTypeSoldOut = errors.New("usher: too few tickets of the type are left")
)

// The values for the argument dated of refuseTypes.
const (
	checkDates  = true
	ignoreDates = false
)

// refuseTypes returns why a hold or a booking cannot replace the tickets that it owns by the wanted tickets, or nil. Only the
// tickets that it gains are checked. The types' dates of sale are checked only if dated is set. Read-only.
func (o *Office) refuseTypes(now int64, event uint32, wanted, owned []TicketType, dated bool, out *inventory.Outcome) error {
	if len(wanted) == 0 {
		return nil
	}
	limits := o.seats.Event(event).TypeLimits()
	for i := range limits {
		limit := &limits[i]
		switch gained := int(countOf(wanted, limit.Name)) - int(countOf(owned, limit.Name)); {
		case gained <= 0:
		case dated && !limit.OnSale(now):
			out.Number = uint32(i)
			return ErrTypeNotOnSale
		case limit.Tickets > 0: // the type has a cap
			if left := limit.Tickets - min(o.TicketsIssued(event)[i], limit.Tickets); gained > int(left) {
				out.Number = uint32(i)
				out.Count = left
				return ErrTypeSoldOut
			}
		}
	}
	return nil
}

// TypesAreGone reports whether too few tickets are left of the types that an ended hold had. A payment that succeeds after the end
// of that hold then cannot be booked. The dates of sale do not count, because the hold was made within them. It implements
// shard.Office.
func (o *Office) TypesAreGone(event, hold uint32) bool {
	return o.refuseTypes(0, event, o.read(event).terms.typesOf(hold), nil, ignoreDates, new(inventory.Outcome)) != nil
}

// availableTypes cuts the wanted tickets down to what the dates and caps of their types allow now.
//
// A ticket rule may sell one type only together with another, such as a child's ticket with an adult's. If too few tickets of the
// required type are available, availableTypes returns none at all, because the state machine cannot check whether the rest would
// satisfy the rule.
func (o *Office) availableTypes(now int64, event uint32, wanted []TicketType) (types []TicketType) {
	for _, t := range wanted {
		var out inventory.Outcome
		if o.refuseTypes(now, event, append(types, t), nil, checkDates, &out) != nil {
			if o.seats.Event(event).TypeLimits()[out.Number].Needed {
				return nil
			}
			t.Count = out.Count - countOf(types, t.Name) // what is left of the type, less what was taken above
		}
		if t.Count > 0 {
			types = append(types, t)
		}
	}
	return types
}

// TicketsIssued returns how many tickets count against each of an event's inventory.TypeLimits, in their order. Callers must not
// change or keep the result. Read-only.
func (o *Office) TicketsIssued(event uint32) []uint32 {
	limits := o.seats.Head(event).TypeLimits()
	switch s := o.slot(event); {
	case len(limits) == 0, s == slot{}:
		return make([]uint32, len(limits))
	case s.file != nil:
		return s.file.issued.total
	default:
		return s.archived.issued
	}
}

// setLimits gives an event new limits. It recounts the tickets only if the list of limited types has changed.
func (o *Office) setLimits(e *inventory.Event, l inventory.HoldLimits) {
	before := e.TypeLimits()

	// The rules for a waiting room's offers keep the former names of categories, so that a buyer's request follows a renamed
	// category.
	l.Offers = l.Offers.After(e.HoldLimits().Offers, nil)
	e.SetHoldLimits(l)
	if !slices.EqualFunc(before, e.TypeLimits(), func(a, b inventory.TypeLimit) bool { return a.Name == b.Name }) {
		f := o.write(e.No())
		f.issued = o.countIssued(f)
	}
}

// issued counts the tickets of an event's limited types.
type issued struct {
	office    *Office
	file      *file
	limits    inventory.TypeLimits    // only the names are kept current; the caps and dates may be outdated
	total     []uint32                // by index in limits
	byBooking map[uint32][]TicketType // what each booking has added to total
}

// countIssued counts from scratch. It returns nil if no type is limited. Read-only.
func (o *Office) countIssued(f *file) *issued {
	e := o.seats.Event(f.event)
	limits := e.TypeLimits()
	if len(limits) == 0 {
		return nil
	}
	counts := &issued{office: o, file: f, limits: limits, total: make([]uint32, len(limits)), byBooking: make(map[uint32][]TicketType)}
	for number := e.NextHeld(0); number != 0; number = e.NextHeld(number) {
		counts.add(f.terms.typesOf(number), 1)
	}
	for number := range e.Bookings() {
		counts.recount(e, number+1)
	}
	return counts
}

// totals returns a copy of the counts. c may be nil.
func (c *issued) totals() []uint32 {
	if c == nil {
		return nil
	}
	return slices.Clone(c.total)
}

// add adds tickets (sign 1), or takes them away (sign -1). It reports whether any is of a limited type.
func (c *issued) add(types []TicketType, sign int32) (limited bool) {
	for _, t := range types {
		if i := c.limits.Index(t.Name); i >= 0 {
			c.total[i] += uint32(sign) * t.Count
			limited = true
		}
	}
	return limited
}

// recount replaces what a booking has added by what it has now. It is idempotent, so no ticket is returned twice.
func (c *issued) recount(e *inventory.Event, booking uint32) {
	c.add(c.byBooking[booking], -1)
	if types := c.ofBooking(e, booking); c.add(types, 1) {
		c.byBooking[booking] = types
	} else {
		delete(c.byBooking, booking)
	}
}

// ofBooking returns the tickets of a booking that count against the caps. A booking's tickets are stored individually only from
// their first change on; until then their Revision is 0.
//
// The old commands in positional.go cancel seats without saying which ticket types they had, which only the engine knows. Tickets
// cancelled that way therefore go on counting until the booking's next change.
func (c *issued) ofBooking(e *inventory.Event, booking uint32) []TicketType {
	b := e.Booking(booking)
	paid := c.file.paid.of(booking)
	isStored := paid.Tickets.Revision != 0
	switch {
	case b.State != inventory.BookingBooked:
		return nil
	case !isStored && b.Bundle != 0 && len(e.BookingSeats(booking)) == 0:
		return nil // a booking over several events (a bundle) has lost all its seats in this event
	case !isStored && !paid.Listed: // Listed means that the older list, paid.Places, is in use
		return c.file.terms.typesOf(b.Hold) // an unchanged booking has the tickets that its hold was made with
	}

	// Otherwise count the stored tickets. A move is an exchange that waits for its payment. If the booking has a move that still
	// applies to its tickets, each type counts with the larger of its numbers before and after the exchange.
	types := paid.Tickets.List.types()
	moves := &c.office.moves // the exchanges that need a payment
	move := moves.get(moves.open[bookingRef{e.No(), booking}])
	if move != nil && move.Revision == paid.Tickets.Revision && paid.Tickets.List.Accepts(move.Changes) { // a snapshot may be corrupt
		for _, t := range paid.Tickets.List.Exchange(move.Changes, 1).types() {
			types = withTickets(types, t.Name, t.Count-min(countOf(types, t.Name), t.Count))
		}
	}

	// Add the places that are stored in the older form, and the tickets that are up for resale.
	for _, p := range paid.Places {
		types = withTickets(types, p.Type, 1)
	}
	for _, n := range c.file.resale.byBooking[booking] {
		if r := c.file.resale.get(n); r.Status == ResaleOpen {
			types = withTickets(types, r.Type, 1)
		}
	}
	return types
}

// check verifies the counts. c may be nil.
func (c *issued) check() error {
	if c == nil {
		return nil
	}
	if want := c.office.countIssued(c.file).totals(); !slices.Equal(c.total, want) {
		return fmt.Errorf("its limited ticket types are counted as %v, but have %v tickets", c.total, want)
	}
	return nil
}

// addTerms stores the terms of a new hold, and counts its tickets if the hold is still held. A payment that succeeds after its hold
// has ended gets a new hold that is booked at once, and the tickets of that hold are counted with the booking.
func (o *Office) addTerms(f *file, r termsRecord) {
	f.terms.add(o.gen, r)
	if f.issued != nil && len(r.Types) > 0 {
		if state, _, _ := o.seats.Event(f.event).HoldState(r.Hold); state == inventory.HoldHeld {
			f.issued.add(r.Types, 1)
		}
	}
}

// HoldEnded is called when a hold is booked, released or has expired. It takes the hold out of the counts of ticket types and
// vouchers. It implements shard.Office.
func (o *Office) HoldEnded(event, hold uint32) {
	if f := o.counting(event); f != nil {
		f.issued.add(f.terms.typesOf(hold), -1)
	}
	o.recountHoldsUse(event, hold) // last, because it may load the file, whose counts then lack the hold already
	o.noteEndedRenewal(event, hold)
}

// BookingChanged is called when a booking is made or cancelled, and recounts the booking's tickets. It implements shard.Office.
func (o *Office) BookingChanged(event, booking uint32) {
	if f := o.counting(event); f != nil {
		f.recount(booking)
	}
}

// counting is called after a change to an event, and returns the event's file if the caller must update its ticket counts. It
// returns nil if the event has no limited types. It also returns nil for an archived file: counting reloads that file, which counts
// all tickets anew.
func (o *Office) counting(event uint32) *file {
	switch s := o.slot(event); {
	case s.file != nil && s.file.issued != nil:
		return s.file
	case s.archived != nil && s.archived.issued != nil:
		o.write(event) // reloads the file, which counts from scratch and so includes the change
	}
	return nil
}

// recount must be called when the tickets of a booking have changed.
func (f *file) recount(booking uint32) {
	f.recountUsesOf(booking)
	if c := f.issued; c != nil {
		c.recount(c.office.seats.Event(f.event), booking)
	}
}

// types counts the valid tickets by type.
func (l TicketList) types() (types []TicketType) {
	for i := range l {
		if !l[i].Ended {
			types = withTickets(types, l[i].Type, 1)
		}
	}
	return types
}

// withTickets adds n tickets to a list that has each type once.
func withTickets(types []TicketType, name string, n uint32) []TicketType {
	if i := slices.IndexFunc(types, func(t TicketType) bool { return t.Name == name }); i >= 0 {
		types[i].Count += n
		return types
	}
	return append(types, TicketType{Name: name, Count: n})
}

// countOf returns how many tickets in the list are of the named type.
func countOf(types []TicketType, name string) (n uint32) {
	for i := range types {
		if types[i].Name == name {
			n += types[i].Count
		}
	}
	return n
}
