//go:build slow

package payments

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/internal/fakestripe"
	"github.com/usherhq/usher/proptest/process"
)

// fakeProvider is the payment provider of real nodes: a fake of Stripe in the test's process, which survives
// all nodes. Its traps show when to kill a node.
type fakeProvider struct {
	*fakestripe.Server
	flags []string // of a node that uses this provider

	sendsNotices  atomic.Bool  // whether it sends webhooks
	noticeAlways  sync.Map     // holds whose webhooks are sent in any case
	forgottenKeys atomic.Int64 // number of idempotency keys that it has forgotten
	forgetsKeys   atomic.Bool
	node          atomic.Pointer[process.Node] // receives the webhooks
	repeat        func(fakestripe.Event) []time.Duration
	faults        func(moment, fakestripe.Call) fakestripe.Fault // for calls without a trap

	mu    sync.Mutex
	traps []*trap
	shut  bool
}

// moment is before or after a request takes effect.
type moment string

const (
	before moment = "before"
	after  moment = "after"
)

// trap stops the first matching request for a hold's payments until the trap is opened.
type trap struct {
	at     moment
	op     fakestripe.Op // empty: all requests, not only the first
	hold   string
	hit    chan struct{} // closed when a request is in the trap
	opened chan struct{} // closed by open
	kind   fakestripe.Kind
	used   bool
	once   sync.Once
}

const providerSecret = "whsec_of_the_proptest"

func newFakeProvider(t *testing.T) *fakeProvider {
	b := &fakeProvider{}
	b.Server = fakestripe.New(fakestripe.Config{
		Before: func(c fakestripe.Call) fakestripe.Fault { return b.stopAtTrap(before, c) },
		After:  func(c fakestripe.Call) fakestripe.Fault { return b.stopAtTrap(after, c) },
		Webhook: fakestripe.Webhook{
			URL: "http://bank.invalid/v1/webhooks/stripe", Secret: providerSecret, Sendings: b.sendings,
			Client: &http.Client{Timeout: 20 * time.Second, Transport: noticeTransport{b}},
		},
	})
	server := httptest.NewServer(b)
	t.Cleanup(func() {
		b.openAll()
		b.Close()
		server.Close()
	})
	dir := t.TempDir()
	key, secret := filepath.Join(dir, "key"), filepath.Join(dir, "secret")
	for path, text := range map[string]string{key: "sk_test_of_the_proptest\n", secret: providerSecret + "\n"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	b.flags = []string{
		"--payments", "stripe", "--stripe-rate", "10000", "--stripe-key-file", key, "--stripe-webhook-secret-file", secret, "--stripe-url", server.URL,
		"--log-level", "warn",
	}
	return b
}

// ServeHTTP handles a request. If forgetsKeys is set, the request gets a new idempotency key, as if its own were forgotten.
func (b *fakeProvider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if b.forgetsKeys.Load() && r.Header.Get("Idempotency-Key") != "" {
		r.Header.Set("Idempotency-Key", fmt.Sprintf("lost-%d", b.forgottenKeys.Add(1)))
	}
	b.Server.ServeHTTP(w, r)
}

func (b *fakeProvider) sendings(e fakestripe.Event) []time.Duration {
	hold, _, _ := strings.Cut(e.Charge, ".")
	_, told := b.noticeAlways.Load(hold)
	switch {
	case !told && !b.sendsNotices.Load():
		return nil
	case b.repeat != nil:
		return b.repeat(e)
	}
	return []time.Duration{0}
}

// noticeTransport sends a webhook to the node that receives them at present. It waits while the node is down,
// because how long a provider keeps trying is not tested here.
type noticeTransport struct{ b *fakeProvider }

// RoundTrip implements http.RoundTripper.
func (w noticeTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	for {
		n := w.b.node.Load()
		try := r.Clone(r.Context())
		body, err := r.GetBody()
		if err != nil {
			return nil, err
		}
		try.Body = body
		try.URL.Host = process.HostOf(n.API)
		resp, err := http.DefaultTransport.RoundTrip(try)
		if err == nil || r.Context().Err() != nil {
			return resp, err
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// stopAtTrap stops a call for which there is a trap, until the trap is opened.
func (b *fakeProvider) stopAtTrap(at moment, c fakestripe.Call) fakestripe.Fault {
	tr := b.trapOf(at, c)
	if tr == nil {
		if b.faults != nil {
			return b.faults(at, c)
		}
		return fakestripe.Fault{}
	}
	<-tr.opened
	return fakestripe.Fault{Kind: tr.kind}
}

func (b *fakeProvider) trapOf(at moment, c fakestripe.Call) *trap {
	hold, _, _ := strings.Cut(c.Charge, ".")
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, tr := range b.traps {
		if tr.at == at && tr.hold == hold && (tr.op == c.Op && !tr.used || tr.op == "") {
			if !tr.used {
				tr.used = true
				close(tr.hit)
			}
			return tr
		}
	}
	return nil
}

// trap sets a trap for the next matching call of a hold.
func (b *fakeProvider) trap(at moment, op fakestripe.Op, hold string) *trap {
	tr := &trap{at: at, op: op, hold: hold, hit: make(chan struct{}), opened: make(chan struct{})}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.traps = append(b.traps, tr)
	if b.shut {
		tr.open(fakestripe.Drop)
	}
	return tr
}

// freeze stops all calls for a hold's payment from now on.
func (b *fakeProvider) freeze(hold string) *trap { return b.trap(before, "", hold) }

// thaw ends a freeze, also for the calls that wait in it.
func (b *fakeProvider) thaw(tr *trap) {
	b.mu.Lock()
	tr.op = "none"
	b.mu.Unlock()
	tr.open(fakestripe.None)
}

// open lets the stopped call continue (None), or leaves it without a response (Drop).
func (tr *trap) open(k fakestripe.Kind) {
	tr.once.Do(func() {
		tr.kind = k
		close(tr.opened)
	})
}

func (b *fakeProvider) openAll() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.shut = true
	for _, tr := range b.traps {
		tr.open(fakestripe.Drop)
	}
}

// wait waits until a call is in the trap.
func (tr *trap) wait(t *testing.T) {
	t.Helper()
	select {
	case <-tr.hit:
	case <-time.After(process.Timeout):
		t.Fatalf("the provider got no call %s for hold %s within %v", tr.op, tr.hold, process.Timeout)
	}
}

// ofHold returns the payments of a hold.
func (b *fakeProvider) ofHold(hold string) (all []fakestripe.Payment) {
	for _, p := range b.Payments() {
		if p.Hold == hold {
			all = append(all, p)
		}
	}
	return all
}

// money describes the state of a payment at the provider.
func money(p fakestripe.Payment) string {
	said := p.Status
	switch {
	case p.Declined && p.Status == "requires_payment_method":
		said = "declined"
	case p.Status == "canceled":
		said = "voided"
	case p.Status == "succeeded":
		said = fmt.Sprintf("captured %d×", p.Captures)
	}
	switch {
	case p.Refunded == p.Amount:
		said += ", all refunded"
	case p.Refunded > 0:
		said += ", some refunded"
	}
	return said
}

// startNodes starts a cluster that takes payments through the provider.
func (b *fakeProvider) startNodes(t *testing.T, cfg process.Config) *process.Cluster {
	t.Cleanup(b.openAll) // runs after the nodes have exited, for calls that still hang in a trap
	cfg.Flags = append(slices.Clone(b.flags), "--payment-grace", "1s")
	c := process.Start(t, cfg)
	b.node.Store(c.Nodes[0])
	return c
}
