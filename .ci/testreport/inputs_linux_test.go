package main

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// These tests check Usher's own .ci/inputs.

const repository = "../.."

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func textOf(name string) string { return string(must(os.ReadFile(path.Join(repository, name)))) }

// filesOf returns the files of the repository that match the patterns. It does not ask git, whose reads the runner cannot see.
func filesOf(patterns ...string) (names []string) {
	err := fs.WalkDir(os.DirFS(repository), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (name == ".git" || entry.Name() == "node_modules"):
			return fs.SkipDir
		case !entry.IsDir() && (rules{"": patterns}).has("", name):
			names = append(names, name)
		}
		return nil
	})
	return must(names, err)
}

func TestAnEditRepeatsTheStepsThatReadIt(t *testing.T) {
	declared := must(readRules(repository))
	const product = "acme browser build changed_mutants clients console disaster embedder generated javascript orders page proxies shop sim sites staticcheck vet"
	const linters = "effects format modules staticcheck vet"
	for file, want := range map[string]string{
		"engine/claim.go":                        product + " " + linters,
		"docs/reference/gate.md":                 product,
		".ci/shop/project":                       product,
		"transport/charts/testdata/hall.xlsx":    product,
		".ci/steps/tests.sh":                     product + " " + linters,
		"README.md":                              "embedder generated",
		"engine/fixture_test.go":                 linters + " embedder",
		"proptest/cluster/main_test.go":          linters,
		"proptest/model/seats/shard_test.go":     linters + " changed_mutants",
		"proptest/sim/testdata/mutants.diff":     "changed_mutants sim",
		"shard/testdata/snapshot_v3.bin":         "",
		"proptest/browser/page/seasons.test.js":  "javascript page",
		"proptest/browser/shop/support/guide.js": "browser console javascript page shop sites",
		".ci/clients/backend.test.ts":            "clients javascript",
	} {
		got := slices.DeleteFunc(declared.steps("step"), func(step string) bool { return !declared.stepReads(step, file) })
		if !slices.Equal(got, sortedSet(strings.Fields(want))) || textOf(file) == "" {
			t.Errorf("%s must exist, and be an input of %q, but is one of %q", file, want, got)
		}
	}
}

// TestInputsNameWhatExists finds a step or a file that was renamed.
func TestInputsNameWhatExists(t *testing.T) {
	declared := must(readRules(repository))
	scripts := ""
	for _, name := range filesOf(".ci/steps") {
		scripts += textOf(name)
	}
	steps := slices.Concat(declared.steps("step"), declared.steps("subject"), declared["divided"], declared["always"], declared["rewrites"])
	for _, step := range steps {
		if !strings.Contains(scripts, "\n"+step+"() ") {
			t.Errorf("%s is not a step", step)
		}
	}

	for rule, words := range declared {
		for _, word := range words {
			if !strings.Contains(word, "/") || strings.Contains(word, "*") {
				continue
			}
			if _, err := os.Stat(path.Join(repository, strings.TrimPrefix(word, "!"))); err != nil {
				t.Errorf("%s: %v", rule, err)
			}
		}
	}
}

// TestOtherProcessesReadOnlyTheProduct looks for paths of another directory's testdata, and for imports of JavaScript test files.
// The runner does not see it if node or a child process opens one, so the file must be among the declared inputs.
func TestOtherProcessesReadOnlyTheProduct(t *testing.T) {
	declared := must(readRules(repository))
	quoted := regexp.MustCompile("[\"'`]([\\w./-]*(?:/testdata[\\w./-]*|\\.test\\.m?[jt]s))[\"'`]")
	found := 0
	for _, source := range filesOf("*.go", "*.js", "*.mjs", "!*/dist", "!.ci/testreport") {
		text := textOf(source)
		if !strings.Contains(text, "/testdata") && !strings.Contains(text, ".test.") {
			continue
		}
		for _, m := range quoted.FindAllStringSubmatch(text, -1) {
			for _, name := range []string{path.Join(path.Dir(source), m[1]), m[1]} {
				if _, err := os.Stat(path.Join(repository, name)); err != nil || matches(path.Dir(source)+"/testdata", name) {
					continue
				}
				found++
				if !declared.has("set product", name) && !declared.has("package "+path.Dir(source), name) {
					t.Errorf("%s reads %s: add that to the set fixtures in .ci/inputs, or to a line for the package", source, name)
				}
			}
		}
	}
	if found == 0 {
		t.Error("no file names the testdata of another directory")
	}
}

func TestGeneratedReadsTheTestsThatGenerate(t *testing.T) {
	declared := must(readRules(repository))
	for _, name := range filesOf("*.go", "!.ci/testreport") {
		tests := path.Join(path.Dir(name), "any_test.go")
		if strings.Contains(textOf(name), "//go:generate go test") && !declared.stepReads("generated", tests) {
			t.Errorf("%s runs a test, which is not an input of the step generated", name)
		}
	}
}

// TestFastTestsAreDivided: only then does a call of .ci/forbidden fail a package.
func TestFastTestsAreDivided(t *testing.T) {
	if !must(readRules(repository)).lists("divided", "tests") {
		t.Error("the step tests is not divided")
	}
}

func TestExemptPackagesOnlyRestart(t *testing.T) {
	for _, dir := range must(readRules(repository))["only restarts"] {
		for _, name := range filesOf(dir+"/*.go", "!*_test.go") {
			text := textOf(name)
			if n := strings.Count(text, "exec.Command"); n > 1 || n == 1 && !strings.Contains(text, "func "+ownTest+"(") {
				t.Errorf("%s starts a process that the runner does not know of", name)
			}
		}
	}
}

func TestSubjectsAreThoseOfTheRelease(t *testing.T) {
	release := regexp.MustCompile(`(?m)^commit=(\w+)$`).FindStringSubmatch(textOf(".ci/released/build"))
	if release == nil || !strings.HasPrefix(textOf(subjectsFile), "commit "+release[1]) {
		t.Errorf("%s is not of the release %q: .ci/released/archive writes it", subjectsFile, release)
	}
}
