package transport

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/apidocs"
)

const reservedPrices = `,"prices":{"gold":{"amount":4000,"currency":"EUR"},"grey":{"amount":1000,"currency":"EUR"}},
	"ticket_types":{"child":{},"adult":{},"crew":{"gold":{"amount":0,"currency":"EUR"}},"member":{"gold":{"amount":2000,"currency":"EUR"}}},
	"reserved_types":{"crew":{},"member":{"channels":["fans"]}},"ticket_rules":{"child":{"needs":["adult","crew"]}},
	"seat_prices":{"s0":{"amount":9000,"currency":"EUR","ticket_types":{"crew":{"amount":0,"currency":"EUR"}}}},
	"channels":{"fans":{"key":"fans-2030","seat_ids":["s30"]},"sponsor":{"key":"sponsor-2030","seat_ids":["s31"]}},
	"channel_prices":{"fans":{"ticket_types":{"crew":{}}},"sponsor":{"prices":{"gold":{"amount":100,"currency":"EUR"}}}}`

func TestReservedTypesAndChannelPrices(t *testing.T) {
	h := newClaimServer(t, 40)
	e := h.event("2030-05-01", reservedPrices)
	path := "/v1/events/" + e
	h.patch(path, `{"reserved_types":{"press":{}}}`).invalid("reserved_types.press")
	h.patch(path, `{"reserved_types":{"crew":{}}}`).is(200).has("crew")
	id, shop, signing := h.key(`{"name":"web","role":"shop"}`)
	ann := bearer(id, signing, "ann", jwt.MapClaims{"events": []string{e}})
	fan := bearer(id, signing, "ann", jwt.MapClaims{"events": []string{e}, "channels": []string{"fans"}})
	otherFan := bearer(id, signing, "ann", jwt.MapClaims{"venues": "arena", "channels": []string{"fans"}})

	for _, p := range []string{path, "/v1/events"} {
		tag := h.get(p, shop).has("crew", "member", "sponsor", "reserved_types").hasHeader("Cache-Control", neverStored).header.Get("ETag")
		for _, outsider := range []string{"X-None: 1", ann, otherFan} {
			h.get(p, outsider, "If-None-Match: "+tag).is(200).has("child").lacks("crew", "member", "fans", "sponsor").hasHeader("Cache-Control", "no-cache, max-age=0")
		}
		h.get(p, fan).has("member", "fans").lacks("crew", "sponsor").hasHeader("Cache-Control", neverStored)
	}

	for _, way := range []string{
		`"seats":[{"seat_id":"s1","ticket_type":"%s"}]`, `"best":{"quantity":1,"ticket_types":{"%s":1}}`,
		`"areas":[{"area_id":"pit","quantity":1,"ticket_types":{"%s":1}}]`, `"areas":[{"area_id":"pit","quantity":1}],"ticket_types":{" %s":1}`,
	} {
		unknown := h.claim(e, "ann", fmt.Sprintf(way, "xxxx"), ann).fails(400, "bad_request").lacks("crew", "member")
		h.claim(e, "ann", fmt.Sprintf(way, "crew"), ann).equals(strings.ReplaceAll(string(unknown.body), "xxxx", "crew"))
		h.claim(e, "ann", fmt.Sprintf(way, "crew"), fan).fails(400, "bad_request")
		item := fmt.Sprintf(`{"event_id":%q,`+way+`}`, e, "member")
		h.post("/v1/reservations", ofItems(item), ann).fails(400, "bad_request")
		h.inBatch("POST", "/v1/reservations", item, ann).fails(400, "bad_request")
	}
	h.claim(e, "ann", `"seats":[{"seat_id":"s1","ticket_type":"child"}]`, ann).fails(409, "tickets_missing").lacks("crew")
	member := func(seat, key string) string {
		return fmt.Sprintf(`"seats":[{"seat_id":%q,"ticket_type":"member"}]%s`, seat, key)
	}
	h.claim(e, "ann", member("s1", `,"channel_key":"sponsor-2030"`), ann).invalid("seats[0].ticket_type")
	h.claim(e, "ann", member("s1", `,"channel_key":"wrong key"`), ann).fails(403, "channel_key_refused")
	h.claim(e, "ann", member("s30", `,"channel_key":"fans-2030"`), ann).is(201).field("price.places.0.ticket_type", "member")
	h.claim(e, "ann", member("s2", ""), fan).is(201).field("amount.amount", 2000)
	h.inBatch("POST", "/v1/reservations", fmt.Sprintf(`{"event_id":%q,"holder_id":"joe","seats":[{"seat_id":"s3","ticket_type":"crew"}]}`, e), shop).is(201).field("amount.amount", 0)
	if got := must(h.engine.Access().Audit(t.Context(), access.AuditQuery{Limit: 1})).Items[0]; got.Privilege != "staff_ticket" {
		t.Errorf("the newest entry of the audit log is %+v", got)
	}
}

