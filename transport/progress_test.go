package transport

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/progress"
)

func TestTheProgressDocument(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withRoom)
		path := testRoom + "/progress"
		tickets := h.queueUp(3)
		first := h.get(path).is(200).hasHeader("Cache-Control", "public, max-age=1").field("waiting", 3).lacks("tick_")
		has := "If-None-Match: " + first.header.Get("ETag")
		h.admitNext()
		h.get(path, has).is(304) // one document serves a whole second

		time.Sleep(2 * time.Second)
		var d progress.Document
		second := h.get(path, has).is(200)
		second.decode(&d)
		of := func(i int) progress.Ticket {
			return must(h.engine.QueuePlace(t.Context(), tickets[i])).ProgressTicket()
		}
		second.require(d.Passed(of(0)) && !d.Passed(of(1)) && d.Position(of(2)) == 2, "want the first holder admitted, and the third at position 2")

		time.Sleep(2 * time.Second)
		third := h.get(path).field("version", second.at("version"))
		third.require(third.str("server_time") != second.str("server_time"), "want a new time, by which clients tell a quiet line from a stuck cache")
	})
}

func TestProgressNeedsAWaitingRoom(t *testing.T) {
	h := newServer(t)
	h.get(testRoom+"/progress").fails(h.get(testRoom).status, "no_waiting_room")
	h.get("/v1/events/nowhere:2030-01-01/room/progress").fails(404, "unknown_event")
}

func TestWaitIsShownOnceBuyersHaveLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withFaults)
		event := h.event("2030-06-01", `,"waiting_room":{"max_active":2,"new_per_minute":6000}`)
		var tickets []string
		for i := range 10 {
			tickets = append(tickets, must(h.engine.Join(t.Context(), engine.JoinRequest{EventID: event, HolderID: fmt.Sprint("buyer", i)})).Ticket)
		}
		progress := "/v1/events/" + event + "/room/progress"
		last := "/v1/queue/" + tickets[9]
		time.Sleep(10 * time.Second)
		h.get(progress).fields(fields{"pace.per_second": 0, "rate_per_minute": 0})
		h.get(last).field("rate_per_minute", 0).lacks("eta_seconds")

		for _, ticket := range tickets[:6] {
			time.Sleep(9 * time.Second)
			h.delete("/v1/queue/" + ticket).is(204)
		}
		time.Sleep(time.Second)
		h.get(progress).fields(fields{"pace.steady": true, "rate_per_minute": 6})
		h.get(last).fields(fields{"eta_seconds.low": 18, "eta_seconds.high": 27})
	})
}

func TestProgressOfASeriesWithTiers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withFaults)
		settings := fmt.Sprintf(`,"series":"tour","onsale_at":%q,"waiting_room":{"max_active":4,"new_per_minute":6000,"scope":"series","tiers":{"gold":"1:1"}}`, time.Now().Add(time.Second).Format(time.RFC3339))
		first, second := h.event("2030-06-01", settings), h.event("2030-06-02", settings)
		event := "/v1/events/" + first
		after := func(d time.Duration, headers ...string) reply {
			time.Sleep(d)
			return h.get(event+"/room/progress", headers...)
		}
		join := func(holder, tier, night string) {
			time.Sleep(time.Second)
			must(h.engine.Join(t.Context(), engine.JoinRequest{EventID: night, HolderID: holder, Tier: tier, Nights: []string{night}}))
		}
		after(0).present("opens_at").fields(fields{"phase": "before", "lanes.1.tier": "gold", "lanes.1.every": 1, "lanes.1.share": 1})
		time.Sleep(30 * time.Second)
		join("ann", "", first)
		join("bob", "", second)
		join("eve", "gold", first)
		after(35 * time.Second).fields(fields{"lanes.1.base": 2, "lanes.1.served": 1})

		// The document does not name an unpublished night, but bob must still find out that he is admitted for it.
		h.patch("/v1/events/"+second, `{"unpublished":true}`).is(200)
		h.patch(event+"/room", `{"state":"paused","reason":"one moment"}`).is(200)
		after(2 * time.Second).lacks(second).fields(fields{"lanes.0.check_up_to": 2, "paused": true, "paused_reason": "one moment"})

		h.patch(event, fmt.Sprintf(`{"offsale_at":%q}`, time.Now().Add(time.Second).Format(time.RFC3339))).is(200)
		h.faults.stub("Stale", func(string) (time.Duration, error) { return 5 * time.Second, nil })
		stale := after(3*time.Second).hasHeader("Usher-Stale", "5").fields(fields{"nights.0.sale_over": true, "nights.0.nothing_left": true})
		after(0, "If-None-Match: "+stale.header.Get("ETag")).is(304).hasHeader("Usher-Stale", "5")
	})
}
