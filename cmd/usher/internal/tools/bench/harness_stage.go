package bench

import (
	"context"
	"fmt"
	"math"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

const (
	// maxEvents and maxTotalSeats bound the memory of a run. A seat takes 25 bytes on each replica.
	maxEvents     = 2_000
	maxTotalSeats = 400_000_000

	stageName = "bench" // of the venue, the chart and the first series
)

// stage holds the events that a benchmark sells, which all use one chart. With several series, it spreads claims over several
// Raft logs.
type stage struct {
	Engine  *engine.Engine
	Spec    engine.EventSpec
	Series  int // the number of series; one event of each is on sale at a time
	Index   *chart.Index
	SeatIDs []string // in chart order
	Events  []*Event

	stride   int       // from one claimed seat to the next; coprime with the seat count, so each seat comes once
	firstDay time.Time // the date of event 0; each further event is a day later
}

func newStage(ctx context.Context, e *engine.Engine, c *chart.Chart, spec engine.EventSpec, series, n int) (*stage, error) {
	if _, _, err := e.PutChart(ctx, stageName, c); err != nil {
		return nil, err
	}
	s := &stage{Engine: e, Spec: spec, Series: series, Index: chart.NewIndex(c), stride: buyer.Coprime(c.Seats()), firstDay: time.Now().UTC().AddDate(1, 0, 0)}
	for i := range uint32(s.Index.Len()) {
		s.SeatIDs = append(s.SeatIDs, s.Index.ID(i))
	}
	return s, s.Open(ctx, n)
}

func eventsFor(rate float64, d time.Duration, seats int) int {
	return int(min(math.Ceil(rate*d.Seconds()/float64(seats))+1, maxEvents, math.Ceil(maxTotalSeats/float64(seats))))
}

// Open creates n more events, with all seats free. n is a multiple of s.Series.
func (s *stage) Open(ctx context.Context, n int) error {
	// The first event of a series decides its group, so those are created one by one.
	next := len(s.Events)
	s.Events = append(s.Events, make([]*Event, n)...)
	for ; next < min(s.Series, len(s.Events)); next++ {
		if err := s.create(ctx, next); err != nil {
			return err
		}
	}
	var wg errgroup.Group
	wg.SetLimit(64)
	for i := next; i < len(s.Events); i++ {
		wg.Go(func() error { return s.create(ctx, i) })
	}
	return wg.Wait()
}

func (s *stage) create(ctx context.Context, i int) error {
	day := s.firstDay.AddDate(0, 0, i)
	spec := s.Spec
	spec.VenueID = stageName
	spec.EventDate = day.Format(time.DateOnly)
	spec.ChartID = stageName
	spec.Series = stageName
	if n := i % s.Series; n > 0 {
		spec.Series = fmt.Sprint(stageName, "-", n)
	}
	ev, err := s.Engine.CreateEvent(ctx, spec)
	if err != nil {
		return fmt.Errorf("event %d: %w", i, err)
	}
	s.Events[i] = NewEvent(ev.EventID, len(s.SeatIDs))
	return nil
}

// Seat returns the n-th seat to claim, counted over all events, or a nil event if there are fewer. The events on sale take
// turns, and consecutive seats are far apart in the chart, as real buyers' seats are.
func (s *stage) Seat(n int) (e *Event, seat int) {
	seats := len(s.SeatIDs)

	// With two series, claims go to the events 0, 1, 0, 1, … until these are full, and then to 2, 3, 2, 3, …
	batch := n / (s.Series * seats)
	event := batch*s.Series + n%s.Series
	if event >= len(s.Events) {
		return nil, 0
	}
	nthInEvent := n / s.Series % seats
	return s.Events[event], nthInEvent * s.stride % seats
}

func (s *stage) SoldOut(l *load) bool {
	asked := l.Take(0)
	return asked > len(s.Events)*len(s.SeatIDs)
}

func plainChart(seats int) *chart.Chart {
	c := &chart.Chart{Name: "Bench", Categories: []chart.Category{{Name: "seat"}}}
	for n := 0; n < seats; {
		section := chart.Section{Name: fmt.Sprintf("s%d", len(c.Sections))}
		for len(section.Rows) < 100 && n < seats {
			row := chart.Row{Name: fmt.Sprint(len(section.Rows))}
			for len(row.Seats) < 100 && n < seats {
				row.Seats = append(row.Seats, chart.Seat{SeatID: fmt.Sprintf("%d", n), Number: fmt.Sprint(len(row.Seats)), Category: "seat"})
				n++
			}
			section.Rows = append(section.Rows, row)
		}
		c.Sections = append(c.Sections, section)
	}
	return c
}

func FanName(who uint32) string { return "fan-" + strconv.Itoa(int(who)) }
