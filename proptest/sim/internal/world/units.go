//go:build linux

package main

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// A lodge has as many rooms as lodgers, so the last to arrive must get the last free room. The nights are free of charge, and all
// stays end cancelled, so the audit can ignore them.

var (
	lodgeRooms  = []string{"101", "102", "103"}
	lodgeNights []string // the first is the current night throughout the sale
	lodgePast   string   // with eviction, a night before them
	lodgers     []*lodger
)

type lodger struct {
	name    string
	calls   int    // numbers its idempotency keys
	booking string // empty between two stays
	room    string // set only while the lodger certainly has it
}

func createLodge() {
	area := chart.Area{AreaID: "double", Name: "Double", Category: "double", Capacity: len(lodgeRooms), Units: lodgeRooms}
	mustCall("put the lodge's chart", func(ctx context.Context, e *engine.Engine) (engine.ChartInfo, error) {
		info, _, err := e.PutChart(ctx, "lodge", enginetest.Chart(enginetest.Layout{Areas: []chart.Area{area}}))
		return info, err
	})
	create := func(date string) string {
		return createUnaudited(engine.EventSpec{
			VenueID: "lodge", Series: "lodge", ChartID: "lodge", EventDate: date, ShowTime: nightTime(), HoldSeconds: 3600, IdempotencyKey: "lodge-" + date,
		})
	}
	if script.Eviction {
		lodgePast = create("2026-12-29")
	}
	lodgeNights = []string{create("2099-12-20"), create("2099-12-21")}
	for i := range lodgeRooms {
		lodgers = append(lodgers, &lodger{name: fmt.Sprint("lodger", i)})
	}

	// With eviction, the first stays begin before the holiday.
	if script.Eviction {
		eachLodger(func(l *lodger) { l.arrive(lodgePast) })
	}
}

func eachLodger(step func(*lodger)) {
	var wg sync.WaitGroup
	for _, l := range lodgers {
		wg.Go(func() { step(l) })
	}
	wg.Wait()
}

func runLodge() {
	eachLodger(func(l *lodger) {
		for l.booking != "" || kernel.Now() < saleEnd {
			if l.booking == "" {
				l.arrive(lodgeNights[0])
			}
			saleStart := saleEnd - script.Length
			time.Sleep(max(saleStart+nearFault()-kernel.Now(), kernel.Between(0, time.Second)))
			l.assignAny()
			l.stayOn()
			l.leave()
		}
	})
}

func (l *lodger) key() string {
	l.calls++
	return fmt.Sprint(l.name, "-", l.calls)
}

func (l *lodger) arrive(tonight string) {
	claim := engine.HoldRequest{
		EventID: tonight, Through: lodgeNights[0], HolderID: l.name, IdempotencyKey: l.key(), Areas: []engine.AreaRequest{{AreaID: "double", Quantity: 1}},
	}
	hold, _ := mustCall(claim.IdempotencyKey, func(ctx context.Context, e *engine.Engine) (engine.Hold, error) { return e.Hold(ctx, claim) })
	order := engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "bank", PaymentOptions: paymentOptions(""), IdempotencyKey: l.key()}
	booked, _ := mustCall(order.IdempotencyKey, func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.Book(ctx, order) })
	l.booking = booked.BookingID
	l.assignAny()
}

// assignAny must give the lodger the room that it has, or else one that no other lodger has.
func (l *lodger) assignAny() {
	if isEvicted(lodgePast) {
		count("assignment after eviction")
	}
	r := engine.AssignRequest{BookingID: l.booking, IdempotencyKey: l.key()}
	b, times := mustCall(r.IdempotencyKey, func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.Assign(ctx, r) })
	room := roomOn(b, lodgeNights[0])
	isShared := slices.ContainsFunc(lodgers, func(other *lodger) bool { return other != l && other.room == room })
	if room == "" || isShared || l.room != "" && room != l.room {
		fail("units", "%s had the room %q, and gets %v; another lodger has it: %v", l.name, l.room, b.Units, isShared)
	}
	l.room = room
	count("unit assigned")
	if times.unsure {
		count("assignment retried")
	}
}

func roomOn(b engine.Booking, night string) string {
	for _, u := range b.Units {
		if slices.Contains(u.EventIDs, night) {
			return u.Unit
		}
	}
	return ""
}

func (l *lodger) stayOn() {
	last := lodgeNights[1]
	r := engine.MoveRequest{BookingID: l.booking, Through: last, IdempotencyKey: l.key()}
	b, _ := mustCall(r.IdempotencyKey, func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.MoveBooking(ctx, r) })
	list := mustRead(l.name+" is looked up", func(ctx context.Context, e *engine.Engine) (engine.NightUnits, error) {
		return e.Spans().Units(ctx, last)
	})
	if roomOn(b, last) != l.room || !slices.Contains(list.Units, engine.Unit{Unit: l.room, AreaID: "double", BookingID: l.booking}) {
		fail("units", "%s had the room %s, but the longer stay has %v, and its last night %v", l.name, l.room, b.Units, list.Units)
	}
}

func (l *lodger) leave() {
	l.room = ""
	r := engine.CancelRequest{BookingID: l.booking, IdempotencyKey: l.key()}
	b, _ := mustCall(r.IdempotencyKey, func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.CancelBooking(ctx, r) })
	if len(b.Units) > 0 {
		fail("units", "%s has cancelled, and still has %v", l.name, b.Units)
	}
	l.booking = ""
}
