package boxoffice

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/history"
	"github.com/usherhq/usher/engine/internal/backstage"
	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	shardoffice "github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// Each call here plans its command from the booking's journal, and plans it again if the booking changes first.

// PayoutRequest records that a booking's owed refunds were paid out: see ledger.Owed.
type PayoutRequest struct {
	BookingID      string
	Method         string        // only the refunds of payments by this method; empty: all
	Amount         *engine.Money // what the caller pays out, which must be all that is owed; nil: not checked
	By             string        // who pays it out, as engine.BookRequest.Seller
	With           string        // "cash" or "card"; empty: by the method of each payment
	IdempotencyKey string
}

// PayOut marks the refunds that a buyer is owed as paid: see ledger.Owed. It moves no money. Without Amount it is not an error
// if nothing is owed. Errors: engine.ErrBookingChanged if another amount is owed, engine.ErrUnknownBooking, *engine.InvalidError,
// idempotency errors, and consensus errors.
func (o *Office) PayOut(ctx context.Context, r PayoutRequest) (engine.Booking, error) {
	e := instanceOf(o)
	tender, err := account.Tender(r.With)
	ref, n, err := e.Find(ctx, catalog.BookingID(r.BookingID), err)
	if err != nil {
		return engine.Booking{}, err
	}
	fields := []string{r.BookingID, r.Method, fmt.Sprint(r.Amount), r.By}
	if r.With != "" {
		fields = append(fields, "with "+r.With)
	}
	by, err := checkout.Seller(engine.CallerFrom(ctx).Identity, "by", r.By)
	if err != nil {
		return engine.Booking{}, err
	}
	return backstage.Commit(ctx, &e.Steps, txn.Op[engine.Booking]{
		Event: ref, Key: e.IdempotencyKey(ctx, "payout", r.IdempotencyKey), Fields: fields, Optimistic: true,
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd := &shardoffice.PayOut{Event: ref.No, Booking: n, Key: key}
			err := withMoney(ctx, ref, n, func(_ txn.View, b *account.Booking) (err error) {
				cmd.Payouts, err = b.PlanPayout(r.Method, r.Amount, by, tender)
				return err
			})
			if ref.Replicas.Supports(shard.FailedRefundsVersion) {
				cmd.Compact()
			}
			return cmd, err
		},
		ReadBack: e.BookingAfter(ctx, n),
	})
}

// CorrectTender changes a payment at the counter from cash to card, or back. Ledgers, reports and tills then show it as if it had been
// entered so, but a till's past closings stay as they were recorded. Errors: engine.ErrUnknownBooking, *engine.InvalidError, idempotency
// errors, and consensus errors.
func (o *Office) CorrectTender(ctx context.Context, r ledger.TenderCorrection) (engine.Booking, error) {
	e := instanceOf(o)
	ref, n, err := e.Find(ctx, catalog.BookingID(r.BookingID))
	if err != nil {
		return engine.Booking{}, err
	}
	by, err := checkout.Seller(engine.CallerFrom(ctx).Identity, "by", "")
	if err != nil {
		return engine.Booking{}, err
	}
	return backstage.Commit(ctx, &e.Steps, txn.Op[engine.Booking]{
		Event: ref, Key: e.IdempotencyKey(ctx, "correct tender", r.IdempotencyKey), Fields: []string{r.BookingID, r.Method, r.PaymentID}, Optimistic: true,
		Command: correctLedger(ctx, n, func(v txn.View, b *account.Booking) ([]shard.JournalEntry, error) {
			if !v.Catalog.CollectedByShop(r.Method) {
				return nil, input.Invalid("method", "%q is not cash or card", r.Method)
			}
			return b.PlanTender(&r, by)
		}),
		ReadBack: e.BookingAfter(ctx, n),
	})
}

