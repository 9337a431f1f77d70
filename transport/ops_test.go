package transport

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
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
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/problem"
)

// lacksOperator checks that a request was rejected because it lacks the header asOperator.
func (a reply) lacksOperator() reply {
	a.t.Helper()
	return a.fails(400, "bad_request").has(OperatorHeader)
}

// TestOperatorsEndPayments checks that operators see open payments, can end them, and see who ended them. A page in
// their browser cannot. A malformed request gets an error that names its field.
func TestOperatorsEndPayments(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, provider("sandbox", rejectsRefunds{payment.NewSandbox(0)}))
		ops := h.ops()
		ops.get("/payments/open").is(200).equals(`{"items":[]}` + "\n")
		path := h.book("s0")
		booking := h.settled(path)                                 // a booking that is cancelled earlier needs no refund
		cancelled := later(func() reply { return h.delete(path) }) // waits for the refund
		h.eventually("the refund has a problem", func() bool { return ops.get("/payments/open").str("items.0.problem") != "" })
		ops.get("/payments/open?limit=5").count("items", 1).
			fields(fields{"items.0.checkout_id": booking.at("hold_id"), "items.0.booking_id": booking.at("booking_id"), "items.0.wants": "refund"})

		end := func(id string) string { return fmt.Sprintf(`{"checkout_id":%q,"by":"ann","reason":"in cash"}`, id) }
		ops.post("/payments/end", end(booking.str("hold_id"))).lacksOperator()
		ops.post("/payments/end", end("hold_x"), asOperator).fails(404, "unknown_hold")
		ops.post("/payments/end", `{"checkout_id":"hold_x","by":"ann"}`, asOperator).invalid("reason")
		ops.post("/payments/end", `{"checkout_id":"hold_x","by":"ann","reason":"so","amount":5}`, asOperator).invalid("amount")
		ops.get("/payments/open?limit=0").invalid("limit")
		ops.get("/payments/ended?after=x").invalid("after")
		ops.get("/payments/mismatches").invalid("since")
		ops.get("/payments/mismatches?since=2020-01-01T00:00:00Z&after=x").invalid("after")
		ops.get("/payments/mismatches?since=2020-01-01T00:00:00Z").is(200).count("items", 0).has(`"unsupported":[`)
		for range 2 {
			ops.post("/payments/end", end(booking.str("hold_id")), asOperator).is(200).field("state", "refunded")
		}
		ops.get("/payments/open").is(200).count("items", 0)
		ops.get("/payments/ended").is(200).has(`"returned":{"amount":5000,"currency":"EUR"},"by":"ann","reason":"in cash"`)
		(<-cancelled).is(200).field("payment_status", "refunded")

		slow := h.hold("s2")
		h.payWith(slow, `{"method":"sandbox","outcome":"pending","delay_ms":60000}`).is(202)
		ops.post("/payments/end", end(slow), asOperator).fails(409, "money_wanted")
	})
}

// rejectsRefunds is a payment provider that rejects all refunds.
type rejectsRefunds struct{ *payment.Sandbox }

func (rejectsRefunds) Refund(context.Context, payment.Call) (payment.Payment, error) {
	return payment.Payment{}, fmt.Errorf("%w: the card is closed", payment.ErrRejected)
}

// failedRefunds serves the first of two pages of payments, with a refund that failed late.
func failedRefunds(c Call) (any, error) {
	if q := *c.Request.(*engine.PaymentQuery); q != (engine.PaymentQuery{After: "one", Limit: 7}) {
		return nil, fmt.Errorf("asked for %+v", q)
	}
	p := engine.Payment{CheckoutID: "hold_1", EventID: "hall:2030-05-01", HoldID: "hold_1", BookingID: "book_1", State: "refunded", Method: "stripe", PaymentID: "pi_1"}
	sum := &engine.Money{Amount: 500, Currency: "EUR"}
	return &engine.OpenPaymentPage{
		Items:                []engine.OpenPayment{{Payment: p, Wants: "refund", OnItsWay: true}},
		Next:                 "two",
		FailedRefunds:        []engine.FailedRefund{{Payment: p, RefundID: "re_1", Amount: sum, Reason: "the account is closed"}},
		FailedRefundsProblem: "stripe does not respond",
	}, nil
}

