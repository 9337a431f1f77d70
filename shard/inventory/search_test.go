package inventory

import (
	"bytes"
	"errors"
	"runtime"
	"slices"
	"testing"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/seating"
)

// rowsOf30 returns a plan whose first seat is the best.
func rowsOf30(tb testing.TB, seats int32) *seating.Plan {
	s := &seating.PlanSpec{Categories: 1, Sections: 1}
	for i := range seats {
		s.Seats = append(s.Seats, seating.PlanSeat{Row: i%30 == 0, X: i % 30, Y: i / 30})
	}
	p, err := seating.DecodePlan(s.Encode())
	if err != nil {
		tb.Fatal(err)
	}
	return p
}

func eventWith(p *seating.Plan, no uint32) *Event {
	return New(&Spec{ID: "opera", Plan: [32]byte{1}}, no, p.Seats(), p, start, 1)
}

func (e *Event) best(s *Scratch, n uint16, channel byte) []uint32 {
	it := Item{Best: &seating.Best{Quantity: n}, Channel: [16]byte{channel}}
	seats, _ := e.ChooseItem(start, &it, &Terms{TTL: MaxTTL, Holder: []byte("ann")}, nil, s, &Outcome{})
	return seats
}

// An archived event is written and read while its group keeps the scratch. A blocked seat joins a channel without a new version.
func TestFinderNoticesAnEventThatWasReadAgain(t *testing.T) {
	p := rowsOf30(t, 30)
	reread := func(e *Event) *Event {
		var b bytes.Buffer
		w := frame.NewWriter(&b)
		w.Version = 7
		e.Write(w)
		e.Write(w) // Read stops at the first frame that is not of its event
		r := frame.NewReader(&b, 1<<20, errors.New("corrupt"))
		r.Version = 7
		r.Read()
		e, _ = Read(r, 0, 0, func([32]byte, uint32) (*seating.Plan, error) { return p, nil })
		if r.Err != nil {
			t.Fatal(r.Err)
		}
		return e.Own(1)
	}
	var s Scratch
	e := eventWith(p, 0)
	e.Block([]uint32{0}, nil)
	e.Allot([]uint32{1}, []byte("fans"), [16]byte{1}, nil)
	e = reread(e)
	if !slices.Equal(e.best(&s, 1, 1), []uint32{1}) {
		t.Fatal("the channel's seat was not found")
	}
	e.Allot([]uint32{0}, []byte("fans"), [16]byte{1}, nil)
	if got := reread(e).best(&s, 1, 1); !slices.Equal(got, []uint32{0}) {
		t.Errorf("got %v, want the channel's new seat", got)
	}
}

func TestFindersOfManyEventsAreBounded(t *testing.T) {
	p := rowsOf30(t, 90_000)
	var s Scratch
	e := eventWith(p, 0)
	const events = 800 // the free seats of each take 11 KB
	for e.no = 0; e.no < events; e.no++ {
		e.best(&s, 2, 0)
		sum := 0
		for _, f := range s.finders {
			sum += f.Bytes()
		}
		if sum != s.bytes || sum > maxFinderBytes {
			t.Fatalf("%d finders take %d bytes, counted as %d", len(s.finders), sum, s.bytes)
		}
	}
	if len(s.finders) == 0 || len(s.finders) == events {
		t.Errorf("%d finders are left", len(s.finders))
	}
}

func TestFindersOfSmallEventsDisplaceNoLargeOne(t *testing.T) {
	var s Scratch
	large, small := eventWith(rowsOf30(t, 90_000), 0), eventWith(rowsOf30(t, 150), 0)
	large.best(&s, 2, 0)
	for small.no = 1; small.no < 10*maxSmallFinders; small.no++ {
		small.best(&s, 2, 0)
	}
	sum := 0
	for _, f := range s.finders {
		sum += f.Bytes()
	}
	if s.finders[finderKey{}] == nil || len(s.finders) > 1+maxSmallFinders || sum != s.bytes {
		t.Errorf("%d finders take %d bytes, counted as %d; the large one: %v", len(s.finders), sum, s.bytes, s.finders[finderKey{}] != nil)
	}
}

// BenchmarkMemoryOfSearches reports the bytes for each seat that a group keeps for an event whose buyers want the best 1 to 6 seats.
func BenchmarkMemoryOfSearches(b *testing.B) {
	e := eventWith(rowsOf30(b, 90_000), 0)
	var s Scratch
	for i := range 60 {
		e.best(&s, uint16(1+i%6), 0)
	}
	with := heap()
	s.finders = nil
	b.ReportMetric(float64(with-heap())/90_000, "B/seat")
	b.ReportMetric(0, "ns/op")
	runtime.KeepAlive(&s)
	runtime.KeepAlive(e)
}
