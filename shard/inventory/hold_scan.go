package inventory

import (
	"iter"
	"math"
)

// HoldsForgottenAtOnce is how many consecutive holds an event forgets together, beginning with hold 1.
const HoldsForgottenAtOnce = holdsInPage

// ActiveHolders yields the holders of the active holds among after+1…last, which must be holds that are forgotten together. Read-only.
func (e *Event) ActiveHolders(after, last uint32) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		page, first := e.hold(after + 1)
		if page == nil || page.active == 0 {
			return
		}
		for slot := first; slot < first+last-after; slot++ {
			if page.state[slot] == HoldHeld && !yield(page.holder(slot)) {
				return
			}
		}
	}
}

// NextHeld returns the number of the first active hold after hold n, or 0 if there is none. Read-only.
func (e *Event) NextHeld(n uint32) uint32 {
	for n < e.lastHold {
		blockNo, pageNo, slot := locateHold(n + 1)
		if int(blockNo) >= len(e.holdBlocks) {
			return 0
		}

		block := e.holdBlocks[blockNo]
		if block == nil {
			n = lastOf((blockNo + 1) * holdsInBlock)
			continue
		}
		page := block.page(pageNo)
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

// lastOf returns the last hold of a page or block from the count of holds up to its end, which overflows to 0 in the very last block.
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
		for pageNo := 0; block != nil && pageNo < len(block.pages); pageNo++ {
			if page := block.pages[pageNo]; page != nil {
				active += int(page.active)
			}
		}
	}
	return active
}
