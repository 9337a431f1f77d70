//go:build linux

package main

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

func (b *buyer) resell() {
	ev := eventByID(b.parts[0].EventID)
	seat := b.parts[0].SeatIDs[0]
	tickets := ev.filter(b.tickets())
	ticket := tickets[slices.IndexFunc(tickets, func(t engine.Ticket) bool { return t.SeatID == seat })]

	// The next buyer's response may arrive before the seller's, so the listing is recorded first.
	b.forSale = []engine.Ticket{ticket}
	ev.sellers[seatNumber(seat)] = b
	r := engine.ResaleRequest{BookingID: b.booking.BookingID, TicketIDs: []string{ticket.TicketID}, IdempotencyKey: b.holder + "-resell"}
	_, s := mustCall(r.IdempotencyKey, asBuyer(b, func(ctx context.Context, e *engine.Engine) (engine.Resale, error) { return e.GiveBack(ctx, r) }))
	b.giveUp(seat, s)

	time.Sleep(rand.N(2 * time.Second))
	if kernel.OneIn(2) {
		b.takeBack(ticket)
	} else {
		b.checkEnded(ticket)
	}
}

func (b *buyer) takeBack(ticket engine.Ticket) {
	r := engine.ResaleRequest{BookingID: b.booking.BookingID, TicketIDs: []string{ticket.TicketID}, IdempotencyKey: b.holder + "-take-back"}
	b.takesBack = true
	b.tryMove = func() (callTimes, error) {
		_, times, err := call(r.IdempotencyKey, asBuyer(b, func(ctx context.Context, e *engine.Engine) (engine.Resale, error) { return e.TakeBack(ctx, r) }))
		expect(r.IdempotencyKey, err, engine.ErrSeatsUnavailable, engine.ErrNotForResale)
		if err != nil {
			return times, err
		}
		if b.forSale == nil {
			fail("resale", "%s has taken back %s, which was resold", b.holder, placeOf(ticket))
		}
		times.start = cmp.Or(b.unsureMove, times.start)
		b.take(ticket.SeatID, times)
		count("resale withdrawn")
		return times, nil
	}
	if times, err := b.tryMove(); err != nil && times.unsure {
		b.unsureMove = times.start
	}
}

// sold records that a buyer has paid for seats. Whoever has listed one of the seats is owed a refund from now on. A payment whose
// capture fails does not count.
func (ev *event) sold(to *buyer, seatIDs ...string) {
	for _, id := range seatIDs {
		seller := ev.sellers[seatNumber(id)]
		if seller == nil || seller.forSale == nil {
			continue
		}
		seller.forSale = nil
		if seller != to {
			seller.awaitResale()
		}
	}
}

// awaitResale waits until the seller's listing has ended. The next buyer must not go on before that: if it cancelled before its
// payment was captured, the listing would be on sale again.
func (b *buyer) awaitResale() {
	eventually("resale", func() error {
		resale := mustRead(b.holder+"'s resale", func(ctx context.Context, e *engine.Engine) (engine.Resale, error) {
			return e.Resale(ctx, b.booking.BookingID)
		})
		if resale.Items[0].Status == engine.ResaleOnSale {
			return fmt.Errorf("%s's seat was bought, but is still on sale", b.holder)
		}
		return nil
	})
	count("ticket resold")
}

// paidFor returns the tickets whose price the organizer keeps: the valid tickets, and those that wait for another buyer.
func (b *buyer) paidFor() []engine.Ticket { return append(b.tickets(), b.forSale...) }
