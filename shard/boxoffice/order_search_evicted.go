package boxoffice

import (
	"maps"
	"math/bits"
	"slices"

	"github.com/usherhq/usher/shard/table"
)

// evictedWords indexes the words of the evicted orders of table.RecordsInPage consecutive bookings, in four bytes a word. An element
// has the low bits of a word, followed by the booking's slot among these bookings. The elements ascend.
type evictedWords []uint32

const slotMask = table.RecordsInPage - 1

func locateWord(w word, booking uint32) (at int, element uint32) {
	return int((booking - 1) / table.RecordsInPage), uint32(w)*table.RecordsInPage | (booking-1)&slotMask
}

// matches returns a bit for the slot of each booking that may meet all needs.
func (x evictedWords) matches(needs []anyOf) (slots uint64) {
	for i, words := range needs {
		var withAny uint64
		for _, w := range words {
			_, first := locateWord(w, 1)
			at, _ := slices.BinarySearch(x, first)
			for ; at < len(x) && x[at]&^slotMask == first; at++ {
				withAny |= 1 << (x[at] & slotMask)
			}
		}
		if i > 0 {
			withAny &= slots
		}
		slots = withAny
		if slots == 0 {
			break
		}
	}
	return slots
}

func (x *wordIndex) evict(r *orderRecord) {
	x.most = max(x.most, len(x.single)+len(x.lists))
	for w := range r.Order.words {
		x.removeFromMaps(w, r.Booking)
		at, element := locateWord(w, r.Booking)
		if more := at + 1 - len(x.evicted); more > 0 {
			x.evicted = append(x.evicted, make([]evictedWords, more)...)
		}
		x.evicted[at] = with(x.evicted[at], element)
	}

	// The last booking of a list usually comes last, so give back the spare room then.
	if at := int(r.Booking/table.RecordsInPage) - 1; r.Booking&slotMask == 0 && at < len(x.evicted) {
		x.evicted[at] = slices.Clone(x.evicted[at])
	}

	// A map never shrinks.
	const nearlyEmpty = 16
	if left := len(x.single) + len(x.lists); left < x.most/nearlyEmpty {
		x.single = maps.Collect(maps.All(x.single))
		x.lists = maps.Collect(maps.All(x.lists))
		x.most = left
	}
}

// evictedInStep is how many evictedWords one call of wordIndex.next searches. That costs about as much as comparing an order.
const evictedInStep = 8

// next returns the lowest booking above after whose order may meet all needs, or 0 if there is none. inMemory is x.rarest(needs). If
// mayMatch is false, the search has only got as far as booking n, and must go on from there.
func (x *wordIndex) next(needs []anyOf, inMemory candidates, after uint32) (n uint32, mayMatch bool) {
	n = inMemory.after(after)
	first := after / table.RecordsInPage
	end := min(first+evictedInStep, uint32(len(x.evicted)))
	for at := first; at < end; at++ {
		slots := x.evicted[at].matches(needs)
		if at == first {
			slots &^= 1<<(after&slotMask) - 1
		}
		if slots == 0 {
			continue
		}
		if evicted := at*table.RecordsInPage + uint32(bits.TrailingZeros64(slots)) + 1; n == 0 || evicted < n {
			n = evicted
		}
		return n, true
	}
	reached := end * table.RecordsInPage
	if hasMore := int(end) < len(x.evicted); hasMore && (n == 0 || n > reached) {
		return reached, false
	}
	return n, true
}
