package boxoffice

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// This file stores the tickets of bookings, and what was paid for them. A sale stores nothing here, because its tickets follow from
// its seats and from its hold's terms (the ticket types and the voucher). The tickets are "listed", that is stored one by one, when
// they first change. Imports and the old commands of positional.go store a simpler list instead, of the price of each Place.
//
// The same record lists a booking's extra payments: the hidden booking records that hold the money paid for its exchanges.

// Tickets are the listed tickets of a booking.
type Tickets struct {
	Revision uint32 // grows with each change; 0 while the tickets are not listed
	SoldAs   uint32 // the hold whose terms they were sold on
	List     TicketList
}

func (t *Tickets) list(f *fields.Fields) {
	f.U32(&t.Revision)
	f.U32(&t.SoldAs)
	t.List.Fields(f)
}

// next returns the revision that follows t.
func (t Tickets) next(list TicketList) Tickets { return Tickets{t.Revision + 1, t.SoldAs, list} }

// Tickets returns the listed tickets of a booking. Callers must not change them. Read-only.
func (o *Office) Tickets(event, booking uint32) Tickets {
	return o.read(event).paid.of(booking).Tickets
}

// Reissues returns how often tickets of a booking record were given new codes to revoke their old codes. The links that are mailed
// to the buyer depend on this count. Reissues from before the cluster version shard.EndedLinksVersion do not count, because the
// links that were mailed after them must go on working. Read-only.
func (o *Office) Reissues(event, booking uint32) uint32 {
	return o.read(event).paid.of(booking).Reissues
}

func (o *Office) countReissue(event, booking uint32) {
	if o.seats.Version() < shard.EndedLinksVersion {
		return
	}
	paid := &o.write(event).paid
	r := paid.of(booking)
	r.Reissues++
	paid.store(o.gen, r)
}

// SoldAs returns the hold whose terms a booking was sold on. It may scan all terms of the event. Read-only.
func (o *Office) SoldAs(event, booking uint32) uint32 {
	f := o.read(event)
	b := o.seats.Event(event).Booking(booking)
	switch r := f.paid.of(booking); {
	case r.Tickets.Revision != 0:
		return r.Tickets.SoldAs
	case r.Listed && b.Money != inventory.MoneyElsewhere: // a command of positional.go may have given it another hold
		for _, terms := range f.terms.all() {
			if terms.Booking == booking {
				return terms.Hold
			}
		}
	}
	return b.Hold
}

// maxPaidChanges is the number of extra payments at which a booking can begin no further one. A ledger forgets no payment, and each refund
// reads all of them while the group is locked.
const maxPaidChanges = 10_000

// maxExtraPayments limits stored lists of a booking's payments. It is far higher, because payments that had failed can still arrive.
const maxExtraPayments = 1 << 20

// Place is what was paid for one place of a booking whose tickets are not listed yet. A place is named by a code: a seat's number,
// or a standing area packed with the place's ordinal. A booking's list of seats has only one code for each area, packed with a
// quantity.
type Place struct {
	Seat   uint32 // code of the seat, or of a place in an area (inventory.AreaCode with its ordinal, from 1, as quantity)
	Type   string // the ticket type; empty if there is none
	Amount int64  // minor units
	Off    int64  // the discount on the place's usual price, for example by a voucher; an exchange keeps it
}

func (p *Place) list(f *fields.Fields) {
	f.U32(&p.Seat)
	f.I64(&p.Amount)
	f.Text(&p.Type, MaxTypeName)
	f.I64(&p.Off)
}

func listPlaces(f *fields.Fields, list *[]Place) {
	fields.List(f, list, seating.MaxSeatsPerHold, func(f *fields.Fields, p *Place) { p.list(f) })
}

// merged converts single places to a booking's list of seats: sorted, and with one code for each area, whose low bits count its
// places. The input has the form that TicketPlace returns, in which every standing place is its area's code with the quantity 1.
// merged reuses the memory of places.
func merged(places []uint32) []uint32 {
	slices.Sort(places)
	codes := places[:0]
	for _, p := range places {
		if last := len(codes) - 1; last >= 0 && inArea(p) && TicketPlace(codes[last]) == p {
			codes[last]++
		} else {
			codes = append(codes, p)
		}
	}
	return codes
}

