package propose

import (
	"sync/atomic"

	"github.com/usherhq/usher/raftfsm/command"
)

// This file lets concurrent callers see that they want the same seats, so that only the first of them proposes its claim while
// the others wait for the outcome. Before it proposes, a caller marks each seat by setting a bit in a shared bitmap. The marks
// are only a hint, and decide nothing: seats of different events may share a bit, and a mark may be removed too early.

// Marks lists the marks that one caller has set. The zero value has none.
type Marks struct {
	in   *wanted  // the bitmap that has the marks
	bits []uint32 // the numbers of their bits
}

// wanted is the hashed bitmap of seats that all callers share.
type wanted [wantedBits / bitsPerWord]atomic.Uint64

const (
	// wantedBits is the size of the bitmap. Within one event, seat numbers below it never collide.
	wantedBits = 1 << 16
	// eventHashFactor is a multiplicative hash, which gives each event a different offset in the bitmap.
	eventHashFactor = 0x9E3779B1
)

// set marks the seats of a claim that the caller is about to propose. The caller must call Clear once the claim has been decided.
// If a seat is marked already, set marks nothing and returns false: another claim is probably first, and will be decided soon.
func (m *Marks) set(in *wanted, claim *command.Envelope) bool {
	marksBefore := len(m.bits)
	m.in = in

	// Each item of a claim asks for seats of one event. The needed seats are those without which the claim is rejected.
	for item := range claim.ClaimedItems() {
		for _, seat := range claim.NeededSeats(item) {
			bit := (seat + claim.ClaimedEvent(item)*eventHashFactor) % wantedBits
			word := &in[bit/bitsPerWord]
			mask := uint64(1) << (bit % bitsPerWord)

			// The Load saves a write if the seat is marked already. The atomic Or returns the word as it was before, and so
			// reveals a concurrent caller who was faster.
			if word.Load()&mask != 0 || word.Or(mask)&mask != 0 {
				m.clearFrom(marksBefore)
				return false
			}
			m.bits = append(m.bits, bit)
		}
	}
	return true
}

// Clear removes the marks.
func (m *Marks) Clear() {
	m.clearFrom(0)
	m.in = nil
}

// clearFrom removes the marks in m.bits[first:].
func (m *Marks) clearFrom(first int) {
	for _, bit := range m.bits[first:] {
		m.in[bit/bitsPerWord].And(^(1 << (bit % bitsPerWord)))
	}
	m.bits = m.bits[:first]
}
