package transport

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/live"
)

const shopStock = "/v1/stocks/shop"

// adjust sends an adjustment of the stock shop, with its body as its idempotency key.
func (h *testServer) adjust(body string, headers ...string) reply {
	h.Helper()
	return h.post(shopStock+"/adjustments", body, append(headers, fmt.Sprintf("Idempotency-Key: %.128s", body))...)
}

func basket(counts string) string {
	return `{"stock_id":"shop","holder_id":"ada","counts":` + counts + `}`
}

func TestStockIsDeliveredHeldAndCounted(t *testing.T) {
	onNodeAndGateway(t, func(t *testing.T, h *testServer) {
		h.get(shopStock).fails(404, "unknown_event")
		for range 2 {
			h.adjust(`{"counts":{"caps":3,"socks":50},"reason":"delivery"}`).is(200).fields(fields{"stock_id": "shop", "items.socks.free": 50})
		}
		delivered := "If-None-Match: " + h.get(shopStock).is(200).header.Get("ETag")
		h.get(shopStock, delivered).is(304)

		// A retry may list the items in another order.
		held := h.post("/v1/reservations", basket(`{"socks":2,"caps":1}`), "Idempotency-Key: order").is(201)
		h.post("/v1/reservations", basket(`{"caps":1,"socks":2}`), "Idempotency-Key: order").is(201).field("hold_id", held.at("hold_id"))
		h.get(shopStock, delivered).is(200).fields(fields{"items.socks.free": 48, "items.socks.held": 2, "items.socks.on_hand": 50})

		h.post("/v1/reservations", basket(`{"socks":1,"caps":3}`)).fails(409, "out_of_stock").field("counts_left.caps", 2).field("counts_left.socks", nil)
		h.post("/v1/reservations", basket(`{"hats":1}`)).fails(404, "unknown_item")
		short := h.adjust(`{"counts":{"caps":-3,"socks":-49}}`).fails(409, "out_of_stock").field("counts_left.socks", 48)
		h.post("/v1/reservations", basket(`{"caps":3,"socks":49}`)).equals(strings.Replace(string(short.body), `"remembered":true,`, "", 1)) // a claim's refusal is encoded by hand
		h.adjust(`{"set":{"socks":40},"if_on_hand":{"socks":48}}`).fails(409, "count_changed").field("on_hand.socks", 50)
		h.adjust(`{"set":{"socks":40},"if_on_hand":{"socks":50},"override":true}`).is(200).field("items.socks.free", 38)

		h.patch(held.location(), `{"counts":{"caps":0,"socks":5}}`).is(200).count("areas", 1)
		h.get(shopStock + "?consistency=linearizable").is(200).fields(fields{"items.caps.free": 3, "items.socks.free": 35})

		newest := h.get(shopStock+"/adjustments?limit=1").is(200).count("items", 1).field("items.0.counts.socks", -10)
		h.get(shopStock+"/adjustments?consistency=leader&after="+newest.str("next")).is(200).count("items", 1).field("items.0.reason", "delivery")
		h.get("/v1/stocks?venue_id=shop&q=sho&consistency=leader").is(200).count("items", 1).field("items.0.stock_id", "shop")
		h.get("/v1/events").is(200).lacks(`"shop"`)
		h.get("/v1/feed?news=true").is(200).has(`"stock.changed"`)
		h.get("/v1/feed?news=true", "Accept: application/x-ndjson").is(200).has(`"stock.changed"`)
	})
}

func TestCountsInEveryKindOfClaim(t *testing.T) {
	onNodeAndGateway(t, func(t *testing.T, h *testServer) {
		h.adjust(`{"counts":{"socks":50},"prices":{"socks":{"amount":500,"currency":"EUR"}}}`).is(200)
		h.post("/v1/quotes", basket(`{"socks":2}`)).is(200).field("amount.amount", 1000)
		for _, send := range h.nestedWays() {
			send("POST", "/v1/reservations", basket(`{"socks":2}`)).is(201).field("areas.0.quantity", 2)
			send("POST", "/v1/reservations", basket(`{"socks":51}`)).fails(409, "out_of_stock").present("counts_left.socks")
		}
		h.post("/v1/stocks/shop:outlet/adjustments", `{"counts":{"caps":1}}`, "Idempotency-Key: 1").is(200)
		h.post("/v1/reservations", `{"holder_id":"bob","items":[{"stock_id":"shop","counts":{"socks":1}},{"stock_id":"shop:outlet","counts":{"caps":1}}]}`).is(201).count("items", 2)
		first := h.get("/v1/stocks?limit=1").is(200).field("items.0.stock_id", "shop")
		h.get("/v1/stocks?after="+first.str("next")).is(200).field("items.0.stock_id", "shop:outlet")

		// An event's areas are counted in the same way, also over several nights.
		nights, _ := h.season(2040, "hall", "hall", "hall")
		adjustment := fmt.Sprintf(`{"counts":{"pit":-90},%s}`, endingWith(nights[1]))
		h.post("/v1/events/"+nights[0]+"/adjustments", adjustment, "Idempotency-Key: works").is(200).field("items.pit.free", 10)
		h.claim(nights[1], "bob", `"counts":{"pit":4},`+endingWith(nights[2])).is(201)
		h.claim(nights[1], "bob", `"counts":{"pit":1},"seat_ids":["s1"]`).is(201)
		for night, free := range []int{10, 5, 96} {
			h.get("/v1/stocks/"+nights[night]).is(200).field("items.pit.free", free)
		}
		h.post("/v1/events/outlet/adjustments", `{"counts":{"caps":1}}`, "Idempotency-Key: 1").fails(404, "unknown_event")
	}, withAreas)
}

