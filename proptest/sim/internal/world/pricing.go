//go:build linux

package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/tax"
)

// This file is the simulator's own price list, with taxes, a capped "early-bird" ticket type and a voucher. It computes what each buyer
// must have paid, independently of the engine, and checks the engine's counts against what buyers have.
//
// A buyer's parts list the places that the buyer has in each event. script is the run's plan, which turns taxes and vouchers on.

const (
	earlyBird    = "early"
	earlyBirdCap = 2  // in each event
	feeTax       = 48 // cents: 19 % on top of ticketFee

	halfPrice   = "HALF" // the code of the voucher
	voucherUses = 3      // in each event
)

// cost returns what some of the buyer's tickets cost by the price list, not by what the booking says.
func (b *buyer) cost(tickets ...engine.Ticket) (cents int64) {
	for _, t := range tickets {
		cents += b.price(t) + ticketFee
		if script.Pricing {
			cents += feeTax
		}
	}
	return cents
}

// price returns the price of a ticket without its fee.
func (b *buyer) price(t engine.Ticket) int64 {
	switch {
	case b.hold.Package != "":
		return packageShare
	case b.request.Voucher != "":
		return listPrice(t) / 2
	}
	return listPrice(t)
}

func listPrice(t engine.Ticket) int64 {
	switch {
	case t.AreaID != "":
		return pitPrice
	case t.TicketType != "": // early birds pay as much as children
		return childPrice
	case seatNumber(t.SeatID) >= firstPremium:
		return premiumPrice
	}
	return seatPrice
}

// includedTax returns the 7 % that a price includes, rounded to cents.
func includedTax(price int64) int64 { return (price*7 + 107/2) / 107 }

// withPricing adds the early-bird ticket type and the taxes to an event: 7 % included in each price, and 19 % on top of the fee.
func withPricing(spec *engine.EventSpec) {
	spec.TicketTypes[earlyBird] = spec.TicketTypes["child"]
	spec.TicketTypeInfo = map[string]eventspec.TicketTypeInfo{earlyBird: {Tickets: earlyBirdCap}}
	fee := spec.Fees["service"]
	spec.Taxes = tax.Rates{"VAT": {Percent: 7_0000, Included: true}}
	fee.Taxes = &tax.Rates{"VAT": {Percent: 19_0000}}
	spec.Fees["service"] = fee
}

// earlyBirdsIn returns how many early-bird tickets the buyer has in an event: 0 or 1.
func (b *buyer) earlyBirdsIn(ev *event) int {
	if b.earlyIn == ev.id && slices.Contains(seatsIn(ev, b.parts), b.earlySeat) {
		return 1
	}
	return 0
}

// checkEarlyBirds checks that exactly those early-bird tickets are left that no buyer has.
func (ev *event) checkEarlyBirds(ctx context.Context, e *engine.Engine) error {
	if !script.Pricing {
		return nil
	}
	got, err := e.Event(ctx, ev.id)
	if err != nil {
		return err
	}
	want := earlyBirdCap
	for _, b := range buyers {
		want -= b.earlyBirdsIn(ev)
	}
	if left := *got.TicketTypeStates[earlyBird].Left; left != want {
		return fmt.Errorf("%s has %d early-bird tickets left, but must have %d", ev.id, left, want)
	}
	return nil
}

// vouchersIn returns how many uses of an event's voucher the buyer has: 0 or 1.
func (b *buyer) vouchersIn(ev *event) int {
	if b.request.Voucher != "" && b.request.EventID == ev.id && b.parts != nil {
		return 1
	}
	return 0
}

// checkVoucher checks that the voucher counts exactly the holds and bookings that buyers have with it.
func (ev *event) checkVoucher(ctx context.Context, e *engine.Engine) error {
	if !script.Vouchers {
		return nil
	}
	page, err := e.ListVouchers(ctx, engine.VoucherQuery{EventID: ev.id})
	if err != nil {
		return err
	}
	uses := 0
	tickets := 0
	for _, b := range buyers {
		uses += b.vouchersIn(ev)
		tickets += b.vouchersIn(ev) * len(placeNames(b.parts))
	}
	if page.Items[0].Used != uses {
		return fmt.Errorf("%d buyers use the voucher, but it counts %d", uses, page.Items[0].Used)
	}
	// The voucher counts a ticket at the night for which it was first sold, even after an exchange to another night. It also counts
	// tickets that are listed for resale. Those are missing from the buyers' parts, so skip the comparison if the plan has resale.
	if slices.Contains(series, ev) && !script.Resale && page.Items[0].TicketsUsed != tickets {
		return fmt.Errorf("%d tickets have the voucher, but it counts %d", tickets, page.Items[0].TicketsUsed)
	}
	return nil
}

// checkTax checks that a ledger, and the sum of its entries, have exactly the tax of the tickets that are left.
func (b *buyer) checkTax(booking engine.Booking) error {
	if !script.Pricing {
		return nil
	}
	var want, inEntries int64
	for _, t := range b.paidFor() {
		want += includedTax(b.price(t)) + feeTax
	}
	for _, entry := range booking.Ledger.Entries {
		if entry.Tax == nil {
			continue
		}
		inEntries += entry.Sign() * entry.Tax.Amount
		if entry.Sign() < 0 {
			count("tax refunded")
		}
	}
	got := booking.Ledger.Tax
	ledgerIsRight := got != nil && got.Amount == want && got.Net+want == booking.Ledger.Net
	if !ledgerIsRight || inEntries != want {
		return fmt.Errorf("its tickets have %d of tax, its entries %d, and its ledger of %d has %+v", want, inEntries, booking.Ledger.Net, got)
	}
	return nil
}
