package upstream

import (
	"context"
	"hash/maphash"
	"net/netip"
	"sync/atomic"

	"github.com/usherhq/usher/engine"
)

// Writes lets the callers of a gateway read their own writes, although reads are served from copies: mirrored seats and cached responses.
// It numbers the writes that pass through the gateway. A copy that was requested when Count was n shows the writes up to n. Only a caller
// who has made a later write must wait for a refresh.
//
// Callers are told apart by address, because public reads have no credentials. Each address is hashed to a slot. If two addresses get the
// same slot, each also waits for the other's writes, which costs time but is still correct.
type Writes struct {
	count atomic.Uint64
	all   atomic.Uint64          // the last write that everybody must see
	last  [1 << 16]atomic.Uint64 // the number of the last write from each address, by the address's hash
}

var seed = maphash.MakeSeed()

func (w *Writes) slot(a netip.Addr) *atomic.Uint64 {
	return &w.last[maphash.Comparable(seed, a.As16())%uint64(len(w.last))]
}

// note numbers a new write from an address.
func (w *Writes) note(from netip.Addr) { raise(w.slot(from), w.count.Add(1)) }

// Invalidate makes all later reads show what the upstream has now.
func (w *Writes) Invalidate() { raise(&w.all, w.count.Add(1)) }

// raise sets v to the given value, unless v is already greater.
func raise(v *atomic.Uint64, to uint64) {
	for {
		old := v.Load()
		if old >= to || v.CompareAndSwap(old, to) {
			return
		}
	}
}

// Count returns the number of the last write.
func (w *Writes) Count() uint64 { return w.count.Load() }

// Of returns the number of the last write that the caller in ctx must see. A caller without an address, such as another gateway, may have
// made any of the writes, and so must see them all.
func (w *Writes) Of(ctx context.Context) uint64 {
	if a := engine.CallerFrom(ctx).Address; a.IsValid() {
		return max(w.slot(a).Load(), w.all.Load())
	}
	return w.Count()
}
