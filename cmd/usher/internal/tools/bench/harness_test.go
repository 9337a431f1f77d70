//go:build slow

package bench

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// The ledger must notice every second grant of a seat, and nothing else.
func TestLedger(t *testing.T) {
	e := NewEvent("", 1000)
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			for seat := range 1000 {
				e.Grant(seat)
			}
		})
	}
	wg.Wait()
	if n := e.doubles.Swap(0); n != 3000 {
		t.Errorf("%d of 3000 double grants were noticed", n)
	}
	e.Free(70)
	e.Grant(70)
	if e.doubles.Load() != 0 {
		t.Error("a released seat counts as taken")
	}
	e.Grant(71)
	if e.doubles.Load() != 1 {
		t.Error("releasing a seat freed its neighbour")
	}
}

func TestAuditFindsDifferences(t *testing.T) {
	e := enginetest.Open(t)
	s, err := newStage(t.Context(), e, plainChart(100), engine.EventSpec{}, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	event := s.Events[0]
	if _, err := e.Hold(t.Context(), engine.HoldRequest{EventID: event.ID, SeatIDs: []string{"1", "70"}, HolderID: "ada"}); err != nil {
		t.Fatal(err)
	}
	s.Grant(event, []string{"1", "1", "2", "no such seat"})
	if a, err := s.Audit(t.Context(), 0, seatTaken, event); err != nil || a != (Audit{DoubleAllocations: 2, LostGrants: 2}) {
		t.Errorf("%+v, %v", a, err)
	}
}

// Every seat of every event is handed out once, and then no more.
func TestSeats(t *testing.T) {
	for i, seats := range []int{1, 2, 7, 100, 90_000} {
		s := &stage{SeatIDs: make([]string, seats), Events: []*Event{NewEvent("a", seats), NewEvent("b", seats)}, Series: 1 + i%2, stride: buyer.Coprime(seats)}
		n := 0
		for e, seat := s.Seat(0); e != nil; e, seat = s.Seat(n) {
			e.Grant(seat)
			n++
		}
		if twice := s.Events[0].doubles.Load() + s.Events[1].doubles.Load(); n != 2*seats || twice != 0 {
			t.Errorf("%d seats: %d handed out in two events, %d twice", seats, n, twice)
		}
	}
}

// Wins and refusals add up over workers and runs. An error stops all workers, and makes the command fail.
func TestLoad(t *testing.T) {
	var l load
	broken := errors.New("broken")
	l.Run(t.Context(), 5, time.Hour, func(_ context.Context, w worker) error {
		for l.Take(1) < 100 {
			l.Fail(w.Record(time.Millisecond, nil))
			l.Fail(w.RecordMany(time.Second, []engine.HoldResult{{}, {Err: engine.ErrSeatsUnavailable}, {Err: &engine.SeatsUnavailableError{}}}))
		}
		return nil
	})
	l.Run(t.Context(), 5, time.Hour, func(_ context.Context, w worker) error {
		for w.No > 0 && l.Running() {
			runtime.Gosched()
		}
		if w.No > 0 {
			return nil
		}
		return w.Record(0, broken)
	})
	if s := l.Totals(); s.Attempts != 401 || s.Wins != 200 || s.Refused != 200 || s.Won.P50 != 1 || s.All.P50 < 1000 {
		t.Errorf("%+v", s)
	}
	var f faults
	f.AddErrors(&l)
	if f.Errors != 1 || f.FirstError != "broken" {
		t.Errorf("%+v", f)
	}
}

func TestVerdict(t *testing.T) {
	for _, f := range []faults{{}, {Errors: 1}, {DoubleAllocations: 1}, {LostGrants: 2}} {
		if err := f.Verdict(); (err == nil) != (f == faults{}) {
			t.Errorf("%+v: %v", f, err)
		}
	}
}
