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

// Reconcile compares one page of one provider's payments with the checkouts, as an operator must after a restore. A cursor is the
// method, a colon, and the provider's own cursor.
func (s *Service) Reconcile(ctx context.Context, q ledger.MismatchQuery) (ledger.MismatchPage, error) {
	if q.Since.IsZero() {
		return ledger.MismatchPage{}, input.Invalid("since", "is required")
	}

	methods := slices.DeleteFunc(input.SortedKeys(s.Providers), func(m string) bool { return checkMethod(m) != nil })
	method, after, _ := strings.Cut(q.After, ":")
	if q.After != "" {
		i := slices.Index(methods, method)
		if i < 0 {
			return ledger.MismatchPage{}, input.ErrCursor
		}
		methods = methods[i:]
	}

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

// listPayments returns errors.ErrUnsupported if the provider cannot list payments.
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
	samePayment := ref != nil && isPaymentOf(checkout, listed.ID)
	switch {
	case samePayment && needsNoComparison(checkout):
		return nil, nil
	case samePayment && hasCapturedMoney(checkout):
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

func isPaymentOf(c *shard.CheckoutInfo, paymentID string) bool {
	return c.Payment == paymentID || c.Payment == ""
}

func needsNoComparison(c *shard.CheckoutInfo) bool {
	isInProgress := c.Busy() && c.State != shard.CheckoutRefunding
	return isInProgress || c.State == shard.CheckoutRefunded
}

func hasCapturedMoney(c *shard.CheckoutInfo) bool {
	return c.State == shard.CheckoutCaptured || c.State == shard.CheckoutRefunding
}
