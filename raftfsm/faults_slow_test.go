//go:build slow

package raftfsm

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
)

// TestCrowd: many callers claim the same seats of three replicas. Each seat is granted once, and all replicas end
// with equal states.
func TestCrowd(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1)
	ev := c.event(1, "a:2026-01-01", 500)
	var wins atomic.Int64
	var owner [500]atomic.Int64
	var wg sync.WaitGroup
	for caller := range 200 {
		wg.Go(func() {
			for seat := range uint32(500) {
				r := propose.NewRequest()
				r.Envelope = command.Envelope{Cmd: &shard.Hold{Event: ev, Seats: append(r.Seats(1)[:0], (seat+uint32(caller))%500), TTL: 600_000, Holder: []byte("h")}}
				if err := c.leader(1).Propose(context.Background(), r); err != nil {
					t.Error(err)
					return
				}
				if r.Result.Err == nil {
					wins.Add(1)
					if !owner[r.Cmd.(*shard.Hold).Seats[0]].CompareAndSwap(0, int64(caller)+1) {
						t.Errorf("seat %d granted twice", r.Cmd.(*shard.Hold).Seats[0])
					}
				}
				r.Free()
			}
		})
	}
	wg.Wait()
	if wins.Load() != 500 {
		t.Errorf("%d wins for 500 seats", wins.Load())
	}
	c.sameEverywhere(1)
}
