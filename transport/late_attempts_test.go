package transport

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/internal/errcode"
	"github.com/usherhq/usher/transport/internal/api"
)

const (
	lateKey = "Idempotency-Key: late"
	newKey  = "Idempotency-Key: new"
)

// refusedWrite is a write that is rejected until unblock has run.
type refusedWrite struct {
	method, path, body string
	status             int
	code               string
	unblock            func()
}

func (h *testServer) releasing(holdID string) func() {
	return func() { h.delete("/v1/reservations/" + holdID).is(204) }
}

var refusedWrites = map[string]func(h *testServer) refusedWrite{
	"move": func(h *testServer) refusedWrite {
		booking := h.pay(h.hold("s0")).is(201).location()
		return refusedWrite{"POST", booking + "/move", `{"seats":{"s0":"s2"}}`, 409, "seats_unavailable", h.releasing(h.hold("s2"))}
	},
	"block": func(h *testServer) refusedWrite {
		return refusedWrite{"POST", hallPath + "/seats", `{"seat_ids":["s2"],"action":"block"}`, 409, "seats_unavailable", h.releasing(h.hold("s2"))}
	},
	"change of a hold": func(h *testServer) refusedWrite {
		return refusedWrite{"PATCH", "/v1/reservations/" + h.hold("s0"), `{"seat_ids":["s2"]}`, 409, "seats_unavailable", h.releasing(h.hold("s2"))}
	},
	"check-in": func(h *testServer) refusedWrite {
		scan := fmt.Sprintf(`{"event_id":%q,"ticket":%q}`, testEventID, h.pay(h.hold("s0")).is(201).str("tickets.0.ticket_id"))
		first := h.post("/v1/checkins", scan).is(201).str("checkin_id")
		return refusedWrite{"POST", "/v1/checkins", scan, 409, "already_checked_in", func() { h.delete("/v1/checkins/" + first).is(200) }}
	},
	"write-off": func(h *testServer) refusedWrite {
		const path = "/v1/stocks/shop/adjustments"
		deliver := func(key string) { h.post(path, `{"counts":{"mug":2}}`, "Idempotency-Key: "+key).is(200) }
		deliver("monday")
		return refusedWrite{"POST", path, `{"counts":{"mug":-3}}`, 409, "out_of_stock", func() { deliver("tuesday") }}
	},
	"change of another version": func(h *testServer) refusedWrite {
		rename := func() { h.patch(hallPath, `{"name":"Gala"}`).is(200) }
		return refusedWrite{"POST", hallPath + "/chart", `{"chart_id":"hall","if_version":2}`, 409, "settings_changed", rename}
	},
	"waiting list": func(h *testServer) refusedWrite {
		sellOut := func() { h.block(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19) }
		return refusedWrite{"POST", hallPath + "/waitlist", `{"holder_id":"cy","quantity":1}`, 409, "seats_left", sellOut}
	},
	"event on a missing chart": func(h *testServer) refusedWrite {
		body := strings.NewReplacer("05-01", "05-09", `"chart_id":"hall"`, `"chart_id":"annex"`).Replace(retryEvent)
		return refusedWrite{"POST", "/v1/events", body, 404, "unknown_chart", func() { h.putChart("annex", hallChart(20)) }}
	},
	"cancellation of a missing event": func(h *testServer) refusedWrite {
		create := func() { h.post("/v1/events", strings.Replace(retryEvent, "05-01", "05-09", 1)).is(201) }
		return refusedWrite{"POST", "/v1/events/hall:2030-05-09:20:00/cancel", `{"reason":"flood"}`, 404, "unknown_event", create}
	},
	"deletion of a chart": func(h *testServer) refusedWrite {
		return refusedWrite{"DELETE", "/v1/charts/hall", "", 409, "chart_in_use", func() { h.delete(hallPath).is(204) }}
	},
	"staff": func(h *testServer) refusedWrite {
		first := h.post("/v1/staff", `{"email":"bo@example.org","name":"Bo","role":"viewer"}`).is(201).str("staff_id")
		remove := func() { h.delete("/v1/staff/" + first).is(204) }
		return refusedWrite{"POST", "/v1/staff", `{"email":"bo@example.org","name":"Bo","role":"admin"}`, 409, "staff_exists", remove}
	},
	"webhook": func(h *testServer) refusedWrite {
		const path, body = "/v1/venues/hall/webhooks", `{"url":"https://shop.example/hook"}`
		first := h.post(path, body).is(201).str("webhook_id")
		return refusedWrite{"POST", path, body, 409, "webhook_exists", func() { h.delete(path + "/" + first).is(204) }}
	},
}

func TestRejectionOutlastsItsCause(t *testing.T) {
	t.Parallel()
	for name, prepare := range refusedWrites {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newServer(t, seats(20), func(s *setup) { s.onlyNode = name == "staff" }) // a gateway has no calls about staff
			w := prepare(h)
			retry := h.call(w.method, w.path, w.body, lateKey).fails(w.status, w.code).field("outcome", "not_applied").field("remembered", true)
			w.unblock()
			late := h.call(w.method, w.path, w.body, lateKey).fails(w.status, w.code)
			late.has(errcode.TryAnew)
			late.require(strings.Replace(string(late.body), errcode.TryAnew, "", 1) == string(retry.body), "want the fields of %s", retry.body)

			anew := h.call(w.method, w.path, w.body, newKey)
			anew.require(anew.status < 300, "want success with a new key")
		})
	}
}

