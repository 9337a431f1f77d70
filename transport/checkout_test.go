package transport

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

const (
	termsURL     = "https://shop.example/terms/2030"
	askingForAll = `{"checkout":{"email":"required","name":"required","ticket_names":"required","terms_url":"` + termsURL + `"}}`
)

// checkoutServer has keys. It returns a shop's header, and a function that returns a buyer's.
func checkoutServer(t *testing.T) (h *testServer, shop string, buyer func(holder string) string) {
	t.Parallel()
	h = newServer(t, withAreas, engineConfig(func(c *engine.Config) { c.Groups = 2 }))
	id, shop, signing := h.key(`{"name":"web","role":"shop"}`)
	return h, shop, func(holder string) string { return bearer(id, signing, holder, nil) }
}

// order books a hold in the sandbox. details is empty or begins with a comma.
func (h *testServer) order(hold, details string, headers ...string) reply {
	h.Helper()
	return h.post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}%s}`, hold, details), headers...)
}

func TestCheckoutSettings(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	h.get(testEvent).lacks("checkout")
	plain := h.unchecked()
	plain.patch(testEvent, `{"checkout":{"email":"yes"}}`).invalid("checkout.email")
	plain.patch(testEvent, `{"checkout":{"phone":"required"}}`).invalid("checkout.phone")
	for _, address := range []string{"javascript:alert(1)", "//shop.example/terms", "terms.html", "https://a:b@shop.example/", "/" + strings.Repeat("x", 512)} {
		plain.patch(testEvent, fmt.Sprintf(`{"checkout":{"terms_url":%q}}`, address)).invalid("checkout.terms_url")
	}
	h.patch(testEvent, `{"checkout":{"email":"required","terms_url":" /terms "}}`).is(200).field("checkout.terms_url", "/terms")
	h.patch(testEvent, `{"checkout":{"name":"optional","terms_url":null}}`).is(200).part("checkout").members("email", "name")
	h.patch(testEvent, `{"checkout":{"name":null,"email":null}}`).is(200).lacks("checkout")
	h.get("/v1/events/"+h.event("2030-05-02", `,"checkout":{"ticket_names":"optional"}`)).field("checkout.ticket_names", "optional")
}

func TestBuyersMustGiveWhatTheCheckoutRequires(t *testing.T) {
	h, shop, buyer := checkoutServer(t)
	ann := buyer("ann")
	hold := h.claim(testEventID, "ann", `"seat_ids":["s1"],"areas":[{"area_id":"pit","quantity":2}]`, ann).is(201).str("hold_id")
	h.patch(testEvent, askingForAll, shop).is(200)

	details := ""
	for _, step := range [][2]string{{"email", `,"email":"ann@example.org"`}, {"buyer_name", `,"buyer_name":" Ann  Lée "`}} {
		h.order(hold, details, ann).invalid(step[0])
		details += step[1]
	}
	h.order(hold, details+`,"names":{"s1":" ","pit#1":"Bo"}`, ann).invalid("names.s1")
	h.order(hold, details+`,"names":{"s1":"Al","pit#1":"Bo"}`, ann).invalid("names.pit#2")
	details += `,"names":{"s1":"Al","pit#1":"Bo","pit#2":"Cy"}`
	h.order(hold, details, ann, "Idempotency-Key: k").invalid("accepted_terms")
	h.order(hold, details+`,"accepted_terms":["https://shop.example/terms/2029"]`, ann).invalid("accepted_terms")
	h.order(hold, details+`,"accepted_terms":["yes"]`, ann).invalid("accepted_terms[0]")
	h.get("/v1/reservations/"+hold, ann).field("status", "held").lacks("payment")

	accepted := details + `,"accepted_terms":["` + termsURL + `"]`
	sold := h.order(hold, accepted, ann, "Idempotency-Key: k").is(201).fields(fields{"buyer_name": "Ann Lée", "accepted_terms.0": termsURL}).present("terms_accepted_at")
	h.patch(testEvent, `{"checkout":{"terms_url":"/terms/2031"}}`, shop).is(200)
	h.order(hold, accepted, ann, "Idempotency-Key: k").is(201).field("booking_id", sold.str("booking_id"))
	h.order(hold, strings.Replace(accepted, "Ann", "Anne", 1), ann, "Idempotency-Key: k").fails(422, "idempotency_mismatch")

	h.get("/v1/bookings?name=lee+ann", shop).count("items", 1)
	h.patch(sold.location(), `{"buyer_name":"Ann Ito"}`, shop).is(200).fields(fields{"buyer_name": "Ann Ito", "terms_accepted_at": sold.str("terms_accepted_at")})
	h.get("/v1/bookings?name=lee", shop).count("items", 0)
	h.get("/v1/bookings?name=ito", shop, "Accept: text/csv").has(fmt.Sprintf(",%s,Ann Ito,%s,", sold.str("code"), termsURL))

	h.post("/v1/erasures", `{"email":"ann@example.org"}`, shop).is(202).field("erased.bookings", 1)
	h.get(sold.location(), shop).lacks("Ito", "ann@", `"Bo"`).fields(fields{"code": sold.str("code"), "accepted_terms.0": termsURL, "terms_accepted_at": sold.str("terms_accepted_at")})
	h.get("/v1/bookings?name=ito", shop).count("items", 0)
}

func TestStaffNeedNotAnswerTheCheckout(t *testing.T) {
	h, shop, buyer := checkoutServer(t)
	h.patch(testEvent, askingForAll, shop).is(200)
	h.order(h.claim(testEventID, "walk-in", `"seat_ids":["s1"]`, shop).str("hold_id"), "", h.keyOf(access.BoxOffice)).is(201).lacks("terms")
	h.order(h.claim(testEventID, "ann", `"seat_ids":["s2"]`, buyer("ann")).str("hold_id"), `,"accepted_terms":["/own"]`, shop).is(201).field("accepted_terms.0", "/own")
	item := `{"event_id":%q,"seat_ids":[%q],"order_reference":%[2]q,"booked_at":"2025-01-02T03:04:05Z"%s}`
	h.post("/v1/bookings/import", `{"items":[`+fmt.Sprintf(item, testEventID, "s3", "")+`,`+fmt.Sprintf(item, testEventID, "s4", `,"buyer_name":"Old Tom","accepted_terms":["/old"]`)+`]}`, shop).
		is(200).fields(fields{"items.0.status": "imported", "items.1.status": "imported"})
	h.get("/v1/bookings?name=tom", shop).fields(fields{"items.0.buyer_name": "Old Tom", "items.0.terms_accepted_at": "2025-01-02T03:04:05Z"})

	// An export that is imported elsewhere keeps the buyer's name, and does not put it on the tickets.
	file := h.get("/v1/bookings?name=tom", shop, "Accept: text/csv").is(200)
	other := h.post("/v1/events", `{"venue_id":"hall","event_date":"2030-06-01","chart_id":"hall"}`, shop).is(201).str("event_id")
	h.post("/v1/bookings/import-file", strings.ReplaceAll(string(file.body), testEventID, other), shop, "Content-Type: text/csv").is(200)
	h.get("/v1/bookings?event_id="+other, shop).field("items.0.buyer_name", "Old Tom").lacks(`"names"`)
}

func TestEachEventOfAHoldHasItsCheckout(t *testing.T) {
	h, shop, buyer := checkoutServer(t)
	ann := buyer("ann")
	h.patch(testEvent, `{"checkout":{"terms_url":"/first"}}`, shop).is(200)
	second := h.post("/v1/events", `{"venue_id":"hall","event_date":"2030-06-01","chart_id":"hall","checkout":{"ticket_names":"required","terms_url":"/second"}`+noCharge+"}", shop).is(201).str("event_id")
	hold := h.post("/v1/reservations", ofItems(fmt.Sprintf(`{"event_id":%q,"seat_ids":["s1"]},{"event_id":%q,"seat_ids":["s2"]}`, testEventID, second)), ann).is(201).str("hold_id")
	h.order(hold, `,"accepted_terms":["/first","/second"],"names":{"s1":"Al"}`, ann).invalid("names.s2")
	h.order(hold, `,"accepted_terms":["/first"],"names":{"s2":"Al"}`, ann).invalid("accepted_terms")
	sold := h.order(hold, `,"accepted_terms":["/second","/first","/second"],"names":{"s2":"Al"}`, ann).is(201).count("accepted_terms", 2)

	code := sold.str("code")
	h.get("/v1/bookings?event_id="+second+"&code="+code, shop).field("items.0.booking_id", sold.str("booking_id"))
	h.get(sold.location()+"/tickets", ann).fields(fields{"items.0.booking_code": code, "items.1.booking_code": code})
	h.get("/v1/events/"+second+"/tickets", shop).field("items.0.booking_code", code)
}

func TestBookingsAreFoundByCode(t *testing.T) {
	h, shop, buyer := checkoutServer(t)
	ann, bob := buyer("ann"), buyer("bob")
	sold := h.order(h.claim(testEventID, "ann", `"seat_ids":["s1"]`, ann).str("hold_id"), `,"email":"ann@example.org"`, ann).is(201)
	h.order(h.claim(testEventID, "bob", `"seat_ids":["s2"]`, bob).str("hold_id"), "", bob).is(201)
	code := sold.str("code")
	search := "/v1/bookings?code=" + url.QueryEscape(strings.NewReplacer("-", " ", "0", "o", "1", "l").Replace(strings.ToLower(code)))
	for _, caller := range []string{shop, ann, h.keyOf(access.BoxOffice, "hall")} {
		h.get(search, caller).is(200).count("items", 1).field("items.0.booking_id", sold.str("booking_id"))
	}
	for _, caller := range []string{bob, h.keyOf(access.BoxOffice, "arena")} {
		h.get(search, caller).is(200).count("items", 0)
	}
	for filter, want := range map[string]int{"holder_id=bob": 0, "status=cancelled": 0, "email=bob@example.org": 0, "email=ANN@example.org&event_id=" + testEventID: 1} {
		h.get(search+"&"+filter, shop).is(200).count("items", want)
	}
	h.get("/v1/bookings?code="+map[bool]string{true: "3", false: "2"}[code[0] == '2']+code[1:], shop).invalid("code")
	h.get("/v1/bookings?code="+sold.str("booking_id"), shop).invalid("code")

	h.post(sold.location()+"/move", `{"seats":{"s1":"s3"}}`, shop).is(200).field("code", code)
	h.delete(sold.location(), shop).is(200)
	h.get(search, shop).field("items.0.status", "cancelled")
	h.get("/v1/feed", shop).has(code)
}

func TestDisplayNames(t *testing.T) {
	h, shop, buyer := checkoutServer(t)
	h.patch(testEvent, `{"ticket_type_info":{"child":{"display_name":"Child"}}}`, shop).invalid("ticket_type_info.child")
	h.patch(testEvent, `{"ticket_types":{"child":{},"crew":{}},"reserved_types":{"crew":{}},"fees":{"service":{"per":"ticket","percent":10}},
		"ticket_type_info":{"child":{"display_name":"Child under 14"},"crew":{"display_name":"Stagehand"}}}`, shop).is(200).has("Stagehand")
	h.patch(testEvent, `{"fees":{"service":{"display_name":"Service\nfee"}}}`, shop).invalid("fees.service.display_name")
	h.patch(testEvent, `{"fees":{"service":{"display_name":"Service fee"}}}`, shop).is(200)
	h.get(testEvent, buyer("ann")).lacks("crew", "Stagehand").
		fields(fields{"ticket_type_info.child.display_name": "Child under 14", "fees.service.display_name": "Service fee", "fees.service.percent": 10})
	h.post("/v1/events", `{"venue_id":"hall","event_date":"2030-06-02","chart_id":"hall","ticket_types":{"child":{}},"ticket_type_info":{"child":{"display_name":"Child"}}}`, shop).
		is(201).field("ticket_type_info.child.display_name", "Child")
}

func TestBaseTypeHasAName(t *testing.T) {
	h, shop, buyer := checkoutServer(t)
	h.patch(testEvent, `{"ticket_type_info":{"":{"display_name":" "}}}`, shop).invalid("ticket_type_info..display_name")
	h.patch(testEvent, `{"ticket_types":{"crew":{}},"reserved_types":{"crew":{}},"ticket_type_info":{"":{"display_name":"Adult"}}}`, shop).is(200)
	h.get(testEvent, buyer("ann")).has(`"ticket_type_info":{"":{"display_name":"Adult"}}`)
	h.patch(testEvent, `{"ticket_type_info":{"":null}}`, shop).is(200).lacks("Adult")
}
