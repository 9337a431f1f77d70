package transport

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard/audit"
)

const prepaid = `{"method":"external","reference":"r1"}`

func withExternal(s *setup) { provider("external", must(payment.NewExternal()))(s) }

// carriedCalls makes one call of each kind whose command carries its entry, and passes each response to after.
func (h *testServer) carriedCalls(after func(action string, r reply)) {
	h.Helper()
	call := func(method, path, body string) reply {
		r := h.call(method, path, body)
		after(method+" "+path, r)
		return r
	}
	held := call("POST", "/v1/reservations", wants(`"seat_ids":["s0","s1"],"ttl_seconds":86400`)).is(201)
	booking := call("POST", "/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":%s}`, held.str("hold_id"), prepaid)).is(201).location()
	call("POST", booking+"/move", `{"seats":{"s1":"s5"}}`).is(200)
	ticket := h.get(booking + "/tickets").str("items.0.ticket")
	call("POST", "/v1/checkins", fmt.Sprintf(`{"ticket":%q,"event_id":%q}`, ticket, testEventID)).is(201)
	call("POST", booking+"/cancel", `{"seat_ids":["s5"]}`).is(200)
	call("DELETE", booking, "").is(200)
	call("POST", "/v1/counter/reservations", reservation("s3")).is(201)
}

// TestEntryIsStoredWithItsChange: a node that stops before its response leaves an entry without a status. The entry is read here
// while the request is in flight, when only its command can have brought it.
func TestEntryIsStoredWithItsChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var h *testServer
		var inFlight reply
		h = newServer(t, withExternal, config(func(c *Config) {
			c.Intercept = func(ctx context.Context, c Call, next func(context.Context) (any, error)) (any, error) {
				if strings.HasPrefix(c.Name, "GET") {
					return next(ctx)
				}
				before := h.get("/v1/audit").list("items")
				result, err := next(ctx)
				inFlight = h.get("/v1/audit").count("items", len(before)+1)
				return result, err
			}
		}))
		calls := 0
		h.carriedCalls(func(action string, r reply) {
			calls++
			inFlight.fields(fields{"items.0.number": calls, "items.0.action": action, "items.0.status": nil})
			log := h.get("/v1/audit").count("items", calls).fields(fields{"items.0.action": action, "items.0.status": r.status})
			if r.location() != "" {
				log.field("items.0.made", r.location())
			}
		})
		enginetest.Drain(t, h.engine)
		h.get("/v1/audit").count("items", calls)
	})
}

func TestRefusalsAndRetriesHaveEntriesOfTheirOwn(t *testing.T) {
	h := newServer(t, withExternal)
	hold := h.hold("s0")
	wrong := h.payWith(hold, `{"method":"external","reference":"r0","amount":{"amount":1,"currency":"EUR"}}`, "Usher-Reason: a <typo>")
	wrong.require(wrong.status >= 400, "a wrong amount is accepted")
	booking := h.payWith(hold, prepaid, "Idempotency-Key: k").is(201).location()
	h.payWith(hold, prepaid, "Idempotency-Key: k").is(201)
	h.delete("/v1/bookings/bkg_none").fails(404, "unknown_booking")
	h.delete(booking, "Usher-Reason: "+strings.Repeat("<", audit.MaxAction/5)).is(200) // too long to be carried
	h.get("/v1/audit").count("items", 5).fields(fields{
		"items.4.status": wrong.status, "items.4.reason": "a <typo>", "items.4.privilege": "external_payment", "items.4.made": nil,
		"items.3.status": 201, "items.3.made": booking,
		"items.2.status": 201, "items.2.made": booking,
		"items.1.status": 404,
		"items.0.action": "DELETE " + booking,
	})
}

// TestErasureReachesCarriedEntries: only an entry's result links it to the person's booking.
func TestErasureReachesCarriedEntries(t *testing.T) {
	h := newServer(t, withExternal)
	body := fmt.Sprintf(`{"hold_id":%q,"email":"ann@example.org","payment":%s}`, h.hold("s0"), prepaid)
	booking := h.post("/v1/bookings", body, "Usher-Reason: lovelace has paid").is(201).location()
	h.post("/v1/erasures", `{"email":"ann@example.org"}`).is(202)
	enginetest.Drain(t, h.engine)
	h.get("/v1/audit").lacks("lovelace").field("items.1.made", booking)
}
