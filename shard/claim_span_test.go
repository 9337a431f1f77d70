package shard_test

import (
	"errors"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

func plainSpan(nights int) *shard.Claim {
	c := &shard.Claim{TTL: inventory.MinTTL, Holder: []byte("ada")}
	for night := range uint32(nights) {
		c.Items = append(c.Items, inventory.Item{Event: night, Seats: []uint32{1, 2, 3}})
		c.Settings = append(c.Settings, 1)
	}
	return c
}

func TestEqualNightTakesThreeBytes(t *testing.T) {
	size := func(c *shard.Claim) int {
		encoded, err := new(fields.Fields).Encode(nil, c, c.Op().Number)
		if err != nil {
			t.Fatal(err)
		}
		return len(encoded)
	}
	if more := size(plainSpan(14)) - size(plainSpan(1)); more != 13*3 {
		t.Errorf("13 more nights take %d bytes", more)
	}
}

func TestSpanNeedsAVersionForEachNight(t *testing.T) {
	c := plainSpan(3)
	c.Settings = c.Settings[:2]
	if _, err := new(fields.Fields).Encode(nil, c, c.Op().Number); !errors.Is(err, fields.ErrLimit) {
		t.Errorf("the claim is encoded with %v", err)
	}
}
