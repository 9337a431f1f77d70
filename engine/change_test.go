package engine_test

import (
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/raftfsm"
)

// TestChangeLeavesTheEndOfTheSale: a new name does not open the sale of an event that is over. A new date does.
func TestChangeLeavesTheEndOfTheSale(t *testing.T) {
	t.Parallel()
	clock := newHandClock()
	e, ids := openHouse(t, engine.Config{Groups: 1, Clock: clock}, engine.EventSpec{EventDate: inDays(clock, 1)}, engine.EventSpec{EventDate: "2020-01-01"})
	clock.pass(72 * time.Hour)
	for _, how := range []func(*engine.EventSpec){
		func(s *engine.EventSpec) { s.Name = "Hamlet" },
		func(s *engine.EventSpec) { s.EventDate = inDays(clock, -1) },
	} {
		if ev := mustChange(t, e, ids[0], how); ev.OffsaleAt == nil || ev.Status != engine.EventEnded {
			t.Errorf("%+v", ev)
		}
		refused(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1"}}, engine.ErrSaleOver)
	}
	if ev := mustChange(t, e, ids[0], func(s *engine.EventSpec) { s.EventDate = inDays(clock, 7) }); ev.Status != engine.EventOpen {
		t.Errorf("%+v", ev)
	}
	hold(t, e, ids[0], "A-1")
	if ev := mustChange(t, e, ids[1], func(s *engine.EventSpec) { s.Name = "Lear" }); ev.OffsaleAt != nil {
		t.Errorf("a sale without an end got one: %+v", ev)
	}
}

// TestNewRulesCountWhatIsThere: a limit, a hold time and an orphan rule that an event gets later hold for the next claim.
func TestNewRulesCountWhatIsThere(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{})
	id := ids[0]
	book(t, e, hold(t, e, id, "A-1", "A-2"))
	hold(t, e, id, "A-3")
	mustChange(t, e, id, func(s *engine.EventSpec) {
		s.Limits, s.HoldSeconds, s.Orphans = &engine.Limits{PerHolder: 4}, 60, engine.OrphansForbid
	})
	refused(t, e, engine.HoldRequest{EventID: id, SeatIDs: []string{"A-4", "A-5"}, HolderID: "ada"}, engine.ErrLimitExceeded)
	refused(t, e, engine.HoldRequest{EventID: id, SeatIDs: []string{"A-5"}}, engine.ErrOrphanSeats)
	if h := hold(t, e, id, "A-4"); h.ExpiresAt.Sub(h.HeldAt) != time.Minute {
		t.Errorf("%+v", h)
	}
}

// TestCurrencyStaysWhileItIsUsed: moves and resale could not set a price in dollars against one in euros.
func TestCurrencyStaysWhileItIsUsed(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{})
	id := ids[0]
	dollars := func(s *engine.EventSpec) {
		s.Prices = map[string]engine.Money{"stalls": {Amount: 900, Currency: "USD"}}
	}
	h := hold(t, e, id, "A-1")
	_, err := change(t, e, id, dollars)
	wantInvalid(t, "with a hold", err, "prices")
	if ev := mustChange(t, e, id, func(s *engine.EventSpec) { s.Prices = nil }); len(ev.Warnings) != 2 {
		t.Errorf("no warning that all is free: %+v", ev)
	}
	_, err = change(t, e, id, dollars)
	wantInvalid(t, "with a hold from before the prices were removed", err, "prices")
	b := book(t, e, h)
	if *b.Amount != euros(1000) {
		t.Errorf("booked for %v", b.Amount)
	}
	_, err = change(t, e, id, dollars)
	wantInvalid(t, "with a booking", err, "prices")
	if _, err := e.CancelBooking(testContext(t), engine.CancelRequest{BookingID: b.BookingID}); err != nil {
		t.Fatal(err)
	}
	mustChange(t, e, id, dollars)
}

// TestRefusedChangeTouchesNothing: a change gets a copy of everything, also of what is deep in the settings.
func TestRefusedChangeTouchesNothing(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	ev := family(t, e, func(s *engine.EventSpec) { s.WaitingRoom = &engine.WaitingRoom{MaxActive: 5, NewPerMinute: 5} })
	_, err := change(t, e, ev.EventID, func(s *engine.EventSpec) { s.TicketTypes["child"]["stalls"], s.WaitingRoom.MaxActive = euros(1), 9 })
	wantInvalid(t, "another waiting room", err, "waiting_room")
	if ev, err = e.Event(testContext(t), ev.EventID); err != nil || ev.TicketTypes["child"]["stalls"] != euros(2000) {
		t.Errorf("%+v, %v", ev, err)
	}
}

// TestFloorsAndViewsWaitForNewNodes: an older node could not read such a chart.
func TestFloorsAndViewsWaitForNewNodes(t *testing.T) {
	t.Parallel()
	cfg := newMembers(t, "a").config("a", 1, "a")
	cfg.Groups = 1
	cfg.Cluster.Reads(raftfsm.FloorsVersion - 1)
	e, _ := open(t, cfg)
	floored, viewed := smallChart(3), smallChart(3)
	for i := range floored.Sections {
		floored.Sections[i].Floor = "Ground"
	}
	for i := range floored.Areas {
		floored.Areas[i].Floor = "Ground"
	}
	viewed.Sections[0].Rows[0].Seats[1].View = viewed.AddView("/a.jpg")
	var all sync.WaitGroup
	for name, c := range map[string]*chart.Chart{"floors": floored, "views": viewed} {
		all.Go(func() {
			_, _, err := e.PutChart(testContext(t), name, c)
			wantErr(t, name, err, engine.ErrStarting, engine.OutcomeNotApplied)
			if _, err := e.FindChart(testContext(t), name, ""); !errors.Is(err, engine.ErrUnknownChart) {
				t.Errorf("%s: the chart was stored: %v", name, err)
			}
		})
	}
	all.Wait()
}

// TestNewSettingsWaitForNewNodes: an older node would sell an event as if it did not have them.
func TestNewSettingsWaitForNewNodes(t *testing.T) {
	t.Parallel()
	cfg := newMembers(t, "a").config("a", 1, "a")
	cfg.Groups = 1
	cfg.Cluster.Reads(raftfsm.BoxOfficeVersion - 1)
	e, _ := open(t, cfg)
	var all sync.WaitGroup
	for name, spec := range map[string]engine.EventSpec{
		"channels": {Channels: map[string]engine.Channel{"fans": {Key: "open sesame", SeatIDs: []string{"A-1"}}}},
		"limits":   {Limits: &engine.Limits{MaxPerClaim: 2}},
		"decline":  {KeepAfterDecline: true},
	} {
		all.Go(func() {
			spec.VenueID, spec.EventDate, spec.ChartID = name, "2099-01-01", "small"
			_, err := e.CreateEvent(testContext(t), spec)
			wantErr(t, name, err, engine.ErrStarting, engine.OutcomeNotApplied)
		})
	}
	all.Wait()
}
