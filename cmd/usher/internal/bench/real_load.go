package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime/pprof"
	"time"

	"github.com/usherhq/usher/engine"
)

const (
	// callTimeout is the deadline of a real claim. Claims that come through a server always have one.
	callTimeout = 20 * time.Second
	// maxWave is the most buyers that are admitted at once, unless the events on sale at a time have more.
	maxWave = 300_000
	// maxWaveTime keeps the last claim of a wave within admissionTime.
	maxWaveTime = admissionTime / 3
	// maxRealSeats bounds the memory of a run, over all its events.
	maxRealSeats = 30_000_000
)

// partySizes are drawn with equal probability when a chart is sold out.
var partySizes = []int{1, 1, 2, 2, 2, 2, 2, 3, 4, 4}

// realLoad makes real claims in waves: it admits buyers with the clock stopped, and then measures their claims. Admitting
// all of them beforehand would need a guess of the rate, and admissions expire.
type realLoad struct {
	*claimLoad
	sale *realStage
	best bool

	wave     []buyer
	granted  [][]string    // the seats of each buyer of the wave; nil: refused, or the time was up
	admitted time.Duration // time spent on joining and admitting
}

// sellPairs sells pairs of seats for d. It reports whether it ran out of seats before.
func (l *realLoad) sellPairs(ctx context.Context, d time.Duration) (soldOut bool, err error) {
	for l.elapsed < d && l.first.Load() == nil {
		if l.isFull() {
			return true, nil
		}
		first := len(l.events)
		if err := l.open(ctx, l.eventsOfWave(d)); err != nil {
			return false, err
		}
		if err := l.sell(ctx, l.sale.pairs(first, l.best), min(d-l.elapsed, maxWaveTime)); err != nil {
			return false, err
		}
	}
	return false, nil
}

func (l *realLoad) isFull() bool {
	return len(l.events) >= maxBenchEvents || len(l.events)*len(l.ids) >= maxRealSeats
}

// eventsOfWave returns how many events fill the rest of d at the rate so far. Few large waves are best, because the clients
// are not all busy at the start and the end of a wave.
func (l *realLoad) eventsOfWave(d time.Duration) int {
	if l.elapsed == 0 {
		return l.series
	}
	events := float64(len(l.events)) * float64(d-l.elapsed) / float64(l.elapsed)
	events = min(events, float64(maxWave/l.sale.pairsPerEvent()), 64)
	return max(1, int(math.Ceil(events/float64(l.series)))) * l.series
}

// sellOut sells out one event after the other, and begins none after d. It returns how many seats no claim could get, such as
// accessible seats, and whether it ran out of events before d.
func (l *realLoad) sellOut(ctx context.Context, d time.Duration) (unsold int, soldOut bool, err error) {
	rng := rand.New(rand.NewPCG(1, 42))
	for l.elapsed < d && l.first.Load() == nil {
		if l.isFull() {
			return unsold, true, nil
		}
		if err := l.open(ctx, l.series); err != nil {
			return 0, false, err
		}
		n, err := l.sellRest(ctx, rng, l.newStocks(len(l.events)-l.series))
		if err != nil {
			return 0, false, err
		}
		unsold += n
	}
	return unsold, false, nil
}

// stock is what is left of one category of one event.
type stock struct {
	event    int
	category string
	free     int
	largest  int // party size that has not been refused
}

func (l *realLoad) newStocks(first int) (stocks []*stock) {
	seats := map[string]int{}
	for i := range uint32(len(l.ids)) {
		seats[l.sale.index.Category(i)]++
	}
	for event := first; event < len(l.events); event++ {
		for _, c := range l.sale.index.Chart().Categories {
			stocks = append(stocks, &stock{event, c.Name, seats[c.Name], math.MaxInt})
		}
	}
	return stocks
}

