package engine_test

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// dateOf returns the date of an inn's night.
func dateOf(night int) string { return firstNight.AddDate(0, 0, 1+night).Format(time.DateOnly) }

// checkIn is a show time. Only the events of a span that have one may skip dates.
const checkIn = "15:00"

// everyOtherNight gives the events of an inn the nights 0, 2, 4 and so on.
func everyOtherNight(i int, s *engine.EventSpec) {
	s.EventDate = dateOf(2 * i)
	s.ShowTime = checkIn
}

func everyTenthNight(i int, s *engine.EventSpec) { everyOtherNight(5*i, s) }

// asTrip makes the events of an inn the legs of one trip, which leave every 20 minutes from 23:00.
func asTrip(leg int, s *engine.EventSpec) { leaveAfter(20 * leg)(s) }

func leaveAfter(minutes int) func(*engine.EventSpec) {
	at := time.Date(2030, 1, 5, 23, minutes, 0, 0, time.UTC)
	return func(s *engine.EventSpec) {
		s.EventDate = at.Format(time.DateOnly)
		s.ShowTime = at.Format("15:04")
	}
}

func innNight(night int) engine.EventSpec {
	prices := categoryPrices{"double": euros(100_00), "suite": euros(200_00), "bed": euros(30_00)}
	return engine.EventSpec{VenueID: "inn", ChartID: "inn", Series: "inn", EventDate: dateOf(night), Prices: prices}
}

// nightBetween is a further night for an inn that was opened with everyOtherNight.
func nightBetween(night int) engine.EventSpec {
	spec := innNight(night)
	spec.ShowTime = checkIn
	return spec
}

func (n *inn) addNight(night int) error {
	return errOf(n.CreateEvent(n.t.Context(), nightBetween(night)))
}

func (n *inn) postpone(event, toNight int) error {
	return changeSpec(n.t, n.Engine, n.ids[event], func(s *engine.EventSpec) { s.EventDate = dateOf(toNight) })
}

func (n *inn) delay(leg, minutes int) error {
	return changeSpec(n.t, n.Engine, n.ids[leg], leaveAfter(minutes))
}

func TestDelayedLegKeepsItsPosition(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Clock: enginetest.NewClock(firstNight)}
	n := openInnWith(t, cfg, 4, asTrip)
	n.sell(n.stay(1, 1, "101"))
	journey := n.sell(n.stay(0, 2, "102"))
	noError(t, n.delay(1, 70)) // past both later legs, and past midnight
	n.Engine = reopen(t, n.Engine, cfg)

	n.inTheWay(n.stay(0, 2, "101"), 1)
	n.same("the seats that are free throughout", n.availability(0, 2).Categories["double"].Left, 1)
	journey.has("0:102 1:102 2:102", 305_00)
	journey.move(journey.nights(-1, 3), 100_00)
	journey.has("0:102 1:102 2:102 3:102", 405_00)
}

func TestEventThatMovesWithinItsDayDoesNotSellASeatTwice(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, asTrip)
	noError(t, n.delay(1, 50))
	wantInvalid(t, "a span around its new time", errOf(n.Hold(t.Context(), n.stay(2, 3, "101"))), "through")
	noError(t, n.delay(1, 20))

	n.sell(n.stay(2, 3, "101"))
	wantInvalid(t, "a new time in a sold span", n.delay(1, 50), "show_time")
	for leg := 3; leg >= 0; leg-- {
		noError(t, n.delay(leg, 20*leg+30))
	}
	n.take(n.stay(0, 1, "101"), 205_00)
	n.inTheWay(n.stay(0, 3, "101"), 0, 1, 2, 3)
}

