package plan

import (
	"reflect"
	"strings"
	"testing"
)

// The simulator passes each plan to its run as a script, so a setting that a script loses would never be tested.
func TestScriptKeepsTheWholePlan(t *testing.T) {
	drawn := map[Kind]bool{}
	for seed := range uint64(100) {
		want := Draw(seed)
		want.Wants = []Want{{LongestPause, true, 1000}, {"torn write", false, 1}}
		if got, err := Parse(want.String()); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("seed %d: %v\ngot  %#v\nwant %#v", seed, err, got, want)
		}
		for _, f := range want.Faults {
			drawn[f.Kind] = true
		}
	}
	if len(drawn) != len(Kinds()) {
		t.Errorf("of the kinds %v, only these were drawn: %v", Kinds(), drawn)
	}
}

func TestInvalidScriptNamesItsLine(t *testing.T) {
	for _, line := range []string{
		"nodez 3", "nodes three", "at 1s explode n1 for 1s", "at 1s kill for 1s", "at 1s full-disk gateway for 1s", "at soon kill n1 for 1s",
		"at 1s kill n1", "want elections < 3", "want electons <= 3", "want elections <= few",
	} {
		if _, err := Parse("# a comment\n" + line); err == nil || !strings.Contains(err.Error(), "line 2") {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestBoundsIncludeTheirEnds(t *testing.T) {
	for value, want := range map[int][2]bool{1: {true, false}, 2: {true, true}, 3: {false, true}} {
		if got := [2]bool{Want{AtMost: true, N: 2}.Holds(value), Want{N: 2}.Holds(value)}; got != want {
			t.Errorf("%d is at most, and at least, 2: got %v", value, got)
		}
	}
}
