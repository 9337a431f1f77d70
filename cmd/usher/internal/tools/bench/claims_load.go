package bench

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
)

type claimLoad struct {
	load
	*stage
	cmd   *ClaimsCmd
	limit *diskLimit // set only for a single client, whose claims alternate with its samples
}

func (l *claimLoad) measurePlain(ctx context.Context, e *engine.Engine, r *claimsReport) (err error) {
	c := l.cmd
	l.stage, err = newStage(ctx, e, plainChart(c.Seats), engine.EventSpec{}, c.OnSale, c.events())
	if err != nil {
		return err
	}

	client := l.client
	if c.Batch > 0 {
		client = l.batchClient
	} else if *c.Clients == 1 {
		l.limit, err = newDiskLimit(c.Dir, c.Nodes)
		if err != nil {
			return err
		}
		defer l.limit.close()
	}
	err = c.Profiled(func() error {
		l.Run(ctx, *c.Clients, c.Duration, client)
		return nil
	})
	r.SoldOut = l.SoldOut(&l.load)

	// The time spent on sampling the disk does not count.
	if l.limit != nil {
		r.LimitP50 = l.limit.latency.Latency().P50
		l.Elapsed -= l.limit.spent
		l.CPU -= l.limit.cpu
	}
	return err
}

func holderName(w worker) string { return fmt.Sprintf("client-%d", w.No) }

func (l *claimLoad) client(ctx context.Context, w worker) error {
	rng := rand.New(rand.NewPCG(uint64(w.No), 42))
	holder := holderName(w)
	for n := 0; l.Running(); n++ {
		if l.limit != nil && n%limitSamples == 0 {
			if err := l.limit.measure(); err != nil {
				return err
			}
		}
		event, seat := l.pick(rng)
		if event == nil {
			break
		}
		start := time.Now()
		// No deadline: the engine limits the time of a claim by itself, and a context that can
		// end slows a caller down by about a sixth.
		h, err := l.Engine.Hold(context.Background(), engine.HoldRequest{EventID: event.ID, SeatIDs: l.SeatIDs[seat : seat+1], HolderID: holder, TTL: buyer.HoldTTL})
		if failed := w.Record(time.Since(start), err); failed != nil {
			return failed
		}
		if err != nil {
			continue // the seat was taken
		}

		event.Grant(seat)
		if l.cmd.Hot > 0 {
			event.Free(seat)
			l.Fail(l.Engine.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken}))
		}
	}
	return nil
}

func (l *claimLoad) batchClient(ctx context.Context, w worker) error {
	rng := rand.New(rand.NewPCG(uint64(w.No), 42))
	size := l.cmd.Batch
	events := make([]*Event, size)
	seats := make([]int, size)
	requests := slices.Repeat([]engine.HoldRequest{{HolderID: holderName(w), TTL: buyer.HoldTTL}}, size)
	for l.Running() {
		n := 0
		for ; n < size; n++ {
			events[n], seats[n] = l.pick(rng)
			if events[n] == nil {
				break
			}
			requests[n].EventID = events[n].ID
			requests[n].SeatIDs = l.SeatIDs[seats[n] : seats[n]+1]
		}
		if n == 0 {
			break
		}

		start := time.Now()
		results := l.Engine.HoldMany(context.Background(), requests[:n])
		l.Fail(w.RecordMany(time.Since(start), results))
		for k := range results {
			if results[k].Err == nil {
				events[k].Grant(seats[k])
			}
		}
		if l.cmd.Hot > 0 {
			l.Fail(l.releaseAll(ctx, seats, results))
		}
	}
	return nil
}

func (l *claimLoad) releaseAll(ctx context.Context, seats []int, results []engine.HoldResult) error {
	var releases []engine.ReleaseRequest
	for k := range results {
		if h := results[k].Hold; h != nil {
			l.Events[0].Free(seats[k])
			releases = append(releases, engine.ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken})
		}
	}
	return cmp.Or(l.Engine.ReleaseMany(ctx, releases)...)
}

// pick returns the next seat to claim, or a nil event if all are sold.
func (l *claimLoad) pick(rng *rand.Rand) (e *Event, seat int) {
	if l.cmd.Hot > 0 {
		return l.Events[0], rng.IntN(l.cmd.Hot)
	}
	return l.Seat(l.Take(1))
}
