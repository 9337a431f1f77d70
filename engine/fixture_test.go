package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"go.uber.org/goleak"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/raftfsm/testkit"
	_ "github.com/usherhq/usher/shard/ballast" // fewer collections
)

func TestMain(m *testing.M) {
	testkit.Waiting(16)
	goleak.VerifyTestMain(m)
}

// must returns a call's result, and ends the test if the call failed: must(e.Event(ctx, id))(t).
func must[T any](value T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		noError(t, err)
		return value
	}
}

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// errOf drops a call's result.
func errOf[T any](_ T, err error) error { return err }

// wantIs checks errors.Is(err, want). want may be nil. Unlike noError it may be called from any goroutine.
func wantIs(t testing.TB, what string, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Errorf("%s: %v, want %v", what, err, want)
	}
}

// wantRefusal checks that a call failed with want, and had no effect.
func wantRefusal(t testing.TB, what string, err, want error) {
	t.Helper()
	wantErr(t, what, err, want, engine.OutcomeNotApplied)
}

var eventually = enginetest.Eventually

func euros(cents int64) engine.Money { return engine.Money{Amount: cents, Currency: "EUR"} }

// jumping hides a clock from enginetest, so that Advance runs no jobs: a hold is then overdue, but not yet swept.
type jumping struct{ *enginetest.Clock }

// start opens an engine without events: in memory, unless cfg needs a disk.
func start(t testing.TB, cfg engine.Config) *engine.Engine {
	t.Helper()
	if cfg.Dir != "" || cfg.Replicas > 1 {
		return enginetest.OpenOnDisk(t, enginetest.WithConfig(cfg))
	}
	return enginetest.Open(t, enginetest.WithConfig(cfg))
}

// reopen restarts an engine.
func reopen(t testing.TB, e *engine.Engine, cfg engine.Config) *engine.Engine {
	t.Helper()
	noError(t, e.Close())
	return start(t, cfg)
}

// open returns an engine with one event on sale, and the event's id. Its chart is "small", and row A costs 50.00 EUR.
func open(t testing.TB, cfg engine.Config) (*engine.Engine, string) {
	t.Helper()
	e := start(t, cfg)
	putChart(t, e, "small", smallChart(3))
	return e, must(e.CreateEvent(t.Context(), engine.EventSpec{
		VenueID: "hall", EventDate: "2099-05-01", ShowTime: "19:30", ChartID: "small", Timezone: "Europe/London",
		Prices: map[string]engine.Money{"stalls": euros(5000), "circle": euros(0)},
	}))(t).EventID
}

// smallChart returns a chart with rows of ten seats: A-1 … A-10 in the category stalls, and B-1 … in the circle.
func smallChart(rows int) *chart.Chart {
	c := enginetest.Chart(enginetest.Layout{Seats: 10 * rows, Seat: func(i int, s *chart.Seat) {
		s.Category = "circle"
		if i < 10 {
			s.Category = "stalls"
		}
	}})
	c.Categories = []chart.Category{{Name: "stalls"}, {Name: "circle"}}
	c.Sections[0].Name = "main"
	return c
}

func putChart(t testing.TB, e *engine.Engine, id string, c *chart.Chart) {
	t.Helper()
	_, _, err := e.PutChart(t.Context(), id, c)
	noError(t, err)
}

// eventOn stores a chart, and creates a free event on it. name is the id of both the chart and the venue.
func eventOn(t testing.TB, e *engine.Engine, name string, c *chart.Chart) string {
	t.Helper()
	putChart(t, e, name, c)
	return must(e.CreateEvent(t.Context(), engine.EventSpec{VenueID: name, EventDate: "2099-01-01", ChartID: name}))(t).EventID
}

// idsOf returns the ids of a chart's seats, in order. The strings are copies, as those of a request would be.
func idsOf(c *chart.Chart) (ids []string) {
	x := chart.NewIndex(c)
	for i := range uint32(x.Len()) {
		ids = append(ids, strings.Clone(x.ID(i)))
	}
	return ids
}

// withReplicas runs a test with one replica, and with three.
func withReplicas(t *testing.T, test func(t *testing.T, replicas int)) {
	for _, replicas := range []int{1, 3} {
		t.Run(fmt.Sprint(replicas), func(t *testing.T) {
			t.Parallel()
			test(t, replicas)
		})
	}
}

// newLog returns a logger, and the lines that it has written.
func newLog() (*slog.Logger, *testkit.Log) {
	lines := new(testkit.Log)
	return slog.New(slog.NewTextHandler(lines, nil)), lines
}

// logged returns how many lines of a log contain all of the texts.
func logged(log *testkit.Log, texts ...string) (n int) {
	for _, line := range log.Lines("") {
		if hasAll(line, texts...) {
			n++
		}
	}
	return n
}

func hasAll(s string, texts ...string) bool {
	return !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(s, text) })
}

