package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

func withExternal(t *testing.T, cfg engine.Config) engine.Config {
	cfg.Payments = map[string]payment.Provider{"sandbox": payment.NewSandbox(0), "external": must(payment.NewExternal())(t)}
	return cfg
}

var paidAtTheShop = json.RawMessage(`{"method":"external","reference":"order-1"}`)

// TestRejectionOfAPrepaidMoveIsFinal: the shop refunds after the rejection, so no attempt that was delayed may move the booking.
func TestRejectionOfAPrepaidMoveIsFinal(t *testing.T) {
	t.Parallel()
	cfg := withExternal(t, engine.Config{Dir: t.TempDir(), Groups: 1})
	e, id := open(t, cfg)
	ctx := t.Context()
	b := book(t, e, hold(t, e, id, "B-1"))
	rival := hold(t, e, id, "A-1")
	move := func(key, to, method string, options json.RawMessage) error {
		return errOf(e.MoveBooking(ctx, engine.MoveRequest{
			BookingID: b.BookingID, Seats: map[string]string{"B-1": to}, PaymentMethod: method, PaymentOptions: options, IdempotencyKey: key,
		}))
	}
	byLog, byNode := move("log", "A-1", "external", paidAtTheShop), move("node", "D-1", "external", paidAtTheShop)
	wantRefusal(t, "a taken seat", byLog, engine.ErrSeatsUnavailable)
	wantRefusal(t, "an unknown seat", byNode, engine.ErrUnknownSeat)
	wantInvalid(t, "a malformed payment", move("fixed", "A-1", "external", json.RawMessage(`{"method":"external"}`)), "payment.reference")
	wantRefusal(t, "the corrected payment", move("fixed", "A-1", "external", paidAtTheShop), engine.ErrSeatsUnavailable)
	wantRefusal(t, "a payment that is yet to be made", move("card", "A-1", "sandbox", nil), engine.ErrSeatsUnavailable)

	noError(t, e.Release(ctx, engine.ReleaseRequest{HoldID: rival.HoldID}))
	putChart(t, e, "small", smallChart(4))
	must(e.ChangeChart(ctx, engine.ChartChange{EventID: id, ChartID: "small"}))(t)
	noError(t, e.Snapshot(1))
	e = reopen(t, e, cfg)

	again := move("log", "A-1", "external", paidAtTheShop)
	wantRefusal(t, "once the seat is free", again, engine.ErrRemembered)
	first, _ := errors.AsType[*engine.SeatsUnavailableError](byLog)
	if taken, ok := errors.AsType[*engine.SeatsUnavailableError](again); !ok || again.Error() != byLog.Error() ||
		!slices.Equal(taken.Conflicts, []engine.SeatConflict{{SeatID: "A-1", Status: engine.SeatHeld}}) || taken.Version != first.Version {
		t.Errorf("first %v, then %#v", byLog, taken)
	}
	wantRefusal(t, "once the seat exists", move("node", "D-1", "external", paidAtTheShop), engine.ErrUnknownSeat)
	wantRefusal(t, "a payment that is yet to be made", move("card", "A-1", "sandbox", nil), engine.ErrRemembered)
	noError(t, move("log", "A-2", "sandbox", nil))
	wantRefusal(t, "once another request has the key", move("log", "A-1", "external", paidAtTheShop), engine.ErrIdempotencyMismatch)
}

func TestRejectedCreationAndDeletionStayRejected(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1}
	e, _ := open(t, cfg)
	ctx := t.Context()
	spec := engine.EventSpec{VenueID: "annex", EventDate: "2099-03-01", ChartID: "annex", IdempotencyKey: "first"}
	deletion := engine.EventDeletion{EventID: "annex:2099-03-01", IdempotencyKey: "first"}
	wantRefusal(t, "a missing chart", errOf(e.CreateEvent(ctx, spec)), engine.ErrUnknownChart)
	wantRefusal(t, "a missing event", e.DeleteEvent(ctx, deletion), engine.ErrUnknownEvent)
	putChart(t, e, "annex", smallChart(4))
	noError(t, e.Snapshot(0))
	e = reopen(t, e, cfg)

	wantRefusal(t, "the late creation", errOf(e.CreateEvent(ctx, spec)), engine.ErrRemembered)
	spec.IdempotencyKey = "second"
	must(e.CreateEvent(ctx, spec))(t)
	wantRefusal(t, "the late deletion", e.DeleteEvent(ctx, deletion), engine.ErrUnknownEvent)
}

