package engine

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// An attempt is one call of Engine.Book. Its checks run in txn.Confirm, which catches up with the leader and repeats a check that has
// failed on this node's copy of the event.

// buildCommand checks the request, and builds its command, except for the amount. Some errors are kept in a.invalid and not returned,
// because a retry must get its first result even if the request is no longer valid.
func (a *attempt) buildCommand(ctx context.Context) error {
	e := a.e
	r := &a.r
	ref, hold, _, err := e.findHold(ctx, r.HoldID)
	if err != nil {
		return err
	}
	token, err := fencingToken(ctx, ref, hold, r.FencingToken, r.FencingTokens)
	if err != nil {
		return err
	}
	a.ref = ref
	a.keyed = r.IdempotencyKey != ""
	a.cmd = shard.Pay{
		Event: ref.No, Hold: hold, Token: token, Method: []byte(r.PaymentMethod), Options: r.PaymentOptions, Grace: e.cfg.PaymentGrace.Milliseconds(),
	}

	// Check the payment method and the seller.
	a.invalid = e.checkPayment(ctx, r.PaymentMethod, r.PaymentOptions)
	if a.invalid != nil && !a.keyed {
		return a.invalid
	}
	a.cmd.Seller, err = checkout.Seller(identityFrom(ctx), "seller", r.Seller)
	if err != nil {
		return err
	}

	// Hash the idempotency key. A payment is prepaid if the caller has taken the money itself. The caller refunds it after a
	// rejection, so the log must then remember the rejection under the key.
	key := idempotencyKey(ctx, "book", r.IdempotencyKey)
	prepaid := a.invalid == nil && e.payments.TrustsCaller(r.PaymentMethod)
	a.request, err = key.Request(ref, prepaid)
	if err != nil {
		return err
	}

	// Convert the order. If that fails, go on without the attendees' names, so that a retry can still find its first result.
	details := (*billing.OrderDetails)(&r.OrderDetails)
	var orderErr error
	if !details.IsZero() {
		a.order, orderErr = orderOfHold(ctx, ref, hold, *details)
	}
	if orderErr != nil {
		a.order, err = billing.ConvertOrder(ctx, e.catalog, details.WithoutNames(), nil)
		if err != nil {
			return cmp.Or(a.invalid, err)
		}
		a.invalid = cmp.Or(a.invalid, orderErr)
	}
	a.invalid = cmp.Or(a.invalid, input.CheckRecipient("email", a.order.Email))

	// Every checkout has an idempotency key, so that the command is safe to retry. A request without one gets a random one. a.keyed
	// says whether the caller gave one.
	if a.keyed {
		namesResolved := orderErr == nil
		a.setFingerprint(&key, r, namesResolved)
	} else {
		a.request.Key = key.Random(ref)
	}
	a.cmd.Key = a.request.Key
	return nil
}

// setFingerprint completes the idempotency key with a hash of the request, which tells a retry from another request with the same key.
// Attendees' names belong to seats, which the request identifies by id and the log by number, so an order with names is described in
// both forms. namesResolved is false if the ids could not be converted to numbers.
func (a *attempt) setFingerprint(key *txn.Key, r *BookRequest, namesResolved bool) {
	fields := append(make([]string, 0, 5), r.HoldID, strconv.FormatUint(a.cmd.Token, 10), r.PaymentMethod, string(r.PaymentOptions))
	if r.Seller != "" {
		fields = append(fields, "seller "+r.Seller)
	}

	// Add the converted order, which identifies seats by number. Without attendees' names, these fields are the whole fingerprint.
	numbered := fields
	order := a.order
	order.Language = "" // It may come from a header, which a retry over a websocket lacks.
	if !order.IsZero() {
		numbered = append(fields, billing.OrderFingerprint(&order))
	}
	if len(r.Names) == 0 {
		key.SetFields(&a.request, numbered...)
		return
	}

	// An order with attendees is also described as it was sent, with the ids of their seats. That form still identifies a retry
	// after the seats were renamed or removed.
	asSent := billing.AppendOrderAsSent(slices.Clip(fields), order, r.Names)
	key.SetNumberedFields(&a.request, asSent, numbered, namesResolved)
}

// orderOfHold converts a request's order details, and matches the attendees' names to the hold's seats.
func orderOfHold(ctx context.Context, ref *catalog.Event, hold uint32, details billing.OrderDetails) (order boxoffice.Order, err error) {
	err = txn.Confirm(ctx, ref, func(ref *catalog.Event) error {
		// A hold's seats never change, so any replica that has the hold will do.
		var buf [1]records.Part
		_, parts, err := records.HoldParts(ctx, records.Ref{Event: ref, Number: hold}, buf[:0])
		if err != nil {
			return err
		}
		seats := convert(parts, func(p records.Part) billing.OrderSeats { return seatsToName(holdItem(p)) })
		order, err = billing.ConvertOrder(ctx, ref.Catalog, &details, seats)
		return err
	})
	return order, err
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
	amount, shares, err := amountToPay(ctx, parts)
	a.cmd.Parts = shares
	a.cmd.Amount = amount.Amount
	a.cmd.Currency = [3]byte{}
	copy(a.cmd.Currency[:], amount.Currency)
	return err
}

// amountToPay returns the price of a hold, and the shares for shard.Pay.Parts.
func amountToPay(ctx context.Context, parts []records.Part) (amount Money, shares []int64, err error) {
	amount, _, shares, err = billing.OfParts(ctx, parts)
	for _, part := range parts {
		err = cmp.Or(err, billing.RefuseUnpriced(ctx, part.Event, part.Hold, part.Seats))
	}
	return amount, shares, err
}
