package engine

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file prepares the order and the amount for an attempt, which is one call of Engine.Book. The order is what the shop stores
// with the booking, such as the buyer's address and the attendees' names. A hold on several events is a bundle, with one part for
// each event; for any other hold, the bundle has no parts.
//
// The log stores the places of a hold as numbers (seats), each of which is a seat or a quantity in a standing area. txn.Confirm
// runs a check against this node's copy of the event, ref. If the check fails, it catches up with the leader and runs the check
// again.

// setOrder converts the request's order details to a.order, matching the attendees' names to the hold's seats.
func (a *attempt) setOrder(ctx context.Context, details *billing.OrderDetails) error {
	if details.IsZero() {
		return nil
	}
	return txn.Confirm(ctx, a.ref, func(ref *catalog.Event) (err error) {
		// A hold's seats never change, so any replica that has the hold will do.
		var info inventory.HoldInfo
		if err := txn.Group(a.e.replicas, ref.Group, func(s *shard.State) { info, _ = s.Event(ref.No).HoldInfo(a.cmd.Hold) }); err != nil {
			return err
		}

		// Find the ids of the hold's seats. A bundle, or a hold that this replica lacks, needs a full read.
		h := Hold{EventID: ref.ID}
		isKnownSingleHold := info.Number != 0 && info.Bundle == 0
		if isKnownSingleHold {
			h.SeatIDs, h.Areas = placesOf(ref, info.Seats)
		} else {
			h, _, err = readHold(ctx, ref, a.cmd.Hold)
			if err != nil {
				return err
			}
		}

		first := HoldItem{EventID: h.EventID, SeatIDs: h.SeatIDs, Areas: h.Areas}
		a.order, err = billing.ConvertOrder(ctx, a.e.catalog, details, seatsToName(first, h.Items))
		return err
	})
}

// checkOrder rejects a buyer's order that lacks something which one of the hold's events asks for at checkout. Other callers may
// leave anything out.
func (a *attempt) checkOrder(ctx context.Context, seats []uint32, bundle *shard.BundleInfo) error {
	if buyerOf(identityFrom(ctx)) == "" {
		return nil
	}

	parts, err := a.partsToCheck(ctx, seats, bundle)
	if err != nil {
		return err
	}

	// Check the order against each event. The buyer may have accepted terms of sale that this replica does not know yet.
	for i := range parts {
		check := func(ref *catalog.Event) error { return billing.CheckAsked(&a.order, ref, i, parts[i].Seats) }
		if err := txn.Confirm(ctx, parts[i].Event, check); err != nil {
			return err
		}
	}
	return nil
}

// partsToCheck returns the events whose requirements apply to the order, each with the hold's seats there.
func (a *attempt) partsToCheck(ctx context.Context, seats []uint32, bundle *shard.BundleInfo) ([]records.Part, error) {
	if len(bundle.Parts) == 0 {
		return []records.Part{{Event: a.ref, Seats: seats}}, nil
	}
	parts, err := records.Parts(ctx, a.ref, bundle)
	if len(parts) <= 1 {
		return parts, err
	}

	// A package of nights, such as a season ticket, is one purchase. Only the requirements of its first night apply.
	err = txn.Local(ctx, a.ref, func(v txn.View) error {
		if v.Office.PriceTerms(v.No, a.cmd.Hold).Package != nil {
			parts = parts[:1]
		}
		return nil
	})
	return parts, err
}

// setAmount writes the hold's price to the command. For a bundle, it also writes each part's share.
func (a *attempt) setAmount(ctx context.Context, seats []uint32, bundle *shard.BundleInfo) (err error) {
	var amount Money
	a.bundle = len(bundle.Parts) > 0
	if a.bundle {
		var parts []records.Part
		parts, err = records.Parts(ctx, a.ref, bundle)
		if err == nil {
			amount, _, a.cmd.Parts, err = billing.OfParts(ctx, parts)
		}
		for _, part := range parts {
			err = cmp.Or(err, billing.RefuseUnpriced(ctx, part.Event, part.Hold, part.Seats))
		}
	} else {
		var sale billing.Sale
		sale, err = billing.OfHold(ctx, a.ref, a.cmd.Hold, seats)
		if sale.Bill != nil { // A hold without prices has no bill.
			amount = sale.Amount
		}
		err = cmp.Or(err, billing.RefuseUnpriced(ctx, a.ref, a.cmd.Hold, seats))
	}
	a.cmd.Amount = amount.Amount
	a.cmd.Currency = [3]byte{}
	copy(a.cmd.Currency[:], amount.Currency)
	return err
}
