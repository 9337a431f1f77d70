package shard

import (
	"iter"

	"github.com/usherhq/usher/shard/inventory"
)

// Office provides what a sale must know of the box office. It is replicated by the same log as the state, and locked
// with it.
type Office interface {
	// PaidFor returns the booking that a record is an extra payment for, or 0 if the record is not an extra payment.
	PaidFor(event, record uint32) uint32
	// PaymentsOf returns the extra payments of a booking, the oldest first.
	PaymentsOf(event, booking uint32) []uint32
	// IsUnspent reports whether an extra payment is for an exchange that has failed or is still pending. It is asked only about
	// payments whose records hold no seats.
	IsUnspent(event, booking, extra uint32) bool
	// RefusePositional returns an error if the box office stores a booking's tickets individually, so that a list of seats and
	// standing places does not identify them.
	RefusePositional(event, booking uint32) error
	// Resells reports whether a booking has seats for resale that are still unsold.
	Resells(event, booking uint32) bool
	// VoucherIsGone reports whether an ended hold had a voucher that others have used up since.
	VoucherIsGone(event, hold uint32) bool
	// Record adds an entry to an event's journal.
	Record(event uint32, e JournalEntry)
	// Journal returns the entries about a booking record, the oldest first. Callers must not change them.
	Journal(event, payment uint32) iter.Seq[*JournalEntry]

	// RefuseSettings returns an error unless an event's settings have this version.
	RefuseSettings(event, version uint32) error
	// TypesAreGone reports whether too few tickets are left of the ticket types that an ended hold had.
	TypesAreGone(event, hold uint32) bool
	// ConfirmedLate returns the booking that a confirmation has made of an expired hold, or 0.
	ConfirmedLate(event, hold uint32) uint32
	// HoldEnded is called when a hold is booked, released or has expired.
	HoldEnded(event, hold uint32)
	// BookingChanged is called when a booking is made or cancelled.
	BookingChanged(event, booking uint32)

	// KeepKey stores the result in out under an idempotency key, for as long as the event exists.
	KeepKey(event uint32, key *inventory.Key, out *Result)
	// RecallKey writes a result that outlasts the event's idempotency table to out. It returns false if there is none.
	RecallKey(event uint32, key *inventory.Key, out *Result) bool
}

type noOffice struct{}

func (noOffice) IsUnspent(_, _, _ uint32) bool      { return false }
func (noOffice) RefusePositional(_, _ uint32) error { return nil }
func (noOffice) RefuseSettings(_, _ uint32) error   { return nil }
func (noOffice) PaidFor(_, _ uint32) uint32         { return 0 }
func (noOffice) PaymentsOf(_, _ uint32) []uint32    { return nil }
func (noOffice) Resells(_, _ uint32) bool           { return false }
func (noOffice) VoucherIsGone(_, _ uint32) bool     { return false }
func (noOffice) TypesAreGone(_, _ uint32) bool      { return false }
func (noOffice) ConfirmedLate(_, _ uint32) uint32   { return 0 }
func (noOffice) HoldEnded(_, _ uint32)              {}
func (noOffice) BookingChanged(_, _ uint32)         {}
func (noOffice) Record(uint32, JournalEntry)        {}

func (noOffice) KeepKey(uint32, *inventory.Key, *Result)        {}
func (noOffice) RecallKey(uint32, *inventory.Key, *Result) bool { return false }

func (noOffice) Journal(_, _ uint32) iter.Seq[*JournalEntry] {
	return func(func(*JournalEntry) bool) {}
}

// SetOffice connects the box office. From then on the state lists its sales for TakeSales, which must be called after each command.
func (s *State) SetOffice(o Office) {
	s.office = o
	s.watchSales = true
}

func (s *State) holdEnded(event, hold uint32) { s.office.HoldEnded(event, hold) }

// WatchBookings makes the state call amended after each change of a booking's record or of its seats.
func (s *State) WatchBookings(amended func(event, booking uint32)) { s.amended = amended }

func (s *State) bookingAmended(event, booking uint32) {
	if s.amended != nil {
		s.amended(event, booking)
	}
}

// Once runs a command about an event, unless the event already has a result for its idempotency key. do gets the event
// for writing, and writes the result to out. A result without an error is remembered.
func (s *State) Once(now int64, event uint32, key *inventory.Key, out *Result, do func(e *inventory.Event)) {
	if _, ok := s.startCommand(now, event, key, out); !ok {
		return
	}
	e := s.own(event)
	do(e)
	out.Version = e.Version()
	if out.Err == nil {
		s.own(event).Remember(now, key, &out.Outcome)
	}
}

// LastingKeysVersion is the cluster version from which OnceForever keeps keys.
const LastingKeysVersion = 20

// OnceForever is Once for a change that a late retry would repeat, such as the return of two socks. Its key is kept for as long
// as the event exists. Of the result, only Number and Count are.
func (s *State) OnceForever(now int64, event uint32, key *inventory.Key, out *Result, do func(e *inventory.Event)) {
	s.Once(now, event, key, out, func(e *inventory.Event) {
		if s.office.RecallKey(event, key, out) {
			return
		}
		do(e)
		if out.Err == nil {
			s.office.KeepKey(event, key, out)
		}
	})
}

// Own returns an event for writing. The event must exist. A snapshot shares the event, so the pointer must not be used for writing
// after the next snapshot.
func (s *State) Own(event uint32) *inventory.Event { return s.own(event) }

// Sale is a hold that has become a booking.
type Sale struct {
	Event, Hold, Booking uint32
	Instead              uint32 // the expired hold that Confirm has replaced by Hold, or 0
	seller               string // of a sale without a checkout
}

// TakeSales returns the sales since the last call, in order. They are valid until the next sale.
func (s *State) TakeSales() []Sale {
	sales := s.sales
	s.sales = s.sales[:0]
	return sales
}

// SellerOf returns the seller of a sale that TakeSales has just returned. Read-only.
func (s *State) SellerOf(sale Sale) string {
	if r := s.checkouts.Get(s.at(sale.Event).Booking(sale.Booking).Checkout); r != nil {
		return r.seller
	}
	return sale.seller
}

func (s *State) sell(now int64, e *inventory.Event, hold uint32, c *inventory.Sale) uint32 {
	n := e.Sell(now, hold, c)
	s.office.BookingChanged(e.No(), n)
	if s.watchSales {
		s.sales = append(s.sales, Sale{Event: e.No(), Hold: hold, Booking: n})
	}
	return n
}

// WatchFreed makes the state list an event for TakeFreed whenever seats of it come back on sale. TakeFreed must then be
// called after each command.
func (s *State) WatchFreed(event uint32) { s.watchFreed(event) }

// TakeFreed removes and returns one of the events whose seats have come back on sale. It returns false if no such event is left.
func (s *State) TakeFreed() (event uint32, ok bool) {
	last := len(s.freed) - 1
	if last < 0 {
		return 0, false
	}
	event, s.freed = s.freed[last], s.freed[:last]
	return event, true
}
