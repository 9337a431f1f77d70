package engine_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

// evictedLoads returns how often evicted events, their records or their rooms were parsed: without their group's lock, and under it.
func evictedLoads(t *testing.T, reg *prometheus.Registry) (free, held int) {
	for _, family := range must(reg.Gather())(t) {
		for _, m := range family.GetMetric() {
			switch n := int(m.GetCounter().GetValue()); {
			case family.GetName() != "usher_evicted_loads_total":
			case m.GetLabel()[1].GetValue() == "free":
				free += n
			default:
				held += n
			}
		}
	}
	return free, held
}

// Each call begins with an empty cache. An event with its records counts as two loads, and a waiting room as one.
func TestHistoryIsReadWithoutTheLock(t *testing.T) {
	t.Parallel()
	const events, any = 12, 1000
	ctx := t.Context()
	clock := enginetest.NewClock(firstNight)
	reg := prometheus.NewRegistry()
	shop := map[string]payment.Provider{"external": must(payment.NewExternal())(t)}
	y := &years{must(engine.Open(ctx, engine.Config{Dir: t.TempDir(), Groups: 1, Clock: clock, Registerer: reg, Payments: shop}))(t), t, clock}
	t.Cleanup(y.close)
	clock.Attach(y.Engine)
	enginetest.Hall(t, y.Engine)
	var sold []engine.Booking
	for i := range events {
		sold = append(sold, must(y.playNight(ctx, i))(t))
		awaitMoney(t, y.Engine, sold[i].BookingID, engine.PaymentCaptured)
	}
	y.endAll()
	if c := must(y.Capacity(ctx))(t); c.Evicted != events {
		t.Fatalf("%+v", c)
	}

	b := sold[9] // its event has a waiting room
	finds := func(want int, q engine.BookingQuery) func() error {
		return func() error {
			if page, err := y.Bookings(ctx, q); err != nil || len(page.Items) != want {
				return fmt.Errorf("%d bookings: %v", len(page.Items), err)
			}
			return nil
		}
	}
	rejected := func(err error) error {
		wantIs(t, "a late buyer", err, engine.ErrSaleOver)
		return nil
	}
	for _, c := range []struct {
		name  string
		loads int
		call  func() error
	}{
		{"list", 0, func() error { return errOf(y.Events(ctx, engine.EventFilter{})) }},
		{"list by name", 0, func() error {
			return errOf(y.Events(ctx, engine.EventFilter{Query: "night", Status: engine.EventEnded}))
		}},
		{"event", 0, func() error { return errOf(y.Event(ctx, b.EventID)) }},
		{"venues", 0, func() error { return errOf(boxoffice.Of(y.Engine).Venues(ctx, boxoffice.VenueFilter{})) }},
		{"holds", 0, func() error { return errOf(y.Holds(ctx, engine.HoldQuery{HolderID: "ann"})) }},
		{"another holder", 0, finds(0, engine.BookingQuery{HolderID: "bob"})},
		{"another order", 0, finds(0, engine.BookingQuery{OrderReference: "R-99"})},
		{"order", 2, finds(1, engine.BookingQuery{OrderReference: "R-9"})},
		{"address", 2, finds(1, engine.BookingQuery{Email: "ann3@example.org"})},
		{"code", 2, finds(1, engine.BookingQuery{Code: b.Code})},
		{"holder", 2 * events, finds(events, engine.BookingQuery{HolderID: "ann"})},
		{"search", 2, finds(1, engine.BookingQuery{Search: "ann3@example.org"})},
		{"booking", 2, func() error { return errOf(y.BookingByID(ctx, b.BookingID)) }},
		{"tickets", 2, func() error { return errOf(y.SignedTickets(ctx, b.BookingID)) }},
		{"guests", 2, func() error {
			return errOf(boxoffice.Of(y.Engine).Guests(ctx, boxoffice.GuestQuery{EventID: b.EventID}))
		}},
		{"check-ins", 2, func() error { return errOf(y.Checkins(ctx, b.EventID)) }},
		{"seat map", 2, func() error { return errOf(y.SeatMap(ctx, b.EventID, 0)) }},
		{"feed", any, func() error { return errOf(y.Feed(ctx, engine.FeedQuery{})) }},
		{"claim", 2, func() error {
			return rejected(errOf(y.Hold(ctx, engine.HoldRequest{EventID: sold[1].EventID, SeatIDs: []string{"C-1"}, HolderID: "bob"})))
		}},
		{"waiting room", 3, func() error { return errOf(y.Rooms().Room(ctx, b.EventID)) }},
		{"refund", 2, func() error { return errOf(y.CancelBooking(ctx, engine.CancelRequest{BookingID: sold[2].BookingID})) }},
		{"erasure of an event", 2, func() error { return errOf(y.Admin().Erase(ctx, engine.EraseRequest{EventID: sold[4].EventID})) }},
		{"erasure of a person", any, func() error { return errOf(y.Admin().Erase(ctx, engine.EraseRequest{Email: "ann5@example.org"})) }},
	} {
		clock.Advance(2 * time.Minute)
		freeBefore, heldBefore := evictedLoads(t, reg)
		err := c.call()
		enginetest.Drain(t, y.Engine)
		if free, held := evictedLoads(t, reg); err != nil || free-freeBefore > c.loads || c.loads > 0 && free == freeBefore || held > heldBefore {
			t.Errorf("%s: %d loads without the lock, and %d under it; want up to %d, and none: %v", c.name, free-freeBefore, held-heldBefore, c.loads, err)
		}
	}
}

