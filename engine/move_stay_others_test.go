package engine_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

func TestLateGuestIsNotCheckedInForTheWrongNight(t *testing.T) {
	t.Parallel()
	n := openInn(t, 2, func(_ int, s *engine.EventSpec) {
		s.Timezone = "UTC"
		s.OffsaleBeforeSeconds = new(-28 * 3600)
	})
	scan := func(s hotelStay) error {
		return errOf(n.CheckIn(t.Context(), engine.CheckinRequest{Ticket: must(boxoffice.Of(n.Engine).Passes(t.Context(), s.id))(t)[0].Signed}))
	}
	n.clock.Advance(time.Date(2030, 1, 3, 1, 0, 0, 0, time.UTC).Sub(n.clock.Now()))
	noError(t, scan(n.sell(n.stay(0, 0, "101"))))
	both := n.sell(n.stay(0, 1, "102"))
	wantInvalid(t, "a pass with both nights", scan(both), "event_id")
	shifted := n.sell(n.stay(0, 0, "103"))
	shifted.move(shifted.nights(1, 1), 0)
	noError(t, scan(shifted))
	n.clock.Advance(3 * time.Hour)
	noError(t, scan(both))
}

func TestRefusalNamesTheNightThatIsNotOnSaleYet(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, func(night int, s *engine.EventSpec) {
		if night == 2 {
			s.OnsaleAt = new(firstNight.Add(time.Hour))
		}
	})
	s := n.sell(n.stay(0, 0, "102"))
	for what, err := range map[string]error{
		"named rooms":   refused(t, n.Engine, n.stay(0, 3, "101"), engine.ErrNotOnSale),
		"the best room": refused(t, n.Engine, n.stay(0, 3), engine.ErrNotOnSale),
		"an extension":  s.refuses(s.nights(-1, 3)),
	} {
		if !errors.Is(err, engine.ErrNotOnSale) || !strings.Contains(err.Error(), n.ids[2]) {
			t.Errorf("%s: %v, want a refusal that names %s", what, err, n.ids[2])
		}
	}
}

func TestChangedStayOutlivesChangesOfItsEvents(t *testing.T) {
	t.Parallel()
	n := openInn(t, 7, withStayVouchers)
	r := n.stay(0, 1, "101")
	r.Voucher = "HALF"
	s := n.sell(r)
	pass := must(boxoffice.Of(n.Engine).Passes(t.Context(), s.id))(t)[0]
	s.move(s.nights(1, 4), 100_00)
	wantIs(t, "deleting a dropped night", n.DeleteEvent(t.Context(), engine.EventDeletion{EventID: n.ids[0]}), engine.ErrEventInUse)

	must(n.CancelEvent(t.Context(), engine.EventCancellation{EventID: n.ids[0], Reason: "storm"}))(t)
	must(n.CancelEvent(t.Context(), engine.EventCancellation{EventID: n.ids[2], Reason: "storm"}))(t)
	s.has("1:101 3:101 4:101", 155_00)
	wantIs(t, "the cancelled night", s.scan(pass, 2), engine.ErrEventCancelled)

	renumbered := innChart()
	rooms := renumbered.Sections[0].Rows[0].Seats
	rooms[0], rooms[2] = rooms[2], rooms[0]
	putChart(t, n.Engine, "inn2", renumbered)
	for _, id := range n.ids[4:6] {
		must(n.ChangeChart(t.Context(), engine.ChartChange{EventID: id, ChartID: "inn2"}))(t)
	}
	s.move(s.nights(-1, 6), 100_00)
	s.has("1:101 3:101 4:101 5:101 6:101", 255_00)

	must(n.GiveBack(t.Context(), engine.ResaleRequest{BookingID: s.id, EventIDs: n.ids[5:6]}))(t)
	n.sell(n.stay(5, 5, "101"))
	wantIs(t, "the resold night", s.scan(pass, 5), engine.ErrTicketEnded)
	s.move(s.nights(3, 4), -100_00)
	s.has("3:101 4:101", 105_00)
	noError(t, s.scan(pass, 4))
	noError(t, enginetest.Check(n.Engine))
}

func TestStayStaysInItsOrganizersSeries(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	create := func(venue string, day int) string {
		spec := eventAt(venue, day)
		spec.Series = "nights"
		spec.ShowTime = checkIn
		return must(e.CreateEvent(organizer(t, venue), spec))(t).EventID
	}
	first := create("arena", 1)
	foreign := create("club", 2)
	last := create("arena", 3)
	id := book(t, e, claim(t, e, engine.HoldRequest{EventID: first, Through: first, SeatIDs: []string{"A-1"}})).BookingID
	wantInvalid(t, "a shift", errOf(e.MoveBooking(t.Context(), engine.MoveRequest{BookingID: id, EventID: foreign, Through: foreign})), "event_id")
	if b := must(e.MoveBooking(t.Context(), engine.MoveRequest{BookingID: id, Through: last}))(t); len(b.Items) != 2 {
		t.Errorf("the stay has the items %v, want the two nights of its own series", b.Items)
	}
}

