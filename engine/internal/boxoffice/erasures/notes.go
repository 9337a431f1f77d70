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

// An erasure by e-mail address stores "notes" of the records that it finds in the directory, because a booking may have another
// address in a restored backup. Holder ids and event ids never change, so the other kinds need no notes.

func (at eventRef) record(kind group.EraseKind, n uint32) directory.ErasedRecord {
	return directory.ErasedRecord{Group: uint8(at.group), Kind: uint8(kind), Event: at.event, Number: n}
}

// tagOf tells a record from another that got the same number after a restore. A hold's tag does not depend on the hold itself,
// which is forgotten a day after it ends.
func tagOf(o *boxoffice.Office, note directory.ErasedRecord) uint64 {
	kind := group.EraseKind(note.Kind)
	event := o.Seats().Event(note.Event)
	if kind == group.EraseParty {
		p, _ := o.Party(note.Event, note.Number)
		return uint64(p.JoinedAt)
	}

	// Each restore begins an era with a new salt. Hash the salt of the record's era.
	secret := event.Secret()
	salt := [16]byte{}
	for _, era := range event.Eras() {
		firstOfEra := era.Booking
		if kind == group.EraseHold {
			firstOfEra = era.Hold
		}
		if uint64(note.Number) >= firstOfEra {
			salt = era.Salt
		}
	}
	sum := sha256.Sum256(slices.Concat([]byte("erased\x00"), secret[:], salt[:]))
	return binary.LittleEndian.Uint64(sum[:])
}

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

func (f *findings) isNoted(o *boxoffice.Office, kind group.EraseKind, n uint32) bool {
	r := f.at.record(kind, n)
	return f.noted[r] != nil && slices.Contains(f.noted[r], tagOf(o, r))
}

// takesNotes reports whether this run stores notes. A restore does not, because only the original run saw the person's latest
// addresses.
func (r *run) takesNotes() bool { return r.Kind == directory.OfEmail && !r.isRestore() }

// note stores the findings in the directory, with each booking's holds, since a restored state may be from before the payment.
func (f *findings) note(ctx context.Context) error {
	if !f.takesNotes() {
		return nil
	}
	const recordsPerItem = 3 // a booking, its present hold, and the hold that it was sold with
	for items := range slices.Chunk(slices.Concat(f.parties, f.holds, f.bookings), directory.MaxErasedRecords/recordsPerItem) {
		cmd := &directory.NoteErased{ID: f.ID}
		err := f.viewOffice(f.at.group, func(o *boxoffice.Office) {
			for _, item := range items {
				f.addNotes(cmd, o, item)
			}
		})
		if err == nil {
			err = f.commit(ctx, directoryGroup, cmd)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (f *findings) addNotes(cmd *directory.NoteErased, o *boxoffice.Office, item group.EraseItem) {
	add := func(kind group.EraseKind, n uint32) {
		r := f.at.record(kind, n)
		r.Tag = tagOf(o, r)
		if n != 0 && !slices.Contains(cmd.Records, r) {
			cmd.Records = append(cmd.Records, r)
		}
	}
	event := o.Seats().Event(f.at.event)
	switch {
	case item.Kind == group.EraseParty, item.Kind == group.EraseHold:
		add(item.Kind, item.Number)
	case item.Number > event.Bookings(): // the booking is gone, because the event has just been deleted
	default:
		add(group.EraseBooking, item.Number)
		add(group.EraseHold, event.Booking(item.Number).Hold)
		add(group.EraseHold, o.Tickets(f.at.event, item.Number).SoldAs)
	}
}

func (f *findings) noteAttendee(ctx context.Context, booking uint32) error {
	if !f.takesNotes() {
		return nil
	}
	r := f.at.record(ofAttendee, booking)
	if err := f.viewOffice(f.at.group, func(o *boxoffice.Office) { r.Tag = tagOf(o, r) }); err != nil {
		return err
	}
	return f.commit(ctx, directoryGroup, &directory.NoteErased{ID: f.ID, Records: []directory.ErasedRecord{r}})
}
