package transport

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/transport/internal/live"
)

func stayOf(first, last, seat string) string {
	return fmt.Sprintf(`{"event_id":%q,"through":%q,"holder_id":"ann","seat_ids":[%q]}`, first, last, seat)
}

func TestSpanIsClaimedInEveryWay(t *testing.T) {
	t.Parallel()
	h := newServer(t, withAreas, withCounter)
	nights, _ := h.season(2040, "hall", "hall", "hall", "hall")
	stay := func(seat string) string { return stayOf(nights[0], nights[2], seat) }
	sold := fields{"event_id": nights[0], "through": nights[2], "package": nil, "amount.amount": 152_00} // with one fee

	h.post("/v1/quotes", stay("s0")).is(200).fields(sold).count("event_ids", 3)
	h.post("/v1/counter/quotes", stay("s0")).is(200).fields(sold)

	socket := h.dial(live.ProtocolJSON)
	gateway := h.gateway(newNetwork().plug("a", h), "", "a")
	for i, claim := range []func(body string) reply{
		func(body string) reply { return h.post("/v1/reservations", body) },
		func(body string) reply { return h.post("/v1/counter/reservations", body) },
		func(body string) reply { return h.apiPort().post("/v1/reservations", body) },
		func(body string) reply { return h.inBatch("POST", "/v1/reservations", body) },
		func(body string) reply { return socket.ask("%s", frameOf(1, "POST", "/v1/reservations", body)) },
		func(body string) reply { return gateway.post("/v1/reservations", body) },
	} {
		seat := fmt.Sprint("s", 2*i)
		held := claim(stay(seat)).is(201).fields(sold).count("items", 3)
		h.get("/v1/reservations/" + held.str("hold_id")).is(200).fields(sold)

		refused := claim(stayOf(nights[1], nights[3], seat)).fails(409, "seats_unavailable")
		refused.count("event_ids", 2).fields(fields{"event_ids.0": nights[1], "event_ids.1": nights[2]}).count("alternatives", 0)
	}
}

func TestSpanIsBookedWithOnePass(t *testing.T) {
	t.Parallel()
	h := newServer(t, withAreas)
	nights, _ := h.season(2040, "hall", "hall", "hall")
	sold := fields{"event_id": nights[0], "through": nights[2], "package": nil, "amount.amount": 152_00}

	held := h.post("/v1/reservations", stayOf(nights[0], nights[2], "s0")).is(201)
	held = h.patch(held.location(), `{"seat_ids":["s2"]}`).is(200).fields(sold)
	booking := "/v1/bookings/" + h.pay(held.str("hold_id")).is(201).fields(sold).str("booking_id")
	h.get(booking).is(200).fields(sold).field("items.2.seat_ids.0", "s2")
	h.get("/v1/bookings?event_id="+nights[1]).is(200).count("items", 1).field("items.0.through", nights[2])
	h.get(booking+"/tickets").is(200).count("passes", 1).count("passes.0.event_ids", 3).field("passes.0.package", "")
}

func TestSpanRefusesBadInput(t *testing.T) {
	t.Parallel()
	h := newServer(t, withAreas)
	nights, _ := h.season(2040, "hall", "hall")
	for _, path := range []string{"/v1/quotes", "/v1/reservations"} {
		h.post(path, stayOf(nights[1], nights[0], "s0")).invalid("through")
		h.post(path, stayOf(nights[0], testEventID, "s0")).invalid("through")
		h.post(path, `{"package":"season",`+stayOf(nights[0], nights[1], "s0")[1:]).invalid("through")
	}
	h.post("/v1/reservations", fmt.Sprintf(`{"through":%q,`, nights[1])+ofItems(seatAt(nights[0], "s0"))[1:]).invalid("through")
}
