package payment

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

var ten = Money{Amount: 1000, Currency: "EUR"}

func charge(key, options string) Charge {
	return Charge{Key: key, Reference: "hold_1", Amount: ten, Options: json.RawMessage(options)}
}

func byID(id string) Call {
	return Call{Key: id + ":step", PaymentID: id, Amount: ten}
}

func TestOptionsAreReadStrictly(t *testing.T) {
	good := map[string]Options{
		``:                     {},
		`{}`:                   {},
		`{"method":"sandbox"}`: {},
		` {"method":"sandbox","outcome":"decline","delay_ms":60000} `: {OutcomeDecline, time.Minute},
		`{"method":"sandbox","outcome":"late"}`:                       {OutcomeLate, defaultLate},
		`{"method":"sandbox","outcome":"late","delay_ms":0}`:          {OutcomeLate, 0},
		`{"delay_ms": 5 ,"outcome":"twice"}`:                          {OutcomeTwice, 5 * time.Millisecond},
		`{"outcome":"pending"}`:                                       {OutcomePending, defaultPending},
		`{"outcome":"capture_fail"}`:                                  {OutcomeCaptureFail, 0},
	}
	for text, want := range good {
		if got, err := ParseOptions(json.RawMessage(text)); err != nil || got != want {
			t.Errorf("%s: got %+v, %v; want %+v", text, got, err, want)
		}
	}
	bad := map[string]string{
		`null`:                                "object",
		`[]`:                                  "object",
		`{`:                                   "payment",
		`{"method":"sandbox"} {}`:             "after the object",
		`{"method":"stripe"}`:                 "method",
		`{"method":null}`:                     "method",
		`{"Method":"sandbox"}`:                "payment.Method",
		`{"card":"4242"}`:                     "payment.card",
		`{"":"4242"}`:                         "a field has an empty name",
		`{"outcome":"explode"}`:               "payment.outcome",
		`{"outcome":""}`:                      "payment.outcome",
		`{"outcome":null}`:                    "payment.outcome",
		`{"outcome":"late","outcome":"late"}`: "twice",
		`{"delay_ms":-1}`:                     "payment.delay_ms",
		`{"delay_ms":60001}`:                  "payment.delay_ms",
		`{"delay_ms":1.5}`:                    "payment.delay_ms",
		`{"delay_ms":1e3}`:                    "payment.delay_ms",
		`{"delay_ms":"1"}`:                    "payment.delay_ms",
		`{"delay_ms":null}`:                   "payment.delay_ms",
	}
	for text, names := range bad {
		err := NewSandbox(0).Check(json.RawMessage(text))
		if !errors.Is(err, ErrBadOptions) || !strings.Contains(err.Error(), names) {
			t.Errorf("%s: %v; want ErrBadOptions that says %q", text, err, names)
		}
	}
}

func TestDeclineIsRememberedUnderItsKey(t *testing.T) {
	s := NewSandbox(0)
	for range 2 {
		p, err := s.Authorize(t.Context(), charge("k", `{"outcome":"decline"}`))
		if err != nil || p.Status != Declined || p.Reason == "" {
			t.Fatalf("got %+v, %v", p, err)
		}
	}
	if _, err := s.Capture(t.Context(), byID(sandboxID("k"))); !errors.Is(err, ErrWrongState) {
		t.Errorf("capture of what was declined: %v", err)
	}
}

func TestTimeoutNeverAnswersAndMakesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewSandbox(0)
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		start := time.Now()
		if _, err := s.Authorize(ctx, charge("k", `{"outcome":"timeout"}`)); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("authorize: %v", err)
		}
		if d := time.Since(start); d != 10*time.Second {
			t.Errorf("answered after %v", d)
		}
		if _, err := s.Lookup(t.Context(), Charge{Key: "k"}); !errors.Is(err, ErrUnknownPayment) {
			t.Errorf("lookup: %v", err)
		}
	})
}

