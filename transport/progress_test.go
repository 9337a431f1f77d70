package transport

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine/progress"
)

func TestTheProgressDocument(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withRoom)
		path, tickets := testRoom+"/progress", h.queueUp(3)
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
