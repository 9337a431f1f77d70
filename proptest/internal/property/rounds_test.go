package property

import (
	"flag"
	"strconv"
	"testing"
)

func TestRoundsFollowTheBuildTag(t *testing.T) {
	rounds := 2
	checks := "10"
	if full {
		rounds = 50
		checks = "600"
	}
	if got := Rounds(t, "USHER_PROPTEST_EXAMPLE", 2, 50); got != rounds {
		t.Errorf("got %d rounds, want %d", got, rounds)
	}
	for name, want := range map[string]string{"rapid.checks": checks, "rapid.steps": "60", "rapid.seed": strconv.Itoa(FirstSeed(t) + 1)} {
		if got := flag.Lookup(name).Value.String(); got != want {
			t.Errorf("-%s is %s, want %s", name, got, want)
		}
	}
	t.Setenv("USHER_PROPTEST_EXAMPLE", "7")
	if got := Rounds(t, "USHER_PROPTEST_EXAMPLE", 2, 50); got != 7 {
		t.Errorf("got %d rounds, want the 7 from the environment", got)
	}
}
