package property

import (
	"fmt"
	"maps"
	"slices"
	"testing"
)

// Run is one random test: real code and its model side by side, with the actions that change both.
type Run interface {
	Dice
	Actions() map[string]func() error
	Verify() error // called after each action
	Thaw() error   // called at the end: frozen values must not have changed
}

// Stepper returns a function that takes a random action of a run, and then verifies the run.
func Stepper(x Run) func() error {
	actions := x.Actions()
	names := slices.Sorted(maps.Keys(actions)) // sorted, so that only the dice decide
	return func() error {
		name := Pick(x, names...)
		if err := actions[name](); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if err := x.Verify(); err != nil {
			return fmt.Errorf("after %s: %w", name, err)
		}
		return nil
	}
}

func Play(steps int, step, finish func() error) error {
	for i := range steps {
		if err := step(); err != nil {
			return fmt.Errorf("step %d: %w", i, err)
		}
	}
	return finish()
}

// Fuzz lets a fuzzer play runs that begin with open.
func Fuzz[R Run](f *testing.F, open func(Dice) (R, error)) {
	for i := range 8 {
		f.Add([]byte{byte(i), 3, 20, 0, 1, 2, byte(i * 7), 9, 1, 0, 4, 4, 11, 2, byte(i * 3), 7, 5, 1, 1, 0, 14, 2, 19, 1, 8, 1, 6})
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		d := &FuzzDice{Bytes: b}
		x, err := open(d)
		if err == nil {
			err = d.Repeat(Stepper(x))
		}
		if err == nil {
			err = x.Thaw()
		}
		if err != nil {
			t.Fatal(err)
		}
	})
}

// Tally counts how often each case has occurred, to show that a generator reaches it.
type Tally map[string]int

// Seeds calls play for consecutive seeds from [FirstSeed] on, as many as [Rounds] gives for USHER_PROPTEST_SEEDS.
//
// reach is the minimum total for each case. It is checked only if at least many seeds were played, and only for the default
// seeds, because others may miss a rare case by chance.
func Seeds(t *testing.T, few, many int, reach Tally, play func(d Dice) (Tally, error)) {
	t.Helper()
	first := FirstSeed(t)
	seeds := Rounds(t, "USHER_PROPTEST_SEEDS", few, many)
	sum := Tally{}
	for seed := first; seed < first+seeds; seed++ {
		tally, err := play(Seeded(uint64(seed)))
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		for what, n := range tally {
			sum[what] += n
		}
	}
	mustReach := first == 0 && seeds >= many
	for what, least := range reach {
		if mustReach && sum[what] < least {
			t.Errorf("%s: occurred %d times, want at least %d", what, sum[what], least)
		}
	}
	t.Log(sum)
}

func Once(cases ...string) Tally {
	tally := Tally{}
	for _, what := range cases {
		tally[what] = 1
	}
	return tally
}
