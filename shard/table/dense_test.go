package table

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestMapAgainstBuiltIn(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	var m DenseMap
	want := map[uint64]uint32{}
	for range 20_000 {
		key := rng.Uint64N(30)<<32 | 13*rng.Uint64N(20)
		value := rng.Uint32N(3)
		if m.Get(key) != want[key] || m.Len() != len(want) {
			t.Fatalf("key %d has the value %d, want %d; %d keys, want %d", key, m.Get(key), want[key], m.Len(), len(want))
		}
		m.Set(key, value)
		want[key] = value
		if value == 0 {
			delete(want, key)
		}
	}
	if got := slices.Sorted(m.Keys()); !slices.Equal(got, slices.Sorted(maps.Keys(want))) {
		t.Errorf("the keys are %v, want those of %v", got, want)
	}
	for key := range want {
		m.Set(key, 0)
	}
	if m.runs != 0 || slices.ContainsFunc(m.chains, func(r *run) bool { return r != nil }) {
		t.Errorf("an empty map keeps %d entries", m.runs)
	}
}
