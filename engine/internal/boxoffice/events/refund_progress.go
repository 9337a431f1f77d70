package events

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file counts how many refunds of a cancelled event are done, have failed or are still owed. A refund is "owed" if staff or the
// shop must pay it out by hand. A booking over several events is a "bundle", whose money is recorded in its "home" group. In a "split"
// bundle, each event, or night, is refunded separately.

// Refunds counts the refunds of a cancelled event. Total is the refunds that providers or a shop's backend make. Done includes
// WithShop, the refunds handed to the shop. Failed is the refunds that providers keep rejecting. Owed is counted separately from
// Total.
type Refunds struct{ Total, Done, Failed, Owed, WithShop int }

// CountRefunds counts the refunds of an event that was cancelled at this time, in unix ms.
func CountRefunds(ctx context.Context, checkouts *checkout.Service, ref *catalog.Event, at int64) (*Refunds, error) {
	c := &Refunds{}
	for next, last := uint32(1), uint32(1); next <= last; {
		var bundles []bundleRefund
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
		ctx, cancel := context.WithTimeout(ctx, leaderTimeout)
		defer cancel()
		if stuck, err := checkouts.CountStuckRefunds(ctx, ref.Group, ref.No); err == nil {
			c.Failed = min(stuck, c.Total-c.Done)
		}
	}
	return c, nil
}

// leaderTimeout is how long to wait for the node that refunds.
const leaderTimeout = time.Second

// refundStatus describes the refund of a booking for which no provider has anything left to do.
type refundStatus struct {
	ofEvent bool             // Usher has recorded its payment, and it was not cancelled before the event
	owedBy  billing.Refunder // who must still pay the refund out; ByProvider means that nothing is owed
}

// bundleRefund is the refund of a multi-event booking. Only the booking's home group knows whether it is still owed.
type bundleRefund struct {
	refundStatus
	group  int
	number uint32
}

// add counts booking n together with the payments for its moves. If only the booking's home group knows its state, it appends the
// booking to bundles instead.
func (c *Refunds) add(v txn.View, n uint32, at int64, bundles []bundleRefund) []bundleRefund {
	s := v.Seats()
	ev := v.Inventory()
	if s.PaidFor(v.No, n) != 0 {
		return bundles // the payment for a move, which is counted with its booking
	}
	if bundle := v.Bundle(n); bundle.IsSplit() {
		c.addNight(v, n, at)
		return bundles
	}

	// Combine the states of the booking's payments.
	b := ev.Booking(n)
	cancelled := b.State == inventory.BookingCancelled
	r := refundStatus{}
	settled := true
	for _, record := range append(s.ExtraPayments(v.No, n), n) {
		if p := ev.Booking(record); p.Amount > 0 && p.Money != inventory.MoneyUncollected {
			endsWithEvent := !cancelled || b.CancelledAt >= at
			r.ofEvent = r.ofEvent || p.Money != inventory.MoneyElsewhere && endsWithEvent
			settled = settled && p.Money != inventory.MoneyReturning && p.Money != inventory.MoneyReserved
			if by := billing.RefunderOf(v, record); cancelled && by > r.owedBy && (b.Bundle != 0 || billing.Owes(v, record)) {
				r.owedBy = by
			}
		}
	}

	bundle, _ := s.Bundle(b.Bundle)
	isRefundingHere := !settled && bundle.Home == 0 // Home is 0 if this group makes the refund
	switch {
	case r.ofEvent && (!cancelled || isRefundingHere): // not done yet
		c.Total++
	case r.owedBy == billing.ByProvider || b.Bundle == 0:
		c.count(r)
	case bundle.Home != 0:
		return append(bundles, bundleRefund{r, int(bundle.Home), bundle.At})
	default:
		return append(bundles, bundleRefund{r, v.Group, b.Bundle})
	}
	return bundles
}

// addNight counts a night of a split booking, by its share of the ledger.
func (c *Refunds) addNight(v txn.View, n uint32, at int64) {
	b, err := billing.LoadMoney(v, n)
	if err != nil || b.Currency() == "" {
		return // a read of the booking reports the damage
	}
	night := b.NightOf(v.No)
	imported := b.Imported()
	l := b.LedgerOf(night)
	open := !b.Sale().Cancelled && b.Nights[night].End == 0
	r := refundStatus{ofEvent: open && l.Net > l.Kept && !imported}
	pending := open
	for _, e := range l.Entries {
		if e.Type == ledger.Refund && e.Reason == ledger.Cancellation && e.At.UnixMilli() >= at && !imported {
			r.ofEvent = true
			pending = pending || e.State == ledger.Pending
		}
	}
	if l.Owed > 0 && !open {
		for _, payment := range b.Payments {
			r.owedBy = max(r.owedBy, billing.RefunderOf(v.At(b.Nights[0].Event), payment.Number))
		}
	}
	if r.ofEvent && pending {
		c.Total++
	} else {
		c.count(r)
	}
}

func (c *Refunds) count(r refundStatus) {
	switch {
	case r.ofEvent && r.owedBy == billing.ByShop:
		c.Total++
		c.Done++
		c.WithShop++
	case r.owedBy != billing.ByProvider:
		c.Owed++
	case r.ofEvent:
		c.Total++
		c.Done++
	}
}

// addBundle counts a multi-event booking. Its refund counts as owed unless its home group shows that it was paid out.
func (c *Refunds) addBundle(ctx context.Context, ref *catalog.Event, at bundleRefund) error {
	var b shard.BundleInfo
	if err := txn.Group(ref.Replicas, at.group, func(s *shard.State) { b, _ = s.Bundle(at.number) }); err != nil || b.State != shard.BundleCancelled {
		c.count(at.refundStatus)
		return nil
	}
	first, err := ref.Catalog.ByNumber(ctx, at.group, b.Parts[0].Event)
	if err != nil {
		return err
	}
	return txn.Local(ctx, first, func(v txn.View) error {
		if n := b.Parts[0].Booking; n <= v.Inventory().Bookings() && !billing.Owes(v, n) {
			at.owedBy = billing.ByProvider
		}
		c.count(at.refundStatus)
		return nil
	})
}
