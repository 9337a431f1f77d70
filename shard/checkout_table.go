package shard

import (
	"iter"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

// holdRef identifies a hold of the group.
type holdRef struct{ event, hold uint32 }

// adjacentTries has the numbers of the previous and the next stored checkout of the same hold; 0: none.
type adjacentTries struct{ older, newer uint32 }

// checkouts has a group's checkouts. Once one is forgotten, its booking has everything that is still needed.
type checkouts struct {
	checkoutTable
	busy  int                      // how many checkouts are busy; derived
	keys  map[[16]byte]uint32      // checkouts that are paying or have lapsed, by the hash of their key; derived
	index map[holdRef]uint32       // the newest stored checkout of each hold; derived
	tries map[uint32]adjacentTries // only checkouts of holds with several; derived
	step  step                     // scratch memory of applyReport
}

type checkoutTable = table.Table[checkout, *checkout]

func newCheckouts() checkouts { return checkouts{checkoutTable: checkoutTable{Due: never}} }

// newCheckout stores a new checkout and returns its number.
func (s *State) newCheckout(r checkout) uint32 {
	n := s.checkouts.Add(s.gen)
	r.try = s.nextTry(&r, n)
	s.putCheckout(n, r)
	s.checkouts.indexHold(n, &r)
	return n
}

// nextTry returns the Try of checkout n: 0 for a hold's first, else the previous + 1, or n if that may be
// forgotten. The Try is part of the provider's key for a charge, and no two charges of a hold may have the
// same key.
func (s *State) nextTry(r *checkout, n uint32) uint32 {
	if h, ok := s.at(r.event).Hold(r.hold); !ok || h.HeldAt()+inventory.Retention <= r.began {
		return n // the newest may be forgotten while an older one is still stored
	}
	if before := s.checkouts.Get(s.checkouts.index[holdRef{r.event, r.hold}]); before != nil {
		return before.try + 1
	}
	return 0
}

// putCheckout replaces checkout n and updates the indexes.
func (s *State) putCheckout(n uint32, r checkout) {
	was := s.checkouts.Get(n)
	if was.pending != nil {
		delete(s.checkouts.keys, was.pending.key.Hash)
	}
	if was.state.busy() {
		s.checkouts.busy--
	}
	s.checkouts.indexState(n, s.checkouts.Put(n, r, s.gen))
	s.changes.add(n)
	if s.extra.followed[n] {
		s.extra.changed = append(s.extra.changed, n)
	}
}

// reindex adds a checkout that was read from a snapshot to the indexes.
func (t *checkouts) reindex(n uint32, r *checkout) {
	t.indexState(n, r)
	t.indexHold(n, r)
}

func (t *checkouts) indexState(n uint32, r *checkout) {
	if t.index == nil {
		t.index, t.tries, t.keys = make(map[holdRef]uint32), make(map[uint32]adjacentTries), make(map[[16]byte]uint32)
	}
	if r.pending != nil && !r.pending.key.IsZero() {
		t.keys[r.pending.key.Hash] = n
	}
	if r.state.busy() {
		t.busy++
	}
}

// indexHold makes a checkout the newest of its hold.
func (t *checkouts) indexHold(n uint32, r *checkout) {
	k := holdRef{r.event, r.hold}
	t.link(t.index[k], n)
	t.index[k] = n
}

// link links two checkouts of a hold to each other; 0 means that there is none on that side.
func (t *checkouts) link(older, newer uint32) {
	if older != 0 {
		t.setAdjacent(older, adjacentTries{t.tries[older].older, newer})
	}
	if newer != 0 {
		t.setAdjacent(newer, adjacentTries{older, t.tries[newer].newer})
	}
}

func (t *checkouts) setAdjacent(n uint32, b adjacentTries) {
	if b == (adjacentTries{}) {
		delete(t.tries, n)
		return
	}
	t.tries[n] = b
}

// KeptUntil returns when the record may be forgotten, in unix ms. A captured checkout may go at once, because its
// booking has everything needed. But if its money came late, only the record leads from the hold that the
// buyer knows to the booking.
func (r *checkout) KeptUntil() int64 {
	switch {
	case r.state.busy():
		return never
	case r.state == CheckoutCaptured && !r.late:
		return r.endedAt
	}
	return r.endedAt + inventory.Retention
}

// unindex removes a forgotten checkout from the indexes. It needs no scan, because a cancelled event's
// checkouts are all forgotten within a few commands.
func (t *checkouts) unindex(n uint32, r *checkout) {
	b, k := t.tries[n], holdRef{r.event, r.hold}
	delete(t.tries, n)
	t.link(b.older, b.newer)
	switch {
	case b.newer != 0:
	case b.older != 0:
		t.index[k] = b.older
	default:
		delete(t.index, k)
	}
}

// Checkout returns checkout n; false if there is none or it was forgotten.
func (s *State) Checkout(n uint32) (CheckoutInfo, bool) {
	r := s.checkouts.Get(n)
	if r == nil {
		return CheckoutInfo{}, false
	}
	return r.info(n), true
}

// CheckoutOf returns the newest checkout of a hold that is still stored.
func (s *State) CheckoutOf(event, hold uint32) (CheckoutInfo, bool) {
	return s.Checkout(s.checkouts.index[holdRef{event, hold}])
}

// CheckoutTry returns the checkout of a hold with this Try.
func (s *State) CheckoutTry(event, hold, try uint32) (CheckoutInfo, bool) {
	for n := s.checkouts.index[holdRef{event, hold}]; n != 0; n = s.checkouts.tries[n].older {
		if r := s.checkouts.Get(n); r.try == try {
			return r.info(n), true
		}
	}
	return CheckoutInfo{}, false
}

// CountOpenCheckouts returns how many checkouts are busy, without a scan. It is a read.
func (s *State) CountOpenCheckouts() int { return s.checkouts.busy }

// OpenCheckouts returns the busy checkouts with numbers above after, in order. It is a read.
func (s *State) OpenCheckouts(after uint32) iter.Seq[CheckoutInfo] {
	return func(yield func(CheckoutInfo) bool) {
		t := &s.checkouts
		for n := after; n < t.Last; n++ {
			p := t.Pages.At(n / table.RecordsInPage)
			if p == nil || p.Due != never {
				n |= table.RecordsInPage - 1 // no checkout on this page is busy
			} else if r := &p.Recs[n%table.RecordsInPage]; r.state.busy() && !yield(r.info(n+1)) {
				return
			}
		}
	}
}

// Checkouts returns how many checkouts were ever created. They are numbered 1…Checkouts().
func (s *State) Checkouts() uint32 { return s.checkouts.Last }
