package engine_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// BenchmarkHeat measures what counting contention costs a claim. It makes the same claims on one engine, in
// turns with and without counting. "ratio" is the median time of a round with counting divided by that
// without. "cpu-ratio" is the same for CPU time, which other load on the machine affects less. One
// iteration is a round of each: use -benchtime 15x.
func BenchmarkHeat(b *testing.B) {
	b.Run("won", func(b *testing.B) {
		benchHeat(b, func(h *heatHouse, n int) error { return h.claim(h.fresh, n) })
	})
	b.Run("refused", func(b *testing.B) {
		benchHeat(b, func(h *heatHouse, n int) error {
			err := h.claim(h.sold, n*7919%heatRound)
			if errors.Is(err, engine.ErrSeatsUnavailable) {
				return nil
			}
			return fmt.Errorf("a claim of a held seat: %v", err)
		})
	})
}

const (
	heatRound   = 20_000 // claims in a round, and seats of an event
	heatCallers = 256
)

// heatHouse has an engine, one event whose seats are all held, and one with free seats.
type heatHouse struct {
	b      *testing.B
	e      *engine.Engine
	ids    []string
	sold   string
	fresh  string
	events int
}

func benchHeat(b *testing.B, claim func(h *heatHouse, n int) error) {
	h := newHeatHouse(b)
	took := make([][]float64, 2)
	cpu := make([][]float64, 2)
	for round := 0; b.Loop(); round++ {
		for turn := range 2 {
			i := (round + turn) % 2 // change which kind goes first
			h.open()
			h.e.SetHeatOff(i == 0)
			used := testkit.CPUTime(b).Seconds()
			took[i] = append(took[i], h.run(claim).Seconds())
			cpu[i] = append(cpu[i], testkit.CPUTime(b).Seconds()-used)
		}
	}
	without, with := median(took[0]), median(took[1])
	b.ReportMetric(0, "ns/op") // the time of two rounds means nothing
	b.ReportMetric(with/without, "ratio")
	b.ReportMetric(median(cpu[1])/median(cpu[0]), "cpu-ratio")
	b.ReportMetric(heatRound/without, "without/s")
	b.ReportMetric(heatRound/with, "with/s")
}

func median(all []float64) float64 {
	slices.Sort(all)
	return all[len(all)/2]
}

func newHeatHouse(b *testing.B) *heatHouse {
	c := enginetest.Chart(enginetest.Layout{Seats: heatRound, PerRow: 25, PerSection: 500})
	h := &heatHouse{b: b, ids: idsOf(c)}
	h.e, _ = open(b, engine.Config{Dir: b.TempDir(), Groups: 1})
	putChart(b, h.e, "bench", c)
	h.open()
	h.sold = h.fresh
	h.run(func(h *heatHouse, n int) error { return h.claim(h.sold, n) })
	return h
}

// open creates an event with free seats.
func (h *heatHouse) open() {
	h.events++
	ev := must(h.e.CreateEvent(context.Background(), engine.EventSpec{VenueID: fmt.Sprint("v", h.events), EventDate: "2094-01-01", ChartID: "bench"}))(h.b)
	h.fresh = ev.EventID
}

func (h *heatHouse) claim(event string, seat int) error {
	_, err := h.e.Hold(context.Background(), engine.HoldRequest{EventID: event, SeatIDs: h.ids[seat : seat+1], HolderID: "holder-12", TTL: time.Hour})
	return err
}

// run makes one round of claims and returns its duration.
func (h *heatHouse) run(claim func(h *heatHouse, n int) error) time.Duration {
	var next atomic.Int64
	var callers sync.WaitGroup
	start := time.Now()
	for range heatCallers {
		callers.Go(func() {
			for n := int(next.Add(1)) - 1; n < heatRound; n = int(next.Add(1)) - 1 {
				if err := claim(h, n); err != nil {
					h.b.Error(err)
					return
				}
			}
		})
	}
	callers.Wait()
	return time.Since(start)
}