func noEndedPayments(c Call) (any, error) {
	q := c.Request.(*engine.PaymentQuery)
	return &engine.EndedPaymentPage{Items: []engine.EndedPayment{}, Next: q.After + fmt.Sprint(q.Limit)}, nil
}

func TestPagesOfPayments(t *testing.T) {
	ops := newServer(t, answering(map[string]answer{"GET /payments/open": failedRefunds, "GET /payments/ended": noEndedPayments})).ops()
	ops.get("/payments/open?after=one&limit=7").is(200).field("failed_refunds.0.refund_id", "re_1").field("next", "two")
	ops.get("/payments/ended?after=one&limit=7").is(200).equals(`{"items":[],"next":"one7"}` + "\n")
}

// TestOperatorsRetryWebhooks checks that operators see which messages a receiver rejects, and can retry
// or drop them. A page in their browser cannot. A malformed request gets an error that names its field.
func TestOperatorsRetryWebhooks(t *testing.T) {
	var status, taken atomic.Int32
	seen := make(chan struct{}) // closed once the operator has seen that the message is being retried
	status.Store(http.StatusUnprocessableEntity)
	shop := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err = errors.Join(err, described().Webhook("booking", r, body)); err != nil {
			t.Errorf("openapi.json: %v", err)
		}
		if status.Load() == http.StatusOK {
			<-seen
			taken.Add(1)
		}
		w.WriteHeader(int(status.Load()))
	}))
	t.Cleanup(shop.Close)
	secrets := []signed.Secret{must(signed.ParseSecret("whsec_" + strings.Repeat("a", 32)))}
	h := newServer(t, engineConfig(func(c *engine.Config) {
		c.Hooks = []engine.Hook{{URL: shop.URL + "/s3cret", Secrets: secrets, SetAsideAfter: time.Millisecond}}
	}))
	ops := h.ops()
	awaitFailed := func(n int) (a reply) {
		h.eventually(fmt.Sprint(n, " dead letters"), func() bool {
			a = ops.get("/hooks/failed").is(200).lacks("s3cret")
			// The payment may not be captured yet when the first message is rejected.
			return len(a.list("items")) == n && bytes.Count(a.body, []byte(`"type":"booking.captured"`)) == n && bytes.Count(a.body, []byte(`"status":422`)) == n
		})
		return a
	}
	awaitFailed(0).equals(`{"items":[]}` + "\n")
	h.book("s0")
	h.book("s2")
	both := awaitFailed(2)
	next := ops.get("/hooks/failed?limit=1").present("next").str("next")
	ops.get("/hooks/failed?after=" + next).is(200).
		fields(fields{"items.0.hook": 0, "items.0.host": shop.Listener.Addr(), "items.0.message_id": both.at("items.1.message_id")})
	ops.get("/hooks/failed?limit=0").invalid("limit")
	ops.get("/hooks/failed?after=x").invalid("after")

	first := fmt.Sprintf(`{"message_ids":[%q]}`, both.at("items.0.message_id"))
	ops.post("/hooks/retry", first).lacksOperator()
	ops.post("/hooks/drop", first).lacksOperator()
	for body, field := range map[string]string{
		`{}`: "message_ids", `{"message_ids":[]}`: "message_ids", `{"message_ids":["book_1"]}`: "message_ids[0]",
		`{"all":true,"hook":1}`: "hook", `{"all":true,"hooks":0}`: "hooks",
	} {
		ops.post("/hooks/drop", body, asOperator).invalid(field)
	}
	ops.post("/hooks/drop", first, asOperator).is(200).field("messages", 1)
	ops.post("/hooks/drop", first, asOperator).is(200).field("messages", 0)
	awaitFailed(1).field("items.0.message_id", both.at("items.1.message_id"))

	status.Store(http.StatusOK)
	ops.post("/hooks/retry", `{"all":true,"hook":0}`, asOperator).is(200).equals(`{"messages":1}` + "\n")
	ops.get("/hooks/failed").field("items.0.retrying", true)
	close(seen)
	awaitFailed(0)
	if n := taken.Load(); n != 1 {
		t.Errorf("the shop took %d messages, want the one that was not dropped", n)
	}
}

