package continuous

import (
	"slices"
	"sort"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
)

// maxSamples bounds the samples during an outage of the object store. At the limit, every second one is dropped.
const maxSamples = 2048

// sample is what a node knew to be committed at a moment. These moments are those to which the backup can be restored.
type sample struct {
	known command.Vector
	wall  time.Time // by the engine's clock; a restore compares its target time with this
	taken time.Time // monotonic
}

// samples lists the samples whose entries are not all uploaded yet, the oldest first. They record by when entries were committed,
// however late the upload is.
type samples []sample

// add ignores a sample if nothing has been committed since the last.
func (s *samples) add(next sample) {
	all := *s
	if len(all) > 0 && slices.Equal(all[len(all)-1].known, next.known) {
		return
	}
	if len(all) == maxSamples {
		for i := range maxSamples / 2 {
			all[i] = all[2*i]
		}
		all = all[:maxSamples/2]
	}
	*s = append(all, next)
}

func (s *samples) drop(stored []uint64) {
	all := *s
	firstPending := sort.Search(len(all), func(i int) bool { return !covers(stored, all[i].known) })
	*s = slices.Delete(all, 0, firstPending)
}

// after returns a copy of the samples taken after t.
func (s samples) after(t time.Time) samples {
	return slices.Clone(s[sort.Search(len(s), func(i int) bool { return s[i].taken.After(t) }):])
}

func (s samples) lag() time.Duration {
	if len(s) == 0 {
		return 0
	}
	return time.Since(s[0].taken)
}

func covers(stored []uint64, v command.Vector) bool {
	for group, p := range v {
		if group >= len(stored) || stored[group] < p.Index {
			return false
		}
	}
	return len(stored) > 0
}
