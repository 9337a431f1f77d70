//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// paymentOutcomes are requested from the sandbox provider. The empty ones mean success.
var paymentOutcomes = append(make([]string, 8), "decline", "capture_fail", "pending", "late")

func (b *buyer) pay() bool { return b.payWith(oneOf(paymentOutcomes)) }

// payWith reports whether the buyer has a booking to keep.
func (b *buyer) payWith(outcome string) bool {
	b.countTaken(mayBeFreed)
	booking, times, err := b.sendPayment(outcome)
	switch outcome {
	case "decline":
		if !errors.Is(err, engine.ErrPaymentDeclined) {
			fail("response", "%s's payment was declined, but Book returned: %v", b.holder, err)
		}
		count("payment declined")
		if !b.hold.Renewal { // a renewal outlasts a decline
			b.recordOp(free, times.start, times.end)
		}
		return false
	case "capture_fail": // the seats are booked before the capture, and freed after it
		expect(b.holder+"'s payment", err, engine.ErrPaymentDeclined)
		count("capture failed")

		b.recordOp(book, times.start, never)
		b.recordOp(free, times.start, never)
		return false
	}

	expect(b.holder+"'s payment", err)
	b.countTaken(stillTaken)
	b.status = engine.SeatBooked
	b.update(booking)
	b.recordOp(book, times.start, times.end)
	for _, p := range b.parts {
		eventByID(p.EventID).sold(b, p.SeatIDs...)
	}
	if b.isStay() {
		count("span sold")
	}
	if b.guestToken != "" {
		count("guest booking")
	}

	// From now on, no linearizable read may show an older version of the event.
	eventByID(booking.EventID).acknowledge(booking.Version)
	if len(b.request.Items) > 1 && !b.request.AnyOf && script.Groups > 1 {
		count("multi-group booking")
		b.awaitAllNights()
	}
	return true
}

func (b *buyer) sendPayment(outcome string) (engine.Booking, callTimes, error) {
	if script.Prepaid && outcome == "" && b.guestToken == "" && !kernel.OneIn(3) {
		return b.payAtShop()
	}
	r := engine.BookRequest{HoldID: b.hold.HoldID, PaymentMethod: "bank", PaymentOptions: paymentOptions(outcome), IdempotencyKey: b.holder + "-book"}
	r.Email = b.email()
	booking, s, err := call(b.holder+" pays "+outcome, asBuyer(b, audited(func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.Book(ctx, r) })))
	b.booked = s
	return booking, s, err
}

func paymentOptions(outcome string) []byte {
	if outcome == "" {
		return nil
	}
	return fmt.Appendf(nil, `{"outcome":%q,"delay_ms":%d}`, outcome, rand.N(1500))
}

// awaitAllNights waits until every event shows the booking. If the buyer cancelled first, an event that never shows it would go
// unnoticed.
func (b *buyer) awaitAllNights() {
	for _, p := range b.parts {
		eventually("multi-event booking", func() error {
			m := mustRead(b.holder+" reads "+p.EventID, eventByID(p.EventID).seatMap)
			if status := m.Status(seatNumber(p.SeatIDs[0])); status != engine.SeatBooked {
				return fmt.Errorf("%s has booked %s of %s, but it is %s", b.holder, p.SeatIDs[0], p.EventID, status)
			}
			return nil
		})
	}
}

func (b *buyer) changeBooking() {
	think()
	b.changeTickets()
	if b.unsureMove != 0 {
		return
	}
	if script.Door && kernel.OneIn(3) {
		b.checkIn()
	}
	waitsForResale := b.forSale != nil && kernel.OneIn(2)
	if !waitsForResale && !kernel.OneIn(8) {
		b.cancelAll()
	}
	if script.Erasure && kernel.OneIn(8) {
		b.erase()
	}
}

func (b *buyer) changeTickets() {
	if b.isStay() {
		b.changeStays()
		return
	}
	isPackage := b.hold.Package != ""
	if !isPackage && len(b.booking.SeatIDs) != 2 {
		return
	}
	switch {
	case script.Resale && kernel.OneIn(2):
		b.resell()
	case isPackage:
		if kernel.OneIn(2) {
			b.cancelNight()
		}
	case script.Exchanges && b.inSeries():
		b.changeNights()
	default:
		if kernel.OneIn(3) {
			b.move()
		}
		if b.unsureMove == 0 && kernel.OneIn(3) {
			b.cancelSeat()
		}
	}
}

