package seats

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
)

// TestReplicas runs groups with two to four followers.
func TestReplicas(t *testing.T) {
	t.Parallel()
	property.Seeds(t, 2, 60, nil, func(d property.Dice) (property.Tally, error) {
		r, err := NewReplicas(d, 2+d.Roll(3))
		if err != nil {
			return nil, err
		}
		return nil, property.Play(400, r.Step, r.CatchUp)
	})
}

// TestReplicasReplay: the same seed gives the same run, so that a printed seed is useful.
func TestReplicasReplay(t *testing.T) {
	run := func() (*Replicas, error) {
		r, err := NewReplicas(property.Seeded(42), 3)
		for i := 0; err == nil && i < 300; i++ {
			err = r.Step()
		}
		return r, err
	}
	a, errA := run()
	b, errB := run()
	if errA != nil || errB != nil {
		t.Fatal(errA, errB)
	}
	if len(a.digests) < 50 || !slices.Equal(a.digests, b.digests) || len(a.log) != len(b.log) {
		t.Fatalf("two runs with the same seed have %d and %d entries, and the digests\n%x\n%x", len(a.log), len(b.log), a.digests, b.digests)
	}
}