func TestBadCountsChangeNothing(t *testing.T) {
	h := newServer(t)
	h.adjust(`{"counts":{"socks":50}}`).is(200)
	before := string(h.get(shopStock).body)
	for counts, field := range map[string]string{
		`{"socks":1,"socks":2}`:          "counts.socks",
		`{"socks":1,"\u0073ocks":2}`:     "counts.socks",
		`{"socks":1.5}`:                  "counts.socks",
		`{"socks":"1"}`:                  "counts.socks",
		`{"socks":null}`:                 "counts.socks",
		`{"socks":99999999999999999999}`: "counts.socks",
		`{}`:                             "counts",
		`[]`:                             "counts",
	} {
		h.post("/v1/reservations", basket(counts)).invalid(field)
		h.adjust(`{"counts":` + counts + `}`).invalid(field)
	}
	for body, field := range map[string]string{
		basket(`{"socks":0}`):                                            "counts.socks",
		basket(`{"socks":-1}`):                                           "counts.socks",
		basket(`{"socks":1},"event_id":"shop"`):                          "event_id",
		basket(`{"socks":1},"areas":[{"area_id":"socks","quantity":1}]`): "areas",
		`{"stock_id":"shop","holder_id":"ada"}`:                          "counts",
	} {
		h.post("/v1/reservations", body).invalid(field)
	}
	h.adjust(`{"set":{"socks":1}}`).invalid("if_on_hand.socks")
	h.adjust(`{"set":{"socks":-1}}`).invalid("set.socks")
	h.adjust(`{"counts":` + manyItems(2049) + `}`).invalid("counts")
	h.post(shopStock+"/adjustments", `{"counts":{"socks":1}}`).invalid("Idempotency-Key")
	h.get(shopStock).equals(before)
}

// manyItems returns counts with one unit for each of n items.
func manyItems(n int) string {
	var items []string
	for i := range n {
		items = append(items, fmt.Sprintf(`"item%d":1`, i))
	}
	return "{" + strings.Join(items, ",") + "}"
}

func TestLargestStockFitsIntoOneAdjustment(t *testing.T) {
	newServer(t).adjust(`{"counts":`+manyItems(2048)+`}`).is(200).field("items.item2047.free", 1)
}

func TestStockHasTheSettingsOfAnEvent(t *testing.T) {
	h := newServer(t)
	h.post("/v1/events", `{"stock_id":"shop","venue_id":"hall"}`).invalid("venue_id")
	h.post("/v1/events", `{"stock_id":"shop","name":"Drop","limits":{"per_holder":2}}`).is(201).fields(fields{"event_id": "shop", "stock_id": "shop"})
	h.adjust(`{"counts":{"socks":50}}`).is(200)
	h.post("/v1/reservations", basket(`{"socks":3}`)).fails(409, "limit_exceeded")
	h.patch("/v1/events/shop", `{"stock_id":"other"}`).invalid("stock_id")
	h.patch("/v1/events/shop", `{"waiting_room":{"max_active":1,"new_per_minute":60}}`).is(200).field("name", "Drop")
	h.post("/v1/reservations", basket(`{"socks":1}`)).fails(403, "admission_required")
	h.post("/v1/events/shop/queue", `{"holder_id":"ada"}`).is(201)
}

func TestStockOfASecondOrganizer(t *testing.T) {
	h := newServer(t)
	admin := h.keyOf(access.Admin)
	own := h.keyOf(access.Shop, "shop")
	other := h.keyOf(access.Shop, "rival")
	const delivery = `{"counts":{"socks":50},"reason":"delivery"}`
	h.adjust(delivery, other).fails(403, "forbidden")
	h.post("/v1/events", `{"stock_id":"shop:outlet"}`, other).fails(403, "forbidden")
	h.adjust(delivery, own).is(200)
	h.get(shopStock+"/adjustments", own).is(200).field("items.0.by", "n")
	h.get("/v1/audit", admin).is(200).has(`"POST /v1/stocks/shop/adjustments"`, `"delivery"`)

	h.patch("/v1/venues/shop/quota", `{"events":1}`, admin).is(200)
	h.post("/v1/stocks/shop:outlet/adjustments", delivery, own, "Idempotency-Key: 1").fails(409, "quota_exceeded")

	h.get(shopStock, other).is(200)
	h.patch("/v1/events/shop", `{"unpublished":true}`, own).is(200)
	h.get(shopStock, own).is(200).hasHeader("Cache-Control", "private, no-store, stale-if-error=0")
	h.get(shopStock, other).fails(404, "unknown_event")
	h.get(shopStock).fails(404, "unknown_event")
}

