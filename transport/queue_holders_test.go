package transport

import (
	"fmt"
	"net/url"
	"testing"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/live"
)

func withGuestsOnNodeAndGateway(t *testing.T, test func(t *testing.T, h guestServer)) {
	for name, gateway := range map[string]bool{"node": false, "gateway": true} {
		t.Run(name, func(t *testing.T) { test(t, newGuestServer(t, func(s *setup) { s.gateway = gateway })) })
	}
}

func TestQueueTicketActsOnlyForItsHolder(t *testing.T) {
	withGuestsOnNodeAndGateway(t, func(t *testing.T, h guestServer) {
		event := h.night("hall", 1, withGuests+withOnePlace)
		shop := h.keyFor(access.Shop)
		ada := bearer(shop.KeyID, shop.SigningKey, "ada", nil)
		h.post("/v1/events/"+event+"/queue", `{"holder_id":"first"}`, h.admin).is(201)
		place := h.post("/v1/events/"+event+"/queue", `{}`, ada).is(201)
		path := place.location()

		for _, other := range [][]string{{bearer(shop.KeyID, shop.SigningKey, "bob", nil)}, {h.guest(event, "").auth()}, {h.admin, "Usher-Holder: bob"}} {
			h.get(path, other...).fails(404, "unknown_ticket")
			h.inBatch("GET", path, "", other...).fails(404, "unknown_ticket")
			h.put(path+"/request", `{"quantity":1}`, other...).fails(404, "unknown_ticket")
			h.delete(path+"/request", other...).fails(404, "unknown_ticket")
			h.delete(path, other...).fails(404, "unknown_ticket")
			c := h.dial(live.ProtocolJSON, other...)
			c.send(`{"id":1,"subscribe":{"ticket":%q}}`, place.str("ticket"))
			c.rejected(1, "unknown_ticket")
		}

		for _, own := range [][]string{{ada}, {h.admin}, {h.admin, "Usher-Holder: ada"}} {
			h.put(path+"/request", `{"quantity":1}`, own...).is(200)
			h.get(path, own...).is(200).field("position", 1)
			h.dial(live.ProtocolJSON, own...).follow(1, "ticket", place.str("ticket")).field("request.quantity", 1)
		}
		h.delete(path, ada).is(204)
	})
}

// A shop that joins for its visitor hands the ticket to Usher's page, where the visitor is a guest.
func TestGuestOnlyWatchesTheTicketOfAShopsVisitor(t *testing.T) {
	const back = "https://shop.example/back"
	withGuestsOnNodeAndGateway(t, func(t *testing.T, h guestServer) {
		event := h.night("hall", 1, withGuests+fmt.Sprintf(`,"waiting_room":{"max_active":1,"new_per_minute":6000,"return_urls":[%q]}`, back))
		queue := "/v1/events/" + event + "/queue"
		first := h.post(queue, `{"holder_id":"first"}`, h.admin).is(201)
		place := h.post(queue, `{"holder_id":"ada","request":{"quantity":1}}`, h.admin).is(201)
		page := h.guest(event, "").auth()
		secrets := fields{"admission_token": nil, "request": nil, "hold_id": nil}

		c := h.dial(live.ProtocolJSON, page)
		c.follow(1, "ticket", place.str("ticket")).field("position", 1).fields(secrets)
		h.delete(place.location(), page).fails(404, "unknown_ticket")
		h.delete(place.location()+"/request", page).fails(404, "unknown_ticket")

		h.delete(first.location(), h.admin).is(204)
		c.skipTo("queue.state", "admitted").part("queue").fields(secrets)
		h.get(place.location()+"?return_url="+url.QueryEscape(back), page).is(200).fields(secrets).
			field("redirect_url", back+"?usher_ticket="+place.str("ticket"))
		h.get(place.location(), h.admin).present("admission_token", "hold_id")

		shop := h.keyFor(access.Shop)
		h.get(place.location(), bearer(shop.KeyID, shop.SigningKey, "bob", nil)).fails(404, "unknown_ticket")
	})
}
