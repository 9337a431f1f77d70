//go:build slow

package transport

import (
	"fmt"
	"testing"
)

func TestGreedyNetworkWithMoreSeeds(t *testing.T) {
	for seed := uint64(2); seed < 10; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { playGreedy(t, seed, 2000) })
	}
}
