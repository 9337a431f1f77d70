package engine

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/quota"
	"github.com/usherhq/usher/internal/serving"
)

// ErrSuperseded is the HTTP API's response to the late attempt of a request that has set a value, if a later request has replaced
// that value. Its outcome is OutcomeApplied.
var ErrSuperseded = txn.ErrSuperseded

// init registers the error types that the log can store with their fields: see ErrRemembered.
func init() {
	txn.RegisterRejections(
		new(SpanUnavailableError), // It wraps another error of this list, and must come first, because the first match is stored.
		new(SeatsUnavailableError), new(LimitError), new(OrphanError), new(PartOfWholeError), new(SaleOverError), new(EventCancelledError),
		new(ClaimSizeError), new(TicketsMissingError), new(CheckedInError), new(PaymentRequiredError), new(PaymentFailedError),
		new(TicketTypeError), new(VersionConflictError), new(NotExtendableError), new(PricesChangedError), new(VoucherTooSmallError),
		new(PromisedError), new(OutOfStockError), new(CountChangedError), new(WaitingError), new(PassError), new(AlreadyBookedError),
		new(quota.Error),
	)
	txn.Redact = withoutPersonalData
	serving.RegisterRejections = txn.RegisterRejections
}

func withoutPersonalData(typed error) error {
	if used, ok := typed.(*CheckedInError); ok {
		redacted := *used
		redacted.Checkin.Name = ""
		return &redacted
	}
	return typed
}

// once is txn.Once for a caller's write, whose request must say which operation it is.
func (e *instance) once(ctx context.Context, key string, request any, write func(context.Context) error) error {
	if err := e.check(ctx); err != nil {
		return err
	}
	return txn.Once(ctx, e.replicas, idempotencyKey(ctx, "", key), request, write)
}

func (s servingNode) BeginAttempt(ctx context.Context, key string, w serving.Write) (context.Context, func(error) error, error) {
	if err := s.e.check(ctx); err != nil {
		return ctx, nil, err
	}
	return txn.BeginAttempt(ctx, s.e.replicas, idempotencyKey(ctx, "call", key), w)
}