// RefundKept refunds money that a cancellation has kept, such as its fee. It waits for the provider as [engine.Engine.CancelBooking]
// does. Without Amount it is not an error if nothing is kept. Errors: engine.ErrUnknownBooking, engine.ErrBookingChanged,
// *engine.InvalidError (also if a chargeback is open, or would replace the refund), idempotency errors, and consensus errors.
func (o *Office) RefundKept(ctx context.Context, r ledger.KeptRefund) (engine.Booking, error) {
	e := instanceOf(o)
	ref, n, err := e.Find(ctx, catalog.BookingID(r.BookingID))
	if err != nil {
		return engine.Booking{}, err
	}
	return backstage.Commit(ctx, &e.Steps, e.IfRevision(ctx, txn.Op[engine.Booking]{
		Event: ref, Key: e.IdempotencyKey(ctx, "refund kept", r.IdempotencyKey), Fields: []string{r.BookingID, fmt.Sprint(r.Amount)}, Optimistic: true,
		Command: correctLedger(ctx, n, func(v txn.View, b *account.Booking) ([]shard.JournalEntry, error) {
			refunds, err := b.PlanKeptRefund(r.Amount)
			for i := range refunds {
				refunds[i].From = v.Seats().Kept(v.No, refunds[i].Payment) // the log rejects the command if this amount has changed
			}
			return refunds, err
		}),
		ReadBack: func(ref *catalog.Event, res *shard.Result) (engine.Booking, error) {
			if err := e.Payments.AwaitRefund(ctx, ref, n); err != nil {
				return engine.Booking{}, err
			}
			return e.BookingAfter(ctx, n)(ref, res)
		},
	}, n, r.IfRevision))
}

func correctLedger(ctx context.Context, booking uint32, plan func(txn.View, *account.Booking) ([]shard.JournalEntry, error)) func(*catalog.Event, inventory.Key) (command.Command, error) {
	return func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
		cmd := &shardoffice.CorrectLedger{Event: ref.No, Booking: booking, Key: key}
		return cmd, withMoney(ctx, ref, booking, func(v txn.View, b *account.Booking) (err error) {
			cmd.Entries, err = plan(v, b)
			return err
		})
	}
}

// withMoney calls fn with a booking's payments and journal, as this replica has them. A record that is hidden from callers, such
// as a later part of a bundle, counts as an unknown booking.
func withMoney(ctx context.Context, ref *catalog.Event, booking uint32, fn func(txn.View, *account.Booking) error) error {
	return txn.Local(ctx, ref, func(v txn.View) error {
		if !v.Seats().BookingIsShown(v.No, booking) {
			return engine.ErrUnknownBooking
		}
		b, err := billing.LoadMoney(v, booking)
		if err != nil {
			return err
		}
		return fn(v, b)
	})
}

// RecordDispute records a dispute or changes it, and returns the booking. A closed dispute does not reopen, but its outcome
// can be corrected. Errors: engine.ErrUnknownBooking, *engine.InvalidError.
func (o *Office) RecordDispute(ctx context.Context, r ledger.DisputeRequest) (engine.Booking, error) {
	e := instanceOf(o)
	ref, n, err := e.Find(ctx, catalog.BookingID(r.BookingID), checkout.CheckDispute(&r))
	if err != nil {
		return engine.Booking{}, err
	}

	var report dispute.Report
	return backstage.Commit(ctx, &e.Steps, txn.Op[engine.Booking]{
		Event: ref, Key: e.IdempotencyKey(ctx, "dispute", r.IdempotencyKey), Idempotent: true, Optimistic: true,
		Fields: []string{r.BookingID, r.DisputeID, string(r.Status), r.PaymentID, fmt.Sprint(r.Amount), r.Reason},
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			var err error
			report, err = txn.Get(ctx, ref, func(v txn.View) (dispute.Report, error) { return checkout.DisputeReport(v, n, &r) })
			if err != nil {
				return nil, err
			}
			cmd, err := e.Payments.DisputeCommand(ctx, ref, &report)
			if err != nil {
				return nil, err
			}
			cmd.Key = key
			return cmd, nil
		},
		ReadBack: func(ref *catalog.Event, res *shard.Result) (engine.Booking, error) {
			e.Payments.AfterDispute(ctx, ref, &report, res)
			return e.ReadBooking(ctx, ref, n, txn.Fresh)
		},
	})
}

// Disputes lists disputes. Errors: *engine.InvalidError, read errors.
func (o *Office) Disputes(ctx context.Context, q ledger.DisputeQuery) (ledger.DisputePage, error) {
	e := instanceOf(o)
	if err := e.CheckReady(ctx, input.PageLimit(&q.Limit)); err != nil {
		return ledger.DisputePage{}, err
	}
	return e.Payments.ListDisputes(ctx, &q)
}

// BookingHistory returns what has happened to a booking, as far as its records tell. Changes of the order details, and moves or
// cancellations without a payment or refund, are only in the audit log. A history names staff, so it is not for buyers. Errors:
// engine.ErrUnknownBooking, read errors.
func (o *Office) BookingHistory(ctx context.Context, bookingID string) (history.History, error) {
	e := instanceOf(o)
	if err := e.Check(ctx); err != nil {
		return history.History{}, err
	}
	ref, n, err := e.Find(ctx, catalog.BookingID(bookingID))
	if err != nil {
		return history.History{}, err
	}
	return bookings.History(ctx, ref, n)
}
