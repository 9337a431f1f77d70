package command

import (
	"encoding/binary"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// readAhead is the memory of the commands that NextBlock returns.
type readAhead struct {
	commands [32]Command
	claims   [32]shard.Claim
	seats    []uint32 // of all holds
}

// NextBlock decodes the claims that come next, and at most one other command after them. They are valid until the next call.
// It returns none at the end, and after an error, which is then in r.Err.
//
// In a busy sale nearly all commands are claims. A caller that sees many at once can fetch their memory together.
func (r *Reader) NextBlock() []Command {
	if r.ahead == nil {
		r.ahead = new(readAhead)
	}
	a := r.ahead
	a.seats = a.seats[:0]
	for n := range a.commands {
		c := &a.commands[n]
		if !r.next(c, true) {
			return a.commands[:n]
		}
		if !c.IsClaim() {
			return a.commands[:n+1]
		}
		if c.Op == OpClaim {
			a.claims[n], r.claimBuffer = r.claimBuffer, a.claims[n]
			c.Claim = &a.claims[n]
		}
	}
	return a.commands[:]
}

// holdAhead decodes the rest of a hold, after its op, into the memory of the block.
func (r *Reader) holdAhead(c *Command) {
	if size := r.shortHold(r.Buf, c.Op, &c.Hold); size > 0 {
		r.Buf = r.Buf[size:]
		return
	}
	kinds[c.Op].read(r, c)
	first := len(r.ahead.seats)
	r.ahead.seats = append(r.ahead.seats, c.Hold.Seats...)
	c.Hold.Seats = r.ahead.seats[first:]
}

// shortHold decodes the hold at the beginning of b, and returns its length in bytes; 0: Next has to read it. It is faster
// than Next, and leaves to that what is rare: a holder of 255 bytes or more, and damage.
func (r *Reader) shortHold(b []byte, op Op, h *shard.Hold) int {
	const head = 4 + 4 + 1 // event, TTL, length of the holder
	if len(b) < head || b[head-1] == 255 {
		return 0
	}
	at := head + int(b[head-1]) // where the seats begin
	if len(b) < at+2 {
		return 0
	}
	end := at + 2 + 4*int(binary.LittleEndian.Uint16(b[at:]))
	if len(b) < end+3 { // room for two flags and the mark of a key. Next reads a hold without flags at the end of an entry
		return 0
	}
	h.Event, h.TTL, h.Holder = binary.LittleEndian.Uint32(b), int64(binary.LittleEndian.Uint32(b[4:])), b[head:at:at]
	h.Lease, h.Admitted = false, false
	first := len(r.ahead.seats)
	for at += 2; at < end; at += 4 {
		r.ahead.seats = append(r.ahead.seats, binary.LittleEndian.Uint32(b[at:]))
	}
	h.Seats = r.ahead.seats[first:]
	if op == OpHoldFlags {
		if b[end]|b[end+1] > 1 {
			return 0
		}
		h.Lease, h.Admitted = b[end] == 1, b[end+1] == 1
		end += 2
	}
	h.Key = inventory.Key{}
	if b[end] == 0 {
		return end + 1
	}
	if b[end] != 1 || len(b) < end+1+len(h.Key.Hash)+len(h.Key.Print) {
		return 0
	}
	end += 1 + copy(h.Key.Hash[:], b[end+1:])
	end += copy(h.Key.Print[:], b[end:])
	if h.Key.IsZero() {
		return 0
	}
	return end
}
