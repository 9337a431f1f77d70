package checkout

import (
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/raftfsm/reuse"
	"github.com/usherhq/usher/shard"
)

// Waiter is a call, on any node, that waits for the result of a checkout.
type Waiter struct {
	w      *worker
	number uint32
	ch     chan Update // has room for one: the newest
	timer  *time.Timer // see After
}

var waiters = reuse.Pool{Pool: sync.Pool{New: func() any {
	a := &Waiter{ch: make(chan Update, 1), timer: time.NewTimer(time.Hour)}
	a.timer.Stop()
	return a
}}}

// Update is the present state of a checkout.
type Update struct {
	Info  shard.CheckoutInfo
	Gone  bool            // the checkout is done, and its record was deleted
	Buyer json.RawMessage // while the checkout is paying: what the provider wants from the buyer
}

// Wait starts waiting for a checkout. If the checkout already has a result, or wants something from
// the buyer, an update comes at once. End the wait with Leave.
func (s *Service) Wait(group int, number uint32) *Waiter { return s.workers[group].wait(number) }

// Updates returns a channel with the newest update that a call can return.
func (a *Waiter) Updates() <-chan Update { return a.ch }

// After is time.After without a new timer for each wait. It cancels the one before.
func (a *Waiter) After(d time.Duration) <-chan time.Time {
	a.timer.Reset(d)
	return a.timer.C
}

// put replaces an update that was not read yet. An update that no call can return only removes it. The caller holds the
// worker's mu, or has removed the waiter.
func (a *Waiter) put(u Update) {
	select {
	case <-a.ch:
	default:
	}
	if u.answers() {
		a.ch <- u
	}
}

// answers reports whether a waiting call can return with this update.
func (u *Update) answers() bool {
	switch u.Info.State {
	case 0, shard.CheckoutPaying, shard.CheckoutLapsed:
		return u.Gone || len(u.Buyer) > 0
	}
	return true
}

func (w *worker) wait(number uint32) *Waiter {
	a := waiters.Get().(*Waiter)
	a.w, a.number = w, number
	w.mu.Lock()
	w.waiting[number] = append(w.waiting[number], a)
	w.toInform = append(w.toInform, number)
	w.mu.Unlock()
	w.sleep.Wake()
	return a
}

// Leave ends the wait. The waiter must not be used afterwards.
func (a *Waiter) Leave() {
	a.w.remove(a)
	a.timer.Stop()
	a.put(Update{})
	a.w = nil
	waiters.Put(a)
}

func (w *worker) remove(a *Waiter) {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := w.waiting[a.number]
	if i := slices.Index(all, a); i >= 0 {
		all = slices.Delete(all, i, i+1)
	}
	if len(all) == 0 {
		delete(w.waiting, a.number)
	} else {
		w.waiting[a.number] = all
	}
}

func (w *worker) takeToInform() (numbers []uint32) {
	w.mu.Lock()
	defer w.mu.Unlock()
	numbers, w.toInform = w.toInform, nil
	return numbers
}

// checkoutsWithWaiters appends the numbers of all checkouts that have waiters.
func (w *worker) checkoutsWithWaiters(buf []uint32) []uint32 {
	w.mu.Lock()
	defer w.mu.Unlock()
	for n := range w.waiting {
		buf = append(buf, n)
	}
	return buf
}

func (w *worker) hasWaiters(n uint32) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.waiting[n]) > 0
}

// sendUpdates sends waiters the state of their checkouts.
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

// sendGone tells waiters that their checkouts' records were deleted.
func (w *worker) sendGone(gone []uint32) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, n := range gone {
		for _, a := range w.waiting[n] {
			a.put(Update{Gone: true})
		}
	}
}

func (w *worker) updateOf(info *shard.CheckoutInfo) Update {
	u := Update{Info: *info}
	if d := w.drivers[info.Number]; d != nil && info.State == shard.CheckoutPaying {
		u.Buyer = d.buyer
	}
	return u
}
