package inventory

import "github.com/usherhq/usher/shard/network"

const (
	pageShift    = 6
	holdsInPage  = 1 << pageShift
	blockShift   = 6
	pagesInBlock = 1 << blockShift
)

// holdPage has 64 holds, at 24 bytes each plus their seats and holders. A full page is dropped Retention after the last
// of its holds has ended.
type holdPage struct {
	gen       uint64
	due       int64 // unix ms; the page needs no sweep earlier
	lastEnded int64 // unix ms of the latest end of a hold
	active    uint32
	used      uint32
	seats     []uint32                   // all holds' seats, one hold after the other; only ever appended to
	text      []byte                     // all holders' ids, one after the other; appended to, or replaced
	bundles   *[holdsInPage]uint32       // each hold's bundle (reservation over several events), 0: none; nil: all are 0
	marks     *[holdsInPage]network.Mark // of each hold's guest; nil: all are 0
	expires   [holdsInPage]int64         // held: the expiry, unix ms; released or expired: when it ended; booked: the booking's number
	heldAt    [holdsInPage]int64
	seatsAt   [holdsInPage + 1]uint16 // hold i has seats[seatsAt[i]:seatsAt[i+1]]; it fits, as these are at most 64 × 1,000
	textAt    [holdsInPage + 1]uint16 // hold i has text[textAt[i]:textAt[i+1]]; text has at most 64 × 512 bytes
	state     [holdsInPage]HoldState
	flags     [holdsInPage]HoldFlags
}

// holdBlock has 64 pages. A nil page was dropped, or has no holds yet.
type holdBlock struct {
	gen   uint64
	due   int64 // unix ms; none of its pages needs a sweep earlier
	pages [pagesInBlock]*holdPage
}

// locateHold returns where hold n is stored. Numbers start at 1.
func locateHold(n uint32) (block, page, slot uint32) {
	n--
	return n >> (pageShift + blockShift), n >> pageShift & (pagesInBlock - 1), n & (holdsInPage - 1)
}

// ownBlock returns a block for writing.
func (e *Event) ownBlock(b uint32) *holdBlock {
	k := e.holdBlocks[b]
	if k.gen != e.gen {
		c := *k
		c.gen = e.gen
		k = &c
		e.holdBlocks[b] = k
	}
	return k
}

// ownHold returns an existing hold's page for writing, and its slot. A copied page shares seats
// and text with the original: both slices only grow, and only the newest page appends.
func (e *Event) ownHold(n uint32) (*holdPage, uint32) {
	b, pg, i := locateHold(n)
	return e.ownBlock(b).ownPage(pg), i
}

// ownPage returns an existing page for writing. The block must be its event's own.
func (k *holdBlock) ownPage(pg uint32) *holdPage {
	p := k.pages[pg]
	if p.gen != k.gen {
		c := *p
		c.gen = k.gen
		p = &c
		k.pages[pg] = p
	}
	return p
}

// newHold makes room for the newest hold, and returns its block, page and slot.
func (e *Event) newHold(n uint32) (*holdBlock, *holdPage, uint32) {
	b, pg, i := locateHold(n)
	if int(b) == len(e.holdBlocks) {
		e.holdBlocks = append(e.holdBlocks, &holdBlock{gen: e.gen, due: never})
	}
	k := e.ownBlock(b)
	if k.pages[pg] == nil {
		before, _ := e.hold(n - 1)
		k.pages[pg] = newHoldPage(e.gen, before)
	}
	p := k.ownPage(pg)
	p.used++
	return k, p, i
}

// newHoldPage returns an empty page. It has room for as many seats and as much text as the page before it, which may be nil.
func newHoldPage(gen uint64, before *holdPage) *holdPage {
	seats := 0
	text := 0
	if before != nil {
		seats, text = len(before.seats), len(before.text)
	}
	return &holdPage{gen: gen, due: never, seats: make([]uint32, 0, seats), text: make([]byte, 0, text)}
}

// appendOf appends the seats or the holder of hold i to its page's list. A full list grows to the size that the page will need if
// the remaining holds are like those so far, but at most to twice the new length.
func appendOf[T any](list, items []T, i uint32) []T {
	if n := len(list) + len(items); n > cap(list) {
		list = append(make([]T, 0, min(n*holdsInPage/int(i+1), 2*n)), list...)
	}
	return append(list, items...)
}

// putSeats sets the seats of a new hold.
func (p *holdPage) putSeats(i uint32, seats []uint32) {
	p.seats = appendOf(p.seats, seats, i)
	p.seatsAt[i+1] = uint16(len(p.seats))
}

// seatsOf returns the hold's seats, ascending. The caller must not write to them.
func (p *holdPage) seatsOf(i uint32) []uint32 { return p.seats[p.seatsAt[i]:p.seatsAt[i+1]] }

// bundle returns the number of the hold's bundle; 0: none.
func (p *holdPage) bundle(i uint32) uint32 {
	if p.bundles == nil {
		return 0
	}
	return p.bundles[i]
}

// putBundle sets the bundle of a new hold. It writes in place, because no frozen page has the hold yet.
func (p *holdPage) putBundle(i, bundle uint32) {
	if bundle == 0 {
		return
	}
	if p.bundles == nil {
		p.bundles = new([holdsInPage]uint32)
	}
	p.bundles[i] = bundle
}

// mark returns the mark of the hold's guest; 0: none.
func (p *holdPage) mark(i uint32) network.Mark {
	if p.marks == nil {
		return 0
	}
	return p.marks[i]
}

// putMark sets the mark of a new hold, which must not be 0. It writes in place, because no frozen page has the hold yet.
func (p *holdPage) putMark(i uint32, m network.Mark) {
	if p.marks == nil {
		p.marks = new([holdsInPage]network.Mark)
	}
	p.marks[i] = m
}

// putHolder sets the holder of a new hold.
func (p *holdPage) putHolder(i uint32, holder []byte) {
	p.text = appendOf(p.text, holder, i)
	p.textAt[i+1] = uint16(len(p.text))
}

func (p *holdPage) holder(i uint32) []byte { return p.text[p.textAt[i]:p.textAt[i+1]] }
