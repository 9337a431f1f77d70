package inventory

import (
	"iter"

	"github.com/usherhq/usher/shard/network"
)

// One person can pose as many guests, so the guests of a network share a limit. A hold counts towards it until the hold is booked
// or ends.

// RefuseNetwork returns network.ErrPlaces if a guest's claim would take the guest's network over its share. more is the number of
// seats and places claimed, and terms.Mark identifies the network. The caller must have ended expired holds first. Read-only.
func (e *Event) RefuseNetwork(terms *Terms, more uint32) error {
	held := e.networkSeats[uint64(terms.Mark.Network())]

	// The share does not apply if nobody else in the network holds anything, so that it never excludes one large party.
	if held == 0 || held <= e.buyerSeats[e.holderID(terms.Holder)] {
		return nil
	}

	if held+more > e.NetworkShare().For(terms.Mark) {
		return network.ErrPlaces
	}
	return nil
}

// HeldByNetwork returns how many seats and places the guests of a network hold. Read-only.
func (e *Event) HeldByNetwork(id network.ID) uint32 { return e.networkSeats[uint64(id)] }

// NetworkShare returns how many seats and places the guests of one network may hold.
func (e *Event) NetworkShare() network.Share {
	return e.limits.Guests.Share(e.totalPlaces(), leastPlaces)
}

// totalPlaces returns the event's capacity. Deliveries add up without end, so an area that they have enlarged counts without what
// it has sold.
func (e *Event) totalPlaces() uint32 {
	capacity := e.SeatsInChart()
	for i := range e.areas {
		a := &e.areas[i]
		capacity += a.capacity
		if a.added > 0 {
			capacity -= a.booked
		}
	}
	return capacity
}

// leastPlaces is the smallest share. Anonymous guests get half of it, which is enough for the largest request in a waiting room.
const leastPlaces = 30

// MarkHold sets the mark of hold n, which the current command has granted without a mark. It does nothing if the mark is 0.
func (e *Event) MarkHold(n uint32, mark network.Mark) {
	if mark == 0 {
		return
	}

	page, slot := e.ownHold(n)
	e.sum -= page.sum(slot, n)
	page.putMark(slot, mark)
	e.sum += page.sum(slot, n)
	countForNetwork(&e.networkSeats, page, slot, countUp)
}

// SeatsByNetwork iterates over the networks that hold something, in no order, with the number of their seats and places. Read-only.
func (e *Event) SeatsByNetwork() iter.Seq2[network.ID, uint32] {
	return func(yield func(network.ID, uint32) bool) {
		for id, held := range e.networkSeats {
			if !yield(network.ID(id), held) {
				return
			}
		}
	}
}

func countForNetwork(to *tally, page *holdPage, slot uint32, sign int) {
	if id := page.mark(slot).Network(); id != 0 {
		to.add(uint64(id), sign*int(countPeople(page.seatsOf(slot))))
	}
}

func (e *Event) countNetworkSeats() (held tally) {
	for _, page := range e.holdPages() {
		for slot := uint32(0); page.marks != nil && slot < page.used; slot++ {
			if page.state[slot] == HoldHeld {
				countForNetwork(&held, page, slot, countUp)
			}
		}
	}
	return held
}
