package transport

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/signed"
)

// endedPayment asks to end a payment that has nothing left to do.
func (w *rightsWorld) endedPayment() asked {
	b := w.newBooking()
	must(w.e.CancelBooking(w.Context(), engine.CancelRequest{BookingID: b.BookingID}))
	return asked{path: "/v1/admin/payments/end", body: fmt.Sprintf(`{"checkout_id":%q,"by":"ann","reason":"in cash"}`, b.HoldID)}
}

func allMessages(change string) func(*rightsWorld) asked {
	return func(*rightsWorld) asked { return asked{path: "/v1/admin/hooks/" + change, body: `{"all":true}`} }
}

func TestAdminsEndPaymentsThroughTheAPI(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, provider("sandbox", rejectsRefunds{payment.NewSandbox(0)}))
		var cancelled []<-chan reply
		for i, seat := range []string{"s0", "s2"} {
			path := h.book(seat)
			h.settled(path)
			cancelled = append(cancelled, later(func() reply { return h.delete(path) }))
			h.eventually("the refund has a problem", func() bool { return h.get("/v1/admin/payments/open").str(fmt.Sprintf("items.%d.problem", i)) != "" })
		}
		first := h.get("/v1/admin/payments/open?limit=1").count("items", 1)
		second := h.get("/v1/admin/payments/open?after="+first.str("next")).count("items", 1)
		h.get("/v1/admin/payments/open?after=x").invalid("after")

		h.post("/v1/admin/payments/end", `{"checkout_id":"hold_x","by":"ann"}`).invalid("reason")
		for _, page := range []reply{first, second} {
			end := fmt.Sprintf(`{"checkout_id":%q,"by":"ann","reason":"in cash"}`, page.str("items.0.checkout_id"))
			h.post("/v1/admin/payments/end", end).is(200).field("state", "refunded")
		}
		for _, response := range cancelled {
			(<-response).is(200)
		}
		h.get("/v1/admin/payments/open").count("items", 0)
		h.get("/v1/audit?about=/v1/admin/payments/end").field("items.0.reason", "in cash")
	})
}

func TestAdminsRetryAndDropDeadLettersThroughTheAPI(t *testing.T) {
	var status, delivered atomic.Int32
	status.Store(http.StatusUnprocessableEntity)
	shop := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		code := int(status.Load())
		if code == http.StatusOK {
			delivered.Add(1)
		}
		w.WriteHeader(code)
	}))
	t.Cleanup(shop.Close)
	secrets := []signed.Secret{must(signed.ParseSecret("whsec_" + strings.Repeat("a", 32)))}
	h := newServer(t, engineConfig(func(c *engine.Config) {
		c.Hooks = []engine.Hook{{URL: shop.URL, Secrets: secrets, SetAsideAfter: time.Millisecond}}
	}))
	h.book("s0")
	h.book("s2")
	h.eventually("two dead letters", func() bool {
		body := h.get("/v1/admin/hooks/failed").is(200).body
		return bytes.Count(body, []byte(`"type":"booking.captured"`)) == 2 && bytes.Count(body, []byte(`"status":422`)) == 2
	})
	first := h.get("/v1/admin/hooks/failed?limit=1").count("items", 1)
	h.get("/v1/admin/hooks/failed?after="+first.str("next")).is(200).count("items", 1).lacks(first.str("items.0.message_id"))
	h.get("/v1/admin/hooks/failed?after=x").invalid("after")

	h.post("/v1/admin/hooks/drop", `{}`).invalid("message_ids")
	h.post("/v1/admin/hooks/drop", fmt.Sprintf(`{"message_ids":[%q]}`, first.str("items.0.message_id"))).is(200).field("messages", 1)
	status.Store(http.StatusOK)
	h.post("/v1/admin/hooks/retry", `{"all":true}`).is(200).field("messages", 1)
	h.eventually("no dead letter is left", func() bool { return len(h.get("/v1/admin/hooks/failed").list("items")) == 0 })
	if n := delivered.Load(); n != 1 {
		t.Errorf("the shop got %d messages, want the one that was not dropped", n)
	}
}

// failingBackup is the status of a continuous backup that fails.
func failingBackup() *engine.BackupStatus {
	at := time.Date(2030, 5, 1, 10, 0, 0, 0, time.UTC)
	s := engine.BackupStatus{Enabled: true, Shipper: "n1", Restorable: true, Oldest: at, Newest: at, LastSnapshot: at, Error: "the store is away"}
	check(s.UnmarshalJSON([]byte(`{"lag_seconds":90,"gaps":[{"from":"2030-05-01T08:00:00Z","to":"2030-05-01T09:00:00Z"}]}`)))
	return &s
}

func TestAdminsSeeTheServersState(t *testing.T) {
	checkup := Checkup{Fit: true, Findings: []Finding{{Check: "clock", State: FindingDone, Text: "The clock is right."}}}
	h := newServer(t, answering(map[string]answer{"GET /v1/admin/backup/status": succeeds(failingBackup())}), config(func(c *Config) {
		c.Checkup = func(context.Context) Checkup { return checkup }
	}))
	h.get("/v1/admin/doctor").is(200).field("findings.0.check", "clock")
	h.get("/v1/admin/backup/status").is(200).fields(fields{"lag_seconds": 90, "error": "the store is away", "gaps.0.to": "2030-05-01T09:00:00Z"})
	h.get("/v1/admin/doctor", "Usher-Holder: ada").fails(403, "forbidden")
}

func TestBackupThroughTheAPINeedsAnAdmin(t *testing.T) {
	h := newServer(t)
	h.get("/v1/admin/backup").fails(403, "forbidden")
	_, admin, _ := h.key(`{"name":"ann","role":"admin"}`)
	h.get("/v1/admin/backup").fails(401, "unauthenticated")

	backup := h.get("/v1/admin/backup", admin, "Usher-Reason: before the upgrade").is(200)
	if _, err := engine.Restore(t.Context(), bytes.NewReader(backup.body), t.TempDir(), engine.RestoreOptions{}); err != nil {
		t.Errorf("the backup cannot be restored: %v", err)
	}
	h.eventually("the audit log has the backup", func() bool {
		return h.get("/v1/audit?about=/v1/admin/backup", admin).str("items.0.reason") == "before the upgrade"
	})
}

// TestNoBackupThroughAnAPIThatTrustsCallers: anybody could make themselves an admin's key there.
func TestNoBackupThroughAnAPIThatTrustsCallers(t *testing.T) {
	h := newServer(t, config(func(c *Config) { c.TrustCallers = true }))
	_, admin, _ := h.key(`{"name":"eve","role":"admin"}`)
	h.get("/v1/admin/backup").fails(403, "forbidden")
	h.get("/v1/admin/backup", admin).fails(403, "forbidden").has("operations listener")
}

func TestGatewaysAreInTheClusterStatus(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newKeyedNode(t)
		n.get("/v1/admin/cluster", n.admin).is(200).lacks("gateways")
		g := n.gateway(n.net, n.relay, "a")
		g.ops().get("/readyz").is(200)
		n.get("/v1/admin/cluster", n.admin).count("nodes.0.gateways", 1).field("nodes.0.gateways.0.key_name", "edge")
		g.server.Close()
		n.eventually("the gateway is gone", func() bool { return !bytes.Contains(n.get("/v1/admin/cluster", n.admin).body, []byte("gateways")) })
	})
}
