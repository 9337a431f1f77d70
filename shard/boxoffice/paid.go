package boxoffice

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// A sale stores no tickets, because they follow from its seats and its hold's terms. They are "listed", that is stored one by
// one, when they first change. Imports and the old commands of positional.go store the price of each Place instead.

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

func (t Tickets) next(list TicketList) Tickets { return Tickets{t.Revision + 1, t.SoldAs, list} }

// Tickets returns the listed tickets of a booking. Callers must not change them. Read-only.
func (o *Office) Tickets(event, booking uint32) Tickets {
	return o.read(event).paid.of(booking).Tickets
}

// Reissues returns how often tickets of a booking record were given new codes to revoke their old ones. Mailed links depend on
// this count, so reissues from before shard.EndedLinksVersion do not count: the links mailed after them must go on working.
// Read-only.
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

// maxPaidChanges limits the extra payments that a booking can begin. None is ever forgotten, and each refund reads all of them
// while the group is locked.
const maxPaidChanges = 10_000

// maxExtraPayments limits the stored lists. It is far higher, because payments that had failed can still arrive.
const maxExtraPayments = 1 << 20

// Place is what was paid for one place of a booking whose tickets are not listed yet.
type Place struct {
	Seat   uint32 // the seat's number, or inventory.AreaCode with the place's ordinal, from 1, as quantity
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

// merged converts results of TicketPlace to a booking's list of seats: sorted, and with one code for each area, whose low bits
// count its places. It reuses the memory of places.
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

// paidRecord holds the tickets and the extra payments of a booking. Snapshots share its slices, so they are clipped or cloned
// before a change.
type paidRecord struct {
	Booking  uint32
	Listed   bool     // the prices are in Places, the older form. Despite the name, it is false once Tickets is in use
	Places   []Place  // ascending; places that were cancelled since are still in it
	Payments []uint32 // the booking records of the extra payments, oldest first
	Tickets  Tickets
	Unspent  []uint32 // the Payments that have no seats, and whose exchange was not made
	Reissues uint32

	// These fields follow tickets through exchanges for other nights: see origins.go.
	Origins  []Origin
	Departed []uint32 // the indexes of the tickets that have left
	Away     uint32   // how many tickets that this night sold with a voucher were exchanged, and are still live

	// These fields are set for a night that was added to a stay.
	OnPasses []uint32 // for each pass: 1 + the index of its ticket here, or 0
	Granted  uint32   // how many added tickets have used this night's voucher

	WrittenOff bool // a WriteOff has taken the record's last places
}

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
	f.Bool(&r.WrittenOff)
}

func (r *paidRecord) keptUntil() int64 { return never }

type paid struct {
	ledger[paidRecord]
	byBooking map[uint32]uint32
	byPayment map[uint32]uint32
}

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

// addPayment is idempotent. A payment without seats is unspent until spend is called.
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

func (m *paid) spend(gen uint64, booking, extra uint32) {
	r := m.of(booking)
	r.Unspent = without(slices.Clone(r.Unspent), extra)
	m.store(gen, r)
}

// Places returns a new list of the prices that an import or a command of positional.go has stored for a booking. ok is false if
// the prices follow from its hold's terms, or its tickets are listed. Read-only.
func (o *Office) Places(event, booking uint32) (places []Place, ok bool) {
	r := o.read(event).paid.of(booking)
	if !r.Listed {
		return nil, false
	}
	seats := o.seats.Event(event).BookingSeats(booking)
	return slices.DeleteFunc(slices.Clone(r.Places), func(p Place) bool { return !hasPlace(seats, p.Seat) }), true
}

func hasPlace(seats []uint32, code uint32) bool {
	i, found := slices.BinarySearch(seats, code)
	if found {
		return true
	}
	if _, ordinal, inArea := inventory.SplitCode(code); !inArea || ordinal == 0 {
		return false
	}

	// An area's codes sort by their number of places, so the booking has more than n if the next higher code is of the same area.
	return i < len(seats) && TicketPlace(seats[i]) == TicketPlace(code)
}

// extras does not read the archive if the event has no extra payments.
func (o *Office) extras(event uint32) *paid {
	if a := o.slot(event).archived; a != nil && !a.hasExtras {
		return &noFile.paid
	}
	return &o.read(event).paid
}

// PaidFor returns the booking that a record is an extra payment for, or 0. It implements shard.Office.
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