// sellRest sends waves of parties who together want exactly the free seats, until no seat is left that a party could get. A
// refused party leaves, and only smaller ones come for its category afterwards. It returns the number of unsold seats.
func (l *realLoad) sellRest(ctx context.Context, rng *rand.Rand, stocks []*stock) (unsold int, err error) {
	for l.first.Load() == nil {
		var wave []buyer
		from := map[*engine.BestRequest]*stock{}
		for _, s := range stocks {
			for left := s.free; left > 0 && s.largest > 0; {
				size := min(partySizes[rng.IntN(len(partySizes))], s.largest, left)
				b := l.sale.party(s.event, size, s.category)
				wave, from[b.best], left = append(wave, b), s, left-size
			}
		}
		if len(wave) == 0 {
			break
		}
		rng.Shuffle(len(wave), func(i, j int) { wave[i], wave[j] = wave[j], wave[i] })
		if err := l.sell(ctx, wave, maxWaveTime); err != nil {
			return 0, err
		}
		for i, b := range l.wave {
			s := from[b.best]
			s.free -= len(l.granted[i])
			if l.granted[i] == nil {
				s.largest = min(s.largest, b.best.Quantity-1)
			}
		}
	}
	for _, s := range stocks {
		unsold += s.free
	}
	return unsold, nil
}

// sell admits the buyers, measures their claims for at most d, and records the seats in the ledger. Afterwards l.wave has
// the buyers who made a claim.
func (l *realLoad) sell(ctx context.Context, wave []buyer, d time.Duration) (err error) {
	start := time.Now()
	pprof.Do(ctx, pprof.Labels("phase", "admit"), func(ctx context.Context) { err = l.sale.admit(ctx, wave) })
	if err != nil {
		return err
	}
	l.admitted += time.Since(start)
	l.wave, l.granted = wave, make([][]string, len(wave))
	l.next.Store(0)
	l.run(ctx, d, l.client)
	l.wave = wave[:min(int(l.next.Load()), len(wave))]
	for i, b := range l.wave {
		l.shards[0].doubles += l.sale.grant(b.event, l.granted[i])
	}
	return errors.Join(l.engine.Err(), ctx.Err())
}

// client claims for the next buyers of the wave until none is left or the time is up. It stops at the first error.
func (l *realLoad) client(ctx context.Context, i int) {
	shard := l.shards[i%len(l.shards)]
	size := max(1, l.batch)
	var rs []engine.HoldRequest
	for failed := false; !failed && !l.stop.Load() && ctx.Err() == nil; {
		from := int(l.next.Add(int64(size))) - size
		if from >= len(l.wave) {
			return
		}
		// The parent is not ctx, whose mutex all clients would share.
		call, cancel := context.WithTimeout(context.Background(), callTimeout)
		if l.batch == 0 {
			start := time.Now()
			h, err := l.engine.Hold(call, l.sale.request(&l.wave[from]))
			failed = l.note(shard, time.Since(start), err == nil, false, l.keep(from, &h, err))
		} else {
			rs = rs[:0]
			for k := from; k < min(from+size, len(l.wave)); k++ {
				rs = append(rs, l.sale.request(&l.wave[k]))
			}
			failed = l.claimMany(call, shard, from, rs)
		}
		cancel()
	}
}

// claimMany makes the claims of the buyers from number from on in one call, and reports whether one failed.
func (l *realLoad) claimMany(ctx context.Context, shard *claimShard, from int, rs []engine.HoldRequest) (failed bool) {
	start := time.Now()
	results := l.engine.HoldMany(ctx, rs)
	took := time.Since(start)
	shard.mu.Lock()
	defer shard.mu.Unlock()
	RecordMany(shard.latency, took, len(results))
	for k, r := range results {
		failed = l.count(shard, r.Err == nil, false, l.keep(from+k, r.Hold, r.Err)) || failed
	}
	return failed
}

// keep stores the seats that buyer i got. It returns the claim's error, or its own if the number of seats is wrong.
func (l *realLoad) keep(i int, h *engine.Hold, err error) error {
	if err != nil {
		return err
	}
	l.granted[i] = h.SeatIDs
	want := len(l.wave[i].seats)
	if best := l.wave[i].best; best != nil {
		want = best.Quantity
	}
	if len(h.SeatIDs) != want {
		return fmt.Errorf("a claim for %d seats got %d", want, len(h.SeatIDs))
	}
	return nil
}
