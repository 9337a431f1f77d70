package transport

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

func TestErasures(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	buy := func(seat, holder, email string) string {
		hold := h.claim(testEventID, holder, fmt.Sprintf(`"seat_ids":[%q]`, seat)).is(201)
		booking := h.pay(hold.str("hold_id")).is(201)
		must(h.engine.ChangeBooking(t.Context(), engine.BookingChange{BookingID: booking.str("booking_id"), Email: &email}))
		return booking.location()
	}
	ada := buy("s1", "ada-lovelace", "ada@example.org")
	bob := buy("s2", "bob", "bob@example.org")
	cy := buy("s3", "cy", "cy@example.org")

	h.post("/v1/erasures", `{}`).invalid("holder_id")
	h.post("/v1/erasures", `{"holder_id":"bob","email":"bob@example.org"}`).invalid("holder_id")
	h.post("/v1/erasures", `{"event_id":"hall:2031-01-01"}`).fails(404, "unknown_event")
	h.get("/v1/erasures/erasure_x").fails(404, "unknown_erasure")

	first := h.post("/v1/erasures", `{"holder_id":"ada-lovelace"}`, "Idempotency-Key: k").is(202).lacks("lovelace").
		fields(fields{"by": "holder_id", "status": "purging", "erased.bookings": 1}).count("pending_nodes", 1)
	h.post("/v1/erasures", `{"holder_id":"ada-lovelace"}`, "Idempotency-Key: k").is(202).field("erasure_id", first.str("erasure_id"))
	h.get(first.location()).is(200).field("deadline", first.str("deadline"))
	h.get(ada).is(200).lacks("lovelace", "ada@").has(`"s1"`)
	h.get(bob).is(200).has("bob@example.org")

	h.post("/v1/erasures", `{"email":"BOB@Example.org"}`).is(202).field("erased.bookings", 1)
	h.get(bob).is(200).lacks("bob")
	h.get(cy).is(200).has("cy@example.org")

	admin, organizer := h.keyOf(access.Admin), h.keyOf(access.Shop, "hall")
	h.post("/v1/erasures", fmt.Sprintf(`{"event_id":%q}`, testEventID), organizer).is(202).fields(fields{"event_id": testEventID, "venues": "[hall]"})
	h.get(cy, admin).is(200).lacks("cy@")
	h.get(first.location(), organizer).fails(404, "unknown_erasure") // it covers other venues too
}
