package waitroom

import (
	"math/bits"
	"slices"
	"sort"
)

// Each ticket gets the next slot of its lane, and keeps it. Nothing moves when somebody leaves: one bit says whether the slot's
// ticket still waits. The tickets ahead of a slot are then a count of bits, which a tree over blocks of 512 slots gives in O(log
// n).

// slotTable holds the slots of a lane. Its methods count slots from origin.
type slotTable struct {
	origin uint64 // how many slots were dropped; replicas may differ in it
	slots  uint32 // how many slots were given since

	// tickets holds the ticket number at each slot, in pages. It is 0 while the slot is reserved for the draw. While the ticket waits,
	// the bits from quantityShift on hold the number of places that it has requested. A page in which nobody waits may be nil.
	tickets [][]uint32

	waitBits    []uint64 // bit s%64 of word s/64 is set if the ticket at slot s waits
	waitCounts  fenwick  // the number of waiting tickets in each block
	requested   fenwick  // the sum of their requested places in each block
	blockNights []uint64 // for each block, a superset of the events that its waiting tickets want, as a bit set
}

const (
	blockShift = 9
	blockSlots = 1 << blockShift
	blockWords = blockSlots / 64

	slotPageShift = 12
	slotsInPage   = 1 << slotPageShift

	quantityShift = 28 // the largest ticket number fits below this bit

	slotMask = 1<<31 - 1 // the bits of a slot that a ticket stores; far more than maxLaneSpan, and never noSlot
)

func (l *slotTable) given() uint64 { return l.origin + uint64(l.slots) }

// stored returns the value of ticket.slot for a slot.
func (l *slotTable) stored(slot uint32) uint32 { return (uint32(l.origin) + slot) & slotMask }

// slotOf returns the slot of a ticket that waits.
func (l *slotTable) slotOf(t *ticket) uint32 { return (t.slot - uint32(l.origin)) & slotMask }

// ordinal returns the ordinal of a ticket that has got a slot. It is the latest one that fits the ticket's bits, unless it was drawn.
func (l *slotTable) ordinal(t *ticket) uint64 {
	if t.isInDraw() {
		return uint64(t.slot) + 1
	}
	later := (uint32(l.given()) - 1 - t.slot) & slotMask
	return l.given() - uint64(later)
}

// dropBefore drops the whole pages below a slot, where nobody may wait, and returns by how much that lowers all slots. It also frees
// the later pages in which nobody waits.
func (l *slotTable) dropBefore(slot uint32) (dropped uint32) {
	pages := slot >> slotPageShift
	dropped = pages << slotPageShift
	if dropped > 0 {
		l.origin += uint64(dropped)
		l.slots -= dropped
		l.tickets = slices.Clone(l.tickets[pages:])
		l.waitBits = slices.Clone(l.waitBits[dropped/64:])
		l.blockNights = slices.Clone(l.blockNights[dropped>>blockShift:])
		l.waitCounts = l.waitCounts.from(dropped >> blockShift)
		l.requested = l.requested.from(dropped >> blockShift)
	}
	for page := range l.slots >> slotPageShift {
		if l.tickets[page] != nil && l.rank(page<<slotPageShift) == l.rank((page+1)<<slotPageShift) {
			l.tickets[page] = nil
		}
	}
	return dropped
}

// rank returns how many tickets wait at slots below slot.
func (l *slotTable) rank(slot uint32) (ahead uint32) {
	block := slot >> blockShift
	ahead = l.waitCounts.below(block)

	for word := block * blockWords; word < slot/64; word++ {
		ahead += uint32(bits.OnesCount64(l.waitBits[word]))
	}
	if slot%64 != 0 {
		ahead += uint32(bits.OnesCount64(l.waitBits[slot/64] << (64 - slot%64)))
	}
	return ahead
}

func (l *slotTable) extend(n uint32) {
	l.slots += n
	for uint32(len(l.tickets))<<slotPageShift < l.slots {
		l.tickets = append(l.tickets, nil)
	}
	for uint32(len(l.blockNights))<<blockShift < l.slots {
		l.addBlock()
	}
}

func (l *slotTable) addBlock() {
	l.blockNights = append(l.blockNights, 0)
	l.waitBits = append(l.waitBits, make([]uint64, blockWords)...)
	l.waitCounts.grow()
	l.requested.grow()
}

func (l *slotTable) at(slot uint32) *uint32 {
	page := &l.tickets[slot>>slotPageShift]
	if *page == nil {
		*page = make([]uint32, slotsInPage)
	}
	return &(*page)[slot&(slotsInPage-1)]
}

