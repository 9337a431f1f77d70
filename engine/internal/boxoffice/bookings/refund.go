package bookings

import (
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
)

// This file computes the refund when some tickets of a booking are cancelled or exchanged. That needs the event's prices, so
// it happens before the change is proposed, and the amount goes into the command.
//
// The other half is in shard/cancel.go. There the state machine records the refund, and computes that of a whole booking:
// all money that is neither refunded nor kept. Package checkout then has the provider pay it.

// price sets what is refunded, kept, or must be paid.
func (p *planner) price(cmd *boxoffice.ChangeTickets) error {
	switch p.Action {
	case boxoffice.ActionCancel:
		return p.priceCancellation(cmd)
	case boxoffice.ActionExchange:
		return p.priceExchange(cmd)
	case boxoffice.ActionGiveBack:
		return p.noteTax(cmd)
	}
	return nil
}

// noteTax records the tax that was charged on the tickets that the command ends.
func (p *planner) noteTax(cmd *boxoffice.ChangeTickets) (err error) {
	cmd.Tax, err = billing.TaxNote(p.View, p.Booking, changedBy(cmd, p.tickets.List))
	return err
}

// changedBy returns the tickets that a command names, as they are before it.
func changedBy(cmd *boxoffice.ChangeTickets, all boxoffice.TicketList) (tickets boxoffice.TicketList) {
	for _, c := range cmd.Changes {
		tickets = append(tickets, all[c.Index])
	}
	return tickets
}

// priceCancellation refunds what was paid for the cancelled tickets, less what the organizer keeps. The fees per booking are
// refunded only with the last ticket.
func (p *planner) priceCancellation(cmd *boxoffice.ChangeTickets) (err error) {
	for _, c := range cmd.Changes {
		cmd.Refund += p.tickets.List[c.Index].Amount
	}
	refund := cmd.Refund
	if endsBooking(p.View, p.Booking, p.tickets.List, len(cmd.Changes)) {
		refund = billing.WholeBooking
	} else if err := p.noteTax(cmd); err != nil {
		return err
	}
	cmd.Keep, err = billing.ToKeep(p.View, p.Booking, refund, p.Keep, p.KeepAll)
	cmd.Refund = max(cmd.Refund-cmd.Keep, 0)
	return err
}

// priceExchange reprices the exchanged tickets. It refunds the difference if they cost less, and asks for a payment if they
// cost more.
func (p *planner) priceExchange(cmd *boxoffice.ChangeTickets) error {
	pricer, err := billing.NewPricer(p.View, p.Booking, p.tickets.SoldAs)
	if err != nil {
		return err
	}
	before, b := p.tickets.List, p.Inventory().Booking(p.Booking)
	after := cmd.After(p.Office, p.Now, before)
	if err := pricer.CheckTypes(before, after); err != nil {
		return err
	}
	free, take := boxoffice.TicketDifference(before, after)
	taken := p.openChannel(cmd, free, take)
	pricer.SetChannels(p.Inventory(), b.Hold, before, after, cmd.Channel, taken)
	after, more := pricer.Reprice(before, after, billing.FeesPaid(p.View, p.Booking, before))
	if paid := billing.Money(b.Amount, b.Currency); more != 0 && paid != nil && paid.Currency != p.Prices.Currency {
		return input.Invalid("seats", "have another price, and the booking was paid in %s, not in %s. Cancel it and book again", paid.Currency, p.Prices.Currency)
	}
	cmd.Changes = boxoffice.ChangedTickets(before, after, cmd.Changes)
	cmd.Tax = pricer.TaxNote(before, after, more)
	if cmd.Refund = max(-more, 0); more > 0 {
		cmd.Payment = p.Payment
		cmd.Payment.Amount, cmd.Payment.TTL = more, int64(p.Settings.HoldSeconds)*1000
		copy(cmd.Payment.Currency[:], p.Prices.Currency)
	}
	return nil
}

// endsBooking reports whether cancelling n of a booking's tickets leaves it with none, neither valid nor for resale.
func endsBooking(v txn.View, booking uint32, tickets boxoffice.TicketList, n int) bool {
	return n == len(tickets.Valid()) && !v.Office.Resells(v.No, booking)
}
