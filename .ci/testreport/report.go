package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// slowSeconds is the duration from which the report names a test, to show where the time goes.
const slowSeconds = 5

// event is one line of `go test -json`; see `go doc test2json`.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

type pkg struct {
	passed, subtests int // counts of passed top-level tests and subtests
	failed, skipped  []string
	running          map[string]bool
	seconds          map[string]float64 // of each top-level test that has ended
	subtestSeconds   map[string]float64 // the sum for the subtests of each test
	tooShort         []string           // the tests that passed with too few rounds
	forbidden        string             // the programs that it has started but must not, from .ci/forbidden
	panicked         bool
	ended            string // "pass", "fail", or "skip" if the package has no test files; "" while it runs

	// output is keyed by test. The key "" holds the lines that belong to no test.
	output map[string][]string

	// rounds maps "test measure" to the count that a property test has logged.
	rounds map[string]int

	race      string // the race detector's first report
	raceEnded bool
	timeout   strings.Builder // the panic of go test's timeout, with the goroutine dump
}

// report shortens the output of `go test -json` to one line for each package, and the output of failed tests. A run fails if a test
// failed or was skipped, or if a package with test files ran no test, because a suite that runs nothing must not pass.
type report struct {
	out      io.Writer
	minimums []minimum
	packages map[string]*pkg
	problems int
	reused   int                       // the number of results from earlier runs
	onEnd    func(name string, p *pkg) // called when a package has ended

	times map[string]float64 // in seconds, by "package test"
	ran   strings.Builder    // a line "package test" for each test that has ended, so that no step retries a failed one
	notes strings.Builder
}

func newReport(out io.Writer, minimums []minimum) *report {
	return &report{out: out, minimums: minimums, packages: map[string]*pkg{}, onEnd: func(string, *pkg) {}, times: map[string]float64{}}
}

func (r *report) read(events io.Reader) error {
	in := bufio.NewScanner(events)
	in.Buffer(nil, 64<<20)
	for in.Scan() {
		var e event
		if err := json.Unmarshal(in.Bytes(), &e); err != nil || e.Action == "" {
			fmt.Fprintln(r.out, "  "+in.Text())
		} else if strings.HasPrefix(e.Action, "build-") {
			fmt.Fprint(r.out, e.Output)
		} else {
			r.take(e)
		}
	}
	return in.Err()
}

// replay reports the result of a test from an earlier run.
func (r *report) replay(name, test string, o outcome) {
	if o.Ended {
		r.reused++
		r.times[name+" "+test] = o.Seconds
		fmt.Fprintln(&r.ran, name, test)
	}
	if o.Failure != "" {
		r.complain("%s.%s failed in an earlier run:\n%s", name, test, o.Failure)
		fmt.Fprintf(&r.notes, "%s.%s failed in an earlier run\n", name, test)
	}
}

// conclude returns an error unless the run was a complete success.
func (r *report) conclude() error {
	tests := 0
	subtests := 0
	for _, name := range slices.Sorted(maps.Keys(r.packages)) {
		p := r.packages[name]
		tests += p.passed
		subtests += p.subtests
		r.judge(name, p)
	}
	fmt.Fprintf(r.out, "  %d tests and %d subtests passed\n", tests, subtests)
	if r.reused > 0 {
		fmt.Fprintf(r.out, "  %d tests have the results of an earlier run\n", r.reused)
	}
	switch {
	case r.problems > 0:
		return fmt.Errorf("%d problems", r.problems)
	case tests+r.reused == 0:
		return errors.New("no test ran")
	}
	return nil
}

func (r *report) take(e event) {
	p := r.packages[e.Package]
	if p == nil {
		p = &pkg{
			running: map[string]bool{}, output: map[string][]string{}, rounds: map[string]int{},
			seconds: map[string]float64{}, subtestSeconds: map[string]float64{},
		}
		r.packages[e.Package] = p
	}
	switch e.Action {
	case "run":
		p.running[e.Test] = true
	case "output":
		p.output[e.Test] = append(p.output[e.Test], e.Output)

		p.noteRounds(e)
		p.noteRace(e.Output)
		p.noteTimeout(e.Output)
		p.panicked = p.panicked || strings.HasPrefix(e.Output, "panic: ")
	case "pass", "fail", "skip":
		if e.Test == "" {
			r.endPackage(p, e)
			r.onEnd(e.Package, p)
		} else {
			r.endTest(p, e)
		}
	}
}

// noteRace collects the race detector's first report. go test attributes it to the test that wrote last, whose output is dropped
// if it passes.
func (p *pkg) noteRace(line string) {
	hasBegun := p.race != "" || strings.Contains(line, "WARNING: DATA RACE")
	if hasBegun && !p.raceEnded {
		p.race += line
		p.raceEnded = strings.Contains(line, "==================")
	}
}

// noteTimeout collects the start of the goroutine dump after a timeout. go test may attribute the dump to a test that has passed.
func (p *pkg) noteTimeout(line string) {
	const most = 64 << 10
	hasBegun := p.timeout.Len() > 0 || strings.HasPrefix(line, "panic: test timed out")
	if hasBegun && p.timeout.Len() < most {
		p.timeout.WriteString(line)
	}
}

