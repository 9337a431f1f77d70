package checkout

import (
	"cmp"
	"context"
	"log/slog"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// Withheld tells staff why a refund waits.
const Withheld = "the payment is disputed, so the bank has returned the money: do not refund the buyer another way"

var disputeStatuses = map[payment.DisputeStatus]dispute.Status{payment.DisputeOpen: dispute.Open, payment.DisputeWon: dispute.Won, payment.DisputeLost: dispute.Lost}

var disputeStatusNames = [...]payment.DisputeStatus{dispute.Open: payment.DisputeOpen, dispute.Won: payment.DisputeWon, dispute.Lost: payment.DisputeLost}

// DisputeCommand returns the command that records a report, whose Booking is 0 if the payment has none. The command cancels the
// booking if one of its remaining events has CancelOnDispute, unless one has begun: the buyer may have attended, and would get a
// refund if the organizer wins.
func (s *Service) DisputeCommand(ctx context.Context, ref *catalog.Event, report *dispute.Report) (*shard.RecordDispute, error) {
	cmd := &shard.RecordDispute{Report: *report}
	if report.Booking == 0 || report.Status == dispute.Won {
		return cmd, nil
	}

	layout, err := txn.Get(ctx, ref, func(v txn.View) (l records.Layout, _ error) {
		if report.Booking > v.Inventory().Bookings() {
			return l, inventory.ErrUnknownBooking
		}
		return records.OfBooking(v, cmp.Or(v.Seats().PaidFor(v.No, report.Booking), report.Booking)), nil
	})
	if err != nil {
		return nil, err
	}
	layout.DropEnded()
	parts, err := records.Parts(ctx, &layout, nil)

	// CancelOnDispute "open" also covers a lost dispute.
	hasBegun := func(p records.Part) bool { return !s.Wall().Before(p.Event.Settings.StartsAt) }
	cancels := func(p records.Part) bool {
		when := p.Event.Settings.CancelOnDispute
		return when == payment.DisputeOpen || when == disputeStatusNames[report.Status]
	}
	cmd.Cancel = slices.ContainsFunc(parts, cancels) && !slices.ContainsFunc(parts, hasBegun)
	return cmd, err
}

// AfterDispute logs and counts a new status, and tells the other groups of a bundle that the dispute has cancelled.
func (s *Service) AfterDispute(ctx context.Context, ref *catalog.Event, report *dispute.Report, res *shard.Result) {
	booking := ""
	if res.Number != 0 { // the number of the booking that callers see, or 0
		booking = ref.BookingID(res.Number)
		s.Bundles.TellOfBooking(ctx, ref.Group, ref.No, res.Number)
	}
	if res.Changed() == 0 || res.Replayed {
		return
	}
	s.metrics.disputes.WithLabelValues(string(disputeStatusNames[report.Status])).Inc()
	level := slog.LevelWarn
	if report.Status == dispute.Won {
		level = slog.LevelInfo
	}

	// The reason is not logged, because it may be personal data that no erasure could remove from the server's log.
	s.Logger.Log(ctx, level, "usher: checkout: a dispute is "+string(disputeStatusNames[report.Status]), "event", ref.ID, "booking", booking, "method", report.Method,
		"payment", report.PaymentID, "dispute", report.ID, "amount", payment.Money{Amount: report.Amount, Currency: string(report.Currency[:])}.String())
}

// CheckDispute validates the fields of a request that do not depend on the booking.
func CheckDispute(q *ledger.DisputeRequest) error {
	if q.Status == "" {
		return input.Invalid("status", "is required")
	}
	if q.Amount != nil {
		if amount := q.Amount.Amount; amount <= 0 || amount > dispute.MaxAmount {
			return input.Invalid("amount", "must be 1 to %d minor units", int64(dispute.MaxAmount))
		}
	}
	return cmp.Or(input.CheckText("dispute_id", q.DisputeID), checkStatus(q.Status), input.CheckPrintable("reason", q.Reason, dispute.MaxText))
}

func checkStatus(s payment.DisputeStatus) error {
	if _, ok := disputeStatuses[s]; !ok && s != "" {
		return input.Invalid("status", "%q is not open, won or lost", s)
	}
	return nil
}

// DisputeReport returns what a request says about a booking's dispute. Fields that it omits keep their values.
func DisputeReport(v txn.View, booking uint32, request *ledger.DisputeRequest) (report dispute.Report, err error) {
	st := v.Seats()
	if !st.BookingIsShown(v.No, booking) {
		return report, inventory.ErrUnknownBooking
	}
	money, err := billing.LoadMoney(v, booking)
	if err != nil {
		return report, err
	}

	// Start from the recorded dispute with this id, or else from the first payment that matches the request.
	for _, made := range money.Payments {
		p := dispute.Payment{Event: v.No, Booking: made.Number}
		paid := made.Entry
		if request.PaymentID != "" && request.PaymentID != paid.PaymentID {
			continue
		}
		if at, recorded := st.Disputes().Find(p, request.DisputeID); at != 0 {
			report = recorded.Report
		} else if report.ID == "" {
			report = dispute.Report{Payment: p, ID: request.DisputeID, Amount: paid.Amount, Currency: made.Currency, Method: paid.Method, PaymentID: paid.PaymentID}
		}
	}

	switch {
	case report.ID == "":
		return report, input.Invalid("payment_id", "%q is not a payment of this booking", request.PaymentID)
	case report.Amount == 0:
		return report, input.Invalid("booking_id", "nothing was paid for this booking")
	case request.Amount != nil && request.Amount.Currency != string(report.Currency[:]):
		return report, input.Invalid("amount", "must be in %s, like the payment", report.Currency[:])
	case request.Amount != nil:
		report.Amount = request.Amount.Amount
	}
	report.Status = disputeStatuses[request.Status]
	if report.Reason != dispute.ErasedReason {
		report.Reason = cmp.Or(request.Reason, report.Reason)
	}
	return report, nil
}

// DescribeDispute converts a stored dispute. booking is the one that callers see, or 0.
func DescribeDispute(ref *catalog.Event, booking uint32, r *dispute.Record) ledger.Dispute {
	d := ledger.Dispute{
		DisputeID: r.ID, EventID: ref.ID, PaymentMethod: r.Method, PaymentID: r.PaymentID, Status: disputeStatusNames[r.Status], Reason: r.Reason,
		Amount:    payment.Money{Amount: r.Amount, Currency: string(r.Currency[:])},
		RespondBy: localtime.Optional(r.RespondBy), OpenedAt: localtime.FromLog(r.OpenedAt), ClosedAt: localtime.Optional(r.ClosedAt),
	}
	if booking != 0 {
		d.BookingID = ref.BookingID(booking)
	}
	if r.Covered > 0 {
		d.Covered = &payment.Money{Amount: r.Covered, Currency: d.Amount.Currency}
	}
	return d
}
