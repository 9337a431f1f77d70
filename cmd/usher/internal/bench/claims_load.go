package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/engine"
)

// claimLoad simulates many clients, each with one call at a time.
type claimLoad struct {
	*stage
	clients int
	batch   int // claims in a call of HoldMany; 0: clients call Hold
	hot     int
	shards  []*claimShard
	limit   *diskLimit // measured in turns with the claims of a single client; nil: it is not

	elapsed time.Duration // measured so far
	cpu     time.Duration // of the whole process in that time

	next  atomic.Int64 // number of the next free seat, counted over all events; for real claims, of the wave's next buyer
	stop  atomic.Bool
	first atomic.Pointer[error]
}

// claimShard has the figures of some of the clients.
type claimShard struct {
	mu      sync.Mutex
	latency *hdrhistogram.Histogram // microseconds
	wins    int64
	refused int64
	errors  int64
	doubles int64
}

func newClaimShard() *claimShard { return &claimShard{latency: NewLatency()} }

// run calls client for each client, and asks them to stop after d. It adds the time that they took to l.elapsed and l.cpu.
func (l *claimLoad) run(ctx context.Context, d time.Duration, client func(ctx context.Context, i int)) {
	ctx, cancel := context.WithTimeout(ctx, d+AnswerTime)
	defer cancel()
	l.stop.Store(false)
	begun := make(chan struct{})
	var clients sync.WaitGroup
	for i := range l.clients {
		clients.Go(func() {
			<-begun
			client(ctx, i)
		})
	}
	start, used := time.Now(), term.CPUTime()
	close(begun)
	timer := time.AfterFunc(d, func() { l.stop.Store(true) })
	defer timer.Stop()
	clients.Wait()
	l.elapsed, l.cpu = l.elapsed+time.Since(start), l.cpu+term.CPUTime()-used
}

// client claims until the time is up. It stops at the first error, so that it does not repeat the error in a loop.
func (l *claimLoad) client(ctx context.Context, i int) {
	shard := l.shards[i%len(l.shards)]
	rng := rand.New(rand.NewPCG(uint64(i), 42))
	holder := fmt.Sprintf("client-%d", i)
	for n := 0; !l.stop.Load() && ctx.Err() == nil; n++ {
		if l.limit != nil && n%limitTurn == 0 {
			used := term.CPUTime()
			l.limit.measure()
			l.cpu -= term.CPUTime() - used // there is only one client
		}
		event, seat, ok := l.pick(rng)
		if !ok {
			return
		}
		start := time.Now()
		// No deadline: the engine limits the time of a claim by itself, and a context that can
		// end slows a caller down by about a sixth.
		h, err := l.engine.Hold(context.Background(), engine.HoldRequest{EventID: l.events[event], SeatIDs: l.ids[seat : seat+1], HolderID: holder, TTL: HoldTTL})
		took := time.Since(start)
		won := err == nil
		double := won && !l.taken[event].Grant(seat)
		if won && l.hot > 0 {
			err = l.giveBack(ctx, event, seat, h)
		}
		if l.note(shard, took, won, double, err) {
			return
		}
	}
}

// batchClient is client for calls with many claims. Each claim counts with the latency of its call.
func (l *claimLoad) batchClient(ctx context.Context, i int) {
	shard := l.shards[i%len(l.shards)]
	rng := rand.New(rand.NewPCG(uint64(i), 42))
	holder := fmt.Sprintf("client-%d", i)
	wanted := make([][2]int, l.batch) // event and seat
	rs := make([]engine.HoldRequest, l.batch)
	for k := range rs {
		rs[k].HolderID, rs[k].TTL = holder, HoldTTL
	}
	for failed := false; !failed && !l.stop.Load() && ctx.Err() == nil; {
		n := 0
		for ; n < l.batch; n++ {
			event, seat, ok := l.pick(rng)
			if !ok {
				break
			}
			wanted[n] = [2]int{event, seat}
			rs[n].EventID, rs[n].SeatIDs = l.events[event], l.ids[seat:seat+1]
		}
		if n == 0 {
			return
		}
		start := time.Now()
		results := l.engine.HoldMany(context.Background(), rs[:n])
		took := time.Since(start)
		doubles := l.grant(wanted, results)
		if l.hot > 0 {
			l.giveAllBack(ctx, wanted, results)
		}
		shard.mu.Lock()
		RecordMany(shard.latency, took, n)
		for k := range results {
			failed = l.count(shard, results[k].Hold != nil, doubles[k], results[k].Err) || failed
		}
		shard.mu.Unlock()
	}
}

