package shard

import "github.com/usherhq/usher/shard/frame"

// The feed lists a group's bookings in the order of their last change, and Seq numbers these changes. A restore from a backup loses
// the newest changes, and their numbers are then used again. This file lets readers tell the two uses apart: each restore begins a
// new "era" of the feed, and a change is identified by its era together with its Seq.

// FeedEra returns the feed's current era. If it differs from the era that a reader saw before, changes that the reader has seen may
// be missing.
//
// The feed begins at the first command that needs it, and has no stored era before that. The era must still change with a restore,
// so until then it is computed from the events' salts. A salt is a value that every restore replaces.
func (s *State) FeedEra() uint64 {
	if s.feed.begun {
		return s.feed.era
	}
	era := uint64(0)
	for _, e := range s.events {
		if salt := e.Salt(); salt != [16]byte{} {
			era = frame.MixBytes(era, salt[:])
		}
	}
	return era
}

// PastEra is a linked list of the feed's earlier eras, newest first. An era ends when the group is restored from a backup. The ID of
// a change depends on the era in which it was made, so that the ID survives restores, and no later change gets the ID of a lost
// change. A PastEra never changes; nil is the empty list.
type PastEra struct {
	era   uint64
	last  uint64 // the Seq of its last change that the backup had
	older *PastEra
}

// PastEras returns the eras of the feed before FeedEra.
func (s *State) PastEras() *PastEra { return s.feed.past }

// EraOf returns the era in which the change seq was made: the oldest era whose last change is not before seq. If seq is later than
// all past eras, EraOf returns current, the feed's present era.
func (p *PastEra) EraOf(seq, current uint64) uint64 {
	for ; p != nil && seq <= p.last; p = p.older {
		current = p.era
	}
	return current
}

// end returns the Seq of the last change in the list's eras, or 0 if the list is empty.
func (p *PastEra) end() uint64 {
	if p == nil {
		return 0
	}
	return p.last
}

// beginEra begins a new era after a restore; seed is random. The old era is remembered only if changes were made in it.
func (f *feed) beginEra(seed [32]byte) {
	if f.seq > f.past.end() {
		f.past = &PastEra{era: f.era, last: f.seq, older: f.past}
	}
	f.era = frame.MixBytes(f.era, seed[:])
}

// mix adds the eras to the digest h.
func (p *PastEra) mix(h uint64) uint64 {
	for ; p != nil; p = p.older {
		h = frame.Mix(frame.Mix(h, p.era), p.last)
	}
	return h
}

// write writes the eras, oldest first.
func (p *PastEra) write(w *frame.Writer) {
	if p == nil {
		return
	}
	p.older.write(w)
	w.Begin(framePastEra)
	w.U64(p.era)
	w.U64(p.last)
	w.End()
}

// readPastEra decodes an era from the current frame (record) of a snapshot, and returns the kind of the next frame.
func (f *feed) readPastEra(r *frame.Reader) frame.Kind {
	p := &PastEra{era: r.U64(), last: r.U64(), older: f.past}
	r.Done()
	if p.last <= f.past.end() || p.last > f.seq {
		r.Fail("an era of the feed ends with change %d, after %d and of %d", p.last, f.past.end(), f.seq)
	}
	f.past = p
	return r.Read()
}
