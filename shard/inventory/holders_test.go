package inventory

import (
	"math/rand/v2"
	"testing"
)

func TestHoldersAreHashedWhileTheyChange(t *testing.T) {
	hash := func(holder []byte) [16]byte { return [16]byte{holder[0]} }
	for seed := range uint64(50) {
		rng := rand.New(rand.NewPCG(seed, 0))
		e := &Event{holders: new(holderCounts)}
		for step := range 100 {
			holder := []byte{byte(rng.IntN(20))}
			e.holders.add(holder, rng.IntN(3)-int(e.holders.of(holder)))
			if step > 40 && rng.IntN(4) == 0 && e.HashHolders(hash, 1) > 1 {
				t.Fatal("the limit was exceeded")
			}
		}
		for id := range byte(20) {
			if got, want := e.SeatsByHash(hash, [16]byte{id}), e.holders.of([]byte{id}); got != want {
				t.Fatalf("seed %d: holder %d has %d seats, and %d by its hash", seed, id, want, got)
			}
		}
	}
}
