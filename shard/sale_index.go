package shard

import "github.com/usherhq/usher/shard/table"

// saleIndex leads from the holds of an event to their bookings, in about five bytes for each hold. Only look-ups fill it.
type saleIndex struct {
	byHold   table.DenseMap
	bookings uint32 // the bookings up to this one are indexed
	// holds is the event's newest hold when the index was begun. A move gives a booking a new hold, which the index misses if it has
	// read that booking before.
	holds uint32
}

// FindSale returns the booking that has a hold, or was sold from it, or else 0. It is for holds that have been forgotten. soldAs returns
// the hold of a booking's sale. FindSale indexes up to budget bookings, and done is false if it must be called again. A look-up.
func (s *State) FindSale(event, hold uint32, budget int, soldAs func(event, booking uint32) uint32) (booking uint32, done bool) {
	e := s.at(event)
	x := s.indexes.sales[event]

	// A forgotten hold is a day old, so the index is begun again at most once a day.
	if x == nil || x.holds < min(hold, e.LastHold()) && x.byHold.Get(uint64(hold)) == 0 {
		x = &saleIndex{holds: e.LastHold()}
		s.indexes.sales[event] = x
	}
	for ; x.bookings < e.Bookings() && x.byHold.Get(uint64(hold)) == 0 && budget > 0; budget-- {
		x.bookings++
		x.byHold.Set(uint64(e.Booking(x.bookings).Hold), x.bookings)
		x.byHold.Set(uint64(soldAs(event, x.bookings)), x.bookings)
	}

	booking = x.byHold.Get(uint64(hold))
	done = booking != 0 || x.bookings == e.Bookings()
	if done && s.Archived(event) { // nothing else would drop the index
		delete(s.indexes.sales, event)
	}
	return booking, done
}
