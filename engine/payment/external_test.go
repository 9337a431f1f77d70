package payment

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"
)

func external(t *testing.T) *External {
	t.Helper()
	x, err := NewExternal()
	if err != nil {
		t.Fatal(err)
	}
	return x
}

func TestExternalOptionsAreReadStrictly(t *testing.T) {
	x := external(t)
	for _, good := range []string{
		`{"reference":"A-17"}`,
		`{"method":"external","reference":"order 17","amount":{"currency":"EUR","amount":1000}}`,
		`{"reference":"` + strings.Repeat("r", 64) + `"}`,
	} {
		if err := x.Check(json.RawMessage(good)); err != nil {
			t.Errorf("%s: %v", good, err)
		}
	}
	for text, names := range map[string]string{
		``:                              "payment.reference",
		`[]`:                            "object",
		`{}`:                            "payment.reference",
		`{"method":"external"}`:         "payment.reference",
		`{"method":"sandbox"}`:          "payment.method",
		`{"reference":""}`:              "payment.reference",
		`{"reference":" a"}`:            "payment.reference",
		`{"reference":"a\n"}`:           "payment.reference",
		`{"reference":"ä"}`:             "payment.reference",
		`{"reference":17}`:              "payment.reference",
		`{"reference":null}`:            "payment.reference",
		`{"reference":"a","b":1}`:       "payment.b",
		`{"reference":"a","amount":10}`: "payment.amount",
		`{"reference":"a","amount":{}}`: "payment.amount",
		`{"reference":"a","amount":{"amount":1}}`:                              "payment.amount",
		`{"reference":"a","amount":{"amount":-1,"currency":"EUR"}}`:            "payment.amount",
		`{"reference":"a","amount":{"amount":1.5,"currency":"EUR"}}`:           "payment.amount",
		`{"reference":"a","amount":{"amount":null,"currency":"EUR"}}`:          "payment.amount",
		`{"reference":"a","amount":{"amount":1,"currency":"eur"}}`:             "payment.amount",
		`{"reference":"a","amount":{"amount":1,"currency":"EUR","x":1}}`:       "payment.amount",
		`{"reference":"a","amount":{"amount":1,"amount":2,"currency":"EUR"}}`:  "payment.amount",
		`{"reference":"` + strings.Repeat("r", 65) + `"}`:                      "payment.reference",
		`{"reference":"a","amount":{"amount":1,"currency":"EUR"},"amount":1}`:  "amount",
		`{"reference":"a","amount":{"amount":1,"currency":"EUR"},"method":{}}`: "payment.method",
	} {
		err := x.Check(json.RawMessage(text))
		if !errors.Is(err, ErrBadOptions) || !strings.Contains(err.Error(), names) {
			t.Errorf("%s: %v; want ErrBadOptions that says %q", text, err, names)
		}
	}
}

func TestExternalSaysTheSameAfterARestart(t *testing.T) {
	c := charge("hold_1", `{"method":"external","reference":"A-17","amount":{"amount":1000,"currency":"EUR"}}`)
	want := Payment{ID: "A-17", Status: Captured, Amount: ten}
	for range 2 {
		x := external(t)
		if p, err := x.Authorize(t.Context(), c); err != nil || p.ID != want.ID || p.Status != want.Status || p.Amount != want.Amount {
			t.Errorf("authorize: %+v, %v", p, err)
		}
		for _, c := range []Charge{c, {Key: c.Key, Amount: ten, PaymentID: "A-17"}} {
			if p, err := x.Lookup(t.Context(), c); err != nil || p.ID != want.ID || p.Status != want.Status || p.Amount != want.Amount {
				t.Errorf("lookup: %+v, %v", p, err)
			}
		}
		for range 2 {
			if p, err := x.Capture(t.Context(), byID("A-17")); err != nil || p.Status != Captured || p.Amount != ten {
				t.Errorf("capture: %+v, %v", p, err)
			}
			if p, err := x.Refund(t.Context(), byID("A-17")); err != nil || p.Status != Refunded || p.Refunded != ten.Amount {
				t.Errorf("refund: %+v, %v", p, err)
			}
		}
		if _, err := x.Void(t.Context(), byID("A-17")); !errors.Is(err, ErrWrongState) {
			t.Errorf("void of what was confirmed: %v", err)
		}
	}
}

func TestExternalKnowsNothingElse(t *testing.T) {
	x := external(t)
	ctx := t.Context()
	if _, err := x.Lookup(ctx, Charge{Key: "hold_1", Amount: ten}); !errors.Is(err, ErrUnknownPayment) {
		t.Errorf("lookup by key: %v", err)
	}
	if p, err := x.Void(ctx, Call{Charge: "hold_1", Amount: ten}); err != nil || p.Status != Voided {
		t.Errorf("void of what nobody confirmed: %+v, %v", p, err)
	}
	if _, err := x.Capture(ctx, byID("")); !errors.Is(err, ErrUnknownPayment) {
		t.Errorf("capture without an id: %v", err)
	}
	if _, err := x.Refund(ctx, Call{PaymentID: "A-17", Amount: Money{-1, "EUR"}}); !errors.Is(err, ErrRejected) {
		t.Errorf("refund of less than nothing: %v", err)
	}
	gone, cancel := context.WithCancel(ctx)
	cancel()
	if _, err := x.Lookup(gone, charge("k", `{"reference":"a"}`)); !errors.Is(err, context.Canceled) || errors.Is(err, ErrUnknownPayment) {
		t.Errorf("whose time is up: %v", err)
	}
}

func TestExternalComparesAmounts(t *testing.T) {
	x := external(t)
	for text, ok := range map[string]bool{
		`{"reference":"a","amount":{"amount":1000,"currency":"EUR"}}`: true,
		`{"reference":"a","amount":{"amount":1000,"currency":"USD"}}`: false,
		`{"reference":"a","amount":{"amount":999,"currency":"EUR"}}`:  false,
		`{"reference":"a","amount":{"amount":0,"currency":"EUR"}}`:    false,
	} {
		_, err := x.Authorize(t.Context(), charge("k", text))
		if errors.Is(err, ErrRejected) == ok {
			t.Errorf("%s: %v", text, err)
		}
		if _, err := x.Lookup(t.Context(), charge("k", text)); errors.Is(err, ErrUnknownPayment) == ok {
			t.Errorf("%s: lookup: %v", text, err)
		}
	}
	free := Charge{Key: "k", Options: json.RawMessage(`{"reference":"a","amount":{"amount":0,"currency":"EUR"}}`)}
	if p, err := x.Authorize(t.Context(), free); err != nil || p.Status != Captured {
		t.Errorf("nothing to pay: %+v, %v", p, err)
	}
}