func TestRetryRejectedByItsOwnEffectSaysApplied(t *testing.T) {
	t.Parallel()
	h := newServer(t, onlyNode)
	person := "/v1/staff/" + h.post("/v1/staff", `{"email":"bo@example.org","name":"Bo","role":"viewer"}`).is(201).str("staff_id")
	h.delete(person, lateKey).is(204)
	h.delete(person, lateKey).fails(404, "unknown_staff").field("outcome", "applied")
	h.delete(person, newKey).fails(404, "unknown_staff").field("outcome", "not_applied")
}

func TestLateAttemptUndoesNoLaterChange(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	const profile = "/v1/venues/hall"
	h.put(profile, `{"name":"Old Hall"}`, lateKey).is(200)
	h.put(profile, `{"name":"Old Hall"}`, lateKey).is(200)
	h.put(profile, `{"name":"New Hall"}`).is(200)
	h.put(profile, `{"name":"Old Hall"}`, lateKey).fails(409, "superseded").field("outcome", "applied")
	h.get(profile).is(200).field("name", "New Hall")
}

func TestLateAttemptRestoresNoRole(t *testing.T) {
	t.Parallel()
	h := newServer(t, onlyNode)
	person := "/v1/staff/" + h.post("/v1/staff", `{"email":"bo@example.org","name":"Bo","role":"viewer"}`).is(201).str("staff_id")
	h.patch(person, `{"role":"admin"}`, lateKey).is(200)
	h.patch(person, `{"role":"viewer"}`).is(200)
	h.patch(person, `{"role":"admin"}`, lateKey).fails(409, "superseded")
	h.get("/v1/staff").is(200).field("items.0.role", "viewer")
}

func TestLateAttemptSparesANewEventWithTheSameID(t *testing.T) {
	t.Parallel()
	h := newServer(t, noEvent)
	h.putChart("hall", hallChart(20))
	h.post("/v1/events", retryEvent).is(201)
	const block = `{"seat_ids":["s2"],"action":"block"}`
	h.post(hallPath+"/seats", block, lateKey).is(200)
	h.delete(hallPath).is(204)
	h.post("/v1/events", retryEvent).is(201)
	h.post(hallPath+"/seats", block, lateKey).fails(409, "event_deleted").field("outcome", "applied")
	h.reserve("s2").is(201)
}

func TestCorrectedRequestKeepsItsKey(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	move := h.pay(h.hold("s0")).is(201).location() + "/move"
	to := func(seat string) reply { return h.post(move, `{"seats":{"s0":"`+seat+`"}}`, lateKey) }
	release := h.releasing(h.hold("s2", "s4"))
	to("s2").fails(409, "seats_unavailable")
	to("s4").fails(409, "seats_unavailable")
	release()
	to("s2").fails(409, "seats_unavailable").field("conflicts.0.seat_id", "s2")
	to("s4").fails(409, "seats_unavailable").field("conflicts.0.seat_id", "s4")
	to("s6").is(200)
	to("s2").fails(422, "idempotency_mismatch")
}

func TestRetryShowsThatItsResultHasEnded(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	claim := func() reply { return h.post("/v1/reservations", reservation("s0"), lateKey).is(201) }
	hold := claim().str("hold_id")
	h.releasing(hold)()
	claim().field("hold_id", hold).field("status", "released")

	paid := h.hold("s2")
	pay := func() reply { return h.payWith(paid, `{"method":"sandbox"}`, lateKey).is(201) }
	booking := pay().location()
	h.delete(booking).is(200)
	pay().field("status", "cancelled").present("cancelled_at")
}

// TestSpentPaymentIsNamedDespiteItsKey: after idempotency_mismatch, the shop would refund a surcharge that has bought a seat.
func TestSpentPaymentIsNamedDespiteItsKey(t *testing.T) {
	t.Parallel()
	h := newServer(t, provider("external", must(payment.NewExternal())))
	booking := h.pay(h.hold("s1")).is(201).location()
	move := func(seats string) reply {
		return h.post(booking+"/move", `{"seats":`+seats+`,"payment":{"method":"external","reference":"extra"}}`, lateKey)
	}
	move(`{"s1":"s2"}`).is(200)
	move(`{"s1":"s4"}`).fails(409, "already_booked")
}

func TestOldRetryIsNotRejectedByItsOwnEffect(t *testing.T) {
	t.Parallel()
	h := newServer(t, withClock)
	booking := h.pay(h.hold("s0")).is(201).location()
	move := func() reply { return h.post(booking+"/move", `{"seats":{"s0":"s2"}}`, lateKey) }
	move().is(200)
	h.clock.Advance(25 * time.Hour)
	move().is(200).field("seat_ids.0", "s2")
}

