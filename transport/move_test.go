package transport

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/transport/internal/enginetest"
)

func TestRealMoveOfABooking(t *testing.T) {
	t.Parallel()
	h := newRealServer(t, 20)
	hold := h.want(h.call("POST", "/v1/reservations", reservation("s0", "s1")), 201, "")
	booking := h.want(h.call("POST", "/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}}`, hold.json["hold_id"])), 201, "")
	h.want(h.call("POST", "/v1/reservations", reservation("s8")), 201, "")
	path := "/v1/bookings/" + booking.json["booking_id"].(string) + "/move"

	moved := h.want(h.call("POST", path, `{"seats":{"s0":"s4"}}`, "Idempotency-Key: a"), 200, "")
	if got := fmt.Sprint(moved.json["seat_ids"], moved.json["amount"]); got != "[s1 s4] map[amount:5000 currency:EUR]" {
		t.Errorf("%s", moved.body)
	}
	h.want(h.call("POST", path, `{"seats":{"s0":"s4"}}`, "Idempotency-Key: a"), 200, "")
	h.want(h.call("POST", path, `{"seats":{"s4":"s8"}}`), 409, "seats_unavailable")
	for _, body := range []string{`{"seats":{"s0":"s6"}}`, `{"seats":{"s1":"s4","s4":"s1"}}`, `{"seats":{"s1":"s6","s4":"s6"}}`, `{}`} {
		h.want(h.call("POST", path, body), 400, "bad_request")
	}
	h.want(h.call("POST", path, `{"areas":[{"area_id":"pit","to_area_id":"balcony","quantity":1}]}`), 404, "unknown_area")

	h.want(h.call("PATCH", "/v1/events/"+enginetest.EventID, `{"prices":{"gold":{"amount":6000,"currency":"EUR"}}}`), 200, "")
	h.want(h.call("POST", path, `{"seats":{"s4":"s10"}}`), 200, "") // a seat of the same category costs nothing more
	h.want(h.call("POST", path, `{"seats":{"s10":"s4"}}`), 200, "")
	due := h.want(h.call("POST", path, `{"seats":{"s1":"s6"}}`), 402, "payment_required")
	if got := fmt.Sprint(due.json["amount"]); got != "map[amount:6000 currency:EUR]" {
		t.Errorf("%s", due.body)
	}
	h.want(h.call("POST", path, `{"seats":{"s1":"s6"},"payment":{"method":"sandbox","outcome":"decline"}}`), 402, "payment_declined")
	slow := `{"seats":{"s1":"s6"},"payment":{"method":"sandbox","outcome":"pending","delay_ms":500}}`
	pending := h.want(h.call("POST", path, slow, "Idempotency-Key: b"), 202, "")
	if got := fmt.Sprint(pending.json["seat_ids"]); got != "[s1 s4]" {
		t.Errorf("before it is paid: %s", pending.body)
	}
	for moved = pending; moved.status == 202; time.Sleep(50 * time.Millisecond) {
		moved = h.call("POST", path, slow, "Idempotency-Key: b")
	}
	if h.want(moved, 200, ""); fmt.Sprint(moved.json["seat_ids"], moved.json["amount"]) != "[s4 s6] map[amount:11000 currency:EUR]" {
		t.Errorf("%s", moved.body)
	}
}
