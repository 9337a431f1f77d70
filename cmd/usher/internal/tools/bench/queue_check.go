package bench

import (
	"context"
	"io"
	"math/rand/v2"
	"runtime"
	"sync"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/internal/serving"
)

const (
	positionLookups   = 200_000
	positionShared    = 1000 // lookups in one view; bounded, because a view blocks the room's writers
	positionsCompared = 100_000
)

// heapInUse collects twice, because objects with finalizers are freed by the second collection.
func heapInUse() uint64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

func (q *queueStage) measureMemory(_ context.Context, rep *queueReport) error {
	grown := float64(int64(heapInUse() - q.empty))
	rep.BytesPerTicket = grown / float64(q.joined) / float64(q.line.Replicas())
	return q.line.Inspect(func(v serving.LineDetails) { rep.StructureBytes = float64(v.Bytes()) / float64(q.joined) })
}

func (q *queueStage) timePositions(_ context.Context, rep *queueReport) error {
	rng := rand.New(rand.NewPCG(1, 1))
	tickets := make([]uint32, positionLookups)
	for i := range tickets {
		tickets[i] = 1 + rng.Uint32N(uint32(q.joined))
	}
	sum := 0
	lookUp := func(v serving.LineView, n uint32) {
		_, at := v.At(n)
		sum += at
	}

	var ticket uint32
	lookUpTicket := func(v serving.LineView) { lookUp(v, ticket) } // made once, so that no allocation is timed
	start := time.Now()
	for _, ticket = range tickets {
		if err := q.line.View(lookUpTicket); err != nil {
			return err
		}
	}
	rep.PositionNS = float64(time.Since(start).Nanoseconds()) / positionLookups
	start = time.Now()
	for at := 0; at < positionLookups; at += positionShared {
		err := q.line.View(func(v serving.LineView) {
			for _, n := range tickets[at : at+positionShared] {
				lookUp(v, n)
			}
		})
		if err != nil {
			return err
		}
	}
	rep.PositionShared = float64(time.Since(start).Nanoseconds()) / positionLookups
	runtime.KeepAlive(sum) // otherwise the compiler could leave the look-ups out
	return nil
}

func (q *queueStage) compare(ctx context.Context, rep *queueReport) error {
	rng := rand.New(rand.NewPCG(2, 2))
	tickets := make([]uint32, min(positionsCompared, q.joined))
	for i := range tickets {
		tickets[i] = 1 + rng.Uint32N(uint32(q.joined))
	}
	n, err := Settled(ctx, time.Now().Add(maxLag), func(context.Context) (int64, error) { return q.differing(tickets) })
	rep.Disagreeing = int(n)
	return err
}

type positionSeen struct {
	state    string
	position int
}

func (q *queueStage) differing(tickets []uint32) (n int64, err error) {
	first := make([]positionSeen, len(tickets))
	for replica := range q.line.Replicas() {
		err := q.line.InspectReplica(replica, func(v serving.LineDetails) {
			for i, ticket := range tickets {
				state, position := v.At(ticket)
				seen := positionSeen{state, position}
				if replica == 0 {
					first[i] = seen
				} else if seen != first[i] {
					n++
				}
			}
		})
		if err != nil {
			return 0, err
		}
	}
	return n, nil
}

func (q *queueStage) redraw(ctx context.Context, rep *queueReport) error {
	start := time.Now()
	draw, err := q.engine.Rooms().DrawOf(ctx, q.event)
	if err != nil {
		return err
	}
	in, out := io.Pipe()
	var writing sync.WaitGroup
	writing.Go(func() { out.CloseWithError(q.engine.Rooms().WriteEntrants(ctx, q.event, out)) })
	list, err := client.ReadDrawList(in, draw.Entrants)
	_ = in.Close() // never fails for a pipe; ends a writer that is not done
	writing.Wait()
	if err != nil {
		return err
	}
	if mismatch := list.Verify(&draw); mismatch != nil {
		rep.DrawDisagrees = mismatch.Error()
	}
	rep.VerifySeconds = time.Since(start).Seconds()
	return nil
}
