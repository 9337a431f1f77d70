package bench

import (
	"context"
	"errors"
	"math"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"strconv"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/engine"
)

// cost is the time and memory that the whole process used during one operation.
type cost struct {
	Seconds    float64 `json:"seconds"`
	CPUSeconds float64 `json:"cpu_seconds"`
	PeakMB     float64 `json:"peak_mb"` // the most memory that Go held from the system, garbage included
}

func measureCost(do func() error) (cost, error) {
	debug.FreeOSMemory()
	sampling, stop := context.WithCancel(context.Background())
	peak := make(chan uint64, 1)
	go func() {
		most := memoryInUse()
		for cli.Sleep(sampling, 20*time.Millisecond) {
			most = max(most, memoryInUse())
		}
		peak <- max(most, memoryInUse())
	}()
	start := time.Now()
	cpu := system.CPUTime()
	err := do()
	c := cost{Seconds: time.Since(start).Seconds(), CPUSeconds: (system.CPUTime() - cpu).Seconds()}
	stop()
	c.PeakMB = megabytes(<-peak)
	return c, err
}

func memoryInUse() uint64 {
	s := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(s)
	return s[0].Value.Uint64() - s[1].Value.Uint64()
}

func liveMB() float64 {
	runtime.GC()
	s := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(s)
	return megabytes(s[0].Value.Uint64())
}

func megabytes(bytes uint64) float64 { return math.Round(float64(bytes)/1e5) / 10 }

func kilobytesEach(mb float64, n int) float64 {
	if n == 0 {
		return 0
	}
	return math.Round(mb*1e5/float64(n)) / 100
}

func millis(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// afterCreation holds the median time to create an event, and of the first list or claim after a creation.
type afterCreation struct {
	CreateMS    float64 `json:"create_ms"`
	ListMS      float64 `json:"list_ms"`
	AutoClaimMS float64 `json:"auto_claim_ms"`
}

func (y *years) measureAfterCreation(ctx context.Context) (afterCreation, error) {
	const rounds = 21
	date := y.dateIn(5)

	type followUp struct {
		call  func(eventID string) error
		times []time.Duration
	}
	list := &followUp{call: func(string) error {
		_, err := y.Events(ctx, engine.EventFilter{From: date, Limit: 10})
		return err
	}}
	claim := &followUp{call: func(eventID string) error {
		_, err := y.Hold(ctx, engine.HoldRequest{EventID: eventID, Best: &engine.BestRequest{Quantity: 2}, Mode: engine.ModeAuto, HolderID: "ann"})
		return err
	}}
	var creations []time.Duration
	for i, next := range slices.Repeat([]*followUp{list, claim}, rounds) {
		start := time.Now()
		event, err := y.CreateEvent(ctx, engine.EventSpec{VenueID: "new", EventDate: date, ShowTime: timeOfDay(i), ChartID: "screen", Series: "new"})
		if err != nil {
			return afterCreation{}, err
		}
		created := time.Now()
		if err := next.call(event.EventID); err != nil {
			return afterCreation{}, err
		}
		next.times = append(next.times, time.Since(created))
		creations = append(creations, created.Sub(start))
	}
	median := func(all []time.Duration) float64 { return millis(slices.Sorted(slices.Values(all))[len(all)/2]) }
	return afterCreation{CreateMS: median(creations), ListMS: median(list.times), AutoClaimMS: median(claim.times)}, nil
}

// claimWaits holds the longest latency of a buyer who claims continually while something else happens.
type claimWaits struct {
	AloneMS   float64 `json:"claim_alone_ms"`
	LookupMS  float64 `json:"claim_during_lookup_ms"`
	ErasureMS float64 `json:"claim_during_erasure_ms"` // until no read shows the data; the purge that follows is a round of snapshots
}

func (y *years) measureClaimWaits(ctx context.Context) (w claimWaits, err error) {
	w.AloneMS, err = y.longestClaim(ctx, func() error {
		cli.Sleep(ctx, time.Second)
		return nil
	})
	if err != nil {
		return w, err
	}
	w.LookupMS, err = y.longestClaim(ctx, func() error {
		found, err := y.Bookings(ctx, engine.BookingQuery{OrderReference: orderReference(0)})
		return errors.Join(err, Fault(err == nil && len(found.Items) != 1, "the oldest order was found %d times", len(found.Items)))
	})
	if err != nil {
		return w, err
	}
	// Time the claims only until the purge from disk begins.
	var erasure engine.Erasure
	w.ErasureMS, err = y.longestClaim(ctx, func() (err error) {
		erasure, err = y.Admin().Erase(ctx, engine.EraseRequest{EventID: y.oldest[1]})
		if err != nil {
			return err
		}
		return y.awaitErasure(ctx, erasure.ErasureID, engine.ErasurePurging)
	})
	if err != nil {
		return w, err
	}
	return w, y.awaitErasure(ctx, erasure.ErasureID, engine.ErasureDone)
}

// longestClaim returns the longest claim or release in y.probed while do runs, in milliseconds.
func (y *years) longestClaim(ctx context.Context, do func() error) (float64, error) {
	claim := func(seat int) (time.Duration, error) {
		start := time.Now()
		hold, err := y.Hold(ctx, engine.HoldRequest{EventID: y.probed, SeatIDs: []string{strconv.Itoa(seat % stadiumBookings)}, HolderID: "probe"})
		if err != nil {
			return 0, err
		}
		took := time.Since(start)
		err = y.Release(ctx, engine.ReleaseRequest{HoldID: hold.HoldID})
		// A stall can delay either the claim or the release.
		return max(took, time.Since(start)-took), err
	}
	if _, err := claim(0); err != nil { // the first one loads the event's chart
		return 0, err
	}

	done := make(chan error, 1)
	go func() { done <- do() }()
	var longest time.Duration
	for seat := 1; ; seat++ {
		took, err := claim(seat)
		if err != nil {
			return 0, errors.Join(err, <-done)
		}
		longest = max(longest, took)
		select {
		case err := <-done:
			return millis(longest), err
		default:
		}
	}
}
