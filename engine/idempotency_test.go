package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

// TestReplay makes every write with an idempotency key, makes other changes, and repeats the write. The
// answer must be equal byte for byte, from the same engine and after a restart. The same key with another
// request is refused.
func TestReplay(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 2}
	e, id := open(t, cfg)
	ctx := engine.WithCaller(t.Context(), engine.Caller{Name: "shop"})
	held := hold(t, e, id, "C-1")
	extended := hold(t, e, id, "C-5")
	doomed := hold(t, e, id, "C-2")
	gone := hold(t, e, id, "C-3")
	cancelled := book(t, e, hold(t, e, id, "C-4"))
	type call struct {
		name        string
		do, twisted func() (any, error) // twisted: the same key with another request
	}
	create := func(name string) func() (any, error) {
		return func() (any, error) {
			return e.CreateEvent(ctx, engine.EventSpec{VenueID: "v", EventDate: "2099-03-01", ChartID: "small", Name: name, IdempotencyKey: "k"})
		}
	}
	claim := func(seats ...string) func() (any, error) {
		return func() (any, error) {
			return e.Hold(ctx, engine.HoldRequest{EventID: id, SeatIDs: seats, HolderID: "bob", IdempotencyKey: "k"})
		}
	}
	extend := func(ttl time.Duration) func() (any, error) {
		return func() (any, error) {
			return e.Extend(ctx, engine.ExtendRequest{HoldID: extended.HoldID, FencingToken: extended.FencingToken, TTL: ttl, IdempotencyKey: "k"})
		}
	}
	release := func(token uint64) func() (any, error) {
		return func() (any, error) {
			return nil, e.Release(ctx, engine.ReleaseRequest{HoldID: gone.HoldID, FencingToken: token, IdempotencyKey: "k"})
		}
	}
	sell := func(h engine.Hold, key, options string) func() (any, error) {
		return func() (any, error) {
			r := bookRequest(h, options)
			r.IdempotencyKey = key
			return e.Book(ctx, r)
		}
	}
	block := func(seats ...string) func() (any, error) {
		return func() (any, error) {
			return e.Block(ctx, engine.BlockRequest{EventID: id, SeatIDs: seats, Reason: "camera", IdempotencyKey: "k"})
		}
	}
	cancel := func(b string) func() (any, error) {
		return func() (any, error) {
			return e.CancelBooking(ctx, engine.CancelRequest{BookingID: b, IdempotencyKey: "k"})
		}
	}
	calls := []call{
		{"create", create("one"), create("two")},
		{"hold", claim("B-2", "A-1"), claim("B-2")},
		{"extend", extend(30 * time.Minute), extend(31 * time.Minute)},
		{"release", release(gone.FencingToken), release(0)},
		{"book", sell(held, "k", `{"method":"sandbox"}`), sell(held, "k", `{"method":"sandbox","delay_ms":1}`)},
		{"declined book", sell(doomed, "d", `{"method":"sandbox","outcome":"decline"}`), sell(doomed, "d", "")},
		{"block", block("B-5", "B-6"), block("B-5")},
		{"cancel", cancel(cancelled.BookingID), nil},
	}
	first := make([]string, len(calls))
	answer := func(v any, err error) string {
		// A decline is a response too. Its reason is not compared, because it comes from the provider, not
		// from the log.
		if err != nil {
			wantRefusal(t, "decline", err, engine.ErrPaymentDeclined)
			return "declined"
		}
		return asJSON(t, v)
	}
	for i, c := range calls {
		first[i] = answer(c.do())
		if i > 0 && strings.Contains(first[i], "declined") != (c.name == "declined book") {
			t.Fatalf("%s: %s", c.name, first[i])
		}
	}
	// Make other changes.
	book(t, e, hold(t, e, id, "C-2", "C-3"))
	hold(t, e, "v:2099-03-01", "A-1")
	for _, when := range []string{"at once", "after a restart"} {
		for i, c := range calls {
			if again := answer(c.do()); again != first[i] {
				t.Errorf("%s, %s:\n got %s\nwant %s", c.name, when, again, first[i])
			}
			if c.twisted != nil {
				_, err := c.twisted()
				wantRefusal(t, c.name+" with another body "+when, err, engine.ErrIdempotencyMismatch)
			}
		}
		if when == "at once" {
			e = reopen(t, e, cfg)
		}
	}
	// Idempotency keys of different callers are separate.
	ctx = engine.WithCaller(ctx, engine.Caller{Name: "other"})
	wantIs(t, "another caller's key", errOf(claim("A-9")()), nil)
	_, err := create("one")()
	wantRefusal(t, "another caller's event", err, engine.ErrEventExists)
}

