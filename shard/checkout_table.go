package shard

import (
	"iter"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

type holdRef struct{ event, hold uint32 }

// checkouts stores a group's checkouts, numbered from 1. Once one is forgotten, its booking has everything that is still needed.
// The indexes and counts are not in snapshots, and are rebuilt on restore.
type checkouts struct {
	checkoutTable
	busy       int
	keys       map[[16]byte]uint32      // checkouts that are paying or have expired, by key hash
	index      map[holdRef]uint32       // the newest stored checkout of each hold
	tries      map[uint32]adjacentTries // only for holds with several checkouts
	failures   failureIndex
	transition transition // scratch memory of applyReport, which saves an allocation
}

// adjacentTries links the stored checkouts of one hold. 0 means none.
type adjacentTries struct{ older, newer uint32 }

type checkoutTable = table.Table[checkout, *checkout]

func newCheckouts() checkouts { return checkouts{Due: never} }

func (s *State) newCheckout(r checkout) uint32 {
	n := table.Add(&s.checkouts.checkoutTable, s.gen)
	r.try = s.nextTry(&r, n)
	s.putCheckout(n, r)
	s.checkouts.indexHold(n, &r)
	return n
}

// nextTry returns the attempt number of checkout n. It goes into the provider's idempotency key, so no two attempts for a hold
// may share it. If the previous checkout may have been forgotten, nextTry returns n, which is higher than any earlier attempt
// number.
func (s *State) nextTry(r *checkout, n uint32) uint32 {
	if h, ok := s.at(r.event).Hold(r.hold); !ok || h.HeldAt()+inventory.Retention <= r.began {
		return n // the hold's newest checkout may have been forgotten, even if an older checkout is still stored
	}
	if before := s.checkouts.Get(s.checkouts.index[holdRef{r.event, r.hold}]); before != nil {
		return before.try + 1
	}
	return 0
}

func (s *State) putCheckout(n uint32, r checkout) {
	was := s.checkouts.Get(n)
	refundHasEnded := r.state != was.state || r.returned != was.returned
	if r.refused && refundHasEnded {
		r.refused = false // the provider's refusal applied only to that refund
	}

	if was.usesKey() {
		delete(s.checkouts.keys, was.pending.key.Hash)
	}
	if was.state.busy() {
		s.checkouts.busy--
	}
	s.checkouts.failures.count(was, -1)
	stored := table.Put(&s.checkouts.checkoutTable, n, r, s.gen)
	s.checkouts.indexState(n, stored)

	// Log the change for the leader's jobs, which call the provider. The box office is told too if it follows the checkout.
	s.changes.add(n)
	if s.extra.followed[n] {
		s.extra.changed = append(s.extra.changed, n)
	}
}

func (t *checkouts) reindex(n uint32, r *checkout) {
	t.indexState(n, r)
	t.indexHold(n, r)
}

func (t *checkouts) indexState(n uint32, r *checkout) {
	if t.index == nil {
		t.index = make(map[holdRef]uint32)
		t.tries = make(map[uint32]adjacentTries)
		t.keys = make(map[[16]byte]uint32)
	}
	if r.usesKey() {
		t.keys[r.pending.key.Hash] = n
	}
	if r.state.busy() {
		t.busy++
	}
	t.failures.count(r, 1)
}

func (t *checkouts) indexHold(n uint32, r *checkout) {
	hold := holdRef{r.event, r.hold}
	t.link(t.index[hold], n)
	t.index[hold] = n
}

func (t *checkouts) link(older, newer uint32) {
	if older != 0 {
		t.setAdjacent(older, adjacentTries{t.tries[older].older, newer})
	}
	if newer != 0 {
		t.setAdjacent(newer, adjacentTries{older, t.tries[newer].newer})
	}
}

func (t *checkouts) setAdjacent(n uint32, links adjacentTries) {
	if links == (adjacentTries{}) {
		delete(t.tries, n)
		return
	}
	t.tries[n] = links
}

// unindex must not scan: when an event is cancelled, all its checkouts are forgotten within a few commands.
func (t *checkouts) unindex(n uint32, r *checkout) {
	links := t.tries[n]
	hold := holdRef{r.event, r.hold}
	delete(t.tries, n)
	t.failures.count(r, -1)
	t.link(links.older, links.newer)
	switch {
	case links.newer != 0:
	case links.older != 0:
		t.index[hold] = links.older
	default:
		delete(t.index, hold)
	}
}

// EventOfCheckout returns the event of checkout n, more cheaply than Checkout. It returns false if there is no such checkout.
func (s *State) EventOfCheckout(n uint32) (uint32, bool) {
	if r := s.checkouts.Get(n); r != nil {
		return r.event, true
	}
	return 0, false
}

// Checkout returns checkout n. It returns false if the checkout does not exist or was forgotten.
func (s *State) Checkout(n uint32) (CheckoutInfo, bool) {
	r := s.checkouts.Get(n)
	if r == nil {
		return CheckoutInfo{}, false
	}
	return s.describe(n, r), true
}

// CheckoutOf returns the newest checkout of a hold that is still stored.
func (s *State) CheckoutOf(event, hold uint32) (CheckoutInfo, bool) {
	return s.Checkout(s.checkouts.index[holdRef{event, hold}])
}

// CheckoutTry returns the checkout of a hold with this Try.
func (s *State) CheckoutTry(event, hold, try uint32) (CheckoutInfo, bool) {
	for n := s.checkouts.index[holdRef{event, hold}]; n != 0; n = s.checkouts.tries[n].older {
		if r := s.checkouts.Get(n); r.try == try {
			return s.describe(n, r), true
		}
	}
	return CheckoutInfo{}, false
}

// CountOpenCheckouts returns how many checkouts are busy, without a scan. Read-only.
func (s *State) CountOpenCheckouts() int { return s.checkouts.busy }

// OpenCheckouts returns the busy checkouts with numbers above after, in order. Read-only.
func (s *State) OpenCheckouts(after uint32) iter.Seq[CheckoutInfo] {
	return func(yield func(CheckoutInfo) bool) {
		stored := &s.checkouts

		// A page with a busy checkout is never due to be dropped, so a page that is gone or has a due time can be skipped.
		for index := after; index < stored.Last; index++ {
			page := stored.Pages.At(index / table.RecordsInPage)
			if page == nil || page.Due != never {
				index |= table.RecordsInPage - 1
				continue
			}
			r := stored.Get(index + 1)
			if r.state.busy() && !yield(s.describe(index+1, r)) {
				return
			}
		}
	}
}

// Checkouts returns how many checkouts were ever created. They are numbered 1…Checkouts().
func (s *State) Checkouts() uint32 { return s.checkouts.Last }

// DropOptions removes the provider's own fields from checkout n, if it still has them.
func (s *State) DropOptions(n uint32) {
	if was := s.checkouts.Get(n); was != nil && was.pending != nil && len(was.pending.options) > 0 {
		r := *was
		pending := *was.pending
		r.pending = &pending
		pending.options = nil
		s.putCheckout(n, r)
	}
}
