package transport

import (
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
)

func TestHealthReports(t *testing.T) {
	auto := eventSpec(func(s *engine.EventSpec) {
		s.WaitingRoom.Pace = "auto"
		s.WaitingRoom.NewPerMinute = 600
	})
	h := newServer(t, withRoom, withClock, auto)
	for _, body := range []string{
		`{}`, `{"requests":1}`, `{"requests":1,"slow":2}`, `{"requests":-1,"slow":0}`, `{"requests":1,"slow":-1}`, `{"requests":1.5,"slow":0}`,
		`{"requests":1000000001,"slow":0}`, `{"requests":1,"slow":0,"failed":0}`,
	} {
		h.post(testRoom+"/health", body).fails(400, "bad_request")
	}
	const report = `{"requests":1000,"slow":50}`
	h.post("/v1/events/"+h.event("2030-05-09", "")+"/room/health", report).fails(404, "no_waiting_room")

	h.post(testRoom+"/health", report).is(204)
	h.clock.Advance(2 * time.Second)
	h.get(testRoom).is(200).fields(fields{"pace": 420, "limited_by": "shop", "health_reports": "arriving"})
	h.post(testRoom+"/health", `{"requests":0,"slow":0}`).is(204)
}
