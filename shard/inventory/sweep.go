package inventory

// Each page of holds, each block of pages and the event have a due time, before which nothing in them needs a sweep. A due time
// may be too early, but never too late. In endBlocks, a "block" is not a block of pages, but seats that are off sale.

// Sweep ends expired holds, and drops old pages of holds and old idempotency results. It does at most limit of these things, and
// returns how many it did. It adds the number of holds that it ended to out.Count. Regardless of limit, it also puts blocked and
// allotted seats on general sale if their time has come.
func (e *Event) Sweep(now int64, limit int, out *Outcome) int {
	done := e.forgetKeys(now, limit)
	due := e.keys.due()

	for blockNo, block := range e.holdBlocks {
		if block != nil && block.due <= now && done < limit {
			done += e.sweepBlock(uint32(blockNo), now, limit-done, out)
		}
		block = e.holdBlocks[blockNo] // the sweep may have copied or dropped the block
		if block != nil {
			due = min(due, block.due)
		}
	}

	if e.nextEnd <= now {
		e.endBlocks(now)
	}
	e.due = min(due, e.nextEnd)

	e.buyerSeats.trim()
	e.networkSeats.trim()
	e.keys.shares.trim()
	e.keys.ofNetworks.trim()
	return done
}

func (e *Event) sweepBlock(blockNo uint32, now int64, limit int, out *Outcome) int {
	block := e.ownBlock(blockNo)
	done := 0
	for pageNo, page := range block.pages {
		if page != nil && page.due <= now && done < limit {
			done += e.sweepPage(blockNo, uint32(pageNo), now, limit-done, out)
		}
	}

	block.due = never
	hasPages := false
	for _, page := range block.pages {
		if page != nil {
			hasPages = true
			block.due = min(block.due, page.due)
		}
	}

	// Drop an empty block, unless new holds can still go there.
	lastIndex := (blockNo+1)*holdsInBlock - 1
	if !hasPages && e.lastHold > lastIndex {
		e.holdBlocks[blockNo] = nil
	}
	return done
}

func (e *Event) sweepPage(blockNo, pageNo uint32, now int64, limit int, out *Outcome) int {
	first := firstHoldOf(blockNo, pageNo)
	page, _ := e.ownHold(first)
	done := 0
	for slot := uint32(0); slot < page.used && done < limit; slot++ {
		if page.state[slot] == HoldHeld && page.mayEndAt(slot) <= now {
			e.EndHold(now, first+slot, HoldExpired)
			out.Count++
			done++
		}
	}
	page.due = page.exactDue()

	forgettable := page.active == 0 && page.used == holdsInPage && page.lastEnded+Retention <= now
	if forgettable && done < limit {
		for slot := uint32(0); slot < page.used; slot++ {
			e.sum -= page.sum(slot, first+slot)
		}
		e.holdBlocks[blockNo].pages[pageNo] = nil
		e.holdIndex.Changed(e.no, first)
		done++
	}
	return done
}

// exactDue returns when the page next needs a sweep. A page that is not full is never
// dropped, so ended holds alone do not make it due.
func (p *holdPage) exactDue() int64 {
	if p.active == 0 {
		if p.used < holdsInPage {
			return never
		}
		return p.lastEnded + Retention
	}
	due := int64(never)
	for slot := uint32(0); slot < p.used; slot++ {
		if p.state[slot] == HoldHeld {
			due = min(due, p.mayEndAt(slot))
		}
	}
	return due
}

func (e *Event) lowerDue(n uint32, at int64) {
	blockNo, pageNo, _ := locateHold(n)
	block := e.ownBlock(blockNo)
	e.lowerDueOf(block, block.pages[pageNo], at)
}

func (e *Event) lowerDueOf(block *holdBlock, page *holdPage, at int64) {
	page.due = min(page.due, at)
	block.due = min(block.due, page.due)
	e.due = min(e.due, block.due)
}
