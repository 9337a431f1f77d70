package demo

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
)

const (
	perHolder = 10                     // seats of one show
	mapAge    = 300 * time.Millisecond // how long a show's cached seat map is used
)

type showSpec struct {
	name    string
	tab     string // its name in the page's banner
	days    int    // from today
	time    string
	share   float64  // of the buyers
	gated   bool     // it has a waiting room, with a crowd of its own
	presold float64  // share of the seats that are sold at the start
	run     *runSpec // the nights that follow it; nil for a single show
}

// soldOut reports whether the show sells only through its waiting list.
func (b *showSpec) soldOut() bool { return b.presold >= 1 }

// liveEngine returns the engine of a node that is up.
type liveEngine func() *engine.Engine

type show struct {
	showSpec
	engine  liveEngine
	id      string
	voucher string    // a code that visitors can try; empty if there is none
	child   bool      // it has the childTicket; a show from the data of an earlier release may not
	opens   time.Time // if it has a waiting room

	mu   sync.Mutex
	seen *seatView
	at   time.Time
}

// seatView is a show's seat map, with the sections that buyers prefer in its chart. Staff may move an event to another chart.
type seatView struct {
	*engine.SeatMap
	taste *buyer.SectionTaste
}

func (h *demoHall) eventSpec(entry *showSpec, date, now time.Time) engine.EventSpec {
	spec := engine.EventSpec{
		VenueID: h.venue, EventDate: date.Format(time.DateOnly), ShowTime: entry.time,
		Timezone: h.zone, ChartID: h.venue, Name: entry.name, HoldSeconds: 120, Prices: h.prices,
		PriceSettings: h.priceSettings(), Limits: &engine.Limits{PerHolder: perHolder}, Checkout: h.checkout, MailTo: engine.MailToEveryone,
	}
	if h.checkout != nil {
		spec.HoldSeconds = 300 // there is a form to fill in
		spec.KeepAfterDecline = true
	}
	spec.OffsaleAt = saleEnd(date)
	if entry.run != nil {
		spec.Series = entry.run.series
	}
	if entry.gated {
		opens := now.Add(roomOpensIn).Truncate(time.Second)
		spec.OnsaleAt = &opens
		spec.WaitingRoom = demoWaitingRoom()
		spec.Orphans = engine.OrphansAvoid // at the other shows a visitor may click any seats
	}
	return spec
}

// dateAfter returns the date that is some days after origin's own, as a midnight in UTC. In a local zone, the sum could be a time that
// the clocks skip, and fall on the day before.
func dateAfter(origin time.Time, days int) time.Time {
	year, month, day := origin.Date()
	return time.Date(year, month, day+days, 0, 0, 0, 0, time.UTC)
}

// saleEnd returns when the sale of a show on a date ends. A demo may be left running beyond its nights.
func saleEnd(date time.Time) *time.Time { return new(date.AddDate(1, 0, 0)) }

// rushShow is the only show that begins at 20:45, so isRush recognizes a rush by its event's id, even one from an earlier start.
var rushShow = showSpec{name: "The concert of the year", days: 60, time: "20:45"}

func (h *demoHall) rushSpec() engine.EventSpec {
	now := time.Now()
	spec := h.eventSpec(&rushShow, dateAfter(now, rushShow.days), now)

	// A holder must be able to buy a whole box or table.
	for _, section := range h.chart.Sections {
		for _, row := range section.Rows {
			if row.Whole {
				spec.Limits.PerHolder = max(spec.Limits.PerHolder, len(row.Seats))
			}
		}
	}
	return spec
}

func isRush(eventID string) bool { return strings.HasSuffix(eventID, ":"+rushShow.time) }

// look returns the seat map as buyers see it: up to mapAge old, as on every page.
func (s *show) look(ctx context.Context) (*seatView, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.seen != nil && time.Since(s.at) < mapAge {
		return s.seen, nil
	}
	m, err := s.engine().SeatMap(ctx, s.id, 0)
	if err != nil {
		return nil, err
	}
	view := &seatView{SeatMap: m}
	if s.seen != nil && s.seen.Chart == m.Chart {
		view.taste = s.seen.taste
	} else {
		view.taste = buyer.NewSectionTaste(m.Chart)
	}
	s.seen = view
	s.at = time.Now()
	return view, nil
}
