package transport

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

func externalPayment(reference string, cents any) string {
	return fmt.Sprintf(`{"method":"external","reference":%q,"amount":{"amount":%v,"currency":"EUR"}}`, reference, cents)
}

// forgetHolds lets a day pass after which an event has forgotten its holds, which it drops only in full pages.
func (h *testServer) forgetHolds(event string) {
	h.Helper()
	for range 64 {
		hold := must(h.engine.Hold(h.Context(), engine.HoldRequest{EventID: event, SeatIDs: []string{"s19"}, HolderID: "zoe"}))
		check(h.engine.Release(h.Context(), engine.ReleaseRequest{HoldID: hold.HoldID}))
	}
	h.clock.Advance(25 * time.Hour)
	enginetest.Drain(h, h.engine)
}

// TestPrepaidRetryGetsItsBooking: after a rejection, the shop would refund a buyer who keeps the seats.
func TestPrepaidRetryGetsItsBooking(t *testing.T) {
	t.Parallel()
	oneSeat := func(h *testServer, nights []string) reply { return h.claim(nights[0], "ann", `"seat_ids":["s0"]`) }
	for name, tt := range map[string]struct {
		claim  func(h *testServer, nights []string) reply
		change func(h *testServer, booking string, nights []string)
	}{
		"unchanged": {claim: oneSeat},
		"cancelled": {oneSeat, func(h *testServer, booking string, _ []string) { h.delete(booking).is(200) }},
		"moved": {oneSeat, func(h *testServer, booking string, _ []string) {
			h.post(booking+"/move", `{"seats":{"s0":"s1"}}`).is(200)
		}},
		"exchanged": {oneSeat, func(h *testServer, booking string, nights []string) {
			h.post(booking+"/move", fmt.Sprintf(`{"event_id":%q,"seats":{"s0":"s2"}}`, nights[1])).is(200)
		}},
		"a package without its first night": {
			func(h *testServer, nights []string) reply { return h.claim(nights[0], "ann", seasonSeat("s0")) },
			func(h *testServer, booking string, nights []string) {
				h.post(booking+"/cancel", fmt.Sprintf(`{"event_ids":[%q]}`, nights[0])).is(200)
			},
		},
		"events of two groups": {claim: func(h *testServer, nights []string) reply {
			return h.post("/v1/reservations", ofItems(seatAt(nights[0], "s0")+","+seatAt(testEventID, "s0")))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newServer(t, withClock, provider("external", must(payment.NewExternal())), engineConfig(func(c *engine.Config) { c.Groups = 2 }))
			nights, _ := h.season(2040, "hall", "hall")
			held := tt.claim(h, nights).is(201)
			hold := held.str("hold_id")
			cents := held.shown("amount.amount")
			pay := func(reference string, cents any, key string) reply {
				return h.payWith(hold, externalPayment(reference, cents), "Idempotency-Key: "+key)
			}
			first := pay("order-1", cents, "first").is(201)
			if tt.change != nil {
				tt.change(h, first.location(), nights)
			}
			replay := pay("order-1", cents, "first").is(201)
			ledger := h.settled(first.location()).shown("ledger")
			retry := func(key string) {
				t.Helper()
				again := pay("order-1", cents, key).is(201)
				for _, path := range []string{"booking_id", "hold_id", "event_id", "seat_ids", "status", "amount", "payment_id", "payment_status", "tickets", "ledger"} {
					again.require(again.shown(path) == replay.shown(path), "with the key %s, want %s %s", key, path, replay.shown(path))
				}
				pay("order-2", cents, key+" reference").fails(409, "already_booked").field("booking_id", first.str("booking_id"))
				pay("order-1", 1, key+" amount").fails(409, "already_booked").field("booking_id", first.str("booking_id"))
			}
			retry("second")
			h.pay(hold).fails(409, "already_booked").field("booking_id", first.str("booking_id"))
			h.clock.Advance(25 * time.Hour)
			retry("first")
			h.forgetHolds(held.str("event_id"))
			h.get("/v1/reservations/"+hold).fails(404, "unknown_hold")
			retry("first")
			retry("first") // the log now has a rejection for this key
			now := h.settled(first.location())
			now.require(now.shown("ledger") == ledger, "want the ledger %s", ledger)
		})
	}
}

