package transport

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/payment"
)

// TestBuyersCannotDoWhatStaffDo covers what the engine does for any direct call, so that only transport stands in the way.
func TestBuyersCannotDoWhatStaffDo(t *testing.T) {
	t.Parallel()
	ownSessions := config(func(c *Config) {
		c.Callers = func(r *http.Request) (engine.Caller, error) { return engine.BuyerCaller(r.Header.Get("X-User")), nil }
	})
	for name, tt := range map[string]struct {
		option option
		signIn func(h *testServer) (header string)
	}{
		"a buyer's token": {forGuests, func(h *testServer) string {
			key := h.keyFor(access.Shop)
			return bearer(key.KeyID, key.SigningKey, "ann", nil)
		}},
		"a guest":                    {forGuests, func(h *testServer) string { return h.guest(testEventID, "").auth() }},
		"a buyer of the application": {ownSessions, func(*testServer) string { return "X-User: ann" }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newServer(t, tt.option, withCounter, provider("external", must(payment.NewExternal())), provider("voucher", payment.NewCounter("voucher")))
			buyer := tt.signIn(h)
			claim := func(seat string) string { return fmt.Sprintf(`{"event_id":%q,"seat_ids":[%q]}`, testEventID, seat) }
			hold := h.post("/v1/reservations", claim("s0"), buyer).is(201).str("hold_id")
			booking := h.payWith(h.post("/v1/reservations", claim("s1"), buyer).is(201).str("hold_id"), `{"method":"sandbox"}`, buyer).is(201).location()
			external := externalPayment("order-1", 5000)
			book := func(fields string) string { return fmt.Sprintf(`{"hold_id":%q,%s}`, hold, fields) }

			socket := h.dial("", buyer)
			for i, call := range []struct{ method, path, body string }{
				{"POST", "/v1/bookings", book(`"payment":` + external)},
				{"POST", "/v1/bookings", book(`"payment":{"method":"external"}`)},
				{"POST", "/v1/bookings", book(`"payment":{"method":"cash"}`)},
				{"POST", "/v1/bookings", book(`"payment":{"method":"card"}`)},
				{"POST", "/v1/bookings", book(`"payment":{"method":"voucher"}`)},
				{"POST", "/v1/bookings", book(`"payment":{"method":"sandbox"},"seller":"till 1"`)},
				{"POST", booking + "/move", `{"seats":{"s1":"s2"},"payment":` + external + `}`},
				{"POST", booking + "/move", `{"event_id":"` + testEventID + `"}`},
				{"POST", booking + "/move/preview", `{"through":"` + testEventID + `"}`},
				{"POST", booking + "/payout", `{"by":"till 1"}`},
				{"POST", booking + "/tender", `{"method":"cash"}`},
				{"GET", booking + "/history", ""},
				{"POST", "/v1/counter/reservations", claim("s3")},
				{"POST", "/v1/counter/quotes", claim("s3")},
				{"PATCH", "/v1/counter/reservations/" + hold, `{"seat_ids":["s3"]}`},
				{"POST", "/v1/till/closings", `{"to":"2000-01-01T00:00:00Z","counts":[]}`},
				{"POST", "/v1/bookings/import", `{"items":[]}`},
			} {
				h.call(call.method, call.path, call.body, buyer).fails(403, "forbidden")
				h.call(call.method, call.path, call.body, buyer, fmt.Sprint("Idempotency-Key: k", i)).fails(403, "forbidden")
				h.inBatch(call.method, call.path, call.body, buyer).fails(403, "forbidden")
				socket.ask("%s", frameOf(i+1, call.method, call.path, call.body)).fails(403, "forbidden")
			}

			// The hold is untouched, and a blank seller is none.
			h.post("/v1/bookings", book(`"payment":{"method":"sandbox"},"seller":" "`), buyer).is(201)
		})
	}
}
