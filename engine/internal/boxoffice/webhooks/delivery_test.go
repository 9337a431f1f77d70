package webhooks

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"golang.org/x/sync/semaphore"

	"github.com/usherhq/usher/raftfsm/jobs"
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

// TestMailQueueWaitsWhenAllLettersHavePassed: a letter that is sent alone during an outage is still among the turns, and run does not
// wait while there are any.
func TestMailQueueWaitsWhenAllLettersHavePassed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		runner := jobs.New(nil).NewRunner(t.Context())
		defer runner.Close()
		l := new(letter)
		q := &mailQueue{letters: []*letter{l}, d: &delivery{
			outbox: &Outbox{Jobs: runner}, to: &receiver{lastSeq: make([]atomic.Uint64, 1)}, storedAt: runner.Now(),
		}}
		q.enqueue(l)
		q.dropFirst()
		if busy := q.advance(t.Context()); busy || q.turns.Len() > 0 {
			t.Errorf("busy: %v, with %d turns", busy, q.turns.Len())
		}
	})
}
