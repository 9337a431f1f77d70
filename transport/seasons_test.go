package transport

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

const seasonSettings = `"show_time":"15:00","name":"Match","prices":{"gold":{"amount":5000,"currency":"EUR"},"grey":{"amount":3000,"currency":"EUR"}},
	"ticket_types":{"child":{}},"fees":{"order":{"per":"booking","amount":{"amount":200,"currency":"EUR"}}},"guest_checkout":true`

func packageBody(gold int, nights ...string) string {
	return fmt.Sprintf(`{"event_ids":%s,"prices":{"gold":{"amount":%d,"currency":"EUR"}}}`, must(json.Marshal(nights)), gold)
}

// season creates a series with a night at each venue, and the package "season", whose gold places cost 100.00. It returns the
// nights and the package's path.
func (h *testServer) season(year int, venues ...string) (nights []string, path string) {
	h.Helper()
	for i, venue := range venues {
		body := fmt.Sprintf(`{"venue_id":%q,"event_date":"%d-06-0%d","chart_id":"hall","series":"y%[2]d",%[4]s}`, venue, year, i+1, seasonSettings)
		nights = append(nights, h.post("/v1/events", body).is(201).str("event_id"))
	}
	path = "/v1/events/" + nights[0] + "/packages/season"
	h.put(path, packageBody(100_00, nights...)).is(200)
	return nights, path
}

func seasonSeat(seat string) string { return `"package":"season","seat_ids":["` + seat + `"]` }

// hasColumns checks some columns of a CSV response. names, and each row in want, are separated by commas.
func (a reply) hasColumns(names string, want ...string) {
	a.t.Helper()
	var lines []string
	rows := must(csv.NewReader(bytes.NewReader(bytes.TrimPrefix(a.is(200).body, []byte("\ufeff")))).ReadAll())
	for _, row := range rows[1:] {
		var cells []string
		for name := range strings.SplitSeq(names, ",") {
			cells = append(cells, row[slices.Index(rows[0], name)])
		}
		lines = append(lines, strings.Join(cells, ","))
	}
	a.require(slices.Equal(lines, want), "%s are %q, want %q", names, lines, want)
}

func TestPackageIsDefinedAndSold(t *testing.T) {
	t.Parallel()
	h := newServer(t, withAreas, withCounter)
	nights, season := h.season(2040, "hall", "hall", "hall")
	last := "/v1/events/" + nights[2]
	h.put(season, `{"display_name":"All","ticket_types":{"child":{"gold":{"amount":4000,"currency":"EUR"}}},`+packageBody(100_00, nights...)[1:]).is(200).field("display_name", "All")
	h.put(season, packageBody(1, nights[0])).invalid("event_ids")
	h.get(last+"/packages").is(200).count("items.0.nights", 3).fields(fields{"items.0.offers.0.first_price.amount": 102_00, "items.0.offers.1.ticket_type": "child"})

	empty := "If-None-Match: " + h.get(season+"/seats?format=packed").is(200).header.Get("ETag")
	h.get(season+"/seats?format=packed", empty).is(304)
	h.claim(nights[2], "bob", `"seat_ids":["s2"],"areas":[{"area_id":"pit","quantity":3}]`).is(201)
	h.get(season+"/seats?format=packed", empty).is(200).hasHeader("Usher-Areas", "97,0")
	h.get(season + "/seats").is(200).fields(fields{"seats.0.status": "available", "seats.1.status": "blocked", "seats.2.status": "booked"})
	h.claim(nights[0], "ann", seasonSeat("s2")).fails(409, "seats_unavailable").field("event_id", nights[2]).count("alternatives", 0)
	h.claim(nights[0], "ann", seasonSeat("s1")).fails(409, "not_in_package")
	h.post("/v1/reservations", `{"package":"season",`+ofItems(seatAt(nights[0], "s0"))[1:]).invalid("package")

	ask := func(seat string) string {
		return fmt.Sprintf(`{"event_id":%q,"holder_id":"ann",%s}`, nights[1], seasonSeat(seat))
	}
	sold := fields{"package": "season", "event_id": nights[0], "amount.amount": 102_00}
	h.post("/v1/quotes", ask("s0")).is(200).fields(sold).count("event_ids", 3)
	h.post("/v1/counter/reservations", ask("s4")).is(201).fields(sold)
	h.apiPort().post("/v1/reservations", ask("s6")).is(201).fields(sold)
	held := h.inBatch("POST", "/v1/reservations", ask("s0")).is(201).fields(sold)
	held = h.patch(held.location(), `{"seat_ids":["s8"]}`).is(200).fields(sold)
	h.pay(held.str("hold_id")).is(201).fields(sold).fields(fields{"series": "y2040", "items.2.seat_ids.0": "s8"})

	h.patch(last, `{"onsale_at":"2039-01-01T00:00:00Z","taxes":{"VAT":{"percent":10}}}`).is(200)
	h.get(last + "/packages").fields(fields{"items.0.onsale_at": "2039-01-01T00:00:00Z", "items.0.offers.0.plus_tax": true})
	h.post("/v1/reservations", ask("s0")).fails(409, "not_on_sale")
	h.delete(season).is(204)
	h.get(season+"/seats").fails(404, "unknown_package")
}

