//go:build linux

package main

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// Parties join an event's waiting list. Their offers must fit what they asked for, and come in the order of joining.

// maxParties bounds the parties that wait at once. An offer's time is known only roughly, which slows the linearizability check.
const maxParties = 3

type party struct {
	*buyer
	wanted engine.WaitRequest
	entry  engine.WaitlistEntry
	joined callTimes // when the calls to join began and ended, and whether the last call was unsure
}

var (
	parties        []*party
	waitingParties int
)

func waitForSeats(ev *event) {
	if waitingParties == maxParties {
		return
	}
	p := &party{buyer: newBuyer()}
	p.wanted = engine.WaitRequest{EventID: ev.id, HolderID: p.holder, Quantity: 1 + rand.N(2), Category: "front", IdempotencyKey: p.holder}
	parties = append(parties, p)
	waitingParties++
	offered := p.wait()
	waitingParties--
	if offered {
		count("waiting party served")

		p.proceed()
	}
}

// wait reports whether the party has an offer. Otherwise it has left the list.
func (p *party) wait() bool {
	if !p.join() {
		// A delayed attempt may still put the party on the list. Joining again with the same key finds that entry.
		if p.joined.unsure {
			p.resolve = func() {
				if p.join() {
					p.leave()
				}
			}
		}
		return false
	}
	for range 3 {
		time.Sleep(kernel.Between(time.Second/2, time.Second))
		p.poll()
		if p.entry.Status == engine.WaitOffered {
			p.recordOffer()
			return true
		}
	}
	p.leave()
	return false
}

// join returns false if the list refuses, because enough seats are free.
func (p *party) join() bool {
	entry, times, err := call(p.holder+" joins the waiting list", func(ctx context.Context, e *engine.Engine) (engine.WaitlistEntry, error) {
		return e.JoinWaitlist(ctx, p.wanted)
	})
	expect(p.holder+"'s entry", err, engine.ErrSeatsLeft)
	times.start = cmp.Or(p.joined.start, times.start) // if the party has tried before, that call may have made the entry
	p.entry = entry
	p.joined = times
	return err == nil
}

func (p *party) poll() {
	p.entry = mustRead(p.holder+" reads the entry", func(ctx context.Context, e *engine.Engine) (engine.WaitlistEntry, error) {
		return e.WaitlistEntry(ctx, p.entry.EntryID)
	})
}

// leave takes the party off the list. That also ends an offer made after the last poll, which leave records as held and freed.
func (p *party) leave() {
	_, times := mustCall(p.holder+" leaves the waiting list", func(ctx context.Context, e *engine.Engine) (any, error) {
		return nil, e.LeaveWaitlist(ctx, p.entry.EntryID)
	})
	p.poll()
	if p.entry.HoldID != "" {
		p.recordOffer()
		p.recordOp(free, times.start, times.end)
	}
	count("waiting party left")
}

func (p *party) recordOffer() {
	p.hold = p.readHold(p.entry.HoldID)
	p.recordHold(p.hold, p.joined.start, kernel.Now())
	isBehindFront := func(seatID string) bool { return seatNumber(seatID) >= hotSeats }
	if len(p.hold.SeatIDs) != p.wanted.Quantity || slices.ContainsFunc(p.hold.SeatIDs, isBehindFront) {
		fail("waiting list", "%s waits for %d front seats, and is offered %v", p.holder, p.wanted.Quantity, p.hold.SeatIDs)
	}
	for _, other := range parties {
		competes := other.hold.EventID == p.hold.EventID && other.wanted.Quantity == p.wanted.Quantity
		outOfOrder := p.overtook(other) || other.overtook(p)
		if competes && outOfOrder {
			fail("waiting list", "%s and %s were served out of order", p.holder, other.holder)
		}
	}
}

// overtook reports whether p joined after other, but got its offer first, as the fencing tokens show.
func (p *party) overtook(other *party) bool {
	return other.joined.end < p.joined.start && p.hold.FencingToken < other.hold.FencingToken
}