func inArea(code uint32) bool {
	_, _, is := inventory.SplitCode(code)
	return is
}

// paidRecord is what the office keeps about the tickets and the money of a booking.
type paidRecord struct {
	Booking  uint32
	Listed   bool     // the prices are in Places, the older form. Despite the name, it is false once Tickets is in use
	Places   []Place  // ascending; places that were cancelled since are still in it
	Payments []uint32 // the booking records of the extra payments, the oldest first
	Tickets  Tickets  // replaces Places, once the tickets are listed
	Unspent  []uint32 // the Payments that have no seats, and whose exchange was not made
	Reissues uint32   // how often some of its tickets were reissued, since shard.EndedLinksVersion

	// A booking over several events, or "nights", has a record in each. These fields follow tickets through exchanges for other
	// nights: see origins.go.
	Origins  []Origin // of the tickets that have arrived
	Departed []uint32 // the indexes of the tickets that have left
	Away     uint32   // how many tickets that this night sold with a voucher were exchanged, and are still valid or for resale

	// These fields are set for a night that was added to a stay, a booking of consecutive nights.
	OnPasses []uint32 // for each of the booking's passes (one code for all nights): 1 + the index of its ticket here, or 0
	Granted  uint32   // how many added tickets have used this night's voucher
}

// Fields encodes or decodes the record, depending on the direction of f.
func (r *paidRecord) Fields(f *fields.Fields) {
	f.U32(&r.Booking)
	f.Bool(&r.Listed)
	listPlaces(f, &r.Places)
	f.U32s(&r.Payments, maxExtraPayments)
	r.Tickets.list(f)
	f.U32s(&r.Unspent, maxExtraPayments)
	f.U32(&r.Reissues)
	listOrigins(f, &r.Origins)
	f.U32s(&r.Departed, MaxTickets)
	f.U32(&r.Away)
	f.U32s(&r.OnPasses, seating.MaxSeatsPerHold)
	f.U32(&r.Granted)
}

func (r *paidRecord) keptUntil() int64 { return never }

// paid stores the paidRecords of an event's bookings in a ledger: a table of numbered records in copy-on-write pages, whose current
// generation the methods take as gen.
type paid struct {
	ledger[paidRecord]
	byBooking map[uint32]uint32 // record numbers
	byPayment map[uint32]uint32 // the booking that an extra payment is for
}

// init creates the table. changed is called for each record that is stored or read from a snapshot.
func (m *paid) init(changed func(booking uint32)) {
	m.ledger = newLedger(framePaid, func(n uint32, r *paidRecord) {
		if m.byBooking == nil {
			m.byBooking = make(map[uint32]uint32)
			m.byPayment = make(map[uint32]uint32)
		}
		m.byBooking[r.Booking] = n
		for _, extra := range r.Payments {
			m.byPayment[extra] = r.Booking
		}
		changed(r.Booking)
	}, nil)
}

// of returns a copy of a booking's record, or an empty record for that booking if it has none.
func (m *paid) of(booking uint32) paidRecord {
	if r := m.get(m.byBooking[booking]); r != nil {
		return *r
	}
	return paidRecord{Booking: booking}
}

func (m *paid) store(gen uint64, r paidRecord) {
	if n := m.byBooking[r.Booking]; n != 0 {
		m.put(gen, n, r)
		return
	}
	m.add(gen, r)
}

func (m *paid) setPlaces(gen uint64, booking uint32, places []Place) {
	r := m.of(booking)
	r.Listed = true
	r.Places = places
	m.store(gen, r)
}

func (m *paid) setTickets(gen uint64, booking uint32, t Tickets) {
	r := m.of(booking)
	r.Listed = false
	r.Places = nil
	r.Tickets = t
	m.store(gen, r)
}

// addPayment adds an extra payment to a booking, once. A payment without seats counts as unspent until spend is called.
func (m *paid) addPayment(gen uint64, booking, extra uint32, seatless bool) {
	r := m.of(booking)
	if slices.Contains(r.Payments, extra) {
		return
	}
	r.Payments = append(slices.Clip(r.Payments), extra)
	if seatless {
		r.Unspent = append(slices.Clip(r.Unspent), extra)
	}
	m.store(gen, r)
}

