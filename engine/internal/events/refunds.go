package events

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/billing"
	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/internal/checkout"
	"github.com/usherhq/usher/engine/internal/records"
	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Refunds counts the refunds of a cancelled event, as engine.RefundCounts does.
type Refunds struct{ Total, Done, Failed, Owed int }

// CountRefunds counts the refunds of an event that was cancelled at this time, in unix ms.
func CountRefunds(ctx context.Context, checkouts *checkout.Service, ref *catalog.Event, at int64) (*Refunds, error) {
	c := &Refunds{}
	for next, last := uint32(1), uint32(1); next <= last; {
		var bundles []bundle
		err := txn.Local(ctx, ref, func(v txn.View) error {
			last = v.Inventory().Bookings()
			for end := min(next+records.ScanAtOnce-1, last); next <= end; next++ {
				bundles = c.add(v, next, at, bundles)
			}
			return nil
		})
		for i := 0; i < len(bundles) && err == nil; i++ {
			err = c.addBundle(ctx, ref, bundles[i])
		}
		if err != nil {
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

// bundle is a multi-event booking in the group that decides about it.
type bundle struct {
	group   int
	number  uint32
	earlier bool // it was cancelled before the event
}

// add counts a booking with the payments for its moves, unless nothing was paid for it. One that was cancelled before the event
// counts only while it is owed. add appends a bundle that staff refund, since only its first event knows whether they have.
func (c *Refunds) add(v txn.View, n uint32, at int64, bundles []bundle) []bundle {
	s, ev := v.Seats(), v.Inventory()
	b := ev.Booking(n)
	cancelled := b.State == inventory.BookingCancelled
	earlier := cancelled && b.CancelledAt < at
	if s.PaidFor(v.No, n) != 0 {
		return bundles
	}
	taken, back, byHand := false, cancelled, make([]uint32, 0, 2)
	for _, record := range append(s.ExtraPayments(v.No, n), n) {
		if p := ev.Booking(record); p.Amount > 0 && p.Money != inventory.MoneyUncollected {
			taken, back = true, back && p.Money != inventory.MoneyReturning && p.Money != inventory.MoneyReserved
			if billing.IsRefundedByHand(v, record) {
				byHand = append(byHand, record)
			}
		}
	}
	switch r, _ := s.Bundle(b.Bundle); {
	case !taken:
	case !cancelled || !earlier && !back && r.Home == 0: // otherwise another group refunds it
		c.Total++
	case len(byHand) > 0 && r.Home != 0:
		return append(bundles, bundle{int(r.Home), r.At, earlier})
	case len(byHand) > 0 && b.Bundle != 0:
		return append(bundles, bundle{v.Group, b.Bundle, earlier})
	default:
		c.addFinished(earlier, slices.ContainsFunc(byHand, func(record uint32) bool { return billing.Owes(v, record) }))
	}
	return bundles
}

// addFinished counts a booking for which no provider has anything left to do.
func (c *Refunds) addFinished(earlier, owed bool) {
	if owed {
		c.Owed++
	} else if !earlier {
		c.Total, c.Done = c.Total+1, c.Done+1
	}
}

// addBundle counts a bundle that add has appended. It is owed unless its group tells otherwise.
func (c *Refunds) addBundle(ctx context.Context, ref *catalog.Event, at bundle) error {
	var b shard.BundleInfo
	if err := txn.Group(ref.Replicas, at.group, func(s *shard.State) { b, _ = s.Bundle(at.number) }); err != nil || b.State != shard.BundleCancelled {
		c.Owed++
		return nil
	}
	first, err := ref.Catalog.ByNumber(ctx, at.group, b.Parts[0].Event)
	if err != nil {
		return err
	}
	return txn.Local(ctx, first, func(v txn.View) error {
		n := b.Parts[0].Booking
		c.addFinished(at.earlier, n > v.Inventory().Bookings() || billing.Owes(v, n))
		return nil
	})
}
