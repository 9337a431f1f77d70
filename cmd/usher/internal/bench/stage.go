package bench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

const seatsInRow = 100

// stage has the events of a run and a ledger of what clients were granted.
type stage struct {
	engine *engine.Engine
	spec   engine.EventSpec
	series int      // events on sale at a time, each of another series
	ids    []string // of seats, in chart order
	stride int      // step from one claimed seat to the next, see coprime
	events []string
	taken  []Ledger // one for each event
}

// newStage creates n events on one chart with this many seats, all of them free.
func newStage(ctx context.Context, e *engine.Engine, seats, n int) (*stage, error) {
	return newPricedStage(ctx, e, seats, n, 1, nil)
}

// newPricedStage is newStage with prices, and with so many series, to which the events belong in turns. The chart has one
// category, "seat".
func newPricedStage(ctx context.Context, e *engine.Engine, seats, n, series int, prices map[string]engine.Money) (*stage, error) {
	s, err := newEmptyStage(ctx, e, Chart(seats), series, engine.EventSpec{Prices: prices})
	if err != nil {
		return nil, err
	}
	return s, s.open(ctx, n)
}

// newEmptyStage stores the chart. spec has the settings of the events that open creates.
func newEmptyStage(ctx context.Context, e *engine.Engine, c *chart.Chart, series int, spec engine.EventSpec) (*stage, error) {
	if _, _, err := e.PutChart(ctx, "bench", c); err != nil {
		return nil, err
	}
	index := chart.NewIndex(c)
	s := &stage{engine: e, spec: spec, series: series, stride: coprime(index.Len())}
	for i := range uint32(index.Len()) {
		s.ids = append(s.ids, index.ID(i))
	}
	return s, nil
}

// open creates n more events, with all seats free. n is a multiple of s.series.
func (s *stage) open(ctx context.Context, n int) error {
	next := len(s.events)
	s.events, s.taken = append(s.events, make([]string, n)...), append(s.taken, make([]Ledger, n)...)
	for ; next < s.series; next++ { // the first event of a series decides its group
		if err := s.create(ctx, next); err != nil {
			return err
		}
	}
	var wg errgroup.Group
	wg.SetLimit(64)
	for i := next; i < len(s.events); i++ {
		wg.Go(func() error { return s.create(ctx, i) })
	}
	return wg.Wait()
}

func (s *stage) create(ctx context.Context, i int) error {
	day := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC).AddDate(0, 0, i)
	spec := s.spec
	spec.VenueID, spec.EventDate, spec.ChartID, spec.Series = venue, day.Format(time.DateOnly), "bench", s.seriesOf(i)
	ev, err := s.engine.CreateEvent(ctx, spec)
	if err != nil {
		return fmt.Errorf("event %d: %w", i, err)
	}
	s.events[i], s.taken[i] = ev.EventID, NewLedger(len(s.ids))
	return nil
}

func (s *stage) seriesOf(event int) string {
	if n := event % s.series; n > 0 {
		return fmt.Sprint(Series, "-", n)
	}
	return Series
}

// Chart returns a chart with rows of a hundred seats, and sections of a hundred rows.
func Chart(seats int) *chart.Chart {
	c := &chart.Chart{Name: "Bench", Categories: []chart.Category{{Name: "seat"}}}
	for n := 0; n < seats; {
		section := chart.Section{Name: fmt.Sprintf("s%d", len(c.Sections))}
		for len(section.Rows) < 100 && n < seats {
			row := chart.Row{Name: fmt.Sprint(len(section.Rows))}
			for len(row.Seats) < seatsInRow && n < seats {
				row.Seats = append(row.Seats, chart.Seat{SeatID: fmt.Sprintf("%d", n), Number: fmt.Sprint(len(row.Seats)), Category: "seat"})
				n++
			}
			section.Rows = append(section.Rows, row)
		}
		c.Sections = append(c.Sections, section)
	}
	return c
}

// countDiffering counts the seats that differ between the ledgers and the engine's maps. granted reports which states count as granted.
// Writes with an unknown outcome cannot be the reason, because they make the run fail.
func (s *stage) countDiffering(ctx context.Context, granted func(engine.SeatStatus) bool) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	var lost int64
	until := time.Now().Add(MaxLag)
	for i := range s.events {
		n, err := Settled(ctx, until, func(ctx context.Context) (int64, error) { return s.differing(ctx, i, granted) })
		if err != nil {
			return 0, err
		}
		lost += n
	}
	return lost, nil
}

func (s *stage) differing(ctx context.Context, i int, granted func(engine.SeatStatus) bool) (int64, error) {
	m, err := s.engine.SeatMap(ctx, s.events[i], 0)
	if err != nil {
		return 0, err
	}
	if m.Seats != len(s.ids) {
		return 0, errors.New("the engine's map has another number of seats")
	}
	return s.taken[i].Differs(m, granted), nil
}

func unavailable(s engine.SeatStatus) bool { return s != engine.SeatAvailable }
