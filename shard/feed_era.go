package shard

import "github.com/usherhq/usher/shard/frame"

// FeedEra returns the feed's current era. A restore from a backup loses the newest changes and uses their numbers again, so it
// begins a new era. If the era differs from the one that a reader saw before, changes that the reader has seen may be missing.
//
// Until the feed begins, the era is computed from the events' salts, which every restore replaces.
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

// PastEra is a linked list of the feed's earlier eras, newest first. The ID of a change depends on the era in which it was made,
// so that the ID survives restores, and no later change gets the ID of a lost change. A PastEra never changes; nil is the empty
// list.
type PastEra struct {
	era   uint64
	last  uint64 // the Seq of its last change that the backup had
	older *PastEra
}

// PastEras returns the eras of the feed before FeedEra.
func (s *State) PastEras() *PastEra { return s.feed.past }

// EraOf returns the era in which the change seq was made, or current if seq is later than all past eras.
func (p *PastEra) EraOf(seq, current uint64) uint64 {
	for ; p != nil && seq <= p.last; p = p.older {
		current = p.era
	}
	return current
}

func (p *PastEra) end() uint64 {
	if p == nil {
		return 0
	}
	return p.last
}

// beginEra takes a random seed. The old era is remembered only if changes were made in it.
func (f *feed) beginEra(seed [32]byte) {
	if f.seq > f.past.end() {
		f.past = &PastEra{era: f.era, last: f.seq, older: f.past}
	}
	f.era = frame.MixBytes(f.era, seed[:])
}

func (p *PastEra) mix(h uint64) uint64 {
	for ; p != nil; p = p.older {
		h = frame.Mix(frame.Mix(h, p.era), p.last)
	}
	return h
}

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

func (f *feed) readPastEra(r *frame.Reader) frame.Kind {
	p := &PastEra{era: r.U64(), last: r.U64(), older: f.past}
	r.Done()
	if p.last <= f.past.end() || p.last > f.seq {
		r.Fail("an era of the feed ends with change %d, after %d and of %d", p.last, f.past.end(), f.seq)
	}
	f.past = p
	return r.Read()
}
