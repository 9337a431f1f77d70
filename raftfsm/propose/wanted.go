package propose

import (
	"sync/atomic"

	"github.com/usherhq/usher/raftfsm/command"
)

// Marks lists the seats that one caller has marked in a shared bitmap, so that only the first of several callers who want a seat
// proposes its claim. Marks are only a hint: seats of different events may share a bit, and a mark may be removed too early. The
// zero value has none.
type Marks struct {
	in   *wanted
	bits []uint32
}

type wanted [wantedBits / bitsPerWord]atomic.Uint64

const (
	// wantedBits is the size of the bitmap. Seat numbers below it never collide within an event.
	wantedBits = 1 << 16
	// eventHashFactor gives each event a different offset in the bitmap.
	eventHashFactor = 0x9E3779B1
)

// set marks the seats of a claim, or marks nothing and returns false if one is marked already. The caller must call Clear once
// the claim has been decided.
func (m *Marks) set(in *wanted, claim *command.Envelope) bool {
	marksBefore := len(m.bits)
	m.in = in

	for item := range claim.ClaimedItems() {
		for _, seat := range claim.NeededSeats(item) {
			bit := (seat + claim.ClaimedEvent(item)*eventHashFactor) % wantedBits
			word := &in[bit/bitsPerWord]
			mask := uint64(1) << (bit % bitsPerWord)

			// The Load saves a write. The result of Or reveals a concurrent caller who was faster.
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

func (m *Marks) clearFrom(first int) {
	for _, bit := range m.bits[first:] {
		m.in[bit/bitsPerWord].And(^(1 << (bit % bitsPerWord)))
	}
	m.bits = m.bits[:first]
}
