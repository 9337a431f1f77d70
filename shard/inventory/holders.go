package inventory

import (
	"bytes"
	"cmp"
	"fmt"
	"iter"
	"math"

	"github.com/usherhq/usher/shard/table"
)

// holderCounts counts each holder's seats and places, held plus booked. It is not a Go map, because a string for each holder
// would cost an allocation, and work in every garbage collection.
type holderCounts struct {
	list  []holderCount // the holders with at least one seat or place, in no order
	index hashIndex
	text  []byte
	gaps  int // the bytes of text that removed holders have left

	// byHash has the same counts under the hash by which a waiting room knows a holder. Hashing is slow, so HashHolders builds
	// this view in steps. It is nil before the first.
	byHash map[[16]byte]uint32
	hash   func(holder []byte) [16]byte // computes the keys of byHash; the index has a cheaper hash of its own
	hashed uint32                       // byHash covers the holders in list[:hashed]
}

type holderCount struct {
	at     int
	length uint32
	seats  uint32
}

// of returns 0 if h is nil.
func (h *holderCounts) of(holder []byte) uint32 {
	if h == nil {
		return 0
	}
	if slot := h.find(holder, hashHolder(holder)); slot != nil {
		return h.list[slot.record].seats
	}
	return 0
}

func (h *holderCounts) add(holder []byte, n int) {
	if n == 0 {
		return
	}
	hash := hashHolder(holder)
	slot := h.find(holder, hash)
	isNew := slot == nil

	// A new holder goes to the end of the list, so the view by hash can include it only if the view covers all others.
	if isNew && h.byHash != nil && int(h.hashed) == len(h.list) {
		h.hashed++
		h.addHashed(holder, uint32(n))
	} else if !isNew && slot.record < h.hashed {
		h.addHashed(holder, uint32(n))
	}

	if isNew {
		h.index.add(hash, uint32(len(h.list)))
		h.list = table.Append(h.list, holderCount{at: len(h.text), length: uint32(len(holder)), seats: uint32(n)})
		h.text = table.Append(h.text, holder...)
		return
	}
	h.list[slot.record].seats += uint32(n)
	if h.list[slot.record].seats == 0 {
		h.remove(slot.record)
	}
}

func (h *holderCounts) remove(i uint32) {
	last := uint32(len(h.list) - 1)
	gone := h.holder(h.list[i])
	h.index.remove(hashHolder(gone), i)

	// Moving the last entry into the gap may bring it into the range of the view by hash.
	if i != last {
		isLast := func(record uint32) bool { return record == last }
		slot := h.index.find(hashHolder(h.holder(h.list[last])), isLast)
		slot.record = i
	}
	h.list[i] = h.list[last]
	if i < h.hashed && h.hashed <= last {
		h.addHashed(h.holder(h.list[i]), h.list[i].seats)
	}
	h.list = h.list[:last]
	h.hashed = min(h.hashed, last)

	// Wipe the ID, because the holder's personal data may have been erased.
	clear(gone)
	h.gaps += len(gone)
	if h.gaps > len(h.text)/2 {
		h.closeGaps()
	}
}

func (h *holderCounts) closeGaps() {
	text := make([]byte, 0, len(h.text)-h.gaps)
	for i, entry := range h.list {
		h.list[i].at = len(text)
		text = append(text, h.holder(entry)...)
	}
	h.text = text
	h.gaps = 0
}

func (h *holderCounts) holder(entry holderCount) []byte { return h.text[entry.at:][:entry.length] }

func (h *holderCounts) find(holder []byte, hash uint32) *indexSlot {
	return h.index.find(hash, func(i uint32) bool { return bytes.Equal(h.holder(h.list[i]), holder) })
}

// addHashed takes a negative n in two's complement.
func (h *holderCounts) addHashed(holder []byte, n uint32) {
	id := h.hash(holder)
	h.byHash[id] += n
	if h.byHash[id] == 0 {
		delete(h.byHash, id)
	}
}

// hashMore extends the view by hash by up to limit holders. h may be nil.
func (h *holderCounts) hashMore(hash func(holder []byte) [16]byte, limit int) (done int) {
	if h == nil {
		return 0
	}
	if h.byHash == nil {
		h.byHash = make(map[[16]byte]uint32)
		h.hash = hash
	}
	for done < limit && int(h.hashed) < len(h.list) {
		entry := h.list[h.hashed]
		h.addHashed(h.holder(entry), entry.seats)
		h.hashed++
		done++
	}
	return done
}

