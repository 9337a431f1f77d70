package forward

import (
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
)

func TestLargeClaimsShareNoBatchWithOtherCallers(t *testing.T) {
	claim := func(key apikey.ID, seats int) *propose.Request {
		r := propose.NewRequest()
		r.Cmd = &shard.Hold{Seats: make([]uint32, seats)}
		r.APIKey = key
		return r
	}
	f := &Forwarder{}
	var lanes []*lane
	for class := range 1 + largeClasses {
		l := f.lane("leader", 1, class)
		l.carriers = batchesInFlight // so that nothing is sent
		lanes = append(lanes, l)
	}

	requests := []*propose.Request{claim(1, 900), claim(1, 2), claim(2, 900), claim(2, 2), claim(1, 900)}
	f.ProposeMany("leader", 1, propose.NewBatch(requests), time.Time{})
	var got [][]int
	for _, l := range lanes {
		var indexes []int
		for _, pending := range l.pending {
			indexes = append(indexes, slices.Index(requests, pending.Request))
		}
		if indexes != nil {
			got = append(got, indexes)
		}
	}
	if want := [][]int{{1, 3}, {0, 4}, {2}}; !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("the lanes have the requests %v, want %v", got, want)
	}
}
