//go:build slow

package crowd

import (
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
)

// Two of four people have bought a pair each, and the last of eight seats is blocked.
func soundOutcome() *outcome {
	return &outcome{
		records: []personRecord{
			{Drawn: 2, Seats: []int{0, 1}, Paid: true, Rechecked: true},
			{Drawn: 1, Seats: []int{2, 3}, Paid: true},
			{Drawn: 4, Rechecked: true, Position: 2},
			{Drawn: 3},
		},
		room:  engine.Room{Joined: 4, Waiting: 2},
		seats: engine.SeatMap{Seats: 8, Packed: []byte{0b10_10_10_10, 0b11_00_00_00}},
	}
}

func TestChecksFindFaults(t *testing.T) {
	type faults struct{ places, doubles, grants, maps int }
	for name, c := range map[string]struct {
		spoil func(*outcome)
		want  faults
	}{
		"none":                 {func(*outcome) {}, faults{}},
		"no drawn place":       {func(o *outcome) { o.records[3].Drawn = 0 }, faults{places: 1}},
		"a shared place":       {func(o *outcome) { o.records[3].Drawn = 4 }, faults{places: 1}},
		"a place past the end": {func(o *outcome) { o.records[3].Drawn = 5 }, faults{places: 1}},
		"a changed place":      {func(o *outcome) { o.records[2].Moved = true }, faults{places: 1}},
		"a wrong position":     {func(o *outcome) { o.records[2].Position = 3 }, faults{places: 1}},
		"out of the line":      {func(o *outcome) { o.records[2].Position = 0 }, faults{places: 1}},
		"overtaken": {func(o *outcome) {
			o.records[1].Drawn = 3
			o.records[3].Drawn = 1
		}, faults{places: 2}},
		"a forgotten ticket":  {func(o *outcome) { o.room = engine.Room{Joined: 3, Waiting: 1} }, faults{places: 1}},
		"a second ticket":     {func(o *outcome) { o.room = engine.Room{Joined: 5, Waiting: 3} }, faults{places: 1}},
		"a seat sold twice":   {func(o *outcome) { o.records[1].Seats = []int{1, 2, 3} }, faults{doubles: 1}},
		"a paid seat is free": {func(o *outcome) { o.seats.Packed[0] = 0b10_10_10_00 }, faults{grants: 1}},
		"a paid seat is held": {func(o *outcome) { o.seats.Packed[0] = 0b10_10_10_01 }, faults{grants: 1}},
		"a retry held again":  {func(o *outcome) { o.seats.Packed[1] = 0b11_00_01_01 }, faults{grants: 2}},
		"a wrong map":         {func(o *outcome) { o.wrongMaps = 1 }, faults{maps: 1}},
	} {
		o := soundOutcome()
		r := onsaleReport{}
		c.spoil(o)
		r.add(o)
		got := faults{r.LostPositions, int(r.DoubleAllocations), int(r.LostGrants), r.WrongMaps}
		if err := r.Verdict(); got != c.want || (err == nil) != (c.want == faults{}) {
			t.Errorf("%s: found %+v with the verdict %v, want %+v", name, got, err, c.want)
		}
	}
}

func TestMapAgeCountsEachChange(t *testing.T) {
	at := time.UnixMicro
	changes := []seatChange{{Version: 4, At: at(900)}, {Version: 1, At: at(0)}, {Version: 2, At: at(100)}, {Version: 3, At: at(500)}, {Version: 5, At: at(950)}}
	if age := mapAge(changes, []frameArrival{{From: 1, To: 4, At: at(1000)}}); age.P50 != 0.5 || age.Max != 0.9 {
		t.Errorf("got %+v, want the ages 0.1, 0.5 and 0.9 ms", age)
	}
}

func TestARunMustShowSomething(t *testing.T) {
	var r onsaleReport
	if r.Verdict() == nil {
		t.Error("a run without bookings passes")
	}
	r.add(soundOutcome())
	r.Connected = 3
	r.OpenBefore = 3
	r.OpenAfter = 2
	if r.Verdict() == nil {
		t.Error("a run passes although somebody did not come back")
	}
}
