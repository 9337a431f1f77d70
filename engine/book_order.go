package engine

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
)

// This file prepares the order and the amount for an attempt, which is one call of Engine.Book. The order is what the shop stores
// with the booking, such as the buyer's address and the attendees' names.
//
// The log stores the places of a hold as numbers (seats), each of which is a seat or a quantity in a standing area. txn.Confirm
// runs a check against this node's copy of the event, ref. If the check fails, it catches up with the leader and runs the check
// again.

// setOrder converts the request's order details to a.order, matching the attendees' names to the hold's seats.
func (a *attempt) setOrder(ctx context.Context, details *billing.OrderDetails) error {
	if details.IsZero() {
		return nil
	}
	return txn.Confirm(ctx, a.ref, func(ref *catalog.Event) error {
		// A hold's seats never change, so any replica that has the hold will do.
		var buf [1]records.Part
		_, parts, err := records.HoldParts(ctx, records.Ref{Event: ref, Number: a.cmd.Hold}, buf[:0])
		if err != nil {
			return err
		}
		seats := convert(parts, func(p records.Part) billing.OrderSeats { return seatsToName(holdItem(p)) })
		a.order, err = billing.ConvertOrder(ctx, a.e.catalog, details, seats)
		return err
	})
}

// checkOrder rejects a buyer's order that lacks something which one of the hold's events asks for at checkout. Other callers may
// leave anything out.
func (a *attempt) checkOrder(ctx context.Context, parts []records.Part) error {
	if buyerOf(identityFrom(ctx)) == "" {
		return nil
	}

	parts, err := a.partsToCheck(ctx, parts)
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

// partsToCheck returns the parts whose events' requirements apply to the order.
func (a *attempt) partsToCheck(ctx context.Context, parts []records.Part) ([]records.Part, error) {
	if len(parts) == 1 {
		return parts, nil
	}

	// A package of nights, such as a season ticket, is one purchase. Only the requirements of its first night apply.
	err := txn.Local(ctx, a.ref, func(v txn.View) error {
		if v.Office.PriceTerms(v.No, a.cmd.Hold).Package != nil {
			parts = parts[:1]
		}
		return nil
	})
	return parts, err
}

// setAmount writes the hold's price to the command, with each part's share if there are several.
func (a *attempt) setAmount(ctx context.Context, parts []records.Part) error {
	amount, _, shares, err := billing.OfParts(ctx, parts)
	for _, part := range parts {
		err = cmp.Or(err, billing.RefuseUnpriced(ctx, part.Event, part.Hold, part.Seats))
	}
	a.cmd.Parts = shares
	a.cmd.Amount = amount.Amount
	a.cmd.Currency = [3]byte{}
	copy(a.cmd.Currency[:], amount.Currency)
	return err
}
