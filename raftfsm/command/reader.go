package command

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/audit"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/waitroom"
)

// Reader decodes an entry's commands. Their byte slices point into the entry. The embedded At counts the commands read so far.
type Reader struct {
	wire.Reader
	Head Head

	fields fields.Fields
	terms  lastTerms // the cache for Next; NextBlock has its own
	block  *block
}

type lastTerms struct {
	decoded *boxoffice.Terms
	encoded []byte
}

type termsMemory struct {
	boxoffice.Terms
	first [1]boxoffice.EventTerms // backs Terms.Events, to save an allocation
}

const blockSize = 32

type block struct {
	buffers [blockSize]Buffer
	claims  [blockSize]claimMemory
	reused  [2][256]opcode.Reusable // commands for reuse, by op number; [1] holds those of the box office

	last     lastTerms
	terms    [blockSize]termsMemory // used as a ring, so that a new block does not overwrite the cached last terms
	newTerms uint
}

type claimMemory struct {
	former [16]byte // backs Envelope.FormerKey
	shard.Claim
}

// NewReader returns a Reader for commands that are encoded in buf without an entry around them.
func NewReader(buf []byte, commands uint32) Reader {
	return Reader{Buf: buf, Head: Head{Count: commands}}
}

// Open verifies the entry's checksum and version, and reads its head.
func (r *Reader) Open(data []byte) error {
	r.Err = nil
	r.At = 0
	r.Head.Count = 0
	if err := CheckEntry(data); err != nil {
		return err
	}
	if data[0] != entryVersion || data[1]&^flagCauses != 0 {
		return fmt.Errorf("%w: version %d, flags %d; this release reads version %d", wire.ErrBadEntry, data[0], data[1], entryVersion)
	}
	r.Head = Head{
		Stamp:    int64(binary.LittleEndian.Uint64(data[stampAt:])),
		Origin:   binary.LittleEndian.Uint64(data[originAt:]),
		Sequence: binary.LittleEndian.Uint64(data[sequenceAt:]),
		Count:    binary.LittleEndian.Uint32(data[countAt:]),
	}
	r.Buf = data[entryHeader : len(data)-EntryTrailer]
	if data[1]&flagCauses != 0 {
		var err error
		r.Buf, _, err = SplitVector(r.Buf)
		if err != nil {
			r.Head.Count = 0
			return fmt.Errorf("%w: %w", wire.ErrBadEntry, err)
		}
	}
	return nil
}

// Next decodes the next command into b, which then owns it. A hold's seats use the capacity that b.SetHold().Seats has. Next
// returns false at the end, and on an error, which is then in r.Err.
func (r *Reader) Next(b *Buffer) bool { return r.next(b, nil) }

// NextBlock decodes the claims that come next, and at most one other command after them. They are valid until the next call.
// It returns none at the end, and after an error, which is then in r.Err.
//
// In a busy sale nearly all commands are claims. A caller that sees many at once can fetch their memory together.
func (r *Reader) NextBlock() []Buffer {
	if r.block == nil {
		r.block = new(block)
	}
	all := r.block.buffers[:]
	for n := range all {
		if !r.next(&all[n], &r.block.claims[n]) {
			return all[:n]
		}
		if !all[n].IsClaim() {
			return all[:n+1]
		}
	}
	return all
}

// next decodes one command into b. The command gets new memory if claim is nil, and otherwise reuses claim and r.block.
func (r *Reader) next(b *Buffer, claim *claimMemory) bool {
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
	switch number := r.prefixes(&b.Envelope, claim); number {
	case opHold, opHoldFlags:
		r.hold(b.SetHold(), number)
	case opRelease:
		b.SetRelease(shard.Release{})
		r.decode(b.Cmd, number)
	case opcode.PrefixOffice: // the op number follows, and then the fields with their length
		b.Cmd = r.empty(r.U8(), officeOp, claim)
		if r.Err == nil {
			r.check(r.fields.Read(r.Bytes(), b.Cmd))
		}
	default:
		b.Cmd = r.empty(number, coreOp, claim)
		r.decode(b.Cmd, number)
	}
	if b.FormerKey != nil && r.Err == nil && !formerKeyFits(&b.Envelope) {
		r.Fail("the former idempotency key is all zeros, or the command has no key")
	}
	return r.Err == nil
}

