package inventory

// HoldsOf appends to buf the numbers of a holder's active holds, starting after hold number after. It scans about budget holds; a
// page without an active hold counts as one. last is the last number scanned, and left the unused budget. Read-only.
func (e *Event) HoldsOf(holder string, now int64, after uint32, budget int, buf []uint32) (found []uint32, last uint32, left int) {
	next := uint64(after) + 1
	for next <= uint64(e.lastHold) && budget > 0 {
		b, pg, i := locateHold(uint32(next))
		first := next - uint64(i)
		k := e.holdBlocks[b]
		if k == nil {
			next = (uint64(b)+1)<<(pageShift+blockShift) + 1
			budget--
			continue
		}
		p := k.pages[pg]
		next = first + holdsInPage
		if p == nil || p.active == 0 {
			budget--
			continue
		}
		budget -= holdsInPage
		for ; i < p.used; i++ {
			if p.state[i] == HoldHeld && p.expires[i] > now && string(p.holder(i)) == holder {
				buf = append(buf, uint32(first)+i)
			}
		}
	}
	return buf, uint32(min(next-1, uint64(e.lastHold))), max(budget, 0)
}

// NextHeld returns the first hold after number n in state HoldHeld; 0: there is none. It skips pages in which no hold
// is active. Read-only.
func (e *Event) NextHeld(n uint32) uint32 {
	for n < e.lastHold {
		b, pg, slot := locateHold(n + 1)
		if int(b) >= len(e.holdBlocks) {
			return 0
		}
		k := e.holdBlocks[b]
		if k == nil {
			n = lastOf((b + 1) << (pageShift + blockShift))
			continue
		}
		p := k.pages[pg]
		if p == nil || p.active == 0 {
			n = lastOf(b<<(pageShift+blockShift) + (pg+1)<<pageShift)
			continue
		}
		for ; slot < p.used; slot++ {
			n++
			if p.state[slot] == HoldHeld {
				return n
			}
		}
		if p.used < holdsInPage {
			return 0 // it is the last page
		}
	}
	return 0
}

// lastOf returns the number of the last of count holds. That is count, unless count has overflowed to 0 after the last block.
func lastOf(count uint32) uint32 {
	if count == 0 {
		return ^uint32(0)
	}
	return count
}

// IsLinked implements frame.Linked. It scans the bookings.
func (e *Event) IsLinked() bool {
	for n := range e.Bookings() {
		if e.Booking(n+1).Bundle != 0 {
			return true
		}
	}
	return false
}
