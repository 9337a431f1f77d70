package engine_test

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
)

func TestSmallClaimDoesNotWaitForTheLargeOnesOfItsBatch(t *testing.T) {
	t.Parallel()
	const rooms, stays = 15, 20
	e, nights, seats := longRun(t, 8, rooms*stays+1, 1)
	var rs []engine.HoldRequest
	for stay := range slices.Chunk(seats[1:], rooms) {
		rs = append(rs, engine.HoldRequest{EventID: nights[0], Through: nights[7], SeatIDs: stay, HolderID: "ada"})
	}
	rs = append(rs, engine.HoldRequest{EventID: nights[0], SeatIDs: seats[:1], HolderID: "bob"})
	noError(t, e.Release(t.Context(), engine.ReleaseRequest{HoldID: claim(t, e, rs[0]).HoldID})) // only a cached span is batched

	var answers sync.WaitGroup
	answers.Add(len(rs))
	smallAnswered := make(chan struct{})
	unblock := sync.OnceFunc(func() { close(smallAnswered) })
	timeout := time.AfterFunc(20*time.Second, unblock)
	e.HoldAsync(t.Context(), rs, func(i int, r engine.HoldResult) {
		defer answers.Done()
		if r.Err != nil {
			t.Errorf("claim %d: %v", i, r.Err)
		}
		if i == stays {
			unblock()
		}
		<-smallAnswered
	})
	answers.Wait()
	if !timeout.Stop() {
		t.Error("the small claim was answered only after the large ones")
	}
}
