package shard

import "github.com/usherhq/usher/shard/table"

// saleIndex leads from the holds of an event to their bookings, in about five bytes for each hold. Only look-ups fill it.
type saleIndex struct {
	byHold      table.DenseMap
	after, last uint32 // the bookings after+1…last are indexed
	// holds is the event's newest hold when the index was begun. A move gives a booking a new hold, which the index misses if it has
	// read that booking before.
	holds uint32
}

// FindSale returns the booking that has a hold, or was sold from it, or else 0. It is for holds that have been forgotten. soldAs returns
// the hold of a booking's sale. FindSale indexes up to budget bookings, and done is false if it must be called again. A look-up.
func (s *State) FindSale(event, hold uint32, budget int, soldAs func(event, booking uint32) uint32) (booking uint32, done bool) {
	e := s.at(event)
	x := s.indexes.sales[event]
	if x == nil {
		x = &saleIndex{after: e.Bookings(), last: e.Bookings(), holds: e.LastHold()}
		s.indexes.sales[event] = x
	}
	isComplete := func() bool { return x.after == 0 && x.last == e.Bookings() }

	// Most retries are recent, so read the new bookings first, and older ones only as far as needed.
	for ; budget > 0 && x.byHold.Get(uint64(hold)) == 0 && !isComplete(); budget-- {
		n := x.after
		if x.last < e.Bookings() {
			x.last++
			n = x.last
		} else {
			x.after--
		}
		x.byHold.Set(uint64(e.Booking(n).Hold), n)
		x.byHold.Set(uint64(soldAs(event, n)), n)
	}
	booking = x.byHold.Get(uint64(hold))
	done = booking != 0 || isComplete()

	// The hold may be that of a move which the index has missed. A forgotten hold is a day old, so this happens at most once a day.
	if done && booking == 0 && x.holds < min(hold, e.LastHold()) {
		delete(s.indexes.sales, event)
		return 0, false
	}
	if done && s.Archived(event) { // nothing else would drop the index
		delete(s.indexes.sales, event)
	}
	return booking, done
}
