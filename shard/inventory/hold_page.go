package inventory

import (
	"iter"
	"slices"

	"github.com/usherhq/usher/shard/network"
)

// This file stores holds. They are numbered from 1 and kept in that order, 64 to a page and 64 pages to a block, so a hold's
// number says where it is. A slot is a hold's index in its page.
//
// Pages and blocks are copied on write. If their generation is older than the event's, a snapshot may still read them, and they
// are called frozen. The functions whose names begin with "own" return a page or block that is safe to change.

// holdPage stores 64 holds as parallel arrays that are indexed by slot. A hold takes 24 bytes, plus its seats and its holder. A
// full page is dropped Retention after the last of its holds has ended.
type holdPage struct {
	gen       uint64 // the copy-on-write generation
	due       int64  // the page needs no sweep before this time, in unix ms
	lastEnded int64  // the latest time at which one of the holds ended, in unix ms
	active    uint32 // the number of holds in state HoldHeld
	used      uint32 // the number of slots in use

	seats []uint32 // the seats of all holds, one hold after the other; only ever appended to
	text  []byte   // the holders of all holds, one after the other; appended to, or replaced

	// These arrays are nil while all their elements would be 0.
	bundles *[holdsInPage]uint32       // each hold's bundle, a reservation over several events
	marks   *[holdsInPage]network.Mark // the network of each hold's guest, a buyer without an account

	// expires depends on the hold's state. It is the expiry of a held hold, and the end of a released or expired hold, in unix ms.
	// For a booked hold, it is the booking's number.
	expires [holdsInPage]int64
	heldAt  [holdsInPage]int64      // when each hold was granted, in unix ms
	seatsAt [holdsInPage + 1]uint16 // slot i has seats[seatsAt[i]:seatsAt[i+1]]; a page has at most 64 × 1,000 seats
	textAt  [holdsInPage + 1]uint16 // slot i has text[textAt[i]:textAt[i+1]]; a page has at most 64 × 512 bytes
	state   [holdsInPage]HoldState
	flags   [holdsInPage]HoldFlags
}

// holdBlock groups up to 64 pages.
type holdBlock struct {
	gen   uint64
	due   int64       // unix ms; none of its pages needs a sweep earlier
	pages []*holdPage // grows as needed, because most events are small; nil for a dropped page
}

// page returns a page for reading, or nil if it was dropped or has no holds yet. The block may be nil.
func (k *holdBlock) page(pageNo uint32) *holdPage {
	if k == nil || pageNo >= uint32(len(k.pages)) {
		return nil
	}
	return k.pages[pageNo]
}

// addPage stores a page that the block lacks. The block must not be frozen.
func (k *holdBlock) addPage(pageNo uint32, page *holdPage) {
	for uint32(len(k.pages)) <= pageNo {
		k.pages = append(k.pages, nil)
	}
	k.pages[pageNo] = page
}

const (
	pageShift    = 6
	holdsInPage  = 1 << pageShift
	blockShift   = 6
	pagesInBlock = 1 << blockShift
	holdsInBlock = holdsInPage * pagesInBlock
)

// locateHold returns where hold n is stored. Numbers start at 1.
func locateHold(n uint32) (block, page, slot uint32) {
	n-- // from a number to an index
	return n >> (pageShift + blockShift), n >> pageShift & (pagesInBlock - 1), n & (holdsInPage - 1)
}

// firstHoldOf returns the number of the hold in the first slot of a page.
func firstHoldOf(blockNo, pageNo uint32) uint32 { return blockNo*holdsInBlock + pageNo*holdsInPage + 1 }

// hold returns the page of hold n for reading, and the hold's slot. The page is nil if there is no such hold, or if its page was
// dropped.
func (e *Event) hold(n uint32) (*holdPage, uint32) {
	blockNo, pageNo, slot := locateHold(n)
	if n == 0 || n > e.lastHold {
		return nil, 0
	}
	return e.holdBlocks[blockNo].page(pageNo), slot
}

// holdPages iterates over the pages of holds, each with the number of its first hold. Read-only.
func (e *Event) holdPages() iter.Seq2[uint32, *holdPage] {
	return func(yield func(uint32, *holdPage) bool) {
		for blockNo, block := range e.holdBlocks {
			if block == nil {
				continue
			}
			for pageNo, page := range block.pages {
				first := firstHoldOf(uint32(blockNo), uint32(pageNo))
				if page != nil && !yield(first, page) {
					return
				}
			}
		}
	}
}