// ofHash completes the view by hash first. It returns 0 if h is nil.
func (h *holderCounts) ofHash(hash func(holder []byte) [16]byte, id [16]byte) uint32 {
	if h == nil {
		return 0
	}
	h.hashMore(hash, math.MaxInt)
	return h.byHash[id]
}

// check compares h with a recount. Either may be nil.
func (h *holderCounts) check(want *holderCounts) error {
	h = cmp.Or(h, new(holderCounts))
	want = cmp.Or(want, new(holderCounts))
	if len(h.list) != len(want.list) || h.index.len() != len(want.list) {
		return fmt.Errorf("%d holders are counted, %d are indexed, %d have something", len(h.list), h.index.len(), len(want.list))
	}
	for _, entry := range want.list {
		if n := h.of(want.holder(entry)); n != entry.seats {
			return fmt.Errorf("holder %q is counted with %d, has %d", want.holder(entry), n, entry.seats)
		}
	}
	return nil
}

func (e *Event) addToHolder(holder []byte, seats []uint32) {
	if e.holders != nil || e.limits.Products != nil { // spares other claims the call
		e.countFor(holder, countUp, seats)
	}
}

// takeFromHolder is called for all seats that a holder gives back, so it also notes that they are on sale again.
func (e *Event) takeFromHolder(holder []byte, seats []uint32) {
	e.NoteFreed()
	e.countFor(holder, countDown, seats)
}

func (e *Event) countFor(holder []byte, sign int, seats []uint32) {
	if e.holders != nil {
		e.holders.add(holder, sign*int(countPeople(seats)))
	}
	if e.limits.Products != nil {
		e.products.add(e.limits.Products, holder, sign, seats)
	}
}

// HolderSeats returns how many seats and places a holder has, held plus booked. It returns 0 if the event has no limit per holder.
func (e *Event) HolderSeats(holder string) uint32 { return e.holders.of([]byte(holder)) }

// PlacesOf is HolderSeats for an ID in bytes.
func (e *Event) PlacesOf(holder []byte) uint32 { return e.holders.of(holder) }

// HashHolders extends the view by hash by up to limit holders, at about 0.6 µs each, and returns how many it added. Once the view
// covers all holders, the event keeps it current. So the call counts as a write, and hash must always be the same function.
func (e *Event) HashHolders(hash func(holder []byte) [16]byte, limit int) (done int) {
	done = e.holders.hashMore(hash, limit)
	for _, counts := range e.products { // the order does not affect the sum
		done += counts.hashMore(hash, limit-done)
	}
	return done
}

// SeatsByHash returns the seats and places of all holders whose hash is id. It first completes the view by hash, so it counts as a
// write.
func (e *Event) SeatsByHash(hash func(holder []byte) [16]byte, id [16]byte) uint32 {
	return e.holders.ofHash(hash, id)
}

// countHolders returns nil if the event has no limit per holder.
func (e *Event) countHolders() *holderCounts {
	if e.rules.PerHolder == 0 {
		return nil
	}
	counts := new(holderCounts)
	for holder, seats := range e.holdings() {
		counts.add(holder, int(countPeople(seats)))
	}
	return counts
}

// holdings yields the holder and seats of each active hold and booking. A hold with a beneficiary comes twice.
func (e *Event) holdings() iter.Seq2[[]byte, []uint32] {
	return func(yield func([]byte, []uint32) bool) {
		for _, page := range e.holdPages() {
			for slot := range page.used {
				if page.state[slot] == HoldHeld && !yield(page.holder(slot), page.seatsOf(slot)) {
					return
				}
			}
		}
		for _, b := range e.beneficiaries {
			if !yield(b.holder, e.seatsFor(b)) {
				return
			}
		}
		for n := uint32(1); n <= e.lastBooking; n++ {
			page, slot := e.booking(n)
			if page.records[slot].State == BookingBooked && !yield(page.holder(slot), page.seatsOf(slot)) {
				return
			}
		}
	}
}
