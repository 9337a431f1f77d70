package engine_test

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
)

func confirmHold(t testing.TB, e *engine.Engine, h engine.Hold, reference string) (engine.Booking, error) {
	return e.Confirm(t.Context(), engine.ConfirmRequest{HoldID: h.HoldID, Reference: reference})
}

// wantFinal checks that a confirmation is rejected permanently.
func wantFinal(t *testing.T, e *engine.Engine, h engine.Hold, reference string, want error) {
	t.Helper()
	_, err := confirmHold(t, e, h, reference)
	wantRefusal(t, reference, err, want)
	if !errors.Is(err, engine.ErrRemembered) || engine.Retryable(err) {
		t.Errorf("%s: %v is not final", reference, err)
	}
}

// wantConfirmed checks that a retry has the response want, and that another payment learns of that booking.
func wantConfirmed(t *testing.T, e *engine.Engine, h engine.Hold, want engine.Booking) {
	t.Helper()
	if got := must(confirmHold(t, e, h, want.PaymentID))(t); !reflect.DeepEqual(got, want) {
		t.Errorf("the retry has\n%+v, want\n%+v", got, want)
	}
	_, err := confirmHold(t, e, h, "another")
	if booked, ok := errors.AsType[*engine.AlreadyBookedError](err); !ok || booked.BookingID != want.BookingID {
		t.Errorf("another reference: %v", err)
	}
}

// forgetHolds fills the page of the event's newest holds, and lets a day pass.
func forgetHolds(t *testing.T, e *engine.Engine, clock *enginetest.Clock, h engine.Hold) {
	t.Helper()
	for range 64 {
		noError(t, e.Release(t.Context(), engine.ReleaseRequest{HoldID: hold(t, e, h.EventID, "C-10").HoldID}))
	}
	clock.Advance(26 * time.Hour)
	enginetest.Drain(t, e)
	wantIs(t, "the forgotten hold", errOf(e.HoldByID(t.Context(), h.HoldID)), engine.ErrUnknownHold)
}

func TestConfirmIsSafeToRetryForever(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(firstNight)
	e, id := open(t, engine.Config{Groups: 1, Clock: clock})
	h := hold(t, e, id, "A-1", "A-2")
	b := must(confirmHold(t, e, h, "order-1"))(t)
	if b.HoldID != h.HoldID || *b.Amount != euros(100_00) || b.PaymentStatus != engine.PaymentElsewhere || len(b.SeatIDs) != 2 {
		t.Errorf("%+v", b)
	}
	wantConfirmed(t, e, h, b)
	expired := hold(t, e, id, "A-3")
	clock.Advance(time.Hour)
	late := must(confirmHold(t, e, expired, "order-2"))(t)

	forgetHolds(t, e, clock, h)
	wantConfirmed(t, e, h, b)
	wantConfirmed(t, e, expired, late)

	// A move gives the booking another hold, after the first search has read it.
	moved := must(e.MoveBooking(t.Context(), engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"A-1": "A-5"}}))(t)
	newHold := engine.Hold{EventID: id, HoldID: must(e.BookingByID(t.Context(), b.BookingID))(t).HoldID}
	forgetHolds(t, e, clock, newHold)
	if found := must(e.BookingOfHold(t.Context(), newHold.HoldID))(t); found.BookingID != b.BookingID {
		t.Errorf("the hold of %+v leads to %+v", moved, found)
	}
	must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}))(t)
	if again := must(confirmHold(t, e, h, "order-1"))(t); again.BookingID != b.BookingID || again.Status != engine.BookingCancelled {
		t.Errorf("after the cancellation: %+v", again)
	}
}

func TestConfirmAfterARestore(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1})
	sold := hold(t, e, id, "A-1")
	booking := must(confirmHold(t, e, sold, "order-1"))(t)
	held := hold(t, e, id, "A-2")
	backup := backupOf(t, e)
	lost := hold(t, e, id, "A-3")

	restored, _ := restore(t, backup, engine.RestoreOptions{})
	wantConfirmed(t, restored, sold, booking)
	must(confirmHold(t, restored, held, "order-2"))(t)

	// The id of a hold that the backup lacks must not lead to another buyer's hold.
	hold(t, restored, id, "A-4")
	wantFinal(t, restored, lost, "order-3", engine.ErrUnknownHold)
}

func TestConfirmRetryOfAnEvictedEvent(t *testing.T) {
	t.Parallel()
	y := openYears(t, t.TempDir(), enginetest.NewClock(firstNight))
	enginetest.Hall(t, y.Engine)
	b := must(y.playNight(t.Context(), 0))(t)
	y.endAll()
	if !y.IsArchived(b.EventID) {
		t.Fatal("the event is in memory")
	}
	if again := must(confirmHold(t, y.Engine, engine.Hold{HoldID: b.HoldID}, b.PaymentID))(t); again.BookingID != b.BookingID {
		t.Errorf("the retry has %s, want %s", again.BookingID, b.BookingID)
	}
}

