package webhooks

import (
	"context"
	"testing"
	"testing/synctest"

	"golang.org/x/sync/semaphore"
)

// TestStoppedDeliveryDoesNotWaitForItsSuccessor: if a webhook changes twice in a row, the later delivery may start first.
func TestStoppedDeliveryDoesNotWaitForItsSuccessor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lock := semaphore.NewWeighted(1)
		lock.TryAcquire(1)
		ctx, stop := context.WithCancel(t.Context())
		stop()
		d := delivery{to: &receiver{delivering: []*semaphore.Weighted{lock}}}
		d.run(ctx) // synctest reports a deadlock if it waits
		if lock.TryAcquire(1) {
			t.Error("it has released its successor's lock")
		}
	})
}
