package signed_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment/signed"
)

const (
	one = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"
	two = "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8="
)

var (
	now  = time.Unix(1_900_000_000, 0)
	body = []byte(`{"type":"payment.captured"}`)
)

func secret(t *testing.T, text string) signed.Secret {
	t.Helper()
	s, err := signed.ParseSecret(text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// The example from the tests of the Standard Webhooks libraries.
func TestSignsAsOthersDo(t *testing.T) {
	h := signed.Sign([]signed.Secret{secret(t, one)}, "msg_p5jXN8AQM9LWM0D4loKWxJek", time.Unix(1614265330, 0), []byte(`{"test": 2432232314}`))
	if got := h.Get("webhook-signature"); got != "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=" {
		t.Errorf("signature %q", got)
	}
	if h.Get("webhook-timestamp") != "1614265330" || h.Get("webhook-id") != "msg_p5jXN8AQM9LWM0D4loKWxJek" {
		t.Errorf("headers %v", h)
	}
}

func TestSecretsAreReplaced(t *testing.T) {
	a, b := secret(t, one), secret(t, two)
	for name, c := range map[string]struct {
		signs, reads []signed.Secret
		want         error
	}{
		"the same":               {[]signed.Secret{a}, []signed.Secret{a}, nil},
		"receiver has both":      {[]signed.Secret{b}, []signed.Secret{a, b}, nil},
		"sender has both":        {[]signed.Secret{a, b}, []signed.Secret{b}, nil},
		"another":                {[]signed.Secret{a}, []signed.Secret{b}, signed.ErrSignature},
		"sender has none":        {nil, []signed.Secret{b}, signed.ErrHeader},
		"receiver has none":      {[]signed.Secret{a}, nil, signed.ErrNoSecret},
		"an empty one is none":   {[]signed.Secret{{}}, []signed.Secret{b}, signed.ErrHeader},
		"an empty one fits none": {[]signed.Secret{a}, []signed.Secret{{}}, signed.ErrNoSecret},
	} {
		id, err := signed.Verify(c.reads, signed.Sign(c.signs, "msg_1", now, body), body, now)
		if !errors.Is(err, c.want) || err == nil != (id == "msg_1") {
			t.Errorf("%s: %q, %v; want %v", name, id, err, c.want)
		}
	}
}

func TestWhatIsNotBelieved(t *testing.T) {
	s := []signed.Secret{secret(t, one)}
	for name, c := range map[string]struct {
		change func(h http.Header)
		want   error
		names  string
	}{
		"another id":         {func(h http.Header) { h.Set("webhook-id", "msg_2") }, signed.ErrSignature, ""},
		"no id":              {func(h http.Header) { h.Del("webhook-id") }, signed.ErrHeader, "Webhook-Id"},
		"two ids":            {func(h http.Header) { h.Add("webhook-id", "msg_2") }, signed.ErrHeader, "Webhook-Id"},
		"a stop in the id":   {func(h http.Header) { h.Set("webhook-id", "msg.1") }, signed.ErrHeader, "Webhook-Id"},
		"a long id":          {func(h http.Header) { h.Set("webhook-id", strings.Repeat("m", 257)) }, signed.ErrHeader, "Webhook-Id"},
		"another time":       {func(h http.Header) { h.Set("webhook-timestamp", fmt.Sprint(now.Unix()+1)) }, signed.ErrSignature, ""},
		"no time":            {func(h http.Header) { h.Del("webhook-timestamp") }, signed.ErrHeader, "Webhook-Timestamp"},
		"not a time":         {func(h http.Header) { h.Set("webhook-timestamp", "soon") }, signed.ErrHeader, "Webhook-Timestamp"},
		"end of time":        {func(h http.Header) { h.Set("webhook-timestamp", "-9223372036854775808") }, signed.ErrAge, "Webhook-Timestamp"},
		"no signature":       {func(h http.Header) { h.Del("webhook-signature") }, signed.ErrHeader, "Webhook-Signature"},
		"another scheme":     {func(h http.Header) { h.Set("webhook-signature", "v1a,"+h.Get("webhook-signature")[3:]) }, signed.ErrSignature, ""},
		"not base64":         {func(h http.Header) { h.Set("webhook-signature", "v1,?") }, signed.ErrSignature, ""},
		"an empty signature": {func(h http.Header) { h.Set("webhook-signature", "v1,") }, signed.ErrSignature, ""},
		"behind too many": {func(h http.Header) {
			h.Set("webhook-signature", strings.Repeat("v1,eA== ", 16)+h.Get("webhook-signature"))
		}, signed.ErrSignature, ""},
	} {
		h := signed.Sign(s, "msg_1", now, body)
		c.change(h)
		if id, err := signed.Verify(s, h, body, now); id != "" || !errors.Is(err, c.want) || !strings.Contains(err.Error(), c.names) {
			t.Errorf("%s: %q, %v; want %v that names %q", name, id, err, c.want, c.names)
		}
	}
	h := signed.Sign(s, "msg_1", now, body)
	if _, err := signed.Verify(s, h, append(body[:len(body):len(body)], ' '), now); !errors.Is(err, signed.ErrSignature) {
		t.Errorf("another body: %v", err)
	}
	h.Set("webhook-signature", "v2,abc v1,eA== "+h.Get("webhook-signature"))
	if id, err := signed.Verify(s, h, body, now); err != nil || id != "msg_1" {
		t.Errorf("beside others: %q, %v", id, err)
	}
}

func TestAge(t *testing.T) {
	s := []signed.Secret{secret(t, one)}
	for off, want := range map[time.Duration]error{
		-300 * time.Second: nil, 300 * time.Second: nil, -301 * time.Second: signed.ErrAge, 301 * time.Second: signed.ErrAge,
	} {
		if _, err := signed.Verify(s, signed.Sign(s, "msg_1", now.Add(off), body), body, now); !errors.Is(err, want) {
			t.Errorf("%v: %v; want %v", off, err, want)
		}
	}
}

func TestSecretsAreReadStrictly(t *testing.T) {
	secret(t, strings.TrimRight(two, "=")) // padding is optional
	for text, says := range map[string]string{
		"":                                      "must begin",
		one[6:]:                                 "must begin",
		"whsec_!!!!":                            "base64",
		"whsec_":                                "24 to 64",
		"whsec_c2hvcnQ=":                        "24 to 64",
		"whsec_" + strings.Repeat("MfKQ", 22):   "24 to 64",
		"whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLa+": "base64",
	} {
		_, err := signed.ParseSecret(text)
		if err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%q: %v; want one that says %q", text, err, says)
		} else if len(text) > 10 && strings.Contains(err.Error(), text[6:]) {
			t.Errorf("the error has the secret: %v", err)
		}
	}
}

func TestASecretDoesNotPrintItself(t *testing.T) {
	s := secret(t, one)
	var out bytes.Buffer
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x", "%d", "%p"} {
		fmt.Fprintf(&out, verb+"\n", s)
		fmt.Fprintf(&out, verb+"\n", []signed.Secret{s})
		fmt.Fprintf(&out, verb+"\n", struct{ S signed.Secret }{s})
	}
	slog.New(slog.NewTextHandler(&out, nil)).Info("x", "secret", s)
	slog.New(slog.NewJSONHandler(&out, nil)).Info("x", "secrets", []signed.Secret{s})
	if text, err := json.Marshal(map[string]any{"s": s}); err != nil || !strings.Contains(string(text), "redacted") {
		t.Errorf("%s, %v", text, err)
	}
	fmt.Fprintln(&out, s, s.String())
	for _, piece := range []string{"MfKQ9r8G", "31f290f6", "49 242 144", "31 f2 90"} {
		if strings.Contains(strings.ToLower(out.String()), strings.ToLower(piece)) {
			t.Errorf("printed %q:\n%s", piece, out.String())
		}
	}
}
