package engine_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/internal/serving"
)

// moveTo gives the event a chart.
func moveTo(t testing.TB, e *engine.Engine, event string, c *chart.Chart, renamed map[string]string) engine.Event {
	t.Helper()
	putChart(t, e, "small", c)
	return must(e.ChangeChart(t.Context(), engine.ChartChange{EventID: event, ChartID: "small", Renamed: renamed}))(t)
}

// statuses returns the statuses of an event's seats by their ids, as the seat map has them.
func statuses(t testing.TB, e *engine.Engine, event string) map[string]engine.SeatStatus {
	t.Helper()
	m := must(e.SeatMap(t.Context(), event, 0))(t)
	all := make(map[string]engine.SeatStatus, m.Seats)
	for i := range m.Seats {
		all[m.Chart.ID(uint32(i))] = m.Status(i)
	}
	return all
}

// grownChart is smallChart(3) with other seats: a new first row, row A without seat 10 and with a seat 0, and an area.
func grownChart() *chart.Chart {
	c := smallChart(3)
	rows := c.Sections[0].Rows
	front := chart.Row{Name: "front"}
	for n := range 10 {
		front.Seats = append(front.Seats, chart.Seat{SeatID: fmt.Sprintf("F-%d", n+1), Number: fmt.Sprint(n + 1), Category: "stalls"})
	}
	rows[0].Seats = append([]chart.Seat{{SeatID: "A-0", Number: "0", Category: "stalls"}}, rows[0].Seats[:9]...)
	c.Sections[0].Rows = append([]chart.Row{front}, rows...)
	c.Areas = []chart.Area{{AreaID: "floor", Name: "Floor", Capacity: 20, Category: "circle"}}
	return c
}

func TestEventMovesToAnotherChart(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1}
	e, id := open(t, cfg)
	ctx := t.Context()
	before := must(e.Event(ctx, id))(t)
	sold := book(t, e, hold(t, e, id, "A-1", "B-2"))
	held := hold(t, e, id, "A-9")
	one := must(e.Watch(ctx, id, engine.Cursor{Epoch: before.Epoch}))(t)
	defer one.Close()
	all := must(e.WatchAll(ctx, engine.EventFilter{}, nil))(t)
	defer all.Close()
	if d, err := all.Next(ctx); err != nil || len(d.Seats) != 3 {
		t.Fatalf("%+v, %v", d, err)
	}
	must(one.Next(ctx))(t)

	ev := moveTo(t, e, id, grownChart(), nil)
	if ev.Epoch == before.Epoch || ev.ChartSHA256 == before.ChartSHA256 || ev.SettingsVersion != 2 || ev.Seats != (engine.SeatCounts{Total: 40, Available: 37, Held: 1, Booked: 2}) ||
		len(ev.Areas) != 1 || ev.Areas[0].Free != 20 {
		t.Errorf("%+v", ev)
	}
	now := statuses(t, e, id)
	if len(now) != 40 || now["A-1"] != engine.SeatBooked || now["B-2"] != engine.SeatBooked || now["A-9"] != engine.SeatHeld || now["F-1"] != engine.SeatAvailable {
		t.Errorf("%v", now)
	}
	wantIs(t, "a watcher of the old chart", errOf(one.Next(ctx)), engine.ErrEpochChanged)
	if d, err := all.Next(ctx); err != nil || d.From != 0 || d.Cursor.Epoch != ev.Epoch || len(d.Seats) != 3 || d.Chart.Len() != 40 {
		t.Errorf("a watcher of all events: %+v, %v", d, err)
	} else {
		for seat, st := range d.SeatsByID() {
			if now[seat] != st {
				t.Errorf("%s is %v, the watcher was told %v", seat, now[seat], st)
			}
		}
	}

	// Buying goes on: with seats that are new, in rows as the new chart has them, and not with what was taken out.
	_, err := e.Hold(ctx, keyed(engine.HoldRequest{EventID: id, SeatIDs: []string{"A-10"}, HolderID: "bob"}))
	var unknown *invalid.UnknownSeatError
	if !errors.As(err, &unknown) {
		t.Errorf("a seat that was taken out: %v", err)
	}
	best, err := e.Hold(ctx, keyed(engine.HoldRequest{EventID: id, HolderID: "bob", Best: &engine.BestRequest{Quantity: 2, Near: "A-1"}}))
	if err != nil || !slices.Equal(best.SeatIDs, []string{"A-2", "A-3"}) {
		t.Errorf("the best seats near A-1: %v, %v", best.SeatIDs, err)
	}
	fresh := book(t, e, hold(t, e, id, "F-10", "A-0"))
	if b := book(t, e, held); !slices.Equal(b.SeatIDs, []string{"A-9"}) {
		t.Errorf("%+v", b)
	}

	// What is sold cannot be taken out, and nothing changes then.
	putChart(t, e, "small", smallChart(1))
	_, err = e.ChangeChart(ctx, engine.ChartChange{EventID: id, ChartID: "small"})
	var taken *engine.SeatsUnavailableError
	if !errors.As(err, &taken) || engine.OutcomeOf(err) != engine.OutcomeNotApplied {
		t.Fatal(err)
	}
	var lacking []string
	for _, c := range taken.Conflicts {
		lacking = append(lacking, c.SeatID)
	}
	slices.Sort(lacking)
	if !slices.Equal(lacking, []string{"A-0", "B-2", "F-10"}) {
		t.Errorf("taken: %v", lacking)
	}
	if again, err := e.Event(ctx, id); err != nil || again.Epoch != ev.Epoch || again.ChartSHA256 != ev.ChartSHA256 {
		t.Errorf("%+v, %v", again, err)
	}

	// A row gets another name, and a cancelled booking goes on to name a seat that was taken out.
	must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: fresh.BookingID}))(t)
	c := smallChart(3)
	renamed := map[string]string{}
	for i := range c.Sections[0].Rows[1].Seats {
		s := &c.Sections[0].Rows[1].Seats[i]
		renamed[s.SeatID] = "BB-" + s.Number
		s.SeatID = "BB-" + s.Number
	}
	moveTo(t, e, id, c, renamed)
	check := func(e *engine.Engine, what string) {
		t.Helper()
		b, err := e.BookingByID(ctx, sold.BookingID)
		if err != nil || !slices.Equal(b.SeatIDs, []string{"A-1", "BB-2"}) {
			t.Errorf("%s: the first booking has %v, %v", what, b.SeatIDs, err)
		}
		b, err = e.BookingByID(ctx, fresh.BookingID)
		if err != nil || strings.Join(b.SeatIDs, " ") != strings.Join(fresh.SeatIDs, " ") {
			t.Errorf("%s: the cancelled booking has %v, %v, want %v", what, b.SeatIDs, err, fresh.SeatIDs)
		}
		if now := statuses(t, e, id); len(now) != 30 || now["BB-2"] != engine.SeatBooked || now["A-10"] != engine.SeatAvailable {
			t.Errorf("%s: %v", what, now)
		}
	}
	check(e, "after the second change")
	raw := backupOf(t, e)
	noError(t, e.Snapshot(1))
	e = reopen(t, e, cfg)
	check(e, "after a restart")
	r, _ := restore(t, raw, engine.RestoreOptions{})
	check(r, "after a restore")
	hold(t, r, id, "A-10")
}

