package heat

import (
	"reflect"
	"testing"
	"time"
)

// TestCounter: a Counter counts what Heat counts, also after the event's map was dropped.
func TestCounter(t *testing.T) {
	h := newHeat(t, Config{})
	shape := stadium(t, 1000)
	c := h.Counter(Key{Group: 1, Event: 1}, shape)
	for range 3 {
		c.Attempt([]uint32{5}, false)
		h.Attempt(Key{Group: 1, Event: 1}, shape, []uint32{5}, true)
		h.Tick(0)
		if p := h.Pulse(Key{Group: 1, Event: 1}); p.Attempts != 2 || p.Lost != 1 {
			t.Errorf("pulse %+v", p)
		}
		for range 3 {
			h.Tick(time.Hour)
		}
		if h.Stats().Events != 0 {
			t.Fatal("the event is still warm")
		}
	}
}

// TestAttempts: many claims that are counted together count as an Attempt for each does, also at seats that the shape does
// not have.
func TestAttempts(t *testing.T) {
	h := newHeat(t, Config{})
	shape := stadium(t, 1000)
	seats := []uint32{1 << 30}
	for s := range uint32(100) {
		seats = append(seats, 7*s)
	}
	for event, won := range []bool{true, false} {
		together := Key{Group: 1, Event: 2 * uint32(event)}
		alone := Key{Group: 1, Event: 2*uint32(event) + 1}
		h.Counter(together, shape).Attempts(len(seats), seats, won)
		h.Counter(together, shape).Attempts(0, nil, won)
		h.Counter(together, shape).Attempts(1, nil, won) // of places in an area
		h.Attempt(alone, shape, nil, won)
		for _, s := range seats {
			h.Attempt(alone, shape, []uint32{s}, won)
		}
		h.Tick(0)
		got, want := h.Report(together, shape, 200, nil), h.Report(alone, shape, 200, nil)
		if !reflect.DeepEqual(got.Seats, want.Seats) || !reflect.DeepEqual(got.Sections, want.Sections) || h.Pulse(together) != h.Pulse(alone) {
			t.Errorf("%+v, want %+v", got, want)
		}
	}
}
