package boxoffice

import (
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// A ticket counts against its type's cap while it is held, booked, for resale, or being paid for in an exchange. The counts are
// derived from the records, so a new cap includes earlier sales. They are kept up to date, because a sold-out type rejects claims
// at the full rate of an on-sale.

// Errors of claims with a limited ticket type. Outcome.Number is the type's index in the event's inventory.TypeLimits.
var (
	// ErrTypeNotOnSale means that the log's time is outside of the type's dates.
	ErrTypeNotOnSale = errors.New("usher: the ticket type is not on sale")
	// ErrTypeSoldOut means that too few tickets of the type are left. Outcome.Count says how many more can be had.
	ErrTypeSoldOut = errors.New("usher: too few tickets of the type are left")
)

const (
	checkDates  = true
	ignoreDates = false
)

// refuseTypes checks the tickets that wanted has beyond owned against their types' limits. Read-only.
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
		case limit.Tickets > 0:
			if left := limit.Tickets - min(o.TicketsIssued(event)[i], limit.Tickets); gained > int(left) {
				out.Number = uint32(i)
				out.Count = left
				return ErrTypeSoldOut
			}
		}
	}
	return nil
}

// TypesAreGone reports whether too few tickets are left of an ended hold's types to book a late payment. The dates of sale do not
// count, because the hold was made within them. It implements shard.Office.
func (o *Office) TypesAreGone(event, hold uint32) bool {
	return o.refuseTypes(0, event, o.read(event).terms.typesOf(hold), nil, ignoreDates, new(inventory.Outcome)) != nil
}

// availableTypes cuts the wanted tickets down to what their types' dates and caps allow now. If a ticket rule needs a type that
// is short, such as an adult's with a child's, it returns none, because the state machine cannot check whether the rest would
// satisfy the rule.
func (o *Office) availableTypes(now int64, event uint32, wanted []TicketType) (types []TicketType) {
	for _, t := range wanted {
		var out inventory.Outcome
		if o.refuseTypes(now, event, append(types, t), nil, checkDates, &out) != nil {
			if o.seats.Event(event).TypeLimits()[out.Number].Needed {
				return nil
			}
			t.Count = out.Count - countOf(types, t.Name)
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

func (o *Office) setLimits(e *inventory.Event, l inventory.HoldLimits) {
	before := e.TypeLimits()

	// The offer rules keep the former names of categories, so that a buyer's request follows a renamed category.
	l.Offers = l.Offers.After(e.HoldLimits().Offers, nil)
	e.SetHoldLimits(l)
	if !slices.EqualFunc(before, e.TypeLimits(), func(a, b inventory.TypeLimit) bool { return a.Name == b.Name }) {
		f := o.write(e.No())
		f.issued = o.countIssued(f)
	}
}

type issued struct {
	office    *Office
	file      *file
	limits    inventory.TypeLimits // only the names are kept current; the caps and dates may be outdated
	total     []uint32             // by index in limits
	byBooking map[uint32][]TicketType
}

// countIssued returns nil if no type is limited. Read-only.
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

// add reports whether any of the tickets is of a limited type. sign is 1 or -1.
func (c *issued) add(types []TicketType, sign int32) (limited bool) {
	for _, t := range types {
		if i := c.limits.Index(t.Name); i >= 0 {
			c.total[i] += uint32(sign) * t.Count
			limited = true
		}
	}
	return limited
}

// recount is idempotent, so no ticket is returned twice.
func (c *issued) recount(e *inventory.Event, booking uint32) {
	c.add(c.byBooking[booking], -1)
	if types := c.ofBooking(e, booking); c.add(types, 1) {
		c.byBooking[booking] = types
	} else {
		delete(c.byBooking, booking)
	}
}

// ofBooking returns the tickets of a booking that count against the caps. The old commands in positional.go cancel seats without
// naming their ticket types, so those tickets go on counting until the booking's next change.
func (c *issued) ofBooking(e *inventory.Event, booking uint32) []TicketType {
	b := e.Booking(booking)
	paid := c.file.paid.of(booking)
	isStored := paid.Tickets.Revision != 0
	switch {
	case b.State != inventory.BookingBooked:
		return nil
	case !isStored && b.Bundle != 0 && len(e.BookingSeats(booking)) == 0:
		return nil // a bundle has lost all its seats in this event
	case !isStored && !paid.Listed: // with Listed, the older paid.Places is in use
		return c.file.terms.typesOf(b.Hold)
	}

	// While an exchange waits for its payment, each type counts with the larger of its numbers before and after.
	types := paid.Tickets.List.types()
	moves := &c.office.moves
	move := moves.get(moves.open[bookingRef{e.No(), booking}])
	if move != nil && move.Revision == paid.Tickets.Revision && paid.Tickets.List.Accepts(move.Changes) { // a snapshot may be corrupt
		for _, t := range paid.Tickets.List.Exchange(move.Changes, 1).types() {
			types = withTickets(types, t.Name, t.Count-min(countOf(types, t.Name), t.Count))
		}
	}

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

func (c *issued) check() error {
	if c == nil {
		return nil
	}
	if want := c.office.countIssued(c.file).totals(); !slices.Equal(c.total, want) {
		return fmt.Errorf("its limited ticket types are counted as %v, but have %v tickets", c.total, want)
	}
	return nil
}

// addTerms stores a new hold's terms, and counts its tickets if it is still held. A late payment's hold is booked at once, and
// counted with the booking.
func (o *Office) addTerms(f *file, r termsRecord) {
	f.terms.add(o.gen, r)
	if f.issued != nil && len(r.Types) > 0 {
		if state, _, _ := o.seats.Event(f.event).HoldState(r.Hold); state == inventory.HoldHeld {
			f.issued.add(r.Types, 1)
		}
	}
}

// HoldEnded takes a booked, released or expired hold out of the counts of ticket types and vouchers. It implements shard.Office.
func (o *Office) HoldEnded(event, hold uint32) {
	if f := o.counting(event); f != nil {
		f.issued.add(f.terms.typesOf(hold), -1)
	}
	o.recountHoldsUse(event, hold) // last, because it may load the file, whose counts then lack the hold already
	o.noteEndedRenewal(event, hold)
}

// BookingChanged recounts the tickets of a booking that was made or cancelled. It implements shard.Office.
func (o *Office) BookingChanged(event, booking uint32) {
	if f := o.counting(event); f != nil {
		f.recount(booking)
	}
}

// counting returns the file whose ticket counts the caller must update after a change, or nil. For an archived file it returns
// nil after reloading the file, which counts all tickets anew.
func (o *Office) counting(event uint32) *file {
	switch s := o.slot(event); {
	case s.file != nil && s.file.issued != nil:
		return s.file
	case s.archived != nil && s.archived.issued != nil:
		o.write(event)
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

func (l TicketList) types() (types []TicketType) {
	for i := range l {
		if !l[i].Ended {
			types = withTickets(types, l[i].Type, 1)
		}
	}
	return types
}

func withTickets(types []TicketType, name string, n uint32) []TicketType {
	if i := slices.IndexFunc(types, func(t TicketType) bool { return t.Name == name }); i >= 0 {
		types[i].Count += n
		return types
	}
	return append(types, TicketType{Name: name, Count: n})
}

func countOf(types []TicketType, name string) (n uint32) {
	for i := range types {
		if types[i].Name == name {
			n += types[i].Count
		}
	}
	return n
}