func TestLateIsMadeBeforeItIsAnswered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewSandbox(0)
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		if _, err := s.Authorize(ctx, charge("k", `{"outcome":"late","delay_ms":15000}`)); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("authorize: %v", err)
		}
		if p, err := s.Lookup(t.Context(), Charge{Key: "k"}); err != nil || p.Status != Authorized {
			t.Errorf("lookup: %+v, %v", p, err)
		}
		start := time.Now()
		p, err := s.Authorize(t.Context(), charge("k", `{"outcome":"late","delay_ms":15000}`))
		if err != nil || p.Status != Authorized || time.Since(start) != 5*time.Second {
			t.Errorf("asked again: %+v, %v after %v; want the response 15 s after the first request", p, err, time.Since(start))
		}
	})
}

func TestDelayBeforeTheAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewSandbox(0)
		start := time.Now()
		if _, err := s.Authorize(t.Context(), charge("k", `{"delay_ms":700}`)); err != nil || time.Since(start) != 700*time.Millisecond {
			t.Errorf("%v after %v", err, time.Since(start))
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		if _, err := s.Authorize(ctx, charge("gone", `{"delay_ms":700}`)); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("left early: %v", err)
		}
		if _, err := s.Lookup(t.Context(), Charge{Key: "gone"}); !errors.Is(err, ErrUnknownPayment) {
			t.Errorf("who leaves before the response of a plain payment has made none: %v", err)
		}
	})
}

// Checkout gives up after 10 s and asks again. A payment with a delay of 12 s must then be there
// after 12 s.
func TestADelayGoesOnWhenTheCallerHasLeft(t *testing.T) {
	for options, want := range map[string]Status{
		`{"delay_ms":12000}`:                     Authorized,
		`{"outcome":"twice","delay_ms":12000}`:   Authorized,
		`{"outcome":"decline","delay_ms":12000}`: Declined,
	} {
		synctest.Test(t, func(t *testing.T) {
			s := NewSandbox(0)
			start := time.Now()
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			if _, err := s.Authorize(ctx, charge("k", options)); !errors.Is(err, context.DeadlineExceeded) {
				t.Fatalf("%s: %v", options, err)
			}
			p, err := s.Authorize(t.Context(), charge("k", options))
			if err != nil || p.Status != want || time.Since(start) != 12*time.Second {
				t.Errorf("%s, asked again: %+v, %v after %v; want it %s 12 s after the first request", options, p, err, time.Since(start), want)
			}
			if len(s.begun) != 0 {
				t.Errorf("%s: %d requests are remembered beside their payments", options, len(s.begun))
			}
		})
	}
}

func TestRequestsRememberedAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewSandbox(3)
		for i := range 5 {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			_, _ = s.Authorize(ctx, charge(fmt.Sprint(i), `{"delay_ms":12000}`))
			cancel()
		}
		if len(s.begun) != 3 {
			t.Errorf("%d requests are remembered; want 3", len(s.begun))
		}
	})
}

func TestOneKeyIsOnePaymentHoweverOften(t *testing.T) {
	s := NewSandbox(0)
	var all sync.WaitGroup
	for range 50 {
		all.Go(func() {
			if p, err := s.Authorize(t.Context(), charge("k", `{"outcome":"twice"}`)); err != nil || p.ID != sandboxID("k") {
				t.Errorf("got %+v, %v", p, err)
			}
		})
	}
	all.Wait()
	if len(s.byID) != 1 || s.open.Len() != 1 {
		t.Errorf("%d payments, %d open; want one", len(s.byID), s.open.Len())
	}
	other := charge("k", ``)
	other.Amount.Amount++
	if _, err := s.Authorize(t.Context(), other); !errors.Is(err, ErrKeyReused) || !errors.Is(err, ErrRejected) {
		t.Errorf("the key for another amount: %v", err)
	}
}

