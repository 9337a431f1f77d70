package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime/pprof"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

const (
	// claimTimeout is the deadline of a real claim. Claims that come through a server always have one.
	claimTimeout = 20 * time.Second
	// maxWave is the most buyers that are admitted at once, unless the events that are on sale together need more.
	maxWave = 300_000
	// maxWaveTime keeps the last claim of a wave within buyer.AdmissionTime.
	maxWaveTime = buyer.AdmissionTime / 3
	// maxRealSeats bounds the memory of a run, over all its events.
	maxRealSeats = 30_000_000
)

var sellOutHabits = buyer.Habits{Parties: buyer.UsualParties}

// realLoad runs claims --real in waves: it admits buyers with the clock stopped, and then measures their claims. Admitting
// all of them beforehand would need a guess of the rate, and admissions expire.
type realLoad struct {
	*claimLoad
	sale *realStage

	wave     []realBuyer
	granted  [][]string // the seats of each buyer of the wave; nil if the claim was refused or never made
	admitted time.Duration
	unsold   int // seats that no party could get, such as accessible ones
}

func (claims *claimLoad) measureReal(ctx context.Context, e *engine.Engine, venue *chart.Chart, r *claimsReport) error {
	sale, err := newRealStage(ctx, e, venue, claims.cmd.OnSale, claims.cmd.Tax)
	if err != nil {
		return err
	}
	claims.stage = sale.stage
	l := &realLoad{claimLoad: claims, sale: sale}
	return l.cmd.Profiled(func() (err error) {
		rng := rand.New(rand.NewPCG(1, 42))
		for err == nil && l.Elapsed < l.cmd.Duration && l.Err() == nil {
			r.SoldOut = sale.isFull()
			if r.SoldOut {
				break
			}
			if l.cmd.Chart == "" {
				err = l.sellPairs(ctx, l.cmd.Duration)
			} else {
				err = l.sellOut(ctx, rng)
			}
		}
		r.Admitting = l.admitted.Seconds()
		r.Unsold = l.unsold
		return err
	})
}

func (l *realLoad) sellPairs(ctx context.Context, d time.Duration) error {
	first := len(l.Events)
	if err := l.Open(ctx, l.eventsOfWave(d)); err != nil {
		return err
	}
	return l.sell(ctx, l.sale.pairs(first, l.cmd.Best), min(d-l.Elapsed, maxWaveTime))
}

// eventsOfWave returns how many events fill the rest of d at the rate so far. Few large waves are best, because the clients
// are not all busy at the start and the end of a wave.
func (l *realLoad) eventsOfWave(d time.Duration) int {
	if l.Elapsed == 0 {
		return l.Series
	}

	events := float64(len(l.Events)) * float64(d-l.Elapsed) / float64(l.Elapsed)
	const maxWaveEvents = 64
	buyersPerEvent := buyer.PairsOf(len(l.SeatIDs)).Buyers()
	events = min(events, float64(maxWave/buyersPerEvent), maxWaveEvents)
	return max(1, int(math.Ceil(events/float64(l.Series)))) * l.Series
}

type stock struct {
	event    *Event
	category string
	free     int
	largest  int // the largest party size that may still get seats
}

func (l *realLoad) newStocks(events []*Event) (stocks []*stock) {
	seats := map[string]int{}
	for i := range uint32(len(l.SeatIDs)) {
		seats[l.Index.Category(i)]++
	}
	for _, event := range events {
		for _, c := range l.Index.Chart().Categories {
			stocks = append(stocks, &stock{event: event, category: c.Name, free: seats[c.Name], largest: math.MaxInt})
		}
	}
	return stocks
}

