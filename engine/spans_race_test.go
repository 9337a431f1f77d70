package engine_test

import (
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/boxoffice/events"
	"github.com/usherhq/usher/engine/internal/core/settings"
)

// stalledChange plans a change of an event, and returns the function that sends its command through the log, once.
func (n *inn) stalledChange(event int, change func(*engine.EventSpec)) (send func() error) {
	n.t.Helper()
	ctx := n.t.Context()
	parts := n.Parts()
	ref := must(parts.Catalog.Event(ctx, n.ids[event]))(n.t)
	ref = must(parts.Catalog.Current(ctx, ref))(n.t)
	cmd, _, err := parts.Events.PlanChange(ctx, ref, events.Change{Apply: func(s *settings.Spec) error { change((*engine.EventSpec)(s)); return nil }})
	noError(n.t, err)
	return func() error { return errOf(parts.Replicas.Commit(ctx, ref.Group, cmd)) }
}

func toNight(night int) func(*engine.EventSpec) {
	return func(s *engine.EventSpec) { s.EventDate = dateOf(night) }
}

func (s hotelStay) stalledMove(first, last int) (send func() error) {
	s.t.Helper()
	return must(s.PlanMove(s.t.Context(), s.nights(first, last)))(s.t)
}

func TestStalledChangeOfAStayDoesNotSkipANight(t *testing.T) {
	t.Parallel()
	for name, meanwhile := range map[string]func(*inn) error{
		"created":     func(n *inn) error { return n.addNight(5) },
		"rescheduled": func(n *inn) error { return n.postpone(4, 5) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := openInn(t, 5, everyOtherNight)
			shifted := n.sell(n.stay(0, 1, "101"))
			extended := n.sell(n.stay(2, 2, "102"))
			free := shifted.stalledMove(2, 3)
			paid := extended.stalledMove(-1, 3)
			noError(t, meanwhile(n))
			wantIs(t, "the shift", free(), engine.ErrSettingsChanged)
			wantIs(t, "the extension", paid(), engine.ErrSettingsChanged)
			n.same("the nights of the next attempt", len(must(n.MoveBooking(t.Context(), extended.nights(-1, 3)))(t).Items), 3)
		})
	}
}

func TestStalledChangeOfAStayNoticesThatItsNightHasLeft(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, everyOtherNight)
	extend := n.sell(engine.HoldRequest{EventID: n.ids[0], SeatIDs: []string{"101"}, HolderID: "ada"}).stalledMove(-1, 1)
	noError(t, n.postpone(0, 9))
	wantIs(t, "an extension that would run across two nights", extend(), engine.ErrSettingsChanged)
}

func TestStalledChangeOfAStayIgnoresChangesElsewhere(t *testing.T) {
	t.Parallel()
	n := openInn(t, 5, everyOtherNight)
	s := n.sell(n.stay(0, 1, "101"))
	shift := s.stalledMove(2, 3)
	noError(t, n.addNight(20))
	noError(t, n.postpone(4, 7))
	other := nightBetween(5)
	other.Series = "annex"
	must(n.CreateEvent(t.Context(), other))(t)
	noError(t, shift())
	s.has("2:101 3:101", 205_00)
}

func TestStalledRescheduleDoesNotEnterASpan(t *testing.T) {
	t.Parallel()
	// The last night, 8, moves to 3, which is between the events 1 and 2.
	for name, meanwhile := range map[string]func(*inn){
		"held":     func(n *inn) { claim(n.t, n.Engine, n.stay(1, 2, "101")) },
		"booked":   func(n *inn) { n.sell(n.stay(0, 3, "101")) },
		"extended": func(n *inn) { s := n.sell(n.stay(1, 1, "101")); s.move(s.nights(-1, 2), 100_00) },
		"its own":  func(n *inn) { n.sell(n.stay(3, 4, "101")) },
		"between other neighbours": func(n *inn) {
			noError(n.t, n.postpone(1, 20))
			noError(n.t, n.postpone(2, 21))
			n.sell(n.stay(0, 3, "101"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := openInn(t, 5, everyOtherNight)
			reschedule := n.stalledChange(4, toNight(3))
			meanwhile(n)
			wantIs(t, "the stalled change", reschedule(), engine.ErrSettingsChanged)
			wantInvalid(t, "its next attempt", n.postpone(4, 3), "event_date")
		})
	}
}

func TestStalledRescheduleNoticesNewNights(t *testing.T) {
	t.Parallel()
	n := openInn(t, 3, everyTenthNight)
	reschedule := n.stalledChange(2, toNight(5))
	for _, night := range []int{4, 6} {
		n.ids = append(n.ids, must(n.CreateEvent(t.Context(), nightBetween(night)))(t).EventID)
	}
	n.sell(n.stay(3, 4, "101"))
	wantIs(t, "into a stay of new nights", reschedule(), engine.ErrSettingsChanged)

	n.sell(n.stay(1, 2, "101"))
	reschedule = n.stalledChange(2, toNight(25))
	noError(t, n.addNight(22))
	wantIs(t, "a stay's last night, past a new night", reschedule(), engine.ErrSettingsChanged)
}

func TestStalledRescheduleDoesNotEnterAStayWithAGap(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, everyTenthNight)
	reschedule := n.stalledChange(3, toNight(17))
	n.sell(n.stay(0, 2, "101")).cancel(1)
	wantIs(t, "beside the night that it has given up", reschedule(), engine.ErrSettingsChanged)
	wantInvalid(t, "the next attempt", n.postpone(3, 17), "event_date")
}