func (l *slotTable) get(slot uint32) uint32 {
	page := l.tickets[slot>>slotPageShift]
	if page == nil {
		return 0
	}
	return page[slot&(slotsInPage-1)]
}

// put keeps the slot's quantity, which the tree has counted.
func (l *slotTable) put(slot, ticket uint32) {
	element := l.at(slot)
	*element = *element>>quantityShift<<quantityShift | ticket
}

func (l *slotTable) ticket(slot uint32) uint32 { return l.get(slot) & (1<<quantityShift - 1) }

func (l *slotTable) quantity(slot uint32) uint32 { return l.get(slot) >> quantityShift }

// setQuantity lets a decrease wrap around, and so subtract.
func (l *slotTable) setQuantity(slot, quantity uint32) {
	if difference := quantity - l.quantity(slot); difference != 0 {
		*l.at(slot) += difference << quantityShift
		l.requested.add(slot>>blockShift, difference)
	}
}

// requestedByFirst sums the quantities of the first n waiting tickets. At least n must wait.
func (l *slotTable) requestedByFirst(n uint32) uint32 {
	block := uint32(sort.Search(len(l.blockNights), func(b int) bool { return l.waitCounts.below(uint32(b)+1) >= n }))
	sum := l.requested.below(block)
	counted := l.waitCounts.below(block)

	for slot := block << blockShift; counted < n; slot++ {
		if l.waits(slot) {
			sum += l.quantity(slot)
			counted++
		}
	}
	return sum
}

func (l *slotTable) noteNights(slot uint32, wanted Nights) {
	l.blockNights[slot>>blockShift] |= wanted.explicitSet()
}

func (l *slotTable) waits(slot uint32) bool { return l.waitBits[slot/64]>>(slot%64)&1 != 0 }

// markWaiting sets the bit of a slot, which must be clear.
func (l *slotTable) markWaiting(slot uint32) {
	l.waitBits[slot/64] |= 1 << (slot % 64)
	l.waitCounts.add(slot>>blockShift, 1)
}

// unmarkWaiting clears the bit of a slot, which must be set.
func (l *slotTable) unmarkWaiting(slot uint32) {
	l.waitBits[slot/64] &^= 1 << (slot % 64)
	const minusOne = ^uint32(0)
	l.waitCounts.add(slot>>blockShift, minusOne)
}

// markAllWaiting sets the bits of slots from…to-1, which must be clear.
func (l *slotTable) markAllWaiting(from, to uint32) {
	for start := from; start < to; {
		blockEnd := min(to, (start>>blockShift+1)<<blockShift)
		for slot := start; slot < blockEnd; {
			wordEnd := min(blockEnd, (slot/64+1)*64)
			ones := ^uint64(0) >> (64 - (wordEnd - slot))
			l.waitBits[slot/64] |= ones << (slot % 64)
			slot = wordEnd
		}
		l.waitCounts.add(start>>blockShift, blockEnd-start)
		start = blockEnd
	}
}

func (l *slotTable) bytes() int {
	total := 8*cap(l.waitBits) + 4*cap(l.waitCounts) + 4*cap(l.requested) + 8*cap(l.blockNights)
	for _, page := range l.tickets {
		total += 4 * len(page)
	}
	return total
}

// fenwick holds a number for each block. Element i, counted from 1, is the sum of the lowestBit(i) blocks that end with block i-1.
//
// Source: P. M. Fenwick, A new data structure for cumulative frequency tables, 1994.
type fenwick []uint32

func lowestBit(i int) int { return i & -i }

func (t *fenwick) grow() {
	if len(*t) == 0 {
		*t = append(*t, 0) // element 0 is unused
	}

	i := len(*t)
	sum := uint32(0)
	for k := i - 1; k > i-lowestBit(i); k -= lowestBit(k) {
		sum += (*t)[k]
	}
	*t = append(*t, sum)
}

func (t fenwick) from(first uint32) (rest fenwick) {
	for block := first; int(block)+1 < len(t); block++ {
		rest.grow()
		rest.add(block-first, t.below(block+1)-t.below(block))
	}
	return rest
}

func (t fenwick) add(block, by uint32) {
	for i := int(block) + 1; i < len(t); i += lowestBit(i) {
		t[i] += by
	}
}

func (t fenwick) below(block uint32) (sum uint32) {
	for i := int(block); i > 0; i -= lowestBit(i) {
		sum += t[i]
	}
	return sum
}
