package engine

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
)

// This file turns a BookRequest into an attempt, which is one call of Engine.Book. It builds the command that starts the checkout
// (the log's record of one payment for a hold), converts the order (the buyer's details), and hashes the idempotency key. It
// leaves the hold's state and price to attempt.checkHold.

// newAttempt checks a request, and builds its command, except for the amount. Some errors are kept in a.invalid and not returned,
// because a retry must get its first result even if the request is no longer valid.
func (e *instance) newAttempt(ctx context.Context, r *BookRequest) (*attempt, error) {
	ref, hold, _, err := e.findHold(ctx, r.HoldID)
	if err != nil {
		return nil, err
	}
	token, err := fencingToken(ctx, ref, hold, r.FencingToken, r.FencingTokens)
	if err != nil {
		return nil, err
	}
	a := &attempt{e: e, ref: ref, keyed: r.IdempotencyKey != "", cmd: shard.Pay{
		Event: ref.No, Hold: hold, Token: token, Method: []byte(r.PaymentMethod), Options: r.PaymentOptions, Grace: e.cfg.PaymentGrace.Milliseconds(),
	}}

	// Check the payment method and the seller.
	a.invalid = e.checkPayment(ctx, r.PaymentMethod, r.PaymentOptions)
	if a.invalid != nil && !a.keyed {
		return nil, a.invalid
	}
	a.cmd.Seller, err = checkout.Seller(identityFrom(ctx), "seller", r.Seller)
	if err != nil {
		return nil, err
	}

	// Hash the idempotency key. A payment is prepaid if the caller has taken the money itself. The caller refunds it after a
	// rejection, so the log must then remember the rejection under the key.
	key := idempotencyKey(ctx, "book", r.IdempotencyKey)
	prepaid := a.invalid == nil && e.payments.TrustsCaller(r.PaymentMethod)
	a.request, err = key.Request(ref, prepaid)
	if err != nil {
		return nil, err
	}

	// Convert the order. If that fails, go on without the attendees' names, so that a retry can still find its first result.
	details := (*billing.OrderDetails)(&r.OrderDetails)
	orderErr := a.setOrder(ctx, details)
	if orderErr != nil {
		a.order, err = billing.ConvertOrder(ctx, e.catalog, details.WithoutNames(), nil)
		if err != nil {
			return nil, cmp.Or(a.invalid, err)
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
	return a, nil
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
