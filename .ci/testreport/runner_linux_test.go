//go:build slow

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// TestMain lets the test binary stand in for the program, so that no toy has to build that.
func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) == "testreport" {
		main()
		return
	}
	m.Run()
}

// toyRun is .ci/run for a toy project. It has the real runner and the real functions that run tests.
const toyRun = `set -euo pipefail
ROOT=$PWD MODULE=toy WORK=$(mktemp -d) OTHER_STEPS= PATH=$PWD/bin:$PATH
declare -A TIERS
for file in runner.sh steps/tests.sh steps/browser.sh; do . "$REAL/$file"; done
need_testreport() { ln -s "$TEST_BINARY" "$WORK/testreport"; }
toolchain() { cat "$CACHE/toolchain" 2>/dev/null || true; }
note() { echo "$1" >>"$RUNS"; }
. ./steps
main "$@"`

// toy is a small project whose steps and tests note their names in the file $RUNS.
type toy struct {
	*testing.T
	root, cache string
	output      string // of the last run
}

func newToy(t *testing.T, files map[string]string) *toy {
	t.Parallel()
	p := &toy{T: t, root: t.TempDir(), cache: t.TempDir()}
	for name, text := range files {
		p.write(name, text)
	}
	p.shell("git init --quiet")
	return p
}

func (p *toy) write(name, text string) {
	p.Helper()
	name = filepath.Join(p.root, name)
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		p.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o755); err != nil {
		p.Fatal(err)
	}
}

func (p *toy) command(script string, args ...string) *exec.Cmd {
	c := exec.Command("env", append([]string{"--default-signal=INT", "bash", "-c", script, "run"}, args...)...)
	c.Dir = p.root
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	c.Env = append(os.Environ(), "REAL="+must(filepath.Abs("..")), "TEST_BINARY="+must(os.Executable()),
		"CACHE="+p.cache, "TMPDIR="+p.cache, "RUNS="+p.cache+"/runs", "GORACE=atexit_sleep_ms=0")
	return c
}

func (p *toy) shell(script string) {
	p.Helper()
	if out, err := p.command(script).CombinedOutput(); err != nil {
		p.Fatalf("%s: %v\n%s", script, err, out)
	}
}

// attempt is an edit, and the run that follows it.
type attempt struct {
	edit   string // a shell command
	args   string
	during string // a shell command, which the toy runs at a point of its choice
	ran    string // the names, sorted
	fails  bool
}

func (p *toy) try(attempts ...attempt) {
	p.Helper()
	for i, a := range attempts {
		p.shell(`: >"$RUNS"; ` + a.edit)
		c := p.command(toyRun, strings.Fields(a.args)...)
		c.Env = append(c.Env, "DURING="+a.during)
		out, err := c.CombinedOutput()
		p.output = string(out)
		names := strings.Fields(string(must(os.ReadFile(p.cache + "/runs"))))
		slices.Sort(names)
		if ran := strings.Join(names, " "); ran != a.ran || (err != nil) != a.fails {
			p.Fatalf("run %d: ran %q and ended with %v, want %+v\n%s", i, ran, err, a, out)
		}
	}
}

const resume = "all --resume"

// In stepsToy, the step c declares no inputs, and needs the record of a.
var stepsToy = map[string]string{
	"steps": `TIERS=([change]=a [all]='a b c')
a() { note a; echo 'a test' >>"$RAN"; }
b() { note b; eval "$DURING"; true; }
c() { note c; grep -q 'a test' "$RAN"; }`,
	".ci/inputs": "set runner: steps\nstep a: src !*.md\nstep b: manual.md\nrewrites: a",
	".gitignore": "ignored",
	"src/x":      "x",
	"manual.md":  "text",
}