func TestRejectionOutlastsItsCauseInGo(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	ctx := t.Context()
	const annex = "annex:2099-03-01"
	hooks := boxoffice.Of(e).Integrations()
	addStaff := func(key string) (access.Staff, error) {
		return e.Access().AddStaff(ctx, access.NewStaff{Email: "bo@example.org", Name: "Bo", Role: access.Viewer, IdempotencyKey: key})
	}
	addHook := func(key string) (integration.Webhook, error) {
		return hooks.CreateWebhook(ctx, integration.NewWebhook{VenueID: "hall", URL: "https://shop.example/", IdempotencyKey: key})
	}
	writes := map[string]func(key string) error{
		"staff":   func(key string) error { return errOf(addStaff(key)) },
		"webhook": func(key string) error { return errOf(addHook(key)) },
		"invitation": func(key string) error {
			return errOf(e.Rooms().Invite(ctx, engine.InviteRequest{EventID: annex, List: []engine.Invitation{{}}, IdempotencyKey: key}))
		},
		"erasure": func(key string) error {
			return errOf(e.Admin().Erase(ctx, engine.EraseRequest{EventID: annex, IdempotencyKey: key}))
		},
		"write-off": func(key string) error { return errOf(e.Stock("shop").Adjust(ctx, key, engine.Counts{"mug": -1})) },
	}
	person := must(addStaff(""))(t)
	hook := must(addHook(""))(t)
	for name, write := range writes {
		if write("late") == nil {
			t.Fatalf("%s: the first attempt has succeeded", name)
		}
	}

	noError(t, e.Access().RemoveStaff(ctx, person.StaffID))
	noError(t, hooks.DeleteWebhook(ctx, integration.Ref{VenueID: "hall", WebhookID: hook.WebhookID}))
	putChart(t, e, "annex", smallChart(4))
	room := &engine.WaitingRoom{MaxActive: 10, NewPerMinute: 60, InvitedOnly: true}
	must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "annex", EventDate: "2099-03-01", ChartID: "annex", WaitingRoom: room}))(t)
	must(e.Stock("shop").Adjust(ctx, "delivery", engine.Counts{"mug": 5}))(t)
	for name, write := range writes {
		t.Run(name, func(t *testing.T) {
			wantRefusal(t, "the late attempt", write("late"), engine.ErrRemembered)
			noError(t, write("new"))
		})
	}
}

// TestRejectionAndDelayedAttempt: whichever of the two the log has first decides about the other.
func TestRejectionAndDelayedAttempt(t *testing.T) {
	t.Parallel()
	e, id := open(t, withExternal(t, engine.Config{Groups: 1}))
	ctx := t.Context()
	ref, _, err := catalog.EventID(id)(ctx, e.Parts().Catalog)
	noError(t, err)
	pay := func(hold uint32, key inventory.Key) error {
		r := propose.NewRequest()
		r.Cmd = &shard.Pay{Event: ref.No, Hold: hold, Method: []byte("sandbox"), Options: []byte(`{"method":"sandbox","delay_ms":5000}`), Key: key}
		return must(e.Parts().Replicas.Propose(ctx, ref.Group, r, true))(t).Err
	}
	hold(t, e, id, "B-1")
	rejected := txn.Request{Event: ref, Key: inventory.Key{Hash: [16]byte{1}}, Prepaid: true}
	paying := inventory.Key{Hash: [16]byte{2}}
	wantRefusal(t, "the rejection", errOf(rejected.AgreeOnResult(ctx, engine.ErrPaymentOpen)), engine.ErrPaymentOpen)
	wantIs(t, "the delayed attempt", pay(1, rejected.Key), engine.ErrRemembered)

	noError(t, pay(1, paying))
	res := must(e.Parts().Replicas.Commit(ctx, ref.Group, &shard.Reject{Event: ref.No, Key: paying, Reason: []byte("late")}))(t)
	if !res.Replayed {
		t.Errorf("a rejection after the payment has begun: %+v", res)
	}

	// A booking that meets this payment stays rejected after it.
	r := engine.BookRequest{HoldID: ref.HoldID(1), PaymentMethod: "external", PaymentOptions: paidAtTheShop, IdempotencyKey: "k"}
	first := errOf(e.Book(ctx, r))
	wantRefusal(t, "a second payment", first, engine.ErrRemembered)
	_ = e.Release(ctx, engine.ReleaseRequest{HoldID: r.HoldID}) // a stalled machine may have booked it
	if again := errOf(e.Book(ctx, r)); fmt.Sprint(again) != fmt.Sprint(first) {
		t.Errorf("first %v, then %v", first, again)
	}
}

