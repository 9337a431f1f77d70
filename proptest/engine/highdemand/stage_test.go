//go:build slow

package highdemand

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/charts/sample"
)

// stage is the setting of a story: an engine, its shows, a clock that the story advances,
// and the story's own books on who was given what.
type stage struct {
	t      *testing.T
	ctx    context.Context
	engine *engine.Engine
	clock  *enginetest.Clock // stands still, so nothing depends on the machine's speed; only the heat uses real time
	books  *books
	house  *chart.Index // of the story's chart
	shows  []string
}

// openStage opens an engine, and stores the chart for all shows of the story.
func openStage(t *testing.T, cfg engine.Config, chartID string, c *chart.Chart) *stage {
	t.Helper()
	t.Parallel()
	s := &stage{t: t, ctx: t.Context(), clock: enginetest.NewClock(time.Date(2027, 4, 1, 9, 0, 0, 0, time.UTC)), books: newBooks()}
	s.clock.Advance(time.Minute) // at monotonic time 0, the router would read the heat for every claim
	s.engine = enginetest.Open(t, enginetest.WithConfig(cfg), enginetest.WithClock(s.clock))
	if _, _, err := s.engine.PutChart(s.ctx, chartID, c); err != nil {
		t.Fatal(err)
	}
	s.house = chart.NewIndex(c)
	return s
}

// stadiumChart returns the chart of a real stadium with 39,616 seats.
func stadiumChart(t *testing.T) *chart.Chart {
	t.Helper()
	c, err := charts.Import(sample.Metalist, "csv", "")
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// show puts an event on sale, and returns its id.
func (s *stage) show(spec engine.EventSpec) string {
	s.t.Helper()
	ev, err := s.engine.CreateEvent(s.ctx, spec)
	if err != nil {
		s.t.Fatal(err)
	}
	s.shows = append(s.shows, ev.EventID)
	return ev.EventID
}

// block returns n seats of a section, from its first row on.
func (s *stage) block(section string, n int) []string {
	s.t.Helper()
	from, to, ok := s.house.SectionRange(section)
	if !ok || int(to-from) < n {
		s.t.Fatalf("section %s has no %d seats", section, n)
	}
	ids := make([]string, n)
	for i := range ids {
		ids[i] = s.house.ID(from + uint32(i))
	}
	return ids
}

// category returns the category of a seat.
func (s *stage) category(seat string) string {
	i, ok := s.house.Find(seat)
	if !ok {
		s.t.Errorf("there is no seat %s", seat)
	}
	return s.house.Category(i)
}

// awaitHeat waits until the heat counts this many lost seats of an event. Then it advances
// the clock a little, so that the router reads the heat again.
func (s *stage) awaitHeat(event string, lost float64) {
	s.t.Helper()
	s.eventually("the heat of "+event, func() bool {
		r, err := s.engine.Heat(s.ctx, event, 0)
		return err == nil && r.Lost >= lost
	})
	s.clock.Advance(2 * time.Second)
}

func (s *stage) eventually(what string, ok func() bool) {
	s.t.Helper()
	process.Eventually(s.t, func() error { return process.Unless(ok(), "never happened: %s", what) })
}

// closeBooks compares every show's map and counts with the story's own books.
func (s *stage) closeBooks() {
	s.t.Helper()
	for _, seat := range s.books.soldTwice() {
		s.t.Errorf("%s was sold twice", seat)
	}
	for _, id := range s.shows {
		// Groups of other nights learn of a decision a moment after it was answered.
		process.Eventually(s.t, func() error {
			why := s.differs(id)
			return process.Unless(why == "", "%s: %s", id, why)
		})
	}
}

// differs describes how the engine and the books differ. It returns "" if they agree.
func (s *stage) differs(event string) string {
	ev, err := s.engine.Event(s.ctx, event)
	if err != nil {
		return err.Error()
	}
	n := ev.Seats
	if sold := s.books.count(event); n.Held+n.Booked != sold || n.Available+sold != n.Total || n.Total != s.house.Len() {
		return fmt.Sprintf("the engine counts %+v, but the books have %d sold seats", n, sold)
	}
	m, err := s.engine.SeatMap(s.ctx, event, 0)
	if err != nil {
		return err.Error()
	}
	taken := 0
	for i := range m.Seats {
		if m.Status(i) == engine.SeatAvailable {
			continue
		}
		taken++
		if seat := m.Chart.ID(uint32(i)); !s.books.has(event, seat) {
			return fmt.Sprintf("seat %s is %s, but in the books nobody has it", seat, m.Status(i))
		}
	}
	if sold := s.books.count(event); taken != sold {
		return fmt.Sprintf("%d seats are taken on the map, %d in the books", taken, sold)
	}
	return ""
}

// checkRefused checks that a call fails with this error.
func (s *stage) checkRefused(what string, want error, do func() error) {
	s.t.Helper()
	if err := do(); !errors.Is(err, want) {
		s.t.Errorf("%s: %v, want %v", what, err, want)
	}
}

// must fails the test on an error that cannot occur in the story.
func (s *stage) must(what string, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatalf("%s: %v", what, err)
	}
}

// checkRouting checks that a routing has this pattern, and names these reasons.
func (s *stage) checkRouting(r *engine.Routing, pattern engine.Mode, because ...string) {
	s.t.Helper()
	if r == nil || r.Pattern != pattern {
		s.t.Errorf("routing %+v, want %s", r, pattern)
		return
	}
	for _, reason := range because {
		if !strings.Contains(r.Because, reason) {
			s.t.Errorf("routing %s must give the reason %q, but gives %q", pattern, reason, r.Because)
		}
	}
}
