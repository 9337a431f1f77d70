package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// batch is the result of one run of a package's test binary. A unit has several if later runs have repeated only some tests.
type batch struct {
	Digest    string   // of the unit's inputs, and of Reads
	Reads     []string // the paths that the binary has opened, or looked for
	Crashed   bool     // then Reads is incomplete, and every file is an input
	TestFiles string   // their digest
	Tests     map[string]outcome
}

type outcome struct {
	Source  string // from unit.sourceOf; if it is "", the outcome holds only while TestFiles does
	Ended   bool
	Seconds float64
	Failure string // the output; "" if the test passed
}

// goTest runs go test, and appends the tests that have ended, now or earlier, to ranFile.
func (r *run) goTest(ranFile, roundsFile string, args []string) error {
	minimums, err := readRounds(roundsFile)
	if err != nil {
		return err
	}
	rep := newReport(os.Stdout, minimums)
	if r.isDivided() || r.Rules.declares(r.Step) {
		err = r.testUnits(rep, args)
	} else {
		err = runGoTest(rep, args)
	}

	// Record the tests that ran and the notes even if the run failed.
	errs := []error{err, rep.conclude(), appendTo(ranFile, rep.ran.String()), appendTo(r.stepFile("notes"), rep.notes.String())}
	for test, seconds := range rep.times {
		errs = append(errs, r.noteTime(test, seconds))
	}
	return errors.Join(errs...)
}

func runGoTest(rep *report, args []string) error {
	test := exec.Command("go", append([]string{"test", "-json", "-vet=off", "-count=1", "-timeout", "15m"}, args...)...)
	test.Stderr = os.Stderr
	events, err := test.StdoutPipe()
	if err != nil {
		return err
	}
	if err := test.Start(); err != nil {
		return err
	}
	return errors.Join(rep.read(events), events.Close(), test.Wait())
}

// testUnits runs the tests that have no result that holds, and keeps the results of each package as soon as it ends.
func (r *run) testUnits(rep *report, args []string) error {
	a, err := parseTestArgs(args)
	if err != nil {
		return err
	}
	if err := r.noteChanges(); err != nil {
		return err
	}
	units, err := r.newUnits(a)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp(r.work, "test")
	if err != nil {
		return err
	}

	// Each binary gets flags of its own from execTest, since those of go test apply to all packages.
	var packages []string
	for _, u := range units {
		r.reuse(u, rep)
		if len(u.stale) == 0 {
			continue
		}
		packages = append(packages, u.name)
		flags := []string{"-test.testlogfile=" + packageFile(dir, u.dir, "log")}
		if len(u.stale) < len(u.tests) {
			flags = append(flags, "-test.run=^("+strings.Join(u.stale, "|")+")$")
		}
		if err := store(packageFile(dir, u.dir, "flags"), flags); err != nil {
			return err
		}
	}
	if len(packages) == 0 {
		return r.noteReads(units)
	}

	var errs []error
	rep.onEnd = func(name string, p *pkg) {
		if i := slices.IndexFunc(units, func(u *unit) bool { return u.name == name }); i >= 0 {
			calls, _ := os.ReadFile(packageFile(dir, units[i].dir, "forbidden")) // it exists only after a call
			p.forbidden = string(calls)
			errs = append(errs, r.record(units[i], p, packageFile(dir, units[i].dir, "log")))
		}
	}
	wrapper := fmt.Sprintf("'%s' exec '%s' %s", filepath.Join(r.work, "testreport"), dir, a.exec)
	err = runGoTest(rep, slices.Concat([]string{"-exec", wrapper}, packages, a.flags))
	return errors.Join(append(errs, err, r.noteReads(units))...)
}

// packageFile returns the path of a file through which testUnits and the test binary of a package communicate.
func packageFile(dir, packageDir, kind string) string {
	return filepath.Join(dir, hash(packageDir)+"."+kind)
}

// execTest replaces this process with a test binary, so that go test can signal that.
func execTest(dir string, command []string) error {
	packageDir := os.Getenv("PWD") // as go list prints it
	var flags []string
	if err := load(packageFile(dir, packageDir, "flags"), &flags); err != nil {
		return err
	}
	if err := os.Setenv("FORBIDDEN_CALLS", packageFile(dir, packageDir, "forbidden")); err != nil {
		return err
	}
	program, err := exec.LookPath(command[0])
	if err != nil {
		return err
	}
	return syscall.Exec(program, append(command, flags...), os.Environ())
}

