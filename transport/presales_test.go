package transport

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

const clubKey = `{"channel_key":"club-key"}`

func TestAPatchMergesAPresale(t *testing.T) {
	h := newServer(t, withAreas)
	event := "/v1/events/" + h.event("2099-06-01", `,"onsale_at":"2099-03-01T10:00:00Z","channels":{"club":{"key":"club-key","presale":{"from":"2099-02-01T10:00:00Z","all_seats":true}}}`)
	club := func(patch string) reply { return h.patch(event, `{"channels":{"club":`+patch+`}}`) }
	h.post(event+"/channel", clubKey).is(200).fields(fields{"channel": "club", "presale.all_seats": true, "seat_ids": "[]"})
	club(`{"presale":{"until":"2099-02-02T10:00:00Z"}}`).is(200).fields(fields{"presale_at": "2099-02-01T10:00:00Z", "presales.club.all_seats": true})
	club(`{"seat_ids":["s2","s1"]}`).is(200).present("presales.club.until")
	club(`{"presale":{"until":"2099-01-01"}}`).invalid("channels.club.presale.until")
	club(`{"presale":{"from":null}}`).invalid("channels.club.presale.from")
	club(`{"presale":{"until":null,"all_seats":false}}`).is(200).part("presales").part("club").members("from")
	club(`{"presale":null}`).is(200).lacks("presale")
	h.post(event+"/seats", `{"action":"allot","channel":"club","areas":[{"area_id":"hill","quantity":3}]}`, freshKey()).is(200)
	h.post(event+"/channel", clubKey).is(200).fields(fields{"presale": nil, "seat_ids": "[s1 s2]", "areas": "[map[area_id:hill quantity:3]]"})
}

func TestAPresaleHasItsOwnLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		id, event := h.roomEvent("2030-06-01", fmt.Sprintf(`,"onsale_at":"2030-03-01T10:00:00Z","channels":{"club":{"key":"club-key","seat_ids":["s0","s1","s2"],"presale":{"from":%q}}}`,
			time.Now().Add(time.Minute).Format(time.RFC3339)), roomForTen)
		key, shop, signing := h.key(`{"name":"web","role":"shop"}`)
		fan, bob := bearer(key, signing, "ann", jwt.MapClaims{"channels": []string{"club"}}), bearer(key, signing, "bob", nil)
		h.get(event, fan).present("presales.club.from")
		h.get(event, bob).present("presale_at").lacks("club")
		h.post(event+"/channel", `{}`, fan).is(200).field("seat_ids", "[s0 s1 s2]")
		h.post(event+"/channel", `{}`, bob).fails(403, "channel_key_refused")

		joined := h.post(event+"/queue", `{}`, fan).is(201).field("channel", "club")
		line := "?line=" + joined.str("line_id")
		h.post(event+"/queue", `{"channel":"club"}`, fan).is(200)
		h.post(event+"/queue", `{"channel":""}`, fan).is(201).lacks("club")
		h.post(event+"/queue", `{"channel":"club"}`, bob).fails(403, "forbidden")
		h.inBatch("POST", event+"/queue", clubKey, bob).is(201)
		h.post(event+"/queue", `{"holder_id":"eve","channel":"club"}`, shop).is(201)
		h.get(event+"/room", shop).fields(fields{"in_lobby": 1, "lines.0.waiting": 3, "lines.0.line_id": joined.at("line_id")})
		h.get(event+"/room"+line, shop).fields(fields{"in_lobby": 3, "channel": "club"})
		h.get(event+"/room/demand"+line, shop).field("people", 3)
		h.patch(event+"/room"+line, `{"max_active":5}`, shop).field("max_active", 5)
		h.get(event+"/room", shop).field("max_active", 10)
		time.Sleep(2 * time.Second)
		for range 2 { // the second time from the cache
			h.get(event + "/room/progress" + line).fields(fields{"in_lobby": 3, "nights.0.stock.left": 3, "line_id": joined.at("line_id")})
			h.get(event + "/room/progress").fields(fields{"in_lobby": 1, "nights.0.stock.left": 17, "line_id": nil})
			h.get(event+"/room/progress?line=club").fails(404, "no_waiting_room")
		}

		before := h.get(event + "/room/progress")
		h.post(event+"/seats", `{"action":"block","seat_ids":["s9"]}`, shop).is(200)
		time.Sleep(time.Minute)
		h.get(event+"/room/progress", "If-None-Match: "+before.header.Get("ETag")).is(200).fields(fields{"version": before.at("version"), "nights.0.stock.left": 16})
		h.get(event + "/room/draw" + line).fields(fields{"done": true, "entrants": 3})
		h.get(event+"/room/draw").field("done", false)
		h.get(event + "/room/entrants" + line).is(200).has(joined.str("entrant"))
		token := h.placeSoon(joined, fan).str("admission_token")
		h.post("/v1/admissions", fmt.Sprintf(`{"event_id":%q,"admission_token":%q}`, id, token), shop).is(200).field("channel", "club")
		h.claim(id, "ann", `"seat_ids":["s0"]`, fan, "Admission-Token: "+token).is(201)
	})
}

func TestAWaitingRoomHasFewLines(t *testing.T) {
	h := newServer(t, withRoom)
	join := func(i int) reply {
		h.patch(testEvent, fmt.Sprintf(`{"channels":{"c%d":{"key":"key-of-c%[1]d","seat_ids":["s%[1]d"]}},"allow_guessable":true}`, i)).is(200)
		return h.post(testEvent+"/queue", fmt.Sprintf(`{"holder_id":"ann","channel":"c%d"}`, i))
	}
	for i := range 15 {
		join(i).is(201)
	}
	join(15).fails(409, "too_many_lines")
}

func TestNewLimitsOfARoomReachCopiesOfItsEvent(t *testing.T) {
	h := newServer(t)
	event := "/v1/events/" + h.event("2099-06-01", withIdleRoom)
	tag := h.get(event).header.Get("ETag")
	h.patch(event+"/room", `{"max_active":7}`).is(200)
	h.get(event, "If-None-Match: "+tag).is(200).field("waiting_room.max_active", 7)
}
