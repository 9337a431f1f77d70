package seats

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/proptest/internal/property"
)

// TestGroupsAgainstModel makes holds over several groups, with crashes between any two steps. Each hold
// must be complete or not exist. To run it for longer:
//
//	go test ./proptest/model/seats -run GroupsAgainstModel -rapid.checks=100000
func TestGroupsAgainstModel(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		if _, err := playBundles(property.Rapid(t), 100); err != nil {
			t.Fatal(err)
		}
	})
}

// TestGroupsFromSeeds is the same without rapid, and with longer runs. It also checks how often certain
// things occur; these counts are for at least 160 runs.
func TestGroupsFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Tally{
		"decided 2": 50, "decided 3": 20, "ended as 2": 0, "ended as 3": 50, "ended as 4": 20, "ended as 5": 5, "a guest asked": 5,
		"prepare refused": 20, "commit too late": 3, "died at step 0": 3, "died at step 1": 5, "died at step 2": 3, "died at step 3": 3,
		"late Claim": 5, "late Decide": 5, "late Resolve": 5, "late Ack": 5, "late Begin": 5,
		"late Settle": 5, "late seats: reserved again": 3, "paid 3": 10, "paid 6": 5, "paid 8": 5, "paid 10": 10, "paid 11": 2, pairName(1, 1): 20, pairName(1, 2): 5,
		pairName(2, 2): 10, pairName(4, 5): 3, pairName(5, 5): 5, pairName(9, 6): 10,
	}
	property.Seeds(t, 10, 160, reach, func(d property.Dice) (property.Tally, error) { return playBundles(d, 300) })
}

func FuzzGroups(f *testing.F) {
	for i := range 8 {
		f.Add([]byte{1, byte(i), 3, 20, 0, 1, 2, byte(i * 7), 9, 1, 0, 4, 4, 11, 2, byte(i * 3), 7, 5, 1, 1, 0, 14, 2, 19, 1, 8, 1, 6})
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		d := &property.FuzzDice{Bytes: b}
		x, err := NewBundleRun(d)
		if err == nil {
			err = d.Repeat(x.Step)
		}
		if err == nil {
			err = x.Finish()
		}
		if err != nil {
			t.Fatal(err)
		}
	})
}
