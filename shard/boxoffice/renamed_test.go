package boxoffice

import (
	"bytes"
	"slices"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

func TestManyRenamedSeatsFitInACommand(t *testing.T) {
	for seats, perBit := range map[uint32]uint32{163_840: 1, 163_857: 2, seating.MaxSeats: 8} {
		var codes []uint32
		for seat := uint32(0); seat < seats; seat += 16 {
			codes = append(codes, seat)
		}
		for area := range uint32(seating.MaxPlanAreas - 1) {
			codes = append(codes, inventory.AreaCode(area, 1))
		}
		sent := &ChangeChart{Meta: bytes.Repeat([]byte{1}, inventory.MaxMetaLen)}
		c := new(ChangeChart)
		sent.SetRenamed(codes)
		data := fields.Append(nil, sent)
		if err := fields.Read(data, c); err != nil || len(data) > MaxCommand || c.MinVersion() != shard.DesignerVersion {
			t.Fatalf("%d seats take %d bytes, and need version %d: %v", seats, len(data), c.MinVersion(), err)
		}
		sent.Merged = slices.Repeat([]MergedCategory{{seating.MaxPlanGroups, seating.MaxPlanGroups}}, MaxMerged)
		if size := len(fields.Append(nil, sent)); size > MaxCommand || sent.MinVersion() != shard.MergedCategoriesVersion {
			t.Fatalf("with merged categories, %d seats take %d bytes, and need version %d", seats, size, sent.MinVersion())
		}
		for seat := range seats {
			if want := seat%16 < perBit; c.renames(seat) != want {
				t.Fatalf("seat %d of %d is renamed: %t", seat, seats, !want)
			}
		}
		if !c.renames(inventory.AreaCode(0, 3)) || c.renames(inventory.AreaCode(seating.MaxPlanAreas-1, 1)) {
			t.Errorf("beside %d seats, the wrong areas are renamed", seats)
		}
	}
}