func TestMemoryIsBounded(t *testing.T) {
	s := NewSandbox(3)
	ctx := t.Context()
	for i := range 3 {
		if _, err := s.Authorize(ctx, charge(fmt.Sprint(i), ``)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := s.Authorize(ctx, charge("3", ``)); !errors.Is(err, ErrSandboxFull) {
		t.Fatalf("a fourth open one: %v", err)
	}
	_, _ = s.Void(ctx, byID(sandboxID("2"))) // settled first, so forgotten first
	_, _ = s.Capture(ctx, byID(sandboxID("0")))
	for i := 4; i < 6; i++ {
		if _, err := s.Authorize(ctx, charge(fmt.Sprint(i), ``)); err != nil {
			t.Fatal(err)
		}
		if n := len(s.byID); n != 3 || s.open.Len()+s.settled.Len() != 3 {
			t.Fatalf("%d payments", n)
		}
	}
	if _, err := s.Lookup(ctx, Charge{Key: "1"}); err != nil {
		t.Errorf("an open authorization was forgotten: %v", err)
	}
}

// If another node's sandbox captured an authorization, nobody settles it here.
func TestAnAuthorizationThatNobodySettlesIsForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewSandbox(1)
		if _, err := s.Authorize(t.Context(), charge("0", ``)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(openFor - 1)
		if _, err := s.Authorize(t.Context(), charge("1", ``)); !errors.Is(err, ErrSandboxFull) {
			t.Errorf("within the hour: %v", err)
		}
		if _, err := s.Void(t.Context(), Call{Charge: "2"}); !errors.Is(err, ErrSandboxFull) {
			t.Errorf("a void that cannot be remembered: %v", err)
		}
		time.Sleep(time.Nanosecond)
		if _, err := s.Authorize(t.Context(), charge("1", ``)); err != nil {
			t.Errorf("after it: %v", err)
		}
		if len(s.byID) != 1 || s.open.Len() != 1 {
			t.Errorf("%d payments", len(s.byID))
		}
	})
}

// The id of a payment that another sandbox made, or this one before a restart.
func TestItBelievesItsOwnIDs(t *testing.T) {
	s := NewSandbox(0)
	ctx := t.Context()
	id := sandboxID("k")
	if _, err := s.Lookup(ctx, Charge{Key: "k", PaymentID: id}); !errors.Is(err, ErrUnknownPayment) {
		t.Errorf("lookup: %v", err)
	}
	if p, err := s.Refund(ctx, byID(id)); err != nil || p.Status != Refunded || p.Refunded != ten.Amount {
		t.Errorf("refund: %+v, %v", p, err)
	}
	if p, err := s.Capture(ctx, byID(id)); err != nil || p.Status != Captured || p.Amount != ten || p.ID != id {
		t.Errorf("capture: %+v, %v", p, err)
	}
	// From here on the sandbox knows the payment.
	for range 2 {
		call := Call{Key: "k:refund:0", Charge: "k", PaymentID: id, Amount: Money{400, "EUR"}}
		if p, err := s.Refund(ctx, call); err != nil || p.Status != Captured || p.Refunded != 400 {
			t.Errorf("refund of a part: %+v, %v", p, err)
		}
	}
	if p, err := s.Lookup(ctx, Charge{Key: "k"}); err != nil || p.Refunded != 400 {
		t.Errorf("lookup: %+v, %v", p, err)
	}
	other := sandboxID("other")
	if p, err := s.Void(ctx, byID(other)); err != nil || p.Status != Voided {
		t.Errorf("void: %+v, %v", p, err)
	}
	if p, err := s.Capture(ctx, Call{PaymentID: sandboxID("free")}); err != nil || p.Status != Captured || len(s.byID) != 2 {
		t.Errorf("capture of nothing: %+v, %v", p, err)
	}
	for _, forged := range []string{"", "pay_1", "sandbox_", "sandbox_zz", id + "00"} {
		for name, ask := range map[string]func(context.Context, Call) (Payment, error){"refund": s.Refund, "void": s.Void, "capture": s.Capture} {
			if _, err := ask(ctx, byID(forged)); !errors.Is(err, ErrUnknownPayment) {
				t.Errorf("%s of %q: %v", name, forged, err)
			}
		}
	}
}