func TestLegsInTwoZonesAreOrderedByTheirStarts(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, func(leg int, s *engine.EventSpec) {
		s.EventDate = []string{"2030-01-05", "2030-01-06", "2030-01-05", "2030-01-06"}[leg]
		s.ShowTime = []string{"23:00", "00:20", "23:40", "01:00"}[leg]
		s.Timezone = []string{"America/New_York", "America/Chicago"}[leg/2]
	})
	s := n.sell(n.stay(1, 2, "101"))
	s.has("1:101 2:101", 205_00)
	n.inTheWay(n.stay(0, 2, "101"), 1, 2)
	wantInvalid(t, "backwards", errOf(n.Hold(t.Context(), n.stay(2, 1, "102"))), "through")
	eastwards := func(s *engine.EventSpec) { s.Timezone = "America/New_York" }
	wantInvalid(t, "a zone that reorders the journey", changeSpec(t, n.Engine, n.ids[2], eastwards), "timezone")
}

func TestNoNightComesIntoAStay(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, everyOtherNight)
	refusesAll := func(what string) {
		t.Helper()
		wantInvalid(t, "creating a night in "+what, n.addNight(1), "event_date")
		copied := engine.EventChange{EventID: n.ids[0], Change: func(s *engine.EventSpec) error { s.EventDate = dateOf(1); return nil }}
		wantInvalid(t, "copying a night into "+what, errOf(n.CopyEvent(t.Context(), engine.EventCopy{EventChange: copied})), "event_date")
		wantInvalid(t, "moving a night into "+what, n.postpone(3, 1), "event_date")
		wantInvalid(t, "moving a night out of "+what, n.postpone(1, 5), "event_date")
	}
	h := claim(t, n.Engine, n.stay(0, 1, "101"))
	refusesAll("a hold")
	s := hotelStay{n, book(t, n.Engine, h).BookingID}
	refusesAll("a booking")
	s.cancel()
	s = n.sell(engine.HoldRequest{EventID: n.ids[0], SeatIDs: []string{"101"}, HolderID: "ada"})
	s.move(s.nights(-1, 1), 100_00)
	refusesAll("a night that was extended")
	wantInvalid(t, "moving its first night", n.postpone(0, 5), "event_date")
	wantIs(t, "a night that exists", n.addNight(2), engine.ErrEventExists)

	// Nights beside the stay are free to change, and so are the nights that it has given up.
	noError(t, n.addNight(3))
	noError(t, n.postpone(3, 9))
	s.move(s.nights(-1, 0), -100_00)
	noError(t, n.addNight(1))
}

func TestNoNightComesIntoAStayThatIsBeingPaid(t *testing.T) {
	t.Parallel()
	p := newProvider()
	n := openInnWith(t, engine.Config{Groups: 1, Payments: sandbox(p), Clock: enginetest.NewClock(firstNight)}, 3, everyOtherNight)
	s := n.sell(n.stay(0, 0, "101"))
	s.read()
	p.authorize = func(_ context.Context, c payment.Charge) (payment.Payment, error) {
		return payment.Payment{ID: "slow", Status: payment.Pending, Amount: c.Amount, Next: json.RawMessage(`{}`)}, nil
	}
	wantIs(t, "the shift", errOf(n.MoveBooking(t.Context(), s.nights(1, 2))), engine.ErrPaymentPending)
	wantInvalid(t, "between the new nights", n.addNight(3), "event_date")
	noError(t, n.addNight(1))
}

func TestNoNightComesIntoAnEvictedStay(t *testing.T) {
	t.Parallel()
	n := openInn(t, 2, everyOtherNight)
	n.sell(n.stay(0, 1, "101")).read()
	n.clock.Advance(5 * 24 * time.Hour)
	enginetest.Drain(t, n.Engine)
	n.clock.Advance(32 * 24 * time.Hour)
	eventually(t, "the nights are evicted", func() bool { return n.IsArchived(n.ids[0]) && n.IsArchived(n.ids[1]) })
	wantInvalid(t, "the night in between", n.addNight(1), "event_date")
	n.same("the first night is still evicted", n.IsArchived(n.ids[0]), true)
}

