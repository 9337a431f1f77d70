//go:build ignore

// Testreport shortens the output of `go test -json` to one line for each package, and the output of failed tests.
// It fails if a test failed or was skipped, and if a package of -want ran no test, because a suite that runs nothing
// must not pass. With -proofs it also fails if a test ran fewer rounds than that file demands. With -notes it appends to
// that file what failed, in a few lines for each test.
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// allowedSkips are the tests that may be skipped, as "package.Test/sub". There are none.
var allowedSkips = map[string]bool{}

// event is one line of `go test -json`; see `go doc test2json`.
type event struct {
	Action, Package, ImportPath, Test, Output, FailedBuild string
	Elapsed                                                float64
}

type pkg struct {
	passed, subtests int
	failed, skipped  []string
	running          map[string]bool
	output           map[string][]string // by test; "" is the package's own
	ended            string              // pass, fail, skip; "" while it runs
	elapsed          float64
	ran              map[string]int // rounds of proofs: by test and measure, as in .ci/proofs
	race             string         // the race detector's first report
	raceEnded        bool
}

type report struct {
	packages map[string]*pkg
	builds   []string // output of the compiler
	noise    []string // lines that are no events
	skips    int
	wrong    int
	notes    strings.Builder
}

func main() {
	want := flag.String("want", "", "packages, separated by white space, that must run a test")
	proofs := flag.String("proofs", "", "file with the number of rounds that proofs have to run")
	notes := flag.String("notes", "", "file to which failed tests are appended")
	flag.Parse()
	r := &report{packages: map[string]*pkg{}}
	in := bufio.NewScanner(os.Stdin)
	in.Buffer(nil, 64<<20)
	for in.Scan() {
		var e event
		if err := json.Unmarshal(in.Bytes(), &e); err != nil || e.Action == "" {
			r.noise = append(r.noise, in.Text())
			continue
		}
		r.take(e)
	}
	if err := in.Err(); err != nil {
		fmt.Println("reading the events:", err)
		r.wrong++
	}
	if *proofs != "" {
		r.compare(*proofs)
	}
	r.finish(strings.Fields(*want))
	if *notes != "" {
		r.writeNotes(*notes)
	}
	if r.wrong > 0 {
		os.Exit(1)
	}
}

func (r *report) take(e event) {
	if strings.HasPrefix(e.Action, "build-") {
		if e.Action == "build-output" {
			r.builds = append(r.builds, strings.TrimRight(e.Output, "\n"))
		}
		return
	}
	p := r.packages[e.Package]
	if p == nil {
		p = &pkg{running: map[string]bool{}, output: map[string][]string{}, ran: map[string]int{}}
		r.packages[e.Package] = p
	}
	name := e.Package + "." + e.Test
	switch e.Action {
	case "run":
		p.running[e.Test] = true
	case "output":
		p.output[e.Test] = append(p.output[e.Test], e.Output)
		p.noteRounds(e)
		p.noteRace(e.Output)
	case "pass", "fail", "skip":
		if e.Test == "" {
			p.ended, p.elapsed = e.Action, e.Elapsed
			r.line(e.Package, p)
			break
		}
		p.count(e, name)
	}
}

// rounds matches what chance.FromEnv and rapid log.
var rounds = regexp.MustCompile(`\.go:\d+: (USHER_PROPTEST_\w+)=(\d+)$|\[(rapid)\] OK, passed (\d+) tests`)

func (p *pkg) noteRounds(e event) {
	m := rounds.FindStringSubmatch(strings.TrimSpace(e.Output))
	if m == nil {
		return
	}
	test, _, _ := strings.Cut(e.Test, "/")
	n, _ := strconv.Atoi(m[2] + m[4])
	p.ran[test+" "+m[1]+m[3]] = n
}

// noteRace keeps the race detector's first report. Go files it under the test that wrote last, which may be one that passes.
func (p *pkg) noteRace(line string) {
	if !p.raceEnded && (p.race != "" || strings.Contains(line, "WARNING: DATA RACE")) {
		p.race += line
		p.raceEnded = strings.Contains(line, "==================")
	}
}

