package bench

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/charts/sample"
)

type saleKind struct {
	name string
	mode engine.Mode
	over time.Duration // how long buyers keep arriving, evenly; 0: all come at once
	heat bool          // buyers use the heat map to avoid contended seats

	mapEvery time.Duration // the age limit of the map for first attempts; if 0, they use the sale's board
}

type flashSale struct {
	*rankedStadium
	load   load
	cmd    *PatternsCmd
	kind   saleKind
	habits buyer.Habits
	event  *Event
	board  *board
	first  *board // the map for first attempts; the same as board unless kind.mapEvery is set
	gate   *admissions
	slots  chan struct{} // a semaphore for the buyers whom the waiting room has admitted
	visits visits
}

// visits is updated atomically.
type visits struct {
	buyers       int64
	seats        int64
	leasesLost   int64 // leases that ended before the payment
	seated       int64
	substituted  int64
	foundNothing int64
	firstTry     int64
}

func (s *flashSale) run(ctx context.Context) (patternRow, error) {
	start := time.Now()
	s.load.Run(ctx, s.cmd.Clients, MaxDuration, func(ctx context.Context, w worker) error {
		for i := s.load.Take(1); i < s.cmd.Buyers && s.load.Running(); i = s.load.Take(1) {
			due := time.Duration(float64(s.kind.over) * float64(i) / float64(s.cmd.Buyers))
			if early := due - time.Since(start); early > time.Millisecond && !cli.Sleep(ctx, early) {
				break
			}
			s.load.Fail(s.buyer(ctx, w, i).shop())
		}
		return nil
	})
	row := rowOf(s.load.Totals(), s.visits)
	var err error
	row.Audit, err = s.Audit(ctx, maxLag, seatBooked, s.event)
	return row, cmp.Or(s.load.Err(), err)
}

// rankedStadium is the chart of usher demo, with its rows ranked by how much buyers want them.
type rankedStadium struct {
	*stage
	buyer.RowTaste
}

func newStadium(ctx context.Context, e *engine.Engine) (*rankedStadium, error) {
	c, err := charts.Import(sample.Metalist, "csv", "")
	if err != nil {
		return nil, fmt.Errorf("the sample stadium: %w", err)
	}
	stage, err := newStage(ctx, e, c, engine.EventSpec{}, 1, 0)
	if err != nil {
		return nil, err
	}
	return &rankedStadium{stage, buyer.NewRowTaste(stage.Index)}, nil
}

func (h *rankedStadium) open(ctx context.Context, c *PatternsCmd, k saleKind, gate *admissions) (*flashSale, error) {
	h.Spec.WaitingRoom = nil
	if k.mode == engine.ModeQueue {
		h.Spec.WaitingRoom = &engine.WaitingRoom{Scope: "event", MaxActive: c.Inside, NewPerMinute: 1_000_000}
	}
	if err := h.Open(ctx, 1); err != nil {
		return nil, err
	}
	event := h.Events[len(h.Events)-1]
	s := &flashSale{
		rankedStadium: h, cmd: c, kind: k, event: event, gate: gate, slots: make(chan struct{}, c.Inside),
		habits: buyer.Habits{Parties: buyer.UsualParties, Tries: c.Tries},
		board:  &board{stadium: h, event: event.ID, stale: c.Stale},
	}
	s.first = s.board
	// A refused buyer refreshes the map that it reads. If first attempts shared that map, --map-every would have little effect.
	if k.mapEvery > 0 {
		s.first = &board{stadium: h, event: event.ID, stale: k.mapEvery}
	}
	_, err := s.board.look(ctx, 0)
	return s, err
}