func TestConfirmedBookingIsRefundedByTheShop(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1})
	request := engine.ConfirmRequest{HoldID: hold(t, e, id, "A-1", "A-2").HoldID, Reference: "order-1", Seller: "web"}
	request.OrderDetails = engine.OrderDetails{Email: "ada@example.org", Names: map[string]string{"A-1": "Ada"}}
	b := must(e.BookingByID(t.Context(), must(e.Confirm(t.Context(), request))(t).BookingID))(t)
	paid := b.Ledger.Entries[0]
	if paid.Method != "elsewhere" || paid.PaymentID != "order-1" || paid.State != ledger.Succeeded || paid.At.IsZero() || b.Imported {
		t.Errorf("%+v", paid)
	}
	if b.Seller != "web" || b.Email != "ada@example.org" || b.Tickets[0].Name != "Ada" || *b.Tickets[0].Price != euros(50_00) {
		t.Errorf("%+v", b)
	}

	for i, seats := range [][]string{{"A-1"}, nil} {
		b = must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: seats}))(t)
		if want := euros(int64(i+1) * 50_00); b.Owed == nil || *b.Owed != want || *b.Refunded != want || b.PaymentStatus != engine.PaymentElsewhere {
			t.Errorf("after cancellation %d: %+v, %+v", i, b, b.Ledger)
		}
	}
	b = must(boxoffice.Of(e).PayOut(t.Context(), boxoffice.PayoutRequest{BookingID: b.BookingID}))(t)
	if b.Owed != nil {
		t.Errorf("after the payout: %+v", b.Ledger)
	}
}

func TestConfirmTakesAnExpiredHoldAgain(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(firstNight)
	e, id := open(t, engine.Config{Groups: 1, Clock: clock})
	free := hold(t, e, id, "A-1")
	freedAgain := hold(t, e, id, "A-2")
	taken := hold(t, e, id, "A-3", "A-4")
	old := hold(t, e, id, "A-5")
	clock.Advance(time.Hour)
	enginetest.Drain(t, e)
	must(e.ChangeEvent(t.Context(), engine.EventChange{EventID: id, Change: func(s *engine.EventSpec) error {
		s.Prices["stalls"] = euros(70_00)
		return nil
	}}))(t)
	noError(t, e.Release(t.Context(), engine.ReleaseRequest{HoldID: hold(t, e, id, "A-2").HoldID}))
	rival := hold(t, e, id, "A-4")

	for i, h := range []engine.Hold{free, freedAgain} {
		b := must(confirmHold(t, e, h, fmt.Sprint("order-", i)))(t)
		wantConfirmed(t, e, h, b)
		wantIs(t, "the release of a sold hold", e.Release(t.Context(), engine.ReleaseRequest{HoldID: h.HoldID}), engine.ErrAlreadyBooked)
		if now := readHold(t, e, h.HoldID); now.Status != engine.HoldBooked || now.BookingID != b.BookingID {
			t.Errorf("%+v", now)
		}
		if whole := must(e.BookingByID(t.Context(), b.BookingID))(t); *b.Amount != euros(50_00) || *whole.Tickets[0].Price != euros(50_00) {
			t.Errorf("%+v", whole)
		}
	}

	wantFinal(t, e, taken, "order-3", engine.ErrHoldExpired)
	noError(t, e.Release(t.Context(), engine.ReleaseRequest{HoldID: rival.HoldID}))
	wantFinal(t, e, taken, "order-3", engine.ErrHoldExpired)
	wantFinal(t, e, rival, "order-4", engine.ErrHoldReleased)
	clock.Advance(25 * time.Hour)
	wantFinal(t, e, old, "order-5", engine.ErrHoldExpired)
}

func TestConfirmOfAnExpiredHoldKeepsTheLimit(t *testing.T) {
	t.Parallel()
	n := openInnWith(t, engine.Config{Groups: 1, Clock: enginetest.NewClock(firstNight)}, 1, func(_ int, s *engine.EventSpec) {
		s.Limits = &engine.Limits{PerHolder: 1}
	})
	h := hold(t, n.Engine, n.ids[0], "101")
	n.clock.Advance(time.Hour)
	hold(t, n.Engine, n.ids[0], "102")
	wantFinal(t, n.Engine, h, "order-1", engine.ErrHoldExpired)
}

func TestConfirmAStay(t *testing.T) {
	t.Parallel()
	for _, wait := range []time.Duration{0, time.Hour} {
		n := openInnWith(t, engine.Config{Groups: 1, Clock: enginetest.NewClock(firstNight)}, 4, nil)
		h, lost := claim(t, n.Engine, n.stay(0, 2, "101")), claim(t, n.Engine, n.stay(0, 2, "102"))
		n.clock.Advance(wait)
		b := must(confirmHold(t, n.Engine, h, "order-1"))(t)
		wantConfirmed(t, n.Engine, h, b)
		s := hotelStay{n, b.BookingID}
		s.has("0:101 1:101 2:101", 305_00)
		must(n.MoveBooking(t.Context(), s.nights(-1, 3)))(t)
		s.has("0:101 1:101 2:101 3:101", 405_00)
		must(n.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, EventIDs: n.ids[:1]}))(t)
		s.has("1:101 2:101 3:101", 305_00)

		// One night that is gone leaves the others free.
		n.clock.Advance(time.Hour)
		hold(t, n.Engine, n.ids[2], "102")
		wantFinal(t, n.Engine, lost, "order-2", engine.ErrHoldExpired)
		hold(t, n.Engine, n.ids[0], "102")
	}
}

