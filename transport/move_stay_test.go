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
