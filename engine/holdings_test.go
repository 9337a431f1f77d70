package engine_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/watch"
)

// holdingsWorld has an event of 8 seats, so that it often sells out, and a second one for holds over both.
type holdingsWorld struct {
	*testing.T
	e            *engine.Engine
	clock        *enginetest.Clock
	event, other string
	watcher      *engine.HolderWatcher
	told         map[string]engine.Holdings // by followed holder
	seen         map[string][2]string       // by id: its revision, and what a client would read for it
}

func newHoldingsWorld(t *testing.T) *holdingsWorld {
	w := &holdingsWorld{T: t, clock: enginetest.NewClock(time.Now()), told: map[string]engine.Holdings{}, seen: map[string][2]string{}}
	w.e = enginetest.Open(t, enginetest.WithConfig(engine.Config{Groups: 2}), enginetest.WithClock(w.clock))
	w.other = enginetest.Hall(t, w.e)
	for id, seats := range map[string]int{"small": 8, "larger": 9} {
		if _, _, err := w.e.PutChart(t.Context(), id, enginetest.Chart(enginetest.Layout{Seats: seats})); err != nil {
			t.Fatal(err)
		}
	}
	w.event = enginetest.Hall(t, w.e, func(s *engine.EventSpec) {
		s.EventDate = "2099-12-30"
		s.ChartID = "small"
		delete(s.Prices, "standing")
	})
	w.watcher = w.e.WatchHolders(w.event)
	return w
}

// has returns by id what the lists have of a holder, without what changes by itself.
func (w *holdingsWorld) has(holder string) (holds []engine.Hold, bookings []engine.Booking, entries []engine.WaitlistEntry) {
	return must(w.e.Holds(w.Context(), engine.HoldQuery{EventID: w.event, HolderID: holder}))(w.T).Items,
		must(w.e.Bookings(w.Context(), engine.BookingQuery{EventID: w.event, HolderID: holder}))(w.T).Items,
		must(w.e.WaitlistEntries(w.Context(), engine.EntryQuery{EventID: w.event, HolderID: holder}))(w.T)
}

// check polls, and compares the watcher's results with the lists: the same ids, and a new revision for all that reads differently.
func (w *holdingsWorld) check(after string) {
	w.Helper()
	enginetest.Drain(w.T, w.e)
	for _, h := range must(w.watcher.Poll(w.Context()))(w.T) {
		if _, followed := w.told[h.HolderID]; !followed {
			w.Fatalf("after %s: %s is reported, but not followed", after, h.HolderID)
		}
		w.told[h.HolderID] = h
	}
	for holder, told := range w.told {
		want := map[string]any{}
		holds, bookings, entries := w.has(holder)
		for _, h := range holds {
			want[h.HoldID] = []any{h.Status, h.ExpiresAt}
		}
		for _, b := range bookings {
			for i := range b.Items {
				b.Items[i].Version = 0 // the event's
			}
			want[b.BookingID] = b
		}
		for _, e := range entries {
			want[e.EntryID] = e
		}
		got := slices.Concat(told.Holds, told.Bookings, told.Entries)
		if told.HolderID != holder || len(got) != len(want) {
			w.Fatalf("after %s: %s has %v, and was told %v", after, holder, want, told)
		}
		for _, item := range got {
			now := [2]string{item.Revision, string(must(json.Marshal(want[item.ID]))(w.T))}
			if before := w.seen[item.ID]; want[item.ID] == nil || before[0] == now[0] && before[1] != now[1] {
				w.Fatalf("after %s: %s of %s was\n%s\nand is\n%s", after, item.ID, holder, before, now)
			}
			w.seen[item.ID] = now
		}
	}
	if again := must(w.watcher.Poll(w.Context()))(w.T); len(again) > 0 {
		w.Fatalf("after %s: nothing has changed, but %v is reported", after, again)
	}
}

