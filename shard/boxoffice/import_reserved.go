package boxoffice

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// The bookings of an imported order may be in several groups, so they are made by a two-phase commit:
//
//  1. ImportBookings reserves each booking in its group, for an ImportAttempt. The group stores the booking, and holds its seats
//     without an expiry.
//  2. The first SettleImport in the attempt's home group decides which orders are imported.
//  3. A SettleImport with that decision books or releases the reservations of each other group.
//
// If the node that runs these steps fails, the leader of a group with reservations takes the last two, and proposes to import
// nothing. A bundle's Decide cannot serve, because it makes all its holds one booking.

// ImportSettleVersion is the cluster version with ImportAttempt and SettleImport.
const ImportSettleVersion = 20

// ImportAttempt identifies one attempt to import some orders, in all groups.
type ImportAttempt struct {
	ID   uint64 // random, and never 0
	Home uint32 // the group that decides
}

// ImportDecision says which orders of an attempt are imported. The zero value imports none.
type ImportDecision struct {
	Commit  bool
	Refused []uint32 // with Commit: the ImportedBooking.OrderNo of the orders that are left out
}

// Imports reports whether an order is imported.
func (d *ImportDecision) Imports(orderNo uint32) bool {
	return d.Commit && !slices.Contains(d.Refused, orderNo)
}

// SettleImport stores the decision about an attempt, unless the group has one. It then books or releases some of the attempt's
// reservations, as the stored decision says. It is idempotent.
type SettleImport struct {
	Attempt uint64
	ImportDecision
}

const (
	// maxRefusedOrders is more than one call can import.
	maxRefusedOrders = 4096
	// holdsSettledAtOnce bounds how long claims wait for a SettleImport.
	holdsSettledAtOnce = 2 * MaxImport
)

var opSettleImport = opcode.Define[SettleImport](opcode.Op{Number: 24, Since: ImportSettleVersion, Office: true})

func (*SettleImport) Op() *opcode.Op { return opSettleImport }

// Work implements [opcode.Costly].
func (*SettleImport) Work() int { return 8 * holdsSettledAtOnce }

// Fields implements [fields.Value].
func (c *SettleImport) Fields(f *fields.Fields) {
	f.U64(&c.Attempt)
	f.Bool(&c.Commit)
	f.U32s(&c.Refused, maxRefusedOrders)
}

// A decision is kept forever, like the bookings: a group that has been halted for any time must still get it.
func (*SettleImport) keptUntil() int64 { return never }

func (c *SettleImport) apply(o *Office, now int64, _ *shard.Result) {
	decision, isDecided := o.ImportDecision(c.Attempt)
	if !isDecided {
		decision = c.ImportDecision
		o.imports.decisions.add(o.gen, *c)
	}

	for holds := 0; holds < holdsSettledAtOnce && o.HasReserved(c.Attempt); {
		r := o.imports.take(o.gen, o.imports.byAttempt[c.Attempt][0])
		booking := r.booking()
		holds += 1 + len(booking.Later)
		if decision.Imports(booking.OrderNo) {
			o.seats.KeepReserved(now, r.Event, r.Hold)
			o.bookImport(now, r.Event, r.Hold, booking)
		} else {
			o.seats.DropReserved(now, r.Event, r.Hold)
		}
	}
}

// reserveImport stores a booking whose seats ReserveImport has held.
func (o *Office) reserveImport(now int64, attempt ImportAttempt, first, hold uint32, b ImportedBooking) {
	b.Holder = bytes.Clone(b.Holder)
	b.Sale.Payment = bytes.Clone(b.Sale.Payment)
	b.Seen = nil
	alone := ImportBookings{Event: first, Items: []ImportedBooking{b}, Attempt: attempt}
	o.imports.reserved.add(o.gen, reservedImport{At: now, Hold: hold, ImportBookings: alone})
}

// reservationOf returns the reservation that has b's Order.Reference in one of b's events, or nil.
func (o *Office) reservationOf(first uint32, b *ImportedBooking) *reservedImport {
	if len(o.imports.byOrder) == 0 {
		return nil
	}
	for _, part := range b.Parts(first) {
		if n := o.imports.byOrder[orderInEvent{part.Event, b.Order.Reference}]; n != 0 {
			return o.imports.reserved.get(n)
		}
	}
	return nil
}

// ReservedBy returns the attempt that has reserved b's Order.Reference in one of b's events. first is the first of these. Read-only.
func (o *Office) ReservedBy(first uint32, b *ImportedBooking) (_ ImportAttempt, found bool) {
	if r := o.reservationOf(first, b); r != nil {
		return r.Attempt, true
	}
	return ImportAttempt{}, false
}