// TestReplayOfCancelled: a retried booking request gets its booking, and learns that it has been cancelled.
func TestReplayOfCancelled(t *testing.T) {
	t.Parallel()
	e, first := open(t, engine.Config{Groups: 3})
	events := append([]string{first}, moreEvents(t, e, 2)...)
	several := must(e.Hold(t.Context(), engine.HoldRequest{Items: items(events, "C-1", "C-2"), HolderID: "ada"}))(t)
	for name, h := range map[string]engine.Hold{"one event": hold(t, e, first, "A-1", "A-2"), "several": several} {
		r := engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "sandbox", IdempotencyKey: name}
		sold, err := e.Book(t.Context(), r)
		if err != nil || len(sold.Tickets) < 2 {
			t.Fatalf("%s: %+v, %v", name, sold, err)
		}
		awaitMoney(t, e, sold.BookingID, engine.PaymentCaptured)
		must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: sold.BookingID}))(t)
		again := must(e.Book(t.Context(), r))(t)
		if again.BookingID != sold.BookingID || again.Status != engine.BookingCancelled || again.CancelledAt == nil || *again.Amount != *sold.Amount {
			t.Errorf("%s: first %s, then %s", name, asJSON(t, sold), asJSON(t, again))
		}
	}
}

func asJSON(t *testing.T, v any) string {
	t.Helper()
	raw := must(json.Marshal(v))(t)
	return string(raw)
}

// TestReplayOfDecline: a retried request gets the same reason, as long as the provider knows it.
func TestReplayOfDecline(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1})
	r := bookRequest(hold(t, e, id, "A-1"), `{"method":"sandbox","outcome":"decline"}`)
	r.IdempotencyKey = "k"
	_, first := e.Book(t.Context(), r)
	_, again := e.Book(t.Context(), r)
	wantRefusal(t, "decline", first, engine.ErrPaymentDeclined)
	if fmt.Sprint(first) != fmt.Sprint(again) {
		t.Errorf("first %v, then %v", first, again)
	}
	// Another payment method makes it another request.
	r.PaymentMethod = "other"
	if _, err := e.Book(t.Context(), r); err == nil {
		t.Error("an unknown method is accepted")
	}
}

func TestMethodIsPartOfTheRequest(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1, Payments: map[string]payment.Provider{"sandbox": payment.NewSandbox(0), "other": payment.NewSandbox(0)}})
	r := bookRequest(hold(t, e, id, "A-1"), "")
	r.IdempotencyKey = "k"
	must(e.Book(t.Context(), r))(t)
	r.PaymentMethod = "other"
	_, err := e.Book(t.Context(), r)
	wantRefusal(t, "another method", err, engine.ErrIdempotencyMismatch)
}

// TestIDsCannotBeMade: an id that the engine has not created is never found, whatever is wrong with it.
func TestIDsCannotBeMade(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1})
	ctx := t.Context()
	other := must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "other", EventDate: "2099-03-01", ChartID: "small"}))(t)
	h, foreign := hold(t, e, id, "A-1"), hold(t, e, other.EventID, "A-1")
	b := book(t, e, hold(t, e, id, "A-2"))
	bad := map[string]string{
		"empty": "", "prefix": "hold_", "booking": b.BookingID, "upper": strings.ToUpper(h.HoldID), "long": h.HoldID + "0",
		"short": h.HoldID[:len(h.HoldID)-1], "other event's number, this one's proof": foreign.HoldID[:18] + h.HoldID[18:],
	}
	for i := len("hold_"); i < len(h.HoldID); i++ {
		for _, c := range []byte("0z") {
			if h.HoldID[i] != c {
				bad[fmt.Sprint("flipped ", i, string(c))] = h.HoldID[:i] + string(c) + h.HoldID[i+1:]
			}
		}
	}
	for what, forged := range bad {
		if forged == h.HoldID || forged == foreign.HoldID {
			continue
		}
		if _, err := e.HoldByID(ctx, forged); err == nil || engine.OutcomeOf(err) != engine.OutcomeNotApplied {
			t.Errorf("%s: %v", what, err)
		} else {
			wantRefusal(t, what, err, engine.ErrUnknownHold)
		}
		wantRefusal(t, what, e.Release(ctx, engine.ReleaseRequest{HoldID: forged}), engine.ErrUnknownHold)
		_, err := e.Extend(ctx, engine.ExtendRequest{HoldID: forged, FencingToken: 1, TTL: time.Minute})
		wantRefusal(t, what, err, engine.ErrUnknownHold)
		_, err = e.Book(ctx, engine.BookRequest{HoldID: forged, PaymentMethod: "sandbox"})
		wantRefusal(t, what, err, engine.ErrUnknownHold)
	}
	_, err := e.BookingByID(ctx, h.HoldID)
	wantRefusal(t, "a hold is no booking", err, engine.ErrUnknownBooking)
	_, err = e.CancelBooking(ctx, engine.CancelRequest{BookingID: strings.Replace(h.HoldID, "hold_", "book_", 1)})
	wantRefusal(t, "a hold's bytes as a booking", err, engine.ErrUnknownBooking)
	// Holds of two events with the same numbers have different ids.
	if f, err := e.HoldByID(ctx, foreign.HoldID); err != nil || f.EventID != other.EventID {
		t.Errorf("%+v, %v", f, err)
	}
}

