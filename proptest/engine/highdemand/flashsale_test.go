//go:build slow

package highdemand

import (
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
)

// TestPlaybookFlashSale: a stadium behind a waiting room goes on sale to a flood of buyers.
// Nobody gets seats without an admission, the router changes to queue, and every seat is
// sold exactly once.
func TestPlaybookFlashSale(t *testing.T) {
	door := newDoor(40)
	s := openStage(t, engine.Config{Admission: door}, "metalist", stadiumChart(t))
	final := s.show(engine.EventSpec{
		VenueID: "metalist", ChartID: "metalist", EventDate: "2027-05-29", ShowTime: "21:00", Strategy: engine.ModeAuto,
		WaitingRoom: &engine.WaitingRoom{MaxActive: 40, NewPerMinute: 60_000},
	})
	door.event = final
	var house []string
	for i := range s.house.Len() {
		house = append(house, s.house.ID(uint32(i)))
	}
	front := s.block("west-2", 200)

	// Ten o'clock: two thousand scripts call the API without having joined the queue.
	crashers := s.letBuy(buyers{name: "crasher", count: 2000, wants: seatsOf(final, front, engine.AcceptExact)})
	crashers.checkServed(0, engine.ErrAdmissionRequired)

	// The queue admits forty buyers at a time. All want the front, so most of them lose, and
	// the router sees a flood.
	rush := s.letBuy(buyers{name: "rush", count: 4000, door: door, wants: seatsOf(final, front, engine.AcceptExact)})
	rush.checkServed(100, engine.ErrSeatsUnavailable).checkRouted(engine.ModeDirect, "of attempts lost", "below 15 %")
	s.awaitHeat(final, 1000)

	// From now on the routing of each claim names the queue. The other seats are sold to parties
	// of eight at most. Two parties want each block of seats.
	rest := parties(without(house, front), 8)
	crowd := s.letBuy(buyers{name: "fan", count: 2 * len(rest), door: door, wants: func(i int) engine.HoldRequest {
		return engine.HoldRequest{EventID: final, SeatIDs: rest[i%len(rest)], TTL: time.Hour}
	}})
	crowd.checkServed(len(rest), engine.ErrSeatsUnavailable).checkRouted(engine.ModeQueue, "attempts")

	// Every seat is sold once, and the tokens of the crowd are worth nothing any more.
	if n := s.books.count(final); n != len(house) {
		t.Errorf("%d of %d seats are sold", n, len(house))
	}
	s.closeBooks()
	s.checkTokensRefused(door, final, front)
	if door.most > door.room {
		t.Errorf("%d buyers were inside at once, %d are allowed", door.most, door.room)
	}
}

// checkTokensRefused checks that the engine refuses tokens that are no valid admission.
func (s *stage) checkTokensRefused(d *door, event string, seats []string) {
	s.t.Helper()
	good, _ := d.enter("ada")
	forged := []byte(good)
	forged[len(forged)-1] ^= 1
	for _, x := range []struct {
		what, holder, token string
		want                error
	}{
		{"none", "ada", "", engine.ErrAdmissionRequired},
		{"somebody else's", "bob", good, engine.ErrAdmissionInvalid},
		{"a forged one", "ada", string(forged), engine.ErrAdmissionInvalid},
		{"another event's", "ada", d.sign("other:2027-05-29", "ada"), engine.ErrAdmissionInvalid},
		{"a good one of the house that is sold out", "ada", good, engine.ErrSeatsUnavailable},
	} {
		s.checkRefused(x.what, x.want, func() error {
			_, err := s.engine.Hold(s.ctx, engine.HoldRequest{EventID: event, SeatIDs: seats[:1], HolderID: x.holder, AdmissionToken: x.token})
			return err
		})
	}
	d.leave("ada")
	s.checkRefused("one whose session is over", engine.ErrAdmissionInvalid, func() error {
		_, err := s.engine.Hold(s.ctx, engine.HoldRequest{EventID: event, SeatIDs: seats[:1], HolderID: "ada", AdmissionToken: good})
		return err
	})
}

// parties splits a list into groups of n seats; the last may be smaller.
func parties(seats []string, n int) [][]string { return slices.Collect(slices.Chunk(seats, n)) }

func without(all, some []string) (rest []string) {
	gone := make(map[string]bool, len(some))
	for _, id := range some {
		gone[id] = true
	}
	for _, id := range all {
		if !gone[id] {
			rest = append(rest, id)
		}
	}
	return rest
}
