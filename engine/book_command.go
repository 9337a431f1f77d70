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

// buildCommand builds the command, except for the amount. It defers some errors to a.invalid, because a retry must get its first
// result even if the request is no longer valid.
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

	a.invalid = e.checkPayment(ctx, r.PaymentMethod, r.PaymentOptions)
	if a.invalid != nil && !a.keyed {
		return a.invalid
	}
	a.cmd.Seller, err = checkout.Seller(identityFrom(ctx), "seller", r.Seller)
	if err != nil {
		return err
	}

	key := idempotencyKey(ctx, "book", r.IdempotencyKey)
	prepaid := a.invalid == nil && e.payments.TrustsCaller(r.PaymentMethod)
	a.request, err = key.Request(ref, prepaid)
	if err != nil {
		return err
	}
	if a.invalid != nil { // every attempt with this payment is rejected, so the caller may correct it under the same key
		a.request.Remember = false
	}

	// If the order is invalid, go on without the attendees' names, so that a retry can still find its first result.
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

	// Every checkout has an idempotency key, so that the command is safe to retry.
	if a.keyed {
		namesResolved := orderErr == nil
		a.setFingerprint(&key, r, namesResolved)
	} else {
		a.request.Key = key.Random(ref)
	}
	a.cmd.Key = a.request.Key
	return nil
}

// setFingerprint adds the request's hash to the idempotency key. namesResolved is false if the seat ids of the attendees' names
// could not be converted to numbers.
func (a *attempt) setFingerprint(key *txn.Key, r *BookRequest, namesResolved bool) {
	fields := append(make([]string, 0, 5), r.HoldID, strconv.FormatUint(a.cmd.Token, 10), r.PaymentMethod, string(r.PaymentOptions))
	if r.Seller != "" {
		fields = append(fields, "seller "+r.Seller)
	}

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

	// An order with attendees is described both by seat numbers and by the ids as sent, which still identify a retry after the
	// seats were renamed or removed.
	asSent := billing.AppendOrderAsSent(slices.Clip(fields), order, r.Names)
	key.SetNumberedFields(&a.request, asSent, numbered, namesResolved)
}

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

// checkOrder rejects a buyer's order that lacks what an event asks for at checkout. Other callers may leave anything out.
func (a *attempt) checkOrder(ctx context.Context, parts []records.Part) error {
	if buyerOf(identityFrom(ctx)) == "" {
		return nil
	}

	parts, err := a.partsToCheck(ctx, parts)
	if err != nil {
		return err
	}

	// The buyer may have accepted terms of sale that this replica does not know yet.
	for i := range parts {
		check := func(ref *catalog.Event) error { return billing.CheckAsked(&a.order, ref, i, parts[i].Seats) }
		if err := txn.Confirm(ctx, parts[i].Event, check); err != nil {
			return err
		}
	}
	return nil
}

func (a *attempt) partsToCheck(ctx context.Context, parts []records.Part) ([]records.Part, error) {
	if len(parts) == 1 {
		return parts, nil
	}

	// A package is one purchase, so only the requirements of its first night apply.
	err := txn.Local(ctx, a.ref, func(v txn.View) error {
		if v.Office.PriceTerms(v.No, a.cmd.Hold).Package != nil {
			parts = parts[:1]
		}
		return nil
	})
	return parts, err
}

func (a *attempt) setAmount(ctx context.Context, parts []records.Part) error {
	amount, shares, err := amountToPay(ctx, parts)
	a.cmd.Parts = shares
	a.cmd.Amount = amount.Amount
	a.cmd.Currency = [3]byte{}
	copy(a.cmd.Currency[:], amount.Currency)
	return err
}

func amountToPay(ctx context.Context, parts []records.Part) (amount Money, shares []int64, err error) {
	amount, _, shares, err = billing.OfParts(ctx, parts)
	for _, part := range parts {
		err = cmp.Or(err, billing.RefuseUnpriced(ctx, part.Event, part.Hold, part.Seats))
	}
	return amount, shares, err
}
