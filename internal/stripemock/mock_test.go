package stripemock

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	earlier "github.com/stripe/stripe-mock-before-endive/embedded"
	"github.com/stripe/stripe-mock/embedded"
	"github.com/stripe/stripe-mock/server"
	"github.com/stripe/stripe-mock/spec"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/stripe"
)

// mock is stripe-mock on loopback. All of its intents have the same status. It records the requests
// and its own refusals.
type mock struct {
	url    string
	latest *server.StubServer
	before *server.StubServer // for API versions before endive
	mu     sync.Mutex
	asked  []string // "POST /v1/payment_intents/{id}/confirm"
	failed []string // requests with another answer than 200
	spoil  string   // this request gets a stored failure
}

// API versions begin with their dates, so they compare as strings.
const (
	clover = "2026-02-25.clover"
	endive = "2026-09-30.endive" // the first without the parameter payment_method_types
)

// Loading a description takes seconds, so it runs once.
var (
	latestSpec  = sync.OnceValues(func() (*spec.Spec, error) { return server.LoadSpec(embedded.OpenAPISpec, "") })
	earlierSpec = sync.OnceValues(func() (*spec.Spec, error) { return server.LoadSpec(earlier.OpenAPISpec, "") })
)

func newMock(t *testing.T, status string) *mock {
	t.Helper()
	m := &mock{
		latest: newStub(t, latestSpec, examples(t, embedded.OpenAPIFixtures, status)),
		before: newStub(t, earlierSpec, examples(t, earlier.OpenAPIFixtures, status)),
	}
	s := httptest.NewServer(m)
	t.Cleanup(s.Close)
	m.url = s.URL
	return m
}

func newStub(t *testing.T, loadSpec func() (*spec.Spec, error), examples []byte) *server.StubServer {
	t.Helper()
	description, err := loadSpec()
	if err != nil {
		t.Fatal(err)
	}
	fixtures, err := server.LoadFixtures(examples, "")
	if err != nil {
		t.Fatal(err)
	}
	stub, err := server.NewStubServer(fixtures, description, false, false)
	if err != nil {
		t.Fatal(err)
	}
	return stub
}

// examples returns stripe-mock's own example data, with another status for the intent.
func examples(t *testing.T, fixtures []byte, status string) []byte {
	t.Helper()
	var all map[string]any
	if err := json.Unmarshal(fixtures, &all); err != nil {
		t.Fatal(err)
	}
	intent := all["resources"].(map[string]any)["payment_intent"].(map[string]any)
	intent["status"] = status
	intent["last_payment_error"] = nil
	raw, err := json.Marshal(all)
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

func (m *mock) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	name := r.Method + " " + pattern(r.URL.Path)
	m.mu.Lock()
	m.asked = append(m.asked, name)
	spoiled := m.spoil == name
	if spoiled {
		m.spoil = ""
	}
	m.mu.Unlock()
	if spoiled {
		w.Header().Set("Idempotent-Replayed", "true")
		w.WriteHeader(http.StatusInternalServerError)
		_, _ = io.WriteString(w, `{"error":{"type":"api_error","message":"kept"}}`)
		return
	}
	stub := m.latest
	if version := r.Header.Get("Stripe-Version"); version != "" && version < endive {
		stub = m.before
	}
	answer := httptest.NewRecorder()
	stub.HandleRequest(answer, r)
	if answer.Code != http.StatusOK {
		m.mu.Lock()
		m.failed = append(m.failed, name+": "+answer.Body.String())
		m.mu.Unlock()
	}
	for key, values := range answer.Header() {
		w.Header()[key] = values
	}
	w.WriteHeader(answer.Code)
	_, _ = w.Write(answer.Body.Bytes())
}

func pattern(path string) string {
	parts := strings.Split(path, "/")
	for i, p := range parts {
		if strings.HasPrefix(p, "pi_") {
			parts[i] = "{id}"
		}
	}
	return strings.Join(parts, "/")
}

// check expects exactly these requests, all valid.
func (m *mock) check(t *testing.T, want ...string) {
	t.Helper()
	m.mu.Lock()
	defer m.mu.Unlock()
	if !slices.Equal(m.asked, want) {
		t.Errorf("asked %q; want %q", m.asked, want)
	}
	for _, f := range m.failed {
		t.Errorf("refused: %s", f)
	}
	m.asked = nil
	m.failed = nil
}