// HasReserved reports whether the group has a reservation of an attempt. Read-only.
func (o *Office) HasReserved(attempt uint64) bool { return len(o.imports.byAttempt[attempt]) > 0 }

// ImportDecision returns the decision about an attempt, if the group has stored it. Read-only.
func (o *Office) ImportDecision(attempt uint64) (_ ImportDecision, found bool) {
	if r := o.imports.decisions.get(o.imports.decisionOf[attempt]); r != nil {
		return r.ImportDecision, true
	}
	return ImportDecision{}, false
}

// OpenImport is an attempt that has reservations in a group.
type OpenImport struct {
	ImportAttempt
	First, Last int64 // when the oldest and the newest of them were made, unix ms
}

// OpenImports returns the attempts that have reservations in the group, by their IDs. Read-only.
func (o *Office) OpenImports() (open []OpenImport) {
	for _, id := range slices.Sorted(maps.Keys(o.imports.byAttempt)) {
		numbers := o.imports.byAttempt[id]
		oldest := o.imports.reserved.get(numbers[0])
		newest := o.imports.reserved.get(numbers[len(numbers)-1])
		open = append(open, OpenImport{ImportAttempt: oldest.Attempt, First: oldest.At, Last: newest.At})
	}
	return open
}

// reservedImport is a booking that waits for its attempt's decision. It has personal data, so it is zeroed once it is settled.
type reservedImport struct {
	At   int64  // unix ms
	Hold uint32 // in Event
	// ImportBookings has one item.
	ImportBookings
}

func (r *reservedImport) Fields(f *fields.Fields) {
	f.I64(&r.At)
	f.U32(&r.Hold)
	r.ImportBookings.Fields(f)
}

func (r *reservedImport) isSettled() bool { return len(r.Items) == 0 }

func (r *reservedImport) booking() *ImportedBooking { return &r.Items[0] }

func (r *reservedImport) keptUntil() int64 {
	if r.isSettled() {
		return 0
	}
	return never
}

func (r *reservedImport) orders() (all []orderInEvent) {
	for _, part := range r.booking().Parts(r.Event) {
		all = append(all, orderInEvent{part.Event, r.booking().Order.Reference})
	}
	return all
}

type orderInEvent struct {
	event     uint32
	reference string
}

// imports holds the reservations and the decisions of a group. Its maps are derived from the ledgers.
type imports struct {
	reserved  ledger[reservedImport]
	byAttempt map[uint64][]uint32 // ascending
	byOrder   map[orderInEvent]uint32

	decisions  ledger[SettleImport]
	decisionOf map[uint64]uint32
}

func (s *imports) init() {
	s.byAttempt = make(map[uint64][]uint32)
	s.byOrder = make(map[orderInEvent]uint32)
	s.reserved = newLedger(frameReservedImports, s.index, nil)

	s.decisionOf = make(map[uint64]uint32)
	s.decisions = newLedger(frameImportDecisions, func(n uint32, r *SettleImport) { s.decisionOf[r.Attempt] = n }, nil)
}

func (s *imports) isEmpty() bool { return s.reserved.last() == 0 && s.decisions.last() == 0 }

func (s *imports) index(n uint32, r *reservedImport) {
	if r.isSettled() {
		return
	}
	addTo(s.byAttempt, r.Attempt.ID, n)
	for _, order := range r.orders() {
		s.byOrder[order] = n
	}
}

// take removes reservation n, and returns it.
func (s *imports) take(gen uint64, n uint32) reservedImport {
	r := *s.reserved.get(n)
	s.reserved.put(gen, n, reservedImport{})
	removeFrom(s.byAttempt, r.Attempt.ID, n)
	for _, order := range r.orders() {
		delete(s.byOrder, order)
	}
	return r
}

// checkImports verifies that each reservation has its seats, and that they cannot expire.
func (o *Office) checkImports() error {
	for n, r := range o.imports.reserved.all() {
		if r.isSettled() {
			continue
		}
		e := o.seats.Live(r.Event)
		if e == nil {
			return fmt.Errorf("reserved import %d is of the unknown event %d", n, r.Event)
		}
		if h, ok := e.Hold(r.Hold); !ok || h.State() != inventory.HoldHeld || h.Expires() != never {
			return fmt.Errorf("reserved import %d has lost hold %d of event %d", n, r.Hold, r.Event)
		}
	}
	return nil
}
