package bench

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/charts/sample"
)

// rankedStadium is the chart of usher demo, with its rows ranked by how much buyers want them.
type rankedStadium struct {
	*stage
	rows  []buyer.Row // the most wanted first
	rowOf []uint16    // of each seat, the rank of its row
}

// zipfShift flattens Zipf's law: rank r is drawn with a probability of 1/(r + zipfShift), so that not everybody wants the
// first row.
const zipfShift = 20

// newStadium stores the stadium's chart.
func newStadium(ctx context.Context, e *engine.Engine) (*rankedStadium, error) {
	c, err := charts.Import(sample.Metalist, "csv", "")
	if err != nil {
		return nil, fmt.Errorf("the sample stadium: %w", err)
	}
	stage, err := newStage(ctx, e, c, engine.EventSpec{}, 1, 0)
	if err != nil {
		return nil, err
	}
	return layHouse(stage), nil
}

func layHouse(stage *stage) *rankedStadium {
	h := &rankedStadium{stage: stage}
	for at := uint32(0); int(at) < h.Index.Len(); {
		_, to := h.Index.RowRange(at)
		h.rows = append(h.rows, buyer.Row{From: int(at), To: int(to)})
		at = to
	}
	h.rank(h.Index.Chart())
	return h
}

// rank sorts the rows by how much they are wanted.
func (h *rankedStadium) rank(c *chart.Chart) {
	focus := chart.Point{}
	if len(c.FocalPoints) > 0 {
		focus = c.FocalPoints[0]
	}
	far := func(r buyer.Row) float64 {
		middle := uint32((r.From + r.To) / 2)
		s := h.Index.Seat(middle)
		if s.X == nil || s.Y == nil {
			return float64(r.From)
		}
		return math.Hypot(*s.X-focus.X, *s.Y-focus.Y) / max(buyer.CategoryPull[s.Category], 1)
	}
	slices.SortStableFunc(h.rows, func(a, b buyer.Row) int { return cmp.Compare(far(a), far(b)) })
	h.rowOf = make([]uint16, h.Index.Len())
	for rank, r := range h.rows {
		for i := r.From; i < r.To; i++ {
			h.rowOf[i] = uint16(rank)
		}
	}
}

// drawRow draws the rank of a row.
func (h *rankedStadium) drawRow(rng *rand.Rand) int {
	n := float64(len(h.rows))
	r := zipfShift*math.Pow((n+zipfShift)/zipfShift, rng.Float64()) - zipfShift
	return min(int(r), len(h.rows)-1)
}

// partyOf draws how many seats a buyer wants.
func partyOf(rng *rand.Rand) int {
	switch x := rng.IntN(10); {
	case x < 2:
		return 1
	case x < 7:
		return 2
	case x < 8:
		return 3
	}
	return 4
}

const rowDraws = 8

// choose picks seats side by side that are free on the buyer's map, preferably in a row that want accepts. It returns nil
// if no row has room for the party.
func (h *rankedStadium) choose(rng *rand.Rand, v *boardView, party int, want func(row buyer.Row) bool) []int {
	rank := 0
	for range rowDraws {
		rank = h.drawRow(rng)
		if int(v.room[rank]) >= party && want(h.rows[rank]) {
			return buyer.SideBySide(rng, v.seats, h.rows[rank], party)
		}
	}
	for d := range h.rows {
		at := (rank + d) % len(h.rows)
		if int(v.room[at]) >= party {
			return buyer.SideBySide(rng, v.seats, h.rows[at], party)
		}
	}
	return nil
}

// anyRow accepts every row.
func anyRow(buyer.Row) bool { return true }

// open creates an event, and returns its sale.
func (h *rankedStadium) open(ctx context.Context, c *PatternsCmd, k saleKind, gate *admissions) (*flashSale, error) {
	if h.Spec.WaitingRoom = nil; k.mode == engine.ModeQueue {
		h.Spec.WaitingRoom = &engine.WaitingRoom{MaxActive: c.Inside, NewPerMinute: 1_000_000}
	}
	if err := h.Open(ctx, 1); err != nil {
		return nil, err
	}
	event := h.Events[len(h.Events)-1]
	s := &flashSale{
		rankedStadium: h, cmd: c, kind: k, event: event, gate: gate, places: make(chan struct{}, c.Inside),
		board: &board{house: h, event: event.ID, stale: c.Stale},
	}
	if s.first = s.board; k.mapEvery > 0 { // a rejected buyer's newer map must not help the others
		s.first = &board{house: h, event: event.ID, stale: k.mapEvery}
	}
	_, err := s.board.look(ctx, 0)
	return s, err
}
