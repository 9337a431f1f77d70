package transport

import (
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/live"
)

func TestSalesOfAStockAreForItsStaff(t *testing.T) {
	onNodeAndGateway(t, func(t *testing.T, h *testServer) {
		id, shop, signing := h.key(`{"name":"web","role":"shop"}`)
		h.adjust(`{"counts":{"socks":9876}}`, shop).is(200)
		hold := h.post("/v1/reservations", basket(`{"socks":731}`), shop).is(201)
		h.post(hold.location()+"/confirm", `{"reference":"order"}`, shop).has("book_")
		h.post("/v1/reservations", basket(`{"socks":412}`), shop).is(201)
		secrets := []string{":9876", ":731", ":412", ":9145"}

		// Staff read first and last, so that no cache may pass their view on, or keep the visitors' from them.
		others := []string{noKey, bearer(id, signing, "ada", nil), h.keyOf(access.Shop, "rival")}
		for _, path := range []string{shopStock, "/v1/events/shop", "/v1/events/shop/seats", "/v1/events/shop/seats?versions=1"} {
			ofStaff := h.get(path, shop).is(200)
			for _, caller := range others {
				seen := h.get(path, caller).is(200).has(`"free":8733`)
				for _, secret := range secrets {
					seen.lacks(secret + ",").lacks(secret + "}")
				}
			}
			if !strings.Contains(path, "/seats") {
				public := "If-None-Match: " + h.get(path).header.Get("ETag")
				h.get(path, shop, public).is(200).has(":731").hasHeader("Cache-Control", "private, no-store, stale-if-error=0")
				h.get(path, "If-None-Match: "+ofStaff.header.Get("ETag")).is(200)
			}
		}
		h.get(shopStock).has(`"items":{"socks":{"free":8733}}`).field("free_only", true)
		h.get("/v1/events/shop/heat").is(200).fields(fields{"won": 0, "attempts": 0})
		h.get("/v1/events/shop/onsale", shop).is(200).field("places.booked", 731)

		// A change of the settings sends the event to those who watch it.
		visitor := h.dial(live.ProtocolJSON)
		visitor.send(`{"id":0,"subscribe":{"event_id":"shop","topic":"settings"}}`)
		visitor.response(0, "settings")
		h.patch("/v1/events/shop", `{"name":"Outlet"}`, shop).is(200)
		visitor.skipTo("settings.event.name", "Outlet").has(`"free":8733`).lacks(":731,").lacks(":731}").lacks(":9876")
	})
}

func TestOrderFromTwoStocksHasAllItsCounts(t *testing.T) {
	h := newServer(t, withAreas)
	for stock, counts := range map[string]engine.Counts{"shop": {"caps": 9, "socks": 9}, "shop:outlet": {"caps": 9, "belts": 9}} {
		must(h.engine.Stock(stock).Adjust(t.Context(), "delivery", counts))
	}
	const items = `{"stock_id":"shop","counts":{"caps":1,"socks":2}},{"stock_id":"shop:outlet","counts":{"caps":3,"belts":1}}`
	whole := fields{"counts.caps": 4, "counts.socks": 2, "counts.belts": 1}
	parts := fields{"items.0.counts.caps": 1, "items.0.counts.belts": nil, "items.1.counts.caps": 3, "items.1.counts.belts": 1}

	hold := h.post("/v1/reservations", `{"holder_id":"ada","items":[`+items+`]}`).is(201).fields(whole).fields(parts)
	h.get(hold.location()).is(200).fields(whole).fields(parts)
	sale := h.post(hold.location()+"/confirm", `{"reference":"order"}`).fields(whole).fields(parts)
	h.get("/v1/bookings/" + sale.str("booking_id")).is(200).fields(whole).fields(parts)
	h.get("/v1/feed").is(200).part("items.0.data").fields(whole).fields(parts)
	h.get("/v1/bookings?format=csv&holder_id=ada").is(200).occurs(",caps,", 4).occurs(",belts,", 1)
	h.get("/v1/bookings?format=csv&event_id=shop:outlet").is(200).occurs(",caps,", 3).lacks(",socks,")
	h.get("/v1/bookings?format=csv&holder_id=ada&readable=true").is(200).occurs(",belts,", 1).occurs(",socks,", 2)

	nights, _ := h.season(2040, "hall", "hall")
	withSeat := `{"holder_id":"bob","items":[{"event_id":"` + nights[0] + `","seat_ids":["s1"],"counts":{"pit":1}},` + items + `]}`
	h.post("/v1/reservations", withSeat).is(201).fields(whole).fields(fields{"counts.pit": nil, "items.0.counts": nil, "items.2.counts.caps": 3})
}