func TestPackageMarksOffersThatNobodyCanGet(t *testing.T) {
	t.Parallel()
	h := newServer(t, withAreas)
	nights, season := h.season(2040, "hall", "hall")
	first := "/v1/events/" + nights[0]
	h.put(season, `{"ticket_types":{"child":{"gold":{"amount":4000,"currency":"EUR"}}},`+packageBody(100_00, nights...)[1:]).is(200)
	h.patch(first, `{"ticket_type_info":{"child":{"from":"2039-01-01"}}}`).is(200)
	h.get(first + "/packages").is(200).fields(fields{"items.0.offers.0.sold_out": nil, "items.0.offers.1.ticket_type_status": "upcoming"})
	h.claim(nights[1], "ann", `"seat_ids":["s0","s2","s4","s6","s8","s10","s12","s14","s16","s18"],"areas":[{"area_id":"pit","quantity":100}]`).is(201)
	h.get(first+"/packages").is(200).field("items.0.offers.0.sold_out", true)
}

func TestNightsChangeAlone(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	nights, _ := h.season(2040, "hall", "hall", "hall", "hall")
	booking := h.pay(h.claim(nights[0], "ann", seasonSeat("s0")).is(201).str("hold_id")).is(201).location()
	on := func(night int, more string) string { return fmt.Sprintf(`{"event_ids":[%q]%s}`, nights[night], more) }
	sheet := func(night int, more string) reply {
		return h.get("/v1/bookings?format=csv&event_id=" + nights[night] + more)
	}

	h.post(booking+"/cancel", `{"event_ids":[]}`).invalid("event_ids")
	h.post(booking+"/cancel", `{"seat_ids":["s0"]}`).invalid("event_ids")
	h.post(booking+"/cancel/preview", on(0, "")).is(200).field("refund", 25_00)
	h.post(booking+"/cancel", on(0, ""), "Idempotency-Key: k").is(200).fields(fields{"event_id": nights[1], "items.0.status": "cancelled", "status": "booked"})
	h.post(booking+"/cancel", on(1, ""), "Idempotency-Key: k").fails(422, "idempotency_mismatch")
	h.settled(booking)
	sheet(0, "&readable=true").hasColumns("Status,Net", "Cancelled,2.00")
	h.post(booking+"/move", on(1, `,"seats":{"s0":"s2"}`)).is(200).fields(fields{"items.1.seat_ids.0": "s2", "items.2.seat_ids.0": "s0"})

	h.post(booking+"/resale", on(2, "")).is(200).field("items.0.event_id", nights[2])
	h.post(booking+"/resale", on(3, "")).is(200)
	sheet(2, "").hasColumns("net,for_resale,booking_fee,package", "2500,2500,0,season")
	h.delete(booking + "/resale?event_id=" + nights[3]).is(200).fields(fields{"items.0.status": "on_sale", "items.1.status": "taken_back"})
	h.post("/v1/events/"+nights[3]+"/cancel", `{"reason":"frost","dry_run":true}`).is(200).fields(fields{"cancellation.series_bookings": 1, "cancellation.multi_event_bookings": 0})
}

