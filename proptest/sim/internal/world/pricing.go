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

const (
	earlyBird    = "early"
	earlyBirdCap = 2  // in each event
	feeTax       = 48 // cents: 19 % on top of ticketFee
)

// includedTax has the 7 % that each price includes, in cents.
var includedTax = map[int64]int64{seatPrice: 393, premiumPrice: 589, childPrice: 196, pitPrice: 164}

func withPricing(spec *engine.EventSpec) {
	spec.TicketTypes[earlyBird] = spec.TicketTypes["child"]
	spec.TicketTypeInfo = map[string]eventspec.TicketTypeInfo{earlyBird: {Tickets: earlyBirdCap}}
	fee := spec.Fees["service"]
	spec.Taxes, fee.Taxes = tax.Rates{"VAT": {Percent: 7_0000, Included: true}}, &tax.Rates{"VAT": {Percent: 19_0000}}
	spec.Fees["service"] = fee
}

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

// checkTax checks that a ledger, and the sum of its entries, have exactly the tax of the tickets that are left.
func checkTax(b engine.Booking) error {
	if !script.Pricing {
		return nil
	}
	var want, inEntries int64
	for _, t := range b.Tickets {
		want += includedTax[listPrice(t)] + feeTax
	}
	for _, entry := range b.Ledger.Entries {
		if entry.Tax == nil {
			continue
		}
		if inEntries += entry.Sign() * entry.Tax.Amount; entry.Sign() < 0 {
			count("tax refunded")
		}
	}
	if got := b.Ledger.Tax; got == nil || got.Amount != want || inEntries != want || got.Net+want != b.Ledger.Net {
		return fmt.Errorf("its tickets have %d of tax, its entries %d, and its ledger of %d has %+v", want, inEntries, b.Ledger.Net, got)
	}
	return nil
}
