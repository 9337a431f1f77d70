package stripe_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/fakestripe"
)

// inbox receives notices by HTTP and reads them.
type inbox struct {
	server *httptest.Server
	mu     sync.Mutex
	read   func(h http.Header, body []byte) (payment.Notice, error)
	all    []payment.Notice
	bad    []error
}

func newInbox(t *testing.T) *inbox {
	in := &inbox{}
	in.server = httptest.NewServer(in)
	t.Cleanup(in.server.Close)
	return in
}

func (in *inbox) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	in.mu.Lock()
	defer in.mu.Unlock()
	n, bad := in.read(r.Header, body)
	if err = errors.Join(err, bad); err != nil {
		in.bad = append(in.bad, err)
		return
	}
	in.all = append(in.all, n)
}

// of returns the notices about a charge by their ids, and how many arrived.
func (in *inbox) of(key string) (out map[string]payment.Notice, times int) {
	in.mu.Lock()
	defer in.mu.Unlock()
	out = map[string]payment.Notice{}
	for _, n := range in.all {
		if n.Charge == key {
			out[n.ID] = n
			times++
		}
	}
	return out, times
}

// TestNotices sends each event twice, the second time with a delay, so that events arrive out of
// order.
func TestNotices(t *testing.T) {
	in := newInbox(t)
	p, fake := start(t, fakestripe.Config{Webhook: fakestripe.Webhook{
		URL: in.server.URL, Secret: secretNew,
		Sendings: func(fakestripe.Event) []time.Duration { return []time.Duration{5 * time.Millisecond, 0} },
	}})
	in.mu.Lock()
	in.read = func(h http.Header, body []byte) (payment.Notice, error) { return p.ReadNotice(h, body, time.Now()) }
	in.mu.Unlock()
	ctx := t.Context()
	sold := charge("hold_1", "pm_card_visa")
	now, err := p.Authorize(ctx, sold)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.Capture(ctx, call(sold, now.ID, "capture")); err != nil {
		t.Fatal(err)
	}
	partial := call(sold, now.ID, "refund:0")
	partial.Amount.Amount = 500
	if _, err := p.Refund(ctx, partial); err != nil {
		t.Fatal(err)
	}
	partial.Key = "hold_1:refund:500"
	partial.Amount.Amount = 4000
	if _, err := p.Refund(ctx, partial); err != nil {
		t.Fatal(err)
	}
	pending := charge("hold_2", "pm_card_authenticationRequired")
	if _, err := p.Authorize(ctx, pending); err != nil {
		t.Fatal(err)
	}
	if _, err := p.Void(ctx, call(pending, "", "void")); err != nil {
		t.Fatal(err)
	}
	if _, err := p.Authorize(ctx, charge("hold_3", "pm_card_chargeDeclined")); err != nil {
		t.Fatal(err)
	}
	fake.Drain()
	in.mu.Lock()
	if n := fake.LostEvents(); n != 0 || len(in.bad) != 0 {
		t.Errorf("%d lost, errors %v", n, in.bad)
	}
	in.mu.Unlock()
	for key, want := range map[string]map[payment.Status]int64{ // amount refunded, by status
		"hold_1": {payment.Authorized: 0, payment.Captured: 500, payment.Refunded: 4500},
		"hold_2": {payment.Pending: 0, payment.Voided: 0},
		"hold_3": {payment.Declined: 0},
	} {
		told, times := in.of(key)
		if times != 2*len(told) {
			t.Errorf("%s: %d notices of %d events; want each twice", key, times, len(told))
		}
		got := map[payment.Status]int64{}
		for _, n := range told {
			got[n.Payment.Status] = max(got[n.Payment.Status], n.Payment.Refunded)
			if n.Payment.Amount != price || !strings.HasPrefix(n.Payment.ID, "pi_") || (n.Payment.Reason != "") != (n.Payment.Status == payment.Declined) {
				t.Errorf("%s: %+v", key, n)
			}
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s: told of %v; want %v", key, got, want)
		}
	}
}

func event(kind, object string) []byte {
	return []byte(`{"id":"evt_1","object":"event","api_version":"2020-01-01","type":"` + kind + `","data":{"object":` + object + `}}`)
}

