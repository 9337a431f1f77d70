package heat

import (
	"iter"
	"slices"
)

// FrameSeats is the recommended limit of seats in a live frame.
const FrameSeats = 512

// Frames computes which heat classes have changed, for one group of an event's subscribers. It remembers what it has sent, one
// byte a seat. A subscriber that has a Snapshot and every Change after it has exactly the classes in sent and sections.
type Frames struct {
	shape    *Shape
	sent     []uint8
	warm     []int // by page: the seats last sent with a class above 0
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

// next returns a frame from m, which is nil for a quiet event. If more seats have changed than fit, the hottest fill three
// quarters of the frame. The rest goes to the sweep, which continues in seat order where the previous frame stopped, so that
// seats that have cooled are sent too.
func (f *Frames) next(m *Map, limit int) Change {
	if m != nil {
		m.mu.Lock()
		defer m.mu.Unlock()
	}
	var change Change
	change.Sections, change.More = f.changedSections(m, limit)
	seats := f.changedSeats(m, limit)
	change.More = change.More || seats.count > limit
	for _, seat := range f.choose(seats, limit) {
		class := classOf(seat.Score)
		f.markSent(seat.Seat, class)
		change.Seats = append(change.Seats, ClassAt{seat.Seat, class})
	}
	return change
}

func (f *Frames) choose(changed changedSeats, limit int) []Ranked {
	if changed.count <= limit {
		return changed.hottest
	}

	chosen := changed.hottest[:limit-len(changed.sweep)]
	for _, seat := range changed.sweep {
		if !slices.Contains(chosen, seat) {
			chosen = append(chosen, seat)
		}
	}
	f.cursor = changed.sweep[len(changed.sweep)-1].Seat + 1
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

type changedSeats struct {
	count   int
	hottest []Ranked
	sweep   []Ranked // the first limit/4 from the cursor on, continuing at seat 0
}

func (f *Frames) changedSeats(m *Map, limit int) changedSeats {
	var before, after []Ranked
	hottest := top{n: limit}
	sweepSize := max(limit/4, 1)
	count := 0
	for i := range f.warm {
		for seat := range f.changedIn(m, i) {
			count++
			hottest.add(seat)
			if seat.Seat < f.cursor && len(before) < sweepSize {
				before = append(before, seat)
			} else if seat.Seat >= f.cursor && len(after) < sweepSize {
				after = append(after, seat)
			}
		}
	}
	sweep := append(after, before...)
	return changedSeats{count, hottest.result(), sweep[:min(sweepSize, len(sweep))]}
}

func (f *Frames) changedIn(m *Map, pageIndex int) iter.Seq[Ranked] {
	return func(yield func(Ranked) bool) {
		var counters *page
		if m != nil {
			counters = m.pages[pageIndex].Load()
		}

		if counters == nil && f.warm[pageIndex] == 0 {
			return
		}
		for seat := pageIndex * pageSeats; seat < min((pageIndex+1)*pageSeats, len(f.sent)); seat++ {
			score := float32(0)
			if counters != nil {
				score = counters.score(seat % pageSeats)
			}
			if classOf(score) != f.sent[seat] && !yield(Ranked{uint32(seat), score}) {
				return
			}
		}
	}
}
