//go:build linux

package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// A stock has sold socks before the holiday, and stays on sale, so nodes evict the page of these bookings. During the sale and its
// faults, some of the orders are returned or erased, and new orders join their page.

const (
	oldStock      = "attic"
	oldStockSocks = 100
	oldOrders     = 5
)

// sockOrder is a booking of two socks.
type sockOrder struct {
	reference string // also its holder
	bookingID string
	returned  bool
	erased    bool
}

var sockOrders []*sockOrder

func (o *sockOrder) email() string { return o.reference + "@socks.example" }

func sellOldStock() {
	mustCall("deliver socks", func(ctx context.Context, e *engine.Engine) (engine.Levels, error) {
		return e.Stock(oldStock).Adjust(ctx, "socks", engine.Counts{"socks": oldStockSocks})
	})
	for range oldOrders {
		orderSocks()
	}
}

func orderSocks() {
	o := &sockOrder{reference: fmt.Sprint("socks-", len(sockOrders))}
	sockOrders = append(sockOrders, o)
	hold, _ := mustCall(o.reference+" is held", func(ctx context.Context, e *engine.Engine) (engine.Hold, error) {
		return e.Stock(oldStock).Hold(ctx, o.reference, o.reference, engine.Counts{"socks": 2})
	})
	r := engine.ConfirmRequest{HoldID: hold.HoldID, Reference: o.reference}
	r.OrderReference = o.reference
	r.Email = o.email()
	booking, _ := mustCall(o.reference+" is confirmed", func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.Confirm(ctx, r) })
	o.bookingID = booking.BookingID
}

func changeOldStock() {
	var wg sync.WaitGroup
	for _, o := range sockOrders {
		wg.Go(func() {
			time.Sleep(kernel.Between(script.Length/6, script.Length))
			if isEvicted(oldStock) {
				count("evicted page changed")
			}
			o.change()
		})
	}
	wg.Wait()
}

func (o *sockOrder) change() {
	switch {
	case kernel.OneIn(3):
		orderSocks()
	case script.Erasure && kernel.OneIn(2):
		mustCall(o.reference+" is erased", func(ctx context.Context, e *engine.Engine) (engine.Erasure, error) {
			return e.Admin().Erase(ctx, engine.EraseRequest{Email: o.email(), IdempotencyKey: o.reference + "-erase"})
		})
		o.erased = true
	default:
		mustCall(o.reference+" is returned", func(ctx context.Context, e *engine.Engine) (engine.Booking, error) {
			return e.CancelBooking(ctx, engine.CancelRequest{BookingID: o.bookingID, IdempotencyKey: o.reference + "-return"})
		})
		o.returned = true
	}
}

func (o *sockOrder) compare(got engine.Booking) error {
	status := engine.BookingBooked
	if o.returned {
		status = engine.BookingCancelled
	}
	hasDetails := got.Email == o.email() && got.HolderID == o.reference
	if got.BookingID != o.bookingID || got.Status != status || hasDetails == o.erased {
		return fmt.Errorf("the order %+v has the booking %+v", *o, got)
	}
	return nil
}

func checkOldStock(ctx context.Context, e *engine.Engine) error {
	if len(sockOrders) == 0 {
		return nil
	}
	levels, err := e.Stock(oldStock).Levels(ctx)
	if err != nil {
		return err
	}
	sold := 0
	for _, o := range sockOrders {
		got, err := e.BookingByID(ctx, o.bookingID)
		if err != nil {
			return err
		}
		if err := o.compare(got); err != nil {
			return err
		}
		found, err := e.Bookings(ctx, engine.BookingQuery{EventID: oldStock, Email: o.email()})
		if err != nil {
			return err
		}
		if isFound := len(found.Items) == 1 && found.Items[0].BookingID == o.bookingID; isFound == o.erased {
			return fmt.Errorf("a search for the order %+v finds %d bookings", *o, len(found.Items))
		}
		if !o.returned {
			sold += 2
		}
	}
	if got := levels["socks"]; got.Sold != sold || got.Free != oldStockSocks-sold {
		return fmt.Errorf("%d socks are sold, but their level is %+v", sold, got)
	}
	return nil
}