// TestForgottenHoldKeepsItsScope: only its booking tells whose hold it was.
func TestForgottenHoldKeepsItsScope(t *testing.T) {
	t.Parallel()
	h := newServer(t, withClock, provider("external", must(payment.NewExternal())))
	hold, unpaid := h.hold("s0"), h.hold("s2")
	payment := externalPayment("order-1", 5000)
	booking := h.payWith(hold, payment).is(201).str("booking_id")
	h.forgetHolds(testEventID)
	h.clock.Advance(25 * time.Hour) // the unpaid hold has ended only now
	h.settled("/v1/bookings/" + booking)
	h.get("/v1/reservations/"+hold).fails(404, "unknown_hold")

	own, other := h.keyOf("box-office", "hall"), h.keyOf("box-office", "club")
	as := func(holder, key string) reply {
		return h.post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"holder_id":%q,"payment":%s,"names":{"s0":"Ann"}}`, hold, holder, payment), key)
	}
	h.payWith(hold, payment, own).is(201).field("booking_id", booking)
	as("ann", own).is(201).field("booking_id", booking)
	h.payWith(unpaid, payment, own).fails(404, "unknown_hold")
	for _, denied := range []reply{as("bob", own), as("ann", other), h.payWith(hold, payment, other), h.payWith(hold, externalPayment("order-2", 5000), other)} {
		denied.fails(404, "unknown_hold").lacks(booking)
	}
}

// TestPrepaidMoveRetryGetsItsBooking: after a rejection, the shop would refund a surcharge that has bought the seats.
func TestPrepaidMoveRetryGetsItsBooking(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ claim, move string }{
		"another seat":      {`"seat_ids":["s1"]`, `"seats":{"s1":"s2"}`},
		"another night":     {`"seat_ids":["s1"]`, `"event_id":"NIGHT","seats":{"s1":"s2"}`},
		"the best seat":     {`"seat_ids":["s1"]`, `"best":{"quantity":1,"category":"gold"},"best_for":["s1"]`},
		"one of two places": {`"areas":[{"area_id":"hill","quantity":2}]`, `"seats":{"hill":"pit"}`},
		"counted places":    {`"areas":[{"area_id":"hill","quantity":2}]`, `"areas":[{"area_id":"hill","to_area_id":"pit","quantity":1}]`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newServer(t, withClock, withAreas, provider("external", must(payment.NewExternal())))
			nights, _ := h.season(2040, "hall", "hall")
			booking := h.pay(h.claim(nights[0], "ann", tt.claim).is(201).str("hold_id")).is(201).location()
			wish := strings.Replace(tt.move, "NIGHT", nights[1], 1)
			due := h.post(booking+"/move/preview", "{"+wish+"}").is(200).shown("due")
			move := func(reference string, cents any, key string) reply {
				return h.post(booking+"/move", "{"+wish+`,"payment":`+externalPayment(reference, cents)+"}", "Idempotency-Key: "+key)
			}
			first := move("extra-1", due, "first").is(200)
			ledger := h.settled(booking).shown("ledger")
			retry := func(key string) {
				t.Helper()
				again := move("extra-1", due, key).is(200)
				again.require(again.shown("tickets") == first.shown("tickets") && again.shown("ledger") == ledger, "with the key %s, want the ledger %s", key, ledger)
			}
			retry("second")
			retry("second") // the log now has a rejection for this key
			h.clock.Advance(72 * time.Hour)
			enginetest.Drain(t, h.engine)
			retry("first")

			h.delete(booking).is(200)
			move("extra-1", due, "cancelled").fails(409, "already_booked").field("booking_id", first.str("booking_id"))
			move("extra-1", 1, "amount").fails(409, "already_booked")
			move("extra-2", due, "reference").fails(409, "booking_changed")
		})
	}
}
