package engine

import (
	"context"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file prices the hold that a claim has just been granted. It avoids reading the log's state where it can, because this node's
// replica may not have the hold yet. A part is the claim's share of one event, and its terms are its ticket types and voucher.
//
// The list prices are what the event's settings charge for a seat without terms. Settings have a version, part.ref.Version on this
// node, and the log may already have a newer one. granted lists the seats that the log has given to a part.

// setPrice sets the price of a new hold on one event. The holder has the hold, even if this returns an error.
func (c *claim) setPrice(ctx context.Context, part *claimPart, res *shard.Result, granted *inventory.Granted, h *Hold) error {
	// The list prices apply if the claim has no terms, and the log had the same version of the settings as this node. The log
	// reports its version only in the result of a claim for a single event.
	atListPrices := part.terms == nil && len(c.parts) == 1 && res.PricedAtSettings() == part.ref.Version
	list := part.ref.Prices

	// Most holds cost the sum of their seats' prices. Hold.Price computes the breakdown if somebody asks for it.
	if atListPrices && list.Seats != nil && len(h.Areas) == 0 {
		for _, seat := range granted.Seats {
			h.Amount.Amount += list.Seats[seat]
		}
		h.Amount.Currency = list.Currency
		h.price.usual = part.ref // the event whose price list gives the breakdown
		return nil
	}
	if atListPrices && list.Currency == "" { // The event has no prices.
		return nil
	}

	// All other holds need a full bill.
	sale, err := c.bill(ctx, part, atListPrices, granted)
	if sale.Bill != nil {
		h.Amount = sale.Amount
		h.price.known = &sale.Price
	}
	return err
}

// bill returns the price of what a part was granted. atListPrices means that the part has no terms, and was granted with its
// event's current settings. Errors are marked as applied, since the hold exists.
func (c *claim) bill(ctx context.Context, p *claimPart, atListPrices bool, g *inventory.Granted) (sale billing.Sale, err error) {
	// If the terms name a version of the settings, the log has granted the hold at exactly that version, so this node can compute
	// the price. That does not hold for a claim with the key of a channel, such as a presale, which may have prices of its own.
	termsGivePrice := p.terms != nil && p.terms.Settings != 0 && p.item.Channel == [16]byte{}
	switch {
	case atListPrices:
		sale, err = billing.Compute(p.ref, g.Seats, &boxoffice.PriceTerms{Hold: g.Hold})
	case termsGivePrice:
		sale, err = billing.Compute(p.ref, g.Seats, &boxoffice.PriceTerms{Hold: g.Hold, HoldTerms: p.terms.HoldTerms})
	default:
		// Only the log knows the price, so wait until this replica has the hold.
		err = c.e.replicas.AwaitWrites(ctx, p.ref.Group)
		if err == nil {
			sale, err = billing.OfHold(ctx, p.ref, g.Hold, g.Seats)
		}
	}
	return sale, replicas.Applied(err)
}
