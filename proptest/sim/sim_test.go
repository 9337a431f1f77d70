package main

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/proptest/internal/mutation"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

func TestReductionKeepsTheFaultsThatMatter(t *testing.T) {
	p := plan.Default()
	for seed := uint64(1); len(p.Faults) < 20; seed++ {
		p = plan.Draw(seed)
	}
	needed := []plan.Fault{p.Faults[3], p.Faults[14]}
	reduced := reduceFaults(p, func(p plan.Plan) bool {
		return slices.Contains(p.Faults, needed[0]) && slices.Contains(p.Faults, needed[1])
	})
	if !slices.Equal(reduced.Faults, needed) {
		t.Errorf("got %v, want %v", reduced.Faults, needed)
	}
}

// A misspelled name would leave its script unchecked.
func TestScriptsNameMutantsThatExist(t *testing.T) {
	scripts, err := readScripts("testdata/scripts")
	if err != nil {
		t.Fatal(err)
	}
	mutants, err := mutation.Read(mutantsFile)
	if err != nil {
		t.Fatal(err)
	}
	for _, script := range scripts {
		if len(script.kills) == 0 {
			t.Errorf("%s names no mutant, so nothing shows that it can fail", script.name)
		}
		for _, name := range script.kills {
			if !slices.ContainsFunc(mutants, func(m mutation.Mutant) bool { return m.Name == name }) {
				t.Errorf("%s: there is no mutant %q", script.name, name)
			}
		}
	}
}

func TestPatchChangesOnlyItsFunctionOrFails(t *testing.T) {
	const source = "package p\n\nfunc a() {\n\tx()\n}\n\nfunc b() {\n\tx()\n\ty()\n}\n"
	got, err := patch{in: "b", old: `x\(\)`, new: "$0; z()"}.apply([]byte(source))
	if want := "package p\n\nfunc a() {\n\tx()\n}\n\nfunc b() {\n\tx(); z()\n\ty()\n}\n"; err != nil || string(got) != want {
		t.Errorf("got %q, %v", got, err)
	}
	for _, p := range []patch{{in: "a", old: `y\(\)`}, {in: "c", old: `x\(\)`}} {
		if _, err := p.apply([]byte(source)); err == nil {
			t.Errorf("%+v applies", p)
		}
	}
}