// grant records what a call was granted, and reports for each claim whether somebody else has its seat.
func (l *claimLoad) grant(wanted [][2]int, results []engine.HoldResult) []bool {
	doubles := make([]bool, len(results))
	for k := range results {
		doubles[k] = results[k].Err == nil && !l.taken[wanted[k][0]].Grant(wanted[k][1])
	}
	return doubles
}

// giveAllBack releases all holds of a call at once. An error takes the place of the claim's own.
func (l *claimLoad) giveAllBack(ctx context.Context, wanted [][2]int, results []engine.HoldResult) {
	var won []int
	var releases []engine.ReleaseRequest
	for k := range results {
		if h := results[k].Hold; h != nil {
			l.taken[wanted[k][0]].free(wanted[k][1])
			won, releases = append(won, k), append(releases, engine.ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken})
		}
	}
	for i, err := range l.engine.ReleaseMany(ctx, releases) {
		results[won[i]].Err = err
	}
}

// pick returns the next free seat, or a random one of the hot seats. Seats picked one after
// the other are far apart in the chart, as real buyers' seats are.
func (l *claimLoad) pick(rng *rand.Rand) (event, seat int, ok bool) {
	if l.hot > 0 {
		return 0, rng.IntN(l.hot), true
	}
	n := int(l.next.Add(1) - 1)
	event = n/(l.series*len(l.ids))*l.series + n%l.series // claims take the events on sale in turns
	if event >= len(l.events) {
		return 0, 0, false
	}
	return event, n / l.series % len(l.ids) * l.stride % len(l.ids), true
}

func (l *claimLoad) giveBack(ctx context.Context, event, seat int, h engine.Hold) error {
	l.taken[event].free(seat)
	return l.engine.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken})
}

// note records an attempt, and reports whether it failed.
func (l *claimLoad) note(s *claimShard, took time.Duration, won, double bool, err error) (failed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	Record(s.latency, took)
	return l.count(s, won, double, err)
}

// count is note without the latency, for a caller who holds the shard's lock.
func (l *claimLoad) count(s *claimShard, won, double bool, err error) (failed bool) {
	refused := isTaken(err) && !won
	failed = err != nil && !refused
	switch {
	case failed:
		s.errors++
		first := err // the copy escapes to the heap, so that err does not
		l.first.CompareAndSwap(nil, &first)
	case refused:
		s.refused++
	}
	if won {
		s.wins++
	}
	if double {
		s.doubles++
	}
	return failed
}

// isTaken is errors.Is for engine.ErrSeatsUnavailable, which alone would take a tenth as long as a claim that loses.
func isTaken(err error) bool {
	if _, ok := err.(*engine.SeatsUnavailableError); ok {
		return true
	}
	return errors.Is(err, engine.ErrSeatsUnavailable)
}

// report sums up the shards.
func (l *claimLoad) report(elapsed time.Duration) *claimsReport {
	all := NewLatency()
	r := &claimsReport{Bench: "claims", Clients: l.clients, Batch: l.batch, Hot: l.hot, Events: len(l.events), Duration: elapsed.Seconds()}
	for _, s := range l.shards {
		all.Merge(s.latency)
		r.Wins += s.wins
		r.Refused += s.refused
		r.Errors += s.errors
		r.DoubleAllocations += s.doubles
	}
	r.Attempts = all.TotalCount()
	r.AttemptsPerSecond = math.Round(float64(r.Attempts) / r.Duration)
	r.WinsPerSecond = math.Round(float64(r.Wins) / r.Duration)
	r.P50, r.P99, r.Max = Quantile(all, 50), Quantile(all, 99), float64(all.Max())/1000
	r.SoldOut = l.hot == 0 && l.next.Load() > int64(len(l.events)*len(l.ids))
	if r.Wins > 0 {
		r.CPUPerWin = math.Round(float64(l.cpu)/float64(r.Wins)/10) / 100
	}
	if p := l.first.Load(); p != nil {
		r.FirstError = (*p).Error()
	}
	return r
}
