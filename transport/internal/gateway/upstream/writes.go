package upstream

import (
	"context"
	"hash/maphash"
	"net/netip"
	"sync/atomic"

	"github.com/usherhq/usher/engine"
)

// Writes lets callers read their own writes from mirrors and caches. It numbers the writes that pass through the gateway: a copy
// that was requested when Count was n shows the writes up to n.
//
// Callers are told apart by a hash of their address, because public reads have no credentials. A collision costs only a wait for
// the other's writes.
type Writes struct {
	count atomic.Uint64
	all   atomic.Uint64          // the last write that everybody must see
	last  [1 << 16]atomic.Uint64 // the last write, by the address's hash
}

var seed = maphash.MakeSeed()

func (w *Writes) slot(a netip.Addr) *atomic.Uint64 {
	return &w.last[maphash.Comparable(seed, a.As16())%uint64(len(w.last))]
}

func (w *Writes) note(from netip.Addr) { raise(w.slot(from), w.count.Add(1)) }

// Invalidate makes all later reads show what the upstream has now.
func (w *Writes) Invalidate() { raise(&w.all, w.count.Add(1)) }

func raise(v *atomic.Uint64, to uint64) {
	for {
		old := v.Load()
		if old >= to || v.CompareAndSwap(old, to) {
			return
		}
	}
}

func (w *Writes) Count() uint64 { return w.count.Load() }

// Of returns the number of the last write that the caller in ctx must see. A caller without an address, such as another gateway, may have
// made any of the writes, and so must see them all.
func (w *Writes) Of(ctx context.Context) uint64 {
	if a := engine.CallerFrom(ctx).Address; a.IsValid() {
		return max(w.slot(a).Load(), w.all.Load())
	}
	return w.Count()
}
