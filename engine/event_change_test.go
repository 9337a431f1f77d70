package engine_test

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// TestChangeLeavesTheEndOfTheSale: a new name does not open the sale of an event that is over. A new date does.
func TestChangeLeavesTheEndOfTheSale(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	e, ids := openHouse(t, engine.Config{Groups: 1, Clock: clock}, engine.EventSpec{EventDate: inDays(clock, 1)})
	clock.Advance(72 * time.Hour)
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
}

func TestPostponementKeepsTicketsAndHolds(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{})
	sold := book(t, e, hold(t, e, ids[0], "A-1"))
	held := hold(t, e, ids[0], "A-2")
	before := must(e.SignedTickets(t.Context(), sold.BookingID))(t)
	mustChange(t, e, ids[0], func(s *engine.EventSpec) { s.EventDate = "2099-12-24" })
	if after := must(e.SignedTickets(t.Context(), sold.BookingID))(t); len(after) != 1 || after[0].Signed != before[0].Signed {
		t.Errorf("the tickets were %+v, and are %+v", before, after)
	}
	book(t, e, held)
}

// TestNewRulesCountWhatIsThere: a limit, a hold time and an orphan rule that an event gets later hold for the next claim.
func TestNewRulesCountWhatIsThere(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{})
	id := ids[0]
	book(t, e, hold(t, e, id, "A-1", "A-2"))
	hold(t, e, id, "A-3")
	mustChange(t, e, id, func(s *engine.EventSpec) {
		s.Limits = &engine.Limits{PerHolder: 4}
		s.HoldSeconds = 60
		s.Orphans = engine.OrphansForbid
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
		s.Prices = map[string]engine.Money{"stalls": {Amount: 900, Currency: "USD"}, "circle": {Currency: "USD"}}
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
	must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}))(t)
	mustChange(t, e, id, dollars)
}

// TestRefusedChangeTouchesNothing: a change gets a copy of everything, also of what is deep in the settings.
func TestRefusedChangeTouchesNothing(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	ev := family(t, e, func(s *engine.EventSpec) { s.WaitingRoom = &engine.WaitingRoom{MaxActive: 5, NewPerMinute: 5} })
	_, err := change(t, e, ev.EventID, func(s *engine.EventSpec) {
		s.TicketTypes["child"]["stalls"] = euros(1)
		s.WaitingRoom.MaxActive = 9
	})
	wantInvalid(t, "another waiting room", err, "waiting_room")
	ev, err = e.Event(t.Context(), ev.EventID)
	if err != nil || ev.TicketTypes["child"]["stalls"] != euros(2000) {
		t.Errorf("%+v, %v", ev, err)
	}
}

// change changes an event's settings.
func change(t *testing.T, e *engine.Engine, id string, how func(*engine.EventSpec)) (engine.Event, error) {
	return e.ChangeEvent(t.Context(), engine.EventChange{EventID: id, Change: func(s *engine.EventSpec) error { how(s); return nil }})
}

func mustChange(t *testing.T, e *engine.Engine, id string, how func(*engine.EventSpec)) engine.Event {
	t.Helper()
	return must(change(t, e, id, how))(t)
}

func wantBlocks(t *testing.T, e *engine.Engine, id, want string) {
	t.Helper()
	if list, err := e.Blocks(t.Context(), id); err != nil || fmt.Sprint(list.Items) != want {
		t.Errorf("blocked are %v, %v; want %s", list.Items, err, want)
	}
}

// TestChannelsOfANewEvent: they are there from its first version on, a retried creation gets the first response, and no file has
// a key.
func TestChannelsOfANewEvent(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	e, _ := openHouse(t, engine.Config{Groups: 1, Dir: dir})
	spec := engine.EventSpec{VenueID: "house", ChartID: "house", EventDate: "2099-01-01", IdempotencyKey: "k", Channels: map[string]engine.Channel{
		"fans":  {Key: "open sesame", Sections: []string{houseChart().Sections[0].Name}},
		"press": {Key: "extra extra", SeatIDs: []string{"A-2", "A-1"}},
	}}
	first := must(e.CreateEvent(t.Context(), spec))(t)
	read, err := e.Event(t.Context(), first.EventID)
	if err != nil || read.Version != first.Version || read.Seats != first.Seats || first.Seats.Blocked != 30 || first.Channels["fans"].Total != 28 || read.Channels != nil {
		t.Errorf("created %+v\nread %+v, %v", first, read, err)
	}
	refused(t, e, engine.HoldRequest{EventID: first.EventID, SeatIDs: []string{"A-1"}, ChannelKey: "open sesame"}, engine.ErrSeatsUnavailable)
	claim(t, e, engine.HoldRequest{EventID: first.EventID, SeatIDs: []string{"A-1"}, ChannelKey: "extra extra"})
	if again, err := e.CreateEvent(t.Context(), spec); err != nil || !reflect.DeepEqual(again, first) {
		t.Errorf("first %+v\nagain %+v, %v", first, again, err)
	}
	mustChange(t, e, first.EventID, func(s *engine.EventSpec) { s.Channels["fans"] = engine.Channel{Key: "second sesame"} })
	named := false
	if err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		data, err := os.ReadFile(path)
		named = named || bytes.Contains(data, []byte("press"))
		if bytes.Contains(data, []byte("sesame")) {
			t.Errorf("%s has a key", path)
		}
		return err
	}); err != nil || !named {
		t.Errorf("a file has the name of a channel: %v, %v", named, err)
	}
}

