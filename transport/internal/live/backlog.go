package live

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine"
)

// backlog has the changes that some of a hub's followers have not been sent, so that followers at many versions cause no further
// reads of the event. It has at most one entry for each seat and area.
type backlog struct {
	seats lastChanges[engine.SeatChange]
	areas lastChanges[engine.AreaFree]
}

// add adds the hub's next delta, and forgets the changes up to the version that all followers have.
func (b *backlog) add(d engine.Delta, oldestVersion uint64) {
	b.seats.add(d.Seats, func(c engine.SeatChange) uint32 { return c.Seat }, d.To, oldestVersion)
	b.areas.add(d.Areas, func(a engine.AreaFree) uint32 { return a.Index }, d.To, oldestVersion)
}

// delta returns the net change from a follower's version to the hub's.
func (b *backlog) delta(from, to uint64) engine.Delta {
	return engine.Delta{From: from, To: to, Seats: b.seats.since(from), Areas: b.areas.since(from)}
}

// lastChanges has the last change of each seat or area, by ascending index.
type lastChanges[T any] []lastChange[T]

type lastChange[T any] struct {
	change  T
	version uint64
}

func (l *lastChanges[T]) add(changes []T, index func(T) uint32, version, oldestVersion uint64) {
	old := slices.DeleteFunc(*l, func(c lastChange[T]) bool { return c.version <= oldestVersion })
	merged := make(lastChanges[T], 0, len(old)+len(changes))
	for _, c := range slices.SortedFunc(slices.Values(changes), func(a, b T) int { return cmp.Compare(index(a), index(b)) }) {
		for ; len(old) > 0 && index(old[0].change) <= index(c); old = old[1:] {
			if index(old[0].change) < index(c) {
				merged = append(merged, old[0])
			}
		}
		merged = append(merged, lastChange[T]{c, version})
	}
	*l = append(merged, old...)
}

func (l *lastChanges[T]) since(version uint64) []T {
	changes := make([]T, 0, len(*l))
	for _, c := range *l {
		if c.version > version {
			changes = append(changes, c.change)
		}
	}
	return changes
}