func TestChartChangesThatMakeNoSense(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1})
	ctx := t.Context()
	putChart(t, e, "grown", grownChart())
	_, err := e.ChangeChart(ctx, engine.ChartChange{EventID: "x", ChartID: "grown"})
	wantRefusal(t, "no event", err, engine.ErrUnknownEvent)
	_, err = e.ChangeChart(ctx, engine.ChartChange{EventID: id, ChartID: "x"})
	wantRefusal(t, "no chart", err, engine.ErrUnknownChart)
	_, err = e.ChangeChart(ctx, engine.ChartChange{EventID: id, ChartID: "grown", IfVersion: 2})
	wantRefusal(t, "another version", err, engine.ErrSettingsChanged)
	_, err = e.ChangeChart(ctx, engine.ChartChange{EventID: id, ChartID: "grown", Renamed: map[string]string{"A-1": "Z-1"}})
	wantInvalid(t, "a new id that the chart lacks", err, "renamed")
	_, err = e.ChangeChart(ctx, engine.ChartChange{EventID: id, ChartID: "grown", Prices: map[string]engine.Money{"box": {Amount: 1, Currency: "EUR"}}})
	wantInvalid(t, "a price of no category", err, "prices.box")
	change := engine.ChartChange{EventID: id, ChartID: "grown", IfVersion: 1, IdempotencyKey: "once", Prices: map[string]engine.Money{"circle": {Amount: 300, Currency: "EUR"}}}
	for range 2 {
		if ev, err := e.ChangeChart(ctx, change); err != nil || ev.SettingsVersion != 2 || ev.Prices["circle"].Amount != 300 || ev.Prices["stalls"].Amount != 5000 {
			t.Errorf("%+v, %v", ev, err)
		}
	}
	change.IfVersion = 0
	_, err = e.ChangeChart(ctx, change)
	wantRefusal(t, "another change with the key", err, engine.ErrIdempotencyMismatch)
}