func (m *mock) provider(t *testing.T) *stripe.Provider {
	t.Helper()
	p, err := stripe.New(stripe.Config{APIKey: "sk_test_123", BaseURL: m.url})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

const (
	create   = "POST /v1/payment_intents"
	retrieve = "GET /v1/payment_intents/{id}"
	confirm  = "POST /v1/payment_intents/{id}/confirm"
	capture  = "POST /v1/payment_intents/{id}/capture"
	cancel   = "POST /v1/payment_intents/{id}/cancel"
	refund   = "POST /v1/refunds"
	refunds  = "GET /v1/refunds"
)

var price = payment.Money{Amount: 1099, Currency: "USD"}

func charge(options string) payment.Charge {
	return payment.Charge{Key: "hold_1.1", Amount: price, Options: json.RawMessage(options)}
}

func call(id, step string) payment.Call {
	return payment.Call{Key: "hold_1.1:" + step, Charge: "hold_1.1", PaymentID: id, Amount: price}
}

func wants(t *testing.T, p payment.Payment, err error, want payment.Status) {
	t.Helper()
	if err != nil || p.Status != want || p.Amount != price {
		t.Errorf("got %+v, %v; want %s", p, err, want)
	}
}

func TestAuthorize(t *testing.T) {
	m := newMock(t, "requires_capture")
	for _, options := range []string{
		`{"method":"stripe","payment_method":"pm_card_visa"}`,
		`{"method":"stripe","confirmation_token":"ctoken_1"}`,
		`{"method":"stripe","confirmation_token":"ctoken_1","payment_method_type":"klarna","return_url":"https://shop.example/back"}`,
		`{"method":"stripe","payment_method":"pm_card_visa","return_url":"https://shop.example/back"}`,
	} {
		p, err := m.provider(t).Authorize(t.Context(), charge(options))
		wants(t, p, err, payment.Authorized)
		m.check(t, create, confirm)
	}
}

func TestAuthorizeWithAutomaticCapture(t *testing.T) {
	m := newMock(t, "requires_action")
	c := charge(`{"method":"stripe","confirmation_token":"ctoken_1","payment_method_type":"ideal","return_url":"https://shop.example/back"}`)
	c.Amount.Currency = "EUR"
	if p, err := m.provider(t).Authorize(t.Context(), c); err != nil || p.Status != payment.Pending {
		t.Errorf("got %+v, %v", p, err)
	}
	m.check(t, create, confirm)
}

func TestLookup(t *testing.T) {
	m := newMock(t, "succeeded")
	c := charge("")
	p, err := m.provider(t).Lookup(t.Context(), c)
	wants(t, p, err, payment.Captured)
	m.check(t, create, retrieve)
	c.PaymentID = p.ID
	p, err = m.provider(t).Lookup(t.Context(), c)
	wants(t, p, err, payment.Captured)
	m.check(t, retrieve)
}

func TestCaptureAndRefund(t *testing.T) {
	m := newMock(t, "succeeded")
	p, err := m.provider(t).Capture(t.Context(), call("pi_1", "capture"))
	wants(t, p, err, payment.Captured)
	m.check(t, capture)
	p, err = m.provider(t).Refund(t.Context(), call("pi_1", "refund:0"))
	wants(t, p, err, payment.Refunded)
	m.check(t, retrieve, refund)
	m.spoil = refund
	p, err = m.provider(t).Refund(t.Context(), call("pi_1", "refund:0"))
	wants(t, p, err, payment.Refunded)
	m.check(t, retrieve, refund, refunds, refund)
}

func TestVoid(t *testing.T) {
	m := newMock(t, "canceled")
	p, err := m.provider(t).Void(t.Context(), call("pi_1", "void"))
	wants(t, p, err, payment.Voided)
	m.check(t, cancel)
	p, err = m.provider(t).Void(t.Context(), call("", "void"))
	wants(t, p, err, payment.Voided)
	m.check(t, create, cancel)
}

func TestPayments(t *testing.T) {
	m := newMock(t, "succeeded")
	for after, want := range map[string]string{"": "GET /v1/payment_intents", "intents:pi_1": "GET /v1/payment_intents", "refunds:re_1": refunds} {
		if _, _, err := m.provider(t).Payments(t.Context(), time.Now(), after); err != nil {
			t.Error(err)
		}
		m.check(t, want)
	}
}

// TestTheMockLooksAtRequests: the mock refuses invalid requests. Otherwise the other tests would
// prove nothing.
func TestTheMockLooksAtRequests(t *testing.T) {
	m := newMock(t, "succeeded")
	for _, form := range []url.Values{
		{"amount": {"1"}},
		{"amount": {"a lot"}, "currency": {"usd"}},
		{"amount": {"1"}, "currency": {"usd"}, "capture_method": {"later"}},
		{"amount": {"1"}, "currency": {"usd"}, "no_such_thing": {"1"}},
	} {
		for _, version := range []string{clover, endive} {
			if m.accepts(t, version, form) {
				t.Errorf("%s: %v was taken", version, form)
			}
		}
	}
}

func TestTheMockKnowsVersions(t *testing.T) {
	m := newMock(t, "succeeded")
	form := url.Values{"amount": {"1"}, "currency": {"usd"}, "payment_method_types[0]": {"card"}}
	for version, want := range map[string]bool{clover: true, endive: false} {
		if got := m.accepts(t, version, form); got != want {
			t.Errorf("%s: accepted is %v", version, got)
		}
	}
}

// accepts reports whether the mock creates an intent from form.
func (m *mock) accepts(t *testing.T, version string, form url.Values) bool {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), "POST", m.url+"/v1/payment_intents", strings.NewReader(form.Encode()))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.Header.Set("Authorization", "Bearer sk_test_123")
	r.Header.Set("Stripe-Version", version)
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	if err := resp.Body.Close(); err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode == http.StatusOK
}