func (r *report) endTest(p *pkg, e event) {
	delete(p.running, e.Test)
	test := e.Package + " " + e.Test
	isSubtest := strings.Contains(e.Test, "/")
	seconds := max(e.Elapsed, p.subtestSeconds[e.Test]) // Elapsed lacks parallel subtests
	if isSubtest {
		p.subtestSeconds[e.Test[:strings.LastIndex(e.Test, "/")]] += seconds
	} else {
		fmt.Fprintln(&r.ran, test)
		p.seconds[e.Test] = seconds
		r.times[test] = seconds
	}
	switch {
	case e.Action == "fail":
		p.failed = append(p.failed, e.Test)
		return
	case e.Action == "skip":
		p.skipped = append(p.skipped, e.Test)
		return
	}

	delete(p.output, e.Test)
	if isSubtest {
		p.subtests++
		return
	}
	p.passed++
	if e.Elapsed >= slowSeconds {
		fmt.Fprintf(r.out, "        %s took %.0f s\n", e.Test, e.Elapsed)
	}

	for _, m := range r.minimums {
		if n := p.rounds[m.test+" "+m.measure]; m.covers(test) && n < m.rounds {
			r.complain("%s: %s was %d, but must be at least %d", test, m.measure, n, m.rounds)
			p.tooShort = append(p.tooShort, e.Test)
		}
	}
}

// endPackage prints the result of a package as soon as it is known, so that a long run shows progress.
func (r *report) endPackage(p *pkg, e event) {
	p.ended = e.Action
	if p.ended == "skip" {
		return
	}
	verdict := "ok"
	if p.ended == "fail" || len(p.skipped) > 0 {
		verdict = "FAIL"
	}
	fmt.Fprintf(r.out, "  %-5s %s: %d tests, %d subtests, %.1f s\n", verdict, e.Package, p.passed, p.subtests, e.Elapsed)
}

func (r *report) judge(name string, p *pkg) {
	if p.ended == "pass" && p.passed+len(p.skipped) == 0 {
		r.complain("%s has test files, but ran no test", name)
	}
	for _, test := range p.skipped {
		r.complain("%s.%s was skipped:\n%s", name, test, p.outputOf(test))
	}
	for _, test := range p.failed {
		r.complain("%s.%s failed:\n%s", name, test, p.outputOf(test))
		fmt.Fprintf(&r.notes, "%s.%s failed\n%s", name, test, p.ownOutput(test, 5))
	}
	if p.race != "" {
		r.complain("%s has a data race:\n%s", name, p.race)
		fmt.Fprintf(&r.notes, "%s has a data race\n%.1500s\n", name, p.race)
	}
	if p.forbidden != "" {
		r.complain("%s", p.forbidden)
		r.notes.WriteString(p.forbidden)
	}
	if p.timeout.Len() > 0 {
		r.complain("%s timed out:\n%s", name, &p.timeout)
	}
	for test := range p.running {
		r.complain("%s.%s never ended:\n%s", name, test, p.outputOf(test))
	}
	if p.ended != "pass" && p.ended != "skip" {
		r.complain("%s failed or never ended:\n%s", name, p.outputOf(""))
		if len(p.failed) == 0 {
			fmt.Fprintf(&r.notes, "%s failed or never ended\n", name)
		}
	}
}

// hasCrashed reports whether the package failed in a way that no test's failure explains, or did not compile.
func (p *pkg) hasCrashed() bool {
	return p.ended == "fail" && (len(p.failed) == 0 || len(p.running) > 0 || p.panicked)
}

// outcomeOf returns the result of a top-level test in a package that has ended. It fails for each reason for which judge does.
func (p *pkg) outcomeOf(test string) (o outcome) {
	o.Seconds, o.Ended = p.seconds[test]
	for _, name := range slices.Concat(p.failed, p.skipped) {
		if name == test || strings.HasPrefix(name, test+"/") {
			o.Failure += name + " failed or was skipped\n" + p.outputOf(name)
		}
	}
	switch {
	case o.Failure != "":
	case slices.Contains(p.tooShort, test):
		o.Failure = "it ran too few rounds"
	case p.forbidden != "":
		o.Failure = p.forbidden
	case p.race != "":
		o.Failure = "its package has a data race"
	case p.hasCrashed() || len(p.running) > 0:
		o.Failure = "its package failed or never ended"
	case p.ended == "pass" && len(p.seconds) == 0:
		o.Failure = "its package has test files, but ran no test"
	}
	return o
}

// testLine matches a line that a test itself logged. Output of processes in the log is indented more.
var testLine = regexp.MustCompile(`^ {4,}\w+_test\.go:\d+: `)

// outputOf returns the last lines of a test's output, and earlier lines that the test itself logged, because the logs of a
// cluster's nodes may fill all of the last lines.
func (p *pkg) outputOf(test string) string {
	const most = 80
	lines := p.output[test]
	if len(lines) <= most {
		return strings.Join(lines, "")
	}
	before, end := lines[:len(lines)-most], lines[len(lines)-most:]
	var own []string
	for i, line := range before {
		// A test's message may span several lines.
		if slices.ContainsFunc(before[max(0, i-4):i+1], testLine.MatchString) {
			own = append(own, line)
		}
	}
	own = own[:min(len(own), most)]
	return fmt.Sprintf("%s(%d lines left out)\n%s", strings.Join(own, ""), len(before)-len(own), strings.Join(end, ""))
}

func (p *pkg) ownOutput(test string, n int) string {
	var b strings.Builder
	for _, line := range p.output[test] {
		if n > 0 && testLine.MatchString(line) {
			n--
			fmt.Fprintf(&b, "%.300s\n", strings.TrimRight(line, "\n"))
		}
	}
	return b.String()
}

func (r *report) complain(format string, args ...any) {
	r.problems++
	fmt.Fprintf(r.out, "  WRONG: "+format+"\n", args...)
}
