package heat

import (
	"cmp"
	"slices"
)

// This file finds an event's hottest seats. A seat's score is its recent claims, which decay over time, plus the people who are
// looking at it. The scores are kept in pages of 256 seats, and a page is "warm" if it has recent claims.

// Hottest returns the n seats with the highest scores above 0, the hottest first.
func (m *Map) Hottest(n int) []Ranked {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.hottest(n)
}

// Ranked is a seat and its score.
type Ranked struct {
	Seat  uint32  // index in chart order
	Score float32 // decayed attempts plus viewers
}

// byScore orders the hottest seats first, breaking ties by the lower number.
func byScore(a, b Ranked) int {
	return cmp.Or(cmp.Compare(b.Score, a.Score), cmp.Compare(a.Seat, b.Seat))
}

// top keeps the n hottest of the seats added to it, which must come in ascending order. It
// collects twice as many before it sorts and cuts. So a seat costs O(log n) at most, and
// most seats cost one comparison.
type top struct {
	n      int
	list   []Ranked
	full   bool    // cut has dropped seats, so lowest is set
	lowest float32 // when full: the lowest score kept; a later seat with this score has a higher number and ranks lower
}

func (t *top) add(r Ranked) {
	tooCold := t.full && r.Score <= t.lowest
	if tooCold || t.n == 0 {
		return
	}
	t.list = append(t.list, r)
	if len(t.list) >= 2*t.n {
		t.cut()
	}
}

// cut sorts the list, and drops all but the n hottest seats.
func (t *top) cut() {
	slices.SortFunc(t.list, byScore)
	if len(t.list) > t.n {
		t.list = t.list[:t.n]
		t.full = true
		t.lowest = t.list[t.n-1].Score
	}
}

// result returns the n hottest seats in order.
func (t *top) result() []Ranked {
	t.cut()
	return t.list
}

func (m *Map) hottest(n int) []Ranked {
	t := top{n: max(n, 0)}
	for i := range m.pages {
		p := m.pages[i].Load()
		if p == nil {
			continue
		}
		if !p.warm && p.viewerSum == 0 { // all its scores are 0
			continue
		}
		for j := range p.won {
			if s := p.score(j); s > 0 {
				t.add(Ranked{uint32(i*pageSeats + j), s})
			}
		}
	}
	return t.result()
}
