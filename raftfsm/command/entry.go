package command

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard/opcode"
)

// Layout of a log entry: version (1 byte), flags (1), stamp (8, unix ms), origin
// (8, the proposer), sequence (8, the proposer's number of this entry), number of
// commands (4), the commands, with flagCauses a vector clock, CRC-32C of everything before it (4).
// Integers are little-endian. Strings in commands are preceded by their length.
const (
	entryVersion = 1
	entryHeader  = 1 + 1 + 8 + 8 + 8 + 4
	EntryTrailer = 4
	flagCauses   = 1 // from cluster version 16 on
	// MaxEntry is the largest size of an entry, in bytes. raft sends entries whole, and a long
	// one delays the heartbeats behind it.
	MaxEntry = 256 << 10
	// MaxCommand is the space, in bytes, that an entry must have left before another command is added.
	MaxCommand = opcode.MaxBytes
)

const (
	stampAt    = 2
	originAt   = 10
	sequenceAt = 18
	countAt    = 26
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Head holds the fields that precede an entry's commands.
type Head struct {
	Stamp    int64  // the group's time, in unix ms
	Origin   uint64 // identifies the proposer; 0 if nobody waits for the results
	Sequence uint64 // the proposer's number of this entry
	Count    uint32 // the number of commands
}

// Begin starts an entry in buf, whose contents it overwrites. End completes the entry.
func Begin(buf []byte) []byte {
	return append(buf[:0], make([]byte, entryHeader)...)
}

// End completes an entry that Begin started.
func End(buf []byte, h Head) []byte { return EndAfter(buf, h, nil) }

// EndAfter is like End, but also records the entry's causes, which may be nil: the last entry of each group that its commands may
// depend on.
func EndAfter(buf []byte, h Head, causes *VectorClock) []byte {
	buf[0] = entryVersion
	buf[1] = 0
	if causes != nil {
		buf[1] = flagCauses
		buf = causes.AppendTo(buf)
	}
	binary.LittleEndian.PutUint64(buf[stampAt:], uint64(h.Stamp))
	binary.LittleEndian.PutUint64(buf[originAt:], h.Origin)
	binary.LittleEndian.PutUint64(buf[sequenceAt:], h.Sequence)
	binary.LittleEndian.PutUint32(buf[countAt:], h.Count)
	return binary.LittleEndian.AppendUint32(buf, crc32.Checksum(buf, castagnoli))
}

func hasCauses(data []byte) bool { return data[1]&flagCauses != 0 }

// Causes decodes an entry's vector clock, and reuses the memory of into. The entry must have passed CheckEntry.
//
// Without a vector clock, known is false, unless no proposer has built the entry (Head.Origin is 0). Such an entry concerns only
// its own group, and has no causes.
func Causes(data []byte, into Vector) (causes Vector, known bool) {
	if !hasCauses(data) {
		return into[:0], binary.LittleEndian.Uint64(data[originAt:]) == 0
	}
	_, vector, err := SplitVector(data[entryHeader : len(data)-EntryTrailer])
	if err == nil {
		causes, err = DecodeVector(vector, into)
	}
	return causes, err == nil
}

// CheckEntry verifies an entry's checksum without decoding the entry.
func CheckEntry(data []byte) error {
	if len(data) < entryHeader+EntryTrailer {
		return fmt.Errorf("%w: %d bytes", wire.ErrBadEntry, len(data))
	}
	body := data[:len(data)-EntryTrailer]
	if got, want := crc32.Checksum(body, castagnoli), binary.LittleEndian.Uint32(data[len(body):]); got != want {
		return fmt.Errorf("%w: the checksum is %08x, but the data has checksum %08x", wire.ErrBadEntry, want, got)
	}
	return nil
}