func TestRenamedCategoriesKeepTheirPrices(t *testing.T) {
	t.Parallel()
	type table = map[string]engine.Money
	e, id := open(t, engine.Config{Groups: 1})
	mustChange(t, e, id, func(s *engine.EventSpec) {
		s.Prices["circle"] = euros(3000)
		s.TicketTypes = map[string]table{"child": {"stalls": euros(2500)}}
		s.Channels = map[string]engine.Channel{"club": {Key: "club-secret", SeatIDs: []string{"A-10"}}}
		s.ChannelPrices = map[string]pricing.ChannelPrices{"club": {Prices: table{"stalls": euros(4000)}, TicketTypes: map[string]table{"child": {"stalls": euros(2000)}}}}
	})
	early := hold(t, e, id, "A-1")
	store := func(front, rear string) {
		putChart(t, e, "small", enginetest.Chart(enginetest.Layout{Seats: 30, Seat: func(i int, s *chart.Seat) {
			s.Category = rear
			if i < 10 {
				s.Category = front
			}
		}}))
	}
	move := func(key string, renamed map[string]string, prices table) (engine.Event, error) {
		return e.ChangeChart(t.Context(), engine.ChartChange{EventID: id, ChartID: "small", RenamedCategories: renamed, Prices: prices, IdempotencyKey: key})
	}
	want := func(ev engine.Event, front, rear string, base int64) {
		t.Helper()
		club := ev.ChannelPrices["club"]
		got := []table{ev.Prices, ev.TicketTypes["child"], club.Prices, club.TicketTypes["child"]}
		if !reflect.DeepEqual(got, []table{{front: euros(base), rear: euros(3000)}, {front: euros(2500)}, {front: euros(4000)}, {front: euros(2000)}}) {
			t.Errorf("with %s in front, the prices are %v", front, got)
		}
	}

	store("circle", "stalls")
	swap := map[string]string{"stalls": "circle", "circle": "stalls"}
	for range 2 { // the retry does not swap them back
		want(must(move("swap", swap, nil))(t), "circle", "stalls", 5000)
	}
	wantRefusal(t, "the key without the names", errOf(move("swap", nil, nil)), engine.ErrIdempotencyMismatch)

	store("front", "stalls")
	for what, renamed := range map[string]map[string]string{
		"an unknown old name": {"box": "front"}, "an unknown new name": {"circle": "box"}, "no new name": {"circle": ""},
		"one name for two": {"circle": "front", "stalls": "front"},
	} {
		wantInvalid(t, what, errOf(move("", renamed, nil)), "renamed_categories")
	}
	want(must(move("", map[string]string{"circle": "front"}, table{"front": euros(6000)}))(t), "front", "stalls", 6000)
	if before, after := book(t, e, early), book(t, e, hold(t, e, id, "A-2")); before.Amount.Amount != 5000 || after.Amount.Amount != 6000 {
		t.Errorf("a hold from before the moves costs %v, and a later one %v", before.Amount, after.Amount)
	}
}

// buySome holds a seat or two, and books or releases them. It returns the booking's id, if there is one.
func buySome(ctx context.Context, e *engine.Engine, event string, r *rand.Rand) (booking string, err error) {
	m, err := e.SeatMap(ctx, event, 0)
	if err != nil {
		return "", err
	}
	q := engine.HoldRequest{EventID: event, HolderID: "ada"}
	if r.IntN(2) == 0 {
		q.Best = &engine.BestRequest{Quantity: 1 + r.IntN(2)}
	} else {
		q.SeatIDs = []string{m.Chart.ID(r.Uint32N(uint32(m.Seats)))}
	}
	h, err := e.Hold(ctx, keyed(q))
	if err != nil {
		return "", err
	}
	if r.IntN(8) > 0 {
		return "", e.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken})
	}
	b, err := e.Book(ctx, bookRequest(h, ""))
	return b.BookingID, err
}

func TestCharts(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1}
	e, id := open(t, cfg)
	ctx := t.Context()
	one, created, err := e.PutChart(ctx, "small", smallChart(3))
	if err != nil || created || one.Seats != 30 || one.Categories != 2 || one.Sections != 1 {
		t.Errorf("the same chart again: %+v, %v, %v", one, created, err)
	}
	two, created, err := e.PutChart(ctx, "small", smallChart(2))
	if err != nil || !created || two.SHA256 == one.SHA256 {
		t.Errorf("another chart: %+v, %v, %v", two, created, err)
	}
	e = reopen(t, e, cfg)
	for sum, seats := range map[string]int{"": 20, one.SHA256: 30, two.SHA256: 20} {
		raw, info, err := e.Chart(ctx, "small", sum)
		if err != nil || info.Seats != seats || len(raw) == 0 {
			t.Errorf("%q: %+v, %v", sum, info, err)
		}
	}
	for _, c := range [][2]string{{"other", ""}, {"other", one.SHA256}, {"small", "ff"}} {
		_, _, err := e.Chart(ctx, c[0], c[1])
		wantRefusal(t, fmt.Sprint(c), err, engine.ErrUnknownChart)
	}
	if ev, err := e.Event(ctx, id); err != nil || ev.ChartSHA256 != one.SHA256 || ev.Seats.Total != 30 {
		t.Errorf("the event follows the chart's id: %+v, %v", ev, err)
	}
	_, _, err = e.PutChart(ctx, "a b", smallChart(1))
	wantInvalid(t, "chart id", err, "chart_id")
}

// findChart returns the checksum of the version of a chart that the caller gets.
func findChart(ctx context.Context, e *engine.Engine, chartID, sha256 string) (string, error) {
	sum, _, err := serving.Of(e).FindChart(ctx, chartID, sha256)
	return sum, err
}