func TestWrongVouchersAndKeysAreLimited(t *testing.T) {
	h, shop, buyer := limitedServer(t, CallerLimits{HolderGuesses: 3})
	h.patch(testEvent, `{"vouchers":{"SUMMER":{"percent":10}}}`, shop).is(200)
	claim := func(seat int, more string) string {
		return fmt.Sprintf(`{"event_id":%q,"seat_ids":["s%d"]%s}`, strings.TrimPrefix(testEvent, "/v1/events/"), seat, more)
	}
	for i, wrong := range []string{claim(0, `,"voucher":"WINTER"`), claim(0, `,"channel_key":"wrong key"`), `{"items":[` + claim(0, `,"voucher":"WINTER"`) + `]}`} {
		for k, send := range []func(method, path, body string, headers ...string) reply{h.call, h.apiPort().call, h.inBatch} {
			eve := buyer(fmt.Sprint("eve", i, k))
			for range 4 { // right codes cost nothing
				h.delete(send("POST", "/v1/reservations", claim(1, `,"voucher":"summer"`), eve).is(201).location(), eve).is(204)
			}
			for range 3 {
				a := send("POST", "/v1/reservations", wrong, eve)
				a.require(a.code() == "unknown_voucher" || a.code() == "channel_key_refused", "want a wrong code")
			}
			send("POST", "/v1/reservations", claim(1, `,"voucher":"summer"`), eve).fails(429, "rate_limited").has("holder-guesses")
			h.delete(send("POST", "/v1/reservations", claim(1, ""), eve).is(201).location(), eve).is(204)
		}
	}
}

// TestKeysOfAnyOfAreLimited, although the grant of a later item hides that they were wrong.
func TestKeysOfAnyOfAreLimited(t *testing.T) {
	h, shop, _ := limitedServer(t, CallerLimits{HolderGuesses: 3})
	var events []string
	for day := range 3 {
		spec := engine.EventSpec{VenueID: "hall", EventDate: fmt.Sprint("2030-06-1", day), ChartID: "hall"}
		events = append(events, must(h.engine.CreateEvent(t.Context(), spec)).EventID)
	}
	h.patch("/v1/events/"+events[1], `{"channels":{"fans":{"key":"fans-2030","seat_ids":["s1"]}}}`, shop).is(200)
	anyOf := func(keys ...string) string {
		var items []string
		for i, key := range keys {
			if key != "" {
				key = fmt.Sprintf(`,"channel_key":%q`, key)
			}
			items = append(items, fmt.Sprintf(`{"event_id":%q,"seat_ids":["s%d"]%s}`, events[i], i, key))
		}
		return `{"any_of":true,"items":[` + strings.Join(items, ",") + `]}`
	}
	key := h.keyFor(access.Shop)
	eve := bearer(key.KeyID, key.SigningKey, "eve", jwt.MapClaims{"events": events})
	for range 4 { // a key that is proved right costs nothing
		h.delete(h.post("/v1/reservations", anyOf("fans-2030", "fans-2030"), eve).is(201).location(), eve).is(204)
	}
	guesses := anyOf("wrong key", "other key", "")
	h.delete(h.post("/v1/reservations", guesses, eve).is(201).location(), eve).is(204)
	h.post("/v1/reservations", guesses, eve).fails(429, "rate_limited")
	h.post("/v1/reservations", anyOf("third key", "", ""), eve).is(201)
	h.post("/v1/reservations", anyOf("fourth key", "", ""), eve).fails(429, "rate_limited")
}