func TestExchangeInExports(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	nights, _ := h.season(2040, "hall", "hall")
	booking := h.pay(h.claim(nights[0], "ann", `"seat_ids":["s1"]`).is(201).str("hold_id")).is(201).location()
	exchange := fmt.Sprintf(`{"event_id":%q,"seats":{"s1":"s0"},"payment":{"method":"sandbox"}}`, nights[1])
	h.post(booking+"/move/preview", exchange).is(200).field("due", 20_00)
	h.post(booking+"/move", exchange).is(200).fields(fields{"event_id": nights[1], "items.0.status": "exchanged"})
	h.settled(booking).field("ledger.net", 52_00)

	const list = "/v1/bookings?format=csv&holder_id=ann"
	h.get(list).hasColumns("net,price,booking_fee,transferred", "5200,5000,200,0")
	h.get(list+"&event_id="+nights[0]).hasColumns("status,net,price,booking_fee,transferred", "cancelled,200,,200,-3000")
	h.get(list+"&event_id="+nights[1]).hasColumns("net,price,booking_fee,transferred", "5000,5000,0,3000")
	h.get(list+"&ledger=true&event_id="+nights[0]).hasColumns("type,net,transferred", "payment,3200,0", "transfer_out,-3000,-3000")
	h.get(list+"&readable=true").hasColumns("Status,Paid,Exchanged,Net", "Paid,20.00,30.00,50.00", "Exchanged,32.00,-30.00,2.00")
	report := "/v1/events/" + nights[1] + "/report"
	h.get(report + "?by=payment_method").is(200).fields(fields{"total.transferred.amount": 30_00, "items.0.transferred.amount": 30_00})
	h.get(report+"?format=csv").hasColumns("paid,net,transferred", "2000,5000,3000")
	h.get(report+"?format=csv&readable=true").hasColumns("Exchanged,Net", "30.00,50.00")
}

func TestVoucherOfASeries(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	nights, _ := h.season(2040, "hall", "hall")
	first := "/v1/events/" + nights[0]
	second := "/v1/events/" + nights[1]
	h.post(first+"/vouchers?scope=series", "code,percent,uses\nONLY-ONCE,10,1\n", "Content-Type: text/csv").is(200)
	h.post(second+"/vouchers", string(h.get(first+"/vouchers?format=csv").body), "Content-Type: text/csv").is(200)
	h.claim(nights[0], "ann", `"seat_ids":["s0"],"voucher":"ONLY-ONCE"`).is(201)
	h.claim(nights[1], "bob", `"seat_ids":["s0"],"voucher":"ONLY-ONCE"`).fails(409, "voucher_used_up")
	h.get(second + "/vouchers").fields(fields{"items.0.scope": "series", "items.0.used": 1})
	h.post(first+"/vouchers", `{"count":1,"percent":5,"scope":"series"}`).is(200).field("made.0.scope", "series")
	h.post(first+"/series/vouchers?scope=series&amount=5&currency=EUR&uses=2&valid_until=2040-01-01&tickets=4&tickets_per_use=3", "code\nRUNS\n", "Content-Type: text/csv").is(200)
	h.get(second+"/vouchers?format=csv&code=RUNS").hasColumns("amount,uses,tickets,tickets_per_use,scope", "5.00,2,4,3,series")
	third := h.event("2040-07-01", `,"series":"y2040","vouchers":{"EVERY":{"percent":5,"scope":"series"}}`)
	h.get("/v1/events/"+third+"/vouchers").field("items.0.scope", "series")
	h.post(testEvent+"/vouchers", `{"count":1,"percent":5,"scope":"series"}`).fails(400, "bad_request")
}

