//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// audit compares the cluster and the services around it with what the clients were told. It begins when the faults have ended and
// all clients have left.
func audit() {
	note("the audit begins")
	for _, b := range buyers {
		switch {
		case b.unsureClaim != 0:
			b.resolveClaim()
		case b.unsureMove != 0:
			_, _ = b.tryMove() // a rejection changes nothing
		case b.hold.HoldID != "" && b.request.HolderID != "" && kernel.OneIn(16):
			b.retryLate()
		}
	}
	checkLinearizability()
	for _, n := range members() {
		eventually("acknowledged writes", func() error { return inspect(n, checkState) })
	}
	eventually("money", checkMoney)
	if script.Room {
		checkDraw()
	}
	if script.Webhooks {
		eventually("webhooks", checkWebhooks)
	}
	if script.Mail {
		eventually("mail", checkMail)
	}
	if script.Gateway {
		eventually("watchers", checkWatchers)
	}
	if script.Erasure {
		checkErasures()
	}
	if script.Backup {
		checkRestores()
	}
}

// inspect runs a check in a node's process, with linearizable reads and no timeout for all of them together.
func inspect(n *node, check func(context.Context, *engine.Engine) error) error {
	e, p := n.running(), n.process
	if e == nil {
		return fmt.Errorf("%s: %w", n.Name, errRefused)
	}
	done := make(chan error, 1)
	p.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		done <- check(engine.WithConsistency(ctx, engine.Linearizable), e)
	})
	err := errNoResponse
	select {
	case err = <-done:
	case <-p.Ended():
	}
	if err != nil {
		return fmt.Errorf("%s: %w", n.Name, err)
	}
	return nil
}

// checkState checks that an engine has exactly the seats, places and bookings that buyers were told they have.
func checkState(ctx context.Context, e *engine.Engine) error {
	for _, ev := range events {
		m, err := ev.seatMap(ctx, e)
		if err != nil {
			return err
		}
		if err := errors.Join(ev.compare(m), ev.checkEarlyBirds(ctx, e)); err != nil {
			return err
		}
	}
	ctx = engine.WithConsistency(ctx, engine.Stale) // the reads above have brought every group up to date
	for _, b := range buyers {
		if b.booking.BookingID == "" {
			continue
		}
		got, err := e.BookingByID(ctx, b.booking.BookingID)
		if err != nil {
			return fmt.Errorf("%s's booking: %w", b.holder, err)
		}
		if !b.matchesBooking(got) {
			return fmt.Errorf("%s's booking is %s with %v, but the buyer has %v", b.holder, got.Status, got.SeatIDs, b.parts)
		}
	}
	return enginetest.Check(e)
}

// matchesBooking reports whether a booking is as the buyer has left it.
func (b *buyer) matchesBooking(booking engine.Booking) bool {
	if b.parts == nil {
		return booking.Status == engine.BookingCancelled
	}
	has := partsOf(booking.Items, engine.HoldItem{EventID: booking.EventID, SeatIDs: booking.SeatIDs})
	differs := func(ev *event) bool { return !slices.Equal(seatsIn(ev, has), seatsIn(ev, b.parts)) }
	return booking.Status == engine.BookingBooked && !differs(eventByID(booking.EventID)) && !slices.ContainsFunc(series, differs)
}

// seatsIn returns the seats of some parts in an event, sorted.
func seatsIn(ev *event, parts []engine.HoldItem) (ids []string) {
	for _, p := range parts {
		if p.EventID == ev.id {
			ids = append(ids, p.SeatIDs...)
		}
	}
	slices.Sort(ids)
	return ids
}

// compare checks a seat map against what the buyers have. The pit is their standing area; the lawn has only short test holds.
func (ev *event) compare(m *engine.SeatMap) error {
	want, pit := slices.Repeat([]engine.SeatStatus{engine.SeatAvailable}, seatCount), map[engine.SeatStatus]int{}
	for no := firstClubSeat; ev == requestEvent && no < seatCount; no++ {
		want[no] = engine.SeatBlocked
	}
	for _, b := range buyers {
		for _, p := range b.parts {
			if p.EventID != ev.id {
				continue
			}
			pit[b.status] += places(p.Areas)
			for _, id := range p.SeatIDs {
				want[seatNumber(id)] = b.status
			}
		}
	}
	for no, status := range want {
		if got := m.Status(no); got != status {
			return fmt.Errorf("seat %s of %s is %s, but must be %s:%v", seatID(no), ev.id, got, status, ev.seats[no])
		}
	}
	if got := m.Areas[0]; got.Held != pit[engine.SeatHeld] || got.Booked != pit[engine.SeatBooked] {
		return fmt.Errorf("the pit of %s is %+v, but buyers have %v", ev.id, got, pit)
	}
	if lawn := m.Areas[1]; lawn.Free != lawn.Capacity {
		return fmt.Errorf("%d holds on the lawn of %s have not expired", lawn.Held, ev.id)
	}
	return nil
}