func TestRunAddsAndPostponesNightsAroundItsBookings(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, everyOtherNight)
	n.sell(engine.HoldRequest{Items: items(n.ids, "101"), HolderID: "ada"})
	exchanged := n.sell(engine.HoldRequest{EventID: n.ids[0], SeatIDs: []string{"102", "103"}, HolderID: "ben"})
	exchanged.move(engine.MoveRequest{EventID: n.ids[2], Seats: map[string]string{"103": "103"}}, 0)
	noError(t, n.addNight(1))
	noError(t, n.postpone(0, 3))
	noError(t, n.postpone(2, 30))
	n.same("the nights from the first that is left through the postponed one", n.availability(1, 2).Events, 4)
}

// holdAgain makes an expired hold again, as its late payment does. Like a claim that has stalled, that does not list the span anew.
func (n *inn) holdAgain(h engine.Hold) (holdID string, report shard.Settle) {
	ref, number, err := catalog.HoldID(h.HoldID)(n.t.Context(), n.Parts().Catalog)
	noError(n.t, err)
	report.Word = shard.ReportCaptured
	noError(n.t, n.ReserveAgain(n.t.Context(), ref, &shard.CheckoutInfo{Number: 1, State: shard.CheckoutLapsed, Hold: number}, &report))
	return ref.HoldID(number + 1), report
}

func TestHoldThatHasMissedANewNightIsNotPaid(t *testing.T) {
	t.Parallel()
	n := openInn(t, 2, everyOtherNight)
	expired := claim(t, n.Engine, n.stay(0, 1, "101"))
	n.clock.Advance(time.Hour)
	noError(t, n.addNight(1))
	holdID, report := n.holdAgain(expired)
	n.same("the late payment is refunded", []any{report.Gone, report.Anew}, []any{true, 0})
	wantIs(t, "another payment", errOf(n.Book(t.Context(), engine.BookRequest{HoldID: holdID, PaymentMethod: "sandbox"})), engine.ErrSettingsChanged)
}

func TestNightThatHasMissedANewHoldIsWithdrawn(t *testing.T) {
	t.Parallel()
	n := openInn(t, 3, everyOtherNight)
	place := func(night int) string {
		placed, _, err := n.Parts().Events.Create(t.Context(), new(settings.Spec(nightBetween(night))), txn.Key{})
		noError(t, err)
		return placed.EventID()
	}
	expired := claim(t, n.Engine, n.stay(0, 1, "101"))
	n.clock.Advance(time.Hour)
	id := place(1)
	_, report := n.holdAgain(expired)
	n.same("the late payment is refunded", report.Gone, false)
	wantIs(t, "the night", errOf(n.Hold(t.Context(), engine.HoldRequest{EventID: id, SeatIDs: []string{"101"}, HolderID: "ben"})), engine.ErrUnknownEvent)
	noError(t, enginetest.Check(n.Engine))

	// A claim that comes after the placement completes the night, and takes it.
	place(3)
	n.same("the nights of a later stay", len(claim(t, n.Engine, n.stay(1, 2, "102")).Items), 3)
}

func TestConcurrentStayAndNewNightSellNoRoomTwice(t *testing.T) {
	t.Parallel()
	const gaps = 20
	n := openInn(t, gaps+1, everyOtherNight)
	for gap := range gaps {
		var sold engine.Booking
		var errStay, errNight error
		var both sync.WaitGroup
		both.Go(func() { errNight = n.addNight(2*gap + 1) })
		both.Go(func() {
			var h engine.Hold
			h, errStay = n.Hold(t.Context(), n.stay(gap, gap+1, fmt.Sprint(101+gap%2)))
			if errStay == nil {
				sold, errStay = n.Book(t.Context(), bookRequest(h, ""))
			}
		})
		both.Wait()
		switch {
		case errNight != nil:
			wantInvalid(t, "the night", errNight, "event_date")
			noError(t, errStay)
		case errStay != nil:
			wantIs(t, "the stay", errStay, engine.ErrSettingsChanged)
		default:
			n.same("the nights of the stay", len(sold.Items), 3)
		}
	}
}