// spend notes that the exchange which an extra payment paid for has been made.
func (m *paid) spend(gen uint64, booking, extra uint32) {
	r := m.of(booking)
	r.Unspent = without(slices.Clone(r.Unspent), extra)
	m.store(gen, r)
}

// Places returns a new list of what was paid for each place of a booking, as an import or a command of positional.go has stored it.
// ok is false if the prices follow from the terms of the booking's hold, or if its tickets are listed. Read-only.
func (o *Office) Places(event, booking uint32) (places []Place, ok bool) {
	r := o.read(event).paid.of(booking)
	if !r.Listed {
		return nil, false
	}
	seats := o.seats.Event(event).BookingSeats(booking)
	return slices.DeleteFunc(slices.Clone(r.Places), func(p Place) bool { return !hasPlace(seats, p.Seat) }), true
}

// hasPlace reports whether a booking's seats include a place: a seat, or the nth place in an area.
func hasPlace(seats []uint32, code uint32) bool {
	i, found := slices.BinarySearch(seats, code)
	if found {
		return true
	}
	if _, ordinal, inArea := inventory.SplitCode(code); !inArea || ordinal == 0 {
		return false
	}

	// The booking's one code for an area holds its number of places, and an area's codes sort by that number. So the booking has more
	// than n places in the area if the next higher code in its list is of the same area.
	return i < len(seats) && TicketPlace(seats[i]) == TicketPlace(code)
}

// extras returns the table that lists an event's extra payments. It does not read the archive if the event has none.
func (o *Office) extras(event uint32) *paid {
	if a := o.slot(event).archived; a != nil && !a.hasExtras {
		return &noFile.paid
	}
	return &o.read(event).paid
}

// PaidFor returns the booking that a record is an extra payment for, or 0 if the record is not an extra payment. It implements
// shard.Office.
func (o *Office) PaidFor(event, record uint32) uint32 { return o.extras(event).byPayment[record] }

// PaymentsOf returns the extra payments of a booking, the oldest first. It implements shard.Office.
func (o *Office) PaymentsOf(event, booking uint32) []uint32 {
	return o.extras(event).of(booking).Payments
}

// IsUnspent reports whether an extra payment without seats is for an exchange that was not made, or not yet. It implements
// shard.Office.
func (o *Office) IsUnspent(event, booking, extra uint32) bool {
	return slices.Contains(o.extras(event).of(booking).Unspent, extra)
}

func (m *paid) check(e *inventory.Event) error {
	for n, r := range m.all() {
		if !hasBooking(e, r.Booking) || m.byBooking[r.Booking] != n {
			return fmt.Errorf("record %d of what was paid is of booking %d", n, r.Booking)
		}
		for _, extra := range r.Payments {
			if !hasBooking(e, extra) || m.byPayment[extra] != r.Booking {
				return fmt.Errorf("booking %d has the extra payment %d, which is for booking %d", r.Booking, extra, m.byPayment[extra])
			}
		}
		if _, all := inventory.Without(SeatsOf(r.Places), e.BookingSeats(r.Booking)); r.Listed && !all {
			return fmt.Errorf("booking %d has the seats %v, and has paid for %v", r.Booking, e.BookingSeats(r.Booking), r.Places)
		}
		if err := r.Tickets.List.Check(); err != nil {
			return fmt.Errorf("booking %d: %w", r.Booking, err)
		}
		if err := checkOrigins(r.Origins, 0, len(r.Tickets.List), shard.MaxItems); err != nil {
			return fmt.Errorf("booking %d: %w", r.Booking, err)
		}
		if len(r.OnPasses) > 0 && int(slices.Max(r.OnPasses)) > len(r.Tickets.List) {
			return fmt.Errorf("the passes of booking %d stand for the tickets %v of %d", r.Booking, r.OnPasses, len(r.Tickets.List))
		}
		if seats := r.Tickets.List.Seats(); r.Tickets.Revision != 0 && !slices.Equal(seats, e.BookingSeats(r.Booking)) {
			return fmt.Errorf("booking %d has the seats %v, and tickets for %v", r.Booking, e.BookingSeats(r.Booking), seats)
		}
	}
	return nil
}
