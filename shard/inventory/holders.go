package inventory

import (
	"bytes"
	"math"
	"slices"

	"github.com/usherhq/usher/shard/table"
)

// holderCounts has the seats and places of each holder, held plus booked. They are counted only if there is a limit. The counts
// follow from holds and bookings, so they are in no snapshot.
type holderCounts struct {
	list  []holderCount // holders with at least one seat or place, in no order
	index hashIndex     // of list
	text  []byte        // their ids. A string for each would cost an allocation, and work in every garbage collection
	gaps  int           // bytes of text that belong to nobody

	// The counts of list[:hashed] by a hash of the holder; nil until HashHolders is called.
	byHash map[[16]byte]uint32
	hash   func(holder []byte) [16]byte
	hashed uint32
}

type holderCount struct {
	at     int // of the id in text
	length uint32
	seats  uint32
}

func (h *holderCounts) holder(c holderCount) []byte { return h.text[c.at:][:c.length] }

func (h *holderCounts) find(holder []byte, hash uint32) *indexSlot {
	return h.index.find(hash, func(i uint32) bool { return bytes.Equal(h.holder(h.list[i]), holder) })
}

// of returns a holder's count. h may be nil.
func (h *holderCounts) of(holder []byte) uint32 {
	if h == nil {
		return 0
	}
	if s := h.find(holder, hashHolder(holder)); s != nil {
		return h.list[s.record].seats
	}
	return 0
}

// add adds n, which may be negative, to a holder's count.
func (h *holderCounts) add(holder []byte, n int) {
	if n == 0 {
		return
	}
	hash := hashHolder(holder)
	s := h.find(holder, hash)
	if s == nil && h.byHash != nil && int(h.hashed) == len(h.list) {
		h.hashed++
		h.addHashed(holder, uint32(n))
	} else if s != nil && s.record < h.hashed {
		h.addHashed(holder, uint32(n))
	}
	if s == nil {
		h.index.add(hash, uint32(len(h.list)))
		h.list = table.Append(h.list, holderCount{len(h.text), uint32(len(holder)), uint32(n)})
		h.text = table.Append(h.text, holder...)
	} else if h.list[s.record].seats += uint32(n); h.list[s.record].seats == 0 {
		h.remove(s.record)
	}
}

func (h *holderCounts) addHashed(holder []byte, n uint32) {
	id := h.hash(holder)
	h.byHash[id] += n
	if h.byHash[id] == 0 {
		delete(h.byHash, id)
	}
}

// remove replaces entry i of the list by the last one.
func (h *holderCounts) remove(i uint32) {
	last := uint32(len(h.list) - 1)
	gone := h.holder(h.list[i])
	h.index.remove(hashHolder(gone), i)
	if i != last {
		h.index.find(hashHolder(h.holder(h.list[last])), func(record uint32) bool { return record == last }).record = i
	}
	h.list[i] = h.list[last]
	if i < h.hashed && h.hashed <= last {
		h.addHashed(h.holder(h.list[i]), h.list[i].seats)
	}
	h.list = h.list[:last]
	h.hashed = min(h.hashed, last)
	clear(gone) // the holder may have been erased
	h.gaps += len(gone)
	if h.gaps > len(h.text)/2 {
		h.closeGaps()
	}
}

func (h *holderCounts) closeGaps() {
	text := make([]byte, 0, len(h.text)-h.gaps)
	for i, c := range h.list {
		h.list[i].at = len(text)
		text = append(text, h.holder(c)...)
	}
	h.text = text
	h.gaps = 0
}

func (e *Event) addToHolder(holder []byte, seats []uint32) {
	if e.holders != nil {
		e.holders.add(holder, int(countPeople(seats)))
	}
}

// takeFromHolder is called for all seats that a holder gives back, so it also notes that they are on sale again.
func (e *Event) takeFromHolder(holder []byte, seats []uint32) {
	e.NoteFreed()
	if e.holders != nil {
		e.holders.add(holder, -int(countPeople(seats)))
	}
}

// HolderSeats returns how many seats and places a holder has, held plus booked; 0 if there is no limit.
func (e *Event) HolderSeats(holder string) uint32 { return e.holders.of([]byte(holder)) }

