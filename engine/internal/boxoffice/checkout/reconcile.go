package checkout

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/saga"
	"github.com/usherhq/usher/engine/turns"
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
func (s *Service) compare(ctx context.Context, method string, p *payment.Listed) (*ledger.Mismatch, error) {
	if p.Status != payment.Authorized && p.Status != payment.Captured && p.Status != payment.Refunded {
		return nil, nil
	}

	// Assume that the money has no booking, until a checkout says otherwise.
	m := &ledger.Mismatch{
		Kind: ledger.NoBooking, Method: method, PaymentID: p.ID, Status: p.Status, Amount: p.Amount, Disputed: p.Disputed, CreatedAt: p.CreatedAt,
		Difference: payment.Money{Amount: p.Amount.Amount - p.Refunded, Currency: p.Amount.Currency},
	}
	m.HoldID, _, _ = saga.ParseChargeKey(p.Charge)
	ref, c, err := s.checkoutOf(ctx, method, p.Charge)
	if err != nil {
		return nil, err
	}
	samePayment := ref != nil && (c.Payment == p.ID || c.Payment == "")
	switch {
	case samePayment && c.Busy() && c.State != shard.CheckoutRefunding:
		return nil, nil // the checkout is still in progress
	case samePayment && c.State == shard.CheckoutRefunded:
		return nil, nil // nothing is left to refund
	case samePayment && (c.State == shard.CheckoutCaptured || c.State == shard.CheckoutRefunding):
		m.Kind = ledger.UnknownRefund
		m.Difference.Amount = p.Refunded - c.Returned - c.Refunding
		m.BookingID = Describe(ref, c).BookingID
	case ref == nil && m.HoldID != "": // the hold may be older than the backup, and only its payment newer
		ref, _, err = catalog.HoldID(m.HoldID)(ctx, s.Catalog)
		if err != nil && !errors.Is(err, inventory.ErrUnknownHold) {
			return nil, err
		}
	}
	if m.Difference.Amount <= 0 {
		return nil, nil
	}
	if ref != nil {
		m.EventID = ref.ID
	}
	return m, nil
}
