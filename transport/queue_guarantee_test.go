package transport

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/transport/internal/live"
)

// guaranteedRoom promises all 20 seats to two buyers.
const guaranteedRoom = `{"max_active":10,"new_per_minute":6000,"per_holder":10,"guarantee":true}`

func TestGuaranteeReachesFollowers(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		n.patch(testEvent, `{"waiting_room":`+guaranteedRoom+`}`, n.admin).is(200).field("waiting_room.guarantee", true)
		join := func(holder string) reply { return g.post(testEvent+"/queue", `{}`, n.buyer(holder)).is(201) }
		ann := join("ann").field("guaranteed", 10)
		join("bob")
		cy := join("cy").fields(fields{"reason": "guarantee", "guaranteed": nil})
		time.Sleep(2 * time.Second)
		g.get(testEvent+"/room/progress").field("held_by_guarantee", true)
		n.get(testEvent+"/room", n.admin).fields(fields{"promised": 20, "limited_by": "guarantee"})
		g.dial(live.ProtocolJSON, n.buyer("cy")).follow(1, "ticket", cy.str("ticket")).field("reason", "guarantee")

		held := g.post("/v1/reservations", `{"event_id":"`+ann.str("event_id")+`","best":{"quantity":3}}`, n.buyer("ann"), "Admission-Token: "+ann.str("admission_token")).is(201)
		atNode := n.dial(live.ProtocolJSON, n.buyer("ann"))
		atGateway := g.dial(live.ProtocolJSON, n.buyer("ann"))
		atNode.follow(1, "ticket", ann.str("ticket")).field("guaranteed", 7)
		atGateway.follow(1, "ticket", ann.str("ticket")).field("guaranteed", 7)
		g.delete(held.location(), n.buyer("ann"))
		atNode.next("queue").field("guaranteed", 10)
		atGateway.next("queue").field("guaranteed", 10)
	})
}

func TestOnlyStaffOverrideAGuarantee(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		id, event := h.roomEvent("2030-06-01", goldAndChild, guaranteedRoom)
		h.post(event+"/queue", `{"holder_id":"ann"}`).is(201)
		h.post(event+"/queue", `{"holder_id":"bob"}`).is(201)
		needsOverride := func(send func(path, body string, headers ...string) reply, path, body string) reply {
			send(path, `{`+body+`}`).has("places_promised").has("override")
			return send(path, `{`+body+`,"override":true}`).has("overridden")
		}
		claim := `"event_id":"` + id + `","holder_id":"zed","seat_ids":["s1"]`
		h.post("/v1/reservations", `{`+claim+`,"override":true}`).invalid("override")
		held := needsOverride(h.post, "/v1/counter/reservations", claim)
		needsOverride(h.patch, "/v1/counter/reservations/"+held.str("hold_id"), `"seat_ids":["s1","s2"]`)
		needsOverride(h.post, event+"/seats", `"action":"block","seat_ids":["s3"]`)
		needsOverride(h.patch, event, `"channels":{"fans":{"key":"fan-club-key","seat_ids":["s4"]}}`)
		needsOverride(h.post, "/v1/bookings/import", `"items":[{"event_id":"`+id+`","seat_ids":["s5"],"order_reference":"17"}]`)
		h.putChart("smaller", hallChart(19))
		needsOverride(h.post, event+"/chart", `"chart_id":"smaller"`)

		const file, asCSV = "order_reference,seat_id\n18,s6\n", "Content-Type: text/csv"
		h.post("/v1/bookings/import-file?event_id="+id, file, asCSV).has("places_promised")
		h.post("/v1/bookings/import-file?override=true&event_id="+id, file, asCSV).has("overridden")
	})
}

func TestLimitOfATourSaysThatItCountsAllNights(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	const series, room = `,"series":"tour"`, `{"max_active":10,"new_per_minute":6000,"per_holder":4}`
	friday, path := h.roomEvent("2030-06-07", series, room)
	saturday, _ := h.roomEvent("2030-06-08", series, room)
	token := "Admission-Token: " + h.post(path+"/queue", `{"holder_id":"ada"}`).is(201).str("admission_token")
	h.claim(friday, "ada", `"seat_ids":["s0","s1","s2"]`, token).is(201)
	h.claim(saturday, "ada", `"seat_ids":["s0","s1"]`, token).fails(409, "limit_exceeded").fields(fields{"all_nights": true, "limit": 4, "has": 3})
	h.claim(saturday, "ada", `"seat_ids":["s0"]`, token).is(201)
}
