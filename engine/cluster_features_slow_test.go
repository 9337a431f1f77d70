//go:build slow

package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

// TestFirstAnswerAcrossTheStepToAKey proves that a request that was answered without a caller's key gets the same response
// when it is repeated with one, at every node and after the leader of its group has ended.
func TestFirstAnswerAcrossTheStepToAKey(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 4)
	var ids []string
	for i := range 9 {
		ids = append(ids, newEvent(t, nodes[i%3], fmt.Sprintf("2030-05-%02d", i+1)))
	}
	calls := keyedCalls(t, nodes[0], ids)
	first := make([]any, len(calls))
	repeat := func(when string, e *engine.Engine) {
		t.Helper()
		for i, c := range calls {
			if again, err := c.do(webShop(t.Context()), e); err != nil || !reflect.DeepEqual(again, first[i]) {
				t.Errorf("%s %s: %+v, %v; the first answer was %+v", c.name, when, again, err, first[i])
			}
		}
	}
	for i, c := range calls {
		var err error
		first[i], err = c.do(t.Context(), nodes[i%3])
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
	}
	for i, e := range nodes {
		repeat(fmt.Sprintf("at node %d", i), e)
	}
	noError(t, nodes[0].Close())
	repeat("after a node has ended", nodes[1])
	repeat("after a node has ended, at the other", nodes[2])
}

// TestNewestReads: with a consistency above Stale, a read sees every write that another node has
// acknowledged.
func TestNewestReads(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 2)
	ctx := t.Context()
	id := newEvent(t, nodes[0], "2094-05-01")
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
		ids = append(ids, newEvent(t, nodes[i], fmt.Sprintf("2094-05-%02d", i+1)))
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

// TestHoldManyAtAllNodes: a call at any node of a cluster is for events that other nodes lead, also while
// leadership moves. Any node can release what was held.
func TestHoldManyAtAllNodes(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 2)
	ctx := t.Context()
	ids := []string{newEvent(t, nodes[0], "2094-05-01"), newEvent(t, nodes[0], "2094-05-02")}
	seats := seatIDs(3, 10)
	var mu sync.Mutex
	granted := map[string]int{}
	var releases []engine.ReleaseRequest
	var callers sync.WaitGroup
	for i := range 12 {
		callers.Go(func() {
			for k := range seats {
				at := (k + i) % (len(seats) - 2)
				rs := append(manySeats(ids[0], seats[at:at+3]...), manySeats(ids[1], seats[at:at+3]...)...)
				for _, r := range nodes[i%3].HoldMany(ctx, rs) {
					if r.Err == nil {
						mu.Lock()
						granted[r.Hold.EventID+r.Hold.SeatIDs[0]]++
						releases = append(releases, engine.ReleaseRequest{HoldID: r.Hold.HoldID, FencingToken: r.Hold.FencingToken})
						mu.Unlock()
					} else if !errors.Is(r.Err, engine.ErrSeatsUnavailable) {
						t.Error(r.Err)
					}
				}
			}
		})
	}
	moved := 0
	for group := 1; group <= 2; group++ {
		if _, err := nodes[0].Admin().TransferLead(ctx, group, "", ""); err == nil {
			moved++
		}
		time.Sleep(time.Millisecond)
	}
	callers.Wait()
	if len(granted) != 2*len(seats) {
		t.Errorf("%d seats were granted of %d; the lead moved %d times", len(granted), 2*len(seats), moved)
	}
	for seat, n := range granted {
		if n != 1 {
			t.Errorf("%s was granted %d times", seat, n)
		}
	}
	for i, e := range nodes {
		wantIs(t, "Join", errors.Join(e.ReleaseMany(ctx, releases[i*len(releases)/3:(i+1)*len(releases)/3])...), nil)
	}
	for _, r := range nodes[0].HoldMany(ctx, append(manySeats(ids[0], seats...), manySeats(ids[1], seats...)...)) {
		if r.Err != nil {
			t.Errorf("claimed again: %v", r.Err)
		}
	}
}

