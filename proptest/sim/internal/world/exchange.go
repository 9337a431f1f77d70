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

// This simulated workload exchanges tickets between the two nights of a series. A buyer's parts are what it has on each night. Each step
// records what it was told in the seats' histories, which the audit checks. fail ends the run, and count records that a rare path was
// reached.

// exchangeTargets is how many seats exchanges compete for. Half of them are premium seats.
const exchangeTargets = 12

func (b *buyer) inSeries() bool { return slices.Contains(series, eventByID(b.parts[0].EventID)) }

// changeNights exchanges a booking's two tickets back and forth. If they end up on different nights, it may cancel one of these.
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

// exchange asks for seats on the other night, for some tickets of the buyer's first part.
func (b *buyer) exchange(key string) {
	// Choose the tickets and their new seats. Give up if the buyer already has one of those seats.
	from := b.parts[0]
	to := series[1-slices.Index(series, eventByID(from.EventID))]
	r := engine.MoveRequest{
		BookingID: b.booking.BookingID, EventIDs: []string{from.EventID}, EventID: to.id, Seats: map[string]string{}, IdempotencyKey: key, PaymentMethod: "bank",
	}
	r.PaymentOptions = paymentOptions(oneOf(paymentOutcomes))
	var wanted []string
	for i, no := range rand.Perm(exchangeTargets)[:1+rand.N(len(from.SeatIDs))] {
		wanted = append(wanted, seatID(firstPremium-exchangeTargets/2+no))
		r.Seats[from.SeatIDs[i]] = wanted[i]
		if slices.Contains(seatsIn(to, b.parts), wanted[i]) {
			return
		}
	}

	// The call is kept as a function, because the audit repeats it if its outcome is uncertain.
	b.tryMove = func() (callTimes, error) {
		defer b.watchBooking(b.checkHasTwoTickets)()
		moved, s, err := call(key, func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.MoveBooking(ctx, r) })
		if isAny(err, engine.ErrSeatsUnavailable, engine.ErrTicketTypeSoldOut) {
			count("exchange contested")
			return s, err
		}
		expect(key, err, engine.ErrPaymentDeclined)
		if b.unsureMove != 0 {
			s.start = b.unsureMove
		}

		// The new seats were held, and then booked, or freed if the payment was declined.
		outcome := book
		if err == nil {
			b.exchanged(moved, to, wanted, s)
		} else {
			outcome = free
			count("exchange declined")
		}
		to.record(wanted, operation{holder: b.holder, verb: hold, start: s.start, end: s.end})
		to.record(wanted, operation{holder: b.holder, verb: outcome, start: s.start, end: s.end})
		return s, nil
	}
	b.countTaken(mayBeFreed)
	if s, err := b.tryMove(); err != nil && s.unsure {
		b.unsureMove = s.start
	} else {
		b.countTaken(stillTaken)
	}
}

// exchanged records that the first seats of the buyer's first part have become these seats of another night.
func (b *buyer) exchanged(moved engine.Booking, to *event, seats []string, s callTimes) {
	from := b.parts[0]
	there := engine.HoldItem{EventID: to.id, SeatIDs: append(seatsIn(to, b.parts), seats...)}
	for i, old := range from.SeatIDs[:len(seats)] {
		b.giveUp(old, s)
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
	if s.unsure {
		count("exchange retried")
	}
	eventByID(moved.EventID).acknowledge(moved.Version)
}

// checkHasTwoTickets checks a booking during an exchange. However far a node lags, it must not show a ticket on both nights, or on
// neither.
func (b *buyer) checkHasTwoTickets(got engine.Booking) {
	if len(got.Tickets) != 2 {
		fail("exchange", "%s has bought 2 tickets, and has %d during an exchange: %v", b.holder, len(got.Tickets), got.Items)
	}
}

// watchBooking reads the booking at random nodes, and checks it, until stop is called.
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
