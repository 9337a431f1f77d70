package checkout

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/boxoffice/turns"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file compares a payment provider's list of payments with Usher's checkouts, as an operator must after restoring a backup. It
// reports two kinds of mismatch: money without a booking, and refunds that Usher does not know of.

// Reconcile compares one page of one provider's payments with the checkouts. A cursor is the method, a colon, and the
// provider's own cursor.
func (s *Service) Reconcile(ctx context.Context, q ledger.MismatchQuery) (ledger.MismatchPage, error) {
	if q.Since.IsZero() {
		return ledger.MismatchPage{}, input.Invalid("since", "is required")
	}

	// Skip the providers before the cursor.
	methods := slices.DeleteFunc(input.SortedKeys(s.Providers), func(m string) bool { return checkMethod(m) != nil })
	method, after, _ := strings.Cut(q.After, ":")
	if q.After != "" {
		i := slices.Index(methods, method)
		if i < 0 {
			return ledger.MismatchPage{}, input.ErrCursor
		}
		methods = methods[i:]
	}

	// Compare one page of the first provider that can list its payments.
	page := ledger.MismatchPage{Items: []ledger.Mismatch{}}
	for i, method := range methods {
		listed, next, err := s.listPayments(ctx, method, &q, after)
		switch {
		case errors.Is(err, errors.ErrUnsupported):
			page.Unsupported = append(page.Unsupported, method)
			after = ""
			continue
		case errors.Is(err, payment.ErrRejected) && after != "":
			return ledger.MismatchPage{}, input.ErrCursor
		case err != nil:
			return ledger.MismatchPage{}, fmt.Errorf("usher: payment provider %s: %w", method, err)
		case next != "":
			page.Next = method + ":" + next
		case i+1 < len(methods):
			page.Next = methods[i+1] + ":"
		}
		for _, p := range listed {
			m, err := s.compare(ctx, method, &p)
			if err != nil {
				return ledger.MismatchPage{}, err
			}
			page.Compared++
			if m != nil {
				page.Items = append(page.Items, *m)
			}
		}
		break
	}
	return page, nil
}

// listPayments returns one page of a provider's payments, and the provider's cursor for the next. The error is errors.ErrUnsupported
// if the provider cannot list payments.
func (s *Service) listPayments(ctx context.Context, method string, q *ledger.MismatchQuery, after string) ([]payment.Listed, string, error) {
	lister, ok := s.Providers[method].(payment.Lister)
	if !ok {
		return nil, "", errors.ErrUnsupported
	}
	turn, err := s.awaitTurn(ctx, method, "payments", turns.Background)
	if err != nil {
		return nil, "", err
	}
	defer turn.End()
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return lister.Payments(ctx, q.Since, after)
}

// compare returns nil if Usher's record explains a payment. The record is read after the provider's, so a sale or a refund
// that is made meanwhile is no mismatch.
func (s *Service) compare(ctx context.Context, method string, listed *payment.Listed) (*ledger.Mismatch, error) {
	if listed.Status != payment.Authorized && listed.Status != payment.Captured && listed.Status != payment.Refunded {
		return nil, nil
	}

	// Assume that the money has no booking, until a checkout says otherwise.
	mismatch := &ledger.Mismatch{
		Kind: ledger.NoBooking, Method: method, PaymentID: listed.ID, Status: listed.Status, Amount: listed.Amount, Disputed: listed.Disputed, CreatedAt: listed.CreatedAt,
		Difference: payment.Money{Amount: listed.Amount.Amount - listed.Refunded, Currency: listed.Amount.Currency},
	}
	mismatch.HoldID, _, _ = saga.ParseChargeKey(listed.Charge)
	ref, checkout, err := s.checkoutOf(ctx, method, listed.Charge)
	if err != nil {
		return nil, err
	}
	// ref is the checkout's event, and is nil if Usher knows no checkout for the payment.
	samePayment := ref != nil && isPaymentOf(checkout, listed.ID)
	switch {
	case samePayment && needsNoComparison(checkout):
		return nil, nil
	case samePayment && hasCapturedMoney(checkout):
		// The payment has a booking. Compare the provider's refunds with the refunds that Usher has made or is making.
		mismatch.Kind = ledger.UnknownRefund
		mismatch.Difference.Amount = listed.Refunded - checkout.Returned - checkout.Refunding
		mismatch.BookingID = Describe(ref, checkout).BookingID
	case ref == nil && mismatch.HoldID != "":
		// The backup may have the hold although it lacks the payment. The hold then tells the event.
		ref, _, err = catalog.HoldID(mismatch.HoldID)(ctx, s.Catalog)
		if err != nil && !errors.Is(err, inventory.ErrUnknownHold) {
			return nil, err
		}
	}
	if mismatch.Difference.Amount <= 0 {
		return nil, nil
	}
	if ref != nil {
		mismatch.EventID = ref.ID
	}
	return mismatch, nil
}

// isPaymentOf reports whether a payment belongs to a checkout. A checkout that has no payment id yet matches any payment.
func isPaymentOf(c *shard.CheckoutInfo, paymentID string) bool {
	return c.Payment == paymentID || c.Payment == ""
}

// needsNoComparison reports whether a checkout is fully refunded, or is still in progress with something other than a refund.
func needsNoComparison(c *shard.CheckoutInfo) bool {
	isInProgress := c.Busy() && c.State != shard.CheckoutRefunding
	return isInProgress || c.State == shard.CheckoutRefunded
}

// hasCapturedMoney reports whether a checkout's money was captured, and has not all been refunded yet.
func hasCapturedMoney(c *shard.CheckoutInfo) bool {
	return c.State == shard.CheckoutCaptured || c.State == shard.CheckoutRefunding
}
