package heat

import (
	"sync/atomic"
	"unsafe"
)

const (
	pageBits  = 8
	pageSeats = 1 << pageBits
	// pageBytes is the allocator's size class that a page fits in.
	pageBytes = 5376
	// forgotten is the number of decayed attempts below which a seat's counts become 0.
	forgotten = 1.0 / 64
)

// This does not compile if a page outgrows its size class, which would break the limit of Config.
var _ [pageBytes - unsafe.Sizeof(page{})]byte

type page struct {
	window [pageSeats]tally // attempts since the last tick; any goroutine adds, the tick takes
	dirty  atomic.Bool      // set after an addition and cleared before the window is taken, so that none is missed

	// Guarded by Map.mu.
	warm      bool // some seat has decayed attempts
	viewerSum int
	won       [pageSeats]float32
	lost      [pageSeats]float32
	viewers   [pageSeats]int32
}

// tally needs only 32 bits, because it is emptied every second.
type tally struct{ won, lost atomic.Uint32 }

func (t *tally) add(won bool, n uint32) {
	if won {
		t.won.Add(n)
	} else {
		t.lost.Add(n)
	}
}

// take reads before it swaps, which is cheaper because most counts are 0.
func (t *tally) take() (won, lost uint32) {
	if t.won.Load() != 0 {
		won = t.won.Swap(0)
	}
	if t.lost.Load() != 0 {
		lost = t.lost.Swap(0)
	}
	return won, lost
}

func (p *page) add(i uint32, won bool, n uint32) {
	p.window[i].add(won, n)
	if !p.dirty.Load() { // without a write, cores can share the cache line of a hot page
		p.dirty.Store(true)
	}
}

func (p *page) tick(d decay) {
	switch {
	case p.dirty.Swap(false):
		p.fold(d)
	case p.warm:
		p.decayOnly(d)
	}
}

func (p *page) fold(d decay) {
	for i := range p.window {
		won, lost := p.window[i].take()
		p.won[i] = p.won[i]*d.all + float32(won)*d.window
		p.lost[i] = p.lost[i]*d.all + float32(lost)*d.window
	}
	p.forget()
}

func (p *page) decayOnly(d decay) {
	for i := range p.won {
		p.won[i] *= d.all
		p.lost[i] *= d.all
	}
	p.forget()
}

func (p *page) forget() {
	p.warm = false
	for i := range p.won {
		if p.won[i]+p.lost[i] < forgotten {
			p.won[i] = 0
			p.lost[i] = 0
		} else {
			p.warm = true
		}
	}
}

func (p *page) idle() bool { return !p.warm && p.viewerSum == 0 && !p.dirty.Load() }

func (p *page) score(i int) float32 { return p.won[i] + p.lost[i] + viewerWeight*float32(p.viewers[i]) }
