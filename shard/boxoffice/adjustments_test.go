package boxoffice

import (
	"encoding/binary"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

func TestHistoryOfAdjustmentsIsBounded(t *testing.T) {
	var h adjustments
	h.init()
	keyOf := func(n uint32) *inventory.Key {
		var key inventory.Key
		binary.LittleEndian.PutUint32(key.Hash[:], n)
		return &key
	}
	const records = 700
	deltas := make([]AreaDelta, seating.MaxPlanAreas)
	for n := uint32(1); n <= records; n++ {
		h.append(1, Adjustment{Deltas: deltas, Key: *keyOf(n)})
	}
	const kept = maxHistoryWeight / (recordWeight + seating.MaxPlanAreas)
	if h.oldest != records-kept+1 || len(h.byKey) != kept || h.withKey(keyOf(h.oldest-1)) != nil || h.withKey(keyOf(h.oldest)) == nil {
		t.Errorf("the history begins at %d and has %d keys, want the newest %d of %d", h.oldest, len(h.byKey), kept, records)
	}
	h.forget(1, records)
	if h.get(1) != nil || h.get(h.oldest) == nil {
		t.Error("the pages of dropped records stay, or another is gone")
	}
}
