package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/usherhq/usher/proptest/internal/mutation"
)

func openRepository(t *testing.T) *mutation.Module {
	t.Chdir("../..")
	module, err := mutation.Open(".")
	if err != nil {
		t.Fatal(err)
	}
	return module
}

// TestMutantsApply finds the code of every mutant in the source.
func TestMutantsApply(t *testing.T) {
	module := openRepository(t)
	if found, err := filepath.Glob("proptest/*/*/testdata/*mutants.diff"); len(found) != len(suites) {
		t.Fatalf("there are %d suites for the files %v (%v)", len(suites), found, err)
	}
	files := []string{"proptest/sim/testdata/mutants.diff"} // the simulator runs its mutants itself
	for _, s := range suites {
		files = append(files, s.mutantsFile())
	}
	for _, file := range files {
		mutants, err := mutation.Read(file)
		if err != nil {
			t.Fatal(err)
		}
		taken := map[string]bool{} // one name would switch two mutants on
		for _, m := range mutants {
			if _, err := module.Apply(m); err != nil {
				t.Errorf("%s: %v", file, err)
			}
			if taken[m.Name] {
				t.Errorf("%s: two mutants have the name %q", file, m.Name)
			}
			taken[m.Name] = true
		}
	}
}

func TestUnfinishedRunKillsNoMutant(t *testing.T) {
	for _, arg := range []string{"-test.timeout=1ms", "-test.run=Nothing", "-unknown"} {
		if failure, err := verdict(exec.Command(os.Args[0], "-test.run=MutantsApply", arg)); failure != "" || !errors.Is(err, errNoVerdict) {
			t.Errorf("%s: failure %q, error %v, want %v", arg, failure, err, errNoVerdict)
		}
	}
}
