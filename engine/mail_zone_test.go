package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/internal/core/guests"
)

func TestCorrectedTimeZoneIsNoPostponement(t *testing.T) {
	r := newMailroom(t)
	r.sell("ada", "A-1")
	r.want("ada tickets 1")
	for _, step := range []struct {
		zone, showTime, message string
		corrected               bool
	}{
		{"Europe/Berlin", "19:00", "ada tickets 1", true},
		{"Europe/Berlin", "20:00", "ada event_postponed 1", false}, // the instant of the first message
		{"Asia/Tokyo", "20:00", "ada tickets 1", true},
		{"Europe/Berlin", "21:00", "ada event_postponed 1", false},
		{"Europe/Berlin", "", "ada event_postponed 1", false},
	} {
		r.change(r.event, func(s *engine.EventSpec) { s.Timezone, s.ShowTime = step.zone, step.showTime })
		if m := r.want(step.message)[0]; m.ZoneCorrected != step.corrected || m.Orders[0].Events[0].StartsAt.Location().String() != step.zone {
			t.Errorf("%+v: %+v", step, m)
		}
	}
	r.change(r.event, func(s *engine.EventSpec) { s.Timezone = "Asia/Tokyo" })
	r.want()
	r.change(r.event, func(s *engine.EventSpec) { s.EventDate = "2099-12-30" })
	r.want("ada event_postponed 1")
}

func TestCorrectedTimeZoneOfOneNightOfASeason(t *testing.T) {
	c := newRenewalClub(t)
	c.pay("ada", engine.HoldRequest{EventID: c.last[0], Package: "all", HolderID: guests.HolderPrefix + "a", SeatIDs: []string{"A-1"}})
	c.want("ada tickets 4")
	c.change(c.last[2], func(s *engine.EventSpec) { s.Timezone = "Europe/Berlin" })
	if m := c.want("ada tickets 4")[0]; !m.ZoneCorrected || m.Orders[0].Events[2].Unchanged || !m.Orders[0].Events[1].Unchanged {
		t.Errorf("%+v", m)
	}
	c.change(c.last[1], func(s *engine.EventSpec) { s.ShowTime = "21:00" })
	c.want("ada event_postponed 4")
}