// A tour plays at the hall and the arena. Callers of the hall name its night, and must not get at the other one.
func TestOtherNightsStayOutOfScope(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	nights, season := h.season(2040, "hall", "arena", "hall")
	own, ownSeason := h.season(2041, "hall", "hall")
	single := h.pay(h.claim(nights[0], "ann", `"seat_ids":["s2"]`).str("hold_id")).is(201).location()
	whole := h.pay(h.claim(nights[0], "ann", seasonSeat("s4")).str("hold_id")).is(201).location()
	held := h.claim(nights[0], "ann", seasonSeat("s6")).is(201).location()
	_, admin, _ := h.key(`{"name":"root","role":"admin"}`)
	id, shop, signing := h.key(`{"name":"web","role":"shop","venues":["hall"]}`, admin)
	guest := h.guest(nights[0], "").auth()
	before := h.get("/v1/events/" + nights[1]).is(200)

	claim := fmt.Sprintf(`{"event_id":%q,%s}`, nights[0], seasonSeat("s0"))
	for _, caller := range [][]string{{shop, "Usher-Holder: ann"}, {bearer(id, signing, "ann", nil)}, {guest}} {
		h.post("/v1/reservations", claim, caller...).fails(403, "forbidden")
		h.inBatch("POST", "/v1/reservations", claim, caller...).fails(403, "forbidden")
		h.apiPort().post("/v1/reservations", claim, caller...).fails(403, "forbidden")
		h.post("/v1/quotes", claim, caller...).fails(403, "forbidden")
		h.patch(held, `{"seat_ids":["s0"]}`, caller...).fails(404, "unknown_hold")
		h.post(whole+"/resale", fmt.Sprintf(`{"event_ids":[%q]}`, nights[0]), caller...).fails(404, "unknown_booking")
	}
	h.claim(own[0], "ann", seasonSeat("s0"), bearer(id, signing, "ann", jwt.MapClaims{"events": own[:1]})).fails(403, "forbidden")
	h.put(season, packageBody(1, nights[0], nights[2]), shop).fails(403, "forbidden")
	h.put(season+"2", packageBody(1, nights...), shop).fails(403, "forbidden")
	h.put(ownSeason, packageBody(1, own[0], nights[0]), shop).fails(400, "bad_request")
	h.delete(season, shop).fails(403, "forbidden")
	for _, route := range []string{"/move", "/move/preview"} {
		h.post(single+route, fmt.Sprintf(`{"event_id":%q}`, nights[1]), shop).fails(404, "unknown_event")
	}
	for _, route := range []string{"/cancel", "/resale"} {
		h.post(single+route, fmt.Sprintf(`{"event_ids":[%q]}`, nights[1]), shop).fails(400, "bad_request")
	}
	for _, r := range []struct{ to, from string }{{ownSeason, nights[1]}, {ownSeason, nights[0]}, {season, own[0]}} {
		h.post(r.to+"/renewals", renewalBody(r.from, time.Now().Add(time.Hour), ""), shop).fails(404, "unknown_event")
	}
	h.get(season+"/renewals", shop).fails(404, "unknown_event")
	h.get("/v1/events/" + nights[1]).sameAs(before)
	h.get(season + "/seats").is(200)

	// Another organizer's series of the same name is another series.
	_, club, _ := h.key(`{"name":"club","role":"shop","venues":["club"]}`, admin)
	other := h.post("/v1/events", `{"venue_id":"club","event_date":"2040-06-09","chart_id":"hall","series":"y2040",`+seasonSettings+`}`, club).is(201)
	h.get(other.location()+"/packages", club).count("items", 0)
	h.claim(other.str("event_id"), "ann", seasonSeat("s0"), club).fails(404, "unknown_package")
	h.post(single+"/move", fmt.Sprintf(`{"event_id":%q}`, other.str("event_id")), admin).invalid("event_id")
}

