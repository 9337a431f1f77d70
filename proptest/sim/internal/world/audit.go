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

// audit compares the cluster and the services around it with what the buyers were told, once the faults have ended and all buyers
// have left.
func audit() {
	note("the audit begins")

	// Settle the calls whose outcome a buyer could not know, and retry a few claims.
	for _, b := range buyers {
		switch {
		// A call that timed out may have taken effect although its retry was rejected. Repeating it with the same idempotency key
		// reveals the outcome.
		case b.resolve != nil:
			b.resolve()
		case b.unsureClaim != 0:
			b.resolveClaim()
		case b.unsureMove != 0:
			_, _ = b.tryMove() // a rejection changes nothing
		case b.hold.HoldID != "" && b.request.HolderID != "" && kernel.OneIn(16):
			b.retryLate()
		}
		b.retryConfirmations()
	}

	checkLinearizability()
	for _, n := range members() {
		eventually("acknowledged writes", func() error { return inspect(n, checkState) })
	}
	eventually("money", checkMoney)
	eventually("views", func() error { return inspect(anyNode(), checkViews) })
	for _, s := range feedShops {
		eventually("feed", s.checkFeed)
	}

	if script.Prepaid {
		eventually("prepaid", func() error { return inspect(anyNode(), checkReceipts) })
	}
	if script.Room {
		checkDraw()
	}
	if hasGate() {
		eventually("waiting room", checkGate)
	}
	if script.Webhooks {
		eventually("webhooks", webhookShop.check)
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
	e := n.running()
	p := n.process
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
	if err := errors.Join(checkAuditLog(ctx, e), checkOldStock(ctx, e)); err != nil {
		return err
	}
	ctx = engine.WithConsistency(ctx, engine.Stale) // the reads above have brought every group up to date
	for _, b := range customers() {
		got, err := e.BookingByID(ctx, b.booking.BookingID)
		if err != nil {
			return fmt.Errorf("%s's booking: %w", b.holder, err)
		}
		if err := b.compare(got); err != nil {
			return err
		}
	}
	const isLatest = true
	return errors.Join(checkImports(ctx, e, isLatest), checkStock(ctx, e), checkRevocations(ctx, e), enginetest.Check(e))
}

func seatsIn(ev *event, parts []engine.HoldItem) (ids []string) {
	for _, p := range parts {
		if p.EventID == ev.id {
			ids = append(ids, p.SeatIDs...)
		}
	}
	slices.Sort(ids)
	return ids
}

// expectedMap returns each seat's status, and the buyers' standing places by status and area.
func (ev *event) expectedMap() (want []engine.SeatStatus, standing map[engine.SeatStatus]map[string]int) {
	unsold := engine.SeatAvailable
	if ev.isCancelled() {
		unsold = engine.SeatBlocked
	}
	want = slices.Repeat([]engine.SeatStatus{unsold}, seatCount)
	standing = map[engine.SeatStatus]map[string]int{engine.SeatHeld: {}, engine.SeatBooked: {}}

	// The seats of requestEvent's presale are blocked unless a buyer has them.
	if ev == requestEvent {
		for no := firstClubSeat; no < seatCount; no++ {
			want[no] = engine.SeatBlocked
		}
	}

	for _, b := range buyers {
		for _, p := range b.parts {
			if p.EventID != ev.id {
				continue
			}
			for _, a := range p.Areas {
				standing[b.status][a.AreaID] += a.Quantity
			}
			for _, id := range p.SeatIDs {
				want[seatNumber(id)] = b.status
			}
		}
	}
	return want, standing
}

// isCancelled is for audits, which run once the workloads have ended.
func (ev *event) isCancelled() bool { return ev == cancelledEvent && cancelBegun }

// compare checks a seat map against what the buyers have. The short holds on the lawn must have expired.
func (ev *event) compare(m *engine.SeatMap) error {
	want, standing := ev.expectedMap()
	for no, status := range want {
		if got := m.Status(no); got != status {
			return fmt.Errorf("seat %s of %s is %s, but must be %s:%v", seatID(no), ev.id, got, status, ev.seats[no])
		}
	}
	for _, got := range m.Areas {
		held := standing[engine.SeatHeld][got.AreaID]
		booked := standing[engine.SeatBooked][got.AreaID]
		free := got.Capacity - held - booked
		if ev.isCancelled() {
			free = 0
		}
		if got.Held != held || got.Booked != booked || got.Free != free {
			return fmt.Errorf("an area of %s is %+v, but buyers hold %d places and have booked %d", ev.id, got, held, booked)
		}
	}
	return nil
}
