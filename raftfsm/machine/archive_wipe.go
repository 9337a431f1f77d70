package machine

import (
	"cmp"
	"slices"
	"sync/atomic"

	"github.com/usherhq/usher/shard/frame"
)

// This file overwrites stale data in the archive's file, so that erased personal data leaves the disk. The archive holds the ended
// events that were evicted from memory.

// generation keeps wiped data readable for as long as something refers to it. Each stored value (inFile) points to a generation.
// Wipe moves the values that it keeps to a new generation, and leaves an in-memory copy of the rest in the old one, which the
// garbage collector frees with the last wiped value. A list of all values would add a quarter to the memory of an ended event.
type generation struct {
	*diskArchive
	copies atomic.Pointer[[]extent] // by position; set before the file is overwritten
}

// extent is a range of bytes in the archive's file.
type extent struct {
	at, end int64
	data    []byte // only in generation.copies
}

// copyOf returns the bytes of the file from at to end if the generation's Wipe has overwritten them, and otherwise nil.
func (g *generation) copyOf(at, end int64) []byte {
	copies := g.copies.Load()
	if copies == nil {
		return nil
	}
	i, _ := slices.BinarySearchFunc(*copies, end, func(x extent, end int64) int { return cmp.Compare(x.end, end) })
	if i == len(*copies) || (*copies)[i].at > at {
		return nil
	}
	x := &(*copies)[i]
	return x.data[at-x.at : end-x.at]
}

// Wipe overwrites everything in the file except for keep. The file is only appended to, so it has the old versions of events that
// were reloaded and changed. Whatever is still referenced stays readable, from memory: a snapshot in flight may need it.
// Nothing may be stored between the moment at which keep was listed and the call.
func (a *diskArchive) Wipe(keep []frame.Stored) error {
	a.ForgetParsed()
	a.mu.Lock()
	defer a.mu.Unlock()

	// Find the ranges that are neither kept nor wiped already.
	var kept []*inFile
	spared := slices.Clone(a.wiped)
	for _, stored := range keep {
		if s, ok := stored.(*inFile); ok && s.in.Load() == a.current {
			kept = append(kept, s)
			spared = append(spared, extent{at: s.at, end: s.end()})
		}
	}
	unused := gaps(spared, a.size)
	if len(unused) == 0 {
		return nil
	}

	// Copy them to memory, for the readers that still refer to them.
	for i := range unused {
		x := &unused[i]
		x.data = make([]byte, x.end-x.at)
		if _, err := a.file.ReadAt(x.data, x.at); err != nil {
			return err
		}
	}
	a.current.copies.Store(&unused)

	// Move the kept values to a new generation, and overwrite the rest.
	a.current = &generation{diskArchive: a}
	for _, s := range kept {
		s.in.Store(a.current)
	}
	return a.overwrite(unused)
}

// gaps returns the ranges of a file of this size that none of the extents covers, by position. It sorts the extents.
func gaps(extents []extent, size int64) (found []extent) {
	slices.SortFunc(extents, func(a, b extent) int { return cmp.Compare(a.at, b.at) })
	at := int64(0)
	for _, x := range append(extents, extent{at: size}) {
		if x.at > at {
			found = append(found, extent{at: at, end: x.at})
		}
		at = max(at, x.end)
	}
	return found
}

// overwrite fills extents with zeros. After an error, the next Wipe finds them again.
func (a *diskArchive) overwrite(extents []extent) error {
	for _, x := range extents {
		if _, err := a.file.WriteAt(make([]byte, x.end-x.at), x.at); err != nil {
			return err
		}
	}
	if err := a.file.Sync(); err != nil {
		return err
	}
	for _, x := range extents {
		a.wiped = append(a.wiped, extent{at: x.at, end: x.end})
	}
	return nil
}
