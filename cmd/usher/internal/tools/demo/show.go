package demo

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/engine"
)

// This file puts the shows of usher demo on sale. A show is one entry of a venue's programme, and becomes an event. With --data,
// the events of an earlier start of the demo are reused if they still have enough free seats.

const (
	// freeShare is the share of free seats that an event from an earlier start (--data) needs to be reused. A fuller one would soon
	// sell out, because simulated buyers cancel only the bookings that were made since the current start.
	freeShare = 0.4
	maxNights = 200                    // how many dates openNight tries
	perHolder = 10                     // seats of one show
	mapAge    = 300 * time.Millisecond // how long a show's cached seat map is used
)

// showSpec is one show on the demo's programme.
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

// liveEngine returns the engine of a node that is up. After a fault, it returns that of another node.
type liveEngine func() *engine.Engine

// show is one event on sale, as the buyers see it.
type show struct {
	showSpec
	engine  liveEngine
	id      string
	voucher string    // a code that visitors can try; empty if there is none
	child   bool      // it has the childTicket; a show from the data of an earlier release may not
	opens   time.Time // if it has a waiting room

	mu   sync.Mutex
	seen *engine.SeatMap // the cached seat map
	at   time.Time       // when seen was read
}

// openHalls opens the shows of all halls at once, and returns them in the halls' order.
func openHalls(ctx context.Context, node liveEngine, halls []*demoHall) ([]*show, error) {
	shows := make([][]*show, len(halls))
	var opening errgroup.Group
	for i, h := range halls {
		opening.Go(func() (err error) {
			shows[i], err = openShows(ctx, node, h)
			return err
		})
	}
	err := opening.Wait()
	return slices.Concat(shows...), err
}

// openShows stores the hall's chart and profile, and puts those events on sale that are not on sale yet.
func openShows(ctx context.Context, node liveEngine, h *demoHall) (_ []*show, err error) {
	e := node()
	if _, _, err := e.PutChart(ctx, h.venue, h.chart); err != nil {
		return nil, err
	}
	if err := h.storeProfile(ctx, e); err != nil {
		return nil, err
	}
	var shows []*show
	var runs errgroup.Group
	defer func() { err = errors.Join(err, runs.Wait()) }()
	for _, entry := range h.programme {
		event, err := h.openNight(ctx, e, &entry)
		if err != nil {
			return nil, err
		}

		// Open the further nights of a series in the background.
		if entry.run != nil && event.Series == entry.run.series { // the data of an earlier release has no series
			runs.Go(func() error { return h.openRun(ctx, e, entry.run, event) })
		}

		// Describe the show, and sell its presold seats unless an earlier start of the demo has done so.
		s := &show{showSpec: entry, engine: node, id: event.EventID, voucher: h.voucher, child: event.TicketTypes[childTicket] != nil}
		if event.OnsaleAt != nil {
			s.opens = *event.OnsaleAt
		}
		seatMap, err := s.look(ctx)
		if err != nil {
			return nil, err
		}
		if entry.presold > 0 && event.Seats.Booked == 0 {
			if err := presell(ctx, e, seatMap, entry.presold); err != nil {
				return nil, err
			}
		}
		shows = append(shows, s)
	}
	return shows, nil
}

// openNight returns the first night from a show's date on that has enough free seats. It creates the night if necessary.
func (h *demoHall) openNight(ctx context.Context, e *engine.Engine, entry *showSpec) (engine.Event, error) {
	first := time.Now().AddDate(0, 0, entry.days)
	for i := range maxNights {
		ev, err := h.nightOn(ctx, e, entry, first.AddDate(0, 0, i))
		if err != nil {
			return ev, err
		}
		hasEnoughSeats := float64(ev.Seats.Available) >= freeShare*float64(ev.Seats.Total)
		if hasEnoughSeats || entry.soldOut() { // a show that is meant to be sold out needs no free seats
			return ev, nil
		}
	}
	return engine.Event{}, fmt.Errorf("%d nights are sold out: use a new --data directory", maxNights)
}

// nightOn returns a show's event on a date, and creates it if necessary.
func (h *demoHall) nightOn(ctx context.Context, e *engine.Engine, entry *showSpec, date time.Time) (engine.Event, error) {
	spec := h.eventSpec(entry, date)
	ev, err := e.CreateEvent(ctx, spec)
	if errors.Is(err, engine.ErrEventExists) {
		id := fmt.Sprintf("%s:%s:%s", h.venue, spec.EventDate, entry.time)
		ev, err = e.Event(ctx, id)
	}
	return ev, err
}

// eventSpec returns the settings of a show's event on a date.
func (h *demoHall) eventSpec(entry *showSpec, date time.Time) engine.EventSpec {
	spec := engine.EventSpec{
		VenueID: h.venue, EventDate: date.Format(time.DateOnly), ShowTime: entry.time,
		Timezone: h.zone, ChartID: h.venue, Name: entry.name, HoldSeconds: 120, Prices: h.prices,
		PriceSettings: h.priceSettings(), Limits: &engine.Limits{PerHolder: perHolder}, Checkout: h.checkout, MailTo: engine.MailToEveryone,
	}
	if h.checkout != nil {
		spec.HoldSeconds = 300 // there is a form to fill in
		spec.KeepAfterDecline = true
	}
	end := date.AddDate(1, 0, 0) // a demo may be left running beyond its nights
	spec.OffsaleAt = &end
	if entry.run != nil {
		spec.Series = entry.run.series
	}
	if entry.gated {
		opens := time.Now().Add(roomOpensIn).Truncate(time.Second)
		spec.OnsaleAt = &opens
		spec.WaitingRoom = demoWaitingRoom()
		spec.Orphans = engine.OrphansAvoid // at the other shows a visitor may click any seats
	}
	return spec
}

// rushShow is the show of every rush, the simulated on-sale that a visitor starts. An event's id contains its show time, and no other
// show begins at 20:45. So isRush can recognize a rush by its id, even one from an earlier start of the demo.
var rushShow = showSpec{name: "The concert of the year", days: 60, time: "20:45"}

// rushSpec returns the settings of a rush's event.
func (h *demoHall) rushSpec() engine.EventSpec {
	spec := h.eventSpec(&rushShow, time.Now().AddDate(0, 0, rushShow.days))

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
func (s *show) look(ctx context.Context) (*engine.SeatMap, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.seen != nil && time.Since(s.at) < mapAge {
		return s.seen, nil
	}
	m, err := s.engine().SeatMap(ctx, s.id, 0)
	if err == nil {
		s.seen = m
		s.at = time.Now()
	}
	return m, err
}
