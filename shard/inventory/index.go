package inventory

import (
	"encoding/binary"
	"hash/maphash"

	"github.com/usherhq/usher/shard/frame"
)

// hashIndex is a hash table with linear probing, over records that are stored elsewhere. Unlike a map, it needs one cache line
// for a lookup, and grows without reading or hashing any key. During a rush nearly every key is new, so these two costs dominate.
type hashIndex struct {
	slots []indexSlot // their number is a power of two, and at most three quarters are in use
	used  int
}

// indexSlot is empty if its hash is 0.
type indexSlot struct{ hash, record uint32 }

const (
	minIndexSlots = 8
	// occupiedBit is set in every hash, so that no hash looks like an empty slot.
	occupiedBit = 1 << 31
)

// find may be called on a nil index.
func (x *hashIndex) find(hash uint32, wanted func(record uint32) bool) *indexSlot {
	if x == nil || x.used == 0 {
		return nil
	}
	mask := uint32(len(x.slots) - 1)
	for i := hash & mask; x.slots[i].hash != 0; i = (i + 1) & mask {
		if slot := &x.slots[i]; slot.hash == hash && wanted(slot.record) {
			return slot
		}
	}
	return nil
}

// add adds a record whose key is not in the index yet.
func (x *hashIndex) add(hash, record uint32) {
	x.used++

	if 4*x.used > 3*len(x.slots) {
		old := x.slots
		x.slots = make([]indexSlot, max(minIndexSlots, 2*len(old)))
		clear(x.slots) // writing fresh memory before reading it saves a page fault on each page
		for _, slot := range old {
			if slot.hash != 0 {
				x.put(slot)
			}
		}
	}
	x.put(indexSlot{hash, record})
}

func (x *hashIndex) put(entry indexSlot) {
	mask := uint32(len(x.slots) - 1)
	i := entry.hash & mask
	for x.slots[i].hash != 0 {
		i = (i + 1) & mask
	}
	x.slots[i] = entry
}

func (x *hashIndex) remove(hash, record uint32) {
	mask := uint32(len(x.slots) - 1)

	gap := hash & mask
	for ; x.slots[gap] != (indexSlot{hash, record}); gap = (gap + 1) & mask {
		if x.slots[gap].hash == 0 {
			return
		}
	}

	// A search stops at an empty slot, so move each later entry whose search crosses the gap into it.
	for i := (gap + 1) & mask; x.slots[i].hash != 0; i = (i + 1) & mask {
		probeDistance := (i - x.slots[i].hash) & mask // from the slot at which the entry's search starts
		gapDistance := (i - gap) & mask
		if probeDistance >= gapDistance {
			x.slots[gap] = x.slots[i]
			gap = i
		}
	}
	x.slots[gap] = indexSlot{}
	x.used--
}

func (x *hashIndex) len() int {
	if x == nil {
		return 0
	}
	return x.used
}

// indexSeed keeps callers from choosing keys that collide. Like the order of a map, it affects no result.
var indexSeed = maphash.MakeSeed()

var keySeeds = [2]uint64{maphash.String(indexSeed, "low"), maphash.String(indexSeed, "high")}

func hashHolder(holder []byte) uint32 { return uint32(maphash.Bytes(indexSeed, holder)) | occupiedBit }

// hashKey returns the index's hash of a Key.Hash. It is much cheaper than maphash, which matters because a claim looks its key up
// several times.
func hashKey(key *[16]byte) uint32 {
	h := frame.Mix(binary.LittleEndian.Uint64(key[:])^keySeeds[0], binary.LittleEndian.Uint64(key[8:])^keySeeds[1])
	return uint32(frame.Mix(h, frame.K3)) | occupiedBit
}