// reuse sets a unit's results and stale tests, and reports the results.
func (r *run) reuse(u *unit, rep *report) {
	if load(u.file, &u.results) != nil {
		u.results = nil
	}
	testFiles := r.Tree.digest(u.testFiles)
	u.results = slices.DeleteFunc(u.results, func(b batch) bool { return b.Digest != r.batchDigest(u, b) })
	holding := map[string]outcome{}
	compiles := false
	for _, b := range u.results {
		compiles = compiles || b.TestFiles == testFiles
		for test, o := range b.Tests {
			if slices.Contains(u.tests, test) && (b.TestFiles == testFiles || o.Source != "" && o.Source == u.sourceOf(test)) {
				holding[test] = o
			}
		}
	}

	if !u.divisible && len(holding) < len(u.tests) {
		clear(holding)
	}

	// After an edit that no test reaches, the quickest test shows that the package still compiles.
	if !compiles && len(holding) == len(u.tests) {
		delete(holding, slices.MinFunc(u.tests, func(a, b string) int { return int(1000 * (holding[a].Seconds - holding[b].Seconds)) }))
	}
	for _, test := range u.tests {
		if o, holds := holding[test]; holds {
			rep.replay(u.name, test, o)
		} else {
			u.stale = append(u.stale, test)
		}
	}
}

// record keeps the result of a package that has ended.
func (r *run) record(u *unit, p *pkg, log string) error {
	if err := r.noteEdits(); err != nil {
		return err
	}
	reads, err := r.readLog(log, u.dir)
	b := batch{Reads: reads, Crashed: p.hasCrashed() || err != nil && p.ended != "skip", Tests: map[string]outcome{}}
	b.Digest = r.batchDigest(u, b)
	b.TestFiles = r.Tree.digest(u.testFiles)

	// The edit of any test may fix a failure, since the tests share a process. A pass is no more certain if the failure of another
	// test has prevented the check for leaks, or if it is not known which text was compiled.
	together := b.Crashed || p.race != "" || p.ended == "fail" && u.source.checksLeaks() || slices.ContainsFunc(u.testFiles, r.Tree.hasChanged)
	for _, test := range u.stale {
		o := p.outcomeOf(test)
		if o.Failure == "" && !together {
			o.Source = u.sourceOf(test)
		}
		b.Tests[test] = o
		for _, earlier := range u.results {
			delete(earlier.Tests, test)
		}
	}
	u.results = append(slices.DeleteFunc(u.results, func(b batch) bool { return len(b.Tests) == 0 }), b)
	if !r.isDivided() {
		return nil
	}
	return store(u.file, u.results)
}

// noteReads adds the inputs of the units to those that the step declares.
func (r *run) noteReads(units []*unit) error {
	if !r.Rules.declares(r.Step) {
		return nil
	}
	var paths []string
	for _, u := range units {
		paths = slices.Concat(paths, u.inputs, u.testFiles)
		for _, b := range u.results {
			paths = append(paths, r.readsOf(b)...)
		}
	}
	return appendTo(r.stepFile("reads"), strings.Join(paths, "\n")+"\n")
}

func (r *run) batchDigest(u *unit, b batch) string {
	return hash(r.Tools, r.Tree.digest(u.inputs), r.Tree.digest(r.readsOf(b)))
}

func (r *run) readsOf(b batch) []string {
	if b.Crashed {
		return slices.Sorted(maps.Keys(r.Tree.Files))
	}
	return b.Reads
}

// readLog returns the paths in the tree that a test binary has logged with -test.testlogfile, as it does for the cache of go test.
// The log lacks what other processes read, and what the binary reads before its first test.
func (r *run) readLog(log, dir string) (paths []string, err error) {
	text, err := os.ReadFile(log)
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(text)) {
		action, name, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		if !filepath.IsAbs(name) {
			name = filepath.Join(dir, name)
		}
		switch action {
		case "chdir":
			dir = name
		case "open", "stat":
			if name, inTree := r.Tree.relative(name); inTree {
				paths = append(paths, name)
			}
		}
	}
	return sortedSet(paths), nil
}
