package seats

import (
	"math/rand/v2"
	"testing"

	"github.com/usherhq/usher/proptest/chance"
)

// TestReplicas runs groups with two to four followers from seeds. It prints the seed of a failure. To
// repeat that run:
//
//	USHER_PROPTEST_SEED=<seed> go test ./proptest/seats -run TestReplicas
func TestReplicas(t *testing.T) {
	t.Parallel()
	if seed := chance.FromEnv(t, "USHER_PROPTEST_SEED", -1); seed >= 0 {
		replay(t, uint64(seed))
		return
	}
	for seed := range uint64(chance.Rounds(t, "USHER_PROPTEST_SEEDS", 3, 30)) {
		replay(t, seed)
	}
	for range chance.Rounds(t, "USHER_PROPTEST_SEEDS", 3, 30) {
		replay(t, uint64(rand.Uint32()))
	}
}

func replay(t *testing.T, seed uint64) {
	t.Helper()
	if err := Simulate(seed, 2+int(seed%3), 400, nil); err != nil {
		t.Fatalf("seed %d: %v", seed, err)
	}
}

// TestReplicasReplay: the same seed gives the same run, so that a printed seed is useful.
func TestReplicasReplay(t *testing.T) {
	run := func() (*Replicas, error) {
		r, err := NewReplicas(chance.Seeded(42), 3)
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
	if len(a.digests) < 50 || len(a.digests) != len(b.digests) || len(a.log) != len(b.log) {
		t.Fatalf("two runs with the same seed differ: %d and %d digests, %d and %d entries", len(a.digests), len(b.digests), len(a.log), len(b.log))
	}
	for i := range a.digests {
		if a.digests[i] != b.digests[i] {
			t.Fatalf("two runs with the same seed differ at index %d: digests %x and %x", i, a.digests[i], b.digests[i])
		}
	}
}
