//go:build linux

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// exchangeTargets is how many seats exchanges compete for. Half of them are premium seats.
const exchangeTargets = 12

func (b *buyer) inSeries() bool { return slices.Contains(series, eventByID(b.parts[0].EventID)) }

func (b *buyer) changeNights() {
	for i := range 1 + rand.N(3) {
		b.exchange(fmt.Sprint(b.holder, "-exchange-", i))
		if b.unsureMove != 0 {
			return
		}
		think()
	}
	if len(b.parts) == 2 && kernel.OneIn(2) {
		b.cancelNight()
	}
}

func (b *buyer) exchange(key string) {
	from := b.parts[0]
	to := series[1-slices.Index(series, eventByID(from.EventID))]
	r := engine.MoveRequest{
		BookingID: b.booking.BookingID, EventIDs: []string{from.EventID}, EventID: to.id, Seats: map[string]string{}, IdempotencyKey: key, PaymentMethod: "bank",
	}
	r.PaymentOptions = paymentOptions(oneOf(paymentOutcomes))
	var wanted []string
	shuffled := rand.Perm(exchangeTargets)
	quantity := 1 + rand.N(len(from.SeatIDs))
	for i, no := range shuffled[:quantity] {
		wanted = append(wanted, seatID(firstPremium-exchangeTargets/2+no))
		r.Seats[from.SeatIDs[i]] = wanted[i]
		if slices.Contains(seatsIn(to, b.parts), wanted[i]) {
			return
		}
	}

	b.tryMove = func() (callTimes, error) {
		stopWatching := b.watchBooking(b.checkHasTwoTickets)
		defer stopWatching()
		moved, times, err := call(key, audited(func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.MoveBooking(ctx, r) }))
		if isAny(err, engine.ErrSeatsUnavailable, engine.ErrTicketTypeSoldOut) {
			count("exchange contested")
			return times, err
		}
		expect(key, err, engine.ErrPaymentDeclined)
		if b.unsureMove != 0 {
			times.start = b.unsureMove
		}

		// The new seats were held, and then booked, or freed if the payment was declined.
		outcome := book
		if err == nil {
			b.exchanged(moved, to, wanted, times)
		} else {
			outcome = free
			count("exchange declined")
		}
		to.record(wanted, operation{holder: b.holder, verb: hold, start: times.start, end: times.end})
		to.record(wanted, operation{holder: b.holder, verb: outcome, start: times.start, end: times.end})
		return times, nil
	}
	b.countTaken(mayBeFreed)
	if times, err := b.tryMove(); err != nil && times.unsure {
		b.unsureMove = times.start
	} else {
		b.countTaken(stillTaken)
	}
}

func (b *buyer) exchanged(moved engine.Booking, to *event, seats []string, times callTimes) {
	from := b.parts[0]
	there := engine.HoldItem{EventID: to.id, SeatIDs: append(seatsIn(to, b.parts), seats...)}
	for i, old := range from.SeatIDs[:len(seats)] {
		b.giveUp(old, times)
		if b.earlyIn == from.EventID && b.earlySeat == old {
			b.earlyIn = to.id
			b.earlySeat = seats[i]
		}
	}
	b.parts = slices.DeleteFunc([]engine.HoldItem{b.parts[0], there}, func(p engine.HoldItem) bool { return len(p.SeatIDs) == 0 })
	to.sold(b, seats...)
	count("exchange")
	if b.request.Voucher != "" {
		count("exchange with a voucher")
	}
	if b.cost(moved.Tickets...) > b.cost(b.booking.Tickets...) {
		count("exchange paid")
	}
	b.update(moved)
	if times.unsure {
		count("exchange retried")
	}
	eventByID(moved.EventID).acknowledge(moved.Version)
}

// checkHasTwoTickets checks that no node, however far it lags, shows a ticket on both nights of an exchange, or on neither.
func (b *buyer) checkHasTwoTickets(got engine.Booking) {
	if len(got.Tickets) != 2 {
		fail("exchange", "%s has bought 2 tickets, and has %d during an exchange: %v", b.holder, len(got.Tickets), got.Items)
	}
}

func (b *buyer) watchBooking(check func(engine.Booking)) (stop func()) {
	stopped := false
	go func() {
		for delay := 10 * time.Millisecond; !stopped; delay = min(2*delay, time.Second) {
			got, err := attempt(anyNode(), func(ctx context.Context, e *engine.Engine) (engine.Booking, error) {
				return e.BookingByID(engine.WithConsistency(ctx, engine.Stale), b.booking.BookingID)
			})
			if err == nil && !stopped {
				check(got)
			}
			time.Sleep(rand.N(delay))
		}
	}()
	return func() { stopped = true }
}
