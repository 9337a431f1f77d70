package engine_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

// limitedSale is an engine for the tests of a waiting room's limits. It is checked at the end.
type limitedSale struct {
	*engine.Engine
	t     *testing.T
	clock *enginetest.Clock
	bank  *provider
}

func newLimitedSale(t *testing.T) limitedSale {
	s := limitedSale{t: t, clock: enginetest.NewClock(firstNight), bank: newProvider()}
	s.Engine = enginetest.Open(t, enginetest.WithClock(s.clock), enginetest.WithConfig(engine.Config{Payments: sandbox(s.bank)}))
	t.Cleanup(func() { noError(t, enginetest.Check(s.Engine)) })
	return s
}

func (s limitedSale) advance(d time.Duration) {
	s.clock.Advance(d)
	enginetest.Drain(s.t, s.Engine)
}

// sell books a claim, and waits for the capture.
func (s limitedSale) sell(r engine.HoldRequest) engine.Booking {
	s.t.Helper()
	b := book(s.t, s.Engine, claim(s.t, s.Engine, r))
	enginetest.Drain(s.t, s.Engine)
	return b
}

func counterClaim(event, holder string, seats ...string) engine.HoldRequest {
	return engine.HoldRequest{EventID: event, HolderID: holder, SeatIDs: seats, AtCounter: true}
}

func wantWarningAbout(t *testing.T, warnings []chart.Problem, where string) {
	t.Helper()
	if !slices.ContainsFunc(warnings, func(p chart.Problem) bool { return p.Where == where }) {
		t.Errorf("no warning about %s: %v", where, warnings)
	}
}

func fourForTheTour(s *engine.EventSpec) {
	s.WaitingRoom = waitingRoom(func(w *engine.WaitingRoom) { w.PerHolder = 4 })
}

// tour creates three nights with the package "all".
func (s limitedSale) tour(change func(*engine.EventSpec)) []string {
	return renewalSeason(s.t, s.Engine, "tour", firstNight.Add(5*renewalDay), 3, change)
}

func wantTourLimit(t *testing.T, what string, err error, has int) {
	t.Helper()
	if got, ok := errors.AsType[*engine.LimitError](err); !ok || !got.AllNights || got.Limit != 4 || got.Has != has {
		t.Errorf("%s: %v, want the tour's limit of 4 with %d", what, err, has)
	}
}

func TestTourLimitsClaims(t *testing.T) {
	t.Parallel()
	s := newLimitedSale(t)
	ctx := t.Context()
	nights := s.tour(fourForTheTour)
	try := func(holder string, r engine.HoldRequest) error {
		r.HolderID = holder
		r.AdmissionToken = admittedTo(t, s.Engine, nights[0], holder).AdmissionToken
		return errOf(s.Hold(ctx, r))
	}
	s.sell(counterClaim(nights[0], "ada", "A-1", "A-2", "A-3"))
	one := &engine.BestRequest{Quantity: 1}
	two := &engine.BestRequest{Quantity: 2}
	for what, r := range map[string]engine.HoldRequest{
		"named":      {EventID: nights[1], SeatIDs: []string{"B-1", "B-2"}},
		"best":       {EventID: nights[1], Best: two},
		"standing":   {EventID: nights[1], Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 2}}},
		"any of":     {Items: items(nights, "B-1", "B-2"), AnyOf: true},
		"same seats": {Items: []engine.ItemRequest{{EventID: nights[1], Best: one}, {EventID: nights[2], Best: one}}, SameSeats: true},
		"package":    {EventID: nights[0], Package: "all", Best: one},
		"counter":    counterClaim(nights[1], "ada", "B-1", "B-2"),
	} {
		wantTourLimit(t, what, try("ada", r), 3)
	}
	wantTourLimit(t, "waiting list", errOf(s.JoinWaitlist(ctx, engine.WaitRequest{EventID: nights[1], HolderID: "ada", Quantity: 2})), 3)
	noError(t, try("ada", engine.HoldRequest{EventID: nights[1], SeatIDs: []string{"B-1"}}))

	wantTourLimit(t, "two seats on three nights", try("bob", engine.HoldRequest{Items: items(nights, "C-1", "C-2")}), 0)
	results := make(chan error)
	for _, night := range nights[:2] {
		go func() { results <- errOf(s.Hold(ctx, counterClaim(night, "bob", "C-1", "C-2", "C-3"))) }()
	}
	if a, b := <-results, <-results; (a == nil) == (b == nil) {
		t.Errorf("of two concurrent claims, one must win: %v, %v", a, b)
	}

	season := claim(t, s.Engine, engine.HoldRequest{EventID: nights[0], Package: "all", HolderID: "cy", SeatIDs: []string{"B-5"}, AtCounter: true})
	wantTourLimit(t, "a growing package", errOf(s.ChangeHold(ctx, engine.HoldChange{HoldID: season.HoldID, SeatIDs: &[]string{"B-5", "B-6"}, AtCounter: true})), 3)
	must(s.ChangeHold(ctx, engine.HoldChange{HoldID: season.HoldID, SeatIDs: &[]string{"B-6"}, AtCounter: true}))(t)
}

