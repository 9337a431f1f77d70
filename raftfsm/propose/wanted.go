package propose

import (
	"sync/atomic"

	"github.com/usherhq/usher/raftfsm/command"
)

// wanted is a hashed bitmap of the seats that callers of an EarlyCheck are claiming, so that concurrent callers need not propose
// claims of the same seats. It is a hint and decides nothing: seats of different events may share a mark, and a mark may be removed
// too early.
type wanted [1 << 10]atomic.Uint64

// Marks are the marks that one caller has set. The zero value has none.
type Marks struct {
	in   *wanted
	bits []uint32
}

// set marks the seats of a claim that the caller is about to propose. If one has a mark already, it sets none and returns false:
// another claim is probably first, and is decided soon. The caller must clear the marks after its claim has been decided.
func (m *Marks) set(in *wanted, cmd *command.Envelope) bool {
	before := len(m.bits)
	m.in = in
	for i := range cmd.ClaimedItems() {
		for _, seat := range cmd.NeededSeats(i) {
			// The factor is a multiplicative hash of the event. Within an event, seat numbers below 65,536 never collide.
			n := (seat + cmd.ClaimedEvent(i)*0x9E3779B1) % (64 * uint32(len(m.in)))
			if word, bit := &m.in[n/64], uint64(1)<<(n%64); word.Load()&bit != 0 || word.Or(bit)&bit != 0 {
				m.clearFrom(before)
				return false
			}
			m.bits = append(m.bits, n)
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
	for _, n := range m.bits[first:] {
		m.in[n/64].And(^(1 << (n % 64)))
	}
	m.bits = m.bits[:first]
}
