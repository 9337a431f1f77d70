//go:build slow

package engine_test

import (
	"context"
	"errors"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/pricing"
)

// TestLaggingNodeRejectsNothingThatIsAcknowledged: a follower learns of a commit later than the node that has made it.
func TestLaggingNodeRejectsNothingThatIsAcknowledged(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1)
	ctx := t.Context()
	id := newEvent(t, nodes[0], "2099-05-01")
	at := findFollower(nodes, 1)
	lagging, other := nodes[at], nodes[(at+1)%len(nodes)]
	b := book(t, lagging, hold(t, lagging, id, "A-1", "A-2"))
	oldHold := hold(t, lagging, id, "B-1")
	putChart(t, other, "large", smallChart(5))

	resume := stallFollower(t, lagging, 1)
	defer resume()
	must(other.ChangeChart(ctx, engine.ChartChange{EventID: id, ChartID: "large"}))(t)
	must(other.AddVouchers(ctx, engine.VoucherAddition{EventID: id, List: []pricing.CodedVoucher{{Code: "NEWS", Percent: 5}}}))(t)
	must(other.MoveBooking(ctx, engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"A-2": "D-2"}}))(t)
	newRow := engine.HoldRequest{EventID: id, HolderID: "bo", SeatIDs: []string{"D-1"}}
	newHold := hold(t, other, id, "D-5")

	short, cancel := context.WithCancel(ctx)
	cancel()
	if err := errOf(lagging.Hold(short, newRow)); err == nil || errors.Is(err, engine.ErrUnknownSeat) {
		t.Errorf("a claim that cannot wait for the leader: %v", err)
	}
	calls := map[string]func() error{
		"a claim": func() error { return errOf(lagging.Hold(ctx, keyed(newRow))) },
		"a batch": func() error {
			return lagging.HoldMany(ctx, []engine.HoldRequest{{EventID: id, HolderID: "bo", SeatIDs: []string{"E-1"}, Voucher: "NEWS"}})[0].Err
		},
		"a block": func() error {
			return errOf(lagging.Block(ctx, engine.BlockRequest{EventID: id, SeatIDs: []string{"E-2"}}))
		},
		"alternatives":          func() error { return errOf(lagging.Alternatives(ctx, id, []string{"E-3"}, 1)) },
		"a change of a hold":    func() error { return errOf(lagging.ChangeHold(ctx, toSeats(newHold, "D-5", "D-6"))) },
		"a change to a new row": func() error { return errOf(lagging.ChangeHold(ctx, toSeats(oldHold, "D-8"))) },
		"a quote": func() error {
			return errOf(lagging.Quote(ctx, engine.QuoteRequest{EventID: id, SeatIDs: []string{"E-6"}, Voucher: "NEWS"}))
		},
		"a name": func() error {
			return errOf(lagging.ChangeBooking(ctx, engine.BookingChange{BookingID: b.BookingID, Names: map[string]string{"D-2": "Bo"}}))
		},
		"an import": func() error {
			item := engine.ImportItem{EventID: id, SeatIDs: []string{"E-4"}, OrderReference: "1"}
			results, err := lagging.ImportBookings(ctx, engine.ImportRequest{Items: []engine.ImportItem{item}})
			if err != nil {
				return err
			}
			return results[0].Err
		},
	}
	var started, done sync.WaitGroup
	for name, call := range calls {
		started.Add(1)
		done.Go(func() {
			started.Done()
			wantIs(t, name, call(), nil)
		})
	}
	started.Wait()
	must(other.Block(ctx, engine.BlockRequest{EventID: id, SeatIDs: []string{"E-9"}}))(t) // the calls get as far as they can meanwhile
	resume()
	done.Wait()
}
