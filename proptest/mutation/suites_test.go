//go:build slow && !race

package mutation

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/chance"
)

// suite is a package of proptest that must kill the mutants in its testdata/mutants.diff.
type suite struct {
	name string

	// seeds is the most runs that the gate makes. It stops at the first run that fails, so a high limit costs little. With 40
	// runs, a mutant that one run in thirty kills would survive one time in four.
	seeds string

	// tests, if set, selects tests of the suite to run in place of the gate. It is for models that need an engine, which
	// would make every build of the gate much slower.
	tests string
	env   string // a variable for those tests, as NAME=value
}

var suites = []suite{
	{name: "seats", seeds: "2000"},
	{name: "boxoffice", seeds: "2000"},
	{name: "rooms", seeds: "2000"},
	{name: "checkout", seeds: "40000"},
	{name: "venues", tests: "^TestVenuesFromSeeds$"},
	{name: "features", tests: "^TestFeaturesFromSeeds$", env: "USHER_PROPTEST_SEEDS=200"},
	{name: "blocks", tests: "^TestBlocksFromSeeds$"},
	{name: "claims", tests: "^Test(ClaimsAgainstModel|LostClaimsStayOutOfTheLog)$"},
}

func openRepository(t *testing.T) *Module {
	m, err := Open("../..")
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// eachSuite runs a subtest with the mutants of each suite.
func eachSuite(t *testing.T, test func(*testing.T, suite, []Mutant)) {
	t.Parallel()
	for _, s := range suites {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			mutants, err := Read(filepath.Join("..", s.name, "testdata", "mutants.diff"))
			if err != nil {
				t.Fatal(err)
			}
			test(t, s, mutants)
		})
	}
}

// run builds a suite with a mutant, and runs it. It returns the output, and whether the suite failed.
func (s suite) run(t *testing.T, mutant Mutant) (out []byte, failed bool) {
	m, bin := openRepository(t), filepath.Join(t.TempDir(), s.name)
	build, pkg, args := m.Build, "./proptest/mutation/gate", []string{"-seeds", s.seeds, s.name}
	if s.tests != "" {
		build, pkg, args = m.BuildTests, "./proptest/"+s.name, []string{"-test.run", s.tests, "-test.failfast", "-test.timeout", "10m"}
	}
	if err := build(bin, pkg, mutant); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(bin, args...)
	cmd.Env = append(cmd.Environ(), strings.Fields(s.env)...)
	out, failed, err := verdict(cmd)
	if err != nil {
		t.Fatalf("%v\n%.1500s", err, out)
	}
	return out, failed
}

var errNoVerdict = errors.New("the suite was stopped before it had passed or failed")

// verdict runs a suite's program, and reports whether the suite failed. A timeout or a signal is errNoVerdict: if it counted
// as a failure, a slow machine would kill every mutant.
func verdict(cmd *exec.Cmd) (out []byte, failed bool, err error) {
	out, err = cmd.CombinedOutput()
	switch exit, exited := errors.AsType[*exec.ExitError](err); {
	case !exited:
		return out, false, err
	case !exit.Exited() || bytes.Contains(out, []byte("panic: test timed out")):
		return out, false, errNoVerdict
	}
	return out, true, nil
}

func TestTimeoutKillsNoMutant(t *testing.T) {
	t.Parallel()
	out, failed, err := verdict(exec.Command(os.Args[0], "-test.run", "^TestMutantsCompile$", "-test.timeout", "1ms"))
	if failed || !errors.Is(err, errNoVerdict) {
		t.Errorf("failed %t, error %v, want %v\n%.300s", failed, err, errNoVerdict, out)
	}
}

// TestMutantsCompile finds the code of every mutant in the source, and type-checks the result.
func TestMutantsCompile(t *testing.T) {
	eachSuite(t, func(t *testing.T, _ suite, mutants []Mutant) {
		if err := openRepository(t).Check(mutants...); err != nil {
			t.Error(err)
		}
	})
	t.Run("sim", func(t *testing.T) { // the simulator runs its mutants itself
		mutants, err := Read("../sim/testdata/mutants.diff")
		if err == nil {
			err = openRepository(t).Check(mutants...)
		}
		if err != nil {
			t.Error(err)
		}
	})
}

// TestMutantsAreKilled fails if a suite passes with a mutant. A build takes seconds, so it tries one random mutant of each
// suite, or as many as USHER_PROPTEST_MUTANTS says.
func TestMutantsAreKilled(t *testing.T) {
	eachSuite(t, func(t *testing.T, s suite, mutants []Mutant) {
		n := min(len(mutants), chance.FromEnv(t, "USHER_PROPTEST_MUTANTS", 1))
		for _, i := range rand.Perm(len(mutants))[:n] {
			t.Run(mutants[i].Name, func(t *testing.T) {
				out, killed := s.run(t, mutants[i])
				if !killed {
					t.Fatal("the mutant survived")
				}
				t.Logf("%.300s", out)
			})
		}
	})
}

// TestWaitlistServedInSmallSteps interrupts the offers to a waiting list after each party. That is an equivalent mutant, so the
// model must accept it.
func TestWaitlistServedInSmallSteps(t *testing.T) {
	t.Parallel()
	smallSteps := Mutant{Dir: "shard/boxoffice", In: "entryWork", Code: "10_000", Becomes: "1"}
	if out, failed := (suite{name: "boxoffice", seeds: "200"}).run(t, smallSteps); failed {
		t.Fatalf("%.1500s", out)
	}
}

// TestRoomsDrawnInSmallPieces makes even a small draw take many steps, so that commands come in between. That is an
// equivalent mutant, so the model must accept it.
func TestRoomsDrawnInSmallPieces(t *testing.T) {
	t.Parallel()
	smallPieces := Mutant{
		Dir: "waitroom", In: "scanPiece", Code: "1 << 18", Becomes: "5",
		Also: []Mutant{{Dir: "waitroom", In: "drawPiece", Code: "1 << 16", Becomes: "3"}},
	}
	if out, failed := (suite{name: "rooms", seeds: "40"}).run(t, smallPieces); failed {
		t.Fatalf("%.1500s", out)
	}
}