// TestReplayOfACreationShowsNoSales: the response to a retried creation shows all seats and places as free.
func TestReplayOfACreationShowsNoSales(t *testing.T) {
	t.Parallel()
	e, _ := openHouse(t, engine.Config{Groups: 1})
	spec := engine.EventSpec{VenueID: "v", EventDate: "2099-03-01", ChartID: "house", IdempotencyKey: "k"}
	create := func() string {
		ev := must(e.CreateEvent(t.Context(), spec))(t)
		return fmt.Sprintf("%+v", ev)
	}
	first := create()
	claim(t, e, engine.HoldRequest{EventID: "v:2099-03-01", SeatIDs: []string{"A-1"}, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 3}}})
	if again := create(); again != first {
		t.Errorf("first %s\nagain %s", first, again)
	}
}

// webShop is a caller that has a key now, and had none before.
func webShop(ctx context.Context) context.Context {
	return engine.WithCaller(ctx, engine.Caller{Name: "web-shop", MayRepeatKeyless: true})
}

// keyedCall is a request with an idempotency key, and what its response says.
type keyedCall struct {
	name string
	do   func(ctx context.Context, e *engine.Engine) (any, error)
}

// holdCall is a claim whose response is the hold's id, token and seats.
func holdCall(name string, r engine.HoldRequest) keyedCall {
	r.HolderID = "ada"
	r.IdempotencyKey = "k"
	return keyedCall{name, func(ctx context.Context, e *engine.Engine) (any, error) {
		h, err := e.Hold(ctx, r)
		return holdAnswer(h), err
	}}
}

func holdAnswer(h engine.Hold) any {
	answer := []any{h.HoldID, h.FencingToken, h.SeatIDs, h.ExpiresAt}
	for _, it := range h.Items {
		answer = append(answer, it.EventID, it.SeatIDs)
	}
	return answer
}

// keyedCalls returns calls of every kind that has an idempotency key. They need events of their own, three of them in several
// groups, and use holds and bookings that must not be made before.
func keyedCalls(t *testing.T, e *engine.Engine, ids []string) []keyedCall {
	t.Helper()
	id := ids[0]
	best := &engine.BestRequest{Quantity: 2}
	many := engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1"}, HolderID: "ada", IdempotencyKey: "many"}
	long := hold(t, e, id, "A-2")
	gone := hold(t, e, id, "A-3")
	paid := hold(t, e, id, "B-1")
	sold := book(t, e, hold(t, e, id, "B-2", "B-3"))
	pay := bookRequest(paid, "")
	pay.IdempotencyKey = "k"
	return []keyedCall{
		{"CreateEvent", func(ctx context.Context, e *engine.Engine) (any, error) {
			ev, err := e.CreateEvent(ctx, engine.EventSpec{VenueID: "hall", EventDate: "2030-12-31", ChartID: "small", IdempotencyKey: "k"})
			return ev.Epoch, err
		}},
		{"HoldMany", func(ctx context.Context, e *engine.Engine) (any, error) {
			got := e.HoldMany(ctx, []engine.HoldRequest{many})[0]
			if got.Err != nil {
				return nil, got.Err
			}
			return holdAnswer(*got.Hold), nil
		}},
		holdCall("seats", engine.HoldRequest{EventID: ids[1], SeatIDs: []string{"A-1"}}),
		holdCall("the best seats", engine.HoldRequest{EventID: ids[2], Best: best}),
		holdCall("one of several events", engine.HoldRequest{AnyOf: true, Items: []engine.ItemRequest{{EventID: ids[3], Best: best}, {EventID: ids[4], Best: best}}}),
		holdCall("several events", engine.HoldRequest{Items: []engine.ItemRequest{{EventID: ids[4], Best: best}, {EventID: ids[5], Best: best}, {EventID: ids[6], Best: best}}}),
		holdCall("the same seats", engine.HoldRequest{SameSeats: true, Items: []engine.ItemRequest{{EventID: ids[7], Best: best}, {EventID: ids[8], Best: best}}}),
		{"Extend", func(ctx context.Context, e *engine.Engine) (any, error) {
			h, err := e.Extend(ctx, engine.ExtendRequest{HoldID: long.HoldID, FencingToken: long.FencingToken, TTL: time.Hour, IdempotencyKey: "k"})
			return h.ExpiresAt, err
		}},
		{"Release", func(ctx context.Context, e *engine.Engine) (any, error) {
			return nil, e.Release(ctx, engine.ReleaseRequest{HoldID: gone.HoldID, IdempotencyKey: "k"})
		}},
		{"Book", func(ctx context.Context, e *engine.Engine) (any, error) {
			b, err := e.Book(ctx, pay)
			return b.BookingID, err
		}},
		{"CancelBooking of a seat", func(ctx context.Context, e *engine.Engine) (any, error) {
			b, err := e.CancelBooking(ctx, engine.CancelRequest{BookingID: sold.BookingID, SeatIDs: []string{"B-2"}, IdempotencyKey: "k"})
			return []any{b.SeatIDs, b.Version}, err
		}},
		{"Block", func(ctx context.Context, e *engine.Engine) (any, error) {
			return e.Block(ctx, engine.BlockRequest{EventID: id, SeatIDs: []string{"C-1"}, IdempotencyKey: "k"})
		}},
		{"Block for a channel", func(ctx context.Context, e *engine.Engine) (any, error) {
			return e.Block(ctx, engine.BlockRequest{EventID: id, SeatIDs: []string{"C-2"}, Channel: "fans", ChannelKey: "fans-2030", IdempotencyKey: "allot"})
		}},
	}
}

