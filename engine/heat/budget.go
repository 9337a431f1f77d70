package heat

import (
	"cmp"
	"maps"
	"slices"
	"sync/atomic"
)

// A budget limits the number of pages. A nil budget has no limit.
type budget struct {
	max  int64
	left atomic.Int64
}

func newBudget(pages int64) *budget {
	b := &budget{max: pages}
	b.left.Store(pages)
	return b
}

func (b *budget) take() bool {
	if b == nil {
		return true
	}
	if b.left.Add(-1) < 0 {
		b.left.Add(1)
		return false
	}
	return true
}

func (b *budget) give(n int64) {
	if b != nil {
		b.left.Add(n)
	}
}

func (b *budget) used() int64 { return b.max - max(b.left.Load(), 0) }

// makeRoom drops the maps of quiet events, and then the coldest, until an eighth of each limit is free for events that become
// busy before the next tick.
func (h *Heat) makeRoom() {
	h.mu.Lock()
	defer h.mu.Unlock()

	// Claims read h.maps without a lock, so change a copy.
	all := maps.Clone(*h.maps.Load())
	maps.DeleteFunc(all, func(_ Key, m *Map) bool { return m.dropIdle() })
	for _, event := range coldest(all) {
		roomForEvents := len(all) <= h.cfg.MaxEvents-h.cfg.MaxEvents/8
		roomForPages := h.budget.used() <= h.budget.max-h.budget.max/8
		if roomForEvents && roomForPages {
			break
		}
		all[event].drop()
		delete(all, event)
	}
	h.maps.Store(&all)
}

func coldest(all map[Key]*Map) []Key {
	score := make(map[Key]float64, len(all))
	for event, m := range all {
		pulse := m.Pulse()
		score[event] = pulse.Attempts + viewerWeight*float64(pulse.Viewers)
	}
	return slices.SortedFunc(maps.Keys(all), func(a, b Key) int {
		return cmp.Or(cmp.Compare(score[a], score[b]), cmp.Compare(b.Event, a.Event), cmp.Compare(b.Group, a.Group))
	})
}
