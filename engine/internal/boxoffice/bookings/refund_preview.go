package bookings

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Preview returns what a planned cancellation or exchange would refund, keep or charge.
func Preview(v txn.View, plan *PlannedChange) (p ledger.Preview, err error) {
	p = ledger.Preview{Currency: currencyOf(v, plan.Booking), Due: plan.Payment.Amount, Refund: plan.Refund, Kept: plan.Keep}
	if plan.Nights != nil {
		return previewNights(v, plan, p)
	}
	if plan.Action == boxoffice.ActionCancel {
		if err := addFees(v, plan, &p); err != nil {
			return p, err
		}
	}
	offsetChargebacks(v, plan.Booking, &p)
	p.Tax, err = billing.TaxOfChange(v, plan.Booking, plan.Tax, plan.Keep, p.Refund)
	return p, err
}

// previewNights adds up the nights of a change. With a refund for some and a payment for others, Tax is that of the payment.
func previewNights(v txn.View, plan *PlannedChange, p ledger.Preview) (ledger.Preview, error) {
	cmd := plan.Nights
	changes := slices.Clone(cmd.Nights)
	var bare int64
	for _, c := range changes {
		if p.Refund, p.Kept = p.Refund+c.Refund, p.Kept+c.Keep; plan.Action == boxoffice.ActionCancel {
			part, err := bareCancelled(v.At(c.Event), &c)
			if bare += part; err != nil {
				return p, err
			}
		}
	}
	if plan.Action == boxoffice.ActionCancel {
		if cancelsAll(v, cmd) {
			changes, p.Kept = withLastFees(v, cmd), p.Kept+cmd.Keep
			p.Refund = v.Seats().Refundable(v.No, cmd.Booking) - p.Kept
		}
		p.Fees = max(p.Refund+p.Kept-bare, 0)
	} else if cmd.To != nil {
		changes = append(changes, cmd.To.Night)
		changes[0].Tax = billing.NoteAfterTransfer(changes[0].Tax, cmd.To.Transfer)
	}
	offsetChargebacks(v, cmd.Booking, &p)
	var taxes []*tax.Breakdown
	left := p.Refund // a chargeback has covered the first nights
	for _, c := range slices.Backward(changes) {
		refund := min(c.Refund, left)
		if left -= refund; c.Payment.Amount > 0 && c.Tax != "" || p.Due == 0 && refund > 0 {
			part, err := billing.TaxOfChange(v.At(c.Event), c.Booking, c.Tax, c.Keep, refund)
			if taxes = append(taxes, part); err != nil {
				return p, err
			}
		}
	}
	p.Currency, p.Tax = cmp.Or(p.Currency, strings.TrimRight(string(cmd.Payment.Currency[:]), "\x00")), tax.Sum(cmp.Or(p.Due, p.Refund), taxes...)
	return p, nil
}

// withLastFees returns what each night keeps and refunds when a cancellation ends the last one, and with it the fees per booking.
func withLastFees(v txn.View, cmd *boxoffice.ChangeNights) (changes []boxoffice.ChangeTickets) {
	fees, keep := v.Bundle(cmd.Booking).Split.Fees, cmd.Keep
	for _, n := range NightsOf(v, cmd.Booking) {
		c := boxoffice.ChangeTickets{Event: n.No, Booking: n.Booking}
		if i := slices.IndexFunc(cmd.Nights, func(c boxoffice.ChangeTickets) bool { return c.Event == n.No }); i >= 0 {
			c = cmd.Nights[i]
		}
		rest := v.Seats().RefundableFor(n.No, n.Booking) + fees - c.Refund - c.Keep
		kept := min(keep, rest)
		c.Keep, c.Refund, keep, fees = c.Keep+kept, c.Refund+rest-kept, keep-kept, 0
		changes = append(changes, c)
	}
	return changes
}

// bareCancelled returns billing.BarePrice of the tickets that a cancellation ends in one night.
func bareCancelled(v txn.View, c *boxoffice.ChangeTickets) (int64, error) {
	if len(c.Changes) == 0 {
		return bareUnrefunded(v, c.Booking)
	}
	all, err := billing.Tickets(v, c.Booking)
	if err != nil {
		return 0, err
	}
	return billing.BarePrice(v, c.Booking, changedBy(c, all.List))
}

// addFees completes the preview of a cancellation.
func addFees(v txn.View, plan *PlannedChange, p *ledger.Preview) error {
	all, err := billing.Tickets(v, plan.Booking)
	if err != nil {
		return err
	}
	ended := changedBy(&plan.ChangeTickets, all.List)
	if left := v.Seats().Refundable(v.No, plan.Booking) - p.Kept; p.Refund > left || endsBooking(v, plan.Booking, all.List, len(ended)) {
		p.Refund = left // the booking ends with its last ticket, and its own fees are refunded too
	}
	bare, err := billing.BarePrice(v, plan.Booking, ended)
	p.Fees = max(p.Refund+p.Kept-bare, 0)
	return err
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
	earlier := int64(0) // the amounts of the earlier events of a multi-event booking
	err = records.EachPart(ctx, records.Ref{Event: ref, Number: r.Booking}, func(v txn.View, booking uint32) error {
		bare, err := bareUnrefunded(v, booking)
		if fees -= bare; err != nil {
			return err
		}
		kept, refund := p.Kept, p.Refund
		if b := v.Bundle(booking); b.Number != 0 { // the events' shares are used up in order, as in the ledger
			share := v.Seats().RefundableFor(v.No, booking)
			if v.ID == ref.ID {
				share += b.Split.Fees
			}
			within := func(amount int64) int64 { return min(max(amount-earlier, 0), share) }
			kept, refund = within(p.Covered+p.Kept)-within(p.Covered), share-within(p.Covered+p.Kept)
			refund, earlier = min(refund, p.Refund), earlier+share
		}
		part, err := billing.TaxOfChange(v, booking, "", kept, refund)
		p.Tax = tax.Sum(p.Refund, p.Tax, part)
		return err
	})
	p.Fees = max(fees, 0)
	return p, err
}

// bareUnrefunded returns billing.BarePrice of a record's tickets that are valid or for resale.
func bareUnrefunded(v txn.View, booking uint32) (int64, error) {
	all, err := billing.Tickets(v, booking)
	if err != nil {
		return 0, err
	}
	unrefunded := append(boxoffice.TicketList(nil), all.List.Valid()...)
	for _, listing := range v.Office.Resales(v.No, booking) {
		if listing.Status == boxoffice.ResaleOpen {
			unrefunded = append(unrefunded, boxoffice.Ticket{Type: listing.Type, Amount: listing.Amount})
		}
	}
	return billing.BarePrice(v, booking, unrefunded)
}

// currencyOf returns the currency that a booking was paid in or, if it was free, that of its event.
func currencyOf(v txn.View, booking uint32) string {
	paid := billing.AccountOf(v, booking).Currency
	return cmp.Or(strings.TrimRight(string(paid[:]), "\x00"), v.Prices.Currency)
}
