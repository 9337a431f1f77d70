package transport

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestSeasonPasses(t *testing.T) {
	h := newServer(t)
	var nights []string
	for _, date := range []string{"2099-01-01", "2099-01-02"} {
		nights = append(nights, enginetest.Hall(t, h.engine, func(s *engine.EventSpec) {
			s.Series = "league"
			s.EventDate = date
			s.TicketTypes = map[string]map[string]engine.Money{"child": {}}
		}))
	}
	price := engine.Money{Amount: 5000, Currency: "EUR"}
	must(h.engine.PutPackage(t.Context(), engine.PackageChange{EventID: nights[0], Name: "season", PackageSpec: engine.PackageSpec{
		EventIDs: nights, Prices: map[string]engine.Money{"seated": price, "standing": price},
	}}))
	held := must(h.engine.Hold(t.Context(), engine.HoldRequest{
		EventID: nights[0], Package: "season", HolderID: "ada", SeatIDs: []string{"A-1"}, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}},
		Tickets: []engine.TicketRequest{{SeatID: "A-1", Type: "child"}},
	}))
	booking := h.pay(held.HoldID).is(201).location()
	h.patch(booking, `{"names":{"A-1":"Tom"}}`).is(200)
	all := h.get(booking+"/tickets").is(200).count("passes", 2).count("passes.0.event_ids", 2).
		fields(fields{"passes.0.package": "season", "passes.0.name": "Tom", "passes.0.ticket_type": "child", "passes.1.area_id": "pit"})
	pass, ticket := all.str("passes.0.pass_id"), all.str("passes.0.ticket_ids.1")
	scan := func(night int) reply {
		return h.post("/v1/checkins", fmt.Sprintf(`{"ticket":%q,"event_id":%q}`, all.str("passes.0.ticket"), nights[night]))
	}
	h.get("/v1/tickets/" + pass + "/code").is(200).has("<svg")
	h.get("/v1/events/"+nights[1]+"/tickets").is(200).field("items.0.pass_hash", boxoffice.PassHash(pass))
	h.get("/v1/events/"+nights[1]+"/door-list").is(200).field("items.0.passes.0.ticket_id", ticket)

	h.post(booking+"/reissue", `{"event_ids":["`+testEventID+`"]}`).fails(400, "bad_request").field("field", "event_ids")
	h.post(booking+"/reissue", `{"event_ids":[]}`).fails(400, "bad_request")
	h.post(booking+"/reissue", `{"event_ids":["`+nights[0]+`"]}`).is(200)
	scan(0).fails(409, "ticket_ended").field("reason", "reissued")
	h.get("/v1/events/"+nights[0]+"/door-list").is(200).field("items.0.passes.0.reason", "reissued")
	scan(1).is(201).fields(fields{"ticket_id": ticket, "name": "Tom"})
	h.post(booking+"/reissue", `{}`).is(200)
	h.get("/v1/tickets/"+pass+"/code").fails(409, "ticket_ended")
}
