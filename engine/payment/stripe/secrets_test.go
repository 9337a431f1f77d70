package stripe_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/internal/fakestripe"
)

// A payment that was begun with one key goes on with the next one.
func TestUseAPIKey(t *testing.T) {
	fake := fakestripe.New(fakestripe.Config{})
	var key atomic.Pointer[string] // the key of the last request
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, bearer, _ := strings.Cut(r.Header.Get("Authorization"), " ")
		key.Store(&bearer)
		fake.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	t.Cleanup(fake.Close)
	p, err := stripe.New(stripe.Config{APIKey: apiKey, BaseURL: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	c := charge("hold_1", "pm_card_visa")
	now, err := p.Authorize(t.Context(), c)
	if err != nil || *key.Load() != apiKey {
		t.Fatalf("%+v, %v, with the key %s", now, err, *key.Load())
	}
	for _, wrong := range []string{"", "pk_test_1", "sk_live_1", "whsec_1"} {
		if err := p.UseAPIKey(wrong); err == nil || wrong != "" && strings.Contains(err.Error(), wrong) {
			t.Errorf("the key %q: %v", wrong, err)
		}
	}
	const next = "sk_test_the_next_one"
	if err := p.UseAPIKey(next); err != nil {
		t.Fatal(err)
	}
	now, err = p.Capture(t.Context(), call(c, now.ID, "capture"))
	if err != nil || now.Status != payment.Captured || *key.Load() != next {
		t.Errorf("%+v, %v, with the key %s", now, err, *key.Load())
	}
}

func TestTakeNotices(t *testing.T) {
	p, _ := start(t, fakestripe.Config{})
	at := time.Unix(1_900_000_000, 0)
	body := []byte(`{"id":"evt_1","type":"x","data":{"object":{}}}`)
	takes := func(secret string) bool {
		_, err := p.ReadNotice(signature(secret, at, body), body, at)
		return err == nil
	}
	const next = "whsec_another_new_one"
	if !takes(secretOld) || takes(next) {
		t.Fatal("before the change")
	}
	if err := p.TakeNotices(secretNew, next); err != nil || takes(secretOld) || !takes(secretNew) || !takes(next) {
		t.Errorf("after it: %v", err)
	}
	for _, wrong := range [][]string{{"whsec_"}, {apiKey}, {next, next, next}} {
		if err := p.TakeNotices(wrong...); err == nil || strings.Contains(err.Error(), "secret_") || !takes(next) {
			t.Errorf("%d wrong ones: %v", len(wrong), err)
		}
	}
}

// A proxy or a broken server may repeat what it was sent, or redirect to a URL with a password.
func TestErrorsHaveNoSecrets(t *testing.T) {
	const password = "pa55word"
	for name, answer := range map[string]func(w http.ResponseWriter, r *http.Request){
		"repeats the key": func(w http.ResponseWriter, r *http.Request) {
			w.WriteHeader(http.StatusUnauthorized)
			_, _ = fmt.Fprintf(w, `{"error":{"type":"invalid_request_error","message":"Invalid API Key provided: %s"}}`, r.Header.Get("Authorization"))
		},
		"is no JSON": func(w http.ResponseWriter, r *http.Request) {
			_, _ = fmt.Fprintf(w, "<p>%s", r.Header.Get("Authorization"))
		},
		"declines": func(w http.ResponseWriter, r *http.Request) {
			w.WriteHeader(http.StatusPaymentRequired)
			_, _ = fmt.Fprintf(w, `{"error":{"type":"card_error","message":"%s"}}`, r.Header.Get("Authorization"))
		},
		"redirects": func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, "http://"+password+"@127.0.0.1:1/", http.StatusTemporaryRedirect)
		},
		"is cut off": func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(answer))
			t.Cleanup(server.Close)
			p, err := stripe.New(stripe.Config{APIKey: apiKey, BaseURL: strings.Replace(server.URL, "://", "://"+password+":"+password+"@", 1)})
			if err != nil {
				t.Fatal(err)
			}
			now, err := p.Authorize(t.Context(), charge("hold_1", "pm_card_visa"))
			if err == nil {
				t.Fatalf("%+v without an error", now)
			}
			for _, secret := range []string{"very_secret", password} {
				if text := err.Error() + now.Reason; strings.Contains(text, secret) {
					t.Errorf("it has %q: %s", secret, text)
				}
			}
		})
	}
}