// PlacesOf is HolderSeats for a holder as commands have it.
func (e *Event) PlacesOf(holder []byte) uint32 { return e.holders.of(holder) }

// HashHolders prepares SeatsByHash for up to limit more holders, at about 0.6 µs each, and returns for how many. Once it has had all, the
// event keeps the counts up to date. So it counts as a write, and hash must always be the same.
func (e *Event) HashHolders(hash func(holder []byte) [16]byte, limit int) (done int) {
	h := e.holders
	if h == nil {
		return 0
	}
	if h.byHash == nil {
		h.byHash = make(map[[16]byte]uint32)
		h.hash = hash
	}
	for ; done < limit && int(h.hashed) < len(h.list); done, h.hashed = done+1, h.hashed+1 {
		h.addHashed(h.holder(h.list[h.hashed]), h.list[h.hashed].seats)
	}
	return done
}

// SeatsByHash adds up HolderSeats for the holders whose hash is id. It first completes HashHolders.
func (e *Event) SeatsByHash(hash func(holder []byte) [16]byte, id [16]byte) uint32 {
	if e.holders == nil {
		return 0
	}
	e.HashHolders(hash, math.MaxInt)
	return e.holders.byHash[id]
}

// countHolders recounts the seats and places of each holder from the holds and bookings; nil if there is no limit.
func (e *Event) countHolders() *holderCounts {
	if e.rules.PerHolder == 0 {
		return nil
	}
	counts := new(holderCounts)
	for _, p := range e.holdPages() {
		for i := range p.used {
			if p.state[i] == HoldHeld {
				counts.add(p.holder(i), int(countPeople(p.seatsOf(i))))
			}
		}
	}
	for n := uint32(1); n <= e.lastBooking; n++ {
		p, i := e.booking(n)
		if p.recs[i].State == BookingBooked {
			counts.add(p.holder(i), int(countPeople(p.seatsOf(i))))
		}
	}
	return counts
}

// SetHoldHolder gives hold n another holder, of 1…MaxHolderLen bytes. It does nothing if the hold is unknown or forgotten.
func (e *Event) SetHoldHolder(n uint32, holder []byte) {
	if _, ok := e.Hold(n); !ok {
		return
	}
	p, i := e.ownHold(n)
	count := func(sign int) {
		if p.state[i] != HoldHeld {
			return
		}
		e.countFor(p.holder(i), sign, p.seatsOf(i))
		if p.flags[i]&HoldBuyer != 0 {
			e.countHeld(&e.buyerSeats, p, i, sign)
		}
	}
	e.sum -= p.sum(i, n)
	count(-1)
	from, to := p.textAt[i], p.textAt[i+1]
	p.text = slices.Concat(p.text[:from], holder, p.text[to:]) // a frozen page may share the old text
	for later := i + 1; later <= p.used; later++ {
		p.textAt[later] += uint16(len(holder)) - (to - from)
	}
	count(1)
	e.sum += p.sum(i, n)
}

// SetBookingHolder gives booking n, 1 ≤ n ≤ Bookings(), another holder, of 1…MaxHolderLen bytes.
func (e *Event) SetBookingHolder(n uint32, holder []byte) {
	p, i := e.ownBooking(n)
	r := &p.recs[i]
	if r.State == BookingBooked {
		e.countFor(p.holder(i), -1, p.seatsOf(i))
		e.countFor(holder, 1, p.seatsOf(i))
	}
	e.sum -= p.sum(i, n)
	p.text = slices.Concat(p.text[:r.textAt], holder, p.text[r.textAt+uint32(r.holderLen):]) // a frozen page may share the old text
	for later := i + 1; later < p.used; later++ {
		p.recs[later].textAt += uint32(len(holder)) - uint32(r.holderLen)
	}
	r.holderLen = uint16(len(holder))
	e.sum += p.sum(i, n)
}

// countFor adds seats to a holder's count (sign 1) or takes them away (sign -1), without putting them on sale.
func (e *Event) countFor(holder []byte, sign int, seats []uint32) {
	if e.holders != nil {
		e.holders.add(holder, sign*int(countPeople(seats)))
	}
}
