package plant

import (
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/usherhq/usher/proptest/chance"
)

// Bugs is the file with the bugs that a package's tests must notice.
const Bugs = "testdata/bugs.diff"

// gate is the program that runs the tests of all packages.
const gate = "./proptest/gate"

// MustNoticeBug builds the gate with a bug of the test's package, runs it with the arguments, and fails unless the
// gate fails. Because a build takes seconds, it tries only one random bug each time, or as many as
// USHER_PROPTEST_MUTANTS says.
func MustNoticeBug(t *testing.T, args ...string) {
	mustNotice(t, func(t *testing.T, m *Module, bug []Bug) ([]byte, error) { return runGate(t, m, bug, args) })
}

// MustFailTests is MustNoticeBug for packages whose model needs an engine, which would make each build of the gate much slower. It
// builds the tests of the test's own package with the bug, and runs those that match a pattern.
func MustFailTests(t *testing.T, pattern string) {
	mustNotice(t, func(t *testing.T, m *Module, bug []Bug) ([]byte, error) {
		bin := filepath.Join(t.TempDir(), "tests")
		pkg, err := os.Getwd()
		if err == nil {
			err = m.BuildTests(bin, pkg, bug...)
		}
		if err != nil {
			t.Fatal(err)
		}
		return exec.Command(bin, "-test.run", pattern, "-test.failfast", "-test.timeout", "3m").CombinedOutput()
	})
}

func mustNotice(t *testing.T, run func(*testing.T, *Module, []Bug) ([]byte, error)) {
	m, bugs := loadBugs(t)
	for _, i := range rand.Perm(len(bugs))[:min(len(bugs), chance.FromEnv(t, "USHER_PROPTEST_MUTANTS", 1))] {
		t.Run(bugs[i].Name, func(t *testing.T) {
			out, err := run(t, m, bugs[i:i+1])
			if err == nil {
				t.Fatalf("no proof noticed this bug")
			}
			t.Logf("%.300s", out)
		})
	}
}

// MustCompile finds and compiles the code of every bug of the test's package.
func MustCompile(t *testing.T) {
	m, bugs := loadBugs(t)
	if err := m.Check(bugs...); err != nil {
		t.Error(err)
	}
}

// MustPass runs the gate with harmless changes, and fails if the gate reports a bug.
func MustPass(t *testing.T, changes []Bug, args ...string) {
	if out, err := runGate(t, openModule(t), changes, args); err != nil {
		t.Fatalf("%v\n%.1500s", err, out)
	}
}

func runGate(t *testing.T, m *Module, changes []Bug, args []string) ([]byte, error) {
	bin := filepath.Join(t.TempDir(), "gate")
	if err := m.Build(bin, gate, changes...); err != nil {
		t.Fatal(err)
	}
	return exec.Command(bin, args...).CombinedOutput()
}

func loadBugs(t *testing.T) (*Module, []Bug) {
	bugs, err := Read(Bugs)
	if err != nil {
		t.Fatal(err)
	}
	return openModule(t), bugs
}

// openModule returns the module that contains the test's package.
func openModule(t *testing.T) *Module {
	root, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for {
		m, err := Open(root)
		if err == nil {
			return m
		}
		up := filepath.Dir(root)
		if up == root {
			t.Fatal(err)
		}
		root = up
	}
}