// streamEngine writes backups and the lists of draws with a function.
type streamEngine struct {
	backend.Sales
	write func(io.Writer) error
}

func (e *streamEngine) Backup(_ context.Context, w io.Writer) error { return e.write(w) }

func (e *streamEngine) WriteEntrants(_ context.Context, _ string, w io.Writer) error {
	return e.write(w)
}

// TestStreamsAreCompleteOrCutOff checks that a client gets every byte of a backup or of a draw's list, or sees that it is
// incomplete. The public listener has no backups.
func TestStreamsAreCompleteOrCutOff(t *testing.T) {
	e := &streamEngine{}
	h := newServer(t, replacing(func(b *backend.Backend) { e.Sales = b.Sales; b.Sales = e }))
	ops := h.ops()
	piece := strings.Repeat("usher", 20_000)
	writeAll := func(w io.Writer) error {
		for range 3 {
			must(io.WriteString(w, piece))
		}
		return nil
	}
	e.write = writeAll
	ops.get("/backup").is(200).hasHeader("Content-Type", "application/octet-stream").equals(strings.Repeat(piece, 3))
	h.get(testRoom+"/entrants").is(200).hasHeader("Content-Type", "text/csv; charset=utf-8").equals(strings.Repeat(piece, 3))
	h.unchecked().get("/backup").fails(404, "not_found")

	e.write = func(w io.Writer) error { return errors.Join(writeAll(w), errors.New("the disk is gone")) }
	ops.checkCutOff("/backup")
	h.checkCutOff(testRoom + "/entrants")
	for code, why := range map[string]error{
		"no_quorum": fmt.Errorf("%w: group 3 has no leader", engine.ErrNoQuorum), "overloaded": engine.ErrOverloaded,
		"starting": engine.ErrStarting, "internal": errors.New("something else"),
	} {
		e.write = func(io.Writer) error { return why }
		ops.get("/backup").fails(503, code).has(problem.Trimmed(why))
	}
}

// TestDoctor: operators read the findings of the application around the server. Without Config.Checkup there is no such route.
func TestDoctor(t *testing.T) {
	want := Checkup{Findings: []Finding{
		{Check: "sandbox", State: FindingOpen, Required: true, Text: "The sandbox is on.", Do: "Turn it off."},
		{Check: "https", State: FindingUnknown, Text: "A proxy may speak HTTPS."},
		{Check: "clock", State: FindingDone, Text: "The clock is right."},
	}}
	h := newServer(t, config(func(c *Config) { c.Checkup = func(context.Context) Checkup { return want } }))
	h.ops().get("/doctor").is(200).equals(string(must(json.Marshal(want))) + "\n")
	h.unchecked().get("/doctor").fails(404, "not_found")
	without := newServer(t)
	must(without.serve(without.node.OpsHandler()).try("GET", "/doctor", nil)).is(404)
}

func TestOperatorsSeeTheNodesState(t *testing.T) {
	h := newServer(t, withMetrics)
	ops := h.ops()
	ops.get("/livez").is(200)
	ops.get("/readyz").is(200).equals(`{"status":"ready"}` + "\n")
	ops.get("/readyz?verbose").is(200).field("groups.1.group", 1)
	ops.get("/debug/pprof/goroutine?debug=1").is(200)
	h.unchecked().get("/metrics").fails(404, "not_found")

	h.get(testSeats)
	h.call("BREW", "/v1/events", "")
	h.get("/v1/reservations/hold_7")
	ops.awaitMetrics(
		`usher_http_request_duration_seconds_count{code="2xx",method="GET",route="/v1/events/{event_id}/seats"} 1`,
		`usher_http_request_duration_seconds_count{code="4xx",method="other",route="/v1/events"} 1`,
		`usher_http_request_duration_seconds_count{code="4xx",method="GET",route="/v1/reservations/{hold_id}"} 1`,
		`usher_live_connections 0`,
	).lacks("hold_7", testEventID) // no label has a value for each hold or event
}