func TestStalledDelayDoesNotEnterAJourney(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, asTrip)
	delay := n.stalledChange(1, leaveAfter(50))
	n.sell(n.stay(2, 3, "101"))
	wantIs(t, "the delay", delay(), engine.ErrSettingsChanged)
}

func TestSalesDoNotHoldUpAReschedule(t *testing.T) {
	t.Parallel()
	n := openInn(t, 5, everyOtherNight)
	n.sell(n.stay(0, 2, "103")).cancel(1)
	withinAGap := n.stalledChange(1, toNight(3))
	n.sell(n.stay(0, 2, "101"))
	n.sell(n.stay(2, 3, "102"))
	claim(t, n.Engine, n.stay(0, 0, "102"))
	noError(t, n.addNight(20))
	noError(t, n.postpone(4, 9))
	noError(t, withinAGap())
	for _, neighbour := range []int{0, 2} {
		ref := must(n.Parts().Catalog.Event(t.Context(), n.ids[neighbour]))(t)
		n.same("the settings version of a neighbour", must(n.Parts().Catalog.Current(t.Context(), ref))(t).Version, 1)
	}
}

func TestSnapshotKeepsTheReschedules(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Clock: enginetest.NewClock(firstNight)}
	n := openInnWith(t, cfg, 5, everyOtherNight)
	reschedule := func(night int) { noError(t, n.postpone(4, night)) }
	reschedule(9)
	n.sell(n.stay(0, 1, "101")).read()
	ref := must(n.Parts().Catalog.Event(t.Context(), n.ids[3]))(t)
	cmd, _, err := n.Parts().Events.PlanChange(t.Context(), ref, events.Change{Apply: func(s *settings.Spec) error { toNight(7)((*engine.EventSpec)(s)); return nil }})
	noError(t, err)
	reschedule(11)
	noError(t, n.Snapshot(ref.Group))
	n.Engine = reopen(t, n.Engine, cfg)
	wantIs(t, "a change whose neighbour has moved", errOf(n.Parts().Replicas.Commit(t.Context(), ref.Group, cmd)), engine.ErrSettingsChanged)
	noError(t, n.postpone(3, 7))
}

func TestAllNightsOfABookedSeriesChangeAtOnce(t *testing.T) {
	t.Parallel()
	const nights = 40
	n := openInn(t, nights, func(_ int, s *engine.EventSpec) { s.ShowTime = "15:00" })
	for first := 0; first < nights; first += 4 {
		n.sell(n.stay(first, first+3, "101"))
	}
	errs := make([]error, nights)
	var all sync.WaitGroup
	for night := range nights {
		all.Go(func() {
			errs[night] = changeSpec(t, n.Engine, n.ids[night], func(s *engine.EventSpec) { s.ShowTime = "16:00" })
		})
	}
	all.Wait()
	noError(t, errors.Join(errs...))
}

func TestConcurrentExtensionAndRescheduleSellNoRoomTwice(t *testing.T) {
	t.Parallel()
	const gaps = 12
	n := openInn(t, 2*gaps+1, everyOtherNight)
	for gap := range gaps {
		s := n.sell(n.stay(gap, gap, fmt.Sprint(101+gap%2)))
		var errNight error
		var both sync.WaitGroup
		both.Go(func() { errNight = n.postpone(gaps+1+gap, 2*gap+1) })
		extended, err := n.MoveBooking(t.Context(), s.nights(-1, gap+1))
		both.Wait()
		noError(t, err)
		if errNight != nil {
			wantInvalid(t, "the night", errNight, "event_date")
		} else {
			n.same("the nights of the stay", len(extended.Items), 3)
		}
	}
}
