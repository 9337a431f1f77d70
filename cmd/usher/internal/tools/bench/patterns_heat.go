package bench

import (
	"context"
	"sync"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/internal/serving"
)

// This file simulates the buyers of usher bench patterns who use the heat map. The engine's heat map estimates, from what other
// buyers look at and claim, the chance that a claim for given seats wins. These buyers avoid seats with a low chance.

const (
	// heatEvery is how old a heat report may be. Making one reads every seat.
	heatEvery = 250 * time.Millisecond
	// heatChoices is how many sets of seats a buyer considers, at most, to find one with the wanted chance.
	heatChoices = 8
)

// heatBoard caches the heat map for a sale's buyers.
type heatBoard struct {
	mu        sync.Mutex
	read      time.Time          // when contended was computed
	contended map[string]bool    // sections with less than the wanted chance
	frames    serving.HeatFrames // computes the chance for given seats; created at first use
}

// sections returns the sections in which the chance to get a seat is below the given one.
func (b *board) sections(ctx context.Context, chance float64) (map[string]bool, error) {
	h := &b.heat
	h.mu.Lock()
	defer h.mu.Unlock()
	if time.Since(h.read) < heatEvery {
		return h.contended, nil
	}
	r, err := b.stadium.Engine.Heat(ctx, b.event, 0)
	if err != nil {
		return nil, err
	}
	contended := make(map[string]bool)
	for _, s := range r.Sections {
		if s.Chance < chance {
			contended[s.Section] = true
		}
	}
	h.read = time.Now()
	h.contended = contended
	return contended, nil
}

// chance returns the probability of getting the seats that a buyer looks at.
func (b *board) chance(ctx context.Context, at heat.Focus) (float64, error) {
	h := &b.heat
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.frames == nil {
		f, err := serving.Of(b.stadium.Engine).HeatFrames(ctx, b.event)
		if err != nil {
			return 0, err
		}
		h.frames = f
	}
	looks, _, err := h.frames.Looks([]heat.Focus{at})
	if err != nil {
		return 0, err
	}
	return looks[0].Chance, nil
}

// chooseByHeat considers up to heatChoices sets of seats, and prefers rows outside the contended sections. It takes the first set
// that has the wanted chance, or else the set with the best chance. The buyer keeps looking at the chosen seats, which the heat
// map counts.
func (b *flashBuyer) chooseByHeat(v *boardView) (best []int, err error) {
	contended, err := b.board.sections(b.ctx, b.cmd.HeatChance)
	if err != nil {
		return nil, err
	}
	want := func(r buyer.Row) bool { return !contended[b.Index.Section(uint32(r.From))] }
	highest := -1.0
	for range heatChoices {
		seats := b.Choose(b.rng, v.seats.Packed, v.room, int(b.Party), want)
		if seats == nil {
			return best, nil
		}
		if err := b.lookAt(seats); err != nil {
			return nil, err
		}
		chance, err := b.board.chance(b.ctx, b.viewer.Focus())
		if err != nil {
			return nil, err
		}
		if chance > highest {
			best = seats
			highest = chance
		}
		if chance >= b.cmd.HeatChance {
			return best, nil
		}
	}
	return best, b.lookAt(best)
}
