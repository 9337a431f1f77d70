package live

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine"
)

// Under load, the subscribers to an event's seats take turns at getting its changes, so they are at many different versions. The
// backlog lets the event's hub build a delta for each of them without reading the event again. Only the hub's goroutine uses it.

// backlog holds the changes that some subscribers have not been sent. It keeps only the last change of each seat and each standing
// area, so its size is bounded by the size of the event.
type backlog struct {
	seats lastChanges[engine.SeatChange]
	areas lastChanges[engine.AreaFree]
}

// add records the hub's next delta. It forgets the changes up to oldestVersion, which all subscribers have.
func (b *backlog) add(delta engine.Delta, oldestVersion uint64) {
	b.seats.add(delta.Seats, func(c engine.SeatChange) uint32 { return c.Seat }, delta.To, oldestVersion)
	b.areas.add(delta.Areas, func(a engine.AreaFree) uint32 { return a.Index }, delta.To, oldestVersion)
}

// delta returns the net change from a subscriber's version to the hub's.
func (b *backlog) delta(from, to uint64) engine.Delta {
	return engine.Delta{From: from, To: to, Seats: b.seats.since(from), Areas: b.areas.since(from)}
}

// lastChanges lists the last change of each seat or area, in ascending order of the seat's or area's index.
type lastChanges[T any] []lastChange[T]

type lastChange[T any] struct {
	change  T
	version uint64 // the version at the end of the delta that brought the change
}

// add merges the changes of a new version into the list, and drops the entries up to oldestVersion. index returns the seat or area
// that a change is about.
func (l *lastChanges[T]) add(changes []T, index func(T) uint32, version, oldestVersion uint64) {
	old := slices.DeleteFunc(*l, func(entry lastChange[T]) bool { return entry.version <= oldestVersion })
	sorted := slices.SortedFunc(slices.Values(changes), func(a, b T) int { return cmp.Compare(index(a), index(b)) })

	// Merge the two sorted lists. A new change replaces an old entry with the same index.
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

// since returns the changes that are newer than version.
func (l *lastChanges[T]) since(version uint64) []T {
	changes := make([]T, 0, len(*l))
	for _, entry := range *l {
		if entry.version > version {
			changes = append(changes, entry.change)
		}
	}
	return changes
}
