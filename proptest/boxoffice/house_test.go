package boxoffice

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

func TestOfficeAgainstModel(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		h, err := NewHouse(chance.Rapid(t))
		if err != nil {
			t.Fatal(err)
		}
		chance.Repeat(t, h, &h.Dice)
	})
}

// TestOfficeFromSeeds makes longer runs, and shows that the steps reach what they are for.
func TestOfficeFromSeeds(t *testing.T) {
	t.Parallel()
	seen := make(map[string]int)
	const enough = 100 // to reach every case
	seeds := chance.Rounds(t, "USHER_PROPTEST_SEEDS", 10, enough)
	for seed := range uint64(seeds) {
		h, err := Play(chance.Seeded(seed), 200)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		for what, n := range h.Seen {
			seen[what] += n
		}
	}
	t.Log(seen)
	for _, what := range []string{
		"sold", "late money", "imported", "some tickets cancelled", "move", "refunded move", "paid move", "failed move", "moved inside", "resold", "taken back",
		"given back from inside", "undone", "offered", "seats taken out", "refunded with the event", "archived",
		boxoffice.ErrVoucherUsedUp.Error(), boxoffice.ErrAlreadyCheckedIn.Error(), boxoffice.ErrTicketEnded.Error(),
		boxoffice.ErrEventCancelled.Error(), boxoffice.ErrSettingsChanged.Error(), shard.ErrPaymentOpen.Error(),
	} {
		if seen[what] == 0 && seeds >= enough {
			t.Errorf("never happened: %s", what)
		}
	}
}