// metric returns the first value of a counter or gauge; with a result, the one that has that label.
func metric(t testing.TB, reg prometheus.Registerer, name, result string) float64 {
	t.Helper()
	isResult := func(l *dto.LabelPair) bool { return l.GetName() == "result" && l.GetValue() == result }
	for _, f := range must(reg.(*prometheus.Registry).Gather())(t) {
		for _, m := range f.GetMetric() {
			if f.GetName() == name && (result == "" || slices.ContainsFunc(m.GetLabel(), isResult)) {
				return m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
		}
	}
	t.Fatalf("no metric %s with the result %q", name, result)
	return 0
}

// keyed adds an idempotency key to a claim without one. If the machine stalls for a second, the leader
// changes, and a claim without a key would return an unknown outcome.
func keyed(r engine.HoldRequest) engine.HoldRequest {
	if r.IdempotencyKey == "" {
		r.IdempotencyKey = fmt.Sprint("keyed ", keys.Add(1))
	}
	return r
}

var keys atomic.Int64 // number of keys made so far

func hold(t testing.TB, e *engine.Engine, event string, seats ...string) engine.Hold {
	t.Helper()
	return must(e.Hold(t.Context(), keyed(engine.HoldRequest{EventID: event, SeatIDs: seats, HolderID: "ada"})))(t)
}

func bookRequest(h engine.Hold, options string) engine.BookRequest {
	r := engine.BookRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, PaymentMethod: "sandbox"}
	if options != "" {
		r.PaymentOptions = json.RawMessage(options)
	}
	return r
}

func book(t testing.TB, e *engine.Engine, h engine.Hold) engine.Booking {
	t.Helper()
	return must(e.Book(t.Context(), bookRequest(h, "")))(t)
}

func wantErr(t testing.TB, what string, err, want error, outcome engine.Outcome) {
	t.Helper()
	if !errors.Is(err, want) || engine.OutcomeOf(err) != outcome {
		t.Errorf("%s: %v (outcome %s), want %v (%s)", what, err, engine.OutcomeOf(err), want, outcome)
	}
}

func wantInvalid(t testing.TB, what string, err error, field string) {
	t.Helper()
	var bad *engine.InvalidError
	if !errors.As(err, &bad) || bad.Field != field || engine.OutcomeOf(err) != engine.OutcomeNotApplied {
		t.Errorf("%s: %v, want an InvalidError of %s", what, err, field)
	}
}

// await reads something by its id until ok returns true for it.
func await[T any](t testing.TB, what, id string, read func(context.Context, string) (T, error), ok func(T) bool) (got T) {
	t.Helper()
	eventually(t, what, func() bool {
		var err error
		got, err = read(t.Context(), id)
		return err == nil && ok(got)
	})
	return got
}

func seatIDs(rows, each int) (ids []string) {
	for r := range rows {
		for n := 1; n <= each; n++ {
			ids = append(ids, fmt.Sprintf("%c-%d", 'A'+r, n))
		}
	}
	return ids
}

// houseChart returns smallChart with an area, and an accessible and a companion seat at the end of row C.
func houseChart() *chart.Chart {
	c := smallChart(3)
	c.Areas = []chart.Area{{AreaID: "pit", Name: "Pit", Capacity: 20, Category: "stalls"}}
	row := &c.Sections[0].Rows[2]
	row.Seats[8].Accessible = true
	row.Seats[9].Companion = true
	return c
}

// openHouse opens an engine with one event on houseChart for each spec. Unset fields of a spec get
// defaults.
func openHouse(t testing.TB, cfg engine.Config, specs ...engine.EventSpec) (*engine.Engine, []string) {
	t.Helper()
	e, _ := open(t, cfg)
	ctx := t.Context()
	putChart(t, e, "house", houseChart())
	var ids []string
	for i, s := range specs {
		s.VenueID = "house"
		s.ChartID = "house"
		if s.EventDate == "" {
			s.EventDate = fmt.Sprintf("2099-06-%02d", i+1)
		}
		if s.Prices == nil {
			s.Prices = map[string]engine.Money{"stalls": {Amount: 1000, Currency: "EUR"}, "circle": euros(0)}
		}
		ev := must(e.CreateEvent(ctx, s))(t)
		ids = append(ids, ev.EventID)
	}
	return e, ids
}

// moreEvents creates n events on the chart "small".
func moreEvents(t testing.TB, e *engine.Engine, n int) []string {
	t.Helper()
	var ids []string
	for i := range n {
		ids = append(ids, newEvent(t, e, fmt.Sprintf("2094-06-%02d", i+1)))
	}
	return ids
}

func claim(t testing.TB, e *engine.Engine, r engine.HoldRequest) engine.Hold {
	t.Helper()
	if r.HolderID == "" {
		r.HolderID = "ada"
	}
	return must(e.Hold(t.Context(), keyed(r)))(t)
}

func refused(t testing.TB, e *engine.Engine, r engine.HoldRequest, want error) error {
	t.Helper()
	if r.HolderID == "" {
		r.HolderID = "bob"
	}
	_, err := e.Hold(t.Context(), r)
	if !errors.Is(err, want) {
		t.Fatalf("%v, want %v", err, want)
	}
	if got := engine.OutcomeOf(err); got != engine.OutcomeNotApplied {
		t.Errorf("outcome %s", got)
	}
	return err
}

func bookFor(t testing.TB, e *engine.Engine, holder, event string, seats ...string) engine.Booking {
	t.Helper()
	h := must(e.Hold(t.Context(), keyed(engine.HoldRequest{EventID: event, SeatIDs: seats, HolderID: holder})))(t)
	return book(t, e, h)
}

// readHold returns an existing hold.
func readHold(t testing.TB, e *engine.Engine, id string) engine.Hold {
	t.Helper()
	return must(e.HoldByID(t.Context(), id))(t)
}

func readCounts(t testing.TB, e *engine.Engine, event string) engine.Event {
	t.Helper()
	return must(e.Event(t.Context(), event))(t)
}

func items(ids []string, seats ...string) (list []engine.ItemRequest) {
	for _, id := range ids {
		list = append(list, engine.ItemRequest{EventID: id, SeatIDs: seats})
	}
	return list
}