// awaitMetrics waits until the metrics have these lines. A request is counted after its response.
func (h *testServer) awaitMetrics(lines ...string) (a reply) {
	h.Helper()
	for _, line := range lines {
		h.eventually(line, func() bool {
			a = h.get("/metrics").is(200)
			return bytes.Contains(a.body, []byte(line+"\n"))
		})
	}
	return a
}

func TestRemoteOperatorsNeedKeys(t *testing.T) {
	h := newServer(t, withMetrics, config(func(c *Config) { c.TrustCallers = true }))
	local := h.ops()
	remote := h.remoteOps()
	const newKey = `{"name":"ops","role":"admin"}`
	for _, path := range []string{"/cluster", "/backup", "/debug/pprof/cmdline"} {
		remote.get(path).fails(401, "unauthenticated") // even before the first key
	}
	remote.post("/v1/keys", newKey, asOperator).fails(401, "unauthenticated")
	local.post("/v1/keys", newKey).lacksOperator()
	local.post("/v1/keys", newKey, asOperator).is(201).has(`"secret":"usk_`)
	_, admin, _ := h.key(newKey)
	shopID, shop, _ := h.key(`{"name":"web","role":"shop"}`)

	for _, path := range []string{"/livez", "/readyz", "/metrics"} {
		remote.get(path).is(200)
	}
	remote.get("/readyz?verbose").field("groups", nil)
	remote.get("/readyz?verbose", admin).is(200).present("groups")
	for _, path := range []string{"/cluster", "/backup", "/debug/pprof/cmdline", "/payments/open", "/v1/keys", "/v1/audit", "/docs"} {
		remote.get(path).fails(401, "unauthenticated")
		remote.get(path, admin+"x").fails(401, "unauthenticated")
		remote.get(path, shop).fails(403, "forbidden")
		remote.get(path, admin).is(200)
		local.get(path).is(200)
		// Neither a proxy on this machine nor a page whose name resolves to it makes somebody an admin.
		local.get(path, "X-Forwarded-For: 192.0.2.8").fails(401, "unauthenticated")
		local.get(path, "Host: shop.example:9090").fails(401, "unauthenticated")
	}

	// What operators do is in the audit log, with their key even if none was needed.
	local.post("/cluster/transfer?group=1", "", asOperator, shop, "Usher-Reason: UTF-8''f%C3%BCr%20morgen").fails(409, "cluster_refused")
	remote.post("/payments/end", `{"checkout_id":"hold_x","by":"ann","reason":"in cash"}`, asOperator, admin).fails(404, "unknown_hold")
	remote.post("/payments/end", `{"checkout_id":"hold_x","by":"ann","reason":"stolen"}`, asOperator).fails(401, "unauthenticated")
	local.get("/rooms/hall:2030-05-01/keys", asOperator).fails(404, "unknown_event")
	local.delete("/v1/keys/"+shopID, asOperator).is(204)
	for _, entry := range []string{
		`"key_id":"` + shopID + `","name":"web","address":"127.0.0.1","action":"POST /cluster/transfer?group=1","reason":"für morgen","status":409}`,
		`"name":"ops","address":"192.0.2.8","action":"POST /payments/end","reason":"in cash","status":404}`,
		`"address":"127.0.0.1","action":"GET /rooms/hall:2030-05-01/keys","status":404}`,
		`"name":"ops","address":"192.0.2.8","action":"GET /backup","status":200}`,
		`"action":"DELETE /v1/keys/` + shopID + `","status":204}`,
	} {
		// A call's status is stored a moment after its response.
		h.eventually(entry, func() bool { return bytes.Contains(local.get("/v1/audit").body, []byte(entry)) })
	}
	local.get("/v1/audit").lacks("stolen")
}

func TestClosedOperatorsListener(t *testing.T) {
	h := newServer(t, config(func(c *Config) { c.ClosedWithoutKeys = true }))
	h.remoteOps().get("/readyz").is(200)
	h.remoteOps().get("/cluster").fails(401, "unauthenticated").has("usher key create")
	h.ops().post("/v1/keys", `{"name":"ops","role":"admin"}`, asOperator).is(201)
}