// TestFirstAnswerAcrossTheStepBack proves the same for a shop whose programs change one by one: a request that was first
// made with a key is repeated without one.
func TestFirstAnswerAcrossTheStepBack(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 4})
	ids := moreEvents(t, e, 9)
	for _, c := range keyedCalls(t, e, ids) {
		first, err := c.do(webShop(t.Context()), e)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		for _, ctx := range []context.Context{t.Context(), webShop(t.Context())} {
			if again, err := c.do(ctx, e); err != nil || !reflect.DeepEqual(again, first) {
				t.Errorf("%s by %q: %+v, %v; the first answer was %+v", c.name, engine.CallerFrom(ctx).Name, again, err, first)
			}
		}
	}
}

// TestKeysOfOthersAreTheirOwn proves that a request without a caller's key answers no other request of a caller that has one, and
// that callers with keys do not share answers.
func TestKeysOfOthersAreTheirOwn(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 2})
	ctx := t.Context()
	claim := func(ctx context.Context, seat string) (engine.Hold, error) {
		return e.Hold(ctx, engine.HoldRequest{EventID: id, SeatIDs: []string{seat}, HolderID: "ada", IdempotencyKey: "order-1"})
	}
	first := must(claim(ctx, "A-1"))(t)
	other, err := claim(webShop(ctx), "A-2") // another order of another caller, who numbers orders in the same way
	if err != nil || other.HoldID == first.HoldID {
		t.Fatalf("another request: %+v, %v", other, err)
	}
	if again, err := claim(webShop(ctx), "A-2"); err != nil || again.HoldID != other.HoldID {
		t.Errorf("repeated: %+v, %v", again, err)
	}
	wantIs(t, "a third request of the caller with a key", errOf(claim(webShop(ctx), "A-1")), engine.ErrIdempotencyMismatch)
	wantIs(t, "a second request without a key", errOf(claim(ctx, "A-2")), engine.ErrIdempotencyMismatch)
	late := engine.WithCaller(ctx, engine.Caller{Name: "box-office"})
	wantIs(t, "a caller that always had a key", errOf(claim(late, "A-1")), engine.ErrSeatsUnavailable)
}

func TestEditedSpecPointsToChangeEvent(t *testing.T) {
	e := enginetest.Open(t)
	var spec engine.EventSpec
	id := enginetest.Hall(t, e, func(s *engine.EventSpec) { s.IdempotencyKey = "at startup"; spec = *s })
	spec.Prices["seated"] = euros(7000)
	_, err := e.CreateEvent(t.Context(), spec)
	if !errors.Is(err, engine.ErrIdempotencyMismatch) || !strings.Contains(err.Error(), id) || !strings.Contains(err.Error(), "ChangeEvent") {
		t.Error(err)
	}
}
