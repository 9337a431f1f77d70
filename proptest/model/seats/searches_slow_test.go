//go:build slow

package seats

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/transport/charts/sample"
)

// Random runs never fill a stadium, so this one compares the searches of a whole sale, down to the last scraps.
func TestSearchesUntilAStadiumIsSoldOut(t *testing.T) {
	t.Parallel()
	spec := planOf(t, sample.Metalist, "csv")
	s := newStadium(t, spec)
	var out shard.Result
	var buffers seating.Buffers
	for i, c := range mixedClaims(spec, false) {
		e := s.Event(0)
		want, ok := e.Plan().FindBest(c.Items[0].Best, e.FreeFor(nil, 0), seating.OrphansAvoid, &buffers)
		s.Apply(runStart, &c, &out)
		if ok != (out.Err == nil) || ok && !slices.Equal(out.Granted[0].Seats, want) {
			t.Fatalf("claim %d, %+v: got %+v, %v, want %v", i, c.Items[0].Best, out.Granted, out.Err, want)
		}
	}
	if left := s.Event(0).Counts().Available; left > 0 {
		t.Errorf("%d seats are left", left)
	}
	if err := s.Check(); err != nil {
		t.Error(err)
	}
}
