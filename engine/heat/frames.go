package heat

import (
	"iter"
	"slices"
)

// This file computes the updates of a live heat map for browsers. A seat's heat is reduced to a class from 0 to 7, and a frame lists
// only the classes that have changed. A frame has a limited size, so it sends the hottest changes first, and a "sweep" through the
// seats in order catches up on the rest.

// FrameSeats is the recommended limit of seats in a live frame.
const FrameSeats = 512

// Frames computes, frame by frame, which heat classes (0 for quiet to MaxClass) have changed, for an event's subscribers. It
// remembers what it has sent, one byte a seat, so each group of subscribers (a hub) has its own Frames. Invariant: a subscriber
// that received a Snapshot and every Change after it has exactly the classes in the fields sent and sections.
type Frames struct {
	shape    *Shape
	sent     []uint8 // the class last sent, by seat
	warm     []int   // for each page of 256 seats, how many have sent > 0
	sections []uint8
	cursor   uint32 // the seat at which the next sweep starts
}

// Change is a frame: the seats and sections whose class differs from the one last sent.
type Change struct {
	Sections []ClassAt
	Seats    []ClassAt // the hottest first; if there are too many, some of the others follow
	More     bool      // further changes come with the next frames
}

// ClassAt is the new class of a seat or section.
type ClassAt struct {
	Index uint32
	Class uint8 // 0…MaxClass
}

// Snapshot holds all classes as last sent, two per byte, the lower bits first: seat i is in byte i/2, at bits 4·(i mod 2) and up.
// Sections are packed in the same way.
type Snapshot struct{ Sections, Seats []byte }

// NewFrames returns Frames in which every class is 0.
func NewFrames(shape *Shape) *Frames {
	return &Frames{
		shape:    shape,
		sent:     make([]uint8, shape.seats),
		warm:     make([]int, (shape.seats+pageSeats-1)/pageSeats),
		sections: make([]uint8, shape.Sections()),
	}
}

// Snapshot returns the current state for a new subscriber.
func (f *Frames) Snapshot() Snapshot { return Snapshot{nibbles(f.sections), nibbles(f.sent)} }

func nibbles(classes []uint8) []byte {
	out := make([]byte, (len(classes)+1)/2)
	for i, c := range classes {
		out[i/2] |= c << (4 * (i % 2))
	}
	return out
}

// next returns a frame of at most limit seats and limit sections from m. A nil m means that
// the event is quiet. If more seats have changed, three quarters of the frame are the
// hottest of them, and one quarter are the next in seat order. So seats that have cooled
// are sent too, however hot the others are.
func (f *Frames) next(m *Map, limit int) Change {
	if m != nil {
		m.mu.Lock()
		defer m.mu.Unlock()
	}
	var c Change
	c.Sections, c.More = f.changedSections(m, limit)
	seats := f.changedSeats(m, limit)
	c.More = c.More || seats.count > limit
	for _, r := range f.choose(seats, limit) {
		class := classOf(r.Score)
		f.markSent(r.Seat, class)
		c.Seats = append(c.Seats, ClassAt{r.Seat, class})
	}
	return c
}

// choose returns the changed seats that this frame sends. If not all fit, it moves the cursor past the swept seats.
func (f *Frames) choose(s changedSeats, limit int) []Ranked {
	if s.count <= limit {
		return s.hottest
	}
	chosen := s.hottest[:limit-len(s.sweep)]
	for _, r := range s.sweep {
		if !slices.Contains(chosen, r) {
			chosen = append(chosen, r)
		}
	}
	f.cursor = s.sweep[len(s.sweep)-1].Seat + 1
	return chosen
}

func (f *Frames) markSent(seat uint32, class uint8) {
	switch was := f.sent[seat]; {
	case was == 0 && class > 0:
		f.warm[seat>>pageBits]++
	case was > 0 && class == 0:
		f.warm[seat>>pageBits]--
	}
	f.sent[seat] = class
}

func (f *Frames) changedSections(m *Map, limit int) (changed []ClassAt, more bool) {
	for i := range f.sections {
		class := uint8(0)
		if m != nil {
			from, to := f.shape.span(i)
			class = sectionClass(m.sections[i].attempts()+viewerWeight*float64(m.sectionViewers[i]), to-from)
		}
		if class == f.sections[i] {
			continue
		}
		if len(changed) == limit {
			return changed, true
		}
		f.sections[i] = class
		changed = append(changed, ClassAt{uint32(i), class})
	}
	return changed, false
}

// changedSeats summarizes the seats whose class differs from the class last sent.
type changedSeats struct {
	count   int
	hottest []Ranked // at most limit
	sweep   []Ranked // the first limit/4 from the cursor on, continuing at seat 0
}

func (f *Frames) changedSeats(m *Map, limit int) changedSeats {
	var before, after []Ranked // changed seats before and after the cursor
	t := top{n: limit}
	sweepSize := max(limit/4, 1)
	count := 0
	for i := range f.warm {
		for r := range f.changedIn(m, i) {
			count++
			t.add(r)
			if r.Seat < f.cursor && len(before) < sweepSize {
				before = append(before, r)
			} else if r.Seat >= f.cursor && len(after) < sweepSize {
				after = append(after, r)
			}
		}
	}
	sweep := append(after, before...)
	return changedSeats{count, t.result(), sweep[:min(sweepSize, len(sweep))]}
}

// changedIn yields the changed seats of a page.
func (f *Frames) changedIn(m *Map, i int) iter.Seq[Ranked] {
	return func(yield func(Ranked) bool) {
		var p *page
		if m != nil {
			p = m.pages[i].Load()
		}
		if p == nil && f.warm[i] == 0 {
			return
		}
		for s := i * pageSeats; s < min((i+1)*pageSeats, len(f.sent)); s++ {
			score := float32(0)
			if p != nil {
				score = p.score(s % pageSeats)
			}
			if classOf(score) != f.sent[s] && !yield(Ranked{uint32(s), score}) {
				return
			}
		}
	}
}