func (r *Reader) prefixes(e *Envelope, claim *claimMemory) (number uint8) {
	if e.FormerKey != nil || e.Terms != nil || e.Audit != nil { // checking first is cheaper than always writing the pointers
		e.FormerKey = nil
		e.Terms = nil
		e.Audit = nil
	}
	e.Admission = waitroom.TicketRef{}
	e.APIKey = 0

	number = r.U8()
	if number == opcode.PrefixAudit {
		e.Audit = new(audit.Entry) // the group's outbox keeps it
		r.decode(e.Audit, number)
		number = r.U8()
	}
	if number == opcode.PrefixAPIKey {
		e.APIKey = apikey.ID(r.U32()) | apikey.ID(r.U32())<<32
		number = r.U8()
		if e.APIKey == 0 {
			r.Fail("the API key is 0")
		}
	}
	if number == opcode.PrefixFormerKey {
		if claim != nil {
			e.FormerKey = &claim.former
		} else {
			e.FormerKey = new([16]byte)
		}
		*e.FormerKey = r.Hash()
		number = r.U8()
	}
	if number == opcode.PrefixTerms {
		e.Terms = r.readTerms(claim != nil)
		number = r.U8()
	}
	if number == opcode.PrefixAdmission {
		e.Admission = waitroom.TicketRef{Room: r.U32(), Ticket: r.U32()}
		number = r.U8()
		mayHaveAdmission := number == opHoldFlags || isClaimOp(number)
		if !e.HasAdmission() || !mayHaveAdmission {
			r.Fail("the admission is all zeros, or command %d cannot have one", number)
		}
	}
	if e.Terms != nil && !mayHaveTerms(number) {
		r.Fail("command %d cannot have terms", number)
	}
	return number
}

func mayHaveTerms(number uint8) bool {
	return number == opHold || number == opHoldFlags || isClaimOp(number)
}

// readTerms lets consecutive claims with equal terms share one decoded value. The list of ticket types always gets new memory,
// because a hold keeps a reference to it.
func (r *Reader) readTerms(inBlock bool) *boxoffice.Terms {
	data := r.Bytes()
	last := &r.terms
	if inBlock {
		last = &r.block.last
	}
	if last.decoded != nil && bytes.Equal(data, last.encoded) {
		return last.decoded
	}

	var memory *termsMemory
	if inBlock {
		r.block.newTerms++
		memory = &r.block.terms[r.block.newTerms%blockSize]
		*memory = termsMemory{}
	} else {
		memory = new(termsMemory)
	}
	memory.Events = memory.first[:0]
	last.decoded = &memory.Terms
	last.encoded = append(last.encoded[:0], data...)
	if err := r.fields.Read(data, last.decoded); err != nil {
		last.decoded = nil
		r.Fail("the terms of a claim: %v", err)
	}
	return last.decoded
}

const (
	officeOp = true
	coreOp   = false
)

func (r *Reader) empty(number uint8, office bool, claim *claimMemory) Command {
	op := opcode.Find(number, office)
	switch {
	case op == nil:
		r.Fail("command %d is unknown to this release", number)
		return nil
	case claim == nil:
		return op.New()
	case isClaimOp(number) && !office:
		claim.Reset()
		return &claim.Claim
	}

	// A block has at most one command that is not a claim, so one slot for each op is enough.
	slot := &r.block.reused[wire.Bit(office, 1)][number]
	if *slot != nil {
		(*slot).Reset()
		return *slot
	}
	c := op.New()
	*slot, _ = c.(opcode.Reusable)
	return c
}

func (r *Reader) decode(c fields.Value, number uint8) {
	if r.Err == nil {
		rest, err := r.fields.Decode(r.Buf, c, number)
		r.Buf = rest
		r.check(err)
	}
}

func (r *Reader) check(err error) {
	if err != nil {
		r.Fail("%v", err)
	}
}
