//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// paymentOutcomes are the outcomes that buyers request from the sandbox provider. The eight empty ones mean success.
var paymentOutcomes = append(make([]string, 8), "decline", "capture_fail", "pending", "late")

// pay books the hold, and reports whether the buyer has a booking to keep.
func (b *buyer) pay() bool {
	outcome := paymentOutcomes[rand.N(len(paymentOutcomes))]
	r := engine.BookRequest{HoldID: b.hold.HoldID, PaymentMethod: "bank", IdempotencyKey: b.holder + "-book"}
	if outcome != "" {
		r.PaymentOptions = fmt.Appendf(nil, `{"outcome":%q,"delay_ms":%d}`, outcome, rand.N(1500))
	}
	r.Email = b.email()
	b.countTaken(-1)
	booking, s, err := call(b.holder+" pays "+outcome, func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.Book(ctx, r) })
	switch outcome {
	case "decline":
		if !errors.Is(err, engine.ErrPaymentDeclined) {
			fail("response", "%s's payment was declined, but Book returned: %v", b.holder, err)
		}
		count("payment declined")
		b.recordOp(free, s.start, s.end)
		return false
	case "capture_fail": // the seats are booked before the capture, and freed after it
		expect(b.holder+"'s payment", err, engine.ErrPaymentDeclined)
		count("capture failed")
		b.recordOp(book, s.start, never)
		b.recordOp(free, s.start, never)
		return false
	}
	expect(b.holder+"'s payment", err)
	b.countTaken(1)
	b.booking, b.booked, b.status = booking, s, engine.SeatBooked
	b.recordOp(book, s.start, s.end)
	eventByID(booking.EventID).acknowledge(booking.Version)
	if len(b.parts) > 1 && script.Groups > 1 {
		count("multi-group booking")
		b.awaitAllNights()
	}
	return true
}

// awaitAllNights waits until every event of a multi-event booking shows it. Cancelling first could hide that one never does.
func (b *buyer) awaitAllNights() {
	for _, p := range b.parts {
		eventually("multi-event booking", func() error {
			m := read(b.holder+" reads "+p.EventID, eventByID(p.EventID).seatMap)
			if status := m.Status(seatNumber(p.SeatIDs[0])); status != engine.SeatBooked {
				return fmt.Errorf("%s has booked %s of %s, but it is %s", b.holder, p.SeatIDs[0], p.EventID, status)
			}
			return nil
		})
	}
}

// changeBooking may move, exchange or cancel tickets, and mostly cancels the booking in the end.
func (b *buyer) changeBooking() {
	think()
	if b.inSeries() && len(b.booking.SeatIDs) == 2 {
		b.changeNights()
	} else if len(b.parts) == 1 && len(b.booking.SeatIDs) == 2 {
		if kernel.OneIn(3) {
			b.move()
		}
		if b.unsureMove == 0 && kernel.OneIn(3) {
			b.cancelSeat()
		}
	}
	if b.unsureMove != 0 {
		return
	}
	if !kernel.OneIn(8) {
		b.countTaken(-1)
		s := b.cancel(engine.CancelRequest{IdempotencyKey: b.holder + "-cancel"})
		b.recordOp(free, s.start, s.end)
	}
	if script.Erasure && kernel.OneIn(8) {
		b.erase()
	}
}

func (b *buyer) cancel(r engine.CancelRequest) (s span) {
	r.BookingID = b.booking.BookingID
	b.booking, s = mustCall(r.IdempotencyKey, func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.CancelBooking(ctx, r) })
	eventByID(b.booking.EventID).acknowledge(b.booking.Version)
	return s
}

func (b *buyer) cancelSeat() {
	seat := b.parts[0].SeatIDs[0]
	r := engine.CancelRequest{SeatIDs: []string{seat}, KeepAll: kernel.OneIn(2), IdempotencyKey: b.holder + "-cancel-seat"}
	b.countTaken(-1)
	b.giveUp(seat, b.cancel(r))
	b.countTaken(1)
	count("partial refund")
	if r.KeepAll { // checkMoney expects it back, exactly once
		refund := ledger.KeptRefund{BookingID: b.booking.BookingID, IdempotencyKey: b.holder + "-refund-kept"}
		b.booking, _ = mustCall(refund.IdempotencyKey, func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.RefundKept(ctx, refund) })
		count("kept money refunded")
	}
}

func (b *buyer) giveUp(seat string, s span) {
	p := &b.parts[0]
	eventByID(p.EventID).record([]string{seat}, operation{holder: b.holder, verb: free, start: s.start, end: s.end})
	p.SeatIDs = slices.DeleteFunc(slices.Clone(p.SeatIDs), func(id string) bool { return id == seat })
}

// move exchanges a ticket for a seat that may cost more or less.
func (b *buyer) move() {
	from, to := b.parts[0].SeatIDs[rand.N(2)], seatID(firstMoveTarget+rand.N(2*seatsPerRow))
	if slices.Contains(b.parts[0].SeatIDs, to) {
		return
	}
	r := engine.MoveRequest{BookingID: b.booking.BookingID, Seats: map[string]string{from: to}, PaymentMethod: "bank", IdempotencyKey: b.holder + "-move"}
	b.tryMove = func() (span, error) {
		moved, s, err := call(r.IdempotencyKey, func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.MoveBooking(ctx, r) })
		if expect(r.IdempotencyKey, err, engine.ErrSeatsUnavailable); err != nil {
			return s, err
		}
		if b.unsureMove != 0 {
			s.start = b.unsureMove
		}
		count("move")
		b.booking = moved
		b.giveUp(from, s)
		if b.earlySeat == from {
			b.earlySeat = to
		}
		ev := eventByID(moved.EventID)
		ev.record([]string{to}, operation{holder: b.holder, verb: hold, start: s.start, end: s.end})
		ev.record([]string{to}, operation{holder: b.holder, verb: book, start: s.start, end: s.end})
		b.parts[0].SeatIDs = append(b.parts[0].SeatIDs, to)
		return s, nil
	}
	if s, err := b.tryMove(); err != nil && s.unsure {
		b.unsureMove = s.start
	}
}
