package transport

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/live"
)

// TestBookingLifecycle sells two seats and cancels them, while a client follows the seat map.
func TestBookingLifecycle(t *testing.T) {
	h := newServer(t)
	c := h.follower(live.ProtocolBin)
	hold := h.hold("s0", "s2")
	c.catchUp()
	const body = `{"hold_id":%q,"fencing_token":%d,"payment":{"method":"sandbox","delay_ms":1}}`
	h.post("/v1/bookings", fmt.Sprintf(body, hold, 7)).fails(409, "stale_fencing_token")
	a := h.post("/v1/bookings", fmt.Sprintf(body, hold, 1)).is(201).field("amount", "map[amount:10000 currency:EUR]")
	path := "/v1/bookings/" + a.str("booking_id")
	a.hasHeader("Location", path)
	c.catchUp()
	h.get("/v1/reservations/"+hold).is(200).field("status", "booked").field("expires_at", nil)
	h.delete("/v1/reservations/"+hold).fails(409, "already_booked")
	h.post(testSeats, `{"action":"block","seat_ids":["s1","s0"]}`).fails(409, "seats_unavailable").field("conflicts", "[map[seat_id:s0 status:booked]]")

	h.get(path).is(200)
	h.delete(path).is(200).field("status", "cancelled")
	h.get(testEvent).is(200).field("seats", "map[available:20 blocked:0 booked:0 held:0 total:20]")
	h.get("/v1/bookings/book_forged").fails(404, "unknown_booking")
}

func TestOnlyItsHolderSeesABooking(t *testing.T) {
	h := newServer(t, trustingCallers)
	shop := h.keyOf(access.Shop) // without a key, the header names a buyer, who cannot cancel at all
	path := h.book("s1", "s2", "s3")
	for _, a := range []reply{
		h.get(path + "?holder_id=bob"),
		h.get(path, "Usher-Holder: bob"),
		h.delete(path + "?holder_id=bob"),
		h.delete(path, shop, "Usher-Holder: bob"),
		h.post(path+"/cancel", `{"holder_id":"bob"}`),
		h.post(path+"/cancel?holder_id=bob", `{"seat_ids":["s1"]}`),
		h.post(path+"/cancel", `{}`, shop, "Usher-Holder: bob"),
	} {
		a.fails(404, "unknown_booking")
	}
	h.get(path+"?holder_id=bob", "Usher-Holder: ann").invalid("holder_id")
	h.get(path, "Usher-Holder: "+strings.Repeat("x", 129)).invalid("Usher-Holder")
	for _, query := range []string{"", "?holder_id=ann", "?consistency=leader&holder_id=ann"} {
		h.get(path+query).is(200).field("status", "booked").count("seat_ids", 3)
	}
	both := h.batch([]string{frameOf(1, "GET", path, "", "Usher-Holder: ann"), frameOf(2, "GET", path, "", "Usher-Holder: bob")})
	both[0].is(200)
	both[1].fails(404, "unknown_booking")
	h.delete(path+"?holder_id=ann", shop, "Usher-Holder: ann").is(200)
}

// TestHoldersInTheHeader checks that a name with non-ASCII letters can be sent as RFC 8187 text, and is the same name
// in every Unicode form.
func TestHoldersInTheHeader(t *testing.T) {
	h := newServer(t)
	path := h.pay(h.claim(testEventID, "Åsa O'Hara", `"seat_ids":["s1"]`).is(201).str("hold_id")).is(201).location()
	for _, own := range []string{"UTF-8''%C3%85sa%20O%27Hara", "utf-8'sv'A%CC%8Asa O'Hara"} {
		h.get(path, "Usher-Holder: "+own).is(200)
		h.get(path+"?holder_id=%C3%85sa+O%27Hara", "Usher-Holder: "+own).is(200)
	}
	longest := "UTF-8''" + strings.Repeat("%E9%BE%8D", 128)
	for _, other := range []string{"Asa O'Hara", "UTF-8''Asa", "UTF-8'", "UTF-16''%C3%85sa%20O%27Hara", "%C3%85sa%20O%27Hara", longest} {
		h.get(path, "Usher-Holder: "+other).fails(404, "unknown_booking")
	}
	for bad, hint := range map[string]string{"Åsa": "UTF-8''%C3%85sa", "UTF-8''%C3": "", "UTF-8''%zz": "%zz", "UTF-8''": "", "UTF-8''a%00": "U+0000", longest + "x": "129"} {
		h.get(path, "Usher-Holder: "+bad).invalid("Usher-Holder").has(hint)
	}
}

func TestSomeSeatsAreCancelled(t *testing.T) {
	h := newServer(t, withAreas)
	held := h.claim(testEventID, "ann", `"seat_ids":["s1","s2","s3"],"areas":[{"area_id":"pit","quantity":3}]`).is(201)
	cancel := h.pay(held.str("hold_id")).is(201).location() + "/cancel"
	for range 2 { // the retry cancels nothing more
		h.post(cancel, `{"seat_ids":["s2"],"areas":[{"area_id":"pit","quantity":2}],"holder_id":"ann"}`, "Idempotency-Key: c1").is(200).
			fields(fields{"status": "booked", "seat_ids": "[s1 s3]", "areas": "[map[area_id:pit quantity:1]]"}).count("tickets", 3)
	}
	h.post(cancel, `{"seat_ids":["s2"]}`).invalid("seat_ids")
	h.post(cancel, `{}`).is(200).field("status", "cancelled")
	h.get(cancel).fails(405, "method_not_allowed")
}

