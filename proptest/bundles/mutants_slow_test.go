//go:build slow

package bundles

import (
	"testing"

	"github.com/usherhq/usher/proptest/chance"
)

func TestGroupsKillEveryMutant(t *testing.T) {
	t.Parallel()
	for name, mutate := range groupMutants {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(groupSeeds) {
				x, err := NewRun(chance.Seeded(seed))
				if err == nil {
					x.changeOp = mutate
					err = chance.Play(200, x.Step, x.Finish)
				}
				if err != nil {
					t.Logf("killed with seed %d: %.300v", seed, err)
					return
				}
			}
			t.Fatalf("%d runs did not kill this mutant", groupSeeds)
		})
	}
}