func TestTourLimitsClaimsOverGroups(t *testing.T) {
	t.Parallel()
	e := enginetest.Open(t, enginetest.WithConfig(engine.Config{Groups: 2}))
	nights := renewalSeason(t, e, "tour", time.Now().Add(5*renewalDay), 2, fourForTheTour)
	elsewhere := enginetest.Hall(t, e)
	r := engine.HoldRequest{HolderID: "ada", AtCounter: true, Items: items([]string{elsewhere, nights[0], nights[1]}, "A-1", "A-2", "A-3")}
	wantTourLimit(t, "six in the tour", errOf(e.Hold(t.Context(), r)), 0)
	r.Items = items([]string{elsewhere, nights[0], nights[1]}, "B-1", "B-2")
	claim(t, e, r)
}

func TestTourLimitsChangesOfBookings(t *testing.T) {
	t.Parallel()
	s := newLimitedSale(t)
	ctx := t.Context()
	nights := s.tour(fourForTheTour)
	b := s.sell(counterClaim(nights[0], "ada", "A-1", "A-2", "A-3", "A-4"))
	must(s.MoveBooking(ctx, engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"A-1": "B-1"}}))(t)
	must(s.MoveBooking(ctx, engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"A-2": "A-2"}, EventID: nights[1]}))(t)

	matinee := enginetest.Hall(t, s.Engine, func(e *engine.EventSpec) {
		e.Series = "tour"
		e.WithoutWaitingRoom = true
	})
	outside := s.sell(counterClaim(matinee, "ada", "C-1"))
	wantTourLimit(t, "an exchange into the tour", errOf(s.MoveBooking(ctx, engine.MoveRequest{BookingID: outside.BookingID, Seats: map[string]string{"C-1": "C-1"}, EventID: nights[2]})), 4)

	resale := engine.ResaleRequest{BookingID: b.BookingID}
	must(s.GiveBack(ctx, resale))(t)
	s.sell(counterClaim(nights[2], "ada", "A-1"))
	wantTourLimit(t, "taking two nights back", errOf(s.TakeBack(ctx, resale)), 1)
	resale.Override = true
	wantWarningAbout(t, must(s.TakeBack(ctx, resale))(t).Warnings, "waiting_room.per_holder")
}

func TestTourPassesOverAWaitingParty(t *testing.T) {
	t.Parallel()
	s := newLimitedSale(t)
	ctx := t.Context()
	nights := s.tour(fourForTheTour)
	must(s.Block(ctx, engine.BlockRequest{EventID: nights[1], SeatIDs: seatIDs(3, 10), Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 100}}, IdempotencyKey: "pit"}))(t)
	ada := must(s.JoinWaitlist(ctx, engine.WaitRequest{EventID: nights[1], HolderID: "ada", Quantity: 2}))(t)
	bob := must(s.JoinWaitlist(ctx, engine.WaitRequest{EventID: nights[1], HolderID: "bob", Quantity: 2}))(t)
	s.sell(counterClaim(nights[0], "ada", "A-1", "A-2", "A-3"))
	must(s.Block(ctx, engine.BlockRequest{EventID: nights[1], SeatIDs: []string{"A-1", "A-2"}, Unblock: true}))(t)
	if s.hasOffer(ada) || !s.hasOffer(bob) {
		t.Error("only Bob may have an offer")
	}
}

