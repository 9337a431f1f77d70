package checkout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/turns"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

const (
	// disputesEvery is how often the leader of group 1 polls the providers for the whole cluster.
	disputesEvery  = time.Hour
	bookingsAtOnce = 4096
)

// WatchDisputes starts the job that finds the disputes whose webhooks were lost.
func (s *Service) WatchDisputes(r *jobs.Runner) {
	r.Go(func() {
		for ctx := r.Context(); r.Sleep(ctx, disputesEvery); {
			if s.Replicas.Leader(1) == nil || s.Catalog.Ready() != nil {
				continue
			}
			for _, method := range input.SortedKeys(s.Providers) {
				if err := s.pollDisputes(ctx, method); err != nil && ctx.Err() == nil {
					s.Logger.Warn("usher: checkout: a payment provider's disputes could not be recorded", "method", method, "err", err)
				}
			}
		}
	})
}

// pollDisputes asks for a provider's recent disputes, and then for each that is still open, because an appeal can outlast that list.
func (s *Service) pollDisputes(ctx context.Context, method string) error {
	const allPayments, unknownCharge = "", ""
	_, err := s.syncDisputes(ctx, method, allPayments, unknownCharge)
	for _, paymentID := range input.SortedKeys(s.paymentsInDispute(method)) {
		_, failed := s.syncDisputes(ctx, method, paymentID, unknownCharge)
		err = cmp.Or(err, failed)
	}
	return err
}

// paymentsInDispute returns the provider's ids of the payments with an open dispute. It leaves out a group that has halted.
func (s *Service) paymentsInDispute(method string) map[string]bool {
	open := make(map[string]bool)
	for group := 1; group < s.Replicas.Groups(); group++ {
		_ = s.Replicas.Reader(group).View(func(st *shard.State) {
			for _, d := range st.Disputes().All() {
				if d.Status == dispute.Open && d.Method == method && d.PaymentID != "" {
					open[d.PaymentID] = true
				}
			}
		})
	}
	return open
}

// syncDisputes records what is new about the disputes of a payment, or of all payments if paymentID is empty. charge may be
// empty. known reports whether any dispute is about a payment of this shop.
func (s *Service) syncDisputes(ctx context.Context, method, paymentID, charge string) (known bool, err error) {
	all, err := s.askForDisputes(ctx, method, paymentID)
	if err != nil || len(all) == 0 {
		return false, err
	}
	for i := range all {
		all[i].Charge = cmp.Or(all[i].Charge, charge)
		ours, failed := s.syncDispute(ctx, method, &all[i])
		known = known || ours
		err = errors.Join(err, failed)
	}
	return known, err
}

func (s *Service) askForDisputes(ctx context.Context, method, paymentID string) ([]payment.Dispute, error) {
	lister, ok := s.Providers[method].(payment.DisputeLister)
	if !ok {
		return nil, nil
	}
	turn, err := s.awaitTurn(ctx, method, "disputes", turns.Background)
	if err != nil {
		return nil, err
	}
	defer turn.End()
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	all, err := lister.Disputes(ctx, paymentID)
	if err != nil && !errors.Is(err, errors.ErrUnsupported) {
		return nil, fmt.Errorf("usher: payment provider %s: %w", method, err)
	}
	return all, nil
}

// syncDispute records a dispute. ours means that it is about a payment of this shop.
func (s *Service) syncDispute(ctx context.Context, method string, reported *payment.Dispute) (ours bool, err error) {
	ref, hold, try, err := s.holdOfCharge(ctx, reported.Charge)
	if errors.Is(err, inventory.ErrUnknownHold) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	report := reportOf(method, reported)
	var changed bool
	err = s.Replicas.Reader(ref.Group).View(func(st *shard.State) { changed = completeFromRecord(st, ref.No, &report) })
	if err != nil || !changed {
		return true, err
	}

	if report.Payment == (dispute.Payment{}) {
		report.Payment, err = s.findPayment(ctx, ref, method+":"+reported.PaymentID, hold, try)
		if err != nil {
			return true, err
		}
	}
	var res shard.Result
	cmd, err := s.DisputeCommand(ctx, ref, &report)
	if err == nil {
		res, err = s.Replicas.Commit(ctx, ref.Group, cmd)
	}
	if errors.Is(err, inventory.ErrUnknownBooking) || errors.Is(err, shard.ErrUnknownEvent) {
		return false, nil // the event was deleted, or the sale was lost in a restore
	} else if err != nil {
		return true, err
	}
	s.AfterDispute(ctx, ref, &report, &res)
	return true, s.Replicas.AwaitWrites(ctx, ref.Group)
}

// reportOf leaves Payment empty.
func reportOf(method string, reported *payment.Dispute) dispute.Report {
	report := dispute.Report{
		ID: reported.ID, Status: disputeStatuses[reported.Status], Amount: reported.Amount.Amount, Method: method, PaymentID: reported.PaymentID,
		Reason: strings.ToValidUTF8(reported.Reason[:min(len(reported.Reason), dispute.MaxText)], ""),
	}
	copy(report.Currency[:], reported.Amount.Currency)
	if !reported.RespondBy.IsZero() {
		report.RespondBy = reported.RespondBy.UnixMilli()
	}
	return report
}

// completeFromRecord copies Payment from an earlier record of the dispute. changed is true if there is none, or if the report
// changes it.
func completeFromRecord(st *shard.State, event uint32, report *dispute.Report) (changed bool) {
	changed = true
	for _, recorded := range st.Disputes().All() {
		isSamePayment := recorded.Event == event && recorded.Method == report.Method && recorded.PaymentID == report.PaymentID
		if !isSamePayment || recorded.ID != report.ID {
			continue
		}
		report.Payment = recorded.Payment
		if recorded.Reason == dispute.ErasedReason { // a reason that was erased as personal data stays erased
			report.Reason = recorded.Reason
		}
		changed = recorded.ChangedBy(report)
	}
	return changed
}

// findPayment scans an event's bookings, because disputes come months after the sale, when neither the hold nor the checkout is
// remembered. Without a booking, the result has the hold and the try.
func (s *Service) findPayment(ctx context.Context, ref *catalog.Event, methodAndID string, hold, try uint32) (found dispute.Payment, err error) {
	found.Event = ref.No
	err = s.Replicas.CatchUp(ctx, ref.Group, replicas.Linearizable)

	for booking, more := uint32(0), true; more && found.Booking == 0 && err == nil; {
		err = s.Replicas.Reader(ref.Group).View(func(st *shard.State) {
			event := st.Event(ref.No)
			for end := min(booking+bookingsAtOnce, event.Bookings()); booking < end && found.Booking == 0; {
				booking++
				if string(event.BookingPayment(booking)) == methodAndID {
					found.Booking = booking
				}
			}
			more = booking < event.Bookings()
		})
	}
	if found.Booking == 0 {
		found.Hold = hold
		found.Try = try
	}
	return found, err
}