// TestWaitingRoomOfACluster: a place given at one node is known at all nodes at once, and stays the same
// after the leader has stopped. An admission is valid at every node.
func TestWaitingRoomOfACluster(t *testing.T) {
	t.Parallel()
	all := openCluster(t, 2)
	ctx := t.Context()
	putHall(t, all[0])
	spec := engine.EventSpec{VenueID: "hall", EventDate: "2094-01-01", ChartID: "hall", WaitingRoom: waitingRoom(func(w *engine.WaitingRoom) { w.MaxActive = 1 })}
	// Nodes that have just met do not know each other's versions yet. CreateEvent waits for that.
	ev := must(all[1].CreateEvent(ctx, spec))(t)
	event := ev.EventID
	ada := join(t, all[0], event, "ada")
	var tickets []string
	for i := range 9 {
		p := join(t, all[i%3], event, fmt.Sprint("holder-", i))
		wantPosition(t, p, engine.QueueWaiting, i+1)
		if again := join(t, all[(i+1)%3], event, fmt.Sprint("holder-", i)); again.Ticket != p.Ticket || again.New {
			t.Errorf("holder-%d at another node: %+v, %+v", i, p, again)
		}
		// A node that does not know the ticket yet asks the leader.
		if q := positionOf(t, all[(i+2)%3], p.Ticket); q.Ticket != p.Ticket {
			t.Errorf("at a third node: %+v", q)
		}
		tickets = append(tickets, p.Ticket)
	}
	for i, e := range all {
		if _, err := e.Hold(ctx, keyed(seat(event, "ada", ada.AdmissionToken, fmt.Sprintf("A-%d", i+1)))); err != nil {
			t.Errorf("engine %d: %v", i, err)
		}
		if _, err := e.Hold(ctx, keyed(seat(event, "bob", ada.AdmissionToken, "B-1"))); !errors.Is(err, engine.ErrAdmissionForeign) {
			t.Errorf("engine %d, somebody else's: %v", i, err)
		}
	}
	noError(t, all[0].Close())
	for i, ticket := range tickets {
		p := must(all[1+i%2].QueuePlace(engine.WithConsistency(ctx, engine.Leader), ticket))(t)
		wantPosition(t, p, engine.QueueWaiting, i+1)
	}
	noError(t, all[1].LeaveQueue(ctx, ada.Ticket))
	eventually(t, "the next one is admitted", func() bool { return positionOf(t, all[2], tickets[0]).State == engine.QueueAdmitted })
	wantIs(t, "who has left", errOf(all[2].Hold(ctx, keyed(seat(event, "ada", ada.AdmissionToken, "C-1")))), engine.ErrAdmissionReplayed)
}

// TestPendingTellsTheBuyerAtAnyNode: this also works if the provider needs longer for its response than
// buyerWait. The other nodes ask the leader, not the provider: here each node has its own sandbox, which
// does not know the payments of the others.
func TestPendingTellsTheBuyerAtAnyNode(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1, func(cfg *engine.Config) {
		p := newProvider()
		p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
			time.Sleep(1500 * time.Millisecond) // a provider that is slower than a caller's first wait, which is of real time
			return p.Sandbox.Authorize(ctx, c)
		}
		cfg.Payments = sandbox(p)
	})
	ev := hallEvent(t, nodes[0])
	var wg sync.WaitGroup
	for i, e := range nodes {
		wg.Go(func() {
			h := hold(t, e, ev.EventID, fmt.Sprintf("A-%d", i+1))
			_, err := e.Book(t.Context(), bookRequest(h, `{"method":"sandbox","outcome":"pending","delay_ms":60000}`))
			var pending *engine.PaymentPendingError
			if !errors.As(err, &pending) || !json.Valid(pending.Next) {
				t.Errorf("node %d: %v, and nothing for the buyer's page", i, err)
			}
		})
	}
	wg.Wait()
}

// TestAnotherSumIsNamedAtAnyNode: the leader asks the provider, and all other nodes read both amounts from
// the log.
func TestAnotherSumIsNamedAtAnyNode(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1, func(c *engine.Config) {
		c.Payments = map[string]payment.Provider{"external": must(payment.NewExternal())(t)}
	})
	ev := hallEvent(t, nodes[0])
	for i, e := range nodes {
		h := hold(t, e, ev.EventID, fmt.Sprintf("A-%d", i+1))
		r := bookRequest(h, `{"method":"external","reference":"p1","amount":{"amount":6000,"currency":"EUR"}}`)
		r.PaymentMethod = "external"
		_, err := e.Book(t.Context(), r)
		wantWrongAmount(t, e, h, err, euros(6000), euros(5000))
	}
}

// TestPeopleEndPaymentsAnywhere: every node of a cluster can list and end open payments. Exactly one of
// them knows the problem.
func TestPeopleEndPaymentsAnywhere(t *testing.T) {
	t.Parallel()
	all := openCluster(t, 2, func(c *engine.Config) { c.Payments = sandbox(refusing()) })
	putHall(t, all[0])
	ev := must(all[1].CreateEvent(t.Context(), engine.EventSpec{
		VenueID: "hall", EventDate: "2094-01-01", ChartID: "hall", Prices: map[string]engine.Money{"stalls": {Amount: 5000, Currency: "EUR"}, "circle": euros(0)},
	}))(t)
	for i, e := range all {
		b := book(t, e, hold(t, e, ev.EventID, fmt.Sprintf("A-%d", i+1)))
		awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
		told := cancelling(t, e, b.BookingID)
		var o engine.OpenPayment
		eventually(t, "the node that leads knows the problem", func() bool {
			know := 0
			for _, other := range all {
				for _, p := range openPayments(t, other) {
					if p.Problem != "" { // other nodes may be behind, and still list the previous payment
						o = p
						know++
					}
				}
			}
			return know == 1
		})
		endPayment(t, all[(i+1)%3], o.CheckoutID, "refunded")
		if got := <-told; got.PaymentStatus != engine.PaymentRefunded {
			t.Errorf("%+v", got)
		}
	}
	now := engine.WithConsistency(t.Context(), engine.Linearizable)
	for i, e := range all {
		ended, err := e.Admin().EndedPayments(now, engine.PaymentQuery{})
		if err != nil || len(ended.Items) != 3 {
			t.Errorf("engine %d: %+v, %v", i, ended, err)
		}
		if open, err := e.OpenPayments(now, engine.PaymentQuery{}); err != nil || len(open.Items) != 0 {
			t.Errorf("engine %d: %+v, %v", i, open, err)
		}
	}
}
