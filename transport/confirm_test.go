package transport

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
)

func (h *testServer) confirm(hold, reference string, headers ...string) reply {
	h.Helper()
	return h.post("/v1/reservations/"+hold+"/confirm", fmt.Sprintf(`{"reference":%q}`, reference), headers...)
}

func confirmFrame(hold, reference string) string {
	return fmt.Sprintf(`{"call":"POST /v1/reservations/%s/confirm","body":{"reference":%q}}`, hold, reference)
}

func TestConfirmOverHTTP(t *testing.T) {
	t.Parallel()
	h := newServer(t, withClock)
	hold := h.hold("s0")
	late := h.hold("s1")
	lost := h.hold("s2")
	h.post("/v1/reservations/"+hold+"/confirm", `{}`).invalid("reference")
	first := h.confirm(hold, "order-1").is(201).fields(fields{"payment_id": "order-1", "payment_status": "elsewhere", "amount.amount": 5000})
	h.get(first.location()).count("tickets", 1).field("ledger.entries.0.method", "elsewhere")

	h.clock.Advance(time.Hour)
	h.hold("s2")
	h.confirm(late, "order-2").is(201).field("seat_ids.0", "s1")
	h.confirm(lost, "order-3").fails(410, "hold_expired").field("retryable", false)

	// Only its booking tells whose a forgotten hold was.
	h.clock.Advance(time.Hour)
	h.forgetHolds(testEventID)
	h.get("/v1/reservations/"+hold).fails(404, "unknown_hold")
	own, other := h.keyOf("box-office", "hall"), h.keyOf("box-office", "club")
	h.confirm(hold, "order-1", own).is(201).equals(string(first.body))
	h.confirm(hold, "order-4", own).fails(409, "already_booked").field("booking_id", first.str("booking_id"))
	h.confirm(hold, "order-1", other).fails(404, "unknown_hold")
	h.delete(first.location(), own).is(200).fields(fields{"owed.amount": 5000, "payment_status": "elsewhere"})
}

func TestConfirmStoresTheOrder(t *testing.T) {
	onNodeAndGateway(t, func(t *testing.T, h *testServer) {
		h.patch(testEvent, `{"checkout":{"terms_url":"`+termsURL+`"}}`).is(200)
		sold := h.post("/v1/reservations/"+h.hold("s0")+"/confirm", `{"reference":"pay-1","order_reference":"order-1","seller":"Web shop",
			"email":"ada@example.org","buyer_name":"Ada Müller","language":"de","names":{"s0":"Bo"},"metadata":{"crm":12},
			"accepted_terms":["`+termsURL+`"]}`).is(201)
		h.get(sold.location()).is(200).fields(fields{
			"payment_id": "pay-1", "order_reference": "order-1", "ledger.entries.0.seller": "Web shop", "email": "ada@example.org",
			"buyer_name": "Ada Müller", "language": "de", "names.s0": "Bo", "metadata.crm": 12, "accepted_terms.0": termsURL,
		})
	})
}

// A proxy that lets buyers reach their holds and the levels also lets them reach the paths below these.
func TestBuyerWhomAProxyNamesCannotConfirmOrAdjust(t *testing.T) {
	onNodeAndGateway(t, func(t *testing.T, h *testServer) {
		const buyer = "Usher-Holder: ada"
		h.adjust(`{"counts":{"socks":5}}`).is(200)
		hold := h.post("/v1/reservations", basket(`{"socks":2}`), buyer).is(201).str("hold_id")

		h.confirm(hold, "unpaid", buyer).fails(403, "forbidden")
		h.post("/v1/batch", `{"calls":[`+confirmFrame(hold, "unpaid")+`]}`, buyer).is(200).has(`"forbidden"`)
		h.adjust(`{"counts":{"socks":-1}}`, buyer).fails(403, "forbidden")
		h.post("/v1/events/shop/adjustments", `{"counts":{"socks":-1}}`, buyer, "Idempotency-Key: loss").fails(403, "forbidden")
		h.get(shopStock+"/adjustments", buyer).fails(403, "forbidden")

		h.get(shopStock + "?consistency=linearizable").is(200).fields(fields{"items.socks.free": 3, "items.socks.held": 2})
		h.confirm(hold, "order-1").is(201)
	})
}

func TestConfirmALease(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	lease := h.claim(testEventID, "ann", `"seat_ids":["s3"],"mode":"lease","ttl_seconds":60`).is(201)
	body := `{"reference":"order-1","fencing_token":` + lease.str("fencing_token") + `}`
	h.post(lease.location()+"/confirm", body).is(201).field("seat_ids.0", "s3")
}

func TestConfirmIsRetriedInAnotherWay(t *testing.T) {
	onNodeAndGateway(t, func(t *testing.T, h *testServer) {
		for i, call := range h.nestedWays() {
			hold := h.hold(fmt.Sprint("s", i))
			first := call("POST", "/v1/reservations/"+hold+"/confirm", `{"reference":"order-1"}`).is(201)
			h.confirm(hold, "order-1").is(201).field("booking_id", first.str("booking_id"))
		}
	})
}

func TestConfirmationsOfABatchShareOneEntry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const n = 3 * 64
		h := newServer(t, seats(n), withLogMetrics)
		frames := make([]string, n)
		for i := range frames {
			frames[i] = confirmFrame(h.hold(fmt.Sprint("s", i)), fmt.Sprint("r", i))
		}
		commands, entries := h.logged("commands"), h.logged("entries")
		answers := h.batch(frames)
		commands = h.logged("commands") - commands
		entries = h.logged("entries") - entries
		if commands != n || entries != 1 {
			t.Errorf("%d confirmations took %d commands in %d entries", n, commands, entries)
		}

		audited := h.get("/v1/audit?limit=1000").count("items", n)
		for i, retry := range h.batch(frames) {
			first := answers[i].is(201).fields(fields{"payment_id": fmt.Sprint("r", i), "seat_ids.0": fmt.Sprint("s", i)})
			retry.is(201).equals(string(first.body))
			audited.occurs(first.location(), 1)
		}
	})
}

func TestConfirmationsOfABatchFailAlone(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	twice, rival := h.hold("s0"), h.hold("s1")
	got := h.batch([]string{
		confirmFrame(twice, "a"), confirmFrame(twice, "a"), confirmFrame("hold_none", "b"), confirmFrame(h.hold("s2"), ""),
		confirmFrame(rival, "c"), confirmFrame(rival, "d"),
	})
	got[1].is(201).equals(string(got[0].is(201).body))
	got[2].fails(404, "unknown_hold")
	got[3].invalid("reference")
	winner, loser := got[4], got[5]
	if loser.status == 201 {
		winner, loser = loser, winner
	}
	loser.fails(409, "already_booked").field("booking_id", winner.is(201).str("booking_id"))
}

func TestStockBookingHasCountsAndARowForEachUnit(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	must(h.engine.Stock("shop").Adjust(h.Context(), "delivery", engine.Counts{"socks": 9}))
	held := h.post("/v1/reservations", `{"event_id":"shop","holder_id":"ann","areas":[{"area_id":"socks","quantity":3}]}`).is(201).field("counts.socks", 3)
	h.get(held.location()).field("counts.socks", 3)
	sold := h.confirm(held.str("hold_id"), "order-1").is(201).field("counts.socks", 3)
	h.get(sold.location()).field("counts.socks", 3).occurs("ticket", 0)
	h.get("/v1/bookings?event_id=shop&format=csv").is(200).occurs("socks", 3)
}