const capturable = `{"id":"pi_1","object":"payment_intent","status":"requires_capture","amount":4500,"currency":"eur","metadata":{"usher_charge":"hold_1"}}`

func signature(secret string, at time.Time, body []byte) http.Header {
	return http.Header{"Stripe-Signature": {fakestripe.Signature(secret, at, body)}}
}

func TestWhichNoticesAreBelieved(t *testing.T) {
	p, _ := start(t, fakestripe.Config{})
	at := time.Unix(1_900_000_000, 0)
	body := event("payment_intent.amount_capturable_updated", capturable)
	for _, secret := range []string{secretOld, secretNew} {
		for _, off := range []time.Duration{-300 * time.Second, 0, 300 * time.Second} {
			n, err := p.ReadNotice(signature(secret, at.Add(off), body), body, at)
			want := payment.Notice{ID: "evt_1", Charge: "hold_1", Payment: payment.Payment{ID: "pi_1", Status: payment.Authorized, Amount: price, Charge: "hold_1"}}
			if err != nil || !reflect.DeepEqual(n, want) {
				t.Errorf("%v: %+v, %v", off, n, err)
			}
		}
	}
	good := fakestripe.Signature(secretNew, at, body)
	for name, header := range map[string][]string{
		"too old":        {fakestripe.Signature(secretNew, at.Add(-301*time.Second), body)},
		"too new":        {fakestripe.Signature(secretNew, at.Add(301*time.Second), body)},
		"another secret": {fakestripe.Signature("whsec_somebody_elses", at, body)},
		"another body":   {fakestripe.Signature(secretNew, at, append(body[:len(body):len(body)], ' '))},
		"none":           nil,
		"empty":          {""},
		"two headers":    {good, good},
		"two times":      {fmt.Sprintf("t=%d,%s", at.Unix()-1, good)},
		"no time":        {good[strings.Index(good, ",")+1:]},
		"no number":      {"t=now" + good[strings.Index(good, ","):]},
		"another time":   {fmt.Sprintf("t=%d", at.Unix()+1) + good[strings.Index(good, ","):]},
		"another scheme": {strings.Replace(good, "v1=", "v0=", 1)},
	} {
		if n, err := p.ReadNotice(http.Header{"Stripe-Signature": header}, body, at); !errors.Is(err, payment.ErrBadNotice) || strings.Contains(err.Error(), "_secret") {
			t.Errorf("%s: %+v, %v", name, n, err)
		}
	}
}

func TestNoticesOfOthers(t *testing.T) {
	p, _ := start(t, fakestripe.Config{})
	at := time.Now()
	for _, body := range [][]byte{
		event("invoice.paid", `{"id":"in_1"}`),
		event("payment_intent.created", capturable),
		event("payment_intent.succeeded", `{"id":"pi_1","object":"payment_intent","status":"succeeded","amount":1,"currency":"eur","metadata":{}}`),
		event("charge.refunded", `{"id":"ch_1","object":"charge","payment_intent":"pi_1","amount":1,"metadata":{"order":"1"}}`),
		event("payment_intent.payment_failed", `{"id":"pi_1","object":"payment_intent","status":"requires_payment_method","metadata":{"usher_charge":"hold_1"}}`),
	} {
		if n, err := p.ReadNotice(signature(secretOld, at, body), body, at); err != nil || n.ID != "evt_1" || n.Charge != "" {
			t.Errorf("%s: %+v, %v", body, n, err)
		}
	}
	for _, body := range [][]byte{
		[]byte(`{`), []byte(`[]`), []byte(`{}`), []byte(`{"id":"evt_1"}`),
		event("payment_intent.succeeded", `{}`), event("payment_intent.succeeded", `null`), event("charge.refunded", `{"payment_intent":"pi_1"}`),
		event("payment_intent.succeeded", `{"id":"pi_1","status":"gone","metadata":{"usher_charge":"hold_1"}}`),
	} {
		if n, err := p.ReadNotice(signature(secretOld, at, body), body, at); !errors.Is(err, payment.ErrBadNotice) {
			t.Errorf("%s: %+v, %v", body, n, err)
		}
	}
}
