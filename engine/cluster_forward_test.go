package engine_test

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
)

// TestAnyNodeAnswers takes holds through all their steps, each step at the next node. No node contradicts
// an earlier answer of another.
func TestAnyNodeAnswers(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 4)
	ctx := t.Context()
	step := 0
	next := func() *engine.Engine { step++; return nodes[step%3] }
	for i := range 12 {
		step = i // so that each node gets each kind of step
		id := newEvent(t, next(), fmt.Sprintf("2027-05-%02d", i+1))
		h, err := next().Hold(ctx, engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1", "B-2"}, HolderID: "ada", IdempotencyKey: "k"})
		if err != nil {
			t.Fatalf("hold %d: %v", i, err)
		}
		if got, err := next().HoldByID(ctx, h.HoldID); err != nil || got.Status != engine.HoldHeld {
			t.Fatalf("hold %d at another node: %+v, %v", i, got, err)
		}
		again, err := next().Hold(ctx, engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1", "B-2"}, HolderID: "ada", IdempotencyKey: "k"})
		if err != nil || again.HoldID != h.HoldID || again.FencingToken != h.FencingToken {
			t.Fatalf("hold %d asked for again: %+v, %v", i, again, err)
		}
		longer, err := next().Extend(ctx, engine.ExtendRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, TTL: time.Hour})
		if err != nil || !longer.ExpiresAt.After(h.ExpiresAt) {
			t.Fatalf("extend %d: %+v, %v", i, longer, err)
		}
		if _, err := next().Fence(ctx, h.HoldID, h.FencingToken); err != nil {
			t.Fatalf("fence %d: %v", i, err)
		}
		b, err := next().Book(ctx, bookRequest(h, ""))
		if err != nil || b.Status != engine.BookingBooked || len(b.SeatIDs) != 2 {
			t.Fatalf("book %d: %+v, %v", i, b, err)
		}
		if got, err := next().BookingByID(ctx, b.BookingID); err != nil || got.BookingID != b.BookingID {
			t.Fatalf("booking %d at another node: %+v, %v", i, got, err)
		}
		c, err := next().CancelBooking(ctx, engine.CancelRequest{BookingID: b.BookingID})
		if err != nil || c.Status != engine.BookingCancelled {
			t.Fatalf("cancel %d: %+v, %v", i, c, err)
		}
		if err := next().Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken}); err != nil && !errors.Is(err, engine.ErrAlreadyBooked) {
			t.Fatalf("release %d: %v", i, err)
		}
	}
	for _, e := range nodes {
		page, err := e.Events(engine.WithConsistency(ctx, engine.Leader), engine.EventFilter{})
		if err != nil || len(page.Items) != 12 {
			t.Errorf("%d events, %v", len(page.Items), err)
		}
		wantIs(t, "an event that does not exist", errOf(e.Event(ctx, "hall:1999-01-01")), engine.ErrUnknownEvent)
	}
}

// TestCrowdAtAllNodes: a seat is granted once, whichever node gets the claim. At that node the caller sees
// at once that the seat is held.
func TestCrowdAtAllNodes(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1)
	ctx := t.Context()
	id := newEvent(t, nodes[0], "2027-05-01")
	seats := seatIDs(3, 3)
	var owners [9]atomic.Int32
	var wg sync.WaitGroup
	for caller := range 60 {
		wg.Go(func() {
			e := nodes[caller%3]
			for i := range seats {
				at := (i + caller) % len(seats)
				h, err := e.Hold(ctx, keyed(engine.HoldRequest{EventID: id, SeatIDs: seats[at : at+1], HolderID: fmt.Sprint("h", caller)}))
				if errors.Is(err, engine.ErrSeatsUnavailable) {
					continue
				}
				if err != nil {
					t.Error(err)
					return
				}
				owners[at].Add(1)
				m, err := e.SeatMap(ctx, id, 0)
				if err == nil && m.Version < h.Version && e.StoppedWaiting(ctx, id) {
					m, err = e.SeatMap(ctx, id, h.Version) // this replica was stalled for longer than reads wait
				}
				if err != nil {
					t.Error(err)
					return
				}
				if seat, ok := m.Chart.Find(seats[at]); !ok || m.Packed[seat/4]>>(seat%4*2)&3 != byte(engine.SeatHeld) {
					t.Errorf("caller %d was granted %s, and does not see it", caller, seats[at])
				}
			}
		})
	}
	wg.Wait()
	for i := range owners {
		if n := owners[i].Load(); n != 1 {
			t.Errorf("%s was granted %d times", seats[i], n)
		}
	}
}

// TestNewestReads: with a consistency above Stale, a read sees every write that another node has
// acknowledged.
func TestNewestReads(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 2)
	ctx := t.Context()
	id := newEvent(t, nodes[0], "2027-05-01")
	for i, seat := range seatIDs(3, 3) {
		hold(t, nodes[i%3], id, seat)
		for _, level := range []engine.Consistency{engine.Leader, engine.Linearizable} {
			for n, e := range nodes {
				ctx := engine.WithConsistency(ctx, level)
				ev, err := e.Event(ctx, id)
				if err != nil || ev.Seats.Held != i+1 {
					t.Fatalf("level %d at node %d: %d are held after %d holds, %v", level, n, ev.Seats.Held, i+1, err)
				}
				if m, err := e.SeatMap(ctx, id, 0); err != nil || m.Version < ev.Version {
					t.Fatalf("level %d at node %d: the map is at version %d, %v", level, n, m.Version, err)
				}
			}
		}
	}
}

// TestNightsAtAllNodes: a hold over groups that different nodes lead.
func TestNightsAtAllNodes(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 3)
	ctx := t.Context()
	var ids []string
	for i := range 3 {
		ids = append(ids, newEvent(t, nodes[i], fmt.Sprintf("2027-05-%02d", i+1)))
	}
	for i, seat := range seatIDs(3, 3) {
		h, err := nodes[i%3].Hold(ctx, keyed(engine.HoldRequest{Items: items(ids, seat), HolderID: "ada"}))
		if err != nil || len(h.Items) != 3 {
			t.Fatalf("%s: %+v, %v", seat, h, err)
		}
		got, err := nodes[(i+1)%3].HoldByID(ctx, h.HoldID)
		if err != nil || len(got.Items) != 3 || len(got.Items[2].SeatIDs) != 1 {
			t.Fatalf("%s at another node: %+v, %v", seat, got, err)
		}
		b, err := nodes[(i+2)%3].Book(ctx, bookRequest(h, ""))
		if err != nil || len(b.Items) != 3 {
			t.Fatalf("%s booked: %+v, %v", seat, b, err)
		}
	}
	for n, e := range nodes {
		for _, id := range ids {
			eventually(t, "all seats to be booked everywhere", func() bool {
				ev, err := e.Event(ctx, id)
				if err != nil {
					t.Fatalf("node %d: %v", n, err)
				}
				return ev.Seats.Booked == 9
			})
		}
	}
}

func TestParseConsistency(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]engine.Consistency{"stale": engine.Stale, "leader": engine.Leader, "linearizable": engine.Linearizable} {
		if got, err := engine.ParseConsistency(name); err != nil || got != want {
			t.Errorf("%s is %v, %v", name, got, err)
		}
	}
	for _, name := range []string{"", "Leader", "strong"} {
		_, err := engine.ParseConsistency(name)
		wantInvalid(t, name, err, "consistency")
	}
}
