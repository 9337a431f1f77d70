package inventory

import (
	"iter"

	"github.com/usherhq/usher/shard/network"
)

// The guests of one network may hold only a share of an event's places at a time. A hold keeps the mark of the guest who got it, and
// counts until it is booked or ends.

// leastPlaces is the smallest share. Half of it, which anonymous guests get, is the largest request of a waiting room.
const leastPlaces = 30

// NetworkShare returns how many seats and places the guests of one network may hold.
func (e *Event) NetworkShare() network.Share {
	capacity := e.SeatsInChart()
	for i := range e.areas {
		capacity += e.areas[i].capacity
	}
	return e.limits.Guests.Share(capacity, leastPlaces)
}

// RefuseNetwork returns network.ErrPlaces if the network of t.Mark may not hold so many more seats and places. A party that is alone
// in its network has only the limits of any buyer, so a share always fits the largest party. The caller has ended expired holds.
// Read-only.
func (e *Event) RefuseNetwork(t *Terms, more uint32) error {
	held := e.networkSeats[uint64(t.Mark.Network())]
	if held == 0 || held <= e.buyerSeats[e.holderID(t.Holder)] {
		return nil
	}
	if held+more > e.NetworkShare().For(t.Mark) {
		return network.ErrPlaces
	}
	return nil
}

// MarkHold gives a hold that the current command has granted without a mark the mark of its guest.
func (e *Event) MarkHold(n uint32, m network.Mark) {
	if m == 0 {
		return
	}
	p, i := e.ownHold(n)
	e.sum -= p.sum(i, n)
	p.putMark(i, m)
	e.sum += p.sum(i, n)
	countForNetwork(&e.networkSeats, p, i, 1)
}

// Mark returns the mark of the guest who got the hold; 0: no guest did.
func (h Hold) Mark() network.Mark { return h.page.mark(h.slot) }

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

// countForNetwork adds the seats of a hold to those that its network holds (sign 1), or takes them away (sign -1).
func countForNetwork(to *tally, p *holdPage, i uint32, sign int) {
	if id := p.mark(i).Network(); id != 0 {
		to.add(uint64(id), sign*int(countPeople(p.seatsOf(i))))
	}
}

// countNetworkSeats recounts from the holds what each network holds.
func (e *Event) countNetworkSeats() (held tally) {
	for _, p := range e.holdPages() {
		for i := uint32(0); p.marks != nil && i < p.used; i++ {
			if p.state[i] == HoldHeld {
				countForNetwork(&held, p, i, 1)
			}
		}
	}
	return held
}
