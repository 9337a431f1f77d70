package apikey

import (
	"errors"
	"io"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/opcode"
)

// Revoked is a set of revoked API keys and sessions. The zero value is empty, and a copy is not affected by later changes.
// Sessions are forgotten once they expire, but keys never: only admins revoke them, and each takes 8 bytes.
type Revoked struct {
	ids   []ID         // ascending; replaced, never changed
	until map[ID]int64 // the expiry of each session in ids, unix ms; replaced, never changed
}

// Has reports whether a key is revoked.
func (r *Revoked) Has(key ID) bool {
	if key == 0 || len(r.ids) == 0 {
		return false
	}
	_, found := slices.BinarySearch(r.ids, key)
	return found
}

// Covers reports whether c is a revocation whose keys are all revoked already.
func (r *Revoked) Covers(c opcode.Command) bool {
	switch c := c.(type) {
	case *Revoke:
		return r.Has(c.Key)
	case *RevokeExpiring:
		return !slices.ContainsFunc(c.Keys, func(e Expiring) bool { return !r.Has(e.Key) })
	}
	return false
}

// Add revokes a key.
func (r *Revoked) Add(key ID) {
	if at, found := slices.BinarySearch(r.ids, key); !found {
		r.ids = slices.Concat(r.ids[:at], []ID{key}, r.ids[at:])
	}
}

// AddExpiring applies c, and forgets the revocations that have expired by both the group's time now and the proposer's c.At,
// since either clock may be ahead.
func (r *Revoked) AddExpiring(now int64, c *RevokeExpiring) {
	ids := slices.Clone(r.ids)
	until := make(map[ID]int64, len(r.until)+len(c.Keys))
	maps.Copy(until, r.until)
	for _, e := range c.Keys {
		if !r.Has(e.Key) {
			ids = append(ids, e.Key)
			until[e.Key] = e.Until
		}
	}

	slices.Sort(ids)
	r.until = until
	r.ids = slices.DeleteFunc(slices.Compact(ids), func(key ID) bool {
		end, expires := until[key]
		if expires && end <= min(now, c.At) {
			delete(until, key)
			return true
		}
		return false
	})
}

// Empty reports whether no key is revoked.
func (r *Revoked) Empty() bool { return len(r.ids) == 0 }

// Digest returns a hash that is equal for equal sets; 0 for an empty one.
func (r *Revoked) Digest() (h uint64) {
	for _, key := range r.ids {
		h = frame.Mix(h, uint64(key))
		if end, expires := r.until[key]; expires {
			h = frame.Mix(h, uint64(end))
		}
	}
	return h
}

// Magic is how the snapshot of a set begins.
const Magic = "USHERKEY"

const (
	frameKeys frame.Kind = 1
	maxFrame             = 64 << 20
	withEnds             = 1 << 31 // a flag in the count of keys: each key is followed by its expiry, or by 0
)

// ErrBadSnapshot is wrapped by the errors of Restore.
var ErrBadSnapshot = errors.New("usher: corrupt snapshot of revoked keys")

// WriteTo writes the snapshot.
func (r Revoked) WriteTo(w io.Writer) (int64, error) {
	f := frame.NewWriter(w)
	f.Begin(frameKeys)
	f.Raw([]byte(Magic))
	count := uint32(len(r.ids))
	if len(r.until) > 0 {
		count |= withEnds
	}
	f.U32(count)
	for _, key := range r.ids {
		f.U64(uint64(key))
		if count&withEnds != 0 {
			f.U64(uint64(r.until[key]))
		}
	}
	f.End()
	return f.Written(), f.Err
}

// Restore reads the snapshot of a set that is not empty.
func Restore(from io.Reader) (r Revoked, _ error) {
	f := frame.NewReader(from, maxFrame, ErrBadSnapshot)
	if f.Read() != frameKeys || string(f.Take(len(Magic))) != Magic {
		f.Fail("this is not a list of revoked keys")
	}
	count := f.U32()
	if count&withEnds != 0 {
		r.until = map[ID]int64{}
	}

	last := ID(0)
	for left := count &^ withEnds; f.Err == nil && left > 0; left-- {
		key := ID(f.U64())
		if key <= last {
			f.Fail("the keys are out of order")
		}
		r.ids = append(r.ids, key)
		last = key
		if r.until == nil {
			continue
		}
		if end := f.I64(); end != 0 {
			r.until[key] = end
		}
	}
	f.Done()
	if r.Empty() {
		f.Fail("it has no keys")
	}
	return r, f.Err
}
