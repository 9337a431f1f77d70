package checkout

import (
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/raftfsm/reuse"
	"github.com/usherhq/usher/shard"
)

// waiter is a call, on any node, that waits for the result of a checkout.
type waiter struct {
	w       *worker
	number  uint32
	updates chan Update // buffers only the newest update
	timer   *time.Timer
}

// waiters is a pool, so that a wait need not allocate a channel and a timer.
var waiters = reuse.Pool{Pool: sync.Pool{New: func() any {
	a := &waiter{updates: make(chan Update, 1), timer: time.NewTimer(time.Hour)}
	a.timer.Stop()
	return a
}}}

type Update struct {
	Info  shard.CheckoutInfo
	Gone  bool            // the checkout is done, and its record was deleted
	Buyer json.RawMessage // while the checkout is paying: what the provider wants from the buyer
}

// wait starts waiting for a checkout. If the checkout already has a result, or wants something from the buyer, an update comes
// at once. End the wait with leave.
func (w *worker) wait(number uint32) *waiter {
	a := waiters.Get().(*waiter)
	a.w = w
	a.number = number
	w.mu.Lock()
	w.waiting[number] = append(w.waiting[number], a)
	w.toInform = append(w.toInform, number)
	w.mu.Unlock()
	w.sleep.Wake()
	return a
}

// leave ends the wait. The waiter must not be used afterwards.
func (a *waiter) leave() {
	a.w.remove(a)
	a.timer.Stop()
	a.put(Update{}) // only discards an unread update
	a.w = nil
	waiters.Put(a)
}

// after reuses the waiter's timer, and so cancels the previous call.
func (a *waiter) after(d time.Duration) <-chan time.Time {
	a.timer.Reset(d)
	return a.timer.C
}

// put discards any unread update, and then delivers u if u ends a wait. The caller holds the worker's mu, or has removed the
// waiter.
func (a *waiter) put(u Update) {
	select {
	case <-a.updates:
	default:
	}
	if u.endsWait() {
		a.updates <- u
	}
}

func (u *Update) endsWait() bool {
	switch u.Info.State {
	case 0, shard.CheckoutPaying, shard.CheckoutLapsed: // the update has no checkout, or the payment is undecided
		return u.Gone || len(u.Buyer) > 0
	}
	return true
}

func (w *worker) remove(a *waiter) {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := slices.DeleteFunc(w.waiting[a.number], func(other *waiter) bool { return other == a })
	if len(all) == 0 {
		delete(w.waiting, a.number)
	} else {
		w.waiting[a.number] = all
	}
}

func (w *worker) takeToInform() (numbers []uint32) {
	w.mu.Lock()
	defer w.mu.Unlock()
	numbers = w.toInform
	w.toInform = nil
	return numbers
}

func (w *worker) hasWaiters(n uint32) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.waiting[n]) > 0
}

func (w *worker) sendUpdates(infos []shard.CheckoutInfo) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.waiting) == 0 {
		return
	}
	for i := range infos {
		for _, a := range w.waiting[infos[i].Number] {
			a.put(w.updateOf(&infos[i]))
		}
	}
}

func (w *worker) sendGone(gone []uint32) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, n := range gone {
		for _, a := range w.waiting[n] {
			a.put(Update{Gone: true})
		}
	}
}

// updateOf builds an update. The caller holds mu.
func (w *worker) updateOf(info *shard.CheckoutInfo) Update {
	u := Update{Info: *info}
	if d := w.drivers[info.Number]; d != nil && info.State == shard.CheckoutPaying {
		u.Buyer = d.buyer
	}
	return u
}

func (w *worker) checkoutsWithWaiters(buf []uint32) []uint32 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.AppendSeq(buf, maps.Keys(w.waiting))
}
