package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/raftfsm/testkit"
)

func TestMain(m *testing.M) {
	testscript.Main(moreInParallel{m}, map[string]func(){"usher": scriptMain})
}

// scriptMain is main for scripts. A test binary has no commit, so each server would hash it, which takes longer than all else at its start.
// Only help.txtar and monitor.txtar look at the result.
func scriptMain() {
	if !slices.Contains(os.Args, "--version") && !slices.Contains(os.Args, "--monitor-listen") {
		cli.ThisBuild = func() cli.Build { return cli.Build{} }
	}
	main()
}

// moreInParallel runs more tests at once than there are CPUs, because the tests mostly wait for servers.
type moreInParallel struct{ *testing.M }

// Run is called only in the tests' own process, and not where the test binary runs as usher.
func (w moreInParallel) Run() int {
	testkit.Waiting(6)
	return w.M.Run()
}

// TestScripts runs the command line as people do; see testdata/script. Beside
// testscript's own commands there are:
//
//	server NAME [ARG…]   start usher ARG… and wait for its first line; $NAME is its
//	                     address, $NAME_ADDR without http://, $NAME_PID its process, $NAME_OPS the operators' address, $NAME_MONITOR that of --monitor-listen
//	                     (with $ULIMIT_F set its files may have so many blocks of 512 bytes)
//	ended NAME           wait until it ends by itself with a failure; its error output is in stderr
//	interrupt NAME       send SIGINT (Windows: Ctrl-Break), wait, want exit status 0; its error output is in stderr
//	kill9 NAME           send SIGKILL and wait
//	[!] http METHOD URL [BODY]   the response is in stdout; ! wants a status of 400 or more
//	shop NAME SECRETS    start a receiver of webhooks, $NAME is its address; see startShop
//	stripe NAME FILE     start a fake of Stripe, $NAME is its address; see startStripe
//	answers NAME FILE [FIELD…]  compare answers with those of an earlier release; see answersAsBefore
//	retries NAME FILE    retry the claims that an earlier release has granted; see retriesAsBefore
//	envfile FILE         set a variable for each line NAME=VALUE
//	nodowntime DIR…      let the groups of data directories go on from the time at which they were stopped
//	eventually COMMAND   run a shell command until it succeeds
//	await REGEXP PROGRAM ARG…   run a program until its output matches, whatever its exit status
//	fields REGEXP…       want each of these in stdout, in any order
//	keep NAME REGEXP     set $NAME to the first match in stdout
//	powershell FILE TEXT write a line as Windows PowerShell does: UTF-16 with a byte order mark and CRLF
//	windows1250 FILE…    save files again in Windows-1250
//	seats FILE N         write a chart of N seats, as CSV
//	truncate FILE N      cut a file off after N bytes
//	flip FILE            flip a bit in the middle of the text "somebody" in it
//
// $WORK_URL is $WORK as a file URL, and $NOT_FOUND matches the system's words for a missing file. A script that needs a Unix shell
// begins with [windows] skip. In the others, \W stands for the separator of a path in the output.
func TestScripts(t *testing.T) {
	scripts := scriptsIn(t, "script")
	runScripts(t, slices.DeleteFunc(scripts, func(path string) bool { return !isBasic(path) }), oneThread)
}

// oneThread makes hundreds of short commands cost less. Servers do not inherit it.
const oneThread = "GOMAXPROCS=1"

// isBasic reports whether a script is part of the fast tests. Most scripts take seconds, so TestOtherScripts runs all but one.
func isBasic(path string) bool { return filepath.Base(path) == "chart.txtar" }

// scriptsIn returns the scripts in a directory of testdata.
func scriptsIn(t *testing.T, dir string) []string {
	scripts, err := filepath.Glob(filepath.Join("testdata", dir, "*.txtar"))
	if err != nil || len(scripts) == 0 {
		t.Fatalf("no scripts in testdata/%s: %v", dir, err)
	}
	return scripts
}

func runScripts(t *testing.T, scripts []string, vars ...string) {
	testscript.Run(t, testscript.Params{
		Files: scripts,
		Setup: func(env *testscript.Env) error {
			released, err := filepath.Abs("testdata/released")
			if err != nil {
				return err
			}
			env.Setenv("RELEASED", released)
			env.Setenv("WORK_URL", "file:///"+strings.TrimPrefix(filepath.ToSlash(env.WorkDir), "/"))
			env.Setenv("NOT_FOUND", notFound)
			env.Vars = append(env.Vars, vars...)
			p := &processes{running: map[string]*process{}}
			env.Values["processes"] = p
			env.Defer(p.end)
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"server": startServer, "interrupt": interrupt, "kill9": kill, "http": call, "flip": flip,
			"ended": ended, "seats": seats, "truncate": truncate, "shop": startShop, "keep": keep, "answers": answersAsBefore,
			"retries": retriesAsBefore, "nodowntime": noDowntime, "eventually": eventually, "await": await, "powershell": powershell, "fields": fields,
			"windows1250": windows1250,
			"envfile":     envFile, "stripe": startStripe,
		},
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
	})
}

