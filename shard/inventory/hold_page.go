package inventory

import (
	"iter"
	"slices"

	"github.com/usherhq/usher/shard/network"
)

// Holds are numbered from 1, and stored in that order, 64 to a page and 64 pages to a block. A page or block of an older
// generation is frozen, because a snapshot may still read it. The functions named "own" return one that is safe to change.

// holdPage stores holds as parallel arrays. A hold takes 24 bytes, plus its seats and its holder. A full page is dropped
// Retention after the last of its holds has ended.
type holdPage struct {
	gen       uint64
	due       int64 // the page needs no sweep before this time, in unix ms
	lastEnded int64 // when the last hold ended, in unix ms
	active    uint32
	used      uint32

	seats []uint32 // only ever appended to
	text  []byte   // the holders; appended to, or replaced

	// These arrays are nil while all their elements would be 0.
	bundles *[holdsInPage]uint32
	marks   *[holdsInPage]network.Mark

	// expires depends on the hold's state. It is the expiry of a held hold, and the end of a released or expired hold, in unix ms.
	// For a booked hold, it is the booking's number.
	expires [holdsInPage]int64
	heldAt  [holdsInPage]int64      // when each hold was granted, in unix ms
	seatsAt [holdsInPage + 1]uint16 // slot i has seats[seatsAt[i]:seatsAt[i+1]]; a page has at most 64 × 1,000 seats
	textAt  [holdsInPage + 1]uint16 // slot i has text[textAt[i]:textAt[i+1]]; a page has at most 64 × 512 bytes
	state   [holdsInPage]HoldState
	flags   [holdsInPage]HoldFlags
}

type holdBlock struct {
	gen   uint64
	due   int64       // unix ms; none of its pages needs a sweep earlier
	pages []*holdPage // grows as needed, because most events are small; nil for a dropped page
}

// page returns nil if the page was dropped or has no holds yet. The block may be nil.
func (k *holdBlock) page(pageNo uint32) *holdPage {
	if k == nil || pageNo >= uint32(len(k.pages)) {
		return nil
	}
	return k.pages[pageNo]
}

// addPage stores a new page. The block must not be frozen.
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

func locateHold(n uint32) (block, page, slot uint32) {
	n--
	return n >> (pageShift + blockShift), n >> pageShift & (pagesInBlock - 1), n & (holdsInPage - 1)
}

func firstHoldOf(blockNo, pageNo uint32) uint32 { return blockNo*holdsInBlock + pageNo*holdsInPage + 1 }

// hold returns a nil page if there is no such hold, or if its page was dropped.
func (e *Event) hold(n uint32) (*holdPage, uint32) {
	blockNo, pageNo, slot := locateHold(n)
	if n == 0 || n > e.lastHold {
		return nil, 0
	}
	return e.holdBlocks[blockNo].page(pageNo), slot
}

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

// newHold makes room for hold n, which must be the newest.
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

func newHoldPage(gen uint64, before *holdPage) *holdPage {
	var seatsCap, textCap int
	if before != nil {
		seatsCap = len(before.seats)
		textCap = len(before.text)
	}
	return &holdPage{gen: gen, due: never, seats: make([]uint32, 0, seatsCap), text: make([]byte, 0, textCap)}
}

// ownHold returns a hold's page for writing. A copied page can share seats and text with the original, because neither is changed
// in place, and only the newest page appends.
func (e *Event) ownHold(n uint32) (*holdPage, uint32) {
	blockNo, pageNo, slot := locateHold(n)
	return e.ownBlock(blockNo).ownPage(pageNo), slot
}

func (e *Event) ownBlock(blockNo uint32) *holdBlock {
	block := e.holdBlocks[blockNo]
	if block.gen != e.gen {
		block = &holdBlock{gen: e.gen, due: block.due, pages: slices.Clone(block.pages)}
		e.holdBlocks[blockNo] = block
	}
	return block
}

// ownPage returns a page for writing. The block must come from ownBlock.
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

// seatsOf returns the seats in ascending order, for reading only.
func (p *holdPage) seatsOf(slot uint32) []uint32 { return p.seats[p.seatsAt[slot]:p.seatsAt[slot+1]] }

// holder returns the holder, for reading only.
func (p *holdPage) holder(slot uint32) []byte { return p.text[p.textAt[slot]:p.textAt[slot+1]] }

func (p *holdPage) bundle(slot uint32) uint32 {
	if p.bundles == nil {
		return 0
	}
	return p.bundles[slot]
}

func (p *holdPage) mark(slot uint32) network.Mark {
	if p.marks == nil {
		return 0
	}
	return p.marks[slot]
}

func (p *holdPage) putSeats(slot uint32, seats []uint32) {
	p.seats = appendForHold(p.seats, seats, slot)
	p.seatsAt[slot+1] = uint16(len(p.seats))
}

func (p *holdPage) putHolder(slot uint32, holder []byte) {
	p.text = appendForHold(p.text, holder, slot)
	p.textAt[slot+1] = uint16(len(p.text))
}

// putBundle may write to an array that a frozen page shares, because that page does not use the slot.
func (p *holdPage) putBundle(slot, bundle uint32) {
	if bundle == 0 {
		return
	}
	if p.bundles == nil {
		p.bundles = new([holdsInPage]uint32)
	}
	p.bundles[slot] = bundle
}

// putMark may write to a shared array, as putBundle does. The mark must not be 0.
func (p *holdPage) putMark(slot uint32, mark network.Mark) {
	if p.marks == nil {
		p.marks = new([holdsInPage]network.Mark)
	}
	p.marks[slot] = mark
}

// appendForHold grows a full list to the size that the page will need if the remaining holds are like the earlier ones, but at
// most to twice the new length.
func appendForHold[T any](list, items []T, slot uint32) []T {
	if length := len(list) + len(items); length > cap(list) {
		projected := length * holdsInPage / int(slot+1)
		list = append(make([]T, 0, min(projected, 2*length)), list...)
	}
	return append(list, items...)
}