func (s limitedSale) hasOffer(w engine.WaitlistEntry) bool {
	return must(s.WaitlistEntry(s.t.Context(), w.EntryID))(s.t).HoldID != ""
}

func TestAddedTourCountsEarlierSales(t *testing.T) {
	t.Parallel()
	s := newLimitedSale(t)
	ctx := t.Context()
	nights := s.tour(nil)
	last := enginetest.Hall(t, s.Engine, func(e *engine.EventSpec) { e.Series = "tour" })
	s.sell(counterClaim(nights[0], "ada", "A-1", "A-2"))
	claim(t, s.Engine, counterClaim(nights[1], "ada", "A-1"))
	must(s.ChangeEvent(ctx, engine.EventChange{EventID: last, Change: func(e *engine.EventSpec) error {
		fourForTheTour(e)
		return nil
	}}))(t)
	three := counterClaim(last, "ada", "A-1", "A-2", "A-3")
	wantTourLimit(t, "after the room was added", errOf(s.Hold(ctx, three)), 3)

	s.advance(100 * renewalDay)
	noError(t, s.DeleteEvent(ctx, engine.EventDeletion{EventID: nights[2]}))
	wantTourLimit(t, "long after the first night", errOf(s.Hold(ctx, three)), 2)
	must(s.CancelEvent(ctx, engine.EventCancellation{EventID: nights[0], Reason: "rain", KeepBookings: true}))(t)
	claim(t, s.Engine, three)
}

func TestTourCountsAnExchangeThatIsBeingPaid(t *testing.T) {
	t.Parallel()
	s := newLimitedSale(t)
	nights := s.tour(fourForTheTour)
	matinee := enginetest.Hall(t, s.Engine, cheaperNight)
	b := s.sell(counterClaim(matinee, "ada", "C-1"))
	noError(t, s.whilePaying(engine.MoveRequest{BookingID: b.BookingID, EventID: nights[0]}, func() {
		wantTourLimit(t, "four more", errOf(s.Hold(t.Context(), counterClaim(nights[1], "ada", "A-1", "A-2", "A-3", "A-4"))), 1)
		claim(t, s.Engine, counterClaim(nights[1], "ada", "A-1", "A-2", "A-3"))
	}))
}

func cheaperNight(e *engine.EventSpec) {
	e.Series = "tour"
	e.WithoutWaitingRoom = true
	e.ShowTime = "15:00"
	e.Prices["seated"] = euros(1000)
}

// exchangeSlowly exchanges seat C-1 for A-9 of another night. What happens during the payment must prevent that.
func (s limitedSale) exchangeSlowly(b engine.Booking, night string, meanwhile func()) {
	s.t.Helper()
	s.bank.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		paid, err := s.bank.Sandbox.Authorize(ctx, c)
		meanwhile()
		return paid, err
	}
	_, err := s.MoveBooking(s.t.Context(), engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"C-1": "A-9"}, EventID: night, PaymentMethod: "sandbox"})
	s.advance(time.Minute)
	if seats := readCounts(s.t, s.Engine, night).Seats; seats.Booked != 0 || s.bank.count("refund")+s.bank.count("void") != 1 {
		s.t.Errorf("the new night has %+v, and the bank was told %v: %v", seats, s.bank.callList(), err)
	}
}

// The second night fails at the tour's limit. The error is that of the first night, which has a lower limit of its own.
func TestAnyOfReportsTheLimitOfItsFirstNight(t *testing.T) {
	t.Parallel()
	s := newLimitedSale(t)
	nights := s.tour(fourForTheTour)
	mustChange(t, s.Engine, nights[1], func(e *engine.EventSpec) { e.Limits = &engine.Limits{PerHolder: 1} })
	s.sell(counterClaim(nights[0], "ada", "A-1", "A-2", "A-3"))
	_, err := s.Hold(t.Context(), engine.HoldRequest{HolderID: "ada", AtCounter: true, AnyOf: true, Items: items(nights[1:], "B-1", "B-2")})
	if got, ok := errors.AsType[*engine.LimitError](err); !ok || *got != (engine.LimitError{EventID: nights[1], Limit: 1}) {
		t.Errorf("%v, want the limit of 1 at %s, where Ada has nothing", err, nights[1])
	}
}