// Each guard is set on the last night only, and the claim names the first.
func TestPackageObeysEveryNight(t *testing.T) {
	t.Parallel()
	for settings, code := range map[string]string{
		`{"guest_checkout":false}`:                                   "guest_checkout_off",
		`{"unpublished":true}`:                                       "unknown_package",
		`{"limits":{"per_holder":1}}`:                                "limit_exceeded",
		`{"reserved_types":{"child":{}}}`:                            "bad_request",
		`{"channels":{"club":{"key":"club-key","seat_ids":["s0"]}}}`: "seats_unavailable",
	} {
		h := newServer(t)
		nights, season := h.season(2040, "hall", "hall")
		h.patch("/v1/events/"+nights[1], settings).is(200)
		_, admin, _ := h.key(`{"name":"root","role":"admin"}`)
		guest := h.guest(nights[0], "").auth()
		claim := fmt.Sprintf(`{"event_id":%q,"package":"season","seats":[{"seat_id":"s0"},{"seat_id":"s2","ticket_type":"child"}]}`, nights[0])
		h.post("/v1/reservations", claim, guest).field("code", code)
		h.inBatch("POST", "/v1/reservations", claim, guest).field("code", code)
		switch code {
		case "unknown_package":
			list := strings.TrimSuffix(season, "/season")
			h.get(list, admin).count("items", 1).hasHeader("Cache-Control", neverStored)
			h.get(list).count("items", 0)
			h.get(season+"/seats", admin).is(200).hasHeader("Cache-Control", neverStored)
			h.get(season+"/seats").fails(404, code)
		case "bad_request":
			h.inBatch("POST", "/v1/reservations", claim, admin, "Usher-Holder: ann").is(201)
			h.get("/v1/audit", admin).field("items.0.privilege", "staff_ticket")
		}
	}
}

func TestPackageOfAChannel(t *testing.T) {
	t.Parallel()
	h := newServer(t, seats(1), withAreas, config(func(c *Config) {
		c.People.Hold = true
		c.Limits.Callers.HolderGuesses = 1
	}))
	nights, season := h.season(2040, "hall", "hall")
	h.patch("/v1/events/"+nights[0]+"/series", `{"channels":{"club":{"key":"club-key","seat_ids":["s0"]}}}`).is(200)
	hidden := h.event("2040-07-01", `,"series":"y2040","unpublished":true`)
	id, shop, signing := h.key(`{"name":"web","role":"shop"}`)
	ann, member := bearer(id, signing, "ann", nil), bearer(id, signing, "bob", jwt.MapClaims{"channels": "club"})
	const free, taken = "AA==", "Ag=="
	h.post(season+"/seats", `{}`, ann).fields(fields{"packed": taken, "areas.0.free": 100})
	h.post(season+"/seats", `{}`, member).field("packed", free)
	h.get(season+"/seats", member).field("seats.0.status", "booked")
	h.post(season+"/seats", `{"channel":"club"}`, shop).field("packed", free)
	h.post(season+"/seats", `{"channel":"club"}`, ann).fails(403, "forbidden")
	h.claim(nights[1], "bob", seasonSeat("s0"), member).fails(403, "check_required")
	h.claim(hidden, "bob", seasonSeat("s0"), member).fails(404, "unknown_event") // such a night has no bot check
	solved := solve(h.post(season+"/seats", clubKey, ann))
	h.post(season+"/seats", clubKey, ann, solved).field("packed", free)
	h.post(season+"/seats", `{"channel_key":"wrong"}`, ann, solved).fails(403, "channel_key_refused")
	h.post(season+"/seats", clubKey, ann, solved).fails(429, "rate_limited")
}
