package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Known returns the first record of the booking that was imported with b's Order.Reference, and begins in one of b's events. first is
// the first of these. Booking is 0 if there is none. Read-only.
func (o *Office) Known(first uint32, b *ImportedBooking) OrderAt {
	for _, part := range b.Parts(first) {
		if booking := o.read(part.Event).orders.imported(b.Order.Reference); booking != 0 {
			return OrderAt{part.Event, booking}
		}
	}
	return OrderAt{}
}

// CompareImport returns ImportOther if a booking is unchanged since its import, and has other events or seats than b, and
// otherwise ImportKnown. Read-only.
func (o *Office) CompareImport(known OrderAt, first uint32, b *ImportedBooking) uint64 {
	records := o.seats.BundleOf(known.Event, known.Booking).Parts
	if len(records) == 0 {
		records = []shard.Part{{Event: known.Event, Booking: known.Booking}}
	}
	hasChanged := func(r shard.Part) bool {
		return o.seats.Event(r.Event).Booking(r.Booking).Kind != inventory.ChangeImported
	}
	isSame := func(r shard.Part, part shard.ImportPart) bool {
		return r.Event == part.Event && slices.Equal(o.seats.Event(r.Event).BookingSeats(r.Booking), part.Seats)
	}
	if slices.ContainsFunc(records, hasChanged) || slices.EqualFunc(records, b.Parts(first), isSame) {
		return ImportKnown
	}
	return ImportOther
}

// ImportedBefore returns the first records of the imported bookings that have an event but begin in another, by their orders'
// references. Known does not find them. It visits all of the event's bookings. Read-only.
func (o *Office) ImportedBefore(event uint32) map[string]OrderAt {
	if o.seats.Bundles() == 0 {
		return nil
	}
	found := make(map[string]OrderAt)
	e := o.seats.Event(event)
	for n := uint32(1); n <= e.Bookings(); n++ {
		if b := e.Booking(n); b.Bundle == 0 || b.Money != inventory.MoneyElsewhere {
			continue
		}
		if first := o.seats.NightOf(event, n); first.Event != event {
			found[o.Order(first.Event, first.Booking).Reference] = OrderAt{first.Event, first.Booking}
		}
	}
	return found
}

// imported returns the booking imported with this reference, or 0. The search index holds hashes of normalized texts, so its
// candidates are compared exactly.
func (s *orders) imported(reference string) uint32 {
	needs := []anyOf{{newWord(ofReference, joined(reference))}}
	inMemory := s.words.rarest(needs)
	for after := uint32(0); after < s.lastImported; {
		booking, mayMatch := s.words.next(needs, inMemory, after)
		if booking == 0 {
			break
		}
		after = booking
		if !mayMatch {
			continue
		}
		if r := s.of(booking); r.Imported && r.Order.Reference == reference {
			return booking
		}
	}
	return 0
}
