package engine

import (
	"context"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/engine/internal/payments"
	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// Dispute is a chargeback. While it is open, its payment's refunds wait. If it is won they are sent, and if it is lost its
// amount replaces them.
type Dispute struct {
	DisputeID     string                `json:"dispute_id"` // the provider's id; unique for the payment
	EventID       string                `json:"event_id"`
	BookingID     string                `json:"booking_id,omitempty"` // empty if the payment has bought nothing
	PaymentMethod string                `json:"payment_method,omitempty"`
	PaymentID     string                `json:"payment_id,omitempty"`
	Status        payment.DisputeStatus `json:"status"`
	Amount        Money                 `json:"amount"`
	Covered       *Money                `json:"covered,omitempty"` // the part of Amount that has replaced refunds; nil if none
	Reason        string                `json:"reason,omitempty"`
	RespondBy     *time.Time            `json:"respond_by,omitempty"` // the provider's deadline for evidence
	OpenedAt      time.Time             `json:"opened_at"`            // when Usher learned of it
	ClosedAt      *time.Time            `json:"closed_at,omitempty"`  // nil while it is open
}

func disputeOf(ref *catalog.Event, booking uint32, r *dispute.Record) Dispute {
	d := Dispute{
		DisputeID: r.ID, EventID: ref.ID, PaymentMethod: r.Method, PaymentID: r.PaymentID, Status: payments.StatusNames[r.Status], Reason: r.Reason,
		Amount:    Money{Amount: r.Amount, Currency: string(r.Currency[:])},
		RespondBy: optionalTime(r.RespondBy), OpenedAt: unixMilli(r.OpenedAt), ClosedAt: optionalTime(r.ClosedAt),
	}
	if booking != 0 {
		d.BookingID = ref.BookingID(booking)
	}
	if r.Covered > 0 {
		d.Covered = &Money{Amount: r.Covered, Currency: d.Amount.Currency}
	}
	return d
}

// addDisputes adds the disputes of booking n, and shows them in its payment status.
func (b *Booking) addDisputes(ref *catalog.Event, n uint32, all []dispute.Record) {
	for _, r := range all {
		b.Disputes = append(b.Disputes, disputeOf(ref, n, &r))
		switch {
		case r.Status == dispute.Open:
			b.PaymentStatus = PaymentDisputed
		case r.Status == dispute.Lost && b.PaymentStatus != PaymentDisputed && b.PaymentStatus != PaymentRefunding:
			b.PaymentStatus = PaymentChargedBack
		}
	}
}

// DisputeRequest records a chargeback that no provider reports, or its outcome.
type DisputeRequest struct {
	BookingID, DisputeID string // DisputeID is 1–128 printable ASCII characters; use the provider's id
	Status               payment.DisputeStatus
	PaymentID            string // for the payment of a move; empty: that of the sale, or of the dispute if it is known
	Amount               *Money // nil: as recorded before, or else the whole payment
	Reason               string // up to 255 bytes; empty: as recorded before
	IdempotencyKey       string
}

// RecordDispute records a dispute or changes it, and returns the booking. A closed dispute does not reopen, but its outcome
// can be corrected. Errors: ErrUnknownBooking, *InvalidError.
func (e *Engine) RecordDispute(ctx context.Context, r DisputeRequest) (Booking, error) {
	q := payments.DisputeRequest(r)
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID), q.Check())
	if err != nil {
		return Booking{}, err
	}
	var report dispute.Report
	return commit(ctx, txn.Op[Booking]{
		Event: ref, Key: idempotencyKey(ctx, "dispute", r.IdempotencyKey), Idempotent: true, Optimistic: true,
		Fields: []string{r.BookingID, r.DisputeID, string(r.Status), r.PaymentID, fmt.Sprint(r.Amount), r.Reason},
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			var err error
			report, err = txn.Get(ctx, ref, func(v txn.View) (dispute.Report, error) { return q.Report(v, n) })
			cmd := e.payments.DisputeCommand(ref, &report)
			cmd.Key = key
			return cmd, err
		},
		ReadBack: func(ref *catalog.Event, res *shard.Result) (Booking, error) {
			e.payments.AfterDispute(ctx, ref, &report, res)
			return readBooking(ctx, ref, n, txn.Fresh, false)
		},
	})
}

// DisputeQuery selects disputes.
type DisputeQuery struct {
	EventID string                // empty: any; a multi-event booking counts for its first event
	Status  payment.DisputeStatus // empty: any
	After   string                // Next of the previous page
	Limit   int                   // 1…1000; 0 means 100
	Scope   *access.Identity      // list only what this caller may see; see InScope
}

// DisputePage is one page of disputes, the oldest first.
type DisputePage struct {
	Items []Dispute `json:"items"`
	Next  string    `json:"next,omitempty"` // empty on the last page
}

// Disputes lists disputes. Errors: *InvalidError, read errors.
func (e *Engine) Disputes(ctx context.Context, q DisputeQuery) (DisputePage, error) {
	if err := e.checkReady(ctx, input.PageLimit(&q.Limit)); err != nil {
		return DisputePage{}, err
	}
	found, next, err := e.payments.ListDisputes(ctx, payments.DisputeQuery(q))
	if err != nil {
		return DisputePage{}, err
	}
	page := DisputePage{Items: make([]Dispute, len(found)), Next: next}
	for i, f := range found {
		page.Items[i] = disputeOf(f.Ref, f.Shown, &f.Record)
	}
	return page, nil
}
