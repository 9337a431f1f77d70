package raftfsm

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// BenchmarkClaims measures the proposer with up to 4,096 blocking callers and successful one-seat claims, on real
// files and sockets.
func BenchmarkClaims(b *testing.B) {
	for _, nodes := range []int{1, 3} {
		for _, callers := range []int{1, 4096} {
			b.Run(fmt.Sprintf("nodes=%d/callers=%d", nodes, callers), func(b *testing.B) { benchClaims(b, nodes, callers) })
		}
	}
}

func benchClaims(b *testing.B, nodes, callers int) {
	c := newTestCluster(b, nodes, 1)
	g := c.leader(1)
	benchCrowd(b, c, callers, func(int) func(context.Context, *propose.Request) error { return g.Propose })
}

// benchCrowd makes callers claim b.N seats, one per request. of returns the Propose function for a caller.
func benchCrowd(b *testing.B, c *testCluster, callers int, of func(caller int) func(context.Context, *propose.Request) error) {
	const seats = 1_000_000
	var events []uint32
	for i := 0; i*seats < b.N; i++ {
		events = append(events, c.event(1, fmt.Sprint("e", i), seats))
	}
	var next, wins atomic.Int64
	var wg sync.WaitGroup
	b.ResetTimer()
	for caller := range callers {
		ask := of(caller)
		wg.Go(func() {
			for {
				n := int(next.Add(1)) - 1
				if n >= b.N {
					return
				}
				r := propose.NewRequest()
				r.Cmd = &shard.Hold{Event: events[n/seats], Seats: append(r.Seats(1)[:0], uint32(n%seats)), TTL: inventory.MaxTTL, Holder: []byte("holder-12")}
				if err := ask(context.Background(), r); err != nil {
					b.Error(err)
					return
				}
				if r.Result.Err == nil {
					wins.Add(1)
				}
				r.Free()
			}
		})
	}
	wg.Wait()
	b.StopTimer()
	if int(wins.Load()) != b.N {
		b.Errorf("%d wins of %d", wins.Load(), b.N)
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "wins/s")
}

// BenchmarkForwardedClaims is BenchmarkClaims with three nodes, where the callers use the two that do not lead.
func BenchmarkForwardedClaims(b *testing.B) {
	for _, callers := range []int{1, 4096} {
		b.Run(fmt.Sprintf("callers=%d", callers), func(b *testing.B) { benchForwarded(b, callers) })
	}
}

func benchForwarded(b *testing.B, callers int) {
	c := newTestCluster(b, 3, 1)
	_, followers := c.roles(1)
	for _, f := range followers {
		eventually(b, "a leader to be known", func() bool { return c.nodes[f].Group(1).Leader() != "" })
	}
	benchCrowd(b, c, callers, func(caller int) func(context.Context, *propose.Request) error {
		node := c.nodes[followers[caller%2]]
		return func(ctx context.Context, r *propose.Request) error { return node.Propose(ctx, 1, r) }
	})
}

// BenchmarkSnapshot measures FSM.Snapshot, during which no claim is applied, on 100 events of 90,000 seats, a
// tenth of them held, while callers go on claiming.
func BenchmarkSnapshot(b *testing.B) {
	const events, seats = 100, 90_000
	c := newTestCluster(b, 1, 1)
	g := c.leader(1)
	var numbers []uint32
	for i := range events {
		numbers = append(numbers, c.event(1, fmt.Sprint("e", i), seats))
	}
	claim := func(event uint32, from, n int) {
		r := propose.NewRequest()
		buf := r.Seats(n)
		for i := range buf {
			buf[i] = uint32(from + i)
		}
		r.Envelope = command.Envelope{Cmd: &shard.Hold{Event: event, Seats: buf, TTL: inventory.MaxTTL, Holder: []byte("holder-12")}}
		if err := g.Propose(context.Background(), r); err != nil || r.Result.Err != nil {
			b.Error(err, r.Result.Err)
		}
		r.Free()
	}
	for _, ev := range numbers {
		for from := 0; from < seats/10; from += 1000 {
			claim(ev, from, 1000)
		}
	}
	stop := make(chan struct{})
	var callers sync.WaitGroup
	claims := make([]int, 64)
	for caller := range claims {
		callers.Go(func() {
			for n := seats / 10; ; n++ {
				select {
				case <-stop:
					return
				default:
				}
				// Each caller claims its own seats in every event.
				ev := numbers[n%events]
				seat := seats/10 + caller*1000 + (n-seats/10)/events
				if seat >= seats/10+(caller+1)*1000 {
					return
				}
				claim(ev, seat, 1)
				claims[caller]++
			}
		})
	}
	took := make([]time.Duration, 0, b.N)
	b.ResetTimer()
	for range b.N {
		time.Sleep(2 * time.Millisecond) // meanwhile claims copy the parts that the last snapshot froze
		began := time.Now()
		s, err := g.fsm.Snapshot()
		took = append(took, time.Since(began))
		if err != nil {
			b.Fatal(err)
		}
		s.Release()
	}
	b.StopTimer()
	close(stop)
	callers.Wait()
	total := 0
	for _, n := range claims {
		total += n
	}
	slices.Sort(took)
	b.ReportMetric(float64(took[len(took)/2]), "p50-ns")
	b.ReportMetric(float64(took[len(took)*99/100]), "p99-ns")
	b.ReportMetric(float64(took[len(took)-1]), "max-ns")
	b.ReportMetric(float64(total)/b.Elapsed().Seconds(), "claims/s")
}
