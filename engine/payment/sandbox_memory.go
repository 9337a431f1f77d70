package payment

import (
	"container/list"
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"time"
)

const (
	sandboxPrefix = "sandbox_"
	// openFor is the minimum time that an open authorization is kept. It cannot be kept until it is settled, because another
	// node's sandbox may have captured it.
	openFor = time.Hour
	// maxRefunds bounds the refunds of one payment, because the sandbox stores the key of each.
	maxRefunds = 1024
)

// record is one payment. Sandbox.mu guards its fields.
type record struct {
	payment      Payment
	made         time.Time
	respondAt    time.Time // Authorize returns no earlier than this
	readyAt      time.Time // when a pending payment becomes authorized
	captureFails bool
	disputes     bool
	voidedFirst  bool             // voided before it was authorized: its amount is unknown
	refunds      map[string]int64 // refunded amounts by Call.Key
	element      *list.Element
}

func (p *Payment) isOpen() bool { return p.Status == Pending || p.Status == Authorized }

// find returns the record, updated to now, or nil. Callers hold mu.
func (s *Sandbox) find(id string, now time.Time) *record {
	r := s.byID[id]
	if r != nil && r.payment.Status == Pending && !now.Before(r.readyAt) {
		r.payment.Status = Authorized
		r.payment.Next = nil
	}
	return r
}

// remainingDelay returns the rest of a charge's delay. The delay runs from the first request: checkout times out after
// 10 s and retries, and would never see the end of a longer delay that started over.
func (s *Sandbox) remainingDelay(id string, delay time.Duration) time.Duration {
	if delay <= 0 {
		return 0
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byID[id] != nil {
		return 0
	}
	began, ok := s.begun[id]
	if !ok {
		began = time.Now()
		s.remember(id, began)
	}
	return time.Until(began.Add(delay))
}

// remember stores when a charge's delay began. If there is no room it drops another charge, whose
// delay then starts over.
func (s *Sandbox) remember(id string, began time.Time) {
	if len(s.begun) >= s.max {
		for other := range s.begun {
			delete(s.begun, other)
			break
		}
	}
	s.begun[id] = began
}

func (s *Sandbox) add(r *record) error {
	if err := s.makeRoom(r.made); err != nil {
		return err
	}
	delete(s.begun, r.payment.ID)
	s.byID[r.payment.ID] = r
	if r.payment.isOpen() {
		r.element = s.open.PushBack(r)
	} else {
		r.element = s.settled.PushBack(r)
	}
	return nil
}

func (s *Sandbox) makeRoom(now time.Time) error {
	if len(s.byID) < s.max {
		return nil
	}
	oldest := s.settled.Front()
	from := s.settled
	if oldest == nil {
		oldest = s.open.Front()
		from = s.open
		if now.Sub(oldest.Value.(*record).made) < openFor {
			return ErrSandboxFull
		}
	}
	evicted := from.Remove(oldest).(*record)
	delete(s.byID, evicted.payment.ID)
	return nil
}

func (s *Sandbox) settle(r *record, to Status) {
	if r.payment.isOpen() {
		s.open.Remove(r.element)
	} else {
		s.settled.Remove(r.element)
	}
	r.payment.Status = to
	r.payment.Next = nil
	r.element = s.settled.PushBack(r)
}

// sandboxID derives a payment's id from its charge's key, so that it is the same after a restart.
func sandboxID(key string) string {
	// The buffers have a constant capacity, so that they stay on the stack.
	text := append(make([]byte, 0, 64), "usher sandbox payment\x00"...)
	sum := sha256.Sum256(append(text, key...))
	id := append(make([]byte, 0, 64), sandboxPrefix...)
	return string(hex.AppendEncode(id, sum[:16]))
}

func isSandboxID(id string) bool {
	sum, ok := strings.CutPrefix(id, sandboxPrefix)
	return ok && len(sum) == 32 && strings.Trim(sum, "0123456789abcdefABCDEF") == ""
}
