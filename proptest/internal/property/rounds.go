package property

import (
	"flag"
	"os"
	"strconv"
	"testing"
)

// This file decides how long property tests run, and with which seeds. Plain `go test` plays few rounds, the build tag slow plays many,
// and environment variables override both.

// SeedVariable is the environment variable that moves all models from their fixed seeds to others.
const SeedVariable = "USHER_PROPTEST_SEED"

// FirstSeed returns the number in SeedVariable, or 0.
func FirstSeed(t testing.TB) int {
	t.Helper()
	return FromEnv(t, SeedVariable, 0)
}

// full is set by the build tag slow.
var full bool

// init replaces the defaults of rapid, the property testing library. They suit pure functions, and a state machine needs more steps: with
// 30, a run rarely gets as far as the eviction of an idempotency record. The command line is parsed later, so it overrides these values.
func init() {
	setFlag("rapid.steps", 60)
	setFlag("rapid.checks", 10) // the tag slow raises it

	first, _ := strconv.Atoi(os.Getenv(SeedVariable)) // FirstSeed reports an invalid one
	setFlag("rapid.seed", first+1)                    // for rapid, 0 means a random seed
}

func setFlag(name string, value int) {
	if err := flag.Set(name, strconv.Itoa(value)); err != nil {
		panic(err)
	}
}

// Rounds returns how many rounds a test runs. If the environment variable name is set, its value decides. If not, Rounds returns the
// argument many with the build tag slow, and the argument few without that tag or under the race detector.
func Rounds(t testing.TB, name string, few, many int) int {
	t.Helper()
	if full {
		return FromEnv(t, name, many)
	}
	return FromEnv(t, name, few)
}

// FromEnv returns the number in the environment variable name. If the variable is not set, it returns the default, otherwise. It logs the
// number for the CI script .ci/run, which fails if the number is below the minimum in .ci/rounds.
func FromEnv(t testing.TB, name string, otherwise int) int {
	t.Helper()
	n := otherwise
	if text := os.Getenv(name); text != "" {
		var err error
		n, err = strconv.Atoi(text)
		if err != nil || n < 0 {
			t.Fatalf("%s is %q", name, text)
		}
	}
	t.Logf("%s=%d", name, n)
	return n
}
