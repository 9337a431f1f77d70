package bookings

import (
	"cmp"
	"context"
	"strings"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Preview returns what a planned cancellation or exchange would refund, keep or charge.
func Preview(v txn.View, plan *PlannedChange) (ledger.Preview, error) {
	p := ledger.Preview{Currency: currencyOf(v, plan.Booking), Due: plan.Payment.Amount, Refund: plan.Refund, Kept: plan.Keep}
	if plan.Action != boxoffice.ActionCancel {
		offsetChargebacks(v, plan.Booking, &p)
		return p, nil
	}
	all, err := billing.Tickets(v, plan.Booking)
	if err != nil {
		return p, err
	}
	var ended boxoffice.TicketList
	for _, c := range plan.Changes {
		ended = append(ended, all.List[c.Index])
	}
	if left := v.Seats().Refundable(v.No, plan.Booking) - p.Kept; p.Refund > left || endsBooking(v, plan.Booking, all.List, len(ended)) {
		p.Refund = left // the booking ends with its last ticket, and its own fees are refunded too
	}
	bare, err := billing.BarePrice(v, plan.Booking, ended)
	p.Fees = max(p.Refund+p.Kept-bare, 0)
	offsetChargebacks(v, plan.Booking, &p)
	return p, err
}

// offsetChargebacks moves the money that a chargeback has already returned from Refund and Kept to Covered. Like
// shard.State.Refund, it takes disputed money first.
func offsetChargebacks(v txn.View, booking uint32, p *ledger.Preview) {
	if len(billing.AccountOf(v, booking).Disputes) == 0 {
		return
	}
	left := billing.RemainingOf(v, booking)
	p.Covered = max(min(v.Seats().Refundable(v.No, booking)-left.ByProvider-left.ByHand, p.Refund), 0)
	lost := max(p.Kept-left.ByProvider-left.ByHand, 0)
	p.Refund, p.Kept, p.Covered = p.Refund-p.Covered, p.Kept-lost, p.Covered+lost
}

// PreviewWhole is Preview for the cancellation of a whole booking, which has no plan. It uses only r.Booking, r.Keep and
// r.KeepAll.
func PreviewWhole(ctx context.Context, ref *catalog.Event, r *Change) (p ledger.Preview, err error) {
	if err := txn.Read(ctx, ref, func(v txn.View) (err error) {
		if !v.Seats().BookingIsShown(v.No, r.Booking) {
			return inventory.ErrUnknownBooking
		}
		if p = (ledger.Preview{Currency: currencyOf(v, r.Booking)}); v.Inventory().Booking(r.Booking).State == inventory.BookingBooked {
			p.Kept, err = billing.ToKeep(v, r.Booking, billing.WholeBooking, r.Keep, r.KeepAll)
			p.Refund = v.Seats().Refundable(v.No, r.Booking) - p.Kept
			offsetChargebacks(v, r.Booking, &p)
		}
		return err
	}); err != nil {
		return ledger.Preview{}, err
	}
	fees := p.Refund + p.Covered + p.Kept
	err = records.EachPart(ctx, records.Ref{Event: ref, Number: r.Booking}, func(v txn.View, booking uint32) error {
		all, err := billing.Tickets(v, booking)
		if err != nil {
			return err
		}
		unrefunded := append(boxoffice.TicketList(nil), all.List.Valid()...)
		for _, listing := range v.Office.Resales(v.No, booking) {
			if listing.Status == boxoffice.ResaleOpen {
				unrefunded = append(unrefunded, boxoffice.Ticket{Amount: listing.Amount})
			}
		}
		bare, err := billing.BarePrice(v, booking, unrefunded)
		fees -= bare
		return err
	})
	p.Fees = max(fees, 0)
	return p, err
}

// currencyOf returns the currency that a booking was paid in or, if it was free, that of its event.
func currencyOf(v txn.View, booking uint32) string {
	paid := billing.AccountOf(v, booking).Currency
	return cmp.Or(strings.TrimRight(string(paid[:]), "\x00"), v.Prices.Currency)
}