func (b *buyer) cancel(r engine.CancelRequest) (engine.Booking, callTimes) {
	r.BookingID = b.booking.BookingID
	b.countTaken(mayBeFreed)
	response, s := mustCall(r.IdempotencyKey, audited(func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.CancelBooking(ctx, r) }))
	eventByID(response.EventID).acknowledge(response.Version)
	return response, s
}

func (b *buyer) cancelAll() {
	ticket := oneOf(b.tickets())
	response, times := b.cancel(engine.CancelRequest{IdempotencyKey: b.holder + "-cancel"})
	b.recordOp(free, times.start, times.end)
	b.forSale = nil
	b.update(response)
	b.checkEnded(ticket)
}

func (b *buyer) cancelFirstSeat(r engine.CancelRequest) {
	response, s := b.cancel(r)
	b.giveUp(b.parts[0].SeatIDs[0], s)
	b.countTaken(stillTaken)
	b.update(response)
}

func (b *buyer) cancelNight() {
	b.cancelFirstSeat(engine.CancelRequest{EventIDs: []string{b.parts[0].EventID}, IdempotencyKey: b.holder + "-cancel-night"})
	count("night cancelled")
}

func (b *buyer) cancelSeat() {
	seat := b.parts[0].SeatIDs[0]
	r := engine.CancelRequest{SeatIDs: []string{seat}, KeepAll: kernel.OneIn(2), IdempotencyKey: b.holder + "-cancel-seat"}
	b.cancelFirstSeat(r)
	count("partial refund")
	if r.KeepAll { // checkMoney verifies that the kept price is refunded exactly once
		refund := ledger.KeptRefund{BookingID: b.booking.BookingID, IdempotencyKey: b.holder + "-refund-kept"}
		refunded, _ := mustCall(refund.IdempotencyKey, func(ctx context.Context, e *engine.Engine) (engine.Booking, error) {
			return boxoffice.Of(e).RefundKept(ctx, refund)
		})
		b.update(refunded)
		count("kept money refunded")
	}
}

func (b *buyer) giveUp(seat string, times callTimes) {
	p := &b.parts[0]
	eventByID(p.EventID).record([]string{seat}, operation{holder: b.holder, verb: free, start: times.start, end: times.end})
	p.SeatIDs = slices.DeleteFunc(slices.Clone(p.SeatIDs), func(id string) bool { return id == seat })
}

func (b *buyer) take(seat string, times callTimes) {
	ev := eventByID(b.parts[0].EventID)
	ev.record([]string{seat}, operation{holder: b.holder, verb: hold, start: times.start, end: times.end})
	ev.record([]string{seat}, operation{holder: b.holder, verb: book, start: times.start, end: times.end})
	ev.sold(b, seat)
	b.parts[0].SeatIDs = append(b.parts[0].SeatIDs, seat)
}

func (b *buyer) move() {
	from := b.parts[0].SeatIDs[rand.N(2)]
	to := seatID(firstMoveTarget + rand.N(2*seatsPerRow))
	if slices.Contains(b.parts[0].SeatIDs, to) {
		return
	}
	r := engine.MoveRequest{BookingID: b.booking.BookingID, Seats: map[string]string{from: to}, PaymentMethod: "bank", IdempotencyKey: b.holder + "-move"}
	b.tryMove = func() (callTimes, error) {
		moved, times, err := call(r.IdempotencyKey, audited(func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.MoveBooking(ctx, r) }))
		expect(r.IdempotencyKey, err, engine.ErrSeatsUnavailable)
		if err != nil {
			return times, err
		}
		if b.unsureMove != 0 {
			times.start = b.unsureMove // the first call may be the one that took effect
		}
		count("move")
		b.giveUp(from, times)
		if b.earlySeat == from { // an early-bird ticket keeps its type
			b.earlySeat = to
		}
		b.take(to, times)
		b.update(moved)
		return times, nil
	}

	if times, err := b.tryMove(); err != nil && times.unsure {
		b.unsureMove = times.start
	}
}
