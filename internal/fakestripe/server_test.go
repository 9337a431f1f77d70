package fakestripe_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/usherhq/usher/internal/fakestripe"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// ask makes one request without a network.
func ask(t testing.TB, s *fakestripe.Server, method, path, key, form string) (status int, answer map[string]any, again bool) {
	t.Helper()
	r := httptest.NewRequest(method, path, strings.NewReader(form))
	r.Header.Set("Authorization", "Bearer sk_test_1")
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if key != "" {
		r.Header.Set("Idempotency-Key", key)
	}
	w := httptest.NewRecorder()
	s.ServeHTTP(w, r)
	if err := json.Unmarshal(w.Body.Bytes(), &answer); err != nil {
		t.Fatalf("%s: %v", w.Body, err)
	}
	return w.Code, answer, w.Header().Get("Idempotent-Replayed") == "true"
}

func create(charge string) string {
	return url.Values{"amount": {"4500"}, "currency": {"eur"}, "capture_method": {"manual"}, "metadata[usher_charge]": {charge}}.Encode()
}

func errorOf(answer map[string]any) (kind, code string) {
	e, _ := answer["error"].(map[string]any)
	kind, _ = e["type"].(string)
	code, _ = e["code"].(string)
	return kind, code
}

func TestKeysAnswerTheSameAgain(t *testing.T) {
	s := fakestripe.New(fakestripe.Config{})
	defer s.Close()
	_, first, again := ask(t, s, "POST", "/v1/payment_intents", "k", create("hold_1"))
	_, second, replayed := ask(t, s, "POST", "/v1/payment_intents", "k", create("hold_1"))
	if again || !replayed || first["id"] != second["id"] {
		t.Errorf("%v, %v; %v, %v", first, again, second, replayed)
	}
	status, answer, _ := ask(t, s, "POST", "/v1/payment_intents", "k", create("hold_2"))
	if kind, _ := errorOf(answer); status != 400 || kind != "idempotency_error" {
		t.Errorf("other parameters: %d %v", status, answer)
	}
	// A decline is stored under the key too.
	confirm := "/v1/payment_intents/" + first["id"].(string) + "/confirm"
	for n := range 2 {
		status, answer, again := ask(t, s, "POST", confirm, "k:confirm", "payment_method=pm_card_chargeDeclinedInsufficientFunds")
		kind, code := errorOf(answer)
		if status != 402 || kind != "card_error" || code != "card_declined" || again != (n == 1) {
			t.Errorf("decline %d: %d %v, %v", n, status, answer, again)
		}
	}
	// An invalid request is not stored.
	for range 2 {
		if status, _, again := ask(t, s, "POST", "/v1/payment_intents", "bad", "amount=-1"); status != 400 || again {
			t.Errorf("bad parameters: %d, %v", status, again)
		}
	}
	if status, answer, _ := ask(t, s, "POST", "/v1/payment_intents", "bad", create("hold_3")); status != 200 {
		t.Errorf("after bad parameters: %d %v", status, answer)
	}
	if n := len(s.Payments()); n != 2 {
		t.Errorf("%d payments; want 2", n)
	}
}

func TestAPIVersions(t *testing.T) {
	const clover, endive = "2026-02-25.clover", "2026-12-16.endive"
	s := fakestripe.New(fakestripe.Config{})
	defer s.Close()
	for _, c := range []struct {
		version, key, extra string
		want                string // in the response
	}{
		{clover, "a", "&payment_method_types[0]=card", `"object":"payment_intent"`},
		{endive, "b", "&payment_method_types[0]=card", "payment_method_types_no_longer_supported"},
		{clover, "c", "&allowed_payment_method_types[0]=card", "parameter_unknown"},
		{endive, "d", "&allowed_payment_method_types[0]=card", `"object":"payment_intent"`},
		{clover, "e", "", `"object":"payment_intent"`},
		{endive, "e", "", "idempotency_error"},
	} {
		r := httptest.NewRequest(http.MethodPost, "/v1/payment_intents", strings.NewReader(create("hold_1")+c.extra))
		r.Header = http.Header{
			"Authorization": {"Bearer sk_test_1"}, "Content-Type": {"application/x-www-form-urlencoded"},
			"Idempotency-Key": {c.key}, "Stripe-Version": {c.version},
		}
		w := httptest.NewRecorder()
		s.ServeHTTP(w, r)
		if !strings.Contains(w.Body.String(), c.want) {
			t.Errorf("%+v: %s", c, w.Body)
		}
	}
}

