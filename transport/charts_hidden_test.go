package transport

import (
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/usherhq/usher/engine/access"
)

// storeVersion stores a chart of so many seats, and returns its SHA-256.
func (h *testServer) storeVersion(chartID string, seats int, key string) string {
	return h.put("/v1/charts/"+chartID, string(hallChart(seats).Encode()), key).is(201).str("sha256")
}

func (h *testServer) eventOn(chartID, venue string, day int, unpublished bool, key string) reply {
	return h.post("/v1/events", fmt.Sprintf(`{"venue_id":%q,"event_date":"2099-01-%02d","chart_id":%q,"unpublished":%t}`, venue, day, chartID, unpublished), key)
}

func TestHiddenVersionOfAChartOnSale(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newKeyedNode(t)
		for venue, h := range map[string]*testServer{"direct": n.testServer, "relayed": n.gateway(n.net, n.relay, "a")} {
			const visitor = "X-None: 1"
			owner := n.headerFor(access.Shop, venue)
			path := "/v1/charts/" + venue
			other := n.headerFor(access.Shop, venue+"-rival")
			gets := func(caller, sum string) reply { return h.get(path, caller).is(200).hasHeader("ETag", `"`+sum+`"`) }
			old := h.storeVersion(venue, 3, owner)
			h.eventOn(venue, venue, 1, false, owner).is(201)
			gets(visitor, old)
			secret := h.storeVersion(venue, 4, owner)
			event := h.eventOn(venue, venue, 2, true, owner).is(201).location()
			for _, outsider := range []string{visitor, other} {
				gets(owner, secret).hasHeader("Cache-Control", neverStored)
				gets(outsider, old).hasHeader("Cache-Control", neverStored)
				h.get(path+"?format=compact&sha256="+secret, owner).is(200).hasHeader("Cache-Control", neverStored)
				h.get(path+"?format=compact&sha256="+secret, outsider).fails(404, "unknown_chart")
				h.get(path+"?sha256="+old, outsider).is(200).hasHeader("Cache-Control", "public, max-age=31536000, immutable")
			}
			gets(n.headerFor(access.Door, venue), secret)
			rival := h.eventOn(venue, venue+"-rival", 1, false, other).is(201).field("chart_sha256", old).location()
			h.post(rival+"/chart", fmt.Sprintf(`{"chart_id":%q,"chart_sha256":%q}`, venue, secret), other).fails(404, "unknown_chart")

			corrected := h.storeVersion(venue, 5, owner) // no event is on it yet, and then none is on the one before it
			gets(other, old)
			h.post(event+"/chart", fmt.Sprintf(`{"chart_id":%q}`, venue), owner).is(200).field("chart_sha256", corrected)
			gets(other, old)
			h.patch(event, `{"unpublished":false}`, owner).is(200)
			gets(other, corrected).hasHeader("Cache-Control", "public, no-cache, max-age=0")
		}
	})
}

func TestAnEventShowsOnlyItsOwnVersion(t *testing.T) {
	h := newServer(t)
	a := h.headerFor(access.Shop, "a", "c")
	b := h.headerFor(access.Shop, "b")
	viewer := h.headerFor(access.Viewer, "a")
	old := h.storeVersion("a", 3, a)
	h.eventOn("a", "b", 1, true, b).is(201)
	secret := h.storeVersion("a", 4, a)
	h.get("/v1/charts/a?sha256="+secret, b).is(200) // its own event hides nothing from it
	h.eventOn("a", "c", 1, true, a).is(201)
	h.get("/v1/charts/a").fails(404, "unknown_chart")
	h.get("/v1/charts/a", b).hasHeader("ETag", `"`+old+`"`)
	h.get("/v1/charts/a?sha256="+secret, b).fails(404, "unknown_chart")
	h.eventOn("a", "b", 2, true, b).field("chart_sha256", old)

	h.get("/v1/charts", viewer).is(200).count("items", 0)
	h.eventOn("a", "b", 3, false, b).is(201)
	h.get("/v1/charts", viewer).field("items.0.sha256", old)
	h.get("/v1/charts/a/versions", viewer).count("items", 1).fields(fields{"items.0.sha256": old, "items.0.current": true})
	h.get("/v1/charts/a/versions", a).count("items", 2)
}

func TestPageHasOnlyTheChartsOfItsVenue(t *testing.T) {
	h, _ := twoVenues(t)
	key := h.headerFor(access.Shop, "hall", "hall.annex")
	h.storeVersion("hall.annex", 3, key)
	h.storeVersion("hall.lent", 4, key)
	h.eventOn("hall.lent", "hall.annex", 1, true, key).is(201)
	h.get("/v1/venues", key).count("items", 2)
	h.get("/v1/venues", key, hallPage).count("items", 1)
	h.get("/v1/charts", key, hallPage).count("items", 2).lacks("annex").field("items.1.events", 0)
	h.put("/v1/charts/hall.annex", string(hallChart(5).Encode()), key, hallPage).fails(403, "forbidden")
	h.delete("/v1/charts/hall.annex", key, hallPage).fails(403, "forbidden")
	h.delete("/v1/charts/hall.lent", key, hallPage).fails(409, "chart_in_use").lacks("annex")

	const night = `{"venue_id":%q,"event_date":"2099-02-01","chart_id":"hall","series":"tour","unpublished":true,"waiting_room":{"max_active":%d,"new_per_minute":60}}`
	h.post("/v1/events", fmt.Sprintf(night, "hall.annex", 5), key).is(201)
	h.post("/v1/events", fmt.Sprintf(night, "hall", 6), key, hallPage).invalid("waiting_room").lacks("annex")
}
