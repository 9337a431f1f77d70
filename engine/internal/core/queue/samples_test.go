package queue

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/engine/onsale"
)

func TestSamplesKeepARushInBoundedMemory(t *testing.T) {
	var s samples
	const day = 24 * 60 * 12
	for i := range day {
		s.add(Sample{int64(5 * i), onsale.Line{Waiting: max(0, min(1000*i, 20_000-1000*i)), Inside: 1 + i%2}})
	}
	peak := slices.MaxFunc(s.list, func(a, b Sample) int { return a.Waiting - b.Waiting })
	if len(s.list) != maxSamples || s.list[0].At != 0 || peak.At != 50 || s.list[maxSamples-newestSamples].At != 5*(day-newestSamples) {
		t.Errorf("%d samples from %d, with the peak %+v", len(s.list), s.list[0].At, peak)
	}
}
