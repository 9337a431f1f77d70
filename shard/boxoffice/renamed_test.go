package boxoffice

import (
	"bytes"
	"slices"
	"testing"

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
		if err := fields.Read(data, c); err != nil || len(data) > MaxCommand {
			t.Fatalf("%d seats take %d bytes: %v", seats, len(data), err)
		}
		sent.Merged = slices.Repeat([]MergedCategory{{seating.MaxPlanGroups, seating.MaxPlanGroups}}, MaxMerged)
		if size := len(fields.Append(nil, sent)); size > MaxCommand {
			t.Fatalf("with merged categories, %d seats take %d bytes", seats, size)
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