func TestVouchersOfPartiesAreGuessesToo(t *testing.T) {
	h, _, _ := limitedServer(t, CallerLimits{HolderGuesses: 2})
	key := h.keyFor(access.Shop)
	event := "hall:2030-07-01"
	eve := bearer(key.KeyID, key.SigningKey, "eve", jwt.MapClaims{"events": []string{event}})
	tickets := "/v1/waitlist/" + waitingParty(h, "eve") + "/tickets"
	h.call("PUT", tickets, `{"voucher":"summer"}`, eve).is(200).field("pricing.voucher", "pending")
	h.call("PUT", tickets, `{"voucher":"winter"}`, eve).fails(404, "unknown_voucher")
	h.post("/v1/events/"+event+"/waitlist", `{"quantity":1,"voucher":"spring"}`, eve).fails(404, "unknown_voucher")
	h.call("PUT", tickets, `{"voucher":"summer"}`, eve).fails(429, "rate_limited").has("holder-guesses")
}

// TestOnlyClaimsTakeGuessableSecrets fails when a call that buyers may make gets a voucher or a channel key. It must then use
// Limiter.Guess.
func TestOnlyClaimsTakeGuessableSecrets(t *testing.T) {
	var doc map[string]any
	check(json.Unmarshal(apidocs.OpenAPI(), &doc))
	var takes func(v any) bool
	takes = func(v any) bool {
		switch v := v.(type) {
		case []any:
			return slices.ContainsFunc(v, takes)
		case map[string]any:
			if ref, ok := v["$ref"].(string); ok {
				var at any = doc
				for _, name := range strings.Split(ref, "/")[1:] {
					at = at.(map[string]any)[name]
				}
				return takes(at)
			}
			for name, inner := range v {
				if name == "name" {
					name, _ = inner.(string) // of a parameter
				}
				if name == "voucher" || name == "channel_key" || takes(inner) {
					return true
				}
			}
		}
		return false
	}
	var found []string
	for path, methods := range doc["paths"].(map[string]any) {
		for method, o := range methods.(map[string]any) {
			o, _ := o.(map[string]any)
			if right, _ := o["x-right"].(string); access.Buyer.May(access.Right(right)) && (takes(o["parameters"]) || takes(o["requestBody"])) {
				found = append(found, method+" "+path)
			}
		}
	}
	slices.Sort(found)
	if !slices.Equal(found, []string{"patch /v1/reservations/{hold_id}", "post /v1/events/{event_id}/channel", "post /v1/events/{event_id}/packages/{name}/seats",
		"post /v1/events/{event_id}/queue", "post /v1/events/{event_id}/waitlist", "post /v1/quotes", "post /v1/reservations", "put /v1/waitlist/{entry_id}/tickets"}) {
		t.Errorf("buyers can send a voucher or a channel key to %q", found)
	}
}

