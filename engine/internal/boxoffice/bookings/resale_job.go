package bookings

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// A resold ticket is refunded once its new buyer has paid. If that buyer's booking spans several groups, only its home learns
// whether the payment was captured. SettleResales finds that out for the other groups.

const settleResalesEvery = time.Second

// SettleResales starts the job for one group. It ends with this node's term as the group's leader.
func SettleResales(term *jobs.Runner, c *catalog.Catalog, group int) {
	term.Poll(settleResalesEvery, func() time.Duration {
		var awaited []boxoffice.SettleResales
		_ = c.Replicas.Reader(group).ViewOffice(func(o *boxoffice.Office) { awaited = o.ResalesPaidElsewhere() }) // a halted replica has none
		next := jobs.Never
		for _, cmd := range awaited { // the next poll retries what fails
			if ended, err := paymentHasEnded(term.Context(), c, group, cmd); err != nil || !ended {
				continue
			}
			if _, err := c.Replicas.Commit(term.Context(), group, &cmd); err == nil {
				next = 0 // the state has changed, so another round may find more
			}
		}
		return next
	})
}

// paymentHasEnded reports whether a buyer's payment was captured, or the buyer's part is cancelled. Both are final, so a replica
// that lags only delays the result.
func paymentHasEnded(ctx context.Context, c *catalog.Catalog, group int, cmd boxoffice.SettleResales) (bool, error) {
	ref, err := c.ByNumber(ctx, group, cmd.Event)
	if err != nil {
		return false, err
	}
	cancelled, err := txn.Get(ctx, ref, func(v txn.View) (bool, error) {
		return v.Inventory().Booking(cmd.Buyer).State == inventory.BookingCancelled, nil
	})
	if err != nil || cancelled {
		return cancelled, err
	}

	// The payment is recorded with the booking's first part.
	whole, err := records.WholeBooking(ctx, records.Ref{Event: ref, Number: cmd.Buyer})
	if errors.Is(err, inventory.ErrUnknownBooking) {
		return true, nil // a recovery has lost the payment's record, and the seats stay sold
	} else if err != nil {
		return false, err
	}
	return txn.Get(ctx, whole.Event, func(v txn.View) (bool, error) {
		first := v.Inventory().Booking(whole.Number)
		return first.State == inventory.BookingBooked && first.Money != inventory.MoneyReserved, nil
	})
}