func TestCapacityNamesEventsThatNeverEnd(t *testing.T) {
	t.Parallel()
	y := openYears(t, t.TempDir(), enginetest.NewClock(firstNight))
	enginetest.Hall(t, y.Engine)
	spec := engine.EventSpec{VenueID: "club", EventDate: "2030-01-02", ChartID: "hall", OffsaleAt: new(firstNight.AddDate(5, 0, 0))}
	endless := must(y.CreateEvent(t.Context(), spec))(t).EventID
	must(y.playNight(t.Context(), 0))(t)
	y.endAll()
	c := must(y.Capacity(t.Context()))(t)
	if !slices.Equal(c.NeverEnding, []string{endless}) || c.Evicted != 1 || slices.Max(c.GroupEvents) != 1 {
		t.Errorf("%+v", c)
	}
	must(y.ChangeEvent(t.Context(), engine.EventChange{EventID: endless, Change: func(s *engine.EventSpec) error {
		s.OffsaleAt = new(y.clock.Now().Truncate(time.Second)) // as the doctor advises
		return nil
	}}))(t)
	if c := must(y.Capacity(t.Context()))(t); len(c.NeverEnding) > 0 {
		t.Errorf("after the end of its sale: %+v", c)
	}
}

// The index of events follows each change. Its lists must be those of a plain sort.
func TestListsFollowChanges(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	e := enginetest.Open(t)
	rng := rand.New(rand.NewPCG(1, 2))
	model := []engine.Event{must(e.Event(ctx, enginetest.Hall(t, e)))(t)}
	oneOf := func(list ...string) string { return list[rng.IntN(len(list))] }
	date := func() string { return fmt.Sprintf("2090-01-0%d", 1+rng.IntN(5)) }
	for step := range 150 {
		switch i, showTime := rng.IntN(len(model)), fmt.Sprintf("%02d:%02d", step/60, step%60); {
		case step%5 < 3:
			spec := engine.EventSpec{VenueID: oneOf("a", "a-b", "b"), EventDate: date(), ShowTime: showTime, ChartID: "hall", Series: oneOf("", "x", "xy")}
			model = append(model, must(e.CreateEvent(ctx, spec))(t))
		case step%5 == 3:
			model[i] = must(e.ChangeEvent(ctx, engine.EventChange{EventID: model[i].EventID, Change: func(s *engine.EventSpec) error {
				s.EventDate = date()
				s.ShowTime = showTime
				return nil
			}}))(t)
		default:
			noError(t, e.DeleteEvent(ctx, engine.EventDeletion{EventID: model[i].EventID}))
			model = slices.Delete(model, i, i+1)
		}

		f := engine.EventFilter{VenueID: oneOf("", "a", "b"), Series: oneOf("", "", "x"), From: oneOf("", "2090-01-02"), To: oneOf("", "2090-01-04"), Limit: 7}
		f.Descending = rng.IntN(2) == 0
		slices.SortFunc(model, func(a, b engine.Event) int {
			return cmp.Or(strings.Compare(a.EventDate, b.EventDate), strings.Compare(a.ShowTime, b.ShowTime), strings.Compare(a.EventID, b.EventID))
		})
		var want, got []string
		for _, ev := range model {
			if cmp.Or(f.VenueID, ev.VenueID) == ev.VenueID && cmp.Or(f.Series, ev.Series) == ev.Series && ev.EventDate >= f.From && ev.EventDate <= cmp.Or(f.To, "9") {
				want = append(want, ev.EventID)
			}
		}
		if f.Descending {
			slices.Reverse(want)
		}
		for more := true; more; more = f.After != "" {
			page := must(e.Events(ctx, f))(t)
			for _, ev := range page.Items {
				got = append(got, ev.EventID)
			}
			f.After = page.Next
		}
		if !slices.Equal(got, want) {
			t.Fatalf("step %d, %+v:\n got %v\nwant %v", step, f, got, want)
		}
	}
}