// processes are the servers of one script.
type processes struct {
	mu      sync.Mutex
	running map[string]*process
}

type process struct {
	cmd    *exec.Cmd
	ended  chan error
	stderr *testkit.Text
}

func (p *processes) end() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range p.running {
		_ = s.cmd.Process.Kill() // it may have ended
		<-s.ended
	}
}

func (p *processes) take(ts *testscript.TestScript, name string) *process {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.running[name]
	if s == nil {
		ts.Fatalf("no server %q", name)
	}
	delete(p.running, name)
	return s
}

var address = regexp.MustCompile(`https?://[0-9.]+:[0-9]+`)

func startServer(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: server NAME ARG…")
	}
	name := args[0]
	path, err := exec.LookPath("usher")
	ts.Check(err)
	cmd := exec.Command(path, args[1:]...)
	if limit := ts.Getenv("ULIMIT_F"); limit != "" {
		cmd = exec.Command("sh", append([]string{"-c", "ulimit -f " + limit + `; exec "$0" "$@"`, path}, args[1:]...)...)
	}
	makeInterruptible(cmd)
	cmd.Dir = ts.MkAbs(".")
	cmd.Env = append(os.Environ(), "TMPDIR="+ts.Getenv("WORK"), "TMP="+ts.Getenv("WORK")) // the second is that of Windows
	out, err := cmd.StdoutPipe()
	ts.Check(err)
	s := &process{cmd: cmd, ended: make(chan error, 1), stderr: &testkit.Text{}}
	cmd.Stderr = s.stderr
	ts.Check(cmd.Start())
	lines := make(chan string, 1)
	go s.follow(out, lines)
	p := ts.Value("processes").(*processes)
	p.mu.Lock()
	p.running[name] = s
	p.mu.Unlock()
	select {
	case line, ok := <-lines:
		if !ok {
			ts.Fatalf("server %s ended: %s", name, s.stderr)
		}
		urls := address.FindAllString(line, 3)
		ts.Setenv(name, urls[0])
		ts.Setenv(name+"_ADDR", strings.TrimPrefix(urls[0], "http://"))
		if len(urls) > 1 {
			ts.Setenv(name+"_OPS", urls[1])
		}
		if len(urls) > 2 {
			ts.Setenv(name+"_MONITOR", urls[2])
		}
		ts.Setenv(name+"_PID", fmt.Sprint(cmd.Process.Pid))
	case <-time.After(time.Minute):
		ts.Fatalf("server %s says nothing: %s", name, s.stderr)
	}
}

// follow sends the first line with an address, reads on, and waits for the process to end.
func (s *process) follow(out io.Reader, first chan<- string) {
	in := bufio.NewScanner(out)
	for told := false; in.Scan(); {
		if !told && address.MatchString(in.Text()) {
			first <- in.Text()
			told = true
		}
	}
	close(first)
	s.ended <- errors.Join(in.Err(), s.cmd.Wait())
}

func interrupt(ts *testscript.TestScript, neg bool, args []string) {
	s := ts.Value("processes").(*processes).take(ts, args[0])
	if err := sendInterrupt(s.cmd.Process); err != nil {
		_ = s.cmd.Process.Kill() // the script no longer knows it
		ts.Fatalf("it cannot be interrupted: %v", err)
	}
	select {
	case err := <-s.ended:
		if (err != nil) != neg {
			ts.Fatalf("it ended with %v: %s", err, s.stderr)
		}
		_, err = io.WriteString(ts.Stderr(), s.stderr.String())
		ts.Check(err)
	case <-time.After(time.Minute):
		_ = s.cmd.Process.Kill()
		ts.Fatalf("it does not end: %s", s.stderr)
	}
}

func ended(ts *testscript.TestScript, neg bool, args []string) {
	s := ts.Value("processes").(*processes).take(ts, args[0])
	select {
	case err := <-s.ended:
		if err == nil {
			ts.Fatalf("it ended as if all were well: %s", s.stderr)
		}
		_, err = io.WriteString(ts.Stderr(), s.stderr.String())
		ts.Check(err)
	case <-time.After(time.Minute):
		_ = s.cmd.Process.Kill()
		ts.Fatalf("it does not end by itself: %s", s.stderr)
	}
}