// TestEndedChannelKeepsItsPrices: seats that were taken through a channel cost what they did after it has ended or given them up,
// and are on sale to everybody when they come back.
func TestEndedChannelKeepsItsPrices(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*engine.EventSpec){
		"ended":    func(s *engine.EventSpec) { delete(s.Channels, "fans") },
		"given up": func(s *engine.EventSpec) { s.Channels["fans"] = engine.Channel{SeatIDs: []string{}} },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec := engine.EventSpec{Channels: map[string]engine.Channel{"fans": {Key: "open sesame", SeatIDs: []string{"A-1", "A-2", "A-3"}}}}
			spec.ChannelPrices = map[string]engine.ChannelPrices{"fans": {Prices: map[string]engine.Money{"stalls": euros(600)}}}
			e, ids := openHouse(t, engine.Config{Groups: 1}, spec)
			ctx := t.Context()
			id := ids[0]
			paid := claim(t, e, engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1"}, ChannelKey: "open sesame"})
			left := claim(t, e, engine.HoldRequest{EventID: id, SeatIDs: []string{"A-2"}, ChannelKey: "open sesame"})
			mustChange(t, e, id, end)
			wantBlocks(t, e, id, "[]")
			b := book(t, e, paid)
			if *b.Amount != euros(600) {
				t.Errorf("a hold of 6 euros was booked for %v", b.Amount)
			}
			noError(t, e.Release(ctx, engine.ReleaseRequest{HoldID: left.HoldID}))
			must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: b.BookingID}))(t)
			if h := hold(t, e, id, "A-1", "A-2", "A-3"); h.Amount != euros(3000) {
				t.Errorf("everybody pays %v for three seats", h.Amount)
			}
		})
	}
}

// TestChannelsChangeTogether: seats and keys go from one channel to another in one change, and a refused change does nothing.
func TestChannelsChangeTogether(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{Channels: map[string]engine.Channel{
		"a": {Key: "key for a only", SeatIDs: []string{"A-1"}}, "b": {Key: "key for b only", SeatIDs: []string{"A-2"}},
	}})
	id := ids[0]
	mustChange(t, e, id, func(s *engine.EventSpec) {
		s.Channels["a"] = engine.Channel{Key: "key for b only", SeatIDs: []string{"A-2"}}
		s.Channels["b"] = engine.Channel{Key: "key for a only", SeatIDs: []string{"A-1"}}
	})
	wantBlocks(t, e, id, "[{[A-1] []  b <nil>} {[A-2] []  a <nil>}]")
	hold(t, e, id, "A-5")
	_, err := change(t, e, id, func(s *engine.EventSpec) {
		s.Name = "x"
		s.Channels = map[string]engine.Channel{"c": {Key: "key for c only", SeatIDs: []string{"A-4", "A-5"}}}
	})
	var taken *engine.SeatsUnavailableError
	if !errors.As(err, &taken) || len(taken.Conflicts) != 1 || taken.Conflicts[0].SeatID != "A-5" {
		t.Errorf("a held seat for a channel: %v", err)
	}
	wantBlocks(t, e, id, "[{[A-1] []  b <nil>} {[A-2] []  a <nil>}]")

	// A section leaves out what is sold, blocked or of another channel.
	must(e.Block(t.Context(), engine.BlockRequest{EventID: id, SeatIDs: []string{"A-6"}}))(t)
	ev := mustChange(t, e, id, func(s *engine.EventSpec) {
		s.Channels["a"] = engine.Channel{Sections: []string{houseChart().Sections[0].Name}}
	})
	if ev.Name != "" || ev.SettingsVersion != 3 || ev.Channels["a"].Available != 27 || ev.Channels["b"].Total != 1 {
		t.Errorf("%+v", ev)
	}
}
