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

// This price list computes what each buyer must have paid, independently of the engine.

const (
	earlyBird    = "early"
	earlyBirdCap = 2  // in each event
	feeTax       = 48 // cents: 19 % on top of ticketFee

	halfPrice   = "HALF-PRICE" // the code of the voucher
	voucherUses = 3            // in each event
)

func (b *buyer) cost(tickets ...engine.Ticket) (cents int64) {
	for _, t := range tickets {
		cents += b.price(t) + ticketFee
		if script.Pricing {
			cents += feeTax
		}
	}
	return cents
}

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

func withPricing(spec *engine.EventSpec) {
	spec.TicketTypes[earlyBird] = spec.TicketTypes["child"]
	spec.TicketTypeInfo = map[string]eventspec.TicketTypeInfo{earlyBird: {Tickets: earlyBirdCap}}
	fee := spec.Fees["service"]
	spec.Taxes = tax.Rates{"VAT": {Percent: 7_0000, Included: true}}
	fee.Taxes = &tax.Rates{"VAT": {Percent: 19_0000}}
	spec.Fees["service"] = fee
}

func (b *buyer) earlyBirdsIn(ev *event) int {
	if b.earlyIn == ev.id && slices.Contains(seatsIn(ev, b.parts), b.earlySeat) {
		return 1
	}
	return 0
}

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

func (b *buyer) vouchersIn(ev *event) int {
	if b.request.Voucher != "" && b.request.EventID == ev.id && b.parts != nil {
		return 1
	}
	return 0
}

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
	// The voucher counts a ticket at the night for which it was first sold, even after an exchange. It also counts tickets listed
	// for resale, which the buyers' parts lack.
	if slices.Contains(series, ev) && !script.Resale && page.Items[0].TicketsUsed != tickets {
		return fmt.Errorf("%d tickets have the voucher, but it counts %d", tickets, page.Items[0].TicketsUsed)
	}
	return nil
}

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
