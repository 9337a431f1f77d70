package limits

import (
	"hash/maphash"
	"sync"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// This file limits how many holds a buyer may abandon. Each claim takes rate-limit tokens, which are given back if the claim is
// refused or its hold is booked.

// held remembers the rate-limit tokens that each hold has taken, to refund them when it is booked. It has two generations. When
// the newer one is full, the older one is dropped, and its holds get no refund.
type held struct {
	mu       sync.Mutex
	now, old map[uint64]spent // the newer and the older generation, by the hash of the hold's ID
}

const heldKept = 65_536 // holds in each generation

// Hold counts a claim before it is decided. The caller must then call decided with the ID of the new hold, or with "" if the claim
// was refused.
func (l *Limiter) Hold(c engine.Caller) (decided func(holdID string), err error) {
	if !l.Limits(c) || c.Identity.Role != access.Buyer {
		return func(string) {}, nil
	}
	tokens, err := l.take(c, HolderHolds, AddressHolds)
	if err != nil {
		return nil, err
	}
	return func(holdID string) {
		if holdID == "" {
			l.giveBack(tokens) // the claim was refused
			return
		}

		// Remember the tokens until the hold is booked. A retry of an earlier claim costs nothing.
		if isNew := l.held.put(maphash.String(l.seed, holdID), tokens); !isNew {
			l.giveBack(tokens)
		}
	}, nil
}

// Booked gives back the tokens that a hold has taken, because it was not abandoned.
func (l *Limiter) Booked(holdID string) {
	if l != nil {
		l.giveBack(l.held.remove(maphash.String(l.seed, holdID)))
	}
}

// Replaced transfers the tokens of a hold to the hold with the ID by, which a change of seats has made from it. A change abandons
// nothing.
func (l *Limiter) Replaced(holdID, by string) {
	if l == nil {
		return
	}
	if s := l.held.remove(maphash.String(l.seed, holdID)); s != (spent{}) {
		l.held.put(maphash.String(l.seed, by), s)
	}
}

// put remembers what a hold has cost. It returns false if that is known: then the claim was a retry of an earlier one.
func (h *held) put(hold uint64, s spent) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, known := h.now[hold]; known {
		return false
	}
	if _, known := h.old[hold]; known {
		return false
	}
	if h.now == nil || len(h.now) >= heldKept {
		h.old = h.now
		h.now = map[uint64]spent{}
	}
	h.now[hold] = s
	return true
}

// remove forgets a hold, and returns its tokens. The result is empty for an unknown hold.
func (h *held) remove(hold uint64) spent {
	h.mu.Lock()
	defer h.mu.Unlock()
	s, known := h.now[hold]
	if !known {
		s = h.old[hold]
	}
	delete(h.now, hold)
	delete(h.old, hold)
	return s
}