func TestMoveOfABooking(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		path := h.book("s0", "s1") + "/move"
		h.hold("s8")
		for range 2 {
			h.post(path, `{"seats":{"s0":"s4"}}`, "Idempotency-Key: a").is(200).field("seat_ids", "[s1 s4]").field("amount", "map[amount:5000 currency:EUR]")
		}
		h.post(path, `{"seats":{"s4":"s8"}}`).fails(409, "seats_unavailable")
		for _, body := range []string{`{"seats":{"s0":"s6"}}`, `{"seats":{"s1":"s1"}}`, `{"seats":{"s1":"s6","s4":"s6"}}`, `{}`} {
			h.post(path, body).fails(400, "bad_request")
		}
		h.post(path, `{"seats":{"s1":"s4","s4":"s1"}}`).is(200).field("seat_ids", "[s1 s4]").field("amount", "map[amount:5000 currency:EUR]")
		h.post(path, `{"areas":[{"area_id":"pit","to_area_id":"balcony","quantity":1}]}`).fails(404, "unknown_area")

		h.patch(testEvent, `{"prices":{"gold":{"amount":6000,"currency":"EUR"}}}`).is(200)
		h.post(path, `{"seats":{"s4":"s10"}}`).is(200) // a seat of the same category costs nothing more
		h.post(path, `{"seats":{"s10":"s4"}}`).is(200)
		h.post(path, `{"seats":{"s1":"s6"}}`).fails(402, "payment_required").field("amount", "map[amount:6000 currency:EUR]")
		h.post(path, `{"seats":{"s1":"s6"},"payment":{"method":"sandbox","outcome":"decline"}}`).fails(402, "payment_declined")
		const slow = `{"seats":{"s1":"s6"},"payment":{"method":"sandbox","outcome":"pending","delay_ms":500}}`
		a := h.post(path, slow, "Idempotency-Key: b").is(202).field("seat_ids", "[s1 s4]")
		h.eventually("the move is paid", func() bool { a = h.post(path, slow, "Idempotency-Key: b"); return a.status != 202 })
		a.is(200).field("seat_ids", "[s4 s6]").field("amount", "map[amount:11000 currency:EUR]")
	})
}

func TestOrdersAreKeptAndFound(t *testing.T) {
	h := newServer(t)
	held := h.claim(testEventID, "ada", `"seat_ids":["s0","s2"],"ttl_seconds":2592000`).is(201).str("hold_id")
	h.get("/v1/reservations?holder_id=ada&limit=1&event_id="+testEventID).is(200).count("items", 1).field("items.0.hold_id", held)

	b := h.post("/v1/bookings", `{"hold_id":"`+held+`","payment":{"method":"sandbox"},"order_reference":"W-1","email":"Ada@example.org",
		"names":{"s0":"Ada Lovelace"},"metadata":{"crm":12,"vip":true}}`).is(201)
	for _, q := range []string{"order_reference=w-1", "email=" + url.QueryEscape("ada@EXAMPLE.org"), "name=lovelace", "metadata=crm:12"} {
		h.get("/v1/bookings?"+q).is(200).count("items", 1).field("items.0.booking_id", b.at("booking_id"))
	}
	h.patch(b.location(), `{"email":null,"metadata":{"vip":null},"names":null,"order_reference":"W-2"}`).is(200).
		fields(fields{"order_reference": "W-2", "email": nil, "names": nil, "metadata": "map[crm:12]"})
	for body, field := range map[string]string{
		`{"email":"ada"}`: "email", `{"names":{"nowhere":"x"}}`: "names.nowhere", `{"metadata":{"a":[1]}}`: "metadata.a",
		`{"metadata":{"a:b":1}}`: "metadata.a:b", `{"order_reference":5}`: "order_reference", `{"mail":"x"}`: "mail",
	} {
		h.patch(b.location(), body).invalid(field)
	}

	const items = `[{"event_id":"` + testEventID + `","seat_ids":["s5"],"order_reference":"old-7","holder_id":"bob","booked_at":"2025-11-30T18:05:00Z",
		"amount":{"amount":900,"currency":"EUR"},"payment_id":"TX-1"},{"event_id":"` + testEventID + `","seat_ids":["s0"],"order_reference":"old-8"}]`
	for _, want := range []string{"valid", "imported", "exists"} {
		h.post("/v1/bookings/import", fmt.Sprintf(`{"dry_run":%v,"items":%s}`, want == "valid", items)).is(200).
			fields(fields{"items.0.status": want, "items.1.status": "failed", "items.1.error.code": "seats_unavailable"})
	}
	old := h.get("/v1/bookings?order_reference=old-7").is(200).field("items.0.imported", true).field("items.0.booked_at", "2025-11-30T18:05:00Z")
	h.delete("/v1/bookings/"+old.str("items.0.booking_id")).is(200).field("payment_status", "elsewhere").field("to_return", "map[amount:900 currency:EUR]")
}
