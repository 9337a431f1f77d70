package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// project has three steps that note their names. The second one does what $SECOND says.
const project = `set -euo pipefail
ROOT=$PWD WORK=$(mktemp -d) OTHER_STEPS=
declare -A TIERS=([change]=one [all]='one two three')
one() { echo one >&3; echo 'a test' >>"$RAN"; }
two() { echo two >&3; eval "$SECOND"; true; }
three() { echo three >&3; grep -q 'a test' "$RAN"; }
exec 3>"$CACHE/steps"
git init --quiet
. "$RUNNER"
main "$@"`

func TestResume(t *testing.T) {
	const interrupt = "trap 'exit 1' INT; kill -INT 0" // Ctrl-C, which go test turns into a failure
	type run struct {
		args, second, ran string
		ok                bool
	}
	passes := run{"all", "", "one two three", true}
	fails := run{"all", "false", "one two three", false}
	afresh := run{"all --resume", "", "one two three", true}
	runner, err := filepath.Abs("../runner.sh")
	if err != nil {
		t.Fatal(err)
	}
	for name, runs := range map[string][]run{
		"after Ctrl-C":               {{"all", interrupt, "one two", false}, {"all --resume", "", "two three", true}},
		"after kill -9":              {{"all", "kill -KILL 0", "one two", false}, {"all --resume", "", "two three", true}},
		"a failure stays":            {fails, {"two", "", "two", true}, {"all --resume", "", "", false}},
		"a plain run reuses nothing": {passes, {"all", interrupt, "one two", false}, {"all --resume", "", "two three", true}},
		"another tree": {
			passes, {"two", "touch new", "two", true}, afresh, {"two", "echo x >new", "two", true}, afresh, {"two", "chmod +x new", "two", true}, afresh,
		},
		"a change during the run": {{"all", "touch new", "one two three", true}, {"two", "rm new", "two", true}, {"all --resume", "", "two three", true}},
		"arguments":               {{"", "", "one", true}, {"one four", "", "", false}, {"--minutes soon", "", "", false}},
	} {
		t.Run(name, func(t *testing.T) {
			tree, cache := t.TempDir(), t.TempDir()
			for i, r := range runs {
				c := exec.Command("env", append([]string{"--default-signal=INT", "bash", "-c", project, "run"}, strings.Fields(r.args)...)...)
				c.Dir = tree
				c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
				c.Env = append(os.Environ(), "RUNNER="+runner, "CACHE="+cache, "TMPDIR="+cache, "SECOND="+r.second)
				out, err := c.CombinedOutput()
				steps, _ := os.ReadFile(cache + "/steps") // the comparison shows an error
				if ran := strings.Join(strings.Fields(string(steps)), " "); ran != r.ran || (err == nil) != r.ok {
					t.Fatalf("run %d: ran %q and ended with %v, want %+v\n%s", i, ran, err, r, out)
				}
			}
		})
	}
}