func TestRetryCreatesNoSecondCredential(t *testing.T) {
	t.Parallel()
	h := newServer(t, onlyNode)
	admin := h.keyOf(access.Admin)
	for path, idField := range map[string]string{"/v1/keys": "key_id", "/v1/sessions": "session_id"} {
		const body = `{"name":"North gate","role":"door"}`
		id := h.post(path, body, admin, lateKey).is(201).str(idField)
		existing := len(h.get(path, admin).list("items"))
		h.post(path, body, admin, lateKey).fails(409, "already_created").field("outcome", "applied").has(id)
		h.get(path, admin).count("items", existing)

		h.post(path, body, admin, newKey).is(201)
		h.post(path, `{"name":"South gate","role":"door"}`, admin, lateKey).is(201)
	}
}

func TestLateRemovalSparesTheNetworksNewHolds(t *testing.T) {
	h := newGuestServer(t, seats(100))
	claim := func() {
		got, _ := h.byNewGuest("/v1/reservations", seatClaim("s0"), atCampus)
		got.is(201)
	}
	claim()
	removal := testEvent + "/networks/" + h.get(testEvent+"/networks", h.admin).str("items.0.network_id")
	h.delete(removal, h.admin, lateKey).is(200).field("holds", 1)
	claim()
	h.delete(removal, h.admin, lateKey).is(200).field("holds", 0)
	h.delete(removal, h.admin, newKey).is(200).field("holds", 1)
}

func TestLateDropSparesNewDeadLetters(t *testing.T) {
	t.Parallel()
	shop := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnprocessableEntity) }))
	t.Cleanup(shop.Close)
	secrets := []signed.Secret{must(signed.ParseSecret("whsec_" + strings.Repeat("a", 32)))}
	h := newServer(t, engineConfig(func(c *engine.Config) {
		c.Hooks = []engine.Hook{{URL: shop.URL, Secrets: secrets, SetAsideAfter: time.Millisecond}}
	}))
	failToReport := func(seat string) {
		h.book(seat)
		h.eventually("a dead letter", func() bool {
			return strings.Contains(string(h.get("/v1/admin/hooks/failed").body), `"type":"booking.captured"`)
		})
	}
	drop := func(key string) reply { return h.post("/v1/admin/hooks/drop", `{"all":true}`, key).is(200) }
	failToReport("s0")
	drop(lateKey).field("messages", 1)
	failToReport("s2")
	drop(lateKey).field("messages", 0)
	drop(newKey).field("messages", 1)
}

func TestLateAttemptUndoesNoChangeOfAnInvitation(t *testing.T) {
	t.Parallel()
	h := newServer(t, invitedOnly)
	const list, one = `[{"code":"k7qw93xm2p"}]`, testInvitations + "/k7qw93xm2p"
	h.post(testInvitations, list, lateKey).is(200)
	h.delete(one, lateKey).is(204)
	h.post(testInvitations, list, lateKey).is(200)
	h.get(testInvitations).count("items", 0)

	h.post(testInvitations, list, newKey).is(200)
	h.delete(one, lateKey).is(204)
	h.get(testInvitations).count("items", 1)
}

func TestLateAttemptRestoresNoWebhook(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	h.delete(h.webhook("shop", lateKey).location()).is(204)
	h.post(hallWebhooks, `{"url":"https://shop.example/"}`, lateKey).fails(404, "unknown_webhook").field("outcome", "applied")
	h.get(hallWebhooks).count("items", 0)
}

func TestLateAttemptRotatesNoNewerSecret(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	for _, path := range []string{h.webhook("shop").location() + "/rotate-secret", api.GuestRotationPath} {
		const body = `{"overlap_seconds":60}`
		h.post(path, body, lateKey).is(200)
		h.post(path, body, newKey).is(200)
		h.post(path, body, lateKey).fails(409, "superseded")
	}
}

func TestInterceptorsRejectionCoversEveryAttempt(t *testing.T) {
	t.Parallel()
	var closed atomic.Bool
	h := newServer(t, config(func(c *Config) {
		c.Intercept = func(ctx context.Context, call Call, next nextStep) (any, error) {
			if closed.Load() && strings.HasPrefix(call.Name, "POST") {
				return nil, &engine.InvalidError{Field: "event_id", Problem: "is closed today"}
			}
			return next(ctx)
		}
	}))
	block := func(seat string) reply {
		return h.post(hallPath+"/seats", `{"seat_ids":["`+seat+`"],"action":"block"}`, "Idempotency-Key: "+seat)
	}
	hold := h.hold("s0")
	pay := func() reply { return h.payWith(hold, `{"method":"sandbox"}`, lateKey) }
	pay().is(201)
	block("s2").is(200)

	closed.Store(true)
	pay().field("outcome", "unknown")
	block("s2").field("outcome", "applied")
	block("s4").field("outcome", "not_applied").field("remembered", true)
	h.post("/v1/reservations", reservation("s6"), lateKey).field("outcome", "not_applied")

	closed.Store(false)
	block("s4").invalid("event_id")
}
