package machine

import (
	"cmp"
	"slices"
	"sync/atomic"

	"github.com/usherhq/usher/shard/frame"
)

// Wipe overwrites everything in the file except the blocks in keep, so that erased personal data leaves the disk. A wiped block
// stays readable from memory, because a snapshot in progress may need it.
//
// Nothing may be stored after keep was listed, or Wipe would overwrite the new block too.
func (a *diskArchive) Wipe(keep []frame.Stored) error {
	a.ForgetParsed()
	a.mu.Lock()
	defer a.mu.Unlock()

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

	// Copy the unused ranges to memory, for the readers that still refer to them.
	for i := range unused {
		x := &unused[i]
		x.data = make([]byte, x.end-x.at)
		if _, err := a.file.ReadAt(x.data, x.at); err != nil {
			return err
		}
	}
	a.current.copies.Store(&unused)

	// Move the kept blocks to a new generation, and overwrite the rest.
	a.current = &generation{diskArchive: a}
	for _, s := range kept {
		s.in.Store(a.current)
	}
	return a.overwrite(unused)
}

// generation keeps wiped blocks readable while a handle (an inFile) refers to them. Wipe moves the handles that it keeps to a new
// generation, and leaves a copy of the other blocks in the old one, to be collected with its last handle. A list of all handles
// would add a quarter to the memory of an ended event.
type generation struct {
	*diskArchive
	copies atomic.Pointer[[]extent] // the wiped ranges, sorted by offset; set before the file is overwritten
}

type extent struct {
	at, end int64
	data    []byte // set only in generation.copies
}

// copyOf returns nil unless the generation's Wipe has overwritten the range.
func (g *generation) copyOf(at, end int64) []byte {
	copies := g.copies.Load()
	if copies == nil {
		return nil
	}

	i, _ := slices.BinarySearchFunc(*copies, end, func(x extent, end int64) int { return cmp.Compare(x.end, end) })
	if i == len(*copies) || (*copies)[i].at > at {
		return nil
	}
	wiped := &(*copies)[i]
	return wiped.data[at-wiped.at : end-wiped.at]
}

// gaps returns the ranges of a file that no extent covers, in order. It sorts extents.
func gaps(extents []extent, size int64) (found []extent) {
	slices.SortFunc(extents, func(a, b extent) int { return cmp.Compare(a.at, b.at) })
	at := int64(0)
	endOfFile := extent{at: size}
	for _, x := range append(extents, endOfFile) {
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