// newHold makes room for hold n, which must be the newest, and returns its block and page for writing, and its slot.
func (e *Event) newHold(n uint32) (*holdBlock, *holdPage, uint32) {
	blockNo, pageNo, slot := locateHold(n)
	if int(blockNo) == len(e.holdBlocks) {
		e.holdBlocks = append(e.holdBlocks, &holdBlock{gen: e.gen, due: never})
	}
	block := e.ownBlock(blockNo)
	if block.page(pageNo) == nil {
		previous, _ := e.hold(n - 1)
		block.addPage(pageNo, newHoldPage(e.gen, previous))
	}
	page := block.ownPage(pageNo)
	page.used++
	return block, page, slot
}

// newHoldPage returns an empty page. It has room for as many seats and as much text as the page before it, which may be nil.
func newHoldPage(gen uint64, before *holdPage) *holdPage {
	var seatsCap, textCap int
	if before != nil {
		seatsCap = len(before.seats)
		textCap = len(before.text)
	}
	return &holdPage{gen: gen, due: never, seats: make([]uint32, 0, seatsCap), text: make([]byte, 0, textCap)}
}

// ownHold returns an existing hold's page for writing, and its slot. A copied page shares seats
// and text with the original. That is safe because neither slice is changed in place, and only the newest page appends.
func (e *Event) ownHold(n uint32) (*holdPage, uint32) {
	blockNo, pageNo, slot := locateHold(n)
	return e.ownBlock(blockNo).ownPage(pageNo), slot
}

// ownBlock returns a block for writing.
func (e *Event) ownBlock(blockNo uint32) *holdBlock {
	block := e.holdBlocks[blockNo]
	if block.gen != e.gen {
		block = &holdBlock{gen: e.gen, due: block.due, pages: slices.Clone(block.pages)}
		e.holdBlocks[blockNo] = block
	}
	return block
}

// ownPage returns an existing page for writing. The block must come from ownBlock.
func (k *holdBlock) ownPage(pageNo uint32) *holdPage {
	page := k.pages[pageNo]
	if page.gen != k.gen {
		copied := *page
		copied.gen = k.gen
		page = &copied
		k.pages[pageNo] = page
	}
	return page
}

// seatsOf returns the hold's seats, ascending. The caller must not write to them.
func (p *holdPage) seatsOf(slot uint32) []uint32 { return p.seats[p.seatsAt[slot]:p.seatsAt[slot+1]] }

// holder returns the hold's holder. The caller must not write to it.
func (p *holdPage) holder(slot uint32) []byte { return p.text[p.textAt[slot]:p.textAt[slot+1]] }

// bundle returns the number of the hold's bundle, or 0.
func (p *holdPage) bundle(slot uint32) uint32 {
	if p.bundles == nil {
		return 0
	}
	return p.bundles[slot]
}

// mark returns the mark of the hold's guest, or 0 if no guest got the hold.
func (p *holdPage) mark(slot uint32) network.Mark {
	if p.marks == nil {
		return 0
	}
	return p.marks[slot]
}

// putSeats sets the seats of a new hold.
func (p *holdPage) putSeats(slot uint32, seats []uint32) {
	p.seats = appendForHold(p.seats, seats, slot)
	p.seatsAt[slot+1] = uint16(len(p.seats))
}

// putHolder sets the holder of a new hold.
func (p *holdPage) putHolder(slot uint32, holder []byte) {
	p.text = appendForHold(p.text, holder, slot)
	p.textAt[slot+1] = uint16(len(p.text))
}

// putBundle sets the bundle of a new hold. It may write to an array that a frozen page shares, because that page does not use the
// slot.
func (p *holdPage) putBundle(slot, bundle uint32) {
	if bundle == 0 {
		return
	}
	if p.bundles == nil {
		p.bundles = new([holdsInPage]uint32)
	}
	p.bundles[slot] = bundle
}

// putMark sets the mark of a new hold. The mark must not be 0. It may write to an array that a frozen page shares, because that
// page does not use the slot.
func (p *holdPage) putMark(slot uint32, mark network.Mark) {
	if p.marks == nil {
		p.marks = new([holdsInPage]network.Mark)
	}
	p.marks[slot] = mark
}

// appendForHold appends the seats or the holder of the hold in a slot to the page's list. A full list grows to the size that the page
// will need if the remaining holds are like the earlier ones, but at most to twice the new length.
func appendForHold[T any](list, items []T, slot uint32) []T {
	if length := len(list) + len(items); length > cap(list) {
		projected := length * holdsInPage / int(slot+1)
		list = append(make([]T, 0, min(projected, 2*length)), list...)
	}
	return append(list, items...)
}
