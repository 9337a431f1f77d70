package continuous

import (
	"context"
	"slices"
	"time"
)

// This file finds corrupt objects in the backup's store by downloading them and verifying their checksums. Downloads cost money,
// so each call reads the new objects and only a few of the old ones.

// The bounds of one call of scrubber.verify.
const (
	maxModified  = 512       // objects that are new or were overwritten; the latest come first
	scrubObjects = 32        // unmodified objects that are read again
	scrubBytes   = 512 << 10 // bytes of unmodified objects, averaged over calls
)

// scrubber verifies the checksums of a list of objects that grows. It reads those that were written since its last call, and a few
// others in turn, to find corruption that does not change an object's modification time.
type scrubber struct {
	readUpTo time.Time // objects with a later modification time count as new
	// left is how many objects the slow scan of old objects has yet to read. The scan goes from the end of the list to its start, so
	// objects that are appended meanwhile cannot keep it from finishing.
	left   int
	credit int              // bytes left for rereading old objects; an overdraft carries over to the next call
	bad    map[string]error // the corrupt or missing objects, by name
}

// verify reads some of the objects in all, and reports on the whole list. If an object is known to be corrupt or missing, from
// this call or an earlier one, verify returns the index of the first such object and a *badObject. If the store fails, it returns
// 0 and that error.
func (s *scrubber) verify(ctx context.Context, loc *location, all []listed) (first int, _ error) {
	// Read the objects that were written since the last call.
	modified := slices.DeleteFunc(slices.Clone(all), func(o listed) bool { return !o.modified.After(s.readUpTo) })
	slices.SortStableFunc(modified, func(a, b listed) int { return a.modified.Compare(b.modified) })
	for _, o := range modified[max(0, len(modified)-maxModified):] {
		if _, err := s.read(ctx, loc, o.name); err != nil {
			return 0, err
		}
		s.readUpTo = o.modified
	}

	// Continue the slow scan over all objects, as far as this call's budget allows.
	s.credit = min(s.credit, 0) + scrubBytes
	for rereads := min(len(all)-len(modified), scrubObjects); rereads > 0 && s.credit > 0; rereads-- {
		if s.left <= 0 || s.left > len(all) { // begin a new scan at the end of the list
			s.left = len(all)
		}
		size, err := s.read(ctx, loc, all[s.left-1].name)
		if err != nil {
			return 0, err
		}
		s.left--
		s.credit -= size
	}

	// Report the first bad object, whichever call has found it.
	if i := slices.IndexFunc(all, func(o listed) bool { return s.bad[o.name] != nil }); i >= 0 {
		return i, s.bad[all[i].name]
	}
	return 0, nil
}

// read notes whether an object is intact, and returns its size as far as that is known.
func (s *scrubber) read(ctx context.Context, loc *location, name string) (size int, _ error) {
	o, err := loc.get(ctx, name)
	if err == nil {
		delete(s.bad, name)
		return len(o.payload), nil
	}
	if !isBad(err) { // the store has failed, which says nothing about the object
		return 0, err
	}
	if s.bad == nil {
		s.bad = make(map[string]error)
	}
	s.bad[name] = err
	return 0, nil
}
