package boxoffice

import (
	"cmp"
	"slices"
)

// ScanKind says what a scan means. The numbers are in snapshots and never change.
type ScanKind uint8

// The kinds of scans.
const (
	ScanEntry ScanKind = 0
	ScanExit  ScanKind = 1
	// ScanDuplicate is an entry at an offline door that conflicts with another entry. It does not count, unless an exit between the
	// two is reported later.
	ScanDuplicate ScanKind = 2
)

// Scan is one scan of a ticket.
type Scan struct {
	Number uint32 // orders scans with the same time
	Kind   ScanKind
	At     int64 // unix ms
	Door   string
}

// ScanTimeline lists the scans of a ticket, oldest first. Offline doors report late and in any order, so a scan is judged by its
// neighbors in time.
type ScanTimeline []Scan

func (t ScanTimeline) indexFor(s Scan) (int, bool) {
	return slices.BinarySearchFunc(t, s, func(a, b Scan) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Number, b.Number)) })
}

// With returns the timeline with a scan added or replaced. It may change t.
func (t ScanTimeline) With(s Scan) ScanTimeline {
	i, found := t.indexFor(s)
	if !found {
		return slices.Insert(t, i, s)
	}
	t[i] = s
	return t
}

// Without returns the timeline without a scan. It may change t.
func (t ScanTimeline) Without(s Scan) ScanTimeline {
	if i, found := t.indexFor(s); found {
		return slices.Delete(t, i, i+1)
	}
	return t
}

// Arrival returns the first entry, if any.
func (t ScanTimeline) Arrival() (first Scan, ok bool) {
	if i := slices.IndexFunc(t, func(s Scan) bool { return s.Kind == ScanEntry }); i >= 0 {
		return t[i], true
	}
	return Scan{}, false
}

// Last returns the newest scan that counts, if any.
func (t ScanTimeline) Last() (last Scan, ok bool) {
	for _, s := range slices.Backward(t) {
		if s.Kind != ScanDuplicate {
			return s, true
		}
	}
	return Scan{}, false
}

// Inside reports whether the ticket's holder has entered, and has not left since.
func (t ScanTimeline) Inside() bool {
	last, ok := t.Last()
	return ok && last.Kind == ScanEntry
}

// Before returns the scans that were made before s.
func (t ScanTimeline) Before(s Scan) ScanTimeline {
	i, _ := t.indexFor(s)
	return t[:i]
}

func (t ScanTimeline) after(s Scan) ScanTimeline {
	i, found := t.indexFor(s)
	if found {
		i++
	}
	return t[i:]
}

// Conflict returns the entry, if any, that rules out the entry s because no exit lies between them.
func (t ScanTimeline) Conflict(s Scan) (other Scan, ok bool) {
	if last, ok := t.Before(s).Last(); ok && last.Kind == ScanEntry {
		return last, true
	}
	for _, next := range t.after(s) {
		if next.Kind != ScanDuplicate {
			return next, next.Kind == ScanEntry
		}
	}
	return Scan{}, false
}

// Cleared returns the duplicate, if any, that an exit in the timeline has turned into a re-entry.
func (t ScanTimeline) Cleared(exit Scan) (reentry Scan, ok bool) {
	later := t.after(exit)
	if len(later) == 0 || later[0].Kind != ScanDuplicate {
		return Scan{}, false
	}
	_, conflicts := t.Conflict(later[0])
	return later[0], !conflicts
}

// MaxScans is how many scans of a ticket are kept.
const MaxScans = 200

// Surplus returns the scan to drop if there are too many: the oldest, except for the arrival.
func (t ScanTimeline) Surplus() (oldest Scan, ok bool) {
	if len(t) <= MaxScans {
		return Scan{}, false
	}
	if t[0].Kind == ScanEntry {
		return t[1], true
	}
	return t[0], true
}
