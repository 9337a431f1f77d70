package heat

import (
	"cmp"
	"slices"
)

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

func byScore(a, b Ranked) int {
	return cmp.Or(cmp.Compare(b.Score, a.Score), cmp.Compare(a.Seat, b.Seat))
}

// top keeps the n hottest seats, which must be added in ascending order. It collects 2n before it sorts and cuts, so most seats
// cost one comparison and none more than O(log n).
type top struct {
	n      int
	list   []Ranked
	full   bool
	lowest float32 // the lowest score kept, once full; a later seat with this score ranks lower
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

func (t *top) cut() {
	slices.SortFunc(t.list, byScore)
	if len(t.list) > t.n {
		t.list = t.list[:t.n]
		t.full = true
		t.lowest = t.list[t.n-1].Score
	}
}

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
		if !p.warm && p.viewerSum == 0 {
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
