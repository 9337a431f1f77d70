package inventory

import "math"

// This file scans an event's holds for the active ones, which are in state HoldHeld. Holds are stored by number in pages, and
// pages in blocks. A scan skips a page without active holds, and a block that was dropped, in one step.

// HoldsOf appends to buf the numbers of a holder's active holds that have not expired at the time now. The scan begins with the
// hold that follows the number after. Read-only.
//
// budget bounds the work: a page that is read costs holdsInPage, and a skipped page or block costs 1. HoldsOf returns the extended
// buf, the last number that it scanned, from which a later call can resume, and the unused budget.
func (e *Event) HoldsOf(holder string, now int64, after uint32, budget int, buf []uint32) (found []uint32, last uint32, left int) {
	next := uint64(after) + 1 // 64 bits, because it can go beyond the highest hold number
	for next <= uint64(e.lastHold) && budget > 0 {
		blockNo, pageNo, slot := locateHold(uint32(next))
		firstInPage := next - uint64(slot)

		// Skip a dropped block.
		block := e.holdBlocks[blockNo]
		if block == nil {
			next = (uint64(blockNo)+1)*holdsInBlock + 1
			budget--
			continue
		}

		// Whether this page is skipped or read, the scan goes on with the next page.
		page := block.pages[pageNo]
		next = firstInPage + holdsInPage
		if page == nil || page.active == 0 {
			budget--
			continue
		}

		budget -= holdsInPage
		for ; slot < page.used; slot++ {
			if page.state[slot] == HoldHeld && page.expires[slot] > now && string(page.holder(slot)) == holder {
				buf = append(buf, uint32(firstInPage)+slot)
			}
		}
	}
	return buf, uint32(min(next-1, uint64(e.lastHold))), max(budget, 0)
}

// NextHeld returns the number of the first active hold after hold n, or 0 if there is none. Read-only.
func (e *Event) NextHeld(n uint32) uint32 {
	for n < e.lastHold {
		blockNo, pageNo, slot := locateHold(n + 1)
		if int(blockNo) >= len(e.holdBlocks) {
			return 0
		}

		// Skip to the end of a block or page without active holds.
		block := e.holdBlocks[blockNo]
		if block == nil {
			n = lastOf((blockNo + 1) * holdsInBlock)
			continue
		}
		page := block.pages[pageNo]
		if page == nil || page.active == 0 {
			n = lastOf(blockNo*holdsInBlock + (pageNo+1)*holdsInPage)
			continue
		}

		for ; slot < page.used; slot++ {
			n++
			if page.state[slot] == HoldHeld {
				return n
			}
		}
		if page.used < holdsInPage {
			return 0 // it is the last page
		}
	}
	return 0
}

// lastOf returns the number of the last hold in a page or block, given the count of holds up to its end. Holds are numbered from 1,
// so that is normally the count itself. At the end of the very last block the count overflows to 0, and the result is then the
// highest hold number.
func lastOf(count uint32) uint32 {
	if count == 0 {
		return math.MaxUint32
	}
	return count
}

// ActiveHolds returns the number of holds in state HoldHeld. Read-only; it scans every page of holds.
func (e *Event) ActiveHolds() int {
	active := 0
	for _, block := range e.holdBlocks {
		for pageNo := 0; block != nil && pageNo < pagesInBlock; pageNo++ {
			if page := block.pages[pageNo]; page != nil {
				active += int(page.active)
			}
		}
	}
	return active
}