func TestConfirmOverSeveralGroups(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(firstNight)
	e, first := open(t, engine.Config{Groups: 2, Clock: clock})
	byGroup := map[int]string{}
	for _, event := range append(moreEvents(t, e, 4), first) {
		byGroup[must(e.Parts().Catalog.Event(t.Context(), event))(t).Group] = event
	}
	both := func(seat string) engine.Hold {
		items := []engine.ItemRequest{{EventID: byGroup[1], SeatIDs: []string{seat}}, {EventID: byGroup[2], SeatIDs: []string{seat}}}
		return claim(t, e, engine.HoldRequest{HolderID: "ada", Items: items})
	}
	onTime := both("A-1")
	late := both("A-2")
	lost := both("A-3")
	must(confirmHold(t, e, onTime, "order-1"))(t)
	clock.Advance(time.Hour)
	enginetest.Drain(t, e)
	rival := hold(t, e, byGroup[2], "A-3")

	for _, h := range []engine.Hold{onTime, late} {
		b := must(confirmHold(t, e, h, "order-1"))(t)
		wantConfirmed(t, e, h, b)
		if whole := must(e.BookingByID(t.Context(), b.BookingID))(t); len(whole.Tickets) != 2 || *whole.Amount != h.Amount {
			t.Errorf("%+v", whole)
		}
		must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, KeepAll: true}))(t)
		b = must(boxoffice.Of(e).RefundKept(t.Context(), ledger.KeptRefund{BookingID: b.BookingID}))(t)
		if b.Owed == nil || *b.Owed != h.Amount {
			t.Errorf("%+v", b.Ledger)
		}
	}
	wantFinal(t, e, lost, "order-3", engine.ErrHoldExpired)
	noError(t, e.Release(t.Context(), engine.ReleaseRequest{HoldID: rival.HoldID}))
	wantFinal(t, e, lost, "order-3", engine.ErrHoldExpired)
}

// The shop has refunded the buyer, so the end of the other payment must not let a delayed attempt through.
func TestConfirmDuringAnotherPaymentIsRefusedForGood(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1, Payments: map[string]payment.Provider{"sandbox": payment.NewSandbox(0)}})
	h := hold(t, e, id, "A-1")
	wantIs(t, "the card", errOf(e.Book(t.Context(), bookRequest(h, `{"outcome":"pending","delay_ms":60000}`))), engine.ErrPaymentPending)
	wantFinal(t, e, h, "order-1", engine.ErrPaymentOpen)
	noError(t, e.CancelPayment(t.Context(), h.HoldID))
	awaitPayment(t, e, h.HoldID, engine.HoldPaymentFailed)
	wantFinal(t, e, h, "order-1", engine.ErrPaymentOpen)
}

func TestConfirmRejectsBadInput(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1})
	h := claim(t, e, engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1"}, HolderID: "ada", Mode: engine.ModeLease})
	for _, reference := range []string{"", " order", "größe", "a\nb", strings.Repeat("x", 65)} {
		if _, err := confirmHold(t, e, h, reference); engine.Code(err) != "bad_request" {
			t.Errorf("%q: %v", reference, err)
		}
	}
	wantFinal(t, e, engine.Hold{HoldID: "hold_1"}, "order-1", engine.ErrUnknownHold)
	wantFinal(t, e, h, "order-1", engine.ErrTokenRequired)
	request := engine.ConfirmRequest{HoldID: h.HoldID, Reference: "order-1", FencingToken: h.FencingToken + 1}
	wantRefusal(t, "another token", errOf(e.Confirm(t.Context(), request)), engine.ErrStaleFencingToken)
	request.FencingToken = h.FencingToken
	must(e.Confirm(t.Context(), request))(t)
}

func TestConcurrentConfirmationsBookOnce(t *testing.T) {
	t.Parallel()
	n := openInnWith(t, engine.Config{Groups: 1, Clock: enginetest.NewClock(firstNight)}, 1, nil)
	h := claim(t, n.Engine, engine.HoldRequest{EventID: n.ids[0], Areas: []engine.AreaRequest{{AreaID: "dorm", Quantity: 1}}, HolderID: "ada"})
	n.clock.Advance(time.Hour)
	var calls sync.WaitGroup
	for range 8 {
		calls.Go(func() { wantIs(t, "Confirm", errOf(confirmHold(t, n.Engine, h, "order-1")), nil) })
	}
	calls.Wait()
	if all := must(n.Bookings(t.Context(), engine.BookingQuery{EventID: n.ids[0]}))(t); len(all.Items) != 1 {
		t.Errorf("%d bookings", len(all.Items))
	}
}
