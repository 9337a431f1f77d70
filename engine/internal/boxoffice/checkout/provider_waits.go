package checkout

import (
	"errors"
	"time"

	"github.com/usherhq/usher/engine/internal/core/pace"
	"github.com/usherhq/usher/engine/payment"
)

// The automatic pace of waiting rooms needs to know how long buyers wait for their provider. A wait begins with the payment, and
// again when the provider reports that the buyer has acted. It ends with the provider's next clear response. So it includes
// queues, rate limits and retries, but not the buyer's time at the bank.

type providerWait struct {
	event   uint32
	slowAt  time.Duration // when it counts as slow, on the clock of Service.Jobs
	counted bool
}

// beginWait notes that a buyer waits. The caller holds mu.
func (w *worker) beginWait(d *driver) {
	if _, waits := w.waits[d.number]; !waits {
		w.waits[d.number] = providerWait{event: d.event, slowAt: w.s.Jobs.Now() + pace.SlowPayment}
	}
}

// noteResponse ends a checkout's wait, unless the call's error means that it must be retried.
func (w *worker) noteResponse(checkout uint32, err error) {
	if err != nil && !errors.Is(err, payment.ErrRejected) && !errors.Is(err, payment.ErrBadOptions) {
		return
	}
	now := w.s.Jobs.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	if wait, ok := w.waits[checkout]; ok && !wait.counted {
		w.countWait(wait, now)
	}
	delete(w.waits, checkout)
}

// countWait counts a wait. The caller holds mu.
func (w *worker) countWait(wait providerWait, now time.Duration) {
	counts := w.waitCounts[wait.event]
	counts.Requests++
	if now >= wait.slowAt {
		counts.Slow++
	}
	w.waitCounts[wait.event] = counts
}

// TakeWaits returns, by event, the waits for providers in a group since the last call. A wait counts as soon as it is slow, and again
// in each pace.Window while it lasts, so that a provider that never responds does not appear idle.
func (s *Service) TakeWaits(group int) map[uint32]pace.Counts {
	w := s.workers[group]
	now := s.Jobs.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	for checkout, wait := range w.waits {
		switch {
		case w.drivers[checkout] == nil:
			delete(w.waits, checkout)
		case now >= wait.slowAt:
			w.countWait(wait, now)
			w.waits[checkout] = providerWait{event: wait.event, slowAt: now + pace.Window, counted: true}
		}
	}
	counts := w.waitCounts
	w.waitCounts = make(map[uint32]pace.Counts)
	return counts
}
