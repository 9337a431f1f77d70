package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// testArgs are the arguments of go test.
type testArgs struct {
	patterns []string // packages
	flags    []string // all but -exec
	build    []string // the flags that choose files
	run      string
	exec     string
}

// parseTestArgs assumes that each flag but -race has a value.
func parseTestArgs(args []string) (a testArgs, err error) {
	for len(args) > 0 {
		arg := args[0]
		args = args[1:]
		switch {
		case !strings.HasPrefix(arg, "-"):
			a.patterns = append(a.patterns, arg)
			continue
		case arg == "-race":
			a.flags = append(a.flags, arg)
			a.build = append(a.build, arg)
			continue
		case len(args) == 0 || strings.Contains(arg, "="):
			return a, fmt.Errorf("%s needs a value, as an argument of its own", arg)
		}
		value := args[0]
		args = args[1:]
		switch arg {
		case "-exec":
			a.exec = value
			continue
		case "-tags":
			a.build = append(a.build, arg, value)
		case "-run":
			a.run = value
		}
		a.flags = append(a.flags, arg, value)
	}
	return a, nil
}

// listed is a package as go list prints it.
type listed struct {
	ImportPath, Name, Dir, ForTest string
	Match, Imports, Deps           []string
	TestGoFiles, XTestGoFiles      []string
	EmbedFiles                     []string
	Module                         struct{ GoMod string }
}

// listPackages returns the packages that the arguments name, in their order, and all packages that they and their tests import.
// The latter include the variants that go test compiles, such as "p [p.test]" and "p.test".
func listPackages(a testArgs) (named []*listed, all map[string]*listed, err error) {
	const fields = "-json=ImportPath,Name,Dir,ForTest,Match,Imports,Deps,TestGoFiles,XTestGoFiles,EmbedFiles,Module"
	list := exec.Command("go", slices.Concat([]string{"list", "-e", "-deps", "-test", "-buildvcs=false", fields}, a.build, a.patterns)...)
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, nil, fmt.Errorf("go list: %w", err)
	}
	all = map[string]*listed{}
	for in := json.NewDecoder(bytes.NewReader(out)); in.More(); {
		p := new(listed)
		if err := in.Decode(p); err != nil {
			return nil, nil, err
		}
		all[p.ImportPath] = p
		if len(p.Match) > 0 && p.ForTest == "" && !strings.HasSuffix(p.ImportPath, ".test") {
			named = append(named, p)
		}
	}
	slices.SortFunc(named, func(p, q *listed) int {
		return cmp.Or(slices.Index(a.patterns, p.Match[0])-slices.Index(a.patterns, q.Match[0]), strings.Compare(p.ImportPath, q.ImportPath))
	})
	return named, all, nil
}

// unit is the tests that one call of go test runs in one package, with those of their inputs that are known before they run.
type unit struct {
	name, dir string
	file      string   // of its results
	inputs    []string // sorted, and without testFiles
	testFiles []string

	source    *testSource
	tests     []string // a package without tests has the test "", since it must still compile
	divisible bool     // whether some of the tests may run without the others

	results []batch  // the earlier ones that hold
	stale   []string // the tests that have to run
}

// newUnits returns a unit for each package that the arguments name.
func (r *run) newUnits(a testArgs) (units []*unit, err error) {
	selected, err := regexp.Compile(a.run)
	if err != nil {
		return nil, err
	}
	named, all, err := listPackages(a)
	if err != nil {
		return nil, err
	}
	packageNames := map[string]string{}
	for importPath, p := range all {
		packageNames[importPath] = p.Name
	}

	// A TestMain may check what all tests together have covered, so a run of a whole package is one result. The race detector
	// only repeats such a run.
	divisible := a.run != "" || slices.Contains(a.build, "-race")

	runner := r.Tree.find(func(name string) bool { return r.Rules.has("set runner", name) })
	product := r.Tree.find(func(name string) bool { return r.Rules.has("set product", name) })
	for _, p := range named {
		u := &unit{name: p.ImportPath, dir: p.Dir, divisible: divisible}
		u.file = r.unitFile(strings.Join(append([]string{p.ImportPath}, a.build...), " "))
		dir, _ := r.Tree.relative(p.Dir)
		var absolute []string
		for _, name := range slices.Concat(p.TestGoFiles, p.XTestGoFiles) {
			u.testFiles = append(u.testFiles, path.Join(dir, name))
			absolute = append(absolute, filepath.Join(p.Dir, name))
		}

		code, startsProcesses := r.codeOf(cmp.Or(all[p.ImportPath+".test"], p), all)
		u.source, err = readTestSource(absolute, packageNames)
		if err != nil {
			u.source = new(testSource) // go test reports the error
		}
		u.tests = slices.DeleteFunc(sortedSet(u.source.tests), func(test string) bool { return !selected.MatchString(test) })
		if len(u.tests) == 0 {
			u.tests = []string{""}
		}

		testdata := path.Join(dir, "testdata")
		rule := "package " + dir
		u.inputs = slices.Concat(runner, code, r.Tree.find(func(name string) bool { return matches(testdata, name) || r.Rules.has(rule, name) }))
		if startsProcesses || u.source.startsItself {
			u.inputs = append(u.inputs, product...)
		}
		u.inputs = sortedSet(u.inputs)
		units = append(units, u)
	}
	return units, nil
}

// sourceOf returns a checksum of the declarations that a test reaches, or "" if the test depends on all testFiles.
func (u *unit) sourceOf(test string) string {
	if !u.divisible || test == "" {
		return ""
	}
	return u.source.sumOf(test)
}

// codeOf returns the files in the tree from which a binary is built, without test files, and whether it can start processes.
func (r *run) codeOf(binary *listed, all map[string]*listed) (files []string, startsProcesses bool) {
	for _, importPath := range append([]string{binary.ImportPath}, binary.Deps...) {
		p := cmp.Or(all[importPath], new(listed))
		dir, inTree := r.Tree.relative(p.Dir)
		if !inTree {
			continue
		}
		for _, name := range r.Tree.list(dir) {
			if _, isFile := r.Tree.Files[name]; isFile && !r.Rules.has("set tests", name) {
				files = append(files, name)
			}
		}
		for _, name := range p.EmbedFiles {
			files = append(files, path.Join(dir, name))
		}
		if goMod, ok := r.Tree.relative(p.Module.GoMod); ok {
			files = append(files, goMod, path.Join(path.Dir(goMod), "go.sum"))
		}

		isExempt := r.Rules.lists("only restarts", dir) && p.Dir != binary.Dir // its own tests are not
		if !isExempt && slices.ContainsFunc(p.Imports, isLauncher) {
			startsProcesses = true
		}
	}
	return files, startsProcesses
}

func isLauncher(importPath string) bool {
	return importPath == "os/exec" || strings.HasSuffix(importPath, "/testscript")
}
