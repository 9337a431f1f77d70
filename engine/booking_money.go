package engine

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// This file changes a booking's money without changing its tickets. It records refunds that were paid out by hand, corrects whether
// a payment was cash or card (its tender), refunds money that a cancellation has kept, and records disputes, which are chargebacks.
// Each method plans its command from the booking's journal, the list of its payments and refunds.
//
// The log identifies a booking by its event, ref, and its number there, n. Each method hands commit a txn.Op. Its Command builds
// the command, and is called again if the booking changes first (Optimistic). Its Fields tell a retry from another request with
// the same idempotency key, and its ReadBack builds the response.

// PayoutRequest records that a booking's owed refunds were paid out: see ledger.Owed.
type PayoutRequest struct {
	BookingID      string
	Method         string // only the refunds of payments by this method; empty: all
	Amount         *Money // what the caller pays out, which must be all that is owed; nil: not checked
	By             string // who pays it out, as BookRequest.Seller
	With           string // "cash" or "card"; empty: by the method of each payment
	IdempotencyKey string
}

// PayOut marks the refunds that the shop or an earlier system owes a buyer as paid. It moves no money. Without Amount it is not an
// error if nothing is owed. Errors: ErrBookingChanged if another amount is owed, ErrUnknownBooking, *InvalidError, idempotency
// errors, and consensus errors.
func (eng *Engine) PayOut(ctx context.Context, r PayoutRequest) (Booking, error) {
	e := instanceOf(eng)
	tender, err := account.Tender(r.With)
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID), err)
	if err != nil {
		return Booking{}, err
	}
	fields := []string{r.BookingID, r.Method, fmt.Sprint(r.Amount), r.By}
	if r.With != "" {
		fields = append(fields, "with "+r.With)
	}
	by, err := checkout.Seller(identityFrom(ctx), "by", r.By)
	if err != nil {
		return Booking{}, err
	}
	return commit(ctx, txn.Op[Booking]{
		Event: ref, Key: idempotencyKey(ctx, "payout", r.IdempotencyKey), Fields: fields, Optimistic: true,
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd := &boxoffice.PayOut{Event: ref.No, Booking: n, Key: key}
			return cmd, withMoney(ctx, ref, n, func(_ txn.View, b *account.Booking) (err error) {
				cmd.Payouts, err = b.PlanPayout(r.Method, r.Amount, by, tender)
				return err
			})
		},
		ReadBack: bookingAfter(ctx, n),
	})
}

// CorrectTender changes a payment at the counter from cash to card, or back. Ledgers, reports and tills then show it as if it had
// been entered so, but a till's past closings stay as they were recorded. Errors: ErrUnknownBooking, *InvalidError, idempotency
// errors, and consensus errors.
func (eng *Engine) CorrectTender(ctx context.Context, r ledger.TenderCorrection) (Booking, error) {
	e := instanceOf(eng)
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID))
	if err != nil {
		return Booking{}, err
	}
	by, err := checkout.Seller(identityFrom(ctx), "by", "")
	if err != nil {
		return Booking{}, err
	}
	return commit(ctx, txn.Op[Booking]{
		Event: ref, Key: idempotencyKey(ctx, "correct tender", r.IdempotencyKey), Fields: []string{r.BookingID, r.Method, r.PaymentID}, Optimistic: true,
		Command: correctLedger(ctx, n, func(v txn.View, b *account.Booking) ([]shard.JournalEntry, error) {
			if !v.Catalog.CollectedByShop(r.Method) {
				return nil, input.Invalid("method", "%q is not cash or card", r.Method)
			}
			return b.PlanTender(&r, by)
		}),
		ReadBack: bookingAfter(ctx, n),
	})
}

