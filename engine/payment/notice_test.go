package payment

import (
	"errors"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment/signed"
)

var noon = time.Unix(1_900_000_000, 0)

func secrets(t *testing.T) (a, b signed.Secret) {
	t.Helper()
	a, err := signed.ParseSecret("whsec_" + strings.Repeat("AAEC", 8))
	if err != nil {
		t.Fatal(err)
	}
	b, err = signed.ParseSecret("whsec_" + strings.Repeat("AwQF", 8))
	if err != nil {
		t.Fatal(err)
	}
	return a, b
}

func TestSandboxNotices(t *testing.T) {
	a, b := secrets(t)
	s := NewSandbox(0)
	p := Payment{ID: sandboxID("hold_1.1"), Status: Captured, Amount: ten, Refunded: 400, Reason: "a reason"}
	body := SandboxNotice("hold_1.1", p)
	if _, err := s.ReadNotice(signed.Sign([]signed.Secret{a}, "msg_1", noon, body), body, noon); !errors.Is(err, ErrBadNotice) || !errors.Is(err, signed.ErrNoSecret) {
		t.Errorf("without secrets: %v", err)
	}
	if err := s.TakeNotices(a, b); err != nil {
		t.Fatal(err)
	}
	for _, with := range []signed.Secret{a, b} {
		n, err := s.ReadNotice(signed.Sign([]signed.Secret{with}, "msg_1", noon, body), body, noon.Add(5*time.Minute))
		if want := (Notice{ID: "msg_1", Charge: "hold_1.1", Payment: p}); err != nil || !reflect.DeepEqual(n, want) {
			t.Errorf("got %+v, %v; want %+v", n, err, want)
		}
	}
	id := sandboxID("k")
	badNotices(t, s.ReadNotice, a, map[string]string{
		`[]`:                            "object",
		`{}`:                            "payment_id",
		`{"type":"payment.captured"}`:   "payment_id",
		`{"type":"captured"}`:           "type",
		`{"type":"payment.exploded"}`:   "type",
		`{"type":"payment.captured\n"}`: "type",
		`{"type":"payment.captured","charge":"k","payment_id":"` + sandboxID("other") + `"}`:                              "payment_id",
		`{"type":"payment.captured","charge":"k","payment_id":"` + id + `","x":1}`:                                        "x",
		`{"type":"payment.captured","charge":"k","payment_id":"` + id + `","refunded":-1}`:                                "refunded",
		`{"type":"payment.captured","charge":"k","payment_id":"` + id + `","refunded":null}`:                              "refunded",
		`{"type":"payment.captured","charge":"k","payment_id":"` + id + `","amount":null}`:                                "amount",
		`{"type":"payment.captured","charge":"k","payment_id":"` + id + `","amount":1}`:                                   "amount",
		`{"type":"payment.captured","charge":"k","payment_id":"` + id + `","charge":"k"}`:                                 "twice",
		`{"type":"payment.captured","charge":"k","payment_id":"` + id + `","reason":"` + strings.Repeat("x", 5000) + `"}`: "bytes",
	})
}

func TestExternalNotices(t *testing.T) {
	a, b := secrets(t)
	x, err := NewExternal(a, b)
	if err != nil {
		t.Fatal(err)
	}
	body := []byte(`{"type":"payment.captured","hold_id":"hold_1","reference":"A-17","amount":{"amount":1000,"currency":"EUR"}}`)
	n, err := x.ReadNotice(signed.Sign([]signed.Secret{b}, "msg_1", noon, body), body, noon)
	if want := (Notice{ID: "msg_1", Charge: "hold_1", Payment: Payment{ID: "A-17", Status: Captured, Amount: ten}}); err != nil || !reflect.DeepEqual(n, want) {
		t.Errorf("got %+v, %v; want %+v", n, err, want)
	}
	badNotices(t, x.ReadNotice, a, map[string]string{
		`{}`:                          "type",
		`{"type":"payment.refunded"}`: "type",
		`{"type":"payment.captured","hold_id":"h","reference":"r"}`:                    "amount",
		`{"type":"payment.captured","hold_id":"h","amount":` + `{"amount":1}}`:         "amount",
		`{"type":"payment.captured","hold_id":7}`:                                      "hold_id",
		`{"type":"payment.captured","hold_id":"h","reference":" "}`:                    "reference",
		`{"type":"payment.captured","hold_id":"h","reference":"r","note":"thank you"}`: "note",
	})
}

// badNotices checks that notices with a valid signature but a bad body are refused, also when they
// are too old.
func badNotices(t *testing.T, read func(http.Header, []byte, time.Time) (Notice, error), secret signed.Secret, bad map[string]string) {
	t.Helper()
	for body, names := range bad {
		h := signed.Sign([]signed.Secret{secret}, "msg_1", noon, []byte(body))
		if n, err := read(h, []byte(body), noon); !errors.Is(err, ErrBadNotice) || !strings.Contains(err.Error(), names) {
			t.Errorf("%s: %+v, %v; want ErrBadNotice that says %q", body, n, err, names)
		}
		if _, err := read(h, []byte(body), noon.Add(301*time.Second)); !errors.Is(err, ErrBadNotice) || len(body) < maxNotice && !errors.Is(err, signed.ErrAge) {
			t.Errorf("%s: old: %v", body, err)
		}
	}
}

func TestSecretsAreTwoAtMost(t *testing.T) {
	a, b := secrets(t)
	if _, err := NewExternal(a, b, a); err == nil || !strings.Contains(err.Error(), "3") {
		t.Errorf("three: %v", err)
	}
	if err := NewSandbox(0).TakeNotices(a, signed.Secret{}); err == nil || !strings.Contains(err.Error(), "2") {
		t.Errorf("an empty second: %v", err)
	}
}
