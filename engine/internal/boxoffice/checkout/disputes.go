package checkout

import (
	"cmp"
	"context"
	"encoding/binary"
	"log/slog"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// This file validates, records and lists disputes, or chargebacks, in which a buyer's bank takes a payment back. dispute_sync.go
// fetches them from the payment providers. A booking over several events is a "bundle", with one "part" in each event.

// Withheld tells staff why a refund waits.
const Withheld = "the payment is disputed, so the bank has returned the money: do not refund the buyer another way"

var disputeStatuses = map[payment.DisputeStatus]dispute.Status{payment.DisputeOpen: dispute.Open, payment.DisputeWon: dispute.Won, payment.DisputeLost: dispute.Lost}

// disputeStatusNames maps the stored states of a dispute to their public names.
var disputeStatusNames = [...]payment.DisputeStatus{dispute.Open: payment.DisputeOpen, dispute.Won: payment.DisputeWon, dispute.Lost: payment.DisputeLost}

// DisputeCommand returns the command that records a report of a dispute. The command also cancels the booking if the settings of one
// of its events ask for that, unless one of the events has begun: a buyer who attended would get a refund if the dispute is won.
// Events that the booking has given up do not count.
func (s *Service) DisputeCommand(ctx context.Context, ref *catalog.Event, r *dispute.Report) (*shard.RecordDispute, error) {
	cmd := &shard.RecordDispute{Report: *r}
	if r.Booking == 0 || r.Status == dispute.Won {
		return cmd, nil
	}

	// Find the booking's remaining events.
	bundle, err := txn.Get(ctx, ref, func(v txn.View) (b shard.BundleInfo, _ error) {
		if r.Booking > v.Inventory().Bookings() {
			return b, inventory.ErrUnknownBooking
		}
		b = v.Bundle(cmp.Or(v.Seats().PaidFor(v.No, r.Booking), r.Booking))
		b.Parts = slices.DeleteFunc(slices.Clone(b.Parts), func(p shard.Part) bool { return p.End != 0 })
		return b, nil
	})
	if err != nil {
		return nil, err
	}
	parts, err := records.Parts(ctx, ref, &bundle)

	// Decide whether to cancel.
	hasBegun := func(p records.Part) bool { return !s.Wall().Before(p.Event.Settings.StartsAt) }
	cancels := func(p records.Part) bool {
		when := p.Event.Settings.CancelOnDispute
		return when == payment.DisputeOpen || when == disputeStatusNames[r.Status]
	}
	if len(parts) == 0 {
		parts = append(parts, records.Part{Event: ref})
	}
	cmd.Cancel = slices.ContainsFunc(parts, cancels) && !slices.ContainsFunc(parts, hasBegun)
	return cmd, err
}

// AfterDispute logs and counts a dispute's new status. If the dispute has cancelled a multi-event booking, it tells the groups of
// the other events.
func (s *Service) AfterDispute(ctx context.Context, ref *catalog.Event, r *dispute.Report, res *shard.Result) {
	booking := ""
	if res.Number != 0 {
		booking = ref.BookingID(res.Number)
		s.Bundles.TellOfBooking(ctx, ref.Group, ref.No, res.Number)
	}
	if res.Changed() == 0 || res.Replayed {
		return
	}
	s.metrics.disputes.WithLabelValues(string(disputeStatusNames[r.Status])).Inc()
	level := slog.LevelWarn
	if r.Status == dispute.Won {
		level = slog.LevelInfo
	}
	s.Logger.Log(ctx, level, "usher: checkout: a dispute is "+string(disputeStatusNames[r.Status]), "event", ref.ID, "booking", booking, "method", r.Method,
		"payment", r.PaymentID, "dispute", r.ID, "amount", payment.Money{Amount: r.Amount, Currency: string(r.Currency[:])}.String()) // no erasure could remove a reason from here
}

// CheckDispute validates the fields of a request that do not depend on the booking.
func CheckDispute(q *ledger.DisputeRequest) error {
	if q.Status == "" {
		return input.Invalid("status", "is required")
	}
	if q.Amount != nil && (q.Amount.Amount <= 0 || q.Amount.Amount > dispute.MaxAmount) {
		return input.Invalid("amount", "must be 1 to %d minor units", int64(dispute.MaxAmount))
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
func DisputeReport(v txn.View, booking uint32, q *ledger.DisputeRequest) (r dispute.Report, err error) {
	st := v.Seats()
	if !st.BookingIsShown(v.No, booking) {
		return r, inventory.ErrUnknownBooking
	}
	money, err := billing.LoadMoney(v, booking)
	if err != nil {
		return r, err
	}

	// Start from the recorded dispute with this id, or else from the first payment that matches the request.
	for _, one := range money.Payments {
		p := dispute.Payment{Event: v.No, Booking: one.Number}
		paid := one.Entry
		if q.PaymentID != "" && q.PaymentID != paid.PaymentID {
			continue
		}
		if at, recorded := st.Disputes().Find(p, q.DisputeID); at != 0 {
			r = recorded.Report
		} else if r.ID == "" {
			r = dispute.Report{Payment: p, ID: q.DisputeID, Amount: paid.Amount, Currency: one.Currency, Method: paid.Method, PaymentID: paid.PaymentID}
		}
	}

	// Apply the fields of the request.
	switch {
	case r.ID == "":
		return r, input.Invalid("payment_id", "%q is not a payment of this booking", q.PaymentID)
	case r.Amount == 0:
		return r, input.Invalid("booking_id", "nothing was paid for this booking")
	case q.Amount != nil && q.Amount.Currency != string(r.Currency[:]):
		return r, input.Invalid("amount", "must be in %s, like the payment", r.Currency[:])
	case q.Amount != nil:
		r.Amount = q.Amount.Amount
	}
	r.Status = disputeStatuses[q.Status]
	if r.Reason != dispute.ErasedReason {
		r.Reason = cmp.Or(q.Reason, r.Reason)
	}
	return r, nil
}

// DescribeDispute converts a stored dispute to its public form. booking is the number of the booking that callers see, or 0 if there
// is none.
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

// ListDisputes returns a page of disputes, the oldest first. Disputes are rare, so it reads all of them.
func (s *Service) ListDisputes(ctx context.Context, q *ledger.DisputeQuery) (page ledger.DisputePage, err error) {
	const list = "disputes"
	after, ok := publicid.OpenPosition(q.After, list)
	if !ok && q.After != "" {
		return page, input.ErrCursor
	}
	if err := checkStatus(q.Status); err != nil {
		return page, err
	}

	// Collect the matching disputes after the cursor from all groups.
	type listed struct {
		dispute.Record
		shown    uint32 // the booking that callers see
		group    int
		position string // sorts by age, and says nothing about other organizers' disputes
	}
	var onlyEvent *catalog.Event
	if q.EventID != "" {
		onlyEvent, _ = s.Catalog.Event(ctx, q.EventID) // an unknown event has no disputes, and a halted group makes the page incomplete
	}
	var found []listed
	page.Incomplete, err = s.Replicas.EachRunningGroup(ctx, func(group int) error {
		return s.Replicas.Reader(group).View(func(st *shard.State) {
			for _, r := range st.Disputes().All() {
				id := st.Facts(r.Event).ID
				hasOtherStatus := q.Status != "" && r.Status != disputeStatuses[q.Status]
				if !q.Scope.Reaches(id) || hasOtherStatus {
					continue
				}
				if q.EventID != "" && id != q.EventID && !hasPartIn(st, group, r, onlyEvent) {
					continue
				}
				if at := positionOf(r, id); at > string(after) {
					found = append(found, listed{*r, cmp.Or(st.PaidFor(r.Event, r.Booking), r.Booking), group, at})
				}
			}
		})
	})
	if err != nil {
		return page, err
	}

	// Sort them, and cut off the page.
	slices.SortFunc(found, func(a, b listed) int { return strings.Compare(a.position, b.position) })
	if len(found) > q.Limit {
		found = found[:q.Limit]
		page.Next = publicid.SealPosition([]byte(found[q.Limit-1].position), list)
	}
	page.Items = make([]ledger.Dispute, len(found))
	for i, f := range found {
		ref, err := s.Catalog.ByNumber(ctx, f.group, f.Event)
		if err != nil {
			return ledger.DisputePage{}, err
		}
		page.Items[i] = DescribeDispute(ref, f.shown, &f.Record)
	}
	return page, nil
}

// hasPartIn reports whether a dispute of a group is about a multi-event booking with tickets for an event, which may be nil. A
// part whose Group is 0 is in the dispute's own group.
func hasPartIn(st *shard.State, group int, r *dispute.Record, event *catalog.Event) bool {
	if event == nil || r.Booking == 0 {
		return false
	}
	b := st.BundleOf(r.Event, cmp.Or(st.PaidFor(r.Event, r.Booking), r.Booking))
	return slices.ContainsFunc(b.Parts, func(p shard.Part) bool { return cmp.Or(int(p.Group), group) == event.Group && p.Event == event.No })
}

// positionOf returns a dispute's sort key: the time it was opened, a hash of its id, and as a tie-breaker a hash of its payment.
func positionOf(r *dispute.Record, eventID string) string {
	id, paid := input.Fingerprint("dispute", eventID, r.ID), input.Fingerprint(r.PaymentID, strconv.Itoa(int(r.Booking)))
	return string(slices.Concat(binary.BigEndian.AppendUint64(nil, uint64(r.OpenedAt)), id[:8], paid[:8]))
}
