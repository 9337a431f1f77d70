package command

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

// Layout of a log entry: version (1 byte), flags (1, zero), stamp (8, unix ms), origin
// (8, the proposer), sequence (8, the proposer's number of this entry), number of
// commands (4), the commands, CRC-32C of everything before it (4). Integers are
// little-endian. Strings in commands are preceded by their length.
const (
	entryVersion = 1
	entryHeader  = 1 + 1 + 8 + 8 + 8 + 4
	EntryTrailer = 4
	// MaxEntry is the largest size of an entry, in bytes. raft sends entries whole, and a long
	// one delays the heartbeats behind it.
	MaxEntry = 256 << 10
	// MaxCommand is the space, in bytes, that an entry must have left before another command is added.
	MaxCommand = 100 << 10
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Head has the fields that precede an entry's commands.
type Head struct {
	Stamp    int64
	Origin   uint64
	Sequence uint64
	Count    uint32
}

// Begin starts an entry in buf, whose contents it overwrites. End completes the entry.
func Begin(buf []byte) []byte {
	return append(buf[:0], make([]byte, entryHeader)...)
}

// End completes an entry that Begin started.
func End(buf []byte, h Head) []byte {
	buf[0], buf[1] = entryVersion, 0
	binary.LittleEndian.PutUint64(buf[2:], uint64(h.Stamp))
	binary.LittleEndian.PutUint64(buf[10:], h.Origin)
	binary.LittleEndian.PutUint64(buf[18:], h.Sequence)
	binary.LittleEndian.PutUint32(buf[26:], h.Count)
	return binary.LittleEndian.AppendUint32(buf, crc32.Checksum(buf, castagnoli))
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

// Reader decodes an entry's commands one by one. The slices of a command point into the
// entry, or into the reader's scratch memory, which is valid until the next command.
type Reader struct {
	wire.Reader
	Head Head

	claimBuffer  shard.Claim
	joinBuffer   waitroom.Join
	settleBuffer shard.Settle
	payBuffer    boxoffice.PayOrder
	termsReader  termsReader
	ahead        *readAhead // made by NextBlock
}

// NewReader returns a Reader for commands that are encoded in buf without an entry around them.
func NewReader(buf []byte, commands uint32) Reader {
	return Reader{Reader: wire.Reader{Buf: buf}, Head: Head{Count: commands}}
}

// Open verifies the entry's checksum and version, and reads its head.
func (r *Reader) Open(data []byte) error {
	r.Err, r.At, r.Head.Count = nil, 0, 0
	if err := CheckEntry(data); err != nil {
		return err
	}
	if data[0] != entryVersion || data[1] != 0 {
		return fmt.Errorf("%w: version %d, flags %d; this program reads version %d", wire.ErrBadEntry, data[0], data[1], entryVersion)
	}
	r.Head = Head{
		Stamp:    int64(binary.LittleEndian.Uint64(data[2:])),
		Origin:   binary.LittleEndian.Uint64(data[10:]),
		Sequence: binary.LittleEndian.Uint64(data[18:]),
		Count:    binary.LittleEndian.Uint32(data[26:]),
	}
	r.Buf = data[entryHeader : len(data)-EntryTrailer]
	return nil
}

// Next decodes the next command. It returns false at the end, and on an error, which is then in r.Err.
func (r *Reader) Next(c *Command) bool { return r.next(c, false) }

// next is Next. With ahead, it decodes a hold for NextBlock.
func (r *Reader) next(c *Command, ahead bool) bool {
	if r.Err != nil {
		return false
	}
	if r.At == r.Head.Count {
		if len(r.Buf) != 0 {
			r.Fail("%d bytes follow the last command", len(r.Buf))
		}
		return false
	}
	r.At++
	if c.FormerKey != nil { // a test costs less than a write of a pointer
		c.FormerKey = nil
	}
	if c.Terms != nil {
		c.Terms = nil
	}
	c.Admission, c.Op = waitroom.Pass{}, Op(r.U8())
	if c.Op == OpFormerKey {
		r.formerKey(c)
	}
	if c.Op == OpTerms {
		r.terms(c)
	}
	if c.Op == OpAdmission {
		r.admission(c)
	}
	switch k := &kinds[c.Op]; {
	case ahead && (c.Op == OpHold || c.Op == OpHoldFlags):
		r.holdAhead(c)
	case k.read != nil:
		k.read(r, c)
	case k.fits == nil:
		r.Fail("command %d is unknown to this program", c.Op)
	}
	if c.FormerKey != nil && r.Err == nil && !c.formerKeyFits() {
		r.Fail("command %d cannot have a former idempotency key", c.Op)
	}
	return r.Err == nil
}

// failIf reports the entry as damaged if problem is not empty: no program would have proposed such a command. The first failure is
// kept, so a truncated command is reported as truncated.
func (r *Reader) failIf(problem string) {
	if problem != "" {
		r.Fail("%s", problem)
	}
}

// Detach copies the command's data out of its Reader's scratch memory, which the next command overwrites. Byte slices still point
// into the reader's buffer. The seats of a hold are copied into seats, or into new memory if seats is nil.
func (c *Command) Detach(seats []uint32) {
	if seats == nil {
		c.Hold.Seats = slices.Clone(c.Hold.Seats)
	} else {
		c.Hold.Seats = append(seats[:0], c.Hold.Seats...)
	}
	c.Block.Seats = slices.Clone(c.Block.Seats)
	if c.Claim != nil {
		claim := *c.Claim // the lists of its items are not scratch memory, see Reader.item
		claim.Items = slices.Clone(claim.Items)
		c.Claim = &claim
	}
	if c.Settle != nil {
		c.Settle = new(*c.Settle)
	}
	if p, ok := c.Office.(*boxoffice.PayOrder); ok {
		c.Office = new(*p)
	}
	if c.Join != nil {
		c.Join = &waitroom.Join{Room: c.Join.Room, Entrants: slices.Clone(c.Join.Entrants)}
	}
}

// AppendCommand appends the encoded command to buf.
func AppendCommand(buf []byte, c *Command) []byte {
	buf = append(putAdmission(putTerms(putFormerKey(buf, c.FormerKey), c.Terms), c.Admission), byte(c.Op))
	if c.Op == OpHold {
		return putHold(buf, &c.Hold, false)
	}
	if put := kinds[c.Op].put; put != nil {
		return put(buf, c)
	}
	return buf
}

// EncodeEntry returns an entry with these commands. It is for tools and tests: the proposer
// encodes command by command.
func EncodeEntry(stamp int64, cmds []Command) []byte {
	buf := Begin(nil)
	for i := range cmds {
		buf = AppendCommand(buf, &cmds[i])
	}
	return End(buf, Head{Stamp: stamp, Count: uint32(len(cmds))})
}

// DecodeEntry returns the commands of an entry. They share no memory with each other, but their
// byte slices point into data. The error wraps wire.ErrBadEntry.
func DecodeEntry(data []byte) (stamp int64, cmds []Command, err error) {
	var r Reader
	if err := r.Open(data); err != nil {
		return 0, nil, err
	}
	for {
		var c Command
		if !r.Next(&c) {
			break
		}
		c.Detach(nil)
		cmds = append(cmds, c)
	}
	if r.Err != nil {
		return 0, nil, fmt.Errorf("%w", r.Err)
	}
	return r.Head.Stamp, cmds, nil
}