// followCounts subscribes to the stock shop, and returns the first frame.
func (c *client) followCounts(id int) reply {
	c.Helper()
	c.send(`{"id":%d,"subscribe":{"stock_id":"shop"}}`, id)
	return c.read().field("id", id)
}

func TestCountsAreLive(t *testing.T) {
	onNodeAndGateway(t, func(t *testing.T, h *testServer) {
		h.dial(live.ProtocolJSON).followCounts(1).field("error.code", "unknown_event")
		h.adjust(`{"counts":{"caps":3,"socks":50}}`).is(200)
		clients := []*client{h.dial(live.ProtocolJSON), h.dial(live.ProtocolBin)}
		for i, c := range clients {
			c.followCounts(i).part("counts").fields(fields{"caps": 3, "socks": 50})
		}
		seats := h.dial(live.ProtocolJSON)
		seats.send(`{"id":0,"subscribe":{"event_id":"shop"}}`)
		seats.response(0, "snapshot")

		h.post("/v1/reservations", basket(`{"socks":2}`)).is(201)
		for _, c := range clients {
			c.read().equals(`{"stock_id":"shop","counts":{"socks":48}}`)
		}
		seats.next("delta").field("areas.0.1", 48)

		// A new item, whose name sorts first, brings all counts again.
		h.adjust(`{"counts":{"air":7}}`).is(200)
		for i, c := range clients {
			c.skipTo("id", i).fields(fields{"counts.caps": 3, "counts.socks": 48}).present("counts.air")
		}

		// The counts stay right when more than a million units have been delivered.
		shop := h.engine.Stock("shop")
		must(shop.Adjust(t.Context(), "pallets", engine.Counts{"socks": 999_000}))
		for i := range 999 {
			hold := must(shop.Hold(t.Context(), "", "bob", engine.Counts{"socks": 1000}))
			must(h.engine.Confirm(t.Context(), engine.ConfirmRequest{HoldID: hold.HoldID, Reference: fmt.Sprint(i)}))
		}
		h.adjust(`{"counts":{"socks":999000}}`).is(200).field("items.socks.sold", 999_000)
		h.post("/v1/reservations", basket(`{"socks":1}`)).is(201)
		for i, c := range clients {
			c.skipTo("counts.socks", 999_047)
			c.unsubscribe(i, "stock_id", "shop")
		}
		clients[0].followCounts(2).field("counts.air", 7)
	})
}

func TestCountsOfAnUnpublishedStockAreForStaff(t *testing.T) {
	onNodeAndGateway(t, func(t *testing.T, h *testServer) {
		key := h.keyOf(access.Shop, "shop")
		h.adjust(`{"counts":{"socks":50}}`, key).is(200)
		visitor := h.dial(live.ProtocolJSON)
		staff := h.dial(live.ProtocolJSON, key)
		visitor.followCounts(1).field("counts.socks", 50)
		staff.followCounts(1).field("counts.socks", 50)

		h.patch("/v1/events/shop", `{"unpublished":true}`, key).is(200)
		visitor.rejected(1, "unknown_event")
		h.adjust(`{"counts":{"socks":1}}`, key).is(200)
		staff.skipTo("counts.socks", 51)
	})
}

// TestEveryCallOfAnEventTakesAStock asks about a stock with a sale, in each route that names an event. A call that makes no sense for a
// stock may be rejected, but not for the ID.
func TestEveryCallOfAnEventTakesAStock(t *testing.T) {
	w := newRightsWorld(t)
	hold := must(w.e.Stock(hallStock).Hold(t.Context(), "", "ada", engine.Counts{"caps": 2}))
	sale := must(w.e.Confirm(t.Context(), engine.ConfirmRequest{HoldID: hold.HoldID, Reference: "order"}))
	for _, row := range rights {
		method, _, _ := strings.Cut(row.call, " ")
		w.nextHolder()
		r := row.ask(w)
		toStock := strings.NewReplacer(w.event, hallStock, url.QueryEscape(w.event), hallStock).Replace
		if named := r.path + r.body; toStock(named) == named || strings.Contains(named, w.event+":") {
			continue
		}
		r.path = toStock(r.path)
		r.body = toStock(r.body)
		got := w.overHTTP(w.as("admin"), method, r)
		got.require(got.status < 500 && got.code() != "unknown_event", "%s %s", row.call, row.about)
	}
	for _, format := range []string{"csv", "xlsx", "ndjson"} {
		w.h.get("/v1/bookings?event_id="+hallStock+"&format="+format, w.as("shop")).is(200)
	}
	w.h.get("/v1/bookings?format=csv&event_id="+hallStock, w.as("shop")).has(sale.BookingID)
}
