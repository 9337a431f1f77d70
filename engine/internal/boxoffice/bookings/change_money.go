package bookings

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// The state machine knows no prices, so the money of a change goes into its command before that is proposed.

// price sets the money of an exchange. A listing for resale moves no money yet, so only its taxes are recorded.
func (p *planner) price(cmd *boxoffice.ChangeTickets) error {
	switch p.Action {
	case boxoffice.ActionExchange:
		return p.priceMove(cmd)
	case boxoffice.ActionGiveBack:
		night := &p.booking.Nights[p.booking.NightOf(p.No)]
		var listed []account.Ticket
		for _, change := range cmd.Changes {
			listed = append(listed, night.Tickets[change.Index])
		}
		cmd.Tax = night.NoteOfReversedTax(listed)
	}
	return nil
}

func (p *planner) priceMove(cmd *boxoffice.ChangeTickets) error {
	before := p.tickets.List
	free, take := boxoffice.TicketDifference(before, cmd.After(p.Office, p.Now, before))
	fromChannel := p.openChannel(cmd, free, take)
	surcharge, err := billing.PriceMove(p.View, p.booking, p.booking.NightOf(p.No), cmd, fromChannel, p.granted)
	if err != nil {
		return err
	}
	if paid := p.booking.Currency(); surcharge != 0 && paid != "" && paid != p.Prices.Currency {
		return input.Refused(invalid.OtherCurrency, "seats", "have another price, and the booking was paid in %s, not in %s. Cancel it and book again", paid, p.Prices.Currency)
	}

	// The payment may take as long as a hold lasts.
	cmd.Refund = max(-surcharge, 0)
	if surcharge > 0 {
		cmd.Payment = p.Payment
		cmd.Payment.Amount = surcharge
		cmd.Payment.TTL = int64(p.Settings.HoldSeconds) * 1000
		copy(cmd.Payment.Currency[:], p.Prices.Currency)
	}
	return nil
}

// revisionsOfVoucherNights returns, by night, the revisions of the ticket lists that share a voucher after an exchange, or nil.
// Two concurrent moves on different nights could both spend what is left of it, so the state machine checks these and rejects the
// second.
func (r *Change) revisionsOfVoucherNights(v txn.View) (revisions []uint32) {
	wasExchanged := func(t account.Ticket) bool { return t.Departed || t.Arrived() }
	usesVoucher := func(t account.Ticket) bool {
		isUnrefunded := !t.Ended || t.Resale == account.Listed
		return t.Voucher != "" && isUnrefunded
	}
	for i, night := range r.booking.Nights {
		if !slices.ContainsFunc(night.Tickets, wasExchanged) || !slices.ContainsFunc(night.Tickets, usesVoucher) {
			continue
		}
		if revisions == nil {
			revisions = make([]uint32, len(r.booking.Nights))
		}
		revisions[i] = v.Office.Tickets(night.Event, night.Record).Revision
	}
	return revisions
}

// cancel writes what a cancellation refunds and keeps into the nights' commands. Without commands, it computes the cancellation
// of the whole booking.
func (r *Change) cancel(nights ...*boxoffice.ChangeTickets) (account.Refund, error) {
	cancellation := account.Cancellation{Keep: r.Keep, KeepAll: r.KeepAll}
	for _, cmd := range nights {
		ending := account.Ending{Night: r.booking.NightOf(cmd.Event)}
		for _, change := range cmd.Changes {
			ending.Tickets = append(ending.Tickets, int(change.Index))
		}
		cancellation.Endings = append(cancellation.Endings, ending)
	}
	refund, err := r.booking.Cancel(cancellation)
	for i, share := range refund.Nights {
		nights[i].Refund = share.Refund
		nights[i].Keep = share.Keep
		nights[i].Tax = share.Tax
	}
	return refund, err
}

// refuseLateKeep checks the money to keep against the chosen nights that have ended, which a cancellation of nights skips.
func (r *Change) refuseLateKeep(chosen []selected) error {
	var ended []int
	for _, night := range chosen {
		if r.cancelsNights() && night.hasEnded() {
			ended = append(ended, r.booking.NightOf(night.No))
		}
	}
	late := account.Cancellation{KeepAll: r.KeepAll}
	switch len(ended) {
	case 0:
		return nil
	case len(chosen): // otherwise the open nights pay the amount
		late.Keep = r.Keep
	}
	return r.booking.RefuseLateKeep(late, ended...)
}

func (r *Change) refundTickets(plan *PlannedChange) error {
	refund, err := r.cancel(&plan.ChangeTickets)
	keptOfRest, _ := refund.KeptOfRest()
	plan.Keep += keptOfRest
	plan.refund = refund
	return err
}

func (r *Change) refundNights(plan *PlannedChange) error {
	var nights []*boxoffice.ChangeTickets
	for i := range plan.Nights.Nights {
		nights = append(nights, &plan.Nights.Nights[i])
	}
	refund, err := r.cancel(nights...)
	for i, share := range refund.Nights {
		if share.EndsNight {
			nights[i].Changes = nil // a command without changes ends the whole night, including its resale listings
		}
	}
	plan.Nights.Keep, _ = refund.KeptOfRest()
	plan.refund = refund
	return err
}

// PlanCancellation works out the cancellation of a whole booking, whose nights may be in several groups. It uses only r.Booking,
// r.Keep and r.KeepAll, and writes the money to keep into cmd. The errors are ErrUnknownBooking, *engine.InvalidError, and those of a read.
func PlanCancellation(ctx context.Context, ref *catalog.Event, reader txn.Reader, r *Change, cmd *shard.CancelSeats) (*PlannedChange, error) {
	whole, err := billing.Read(ctx, ref, r.Booking, reader, nil)
	if err != nil {
		return nil, err
	}
	if whole.Nights[0].Event != ref.No { // the log cancels a booking only by its first record
		return nil, inventory.ErrUnknownBooking
	}
	r.booking = whole.Booking
	refund, err := r.cancel()
	if err != nil {
		return nil, err
	}

	kept, byNight := refund.KeptOfRest()
	cmd.Keep = kept
	if kept > 0 && len(byNight) > 1 {
		cmd.KeepByNight = byNight
	}
	return &PlannedChange{Command: cmd, booking: r.booking, currency: ref.Prices.Currency, refund: refund}, nil
}
