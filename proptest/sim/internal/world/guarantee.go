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
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// A small event, the cellar, is sold behind a waiting room with a guarantee, while the box office counter takes whatever it can
// get. Each admitted buyer claims all that was promised, and must never be refused. Some buyers keep a seat, so that the stock
// runs low.

const (
	cellarSeats  = 8
	cellarLimit  = 3
	cellarBuyers = 14
)

type cellar struct {
	id       string
	promised int // seats that are certainly promised to a buyer inside, or held for one
	kept     int // seats that buyers keep to the end
}

func runGuarantee() {
	c := createCellar()
	var wg sync.WaitGroup
	wg.Go(c.sellAtCounter)
	for i := range cellarBuyers {
		wg.Go(func() { c.visit(fmt.Sprint("regular", i)) })
	}
	wg.Wait()
	eventually("guarantee", func() error {
		seats := readEvent(c.id).Seats
		if seats.Available != cellarSeats-c.kept {
			return fmt.Errorf("buyers have kept %d seats, but the cellar has %+v", c.kept, seats)
		}
		return nil
	})
}

func createCellar() *cellar {
	mustCall("put the cellar's chart", func(ctx context.Context, e *engine.Engine) (engine.ChartInfo, error) {
		info, _, err := e.PutChart(ctx, "cellar", enginetest.Chart(enginetest.Layout{Seats: cellarSeats, PerRow: cellarSeats}))
		return info, err
	})
	room := wideRoom(1)
	room.Guarantee = true
	return &cellar{id: createUnaudited(engine.EventSpec{
		VenueID: "cellar", EventDate: "2099-12-31", ChartID: "cellar", IdempotencyKey: "cellar", HoldSeconds: 3600,
		Limits: &engine.Limits{PerHolder: cellarLimit}, WaitingRoom: &room,
	})}
}

func (c *cellar) claimSeat(r engine.HoldRequest) (engine.Hold, callTimes, error) {
	r.EventID = c.id
	r.Best = &engine.BestRequest{Quantity: 1}
	return call(r.IdempotencyKey+" claims", func(ctx context.Context, e *engine.Engine) (engine.Hold, error) { return e.Hold(ctx, r) })
}

func (c *cellar) sellAtCounter() {
	for i := 0; kernel.Now() < saleEnd; i++ {
		holder := fmt.Sprint("walk-in", i)
		_, _, err := c.claimSeat(engine.HoldRequest{HolderID: holder, IdempotencyKey: holder, AtCounter: true, TTL: shortTTL})
		expect(holder+"'s claim", err, engine.ErrPlacesPromised, engine.ErrSeatsUnavailable)
		if errors.Is(err, engine.ErrPlacesPromised) {
			count("promised seat refused")
		}
		time.Sleep(rand.N(time.Second))
	}
}

// visit queues a buyer and uses the promise. The buyer waits until the end of the sale at most, since the cellar may sell out.
func (c *cellar) visit(holder string) {
	time.Sleep(rand.N(script.Length / 2))
	position := awaitTurn(holder, c.id, saleEnd)
	if position.State == engine.QueueAdmitted {
		c.usePromise(holder, position)
	}
	mustCall(holder+" leaves", func(ctx context.Context, e *engine.Engine) (any, error) {
		return nil, e.LeaveQueue(ctx, position.Ticket)
	})
}

func (c *cellar) usePromise(holder string, position engine.Place) {
	promise := *position.Guaranteed
	unpromised := cellarSeats - c.kept - c.promised
	if promise < 1 || promise > min(cellarLimit, unpromised) {
		fail("guarantee", "%s is promised %d of %d seats, while %d are kept and %d promised to others", holder, promise, cellarSeats, c.kept, c.promised)
	}
	if promise < cellarLimit {
		count("last seats promised")
	}
	c.promised += promise

	var holds []string
	for i := range promise {
		time.Sleep(rand.N(time.Second))
		h, times, err := c.claimSeat(engine.HoldRequest{HolderID: holder, IdempotencyKey: fmt.Sprint(holder, "-", i), AdmissionToken: position.AdmissionToken})
		if err != nil {
			fail("guarantee", "%s was promised %d seats, and is refused after %d: %v", holder, promise, i, err)
		}
		if times.lastAttempt > times.start {
			count("promise kept after a retry")
		}
		holds = append(holds, h.HoldID)
	}

	c.promised -= promise
	if kernel.OneIn(2) {
		holds = holds[1:]
		c.kept++
	}
	for _, id := range holds {
		r := engine.ReleaseRequest{HoldID: id, IdempotencyKey: "release-" + id}
		mustCall(holder+" releases", func(ctx context.Context, e *engine.Engine) (any, error) { return nil, e.Release(ctx, r) })
	}
}
