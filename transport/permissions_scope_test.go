package transport

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"
)

// TestWhatIsOutOfScopeLooksMissing compares the responses about another holder's or another venue's object with those about
// one that does not exist: they are the same, even for a request that the owner has made with the same idempotency key.
func TestWhatIsOutOfScopeLooksMissing(t *testing.T) {
	w := newRightsWorld(t)
	outside := slices.DeleteFunc(slices.Clone(w.callers), func(c caller) bool {
		return !slices.Contains([]string{"another", "elsewhere", "shop'"}, c.column)
	})
	const once = "Idempotency-Key: once"
	for name, row := range map[string]struct {
		method, path, body string // {id} is the object
		id                 func() string
	}{
		"a hold":              {"GET", "/v1/reservations/{id}", "", func() string { return w.newHold().HoldID }},
		"a hold, newest":      {"GET", "/v1/reservations/{id}?consistency=linearizable", "", func() string { return w.newHold().HoldID }},
		"to extend":           {"POST", "/v1/reservations/{id}/extend", `{"fencing_token":1,"ttl_seconds":60}`, func() string { return w.newHold().HoldID }},
		"to extend, wrongly":  {"POST", "/v1/reservations/{id}/extend", `{"fencing_token":1,"ttl_seconds":0}`, func() string { return w.newHold().HoldID }},
		"to release":          {"DELETE", "/v1/reservations/{id}", "", func() string { return w.newHold().HoldID }},
		"to release, wrongly": {"DELETE", "/v1/reservations/{id}?fencing_token=99999", "", func() string { return w.newHold().HoldID }},
		"to pay":              {"POST", "/v1/bookings", `{"hold_id":"{id}","payment":{"method":"sandbox"}}`, func() string { return w.newHold().HoldID }},
		"to pay, wrongly":     {"POST", "/v1/bookings", `{"hold_id":"{id}","payment":{"method":"gold"}}`, func() string { return w.newHold().HoldID }},
		"sold already":        {"POST", "/v1/bookings", `{"hold_id":"{id}","payment":{"method":"sandbox"}}`, func() string { return w.newBooking().HoldID }},
		"a booking":           {"GET", "/v1/bookings/{id}", "", func() string { return w.newBooking().BookingID }},
		"to cancel":           {"DELETE", "/v1/bookings/{id}", "", func() string { return w.newBooking().BookingID }},
		"to cancel some":      {"POST", "/v1/bookings/{id}/cancel", `{"seat_ids":["none"]}`, func() string { return w.newBooking().BookingID }},
	} {
		for _, c := range outside {
			w.nextHolder()
			id := row.id()
			ask := func(caller, id string) reply {
				with := strings.NewReplacer("{id}", id)
				headers := []string{caller}
				if row.method != "GET" {
					headers = append(headers, once)
				}
				return w.h.call(row.method, with.Replace(row.path), with.Replace(row.body), headers...)
			}
			missing := id[:len(id)-3] + "000"
			before := ask(c.header(w.holder), id)
			ask(w.as("shop"), id)
			after, none := ask(c.header(w.holder), id), ask(c.header(w.holder), missing)
			for _, got := range []reply{before, after} {
				if text := strings.ReplaceAll(string(got.body), id, missing); got.status != none.status || text != string(none.body) || got.status < 400 {
					t.Errorf("%s for %s: %d %s\nand one that does not exist: %d %s", name, c.name, got.status, text, none.status, none.body)
				}
			}
		}
	}
}

// TestWhatATokenAllows tries what a buyer can ask for besides its own name: a tier, the events of others in one request, a
// holder in the header, and an idempotency key that another buyer has used.
func TestWhatATokenAllows(t *testing.T) {
	w := newRightsWorld(t)
	seat := func() string { return fmt.Sprintf(`"seat_ids":[%q]`, w.seat()) }
	shopID, _, signing := w.h.key(`{"name":"web","role":"shop","venues":["hall"]}`, w.as("admin"))
	token := func(holder string, tier, origin any) string {
		return bearer(shopID, signing, holder, jwt.MapClaims{"events": []string{w.event, w.queued}, "venues": nil, "tier": tier, "origin": origin})
	}
	ann := token("ann", nil, nil)
	bob := token("bob", nil, nil)
	gold := token("ann", "gold", nil)
	claim := func(more string) string { return fmt.Sprintf(`{"event_id":%q,%s%s}`, w.event, seat(), more) }

	w.h.post("/v1/reservations", claim(`,"tier":"gold"`), ann).fails(403, "forbidden")
	w.h.post("/v1/reservations", claim(`,"tier":"gold"`), gold).is(201)
	w.h.post("/v1/reservations", claim(""), ann, "Usher-Holder: bob").fails(403, "forbidden")
	w.h.post("/v1/events/"+w.queued+"/queue", fmt.Sprintf(`{"nights":[%q]}`, w.arena), ann).fails(404, "unknown_event")
	w.h.get("/v1/bookings", ann, "Usher-Holder: bob").fails(403, "forbidden")

	// Two buyers may use the same idempotency key. Each has its own response.
	both := claim("")
	first := w.h.post("/v1/reservations", both, ann, "Idempotency-Key: cart-1").is(201)
	again := w.h.post("/v1/reservations", both, ann, "Idempotency-Key: cart-1").is(201)
	first.field("hold_id", again.at("hold_id"))
	w.h.post("/v1/reservations", both, bob, "Idempotency-Key: cart-1").fails(409, "seats_unavailable")
	w.h.post("/v1/reservations", claim(""), bob, "Idempotency-Key: cart-1").is(201)

	// A page of another website learns nothing of a token that is not for it.
	there := token("ann", nil, "https://shop.example")
	w.h.post("/v1/reservations", claim(""), there).is(201)
}

// TestSeriesOfAnotherVenue: a key of one venue does not add to another's series, whose events share a waiting room.
func TestSeriesOfAnotherVenue(t *testing.T) {
	w := newRightsWorld(t)
	night := func(venue, date string) string {
		return fmt.Sprintf(`{"venue_id":%q,"event_date":%q,"chart_id":"hall","series":"tour","waiting_room":{"max_active":1,"new_per_minute":1}}`, venue, date)
	}
	w.h.post("/v1/events", night("arena", "2099-01-01"), w.as("shop'")).is(201)
	w.h.post("/v1/events", night("hall", "2099-01-02"), w.as("shop")).is(201)
	w.h.patch("/v1/events/hall:2099-01-02/room", `{"state":"closed"}`, w.as("shop")).is(200)
	w.h.get("/v1/events/arena:2099-01-01/room", w.as("shop'")).is(200).field("state", "open")
}
