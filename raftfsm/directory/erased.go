package directory

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// MaxErasedRecords bounds NoteErased.Records.
const MaxErasedRecords = 1000

// NoteErased lists the records, if any, that an erasure by e-mail address has found. It is idempotent. A restore to an earlier
// time repeats the erasure, and needs the list because a booking may have had another address then.
type NoteErased struct {
	ID      [16]byte // of the erasure
	Records []ErasedRecord
}

// ErasedRecord is a hold, a booking or a party on a waiting list.
type ErasedRecord struct {
	Group, Kind   uint8 // Kind is as in group.EraseItem
	Event, Number uint32
	Tag           uint64 // identifies the record, since its number may be reused after a restore
}

var opNoteErased = opcode.Define[NoteErased](opcode.Op{Number: 206, Since: shard.LineageVersion})

func (*NoteErased) Op() *opcode.Op { return opNoteErased }

// Fields encodes or decodes the command.
func (c *NoteErased) Fields(f *fields.Fields) {
	f.Array(c.ID[:])
	fields.FixedList(f, fields.Len16, &c.Records, MaxErasedRecords, func(f *fields.Fields, r *ErasedRecord) {
		fields.Fixed8(f, &r.Group)
		fields.Fixed8(f, &r.Kind)
		fields.Fixed32(f, &r.Event)
		fields.Fixed32(f, &r.Number)
		fields.Fixed64(f, &r.Tag)
	})
}

func (c *NoteErased) apply(d *Directory, _ int64, _ *shard.Result) {
	all := &d.erasures
	at := all.find(c.ID)
	if at < 0 {
		return
	}
	earlier := all.list[at].Notes
	if len(c.Records) == 0 && len(earlier) > 0 { // an empty note matters only as the first one
		return
	}
	if slices.ContainsFunc(earlier, func(n *NoteErased) bool { return slices.Equal(n.Records, c.Records) }) {
		return
	}
	all.list = slices.Clone(all.list) // a snapshot in progress may still read the old slice
	d.RestoreErased(c)
}

// RestoreErased adds a note from a snapshot. It returns false if its erasure is unknown.
func (d *Directory) RestoreErased(c *NoteErased) bool {
	all := &d.erasures
	at := all.find(c.ID)
	if at < 0 {
		return false
	}
	erasure := *all.list[at]
	erasure.Notes = append(slices.Clip(erasure.Notes), &NoteErased{c.ID, slices.Clone(c.Records)})
	all.list[at] = &erasure
	return true
}
