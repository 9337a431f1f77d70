// Package passage orders the scans of one ticket, at entrances and exits, by the time at which they were made. Doors that were
// offline report theirs late and in any order, so a scan is judged by its neighbors in time, and not by what was reported last.
package passage

import (
	"cmp"
	"slices"
)

// Kind says what a scan means. The numbers are in snapshots and never change.
type Kind uint8

// The kinds of scans.
const (
	Entry Kind = 0
	Exit  Kind = 1
	// Duplicate is an entry at an offline door that conflicts with another entry. It does not count, unless an exit between the
	// two is reported later.
	Duplicate Kind = 2
)

// Scan is one scan of a ticket.
type Scan struct {
	Number uint32 // orders scans with the same time
	Kind   Kind
	At     int64 // unix ms
	Door   string
}

// Timeline has the scans of a ticket, oldest first.
type Timeline []Scan

// place returns the index that a scan has, or would get.
func (t Timeline) place(s Scan) (int, bool) {
	return slices.BinarySearchFunc(t, s, func(a, b Scan) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Number, b.Number)) })
}

// With returns the timeline with a scan added or replaced. It may change t.
func (t Timeline) With(s Scan) Timeline {
	i, found := t.place(s)
	if !found {
		return slices.Insert(t, i, s)
	}
	t[i] = s
	return t
}

// Without returns the timeline without a scan. It may change t.
func (t Timeline) Without(s Scan) Timeline {
	if i, found := t.place(s); found {
		return slices.Delete(t, i, i+1)
	}
	return t
}

// Arrival returns the first entry; ok is false if there is none.
func (t Timeline) Arrival() (first Scan, ok bool) {
	if i := slices.IndexFunc(t, func(s Scan) bool { return s.Kind == Entry }); i >= 0 {
		return t[i], true
	}
	return Scan{}, false
}

// Last returns the newest scan that counts; ok is false if there is none.
func (t Timeline) Last() (last Scan, ok bool) {
	for _, s := range slices.Backward(t) {
		if s.Kind != Duplicate {
			return s, true
		}
	}
	return Scan{}, false
}

// Inside reports whether the ticket's holder has entered, and has not left since.
func (t Timeline) Inside() bool {
	last, ok := t.Last()
	return ok && last.Kind == Entry
}

// Before returns the scans that were made before s.
func (t Timeline) Before(s Scan) Timeline {
	i, _ := t.place(s)
	return t[:i]
}

// after returns the scans that were made after s.
func (t Timeline) after(s Scan) Timeline {
	i, found := t.place(s)
	if found {
		i++
	}
	return t[i:]
}

// Conflict returns the entry that rules out the entry s, because no exit lies between them; ok is false if there is none.
func (t Timeline) Conflict(s Scan) (other Scan, ok bool) {
	if last, ok := t.Before(s).Last(); ok && last.Kind == Entry {
		return last, true
	}
	for _, next := range t.after(s) {
		if next.Kind != Duplicate {
			return next, next.Kind == Entry
		}
	}
	return Scan{}, false
}

// Cleared returns the duplicate that an exit, which is in the timeline, has turned into a re-entry; ok is false if there is none.
func (t Timeline) Cleared(exit Scan) (reentry Scan, ok bool) {
	later := t.after(exit)
	if len(later) == 0 || later[0].Kind != Duplicate {
		return Scan{}, false
	}
	_, conflicts := t.Conflict(later[0])
	return later[0], !conflicts
}

// MaxScans is how many scans of a ticket are kept.
const MaxScans = 200

// Surplus returns the scan to drop if there are too many: the oldest, except for the arrival. ok is false if all can stay.
func (t Timeline) Surplus() (oldest Scan, ok bool) {
	if len(t) <= MaxScans {
		return Scan{}, false
	}
	if t[0].Kind == Entry {
		return t[1], true
	}
	return t[0], true
}
