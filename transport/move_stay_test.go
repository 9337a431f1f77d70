package transport

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine/payment"
)

func TestStayIsChangedWithThrough(t *testing.T) {
	t.Parallel()
	h := newServer(t, provider("external", must(payment.NewExternal())))
	nights, _ := h.season(2040, "hall", "hall", "hall")
	booking := h.pay(h.claim(nights[0], "ann", fmt.Sprintf(`"seat_ids":["s1"],"through":%q`, nights[1])).is(201).str("hold_id")).is(201).location()
	due := h.post(booking+"/move/preview", fmt.Sprintf(`{"through":%q}`, nights[2])).is(200).shown("due")

	// A shop that has collected the surcharge may repeat the request with any key.
	extension := fmt.Sprintf(`{"through":%q,"payment":%s}`, nights[2], externalPayment("order-1", due))
	for range 2 {
		h.post(booking+"/move", extension).is(200).fields(fields{"event_id": nights[0], "through": nights[2]})
	}
	h.post(booking+"/move", fmt.Sprintf(`{"event_id":%q,"through":%[1]q}`, nights[2])).is(200).fields(fields{"event_id": nights[2], "items.0.status": "cancelled"})

	h.claim(nights[1], "bob", `"seat_ids":["s1"]`).is(201)
	h.post(booking+"/move", fmt.Sprintf(`{"event_id":%q,"through":%q}`, nights[0], nights[2])).fails(409, "seats_unavailable").field("event_ids.0", nights[1])
}

func TestStayIsChangedNightByNight(t *testing.T) {
	t.Parallel()
	h := newServer(t, provider("external", must(payment.NewExternal())))
	nights, _ := h.season(2040, "hall", "hall", "hall")
	booking := h.pay(h.claim(nights[0], "ann", fmt.Sprintf(`"seat_ids":["s1"],"through":%q`, nights[1])).is(201).str("hold_id")).is(201).location()
	table := fmt.Sprintf(`"nights":[{"event_id":%q,"seats":[{"seat_id":"s2"}]},{"event_id":%q},{"event_id":%q,"seat_ids":["s2"]}]`, nights[2], nights[0], nights[1])
	due := h.post(booking+"/move/preview", "{"+table+"}").is(200).shown("due")
	for range 2 {
		h.post(booking+"/move", fmt.Sprintf(`{%s,"payment":%s}`, table, externalPayment("order-1", due))).is(200).
			fields(fields{"through": nights[2], "items.0.seat_ids.0": "s1", "items.1.seat_ids.0": "s2", "items.2.seat_ids.0": "s2"})
	}

	for body, field := range map[string]string{
		`{"nights":[]}`: "nights",
		fmt.Sprintf(`{%s,"through":%q}`, table, nights[2]):                                     "nights",
		fmt.Sprintf(`{"nights":[{"event_id":%q},{"event_id":%[1]q}]}`, nights[0]):              "nights[1].event_id",
		fmt.Sprintf(`{"nights":[{"event_id":%q,"seat_ids":["s1","s1"]}]}`, nights[0]):          "nights",
		fmt.Sprintf(`{"nights":[{"event_id":%q,"seat_ids":["s1"],"voucher":"x"}]}`, nights[0]): "nights[0].voucher",
	} {
		h.post(booking+"/move", body).fails(400, "bad_request").field("field", field)
	}
}

func TestNightsOfAStayNameAreas(t *testing.T) {
	t.Parallel()
	h := newServer(t, withAreas)
	nights, _ := h.season(2040, "hall", "hall")
	booking := h.pay(h.claim(nights[0], "ann", fmt.Sprintf(`"areas":[{"area_id":"pit","quantity":3}],"through":%q`, nights[1])).is(201).str("hold_id")).is(201).location()
	table := fmt.Sprintf(`{"nights":[{"event_id":%q,"counts":{"pit":2}},{"event_id":%q,"areas":[{"area_id":"pit","quantity":1}]}]}`, nights[0], nights[1])
	h.post(booking+"/move", table).is(200).fields(fields{"items.0.areas.0.quantity": 2, "items.1.areas.0.quantity": 1})
}

func TestBookingCannotMoveOntoItsOwnListing(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	booking := h.pay(h.claim(testEventID, "ann", `"seat_ids":["s0","s1"]`).is(201).str("hold_id")).is(201).location()
	h.post(booking+"/resale", `{"seat_ids":["s1"]}`).is(200)
	for _, path := range []string{"/move/preview", "/move"} {
		h.post(booking+path, `{"seats":{"s0":"s1"}}`).fails(409, "own_listing")
	}
}

func TestStaysAreImported(t *testing.T) {
	t.Parallel()
	h := newServer(t, withAreas)
	nights, _ := h.season(2040, "hall", "hall", "hall")
	item := fmt.Sprintf(`{"items":[{"order_reference":"R1","event_id":%[1]q,"seat_ids":["s1"],"through":%[2]q,
		"later_nights":[{"event_id":%[2]q,"seat_ids":["s2"],"areas":[{"area_id":"pit","quantity":1}]}],
		"tickets":[{"event_id":%[2]q,"seat_id":"s2","name":"Ada"}]}]}`, nights[0], nights[2])
	id := h.post("/v1/bookings/import", item).is(200).field("items.0.status", "imported").str("items.0.booking_id")
	h.get("/v1/bookings/"+id).is(200).count("items", 2).
		fields(fields{"through": nights[2], "items.0.seat_ids.0": "s1", "items.1.seat_ids.0": "s2", "items.1.areas.0.quantity": 1})

	const file = "Booking,Room,Arrival,Nights\nR2,s3,2040-06-01,3\n"
	h.post("/v1/bookings/import-file?event_id="+nights[0], file, "Content-Type: text/csv").is(200).
		fields(fields{"items.0.status": "imported", "items.0.through": nights[2]})
	h.claim(nights[1], "bob", `"seat_ids":["s3"]`).fails(409, "seats_unavailable")
}
