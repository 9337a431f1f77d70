package transport

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine/access"
)

// storeVersion stores a chart of so many seats, and returns its SHA-256.
func (h *testServer) storeVersion(chartID string, seats int, key string) string {
	return h.put("/v1/charts/"+chartID, string(hallChart(seats).Encode()), key).is(201).str("sha256")
}

func (h *testServer) eventOn(chartID, venue string, day int, unpublished bool, key string) reply {
	return h.post("/v1/events", fmt.Sprintf(`{"venue_id":%q,"event_date":"2099-01-%02d","chart_id":%q,"unpublished":%t}`, venue, day, chartID, unpublished), key)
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