// RefundKept refunds money that a cancellation has kept, such as its fee. It waits for the provider as CancelBooking does. Without
// Amount it is not an error if nothing is kept. Errors: ErrUnknownBooking, ErrBookingChanged, *InvalidError (also if a chargeback
// is open, or would replace the refund), idempotency errors, and consensus errors.
func (eng *Engine) RefundKept(ctx context.Context, r ledger.KeptRefund) (Booking, error) {
	e := instanceOf(eng)
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID))
	if err != nil {
		return Booking{}, err
	}
	return commit(ctx, ifRevision(ctx, txn.Op[Booking]{
		Event: ref, Key: idempotencyKey(ctx, "refund kept", r.IdempotencyKey), Fields: []string{r.BookingID, fmt.Sprint(r.Amount)}, Optimistic: true,
		Command: correctLedger(ctx, n, func(v txn.View, b *account.Booking) ([]shard.JournalEntry, error) {
			refunds, err := b.PlanKeptRefund(r.Amount)
			for i := range refunds {
				refunds[i].From = v.Seats().Kept(v.No, refunds[i].Payment) // the money kept so far; the log rejects the command if that has changed
			}
			return refunds, err
		}),
		ReadBack: func(ref *catalog.Event, res *shard.Result) (Booking, error) {
			if err := e.payments.AwaitRefund(ctx, ref, n); err != nil {
				return Booking{}, err
			}
			return bookingAfter(ctx, n)(ref, res)
		},
	}, n, r.IfRevision))
}

// correctLedger returns a txn.Op.Command that adds the entries from plan to a booking's ledger.
func correctLedger(ctx context.Context, booking uint32, plan func(txn.View, *account.Booking) ([]shard.JournalEntry, error)) func(*catalog.Event, inventory.Key) (command.Command, error) {
	return func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
		cmd := &boxoffice.CorrectLedger{Event: ref.No, Booking: booking, Key: key}
		return cmd, withMoney(ctx, ref, booking, func(v txn.View, b *account.Booking) (err error) {
			cmd.Entries, err = plan(v, b)
			return err
		})
	}
}

// withMoney calls fn with a booking's payments and journal, as this replica has them. A booking over several events has a record in
// each event, but callers never see the later records as bookings. withMoney treats any record that is hidden from callers as an
// unknown booking.
func withMoney(ctx context.Context, ref *catalog.Event, booking uint32, fn func(txn.View, *account.Booking) error) error {
	return txn.Local(ctx, ref, func(v txn.View) error {
		if !v.Seats().BookingIsShown(v.No, booking) {
			return ErrUnknownBooking
		}
		b, err := billing.LoadMoney(v, booking)
		if err != nil {
			return err
		}
		return fn(v, b)
	})
}

// RecordDispute records a dispute or changes it, and returns the booking. A closed dispute does not reopen, but its outcome
// can be corrected. Errors: ErrUnknownBooking, *InvalidError.
func (eng *Engine) RecordDispute(ctx context.Context, r ledger.DisputeRequest) (Booking, error) {
	e := instanceOf(eng)
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID), checkout.CheckDispute(&r))
	if err != nil {
		return Booking{}, err
	}

	// Command describes the dispute in report, which ReadBack needs for the steps that follow the commit.
	var report dispute.Report
	return commit(ctx, txn.Op[Booking]{
		Event: ref, Key: idempotencyKey(ctx, "dispute", r.IdempotencyKey), Idempotent: true, Optimistic: true,
		Fields: []string{r.BookingID, r.DisputeID, string(r.Status), r.PaymentID, fmt.Sprint(r.Amount), r.Reason},
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			var err error
			report, err = txn.Get(ctx, ref, func(v txn.View) (dispute.Report, error) { return checkout.DisputeReport(v, n, &r) })
			if err != nil {
				return nil, err
			}
			cmd, err := e.payments.DisputeCommand(ctx, ref, &report)
			if err != nil {
				return nil, err
			}
			cmd.Key = key
			return cmd, nil
		},
		ReadBack: func(ref *catalog.Event, res *shard.Result) (Booking, error) {
			e.payments.AfterDispute(ctx, ref, &report, res)
			return readBooking(ctx, ref, n, txn.Fresh, currentState)
		},
	})
}

// Disputes lists disputes. Errors: *InvalidError, read errors.
func (eng *Engine) Disputes(ctx context.Context, q ledger.DisputeQuery) (ledger.DisputePage, error) {
	e := instanceOf(eng)
	if err := e.checkReady(ctx, input.PageLimit(&q.Limit)); err != nil {
		return ledger.DisputePage{}, err
	}
	return e.payments.ListDisputes(ctx, &q)
}