// compare reports the proofs that ran fewer rounds than their line in the file demands. A line has the package's folder
// in the module, the test, the measure, and the smallest allowed number. Packages that were not tested are left out.
func (r *report) compare(file string) {
	raw, err := os.ReadFile(file)
	if err != nil {
		r.complain("%v", err)
	}
	for line := range strings.Lines(string(raw)) {
		f := strings.Fields(line)
		if len(f) == 0 || f[0] == "#" {
			continue
		}
		least, err := strconv.Atoi(f[len(f)-1])
		if err != nil || len(f) != 4 {
			r.complain("%s: cannot read the line: %s", file, line)
			continue
		}
		for name, p := range r.packages {
			if n := p.ran[f[1]+" "+f[2]]; strings.HasSuffix(name, "/"+f[0]) && n < least {
				r.complain("%s.%s: %s was %d, but must be at least %d", name, f[1], f[2], n, least)
			}
		}
	}
}

func (p *pkg) count(e event, name string) {
	delete(p.running, e.Test)
	switch {
	case e.Action == "fail":
		p.failed = append(p.failed, e.Test)
	case e.Action == "skip" && !allowedSkips[name]:
		p.skipped = append(p.skipped, e.Test)
	case strings.Contains(e.Test, "/"):
		p.subtests++
	default:
		p.passed++
	}
	if e.Action == "pass" {
		delete(p.output, e.Test) // memory
	}
}

// line prints the result of a package as soon as it has ended, so that a long run shows progress.
func (r *report) line(name string, p *pkg) {
	if p.ended == "skip" && p.passed == 0 && len(p.failed) == 0 {
		fmt.Printf("  -     %s: no test files\n", name)
		return
	}
	verdict := "ok"
	if p.ended == "fail" || len(p.skipped) > 0 {
		verdict = "FAIL"
	}
	fmt.Printf("  %-5s %s: %d tests, %d subtests, %.1f s\n", verdict, name, p.passed, p.subtests, p.elapsed)
}

func (r *report) finish(want []string) {
	tests, subtests := 0, 0
	for _, line := range append(r.builds, r.noise...) {
		fmt.Println("  " + line)
	}
	names := make([]string, 0, len(r.packages))
	for name := range r.packages {
		names = append(names, name)
	}
	slices.Sort(names)
	for _, name := range names {
		p := r.packages[name]
		tests, subtests = tests+p.passed, subtests+p.subtests
		r.judge(name, p)
	}
	for _, name := range want {
		p := r.packages[name]
		if p == nil || p.passed+len(p.failed) == 0 {
			r.complain("%s has test files, but ran no test", name)
		}
	}
	if len(names) == 0 {
		r.complain("no package was tested")
	}
	fmt.Printf("  %d tests and %d subtests passed in %d packages, %d skipped\n", tests, subtests, len(names), r.skips)
}

func (r *report) judge(name string, p *pkg) {
	r.skips += len(p.skipped)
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

// testLine matches a line that a test itself logged. Output of processes in the log is indented more.
var testLine = regexp.MustCompile(`^ {4,}\w+_test\.go:\d+: `)

// outputOf returns the last lines of a test's output. From the lines before them it keeps those that the test itself
// logged, because logs of a cluster's nodes at the end may fill all of the last lines.
func (p *pkg) outputOf(test string) string {
	const most = 80
	lines := p.output[test]
	if len(lines) <= most {
		return strings.Join(lines, "")
	}
	before, end := lines[:len(lines)-most], lines[len(lines)-most:]
	own := slices.DeleteFunc(slices.Clone(before), func(line string) bool { return !testLine.MatchString(line) })
	own = own[:min(len(own), most)]
	return fmt.Sprintf("%s(%d lines left out)\n%s", strings.Join(own, ""), len(before)-len(own), strings.Join(end, ""))
}

// ownOutput returns the first lines that a test itself logged, at most n, each with at most 300 bytes.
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

func (r *report) writeNotes(file string) {
	f, err := os.OpenFile(file, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err == nil {
		_, err = f.WriteString(r.notes.String())
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		r.complain("%v", err)
	}
}

func (r *report) complain(format string, args ...any) {
	r.wrong++
	fmt.Printf("  WRONG: "+format+"\n", args...)
}
