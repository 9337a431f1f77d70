package engine_test

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

// The model in proptest/engine/units has the rules. These tests have what it leaves open.

func lodgeChart(capacity int, units ...string) *chart.Chart {
	return &chart.Chart{
		Categories: []chart.Category{{Name: "double"}},
		Areas:      []chart.Area{{AreaID: "double", Name: "Double", Category: "double", Capacity: capacity, Units: units}},
	}
}

// openLodge returns an inn of three nights that sells its rooms by type. Its first night is the current one.
func openLodge(t *testing.T, rooms ...string) *inn {
	n := openInn(t, 0, nil)
	putChart(t, n.Engine, "lodge", lodgeChart(len(rooms), rooms...))
	for night := range 3 {
		s := engine.EventSpec{VenueID: "lodge", ChartID: "lodge", Series: "lodge", EventDate: firstNight.AddDate(0, 0, 1+night).Format(time.DateOnly)}
		n.ids = append(n.ids, must(n.CreateEvent(t.Context(), s))(t).EventID)
	}
	return n
}

func (n *inn) bookDoubles(first, last, quantity int) string {
	r := engine.HoldRequest{EventID: n.ids[first], Through: n.ids[last], HolderID: "ada", Areas: []engine.AreaRequest{{AreaID: "double", Quantity: quantity}}}
	return book(n.t, n.Engine, claim(n.t, n.Engine, r)).BookingID
}

// hasUnits checks a booking's units, each followed by its number of nights.
func (n *inn) hasUnits(b engine.Booking, want string) {
	n.t.Helper()
	var got []string
	for _, u := range b.Units {
		got = append(got, fmt.Sprint(u.Unit, "×", len(u.EventIDs)))
	}
	n.same("the units", strings.Join(got, " "), want)
}

func (n *inn) assign(id string, units ...string) engine.Booking {
	n.t.Helper()
	return must(n.Assign(n.t.Context(), engine.AssignRequest{BookingID: id, Units: units}))(n.t)
}

func (n *inn) endNight(night int) {
	n.clock.Advance(must(n.Spans().Units(n.t.Context(), n.ids[night]))(n.t).EndsAt.Sub(n.clock.Now()))
}

func TestAnyRoomPrefersOneThatWasEmptyLastNight(t *testing.T) {
	t.Parallel()
	n := openLodge(t, "101", "102")
	leaving := n.bookDoubles(0, 0, 1)
	n.hasUnits(n.assign(leaving), "101×1")
	n.endNight(0)
	n.hasUnits(n.assign(n.bookDoubles(1, 2, 1)), "102×2")

	// The first guest decides at breakfast to stay on.
	n.hasUnits(must(n.MoveBooking(t.Context(), engine.MoveRequest{BookingID: leaving, Through: n.ids[1]}))(t), "101×2")
}

func TestCancelledRoomIsTheLastNamed(t *testing.T) {
	t.Parallel()
	n := openLodge(t, "101", "102")
	id := n.bookDoubles(0, 2, 2)
	n.hasUnits(n.assign(id, "102", "101"), "102×3 101×3")
	r := engine.CancelRequest{BookingID: id, EventIDs: n.ids[1:2], Areas: []engine.AreaRequest{{AreaID: "double", Quantity: 1}}, IdempotencyKey: newKey()}
	n.hasUnits(must(n.CancelBooking(t.Context(), r))(t), "102×3 101×1")
}

func TestLateRetryOfAnAssignmentChangesNothing(t *testing.T) {
	t.Parallel()
	n := openLodge(t, "101", "102")
	r := engine.AssignRequest{BookingID: n.bookDoubles(0, 1, 1), Units: []string{"101"}, IdempotencyKey: "k"}
	must(n.Assign(t.Context(), r))(t)
	n.assign(r.BookingID, "102")
	n.hasUnits(must(n.Assign(t.Context(), r))(t), "102×2")
	r.Units = nil
	if _, err := n.Assign(t.Context(), r); !errors.Is(err, engine.ErrIdempotencyMismatch) {
		t.Errorf("another request with the key: %v", err)
	}
}

