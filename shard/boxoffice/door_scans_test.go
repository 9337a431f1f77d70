package boxoffice

import (
	"math/rand/v2"
	"testing"
)

// report adds a scan as the box office does.
func report(t ScanTimeline, s Scan) ScanTimeline {
	if _, conflicts := t.Conflict(s); conflicts && s.Kind == ScanEntry {
		s.Kind = ScanDuplicate
	}
	t = t.With(s)
	if s.Kind == ScanExit {
		if reentry, ok := t.Cleared(s); ok {
			reentry.Kind = ScanEntry
			t = t.With(reentry)
		}
	}
	return t
}

// TestTheOrderOfReportsDoesNotMatter: the holder is inside exactly if the newest scan was at an entrance.
func TestTheOrderOfReportsDoesNotMatter(t *testing.T) {
	dice := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		kinds := make([]ScanKind, 1+dice.IntN(7))
		entered := false
		for i := range kinds {
			kinds[i] = ScanKind(dice.IntN(2))
			entered = entered || kinds[i] == ScanEntry
		}
		var timeline ScanTimeline
		for n, at := range dice.Perm(len(kinds)) {
			timeline = report(timeline, Scan{Number: uint32(n + 1), Kind: kinds[at], At: int64(at)})
		}
		if _, came := timeline.Arrival(); came != entered || timeline.Inside() != (kinds[len(kinds)-1] == ScanEntry) {
			t.Fatalf("%v became %+v", kinds, timeline)
		}
		for _, s := range timeline {
			if _, conflicts := timeline.Conflict(s); conflicts && s.Kind == ScanEntry {
				t.Fatalf("%v: two entries count without an exit between them: %+v", kinds, timeline)
			}
		}
	}
}
