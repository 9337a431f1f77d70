//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// A clerk imports the orders of another system, just before the faults. Order n has seat n in each of some events, which are in
// different groups if the cluster has several.

const (
	importVenue  = "old-system"
	ordersInCall = 2
)

var (
	importEvents []string
	// acknowledgedOrders says by seat whether a call has reported the order as imported.
	acknowledgedOrders [seatCount]bool
)

func createImportEvents() {
	prices := seatPrices(seatPrice)
	prices["standing"] = euros(pitPrice)
	for i := range max(2, script.Groups) {
		date := fmt.Sprint("2099-10-1", i)
		importEvents = append(importEvents, createUnaudited(engine.EventSpec{
			VenueID: importVenue, EventDate: date, ChartID: "hall", Prices: prices, IdempotencyKey: importVenue + date,
		}))
	}
}

func runImports() {
	var calls sync.WaitGroup
	for first := 0; first < min(seatCount, 2*ordersInCall*(1+len(script.Faults))); first += ordersInCall {
		calls.Go(func() {
			// A call takes several commits, and the fault should fall between any two.
			commit := script.SyncTime + script.Latency + time.Millisecond
			time.Sleep(nearFault() - rand.N(8*commit))
			importOrders(first)
		})
	}
	calls.Wait()
}

// importOrders retries only half of the calls that fail. The cluster must settle the others itself.
func importOrders(firstSeat int) {
	var r engine.ImportRequest
	for seat := firstSeat; seat < firstSeat+ordersInCall; seat++ {
		for _, id := range importEvents {
			r.Items = append(r.Items, engine.ImportItem{EventID: id, SeatIDs: []string{seatID(seat)}, OrderReference: fmt.Sprint("old-", seat)})
		}
	}
	what := "the import of " + seatID(firstSeat)
	send := func(ctx context.Context, e *engine.Engine) ([]engine.ImportResult, error) {
		return e.ImportBookings(ctx, r)
	}

	results, err := attempt(anyNode(), send)
	kernel.Trace("%s: %v", what, err)
	expect(what, err, retryable...)
	if err != nil && kernel.OneIn(2) {
		count("import abandoned")
		return
	}
	if err != nil {
		count("import retried")
		results, _, err = retry(what, func() (results []engine.ImportResult, where string, _ error) {
			n := anyNode()
			err := inspect(n, func(ctx context.Context, e *engine.Engine) (err error) { // the plan's timeout may be too short for any import
				results, err = send(ctx, e)
				return err
			})
			return results, n.Name, err
		})
		expect(what, err)
	}

	for i, result := range results {
		if result.BookingID == "" {
			fail("imports", "%s: item %d is %s: %v", what, i, result.Status, result.Err)
		}
	}
	for seat := firstSeat; seat < firstSeat+ordersInCall; seat++ {
		acknowledgedOrders[seat] = true
		count("order imported")
	}
}

// checkImports checks that each order has its seat in all events, or has left it free in all. With isLatest, an acknowledged order
// must have it.
func checkImports(ctx context.Context, e *engine.Engine, isLatest bool) error {
	var first *engine.SeatMap
	for _, id := range importEvents {
		m, err := e.SeatMap(ctx, id, 0)
		if errors.Is(err, engine.ErrUnknownEvent) && !isLatest { // the cut is from before the sale
			return nil
		}
		if err != nil {
			return err
		}
		if first == nil {
			first = m
		}
		for seat, isAcknowledged := range acknowledgedOrders {
			got := m.Status(seat)
			isLost := isLatest && isAcknowledged && got != engine.SeatBooked
			if isLost || got == engine.SeatHeld || got != first.Status(seat) {
				return fmt.Errorf("the imported seat %s is %s in %s, and %s in %s", seatID(seat), first.Status(seat), importEvents[0], got, id)
			}
		}
	}
	return nil
}
