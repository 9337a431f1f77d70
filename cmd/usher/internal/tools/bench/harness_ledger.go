package bench

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine"
)

// maxLag is how long a seat map may lag behind the last response, because any replica may serve a read.
const maxLag = 5 * time.Second

// Event is the clients' own ledger of the seats granted in an event. It is independent of the engine, whose seat maps an audit
// compares with it.
type Event struct {
	ID      string
	granted []atomic.Uint64 // a bit set, indexed by the seat's position in the chart
	doubles atomic.Int64    // grants of a seat that was already granted
}

func NewEvent(id string, seats int) *Event {
	return &Event{ID: id, granted: make([]atomic.Uint64, (seats+63)/64)}
}

// Grant records a grant, and counts a double allocation if somebody has the seat already.
func (e *Event) Grant(seat int) {
	bit := uint64(1) << (seat % 64)
	before := e.granted[seat/64].Or(bit)
	if before&bit != 0 {
		e.doubles.Add(1)
	}
}

// Free marks a seat as free. Call it before the release, because another client may get the seat right after that.
func (e *Event) Free(seat int) { e.granted[seat/64].And(^(uint64(1) << (seat % 64))) }

// Grant records seats by id. One that is not on the chart counts as a double allocation.
func (s *stage) Grant(e *Event, seatIDs []string) {
	for _, id := range seatIDs {
		if seat, ok := s.Index.Find(id); ok {
			e.Grant(int(seat))
		} else {
			e.doubles.Add(1)
		}
	}
}

func seatTaken(s engine.SeatStatus) bool  { return s != engine.SeatAvailable }
func seatBooked(s engine.SeatStatus) bool { return s == engine.SeatBooked }

// Audit waits up to lag for the ledgers and the engine's seat maps to agree. It need not allow for writes of unknown outcome,
// because a run with one fails anyway.
func (s *stage) Audit(ctx context.Context, lag time.Duration, granted func(engine.SeatStatus) bool, events ...*Event) (a Audit, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	until := time.Now().Add(lag)
	for _, e := range events {
		lost, err := Settled(ctx, until, func(ctx context.Context) (int64, error) { return s.differing(ctx, e, granted) })
		if err != nil {
			return a, err
		}
		a.DoubleAllocations += e.doubles.Load()
		a.LostGrants += lost
	}
	return a, nil
}

func (s *stage) differing(ctx context.Context, e *Event, granted func(engine.SeatStatus) bool) (int64, error) {
	m, err := s.Engine.SeatMap(ctx, e.ID, 0)
	if err != nil {
		return 0, err
	}
	if m.Seats != len(s.SeatIDs) {
		return 0, errors.New("the engine's seat map has a different number of seats")
	}
	return e.Compare(m, granted).LostGrants, nil
}

func (e *Event) Compare(m *engine.SeatMap, granted func(engine.SeatStatus) bool) Audit {
	a := Audit{DoubleAllocations: e.doubles.Load()}
	for i := range m.Seats {
		inLedger := e.granted[i/64].Load()>>(i%64)&1 == 1
		if granted(m.Status(i)) != inLedger {
			a.LostGrants++
		}
	}
	return a
}

// Settled polls count until it returns 0 or the time is up, and returns the last result.
func Settled(ctx context.Context, until time.Time, count func(context.Context) (int64, error)) (int64, error) {
	for ; ; time.Sleep(20 * time.Millisecond) {
		n, err := count(ctx)
		if err != nil || n == 0 || time.Now().After(until) {
			return n, err
		}
	}
}