// actions returns what can be done for a holder. Many are rejected.
func (w *holdingsWorld) actions(r *rand.Rand, holder string) map[string]func() error {
	ctx := w.Context()
	best := &engine.BestRequest{Quantity: 1 + r.IntN(2)}
	holds, bookings, entries := w.has(holder)
	bookings = slices.DeleteFunc(bookings, func(b engine.Booking) bool { return b.Status != engine.BookingBooked })
	hold := append(holds, engine.Hold{})[0]
	booking := append(bookings, engine.Booking{})[0]
	entry := append(entries, engine.WaitlistEntry{})[0]
	seat := fmt.Sprint("A-", 1+r.IntN(8))
	return map[string]func() error{
		"follow": func() error { w.watcher.Follow(holder); w.told[holder] = engine.Holdings{}; return nil },
		"unfollow": func() error {
			if r.IntN(3) == 0 {
				w.watcher.Unfollow(holder)
				delete(w.told, holder)
			}
			return nil
		},
		"hold": func() error {
			return errOf(w.e.Hold(ctx, engine.HoldRequest{EventID: w.event, HolderID: holder, Best: best}))
		},
		"hold both": func() error {
			return errOf(w.e.Hold(ctx, engine.HoldRequest{HolderID: holder, Items: []engine.ItemRequest{{EventID: w.other, Best: best}, {EventID: w.event, Best: best}}}))
		},
		"extend": func() error {
			return errOf(w.e.Extend(ctx, engine.ExtendRequest{HoldID: hold.HoldID, FencingToken: hold.FencingToken, TTL: 9 * time.Minute}))
		},
		"release": func() error { return w.e.Release(ctx, engine.ReleaseRequest{HoldID: hold.HoldID}) },
		"expire":  func() error { w.clock.Advance(time.Minute); return nil },
		"book": func() error {
			return errOf(w.e.Book(ctx, engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"}))
		},
		"cancel": func() error { return errOf(w.e.CancelBooking(ctx, engine.CancelRequest{BookingID: booking.BookingID})) },
		"reissue": func() error {
			return errOf(boxoffice.Of(w.e).ReissueTickets(ctx, boxoffice.ReissueRequest{BookingID: booking.BookingID}))
		},
		"rename": func() error {
			return errOf(w.e.ChangeBooking(ctx, engine.BookingChange{BookingID: booking.BookingID, OrderReference: &seat}))
		},
		"move": func() error {
			return errOf(w.e.MoveBooking(ctx, engine.MoveRequest{BookingID: booking.BookingID, Seats: map[string]string{append(booking.SeatIDs, "")[0]: seat}}))
		},
		"give back": func() error { return errOf(w.e.GiveBack(ctx, engine.ResaleRequest{BookingID: booking.BookingID})) },
		"take back": func() error { return errOf(w.e.TakeBack(ctx, engine.ResaleRequest{BookingID: booking.BookingID})) },
		"wait": func() error {
			return errOf(w.e.JoinWaitlist(ctx, engine.WaitRequest{EventID: w.event, HolderID: holder, Quantity: 4}))
		},
		"leave": func() error { return w.e.LeaveWaitlist(ctx, entry.EntryID) },
		"new epoch": func() error {
			return errOf(w.e.ChangeChart(ctx, engine.ChartChange{EventID: w.event, ChartID: []string{"small", "larger"}[r.IntN(2)]}))
		},
		"erase": func() error {
			if r.IntN(4) > 0 {
				return engine.ErrForbidden
			}
			return errOf(w.e.Admin().Erase(ctx, engine.EraseRequest{HolderID: holder}))
		},
	}
}

func TestReportsAgreeWithTheLists(t *testing.T) {
	w := newHoldingsWorld(t)
	r := rand.New(rand.NewPCG(1, 2))
	var names []string
	for name := range w.actions(r, "ada") {
		names = append(names, name)
	}
	slices.Sort(names)
	done := map[string]int{}
	for step := 0; step < 600 || len(done) < len(names); step++ {
		if step == 5000 {
			t.Fatalf("of %v only %v have succeeded", names, done)
		}
		holder := []string{"ada", "bob", "cy"}[r.IntN(3)]
		name := names[r.IntN(len(names))]
		if w.actions(r, holder)[name]() != nil {
			continue
		}
		done[name]++
		if r.IntN(4) > 0 { // otherwise one poll has several changes
			w.check(fmt.Sprintf("step %d, %s for %s", step, name, holder))
		} else {
			enginetest.Drain(t, w.e)
		}
	}
}

func TestOnlyTheNewestAreKept(t *testing.T) {
	e := enginetest.Open(t)
	event := eventWithPit(t, e, watch.MaxHoldings+1)
	var newest engine.Hold
	for range watch.MaxHoldings + 1 {
		newest = must(e.Hold(t.Context(), onePlace(event, "shop")))(t)
	}
	w := e.WatchHolders(event)
	w.Follow("shop")
	if got := must(w.Poll(t.Context()))(t)[0]; !got.Truncated || len(got.Holds) != watch.MaxHoldings || got.Holds[watch.MaxHoldings-1].ID != newest.HoldID {
		t.Errorf("got %+v", got)
	}
}

func eventWithPit(t testing.TB, e *engine.Engine, places int) (eventID string) {
	c := enginetest.Chart(enginetest.Layout{Seats: 1, Areas: []chart.Area{{AreaID: "pit", Name: "Pit", Category: "standing", Capacity: places}}})
	if _, _, err := e.PutChart(t.Context(), "field", c); err != nil {
		t.Fatal(err)
	}
	return enginetest.Hall(t, e, func(s *engine.EventSpec) { s.ChartID = "field" })
}

func onePlace(event, holder string) engine.HoldRequest {
	return engine.HoldRequest{EventID: event, HolderID: holder, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}}
}