func TestResume(t *testing.T) {
	const interrupt = "trap 'exit 1' INT; kill -INT 0" // Ctrl-C, which go test turns into a failure
	passes := attempt{args: "all", ran: "a b c"}
	fails := attempt{args: "all", during: "false", ran: "a b c", fails: true}
	after := func(edit, ran string) []attempt { return []attempt{passes, {edit: edit, args: resume, ran: ran}} }
	for name, attempts := range map[string][]attempt{
		"no edit":           after("touch src/x ignored", ""),
		"a source file":     after("echo >>src/x", "a c"),
		"a new file":        after("touch src/y", "a c"),
		"a deleted file":    after("rm src/x", "a c"),
		"a mode":            after("chmod -x src/x", "a c"),
		"an excluded file":  after("touch src/notes.md", "c"),
		"the manual":        after("echo >>manual.md", "b c"),
		"the runner":        after("echo >>steps", "a b c"),
		"another toolchain": after(`echo new >"$CACHE/toolchain"`, "a b c"),
		"after Ctrl-C":      {{args: "all", during: interrupt, ran: "a b", fails: true}, {args: resume, ran: "b c"}},
		"after kill -9":     {{args: "all", during: "kill -KILL 0", ran: "a b", fails: true}, {args: resume, ran: "b c"}},
		"a failure stays until an input changes": {
			fails, {args: "b", ran: "b"}, {args: resume, fails: true},
			{edit: "echo >>src/x", args: resume, ran: "a c", fails: true}, {edit: "echo >>manual.md", args: resume, ran: "b c"},
		},
		"a plain run reuses nothing": {passes, {args: "all", during: interrupt, ran: "a b", fails: true}, {args: resume, ran: "b c"}},
		"an edit during the run":     {{args: "all", during: "echo >>src/x", ran: "a b c"}, {args: resume, ran: "a c"}, {args: resume}},
		"an edit that is undone later": {
			{args: "all", during: "echo >>manual.md", ran: "a b c"}, {edit: "printf text >manual.md", args: resume, ran: "b c"},
		},
		"an edit that is undone at once": {{args: "all", during: "printf text >manual.md", ran: "a b c"}, {args: resume, ran: "b c"}},
		"a new file during the run":      {{args: "all", during: "touch new", ran: "a b c"}, {edit: "rm new", args: resume, ran: "c"}},
		"a generator":                    {{edit: "sed -i 's/^rewrites: a/rewrites: b/' .ci/inputs", args: "all", during: "printf x >src/x", ran: "a b c"}, {args: resume}},
		"always":                         {{edit: "printf '\nalways: a' >>.ci/inputs", args: "all", ran: "a b c"}, {args: resume, ran: "a"}},
		"arguments":                      {{ran: "a"}, {args: "a d", fails: true}, {args: "--minutes soon", fails: true}},
	} {
		t.Run(name, func(t *testing.T) { newToy(t, stepsToy).try(attempts...) })
	}
}

// In scriptsToy, node runs shell scripts.
var scriptsToy = map[string]string{
	"steps":      `TIERS=([all]=page); page() { node_tests 1 a.test.js b.test.js; grep -q b.test.js "$RAN"; }`,
	".ci/inputs": "set tests: *.test.js\ndivided: page\nstep page: harness *.test.js",
	"bin/node":   "#!/bin/sh\n" + `basename "$2" .test.js >>"$RUNS"; . "$2" && printf '# tests 1\n# pass 1\n'`,
	"harness":    "",
	"a.test.js":  "true # the larger file runs first\n",
	"b.test.js":  `eval "$DURING"` + "\n",
}

func TestResumeJavaScriptFiles(t *testing.T) {
	passes := attempt{args: "all", ran: "a b"}
	for name, attempts := range map[string][]attempt{
		"edits": {passes, {edit: "echo >>a.test.js", args: resume, ran: "a"}, {edit: "echo >>harness", args: resume, ran: "a b"}},
		"a failure stays": {
			{args: "all", during: "false", ran: "a b", fails: true},
			{edit: "echo >>a.test.js", args: resume, ran: "a", fails: true}, {edit: "echo >>b.test.js", args: resume, ran: "b"},
		},
		"after Ctrl-C":           {{args: "all", during: "trap '' INT; kill -INT 0; false", ran: "a b", fails: true}, {args: resume, ran: "b"}},
		"an edit during the run": {{args: "all", during: "echo >>b.test.js", ran: "a b"}, {args: resume, ran: "b"}},
	} {
		t.Run(name, func(t *testing.T) { newToy(t, scriptsToy).try(attempts...) })
	}
}

func TestAllRunsTouchedSteps(t *testing.T) {
	p := newToy(t, map[string]string{
		"steps":        `TIERS=([all]=a [packaging]='deploy recipes'); a() { note a; }; deploy() { note deploy; }; recipes() { note recipes; }`,
		".ci/inputs":   "subject deploy: deploy\nsubject recipes: page.md",
		"deploy/chart": "chart",
		"page.md":      "# Install\n\nProse.\n\n```sh\ncommand\n```\n",
	})
	const release = `git add . && git -c user.name=CI -c user.email=ci@example.com -c commit.gpgsign=false commit --quiet -m Release &&
		mkdir .ci/released && git archive HEAD | (exec -a testreport "$TEST_BINARY" subjects) >` + subjectsFile
	p.try(
		attempt{args: "all", ran: "a deploy recipes"}, // without checksums
		attempt{edit: release, args: "all", ran: "a"},
		attempt{edit: "sed -i s/Prose/Text/ page.md", args: "all", ran: "a"},
		attempt{edit: "sed -i s/command/other/ page.md", args: "all", ran: "a recipes"},
		attempt{edit: "git checkout --quiet page.md && touch deploy/new", args: "all", ran: "a deploy"},
		attempt{edit: "rm deploy/new && git rm --quiet deploy/chart", args: "all packaging", ran: "a deploy recipes"},
	)
	if !strings.Contains(p.output, "deploy runs too, for changes since the release: deploy/chart") {
		t.Errorf("the output gives no reason:\n%s", p.output)
	}
}