func TestConcurrentArrivalsAllGetARoom(t *testing.T) {
	t.Parallel()
	var rooms, stays []string
	for i := range 40 {
		rooms = append(rooms, fmt.Sprint(101+i))
	}
	n := openLodge(t, rooms...)
	for range rooms {
		stays = append(stays, n.bookDoubles(0, 1, 1))
	}
	var desks sync.WaitGroup
	for _, id := range stays {
		desks.Go(func() {
			if _, err := n.Assign(t.Context(), engine.AssignRequest{BookingID: id}); err != nil {
				t.Error(err)
			}
		})
	}
	desks.Wait()
	n.same("the unassigned stays", must(n.Spans().Units(t.Context(), n.ids[1]))(t).Unassigned, "[]")
	noError(t, enginetest.Check(n.Engine))
}

func TestCountsStayWithinUnits(t *testing.T) {
	t.Parallel()
	n := openLodge(t, "101", "102")
	ctx := t.Context()
	move := func(c *chart.Chart) error {
		putChart(t, n.Engine, "lodge", c)
		return errOf(n.ChangeChart(ctx, engine.ChartChange{EventID: n.ids[0], ChartID: "lodge"}))
	}
	noError(t, move(lodgeChart(1, "101", "102")))
	must(n.Stock(n.ids[0]).Adjust(ctx, "repaired", engine.Counts{"double": 1}))(t)
	if _, err := n.Stock(n.ids[0]).Adjust(ctx, "one more", engine.Counts{"double": 1}); !errors.Is(err, engine.ErrTooFewUnits) {
		t.Errorf("an adjustment beyond the units: %v", err)
	}
	if err := move(lodgeChart(2, "101", "102")); !errors.Is(err, engine.ErrTooFewUnits) {
		t.Errorf("a chart whose capacity is beyond the units with the adjustment: %v", err)
	}
	for _, c := range []*chart.Chart{lodgeChart(2, "101"), lodgeChart(1, "101", "101"), lodgeChart(1, "room 1"), lodgeChart(1, "")} {
		if _, _, err := n.PutChart(ctx, "bad", c); engine.Code(err) != "bad_chart" {
			t.Errorf("%+v: %v", c.Areas, err)
		}
	}
}

func TestReplacementOfACancelledNightIsCurrent(t *testing.T) {
	t.Parallel()
	n := openLodge(t, "101", "102")
	ctx := t.Context()
	must(n.CancelEvent(ctx, engine.EventCancellation{EventID: n.ids[1], Reason: "by mistake"}))(t)
	s := engine.EventSpec{VenueID: "lodge", ChartID: "lodge", Series: "lodge", EventDate: firstNight.AddDate(0, 0, 2).Format(time.DateOnly), IDSuffix: 2}
	n.ids[1] = must(n.CreateEvent(ctx, s))(t).EventID

	stay := n.bookDoubles(1, 2, 1)
	if _, err := n.Assign(ctx, engine.AssignRequest{BookingID: stay}); !errors.Is(err, engine.ErrNotCurrentNight) {
		t.Errorf("an assignment on the night before: %v", err)
	}
	n.endNight(0)
	n.hasUnits(n.assign(stay), "101×2")
}

func TestChartPreviewCountsAdjustments(t *testing.T) {
	t.Parallel()
	n := openLodge(t, "101", "102")
	ctx := t.Context()
	must(n.Stock(n.ids[0]).Adjust(ctx, "leak", engine.Counts{"double": -1}))(t)
	putChart(t, n.Engine, "lodge", lodgeChart(3, "101", "102", "103"))
	move := engine.ChartChange{EventID: n.ids[0], ChartID: "lodge"}
	n.same("the places in the preview", must(n.PreviewChartChange(ctx, move))(t).Standing, 2)
	n.same("the places after the move", must(n.ChangeChart(ctx, move))(t).Areas[0].Capacity, 2)
}
