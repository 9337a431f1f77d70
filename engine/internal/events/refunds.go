package events

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/internal/checkout"
	"github.com/usherhq/usher/engine/internal/records"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Refunds counts the refunds of a cancelled event, as engine.RefundCounts does.
type Refunds struct{ Total, Done, Failed int }

// CountRefunds counts the refunds of an event that was cancelled at this time, in unix ms.
func CountRefunds(ctx context.Context, checkouts *checkout.Service, ref *catalog.Event, at int64) (*Refunds, error) {
	c := &Refunds{}
	for next, last := uint32(1), uint32(1); next <= last; {
		if err := ref.Replicas.Reader(ref.Group).View(func(s *shard.State) {
			ev := s.Event(ref.No)
			last = ev.Bookings()
			for range records.ScanAtOnce {
				if next > last {
					return
				}
				c.add(s, ev, next, at)
				next++
			}
		}); err != nil {
			return nil, err
		}
	}
	if c.Done < c.Total {
		// Only the leader knows which refunds the providers reject, and it may be unreachable.
		ctx, cancel := context.WithTimeout(ctx, askRefunds)
		defer cancel()
		if a, err := checkouts.AskDriver(ctx, ref.Group, checkout.Question{Refunds: true, Event: ref.No}); err == nil {
			c.Failed = min(a.Failed, c.Total-c.Done)
		}
	}
	return c, nil
}

// askRefunds is how long to wait for the node that refunds.
const askRefunds = time.Second

// add counts a booking with the payments for its moves, unless Usher collected no payment for it, or it was cancelled
// before the event.
func (c *Refunds) add(s *shard.State, ev *inventory.Event, n uint32, at int64) {
	b := ev.Booking(n)
	cancelled := b.State == inventory.BookingCancelled
	if cancelled && b.CancelledAt < at || s.PaidFor(ev.No(), n) != 0 {
		return
	}
	taken, back := false, cancelled
	for _, record := range append(s.ExtraPayments(ev.No(), n), n) {
		if p := ev.Booking(record); p.Amount > 0 && p.Money != inventory.MoneyUncollected && p.Money != inventory.MoneyElsewhere {
			taken, back = true, back && p.Money != inventory.MoneyReturning && p.Money != inventory.MoneyReserved
		}
	}
	if !taken {
		return
	}
	c.Total++
	if r, _ := s.Bundle(b.Bundle); back || cancelled && r.Home != 0 { // another group refunds it
		c.Done++
	}
}
