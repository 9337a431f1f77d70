package live

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine"
)

// backlog holds the changes that some followers have not been sent, so that the hub can build their deltas without reading the
// event again. It keeps only the last change of each seat and area, which bounds its size. Only the hub's goroutine uses it.
type backlog struct {
	seats lastChanges[engine.SeatChange]
	areas lastChanges[engine.AreaFree]
}

// add records a delta, and forgets the changes up to oldestVersion, which all subscribers have.
func (b *backlog) add(delta engine.Delta, oldestVersion uint64) {
	b.seats.add(delta.Seats, func(c engine.SeatChange) uint32 { return c.Seat }, delta.To, oldestVersion)
	b.areas.add(delta.Areas, func(a engine.AreaFree) uint32 { return a.Index }, delta.To, oldestVersion)
}

func (b *backlog) delta(from, to uint64) engine.Delta {
	return engine.Delta{From: from, To: to, Seats: b.seats.since(from), Areas: b.areas.since(from)}
}

// lastChanges is sorted by the seat's or area's index.
type lastChanges[T any] []lastChange[T]

type lastChange[T any] struct {
	change  T
	version uint64 // the version at the end of the delta that brought the change
}

func (l *lastChanges[T]) add(changes []T, index func(T) uint32, version, oldestVersion uint64) {
	old := slices.DeleteFunc(*l, func(entry lastChange[T]) bool { return entry.version <= oldestVersion })
	sorted := slices.SortedFunc(slices.Values(changes), func(a, b T) int { return cmp.Compare(index(a), index(b)) })

	merged := make(lastChanges[T], 0, len(old)+len(changes))
	for _, change := range sorted {
		for len(old) > 0 && index(old[0].change) < index(change) {
			merged = append(merged, old[0])
			old = old[1:]
		}
		for len(old) > 0 && index(old[0].change) == index(change) {
			old = old[1:]
		}
		merged = append(merged, lastChange[T]{change, version})
	}
	*l = append(merged, old...)
}

func (l *lastChanges[T]) since(version uint64) []T {
	changes := make([]T, 0, len(*l))
	for _, entry := range *l {
		if entry.version > version {
			changes = append(changes, entry.change)
		}
	}
	return changes
}
