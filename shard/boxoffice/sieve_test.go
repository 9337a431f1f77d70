package boxoffice

import (
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/frame"
)

// Snapshots have indexes of these hashes. If words change, wordsVersion must change too, or old orders would no longer be found.
func TestHashesInSnapshotsStayAsTheyAre(t *testing.T) {
	order := Order{
		Reference: "Ord 17", Email: "Ann@Example.org", BuyerName: "Jörg O’Neill-Łukasz van der Berg",
		Names: []SeatName{{Name: "Þórdís Straße 山田 太郎"}}, Free: []OrderField{{Key: "club", Value: "Gold 1"}},
	}
	sum := uint64(shard.HolderHash([]byte("customer-7")))
	for w := range order.words {
		sum = frame.Mix(sum, uint64(w))
	}
	if want := uint64(0x33793d9af3b83d84); sum != want {
		t.Errorf("the hashes add up to %#x, want %#x", sum, want)
	}
}
