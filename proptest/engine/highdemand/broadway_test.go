//go:build slow

package highdemand

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
)

// TestPlaybookBroadway: eight shows a week, and buyers who prefer other seats to no seats.
// The router changes to skip_locked, and gives the reason.
func TestPlaybookBroadway(t *testing.T) {
	s := openStage(t, engine.Config{}, "metalist", stadiumChart(t))
	week := broadwayRun(s, 3)[8:16] // the middle one of three weeks
	friday, matinee := week[4], week[5]
	front := s.block("west-2", 200)

	// Tuesday noon: there is one buyer, who gets the wanted two seats.
	early := s.letBuy(buyers{name: "early", count: 1, wants: seatsOf(friday, front, engine.AcceptSubstitute)})
	early.checkAllServed(nil).checkRouted(engine.ModeDirect, "0 % of attempts lost", "for a run of 8 shows a week")

	// After a review, 600 pairs of people want the same 100 pairs of seats on Friday. Until the
	// heat shows this, each pair asks for exactly these seats, and gets them or nothing.
	rush := s.letBuy(buyers{name: "rush", count: 600, wants: seatsOf(friday, front, engine.AcceptSubstitute)})
	rush.checkServed(99, engine.ErrSeatsUnavailable) // the early buyer has the hundredth pair
	s.awaitHeat(friday, 200)

	// The other 501 pairs come back. Now seats that are taken are replaced in the same log entry
	// by others of the same price category, so everybody gets seats.
	back := s.letBuy(buyers{name: "back", count: len(rush.leftWithout), wants: seatsOf(friday, front, engine.AcceptSubstitute)})
	back.checkAllServed(nil).checkRouted(engine.ModeSkipLocked, "of attempts lost", "at least 5 %", "for a run of 8 shows a week")
	if n := back.countSubstituted(); n != len(rush.leftWithout) {
		t.Errorf("all front seats were taken, so everybody must get substitutes, but only %d of %d did", n, len(rush.leftWithout))
	}

	// Seats are replaced only if the request allows it.
	fussy := s.letBuy(buyers{name: "fussy", count: 20, wants: seatsOf(friday, front, engine.AcceptExact)})
	fussy.checkServed(0, engine.ErrSeatsUnavailable).checkRouted(engine.ModeDirect, "but the request accepts no other seats")

	// Saturday's matinee is another show: the same seats are free, and there is no contention.
	s.letBuy(buyers{name: "matinee", count: 100, wants: seatsOf(matinee, front, engine.AcceptSubstitute)}).
		checkAllServed(nil).checkRouted(engine.ModeDirect, "0 % of attempts lost")
	s.closeBooks()
}

// seatsOf returns the requests of buyers who each want a pair of seats: buyer i the i-th pair.
func seatsOf(event string, seats []string, accept engine.Accept) func(int) engine.HoldRequest {
	return func(i int) engine.HoldRequest {
		return engine.HoldRequest{EventID: event, SeatIDs: pair(seats, i), Accept: accept, TTL: time.Hour}
	}
}

// broadwayRun creates the shows from Tuesday to Sunday, with matinees on three of the days.
func broadwayRun(s *stage, weeks int) (shows []string) {
	tuesday := time.Date(2027, 5, 4, 0, 0, 0, 0, time.UTC)
	for week := range weeks {
		for _, at := range []struct {
			day  int
			time string
		}{{0, "19:00"}, {1, "14:00"}, {1, "19:30"}, {2, "19:00"}, {3, "19:00"}, {4, "14:00"}, {4, "19:30"}, {5, "15:00"}} {
			shows = append(shows, s.show(engine.EventSpec{
				VenueID: "majestic", ChartID: "metalist", Series: "phantom", ShowTime: at.time,
				EventDate: tuesday.AddDate(0, 0, 7*week+at.day).Format(time.DateOnly), Strategy: engine.ModeAuto,
				Name: fmt.Sprintf("The Phantom, week %d", week+1),
			}))
		}
	}
	return shows
}
