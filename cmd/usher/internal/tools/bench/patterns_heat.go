package bench

import (
	"context"
	"sync"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/internal/serving"
)

const (
	// heatEvery is how old a heat report may be. Making one reads every seat.
	heatEvery = 250 * time.Millisecond
	// heatChoices is how many sets of seats a buyer considers, at most, to find one with the wanted chance.
	heatChoices = 8
)

type heatBoard struct {
	mu        sync.Mutex
	read      time.Time
	contended map[string]bool // sections with less than the wanted chance
	frames    serving.HeatFrames
}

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

// chooseByHeat takes the first set of seats that has the wanted chance, or else the best. The buyer keeps looking at the chosen
// seats, which the heat map counts.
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
