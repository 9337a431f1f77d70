package waitroom

import (
	"math/bits"
	"sort"
)

const (
	blockShift = 9
	blockSlots = 1 << blockShift // 512
	blockWords = blockSlots / 64

	slotPageShift = 12
	slotsInPage   = 1 << slotPageShift

	quantityShift = 28 // above the largest ticket
)

// line is the places of a lane, in order, from slot 0 on. A place is never given twice, so places
// keep their numbers when others leave. A bit says whether the ticket at a slot waits, and a
// Fenwick tree over blocks of 512 slots counts the bits. Another adds up the quantities that are requested.
//
// Source of the tree: P. M. Fenwick, A new data structure for cumulative frequency tables, 1994.
type slotTable struct {
	slots       uint32     // places given
	tickets     [][]uint32 // the ticket at each slot, 4096 a page; 0: not drawn yet. The high bits have its quantity while it waits
	waitBits    []uint64   // bit s%64 of word s/64: the ticket at slot s waits
	waitCounts  fenwick
	requested   fenwick
	blockNights []uint64 // by block: a superset of the events ("nights") that its waiting tickets want
}

// extend adds n places without a ticket.
func (l *slotTable) extend(n uint32) {
	l.slots += n
	for uint32(len(l.tickets))<<slotPageShift < l.slots {
		l.tickets = append(l.tickets, make([]uint32, slotsInPage))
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

// fenwick has a number for each block. Element b+1 is a sum that ends with block b.
type fenwick []uint32

func (t *fenwick) grow() {
	if len(*t) == 0 {
		*t = append(*t, 0)
	}
	i := len(*t)
	sum := uint32(0)
	for k, stop := i-1, i-i&-i; k > stop; k -= k & -k {
		sum += (*t)[k]
	}
	*t = append(*t, sum)
}

func (t fenwick) add(block, by uint32) {
	for i := int(block) + 1; i < len(t); i += i & -i {
		t[i] += by
	}
}

// below returns the sum of the blocks before this one.
func (t fenwick) below(block uint32) (sum uint32) {
	for i := int(block); i > 0; i -= i & -i {
		sum += t[i]
	}
	return sum
}

// put sets the ticket at a slot.
func (l *slotTable) put(slot, ticket uint32) { *l.at(slot) = ticket }

func (l *slotTable) at(slot uint32) *uint32 {
	return &l.tickets[slot>>slotPageShift][slot&(slotsInPage-1)]
}
func (l *slotTable) ticket(slot uint32) uint32   { return *l.at(slot) & (1<<quantityShift - 1) }
func (l *slotTable) quantity(slot uint32) uint32 { return *l.at(slot) >> quantityShift }

// setQuantity sets how many seats and places the ticket at a slot waits for.
func (l *slotTable) setQuantity(slot, quantity uint32) {
	if by := quantity - l.quantity(slot); by != 0 {
		*l.at(slot) += by << quantityShift
		l.requested.add(slot>>blockShift, by)
	}
}

// requestedByFirst adds up the quantities of the first n waiting tickets. There must be so many.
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

// noteNights notes which nights the ticket at a slot wants.
func (l *slotTable) noteNights(slot uint32, n Nights) {
	set := n.Set()
	if set == 0 {
		set = 1<<MaxNights - 1
	}
	l.blockNights[slot>>blockShift] |= set
}

func (l *slotTable) waits(slot uint32) bool { return l.waitBits[slot/64]>>(slot%64)&1 != 0 }

func (l *slotTable) markWaiting(slot uint32) {
	l.waitBits[slot/64] |= 1 << (slot % 64)
	l.waitCounts.add(slot>>blockShift, 1)
}

func (l *slotTable) unmarkWaiting(slot uint32) {
	l.waitBits[slot/64] &^= 1 << (slot % 64)
	l.waitCounts.add(slot>>blockShift, ^uint32(0)) // adds -1
}

// setAll sets the bits of slots from…to-1, which are all clear.
func (l *slotTable) markAllWaiting(from, to uint32) {
	for s := from; s < to; {
		end := min(to, (s>>blockShift+1)<<blockShift)
		for k := s; k < end; {
			stop := min(end, (k/64+1)*64)
			l.waitBits[k/64] |= (^uint64(0) >> (64 - (stop - k))) << (k % 64)
			k = stop
		}
		l.waitCounts.add(s>>blockShift, end-s)
		s = end
	}
}

// rank returns how many tickets wait at slots below slot.
func (l *slotTable) rank(slot uint32) (n uint32) {
	block := slot >> blockShift
	n = l.waitCounts.below(block)
	for w := block * blockWords; w < slot/64; w++ {
		n += uint32(bits.OnesCount64(l.waitBits[w]))
	}
	if slot%64 != 0 {
		n += uint32(bits.OnesCount64(l.waitBits[slot/64] << (64 - slot%64)))
	}
	return n
}

// firstWaiting returns the lowest of the slots from…stop-1 whose ticket waits for one of the nights in
// left. It is for commands only: where it finds no such ticket in a block, it removes nights from
// the block's set that nobody there wants any more.
func (r *Room) firstWaiting(l *slotTable, from, stop uint32, left uint64) (slot uint32, ok bool) {
	all := r.allNights()
	for from < stop {
		block := from >> blockShift
		end := min(stop, (block+1)<<blockShift)
		if l.blockNights[block]&left == 0 {
			from = end
			continue
		}
		set := uint64(0)
		for s := from; s < end; s++ {
			w := l.waitBits[s/64] >> (s % 64)
			if w == 0 {
				s |= 63
				continue
			}
			s += uint32(bits.TrailingZeros64(w))
			if s >= end {
				break
			}
			if left == all {
				return s, true
			}
			nights := r.wanted(l.ticket(s))
			if nights.within(left) {
				return s, true
			}
			if n := nights.Set(); n != 0 {
				set |= n
			} else {
				set = 1<<MaxNights - 1
			}
		}
		if from == block<<blockShift && end == (block+1)<<blockShift {
			l.blockNights[block] = set
		}
		from = end
	}
	return 0, false
}

func (l *slotTable) bytes() int {
	return 4*slotsInPage*len(l.tickets) + 8*cap(l.waitBits) + 4*cap(l.waitCounts) + 4*cap(l.requested) + 8*cap(l.blockNights)
}
