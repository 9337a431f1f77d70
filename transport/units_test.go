package transport

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// bookLodge books a double for the only night of a new series, which is therefore the current one.
func bookLodge(t *testing.T, h *testServer, day int, holder string) engine.Booking {
	h.putChart("lodge", hallChart(1, chart.Area{AreaID: "double", Name: "Double", Category: "grey", Capacity: 2, Units: []string{"101", "102"}}))
	date := time.Date(2040, 1, day, 0, 0, 0, 0, time.UTC)
	spec := engine.EventSpec{VenueID: "hall", ChartID: "lodge", Series: fmt.Sprint("lodge", day), EventDate: date.Format(time.DateOnly)}
	night := must(h.engine.CreateEvent(t.Context(), spec)).EventID
	hold := must(h.engine.Hold(t.Context(), engine.HoldRequest{EventID: night, HolderID: holder, Areas: []engine.AreaRequest{{AreaID: "double", Quantity: 1}}}))
	return must(h.engine.Book(t.Context(), engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"}))
}

func (w *rightsWorld) assign() asked {
	w.made++
	w.booking = bookLodge(w.T, w.h, w.made, w.holder).BookingID
	return asked{path: "/v1/bookings/" + w.booking + "/assign", body: "{}"}
}

func TestAssignOverHTTP(t *testing.T) {
	t.Parallel()
	h := newServer(t, withClock)
	b := bookLodge(t, h, 1, "ada")
	booking := "/v1/bookings/" + b.BookingID
	units := "/v1/events/" + b.EventID + "/units"
	assign := func(body string) reply {
		h.clock.Advance(time.Second)
		return h.post(booking+"/assign", body)
	}

	h.get(units).is(200).field("unassigned.0.booking_id", b.BookingID).field("ends_at", "2040-01-02T04:00:00Z")
	assign(`{}`).is(200).field("units.0.unit", "101").field("units.0.event_ids.0", b.EventID)
	assign(`{"exclude":["101"]}`).is(200).field("units.0.unit", "102")
	h.get(units).is(200).field("units.1.booking_id", b.BookingID)
	h.get("/v1/feed").is(200).field("items.0.type", "booking.assigned").field("items.0.data.units.0.unit", "102")
	assign(`{"exclude":["101","102"]}`).fails(409, "unit_unavailable")
	assign(`{"units":[]}`).invalid("units")
	assign(`{"units":["103"]}`).invalid("units")
	assign(`{"units":["101","102"]}`).invalid("units")
	assign(`{"exclude":["103"]}`).invalid("exclude")
	assign(`{"units":["101"],"exclude":["102"]}`).invalid("exclude")
	assign(`{"units":["101"],"unassign":true}`).invalid("unassign")
	assign(`{"unassign":true}`).is(200)
	h.get(booking+"/history").is(200).field("items.1.type", "assigned").field("items.2.units.0", "102").field("items.3.type", "unassigned")
	assign(`{"units":["102"]}`).is(200).field("units.0.unit", "102")
	h.delete(booking).is(200)
	assign(`{}`).fails(409, "not_current_night")
}

func TestAreaHasNoMorePlacesThanUnits(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	h.put("/v1/charts/inn", `{"categories":[{"name":"Room"}],
		"areas":[{"area_id":"double","name":"Double","category":"Room","capacity":1,"units":["101","102"]}]}`).is(201)
	night := h.post("/v1/events", `{"venue_id":"hall","chart_id":"inn","event_date":"2040-01-01"}`).is(201).str("event_id")
	adjustments := "/v1/stocks/" + night + "/adjustments"
	h.post(adjustments, `{"counts":{"double":2}}`, "Idempotency-Key: two").fails(409, "too_few_units")
	h.post(adjustments, `{"counts":{"double":1}}`, "Idempotency-Key: one").is(200)
	h.claim(night, "ada", `"areas":[{"area_id":"double","quantity":2}]`).is(201)
}
