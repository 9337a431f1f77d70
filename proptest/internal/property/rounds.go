package property

import (
	"flag"
	"os"
	"strconv"
	"testing"
)

// SeedVariable is the environment variable that moves all models from their fixed seeds to others.
const SeedVariable = "USHER_PROPTEST_SEED"

func FirstSeed(t testing.TB) int {
	t.Helper()
	return FromEnv(t, SeedVariable, 0)
}

var full bool

// init raises rapid's default of 30 steps, with which a run rarely reaches the eviction of an idempotency record. The command
// line is parsed later, and overrides these values.
func init() {
	setFlag("rapid.steps", 60)
	setFlag("rapid.checks", 10)

	first, _ := strconv.Atoi(os.Getenv(SeedVariable)) // FirstSeed reports an invalid one
	setFlag("rapid.seed", first+1)                    // for rapid, 0 means a random seed
}

func setFlag(name string, value int) {
	if err := flag.Set(name, strconv.Itoa(value)); err != nil {
		panic(err)
	}
}

// Rounds returns the number in the environment variable name, if it is set. The default is many with the build tag slow, and few
// without it or under the race detector.
func Rounds(t testing.TB, name string, few, many int) int {
	t.Helper()
	if full {
		return FromEnv(t, name, many)
	}
	return FromEnv(t, name, few)
}

// FromEnv returns the number in the environment variable name, or the argument otherwise if it is unset. It logs the number for
// .ci/run, which enforces the minimums in .ci/rounds.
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
