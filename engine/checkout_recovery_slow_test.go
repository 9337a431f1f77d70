//go:build slow

package engine_test

import (
	"context"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// TestARefundIsAsOldAsItsRequest: the metric for the oldest checkout counts from the cancellation, not from
// the sale. So cancelling an old booking raises no alarm.
func TestARefundIsAsOldAsItsRequest(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	reg := prometheus.NewRegistry()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Clock: clock, Payments: sandbox(refusing())}
	e, id := open(t, cfg)
	b := book(t, e, hold(t, e, id, "A-1"))
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	clock.Advance(time.Hour)
	ctx, leave := context.WithCancel(t.Context())
	left := make(chan error)
	go func() {
		_, err := e.CancelBooking(ctx, engine.CancelRequest{BookingID: b.BookingID})
		left <- err
	}()
	awaitProblem(t, e)
	leave()
	<-left
	cfg.Registerer = reg
	reopen(t, e, cfg)
	// A new leader reads all checkouts at once. If its log did not have the cancellation yet, it sees the
	// checkout with its old age until the next scan.
	eventually(t, "a refund that was just asked for is as old as its request", func() bool {
		age := metric(t, reg, "usher_checkout_oldest_seconds", "")
		return age > 0 && age < 3600
	})
}