func TestStayLeavesPromisedPlaces(t *testing.T) {
	t.Parallel()
	s := newGuaranteedSale(t, func(e *engine.EventSpec) {
		e.Series = "tour"
		e.Limits.PerHolder = 5
	})
	other := enginetest.Hall(t, s.Engine, cheaperNight)
	b := s.sell(counterClaim(other, "zed", "A-5"))
	s.queue("ada", "bob")
	r := engine.MoveRequest{BookingID: b.BookingID, EventID: s.id, Through: s.id, PaymentMethod: "sandbox"}
	s.wantPromised(errOf(s.MoveBooking(t.Context(), r)), 0)
	r.Override = true
	b = must(s.MoveBooking(t.Context(), r))(t)
	if len(b.Warnings) == 0 {
		t.Error("the override has no warning")
	}
}

func TestStayIsRestoredWhileItsSurchargeIsPending(t *testing.T) {
	t.Parallel()
	n, p, cfg := openPaidInn(t, 4)
	s := n.sell(n.stay(0, 1, "101"))
	s.read()
	p.authorize = func(_ context.Context, c payment.Charge) (payment.Payment, error) {
		return payment.Payment{ID: "slow", Status: payment.Pending, Amount: c.Amount, Next: json.RawMessage(`{}`)}, nil
	}
	p.void = func(_ context.Context, c payment.Call) (payment.Payment, error) {
		return payment.Payment{ID: "slow", Status: payment.Voided, Amount: c.Amount}, nil
	}
	wantIs(t, "the shift", errOf(n.MoveBooking(t.Context(), s.nights(1, 3))), engine.ErrPaymentPending)

	cfg.Dir = filepath.Join(t.TempDir(), "restored")
	must(engine.Restore(t.Context(), bytes.NewReader(backupOf(t, n.Engine)), cfg.Dir, engine.RestoreOptions{Live: true}))(t)
	n.Engine = start(t, cfg)
	eventually(t, "the end of the shift", func() bool {
		n.clock.Advance(10 * time.Minute)
		return errOf(n.PreviewMove(t.Context(), s.nights(-1, 2))) == nil
	})
	s.has("0:101 1:101", 205_00)
	noError(t, enginetest.Check(n.Engine))
}

func TestStayIsNotExtendedIfANightEndsDuringThePayment(t *testing.T) {
	t.Parallel()
	for _, end := range []func(context.Context, *inn) error{
		func(ctx context.Context, n *inn) error {
			return n.DeleteEvent(ctx, engine.EventDeletion{EventID: n.ids[2]})
		},
		func(ctx context.Context, n *inn) error {
			return errOf(n.CancelEvent(ctx, engine.EventCancellation{EventID: n.ids[2], Reason: "storm"}))
		},
	} {
		n, p, _ := openPaidInn(t, 4)
		s := n.sell(n.stay(0, 1, "101"))
		s.read()
		p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
			if err := end(ctx, n); err != nil {
				t.Error(err)
			}
			return p.Sandbox.Authorize(ctx, c)
		}
		wantIs(t, "the extension", errOf(n.MoveBooking(t.Context(), s.nights(-1, 3))), engine.ErrBookingChanged)
		s.has("0:101 1:101", 205_00)
		n.take(n.stay(3, 3, "101"), 105_00)
		noError(t, enginetest.Check(n.Engine))
	}
}

func TestLatePaymentOfASpan(t *testing.T) {
	t.Parallel()
	n := openInn(t, 3, withStayVouchers)
	r := n.stay(0, 2, "101")
	r.Voucher = "GIFT"
	ref, number, err := catalog.HoldID(n.take(r, 155_00).HoldID)(t.Context(), n.Parts().Catalog)
	noError(t, err)
	n.clock.Advance(time.Hour)
	report := &shard.Settle{Word: shard.ReportCaptured}
	noError(t, n.ReserveAgain(t.Context(), ref, &shard.CheckoutInfo{Number: 1, State: shard.CheckoutLapsed, Hold: number}, report))
	again := readHold(t, n.Engine, ref.HoldID(report.Anew))
	n.same("the new hold", []any{again.Through, again.Amount}, []any{n.ids[2], euros(155_00)})
}
