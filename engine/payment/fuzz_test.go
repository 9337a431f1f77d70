package payment

import (
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine/payment/internal/fields"
	"github.com/usherhq/usher/engine/payment/signed"
)

// FuzzForeign: input from buyers and shops is either refused with the right error, or is within its
// bounds and keeps its meaning when it is encoded again. The first byte selects the parser.
func FuzzForeign(f *testing.F) {
	for _, s := range []string{
		`0{"method":"sandbox","outcome":"late","delay_ms":60000}`, `0{"outcome":"twice"}`, `0{"delay_ms":-1}`, `0null`,
		`1{"method":"external","reference":"order 17","amount":{"currency":"EUR","amount":1000}}`, `1{"reference":"a","amount":{"amount":1}}`,
		`2{"type":"payment.captured","hold_id":"hold_1","reference":"A-17","amount":{"amount":1000,"currency":"EUR"}}`,
		`3` + string(SandboxNotice("hold_1.1", Payment{ID: sandboxID("hold_1.1"), Status: Captured, Amount: ten, Refunded: 400, Reason: "a reason"})),
		`3{"type":"payment.voided","charge":"k","payment_id":"` + sandboxID("k") + `","refunded":null}`,
	} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if len(data) == 0 {
			return
		}
		raw := data[1:]
		switch data[0] % 4 {
		case 0:
			foreignOptions(t, raw)
		case 1:
			foreignConfirmation(t, raw)
		case 2:
			foreignNotice(t, raw, externalReader(t), externalNotice)
		case 3:
			foreignNotice(t, raw, sandboxReader(t), func(n Notice) []byte { return SandboxNotice(n.Charge, n.Payment) })
		}
	})
}

func foreignOptions(t *testing.T, raw []byte) {
	o, err := ParseOptions(raw)
	if err != nil {
		if !errors.Is(err, ErrBadOptions) || o != (Options{}) {
			t.Fatalf("%q: %+v, %v", raw, o, err)
		}
		return
	}
	all := []Outcome{OutcomeSuccess, OutcomeDecline, OutcomeTimeout, OutcomeLate, OutcomeTwice, OutcomePending, OutcomeCaptureFail}
	if !slices.Contains(all, o.Outcome) || o.Delay < 0 || o.Delay > maxDelay {
		t.Fatalf("%q is %+v", raw, o)
	}
	members := map[string]any{"delay_ms": o.Delay.Milliseconds()}
	if o.Outcome != OutcomeSuccess {
		members["outcome"] = o.Outcome
	}
	if again, err := ParseOptions(encoded(t, members)); err != nil || again != o {
		t.Fatalf("%q is %+v, written anew %+v, %v", raw, o, again, err)
	}
}

func foreignConfirmation(t *testing.T, raw []byte) {
	c, err := new(External).parseConfirmation(raw)
	if err != nil {
		if !errors.Is(err, ErrBadOptions) {
			t.Fatalf("%q: %v", raw, err)
		}
		return
	}
	members := map[string]any{"reference": c.reference}
	if c.amount != nil {
		members["amount"] = *c.amount
		inBounds(t, raw, *c.amount)
	}
	again, err := new(External).parseConfirmation(encoded(t, members))
	if err != nil || !fields.Printable(c.reference, maxReference) || !reflect.DeepEqual(again, c) {
		t.Fatalf("%q is %+v, written anew %+v, %v", raw, c, again, err)
	}
}

// foreignNotice tests the body of a notice with a valid signature.
func foreignNotice(t *testing.T, raw []byte, read func(body []byte) (Notice, error), write func(Notice) []byte) {
	n, err := read(raw)
	if err != nil {
		if !errors.Is(err, ErrBadNotice) || !reflect.DeepEqual(n, Notice{}) {
			t.Fatalf("%q: %+v, %v", raw, n, err)
		}
		return
	}
	p := n.Payment
	if !fields.Printable(n.Charge, maxCharge) || !fields.Printable(p.ID, maxReference) || p.Refunded < 0 || n.ID != "msg_1" {
		t.Fatalf("%q is %+v", raw, n)
	}
	if p.Amount != (Money{}) {
		inBounds(t, raw, p.Amount)
	}
	body := write(n)
	if len(body) > maxNotice {
		return // JSON escapes can make the new body longer than the limit
	}
	if again, err := read(body); err != nil || !reflect.DeepEqual(again, n) {
		t.Fatalf("%q is %+v, written anew %+v, %v", raw, n, again, err)
	}
}

func inBounds(t *testing.T, raw []byte, m Money) {
	for _, c := range m.Currency {
		if c < 'A' || c > 'Z' {
			t.Fatalf("%q is in %q", raw, m.Currency)
		}
	}
	if m.Amount < 0 || len(m.Currency) != 3 {
		t.Fatalf("%q is of %+v", raw, m)
	}
}

func encoded(t *testing.T, v any) []byte {
	raw, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

func externalNotice(n Notice) []byte {
	body, err := json.Marshal(map[string]any{
		"type": noticeType + string(n.Payment.Status), "hold_id": n.Charge, "reference": n.Payment.ID, "amount": n.Payment.Amount,
	})
	if err != nil {
		panic(err) // unreachable: only strings and numbers
	}
	return body
}

func externalReader(t *testing.T) func([]byte) (Notice, error) {
	a, _ := secrets(t)
	x, err := NewExternal(a)
	if err != nil {
		t.Fatal(err)
	}
	return signedWith(a, x)
}

func sandboxReader(t *testing.T) func([]byte) (Notice, error) {
	a, _ := secrets(t)
	s := NewSandbox(0)
	if err := s.TakeNotices(a); err != nil {
		t.Fatal(err)
	}
	return signedWith(a, s)
}

func signedWith(s signed.Secret, p Notifier) func([]byte) (Notice, error) {
	return func(body []byte) (Notice, error) {
		return p.ReadNotice(signed.Sign([]signed.Secret{s}, "msg_1", noon, body), body, noon)
	}
}
