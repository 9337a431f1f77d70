//go:build slow

package crowd

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport"
)

// offline returns browsers without connections, to which a test hands frames.
func offline(t *testing.T, n int) (s *share, browsers []*browser) {
	s = newShare(t.Context(), crowdPlan{Processes: 1, People: n, Connected: n, Seats: 4})
	for _, p := range s.people {
		b := &browser{person: p, share: s}
		p.browser.Store(b)
		browsers = append(browsers, b)
	}
	return s, browsers
}

func TestWrongMapsAreCounted(t *testing.T) {
	snapshot := transport.BinFrame{Version: 1, Seats: 4, Packed: []byte{0b01_00}}
	booked := func(from uint64, seat uint32) transport.BinFrame {
		return transport.BinFrame{Delta: &engine.Delta{From: from, To: from + 1, Seats: []engine.SeatChange{{Seat: seat, Status: engine.SeatBooked}}}}
	}
	s, browsers := offline(t, 4)
	for i, frames := range [][]transport.BinFrame{{snapshot, booked(1, 1)}, {snapshot, booked(1, 2)}, {snapshot}, {}} {
		for _, f := range frames {
			if err := browsers[i].seats.apply(f); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := s.compareMaps(4, []byte{0b10_00}, 0); err != nil || s.tally.WrongMaps != 3 {
		t.Errorf("%d wrong maps, want all but the first: %v", s.tally.WrongMaps, err)
	}
	for name, f := range map[string]transport.BinFrame{"a gap": booked(3, 0), "an old delta": booked(1, 0), "an unknown seat": booked(2, 4)} {
		if browsers[0].seats.apply(f) == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

func TestLostPlacesAreNoticed(t *testing.T) {
	s, browsers := offline(t, 1)
	b := browsers[0]
	for _, frame := range []string{`{"queue":{"state":"lobby"}}`, `{"queue":{"state":"waiting","drawn_place":7}}`} {
		if err := b.onPosition([]byte(frame)); err != nil || b.Moved {
			t.Fatalf("%s: %+v, %v", frame, b.personRecord, err)
		}
	}
	if err := b.onPosition([]byte(`{"queue":{"drawn_place":8,"state":"waiting"}}`)); err != nil || b.Drawn != 7 || !b.Moved {
		t.Errorf("after another drawn place: %+v, %v", b.personRecord, err)
	}
	if b.onPosition([]byte(`{"queue":{"state":"expired"}}`)) == nil {
		t.Error("a ticket may expire without an admission")
	}
	if b.onReply([]byte(`{"id":2,"error":{"code":"unknown_ticket"}}`)) == nil || s.tally.Error == "" {
		t.Error("an unknown ticket does not fail the run")
	}
}

func TestARejectedSubscriptionFailsTheRun(t *testing.T) {
	s, browsers := offline(t, 1)
	if browsers[0].onRefusal(holderID, "bad_request", nil) == nil || s.tally.Error == "" {
		t.Error("a run passes without the holders' subscriptions")
	}
}

func TestAnotherBuyersResponseIsNoticed(t *testing.T) {
	s, _ := offline(t, 2)
	hold := []byte(`{"hold_id":"h","holder_id":"fan-1","seat_ids":["s0-1-3","s0-1-4"]}`)
	if _, err := s.granted(s.people[0], hold); err == nil {
		t.Error("fan-0 accepts the hold of fan-1")
	}
	if _, err := s.granted(s.people[1], hold); err != nil {
		t.Error(err)
	}
}