func TestUnknownRequests(t *testing.T) {
	s := fakestripe.New(fakestripe.Config{})
	defer s.Close()
	for _, path := range []string{"/v1/payment_intents/pi_1", "/v1/payment_intents/pi_1/x", "/v1/customers", "/", "/v1/refunds?payment_intent=pi_1"} {
		if status, answer, _ := ask(t, s, "GET", path, "", ""); status != 404 {
			t.Errorf("%s: %d %v", path, status, answer)
		}
	}
	w := httptest.NewRecorder()
	s.ServeHTTP(w, httptest.NewRequest("GET", "/v1/payment_intents/pi_1", nil))
	if w.Code != 401 {
		t.Errorf("without a key: %d", w.Code)
	}
	if err := s.Authenticate("pi_1", true); err == nil {
		t.Error("a buyer of nothing was authenticated")
	}
}

func TestManyPaymentsAddUp(t *testing.T) {
	var seen atomic.Int64
	s := fakestripe.New(fakestripe.Config{After: func(c fakestripe.Call) fakestripe.Fault {
		if c.Charge == "" || c.Intent == "" {
			t.Errorf("a call of nothing: %+v", c)
		}
		seen.Add(1)
		return fakestripe.Fault{}
	}})
	defer s.Close()
	const n = 2000
	var all sync.WaitGroup
	for worker := range 4 {
		all.Go(func() {
			for i := worker; i < n; i += 4 {
				key := fmt.Sprint("hold_", i)
				_, made, _ := ask(t, s, "POST", "/v1/payment_intents", key, create(key))
				path := "/v1/payment_intents/" + made["id"].(string)
				ask(t, s, "POST", path+"/confirm", key+":confirm", "payment_method=pm_card_visa")
				for range 2 { // under two keys: the money is taken once
					ask(t, s, "POST", path+"/capture", "", "")
				}
				if i%2 == 0 {
					ask(t, s, "POST", "/v1/refunds", key+":refund", "amount=500&payment_intent="+made["id"].(string))
				}
			}
		})
	}
	all.Wait()
	got := s.Totals()
	want := fakestripe.Totals{Captured: fakestripe.Sum{Count: n, Cents: n * 4500}, Refunded: fakestripe.Sum{Count: n / 2, Cents: n / 2 * 500}}
	if got != want || seen.Load() != 4*n+n/2 {
		t.Errorf("got %+v, %d calls; want %+v", got, seen.Load(), want)
	}
}

// TestEvents uses a receiver that refuses each event once, and then one that refuses all.
func TestEvents(t *testing.T) {
	var mu sync.Mutex
	got := map[string]int{}
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var e struct{ ID, Type string }
		if err := json.NewDecoder(r.Body).Decode(&e); err != nil || r.Header.Get("Stripe-Signature") == "" {
			t.Errorf("%+v, %v", e, err)
		}
		mu.Lock()
		defer mu.Unlock()
		got[e.ID]++
		if got[e.ID] == 1 {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	defer receiver.Close()
	s := fakestripe.New(fakestripe.Config{Webhook: fakestripe.Webhook{
		URL: receiver.URL, Secret: "whsec_1",
		Sendings: func(e fakestripe.Event) []time.Duration {
			if e.Type == "payment_intent.canceled" {
				return nil
			}
			return []time.Duration{0, 10 * time.Millisecond, time.Millisecond}
		},
	}})
	defer s.Close()
	for i := range 20 {
		key := fmt.Sprint("hold_", i)
		_, made, _ := ask(t, s, "POST", "/v1/payment_intents", key, create(key))
		path := "/v1/payment_intents/" + made["id"].(string)
		ask(t, s, "POST", path+"/confirm", "", "payment_method=pm_card_visa")
		ask(t, s, "POST", path+"/cancel", "", "")
	}
	s.Drain()
	mu.Lock()
	defer mu.Unlock()
	if len(got) != 20 || s.LostEvents() != 0 {
		t.Errorf("%d events, %d lost; want 20", len(got), s.LostEvents())
	}
	for id, n := range got {
		if n != 4 { // three times, and once more for the refusal
			t.Errorf("%s came %d times", id, n)
		}
	}
}

func TestCloseGivesUpOnEvents(t *testing.T) {
	s := fakestripe.New(fakestripe.Config{Webhook: fakestripe.Webhook{
		URL: "http://127.0.0.1:1", Sendings: func(fakestripe.Event) []time.Duration { return []time.Duration{0, time.Hour} },
	}})
	_, made, _ := ask(t, s, "POST", "/v1/payment_intents", "k", create("k"))
	ask(t, s, "POST", "/v1/payment_intents/"+made["id"].(string)+"/cancel", "", "")
	s.Close()
	s.Close()
	s.Drain() // returns at once, because nothing waits any more
}
