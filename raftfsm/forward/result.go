package forward

import (
	"math"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// Layout of a result between nodes: 2 bytes with a bit for each field that follows, then these fields
// in the order of the bits. Fields that are zero are not written, so equal results have equal bytes.
const (
	resultErr = 1 << iota
	resultEvent
	resultNumber
	resultToken
	resultVersion
	resultNow
	resultExpires
	resultCount
	resultMore
	resultReplayed
	resultConflicts
	resultVersions // the conflicts have versions
	resultGranted
	resultBundle
	resultJoined
	resultExtended // one more byte with a bit for each further field, then these fields in the order of its bits
)

// The bits of the byte of resultExtended. Its last bit is reserved for another such extension.
const (
	resultCheckout = 1 << iota

	resultMoreBits = 1<<1 - 1
)

// conflictUndecided is set in the status byte of a conflict that is undecided.
const conflictUndecided = 0x80

// appendResult appends a result. Its error must be nil or have a number, see outcome.Number.
func appendResult(buf []byte, r *command.Result) []byte {
	at, bits := len(buf), uint16(0)
	buf = append(buf, 0, 0)
	has := func(there bool, bit uint16) bool {
		if there {
			bits |= bit
		}
		return there
	}
	if has(r.Err != nil, resultErr) {
		buf = wire.PutU16(buf, outcome.Number(r.Err))
	}
	for _, f := range [...]struct {
		v   uint32
		bit uint16
	}{{r.Event, resultEvent}, {r.Number, resultNumber}} {
		if has(f.v != 0, f.bit) {
			buf = wire.PutU32(buf, f.v)
		}
	}
	for _, f := range [...]struct {
		v   uint64
		bit uint16
	}{{r.Token, resultToken}, {r.Version, resultVersion}, {uint64(r.Now), resultNow}, {uint64(r.Expires), resultExpires}} {
		if has(f.v != 0, f.bit) {
			buf = wire.PutU64(buf, f.v)
		}
	}
	if has(r.Count != 0, resultCount) {
		buf = wire.PutU32(buf, r.Count)
	}
	has(r.More, resultMore)
	has(r.Replayed, resultReplayed)
	if has(len(r.Conflicts) > 0, resultConflicts) {
		buf = putConflicts(buf, r.Conflicts, has(versioned(r.Conflicts), resultVersions))
	}
	if has(r.Granted != nil, resultGranted) {
		buf = putGranted(buf, r.Granted)
	}
	if has(r.Bundle != 0, resultBundle) {
		buf = append(buf, byte(r.Bundle))
	}
	if has(len(r.Joined) > 0, resultJoined) {
		buf = putJoined(buf, r.Joined)
	}
	if has(r.Checkout != 0, resultExtended) {
		buf = append(buf, resultCheckout, byte(r.Checkout))
	}
	buf[at], buf[at+1] = byte(bits), byte(bits>>8)
	return buf
}

func versioned(cs []inventory.Conflict) bool {
	for i := range cs {
		if cs[i].Version != 0 {
			return true
		}
	}
	return false
}

func putConflicts(buf []byte, cs []inventory.Conflict, versions bool) []byte {
	cs = cs[:min(len(cs), math.MaxUint16)] // never truncated: no command lists that many seats
	buf = wire.PutU16(buf, uint16(len(cs)))
	for _, c := range cs {
		buf = wire.PutU16(append(wire.PutU32(buf, c.Seat), byte(c.Status)|wire.Bit(c.Undecided, conflictUndecided)), c.Item)
		if versions {
			buf = wire.PutU64(buf, c.Version)
		}
	}
	return buf
}

func putGranted(buf []byte, gs []inventory.Granted) []byte {
	buf = append(buf, byte(len(gs))) // one for each item of a claim, at most 64
	for _, g := range gs {
		buf = wire.PutU32s(wire.PutU64(wire.PutU64(wire.PutU32(wire.PutU32(buf, g.Event), g.Hold), g.Token), g.Version), g.Seats)
	}
	return buf
}

// putJoined appends the queue tickets, and then a bit for each that is set if the ticket is new.
func putJoined(buf []byte, js []waitroom.Joined) []byte {
	buf = wire.PutU16(buf, uint16(len(js))) // one for each entrant of a command, at most waitroom.MaxJoin
	for _, j := range js {
		buf = wire.PutU32(buf, j.Ticket)
	}
	at := len(buf)
	buf = append(buf, make([]byte, (len(js)+7)/8)...)
	for i, j := range js {
		buf[at+i/8] |= wire.Bit(j.New, 1<<(i%8))
	}
	return buf
}
