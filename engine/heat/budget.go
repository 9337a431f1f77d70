package heat

import (
	"cmp"
	"maps"
	"slices"
	"sync/atomic"
)

// This file keeps the heat maps of all events within their limits on memory and on the number of events. When room is short, the
// events with the fewest claims and viewers lose their maps.

// A budget limits memory by counting pages, the blocks of counters for 256 seats. left is the number of pages that may still be
// allocated, 0 <= left <= max. A nil budget has no limit.
type budget struct {
	max  int64
	left atomic.Int64
}

func newBudget(pages int64) *budget {
	b := &budget{max: pages}
	b.left.Store(pages)
	return b
}

// take reserves one page. It returns false if none is left.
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

// give returns n pages to the budget.
func (b *budget) give(n int64) {
	if b != nil {
		b.left.Add(n)
	}
}

// used returns the number of pages that exist.
func (b *budget) used() int64 { return b.max - max(b.left.Load(), 0) }

// makeRoom drops the maps of quiet events, which have no recent claims and no viewers; dropIdle ends such a map, and reports whether
// it did. Then makeRoom drops the least busy maps, until an eighth of the limit on events and an eighth of the limit on pages are
// unused. That leaves room for events that become busy before the next tick. Ticks come about once a second.
func (h *Heat) makeRoom() {
	h.mu.Lock()
	defer h.mu.Unlock()

	// Claims read h.maps without a lock, so change a copy, and publish it at the end.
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

// coldest orders events by claims and viewers, those with the fewest first. Ties go to the newest event. A map's Pulse is its
// summary as of the last tick, and a viewer is a person who is looking at seats.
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