func keep(ts *testscript.TestScript, neg bool, args []string) {
	found := regexp.MustCompile(args[1]).FindString(ts.ReadFile("stdout"))
	if found == "" {
		ts.Fatalf("stdout has no match for %s", args[1])
	}
	ts.Setenv(args[0], found)
}

func eventually(ts *testscript.TestScript, neg bool, args []string) {
	for deadline := time.Now().Add(time.Minute); ts.Exec("sh", "-c", args[0]) != nil; time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			ts.Fatalf("the command still fails after a minute")
		}
	}
}

func await(ts *testscript.TestScript, neg bool, args []string) {
	want := regexp.MustCompile("(?m)" + args[0])
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		_ = ts.Exec(args[1], args[2:]...)
		if want.MatchString(ts.ReadFile("stdout")) {
			return
		}
		if time.Now().After(deadline) {
			ts.Fatalf("stdout has no match for %s after a minute", args[0])
		}
	}
}

func fields(ts *testscript.TestScript, neg bool, args []string) {
	for _, want := range args {
		if !regexp.MustCompile(want).MatchString(ts.ReadFile("stdout")) {
			ts.Fatalf("stdout has no match for %s", want)
		}
	}
}

func powershell(ts *testscript.TestScript, neg bool, args []string) {
	text, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(args[1] + "\r\n")
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(text), 0o600))
}

func windows1250(ts *testscript.TestScript, neg bool, args []string) {
	for _, file := range args {
		text, err := charmap.Windows1250.NewEncoder().String(ts.ReadFile(file))
		ts.Check(err)
		ts.Check(os.WriteFile(ts.MkAbs(file), []byte(text), 0o600))
	}
}

func truncate(ts *testscript.TestScript, neg bool, args []string) {
	n, err := strconv.ParseInt(args[1], 10, 64)
	ts.Check(err)
	ts.Check(os.Truncate(ts.MkAbs(args[0]), n))
}

func seats(ts *testscript.TestScript, neg bool, args []string) {
	n, err := strconv.Atoi(args[1])
	ts.Check(err)
	var b strings.Builder
	b.WriteString("seat_id,section,row,number,category\n")
	rng := rand.New(rand.NewPCG(1, 1)) // ids that do not compress
	for i := range n {
		fmt.Fprintf(&b, "%x-%d,main,%d,%d,seat\n", rng.Uint64(), i, i/100, i%100)
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(b.String()), 0o600))
}

func kill(ts *testscript.TestScript, neg bool, args []string) {
	s := ts.Value("processes").(*processes).take(ts, args[0])
	ts.Check(s.cmd.Process.Kill())
	<-s.ended
}

func call(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) < 2 {
		ts.Fatalf("usage: http METHOD URL [BODY]")
	}
	body := ""
	if len(args) > 2 {
		body = args[2]
	}
	status, answer, err := requestOnceReady(args[0], args[1], body)
	ts.Check(err)
	_, err = io.WriteString(ts.Stdout(), answer)
	ts.Check(err)
	if (status >= 400) != neg {
		ts.Fatalf("%s %s: status %d: %s", args[0], args[1], status, answer)
	}
}

// requestOnceReady repeats a request while the server is starting.
func requestOnceReady(method, url, body string) (status int, answer string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for {
		status, answer, err = request(ctx, method, url, body)
		if err != nil || status != http.StatusServiceUnavailable || !strings.Contains(answer, "starting") && !strings.Contains(answer, "applying") {
			return status, answer, err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func request(ctx context.Context, method, url, body string) (int, string, error) {
	req, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return 0, "", err
	}
	if body != "" {
		req.Header.Set("Content-Type", "application/json")
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, "", err
	}
	defer res.Body.Close()
	raw, err := io.ReadAll(res.Body)
	return res.StatusCode, string(raw), err
}

// flip flips a bit of the text "somebody" in the first matching file that has it.
func flip(ts *testscript.TestScript, neg bool, args []string) {
	for _, pattern := range args {
		files, err := filepath.Glob(ts.MkAbs(pattern))
		ts.Check(err)
		for _, f := range files {
			raw, err := os.ReadFile(f)
			ts.Check(err)
			if i := strings.Index(string(raw), "somebody"); i >= 0 {
				raw[i+3] ^= 1
				ts.Check(os.WriteFile(f, raw, 0o600))
				return
			}
		}
	}
	ts.Fatalf("no file of %q has the text", args)
}