func TestVoucherLists(t *testing.T) {
	h := newClaimServer(t, 40)
	e := h.event("2030-05-01", `,"prices":{"gold":{"amount":4000,"currency":"EUR"},"grey":{"amount":0,"currency":"EUR"}},"vouchers":{"SUMMER":{"percent":10}}`)
	event := "/v1/events/" + e
	path := event + "/vouchers"
	csv := "Content-Type: text/csv"

	h.post(path+"?allow_guessable=true", `{"items":[{"code":" gift-7kq4","amount":{"amount":500,"currency":"EUR"},"uses":1},{"code":"X","percent":5}]}`).is(200).
		field("added", 2)
	made := h.post(path, `{"count":2,"percent":50,"uses":1}`, "Idempotency-Key: k").is(200).count("made", 2).count("warnings", 0)
	h.post(path, `{"count":2,"percent":50,"uses":1}`, "Idempotency-Key: k").sameAs(made)
	h.post(path, `{"count":1,"amount":{"amount":100,"currency":"EUR"}}`).is(200).field("made.0.amount.amount", 100)
	h.post(path+"?percent=20&uses=1&currency=EUR&allow_guessable=true", "Code;Amount\nCARD-0001;\nCARD-0002;12,50\nsummer;\n", csv).is(200).
		field("added", 2).field("changed", 1)

	h.post(path+"?amount=12.50&currency=EUR&uses=1", "Code\nCARD-0002\n", csv).is(200).field("added", 0)

	h.claim(e, "ann", `"seat_ids":["s1"],"voucher":"card-0002"`).is(201).field("amount.amount", 2750)
	h.claim(e, "bob", `"seat_ids":["s2"],"voucher":"card-0002"`).fails(409, "voucher_used_up")
	h.claim(e, "bob", `"seat_ids":["s2"],"voucher":"summer"`).is(201).field("amount.amount", 3200)
	h.get(path+"?code=card-0002").count("items", 1).field("items.0.used", 1)
	next := h.get(path+"?limit=1").field("items.0.code", "SUMMER").str("next")
	next = h.get(path+"?limit=6&after="+next).field("items.0.code", "GIFT-7KQ4").count("items", 6).str("next")
	h.get(path+"?after="+next).count("items", 1).field("next", nil)
	h.get(path + "?after=x").invalid("after")
	all := h.get(path + "?format=csv").is(200).has("CARD-0002,,12.50,EUR,1,1")
	h.post(path, string(all.body), csv).is(200).field("changed", 8)
	h.get(path + "?format=csv").equals(string(all.body))

	for body, field := range map[string]string{
		`{"items":[{"code":"NEW-CODE","percent":5},{"code":"A"}]}`:            "items[1].percent",
		`{"items":[{"code":"ABCD","percent":5},{"code":"abcd","percent":5}]}`: "items[1].code",
		`{"count":1,"amount":{"amount":1,"currency":"USD"}}`:                  "items[0].amount.currency",
		"code,percent\nNEW-CODE,0.1":                                          "body",
		"code,amount,currency\nNEW-CODE,1.000,EUR":                            "body",
		"code,percent,until\nNEW-CODE,10,2030":                                "body",
		"code\nNEW-CODE":                                                      "body",
	} {
		h.unchecked().post(path, body, "Content-Type: application/octet-stream").invalid(field)
	}
	h.get(path+"?code=NEW-CODE").count("items", 0)

	h.delete(path + "/gift-7kq4").is(204)
	h.delete(path+"/gift-7kq4").fails(404, "unknown_voucher")
	h.patch(event, `{"vouchers":{"card-0001":null,"x":{"percent":7}}}`).is(200)
	h.get(path+"?code=x").field("items.0.percent", 7)
	h.post(path+"/withdraw", `{"items":[{"code":"summer"},{"code":"card-0001"}]}`).is(200).field("withdrawn", 1).field("unknown", 1)
	h.post(path+"/withdraw", string(all.body), csv).is(200).field("withdrawn", 5)
	h.claim(e, "eve", `"seat_ids":["s3"],"voucher":"summer"`).fails(404, "unknown_voucher")
	h.get(path).count("items", 0)
}

func TestOversizedSettingsNameTheLargest(t *testing.T) {
	h := newServer(t).unchecked()
	var list []string
	for i := range 1000 {
		list = append(list, fmt.Sprintf(`"A-LONG-GIFT-CARD-%06d":{"amount":{"amount":1000,"currency":"EUR"},"uses":1}`, i))
	}
	h.patch(testEvent, `{"allow_guessable":true,"vouchers":{`+strings.Join(list, ",")+`}}`).invalid("vouchers")
}
