package erasures

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
)

// An erasure by e-mail address stores a list of the records that it finds, its "notes", in the directory. A booking's address can
// change, so the address alone may not find the booking again in a restored backup. Erasures by holder id or event id need no notes,
// because those ids never change.
//
// A restore can reuse record numbers, so each note also has a "tag" that identifies the original record. "findings" are the person's
// records in one event.

func (at eventRef) record(kind group.EraseKind, n uint32) directory.ErasedRecord {
	return directory.ErasedRecord{Group: uint8(at.group), Kind: uint8(kind), Event: at.event, Number: n}
}

// tagOf returns a value that tells a record from another one that got the same number after a restore. A hold's tag does not
// depend on the hold itself, which is forgotten a day after it ends.
func tagOf(o *boxoffice.Office, r directory.ErasedRecord) uint64 {
	kind := group.EraseKind(r.Kind)
	e := o.Seats().Event(r.Event)
	if kind == group.EraseParty {
		p, _ := o.Party(r.Event, r.Number)
		return uint64(p.JoinedAt)
	}

	// Each restore begins a new era with a new salt. Hash the salt of the era in which the record was made.
	secret := e.Secret()
	salt := [16]byte{}
	for _, era := range e.Eras() {
		firstOfEra := era.Booking
		if kind == group.EraseHold {
			firstOfEra = era.Hold
		}
		if uint64(r.Number) >= firstOfEra {
			salt = era.Salt
		}
	}
	sum := sha256.Sum256(slices.Concat([]byte("erased\x00"), secret[:], salt[:]))
	return binary.LittleEndian.Uint64(sum[:])
}

// notedTags indexes an erasure's notes. It maps each noted record, with its Tag cleared, to the tags noted for it.
func notedTags(e *directory.Erasure) map[directory.ErasedRecord][]uint64 {
	tags := make(map[directory.ErasedRecord][]uint64)
	for _, note := range e.Notes {
		for _, r := range note.Records {
			untagged := r
			untagged.Tag = 0
			tags[untagged] = append(tags[untagged], r.Tag)
		}
	}
	return tags
}

// isNoted reports whether an earlier run has found a record of the event.
func (f *findings) isNoted(o *boxoffice.Office, kind group.EraseKind, n uint32) bool {
	r := f.at.record(kind, n)
	return f.noted[r] != nil && slices.Contains(f.noted[r], tagOf(o, r))
}

func (r *run) takesNotes() bool { return r.Kind == directory.OfEmail && r.canNote() }

// note stores the findings in the directory. It includes each booking's holds, since a restored state may be from before the
// payment.
func (f *findings) note(ctx context.Context) error {
	if !f.takesNotes() {
		return nil
	}
	const recordsPerItem = 3
	for items := range slices.Chunk(slices.Concat(f.parties, f.holds, f.bookings), directory.MaxErasedRecords/recordsPerItem) {
		c := &directory.NoteErased{ID: f.ID}
		add := func(o *boxoffice.Office, kind group.EraseKind, n uint32) {
			r := f.at.record(kind, n)
			r.Tag = tagOf(o, r)
			if n != 0 && !slices.Contains(c.Records, r) {
				c.Records = append(c.Records, r)
			}
		}
		err := f.viewOffice(f.at.group, func(o *boxoffice.Office) {
			for _, it := range items {
				if e := o.Seats().Event(f.at.event); it.Kind == group.EraseParty || it.Kind == group.EraseHold {
					add(o, it.Kind, it.Number)
				} else if it.Number <= e.Bookings() { // else the event has just been deleted
					add(o, group.EraseBooking, it.Number)
					add(o, group.EraseHold, e.Booking(it.Number).Hold)
					add(o, group.EraseHold, o.Tickets(f.at.event, it.Number).SoldAs)
				}
			}
		})
		if err == nil {
			err = f.commit(ctx, 0, c)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// noteAttendee records that the person is an attendee in a booking.
func (f *findings) noteAttendee(ctx context.Context, booking uint32) error {
	if !f.takesNotes() {
		return nil
	}
	r := f.at.record(ofAttendee, booking)
	if err := f.viewOffice(f.at.group, func(o *boxoffice.Office) { r.Tag = tagOf(o, r) }); err != nil {
		return err
	}
	return f.commit(ctx, 0, &directory.NoteErased{ID: f.ID, Records: []directory.ErasedRecord{r}})
}