// sellOut opens the next events, and sells them out in waves. The parties of a wave ask for exactly the free seats. The sale ends
// when no party could get any of the rest.
func (l *realLoad) sellOut(ctx context.Context, rng *rand.Rand) error {
	if err := l.Open(ctx, l.Series); err != nil {
		return err
	}
	stocks := l.newStocks(l.Events[len(l.Events)-l.Series:])
	for l.Err() == nil {
		wave, stockOf := l.partiesFor(stocks, rng)
		if len(wave) == 0 {
			break
		}
		rng.Shuffle(len(wave), func(i, j int) { wave[i], wave[j] = wave[j], wave[i] })
		if err := l.sell(ctx, wave, maxWaveTime); err != nil {
			return err
		}

		// A refusal shows that no party of that size fits any more.
		for i, b := range l.wave {
			s := stockOf[b.best]
			s.free -= len(l.granted[i])
			if l.granted[i] == nil {
				s.largest = min(s.largest, b.best.Quantity-1)
			}
		}
	}
	for _, s := range stocks {
		l.unsold += s.free
	}
	return nil
}

// partiesFor divides the free seats among random parties. stockOf is keyed by request, because the wave will be shuffled.
func (l *realLoad) partiesFor(stocks []*stock, rng *rand.Rand) (wave []realBuyer, stockOf map[*engine.BestRequest]*stock) {
	stockOf = map[*engine.BestRequest]*stock{}
	for _, s := range stocks {
		for left := s.free; left > 0 && s.largest > 0; {
			size := min(int(sellOutHabits.New(rng).Party), s.largest, left)
			b := l.sale.party(s.event, size, s.category)
			wave = append(wave, b)
			stockOf[b.best] = s
			left -= size
		}
	}
	return wave, stockOf
}

// sell admits the buyers, and measures their claims for at most d. Afterwards l.wave holds only the buyers who made a claim.
func (l *realLoad) sell(ctx context.Context, wave []realBuyer, d time.Duration) (err error) {
	start := time.Now()
	pprof.Do(ctx, pprof.Labels("phase", "admit"), func(ctx context.Context) { err = l.sale.admit(ctx, wave) })
	if err != nil {
		return err
	}
	l.admitted += time.Since(start)

	l.wave = wave
	l.granted = make([][]string, len(wave))
	l.Run(ctx, *l.cmd.Clients, d, l.client)

	// The time may have run out within the wave.
	handedOut := l.Rewind()
	l.wave = wave[:min(handedOut, len(wave))]
	for i, b := range l.wave {
		l.Grant(b.event, l.granted[i])
	}
	return errors.Join(l.Engine.Err(), ctx.Err())
}

func (l *realLoad) client(_ context.Context, w worker) error {
	size := max(1, l.cmd.Batch)
	var requests []engine.HoldRequest
	for l.Running() {
		from := l.Take(size)
		if from >= len(l.wave) {
			break
		}
		// If the context derived from the run's, all clients would compete for that context's mutex.
		callCtx, cancel := context.WithTimeout(context.Background(), claimTimeout)
		if l.cmd.Batch == 0 {
			start := time.Now()
			h, err := l.Engine.Hold(callCtx, l.sale.request(&l.wave[from]))
			l.Fail(w.Record(time.Since(start), err))
			l.keep(from, &h, err)
		} else {
			requests = requests[:0]
			for k := from; k < min(from+size, len(l.wave)); k++ {
				requests = append(requests, l.sale.request(&l.wave[k]))
			}
			start := time.Now()
			results := l.Engine.HoldMany(callCtx, requests)
			l.Fail(w.RecordMany(time.Since(start), results))
			for k, r := range results {
				l.keep(from+k, r.Hold, r.Err)
			}
		}
		cancel()
	}
	return nil
}

func (l *realLoad) keep(i int, h *engine.Hold, err error) {
	if err != nil {
		return
	}
	l.granted[i] = h.SeatIDs
	want := len(l.wave[i].seats)
	if best := l.wave[i].best; best != nil {
		want = best.Quantity
	}
	if len(h.SeatIDs) != want {
		l.Fail(fmt.Errorf("a claim for %d seats got %d", want, len(h.SeatIDs)))
	}
}