// TestNoTicketOfACancelledBookingAdmits: the other night's record is cancelled in the background, and the door does not wait for it.
func TestNoTicketOfACancelledBookingAdmits(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 2})
	ctx := t.Context()
	events := moreEvents(t, e, 8)
	for i, c := range []struct {
		cancelled int
		keep      bool
	}{{0, false}, {1, false}, {0, true}, {1, true}} {
		nights := events[2*i:][:2]
		b := book(t, e, claim(t, e, engine.HoldRequest{Items: items(nights, "A-1", "A-2")}))
		other := nights[1-c.cancelled]
		tickets := slices.DeleteFunc(b.Tickets, func(x engine.Ticket) bool { return x.EventID != other })
		early := engine.CheckinRequest{Ticket: tickets[0].TicketID, EventID: tickets[0].EventID, IdempotencyKey: "k"}
		in := must(e.CheckIn(ctx, early))(t)
		must(e.CancelEvent(ctx, engine.EventCancellation{EventID: nights[c.cancelled], Reason: "flood", KeepBookings: c.keep}))(t)

		want := engine.ErrTicketEnded
		attendees := 0
		what := strings.Trim(fmt.Sprintf("%+v", c), "{}")
		if c.keep {
			want = nil
			attendees = 2
		}
		wantIs(t, what+", the ticket", errOf(e.TicketByText(ctx, tickets[1].TicketID)), want)
		if page := must(boxoffice.Of(e).Guests(ctx, boxoffice.GuestQuery{EventID: other}))(t); len(page.Items) != attendees {
			t.Errorf("%s: %d guests, want %d", what, len(page.Items), attendees)
		}
		wantIs(t, what+", a scan", errOf(e.CheckIn(ctx, engine.CheckinRequest{Ticket: tickets[1].TicketID, EventID: tickets[1].EventID})), want)
		if again := must(e.CheckIn(ctx, early))(t); again.CheckinID != in.CheckinID {
			t.Errorf("%s: the retry of a scan got %s, want %s", what, again.CheckinID, in.CheckinID)
		}
	}
}

// TestMoveThatIsNotPaidInTime: the hold of the new seats expires while the provider is silent.
func TestMoveThatIsNotPaidInTime(t *testing.T) {
	t.Parallel()
	p := newProvider()
	clock := enginetest.NewClock(time.Now())
	e, id := open(t, engine.Config{Groups: 1, Payments: sandbox(p), Clock: clock})
	b := book(t, e, hold(t, e, id, "B-1"))
	enginetest.Drain(t, e)
	p.authorize = func(_ context.Context, c payment.Charge) (payment.Payment, error) {
		return payment.Payment{ID: "slow", Status: payment.Pending, Amount: c.Amount, Next: json.RawMessage(`{}`)}, nil
	}
	p.void = func(_ context.Context, c payment.Call) (payment.Payment, error) {
		return payment.Payment{ID: "slow", Status: payment.Voided, Amount: c.Amount}, nil
	}
	r := engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"B-1": "A-1"}, PaymentMethod: "sandbox", IdempotencyKey: "k"}
	wantIs(t, "the move", errOf(e.MoveBooking(t.Context(), r)), engine.ErrPaymentPending)
	clock.Advance(time.Hour)
	var err error
	eventually(t, "the move's end", func() bool {
		_, err = e.MoveBooking(t.Context(), r)
		return !errors.Is(err, engine.ErrPaymentPending)
	})
	wantRefusal(t, "the retry", err, engine.ErrHoldExpired)
}
