package transport

import "testing"

func TestProductLimitAndReturns(t *testing.T) {
	onNodeAndGateway(t, func(t *testing.T, h *testServer) {
		const shop = "/v1/events/shop"
		h.adjust(`{"counts":{"air.42":3,"air.43":3,"socks":50}}`).is(200)
		h.patch(shop, `{"limits":{"per_product":{"air":1,"socks":9}}}`).is(200)
		h.patch(shop, `{"limits":{"per_product":{"socks":null}}}`).is(200).fields(fields{"limits.per_product.air": 1, "limits.per_product.socks": nil})
		h.patch(shop, `{"limits":{"per_product":{"air.42":1}}}`).fails(400, "bad_request")

		held := h.post("/v1/reservations", basket(`{"air.42":1,"socks":10}`)).is(201)
		cancel := "/v1/bookings/" + h.post(held.location()+"/confirm", `{"reference":"order"}`).str("booking_id") + "/cancel"
		h.post("/v1/reservations", basket(`{"air.43":1}`)).fails(409, "limit_exceeded").fields(fields{"product": "air", "limit": 1, "has": 1})

		const damaged = `{"counts":{"air.42":1},"restock":false}`
		h.post(cancel+"/preview", damaged).is(200)
		h.post(cancel, damaged).fails(400, "bad_request").field("field", "Idempotency-Key")
		h.post(cancel, `{"counts":{}}`, "Idempotency-Key: k").fails(400, "bad_request").field("field", "counts")
		h.post(cancel, `{"counts":{"socks":-1}}`, "Idempotency-Key: k").fails(400, "bad_request").field("field", "counts.socks")
		h.post(cancel, `{"counts":{"socks":11}}`, "Idempotency-Key: k").fails(400, "bad_request").has("only 10")
		h.post(cancel, `{"counts":{"hats":1}}`, "Idempotency-Key: k").fails(404, "unknown_item")
		for range 2 {
			h.post(cancel, damaged, "Idempotency-Key: damaged").is(200)
			h.post(cancel, `{"counts":{"socks":1}}`, "Idempotency-Key: too small").is(200).field("areas.0.quantity", 9)
		}
		h.get(shopStock+"?consistency=linearizable").is(200).field("items.socks.free", 41).has(`"air.42":{"free":2,"held":0,"sold":0`)
		h.post("/v1/reservations", basket(`{"air.43":1}`)).is(201)
		h.patch(shop, `{"limits":{"per_product":{"air":null}}}`).is(200).field("limits", nil)
	})
}