func TestPendingBecomesAuthorized(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewSandbox(0)
		ctx := t.Context()
		c := charge("k", `{"outcome":"pending","delay_ms":2000}`)
		p, err := s.Authorize(ctx, c)
		if err != nil || p.Status != Pending || !json.Valid(p.Next) {
			t.Fatalf("authorize: %+v, %v", p, err)
		}
		if _, err := s.Capture(ctx, byID(p.ID)); !errors.Is(err, ErrWrongState) {
			t.Errorf("capture of what is pending: %v", err)
		}
		time.Sleep(2 * time.Second)
		p, err = s.Lookup(ctx, c)
		if err != nil || p.Status != Authorized || p.Next != nil {
			t.Errorf("2 s later: %+v, %v", p, err)
		}
		p, err = s.Capture(ctx, byID(p.ID))
		if err != nil || p.Status != Captured {
			t.Errorf("capture: %+v, %v", p, err)
		}
		given := charge("given up", string(c.Options))
		p, err = s.Authorize(ctx, given)
		if err != nil || p.Status != Pending {
			t.Errorf("authorize: %+v, %v", p, err)
		}
		if _, err = s.Void(ctx, Call{Charge: given.Key}); err != nil {
			t.Error(err)
		}
		time.Sleep(time.Minute)
		p, err = s.Lookup(ctx, given)
		if err != nil || p.Status != Voided || s.open.Len() != 0 {
			t.Errorf("given up while it was pending: %+v, %v", p, err)
		}
	})
}

func TestACaptureThatFailsFailsForGood(t *testing.T) {
	s := NewSandbox(0)
	ctx := t.Context()
	c := charge("k", `{"outcome":"capture_fail"}`)
	p, err := s.Authorize(ctx, c)
	if err != nil || p.Status != Authorized {
		t.Fatalf("authorize: %+v, %v", p, err)
	}
	for range 2 {
		if _, err := s.Capture(ctx, byID(p.ID)); !errors.Is(err, ErrRejected) {
			t.Errorf("capture: %v", err)
		}
	}
	if p, err := s.Lookup(ctx, c); err != nil || p.Status != Voided {
		t.Errorf("lookup: %+v, %v; want it gone", p, err)
	}
}

// A Void during a delayed Authorize wins.
func TestAVoidOvertakesItsCharge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewSandbox(0)
		var p Payment
		var err error
		var asked sync.WaitGroup
		asked.Go(func() { p, err = s.Authorize(t.Context(), charge("k", `{"delay_ms":500}`)) })
		synctest.Wait()
		if v, err := s.Void(t.Context(), Call{Charge: "k", Amount: ten}); err != nil || v.Status != Voided {
			t.Errorf("void: %+v, %v", v, err)
		}
		asked.Wait()
		if err != nil || p.Status != Voided || p.Amount != ten {
			t.Errorf("authorize: %+v, %v; want voided", p, err)
		}
		if p, err := s.Authorize(t.Context(), charge("k", `{"outcome":"timeout"}`)); err != nil || p.Status != Voided {
			t.Errorf("asked again: %+v, %v", p, err)
		}
	})
}

func TestRefundsOfAPaymentAreBounded(t *testing.T) {
	s := NewSandbox(0)
	ctx := t.Context()
	c := charge("k", ``)
	c.Amount.Amount = 2 * maxRefunds
	if _, err := s.Authorize(ctx, c); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Capture(ctx, Call{Charge: "k", Amount: c.Amount}); err != nil {
		t.Fatal(err)
	}
	cent := Money{1, "EUR"}
	for i := range maxRefunds {
		if _, err := s.Refund(ctx, Call{Key: fmt.Sprint(i), Charge: "k", Amount: cent}); err != nil {
			t.Fatal(err)
		}
	}
	if p, err := s.Refund(ctx, Call{Key: "more", Charge: "k", Amount: cent}); !errors.Is(err, ErrRejected) {
		t.Errorf("one more: %+v, %v", p, err)
	}
	if p, err := s.Refund(ctx, Call{Key: "0", Charge: "k", Amount: cent}); err != nil || p.Refunded != maxRefunds {
		t.Errorf("the first once more: %+v, %v", p, err)
	}
}
