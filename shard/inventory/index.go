package inventory

import (
	"encoding/binary"
	"hash/maphash"

	"github.com/usherhq/usher/shard/frame"
)

// hashIndex finds records that are stored elsewhere. It is a hash table with linear probing, whose slots have only a key's hash
// and a record's number. Unlike a map it needs one cache line for a lookup, and grows without reading or hashing any key. During an
// on-sale nearly every key is new, so these two costs are what counts.
type hashIndex struct {
	slots []indexSlot // a power of two, at most three quarters in use
	used  int
}

type indexSlot struct{ hash, record uint32 } // hash 0: empty

// indexSeed keeps callers from choosing keys that collide. Like the order of a map, it affects no result.
var indexSeed = maphash.MakeSeed()

var keySeeds = [2]uint64{maphash.String(indexSeed, "low"), maphash.String(indexSeed, "high")}

// hashHolder returns a holder's hash, which is never 0.
func hashHolder(holder []byte) uint32 { return uint32(maphash.Bytes(indexSeed, holder)) | 1<<31 }

// hashKey is hashHolder for a Key.Hash. A claim looks its key up several times, and this costs a fraction of a call of maphash.
func hashKey(key *[16]byte) uint32 {
	h := frame.Mix(binary.LittleEndian.Uint64(key[:])^keySeeds[0], binary.LittleEndian.Uint64(key[8:])^keySeeds[1])
	return uint32(frame.Mix(h, frame.K3)) | 1<<31
}

// find returns the slot with this hash whose record is the wanted one, or nil. The index may be nil.
func (x *hashIndex) find(hash uint32, wanted func(record uint32) bool) *indexSlot {
	if x == nil || x.used == 0 {
		return nil
	}
	mask := uint32(len(x.slots) - 1)
	for i := hash & mask; x.slots[i].hash != 0; i = (i + 1) & mask {
		if s := &x.slots[i]; s.hash == hash && wanted(s.record) {
			return s
		}
	}
	return nil
}

// add adds a record whose key is not in the index.
func (x *hashIndex) add(hash, record uint32) {
	x.used++
	if 4*x.used > 3*len(x.slots) {
		old := x.slots
		x.slots = make([]indexSlot, max(8, 2*len(old)))
		clear(x.slots) // writing fresh memory before reading it saves a page fault on each page
		for _, s := range old {
			if s.hash != 0 {
				x.put(s)
			}
		}
	}
	x.put(indexSlot{hash, record})
}

func (x *hashIndex) put(s indexSlot) {
	mask := uint32(len(x.slots) - 1)
	i := s.hash & mask
	for x.slots[i].hash != 0 {
		i = (i + 1) & mask
	}
	x.slots[i] = s
}

// remove removes a record, if it is in the index. Later slots move into the gap, so that no search ends there too early.
func (x *hashIndex) remove(hash, record uint32) {
	mask := uint32(len(x.slots) - 1)
	gap := hash & mask
	for ; x.slots[gap] != (indexSlot{hash, record}); gap = (gap + 1) & mask {
		if x.slots[gap].hash == 0 {
			return
		}
	}
	for i := (gap + 1) & mask; x.slots[i].hash != 0; i = (i + 1) & mask {
		if probeDistance := (i - x.slots[i].hash) & mask; probeDistance >= (i-gap)&mask {
			x.slots[gap] = x.slots[i]
			gap = i
		}
	}
	x.slots[gap] = indexSlot{}
	x.used--
}

// len returns the number of records. The index may be nil.
func (x *hashIndex) len() int {
	if x == nil {
		return 0
	}
	return x.used
}
