package limits

import (
	"hash/maphash"
	"sync"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// held remembers the tokens that each hold has taken, to give them back when it is booked, so that only abandoned holds count.
// When the newer generation is full, the older one is dropped without refunds.
type held struct {
	mu       sync.Mutex
	now, old map[uint64]spent // by the hash of the hold's ID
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
			l.giveBack(tokens)
			return
		}

		// A retry of an earlier claim costs nothing.
		if isNew := l.held.put(maphash.String(l.seed, holdID), tokens); !isNew {
			l.giveBack(tokens)
		}
	}, nil
}

func (l *Limiter) Booked(holdID string) {
	if l != nil {
		l.giveBack(l.held.remove(maphash.String(l.seed, holdID)))
	}
}

// Replaced transfers a hold's tokens to the hold that a change of seats has made from it.
func (l *Limiter) Replaced(holdID, by string) {
	if l == nil {
		return
	}
	if s := l.held.remove(maphash.String(l.seed, holdID)); s != (spent{}) {
		l.held.put(maphash.String(l.seed, by), s)
	}
}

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
