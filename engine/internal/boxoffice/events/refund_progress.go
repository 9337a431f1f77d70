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

// Refunds counts the refunds of a cancelled event. Total is those that providers or a shop's backend make. Done includes
// WithShop, those handed to the shop. Failed is those that providers keep rejecting. Owed, which must be paid out by hand, is not
// in Total.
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

const leaderTimeout = time.Second

// refundStatus describes the refund of a booking for which no provider has anything left to do.
type refundStatus struct {
	// ofEvent is false for an imported booking, and for one that was cancelled before the event was.
	ofEvent bool
	owedBy  billing.Refunder // who must still pay the refund out; ByProvider means that nothing is owed
}

// bundleRefund is the refund of a later part. Only the booking's first part tells whether it is still owed.
type bundleRefund struct {
	refundStatus
	home records.Home
}

// add counts booking n with the payments for its moves, or appends it to bundles if only its first part tells its state.
func (c *Refunds) add(v txn.View, n uint32, cancelledAt int64, bundles []bundleRefund) []bundleRefund {
	if v.Seats().PaidFor(v.No, n) != 0 {
		return bundles
	}
	if billing.HasNightBalances(v, n) {
		c.addNight(v, n, cancelledAt)
		return bundles
	}

	status, settled := statusOfPayments(v, n, cancelledAt)
	home := records.HomeOf(v.Seats(), v.Group, v.No, n)
	isRefundingHere := !settled && home.Group == v.Group
	isUnfinished := v.Inventory().Booking(n).State != inventory.BookingCancelled || isRefundingHere
	switch {
	case status.ofEvent && isUnfinished:
		c.Total++
	case status.owedBy != billing.ByProvider && records.IsLaterPart(v.Seats(), v.No, n):
		return append(bundles, bundleRefund{status, home})
	default:
		c.count(status)
	}
	return bundles
}

// statusOfPayments combines the payments of booking n. settled means that none is still reserved or being refunded.
func statusOfPayments(v txn.View, n uint32, cancelledAt int64) (status refundStatus, settled bool) {
	booking := v.Inventory().Booking(n)
	cancelled := booking.State == inventory.BookingCancelled
	endsWithEvent := !cancelled || booking.CancelledAt >= cancelledAt
	settled = true
	for _, record := range append(v.Seats().ExtraPayments(v.No, n), n) {
		paid := v.Inventory().Booking(record)
		if paid.Amount <= 0 || paid.Money == inventory.MoneyUncollected {
			continue
		}
		if endsWithEvent && paid.Money != inventory.MoneyElsewhere {
			status.ofEvent = true
		}
		if paid.Money == inventory.MoneyReturning || paid.Money == inventory.MoneyReserved {
			settled = false
		}

		// Refunders are ordered by the work that they leave to staff, and the highest counts.
		by := billing.RefunderOf(v, record)
		if !cancelled || by <= status.owedBy {
			continue
		}
		if records.IsLaterPart(v.Seats(), v.No, n) || billing.Owes(v, record) { // a later part counts as owed until addBundle has checked it
			status.owedBy = by
		}
	}
	return status, settled
}

// addNight counts a night of a split booking, by its share of the ledger.
func (c *Refunds) addNight(v txn.View, n uint32, cancelledAt int64) {
	booking, err := billing.LoadMoney(v, n)
	if err != nil || booking.Currency() == "" {
		return // a read of the booking reports the damage
	}
	night := booking.NightOf(v.No)
	imported := booking.Imported()
	share := booking.LedgerOf(night)
	// An open night is pending if it has money to refund. An ended night counts if its refund is no older than the event's
	// cancellation, and is pending until the provider has made it.
	open := !booking.Sale().Cancelled && booking.Nights[night].End == 0
	status := refundStatus{ofEvent: open && share.Net > share.Kept && !imported}
	pending := open
	for _, entry := range share.Entries {
		refundsCancellation := entry.Type == ledger.Refund && entry.Reason == ledger.Cancellation
		if refundsCancellation && entry.At.UnixMilli() >= cancelledAt && !imported {
			status.ofEvent = true
			pending = pending || entry.State == ledger.Pending
		}
	}
	if share.Owed > 0 && !open {
		for _, payment := range booking.Payments {
			status.owedBy = max(status.owedBy, billing.RefunderOf(v.At(booking.Nights[0].Event), payment.Number))
		}
	}
	if status.ofEvent && pending {
		c.Total++
	} else {
		c.count(status)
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

// addBundle counts a refund as owed unless the home group shows that it was paid out.
func (c *Refunds) addBundle(ctx context.Context, ref *catalog.Event, at bundleRefund) error {
	b, err := at.home.Read(ref.Replicas)
	if err != nil || b.State != shard.BundleCancelled {
		c.count(at.refundStatus)
		return nil
	}
	first, err := ref.Catalog.ByNumber(ctx, at.home.Group, b.Parts[0].Event)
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
