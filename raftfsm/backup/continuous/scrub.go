package continuous

import (
	"context"
	"slices"
	"time"
)

// Downloads cost money, so these bound one call of scrubber.verify.
const (
	maxModified  = 512       // objects that are new or were overwritten; the latest come first
	scrubObjects = 32        // unmodified objects that are read again
	scrubBytes   = 512 << 10 // bytes of unmodified objects, averaged over calls
)

// scrubber verifies the checksums of a list of objects that grows. It reads those that were written since its last call, and a few
// others in turn, to find corruption that does not change an object's modification time.
type scrubber struct {
	readUpTo time.Time // objects with a later modification time count as new
	// left is how many objects the slow scan has yet to read. It goes backwards, so that appended objects cannot keep it from
	// finishing.
	left   int
	credit int // bytes left for rereading old objects; an overdraft carries over to the next call
	bad    map[string]error
}

// verify reads some of the objects in all. It returns the index and the *badObject of the first that this or an earlier call has
// found bad. If the store fails, it returns 0 and that error.
func (s *scrubber) verify(ctx context.Context, loc *location, all []listed) (first int, _ error) {
	modified := slices.DeleteFunc(slices.Clone(all), func(o listed) bool { return !o.modified.After(s.readUpTo) })
	slices.SortStableFunc(modified, func(a, b listed) int { return a.modified.Compare(b.modified) })
	for _, o := range modified[max(0, len(modified)-maxModified):] {
		if _, err := s.read(ctx, loc, o.name); err != nil {
			return 0, err
		}
		s.readUpTo = o.modified
	}

	// Continue the slow scan within this call's budget.
	s.credit = min(s.credit, 0) + scrubBytes
	for rereads := min(len(all)-len(modified), scrubObjects); rereads > 0 && s.credit > 0; rereads-- {
		if s.left <= 0 || s.left > len(all) {
			s.left = len(all)
		}
		size, err := s.read(ctx, loc, all[s.left-1].name)
		if err != nil {
			return 0, err
		}
		s.left--
		s.credit -= size
	}

	if i := slices.IndexFunc(all, func(o listed) bool { return s.bad[o.name] != nil }); i >= 0 {
		return i, s.bad[all[i].name]
	}
	return 0, nil
}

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
