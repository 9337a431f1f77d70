package recipes

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// must returns v. It is for steps that fail only if the test's own environment is broken.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

var repository = must(filepath.Abs("../.."))

// goDirs returns Go's installation, its module cache and its build cache.
var goDirs = sync.OnceValue(func() []string {
	return strings.Fields(string(must(exec.Command("go", "env", "GOROOT", "GOMODCACHE", "GOCACHE").Output())))
})

// network is a switch, to which the test itself is connected too.
type network struct {
	t        *testing.T
	name     string
	prefix   string // of all addresses
	machines int
}

var networks atomic.Int32

func newNetwork(t *testing.T) *network {
	t.Parallel()
	no := networks.Add(1)
	n := &network{t: t, name: fmt.Sprint("net", no), prefix: fmt.Sprintf("10.0.%d.", no)}
	n.ip("link add %s up type bridge", n.name)
	n.ip("address add %s/24 dev %s", n.visitor(), n.name)
	return n
}

// visitor returns the address from which the test reaches the machines.
func (n *network) visitor() string { return n.prefix + "254" }

func (n *network) ip(format string, args ...any) {
	n.t.Helper()
	if out, err := exec.Command("ip", strings.Fields(fmt.Sprintf(format, args...))...).CombinedOutput(); err != nil {
		n.t.Fatalf("ip %s: %v: %s", format, err, out)
	}
}

// machine is a host with Usher in /usr/local/bin. Commands run as root in /srv/work.
type machine struct {
	t       *testing.T
	address string
	env     []string // of all commands
	pid     string   // of its systemd
	session *os.File // the cgroup of commands
}

// boot starts a machine with the network's next address.
func (n *network) boot(name string) *machine {
	t := n.t
	t.Helper()
	n.machines++
	path := "PATH=/usr/local/bin:" + os.Getenv("PATH") + ":/usr/sbin:/sbin"
	m := &machine{t: t, address: fmt.Sprint(n.prefix, n.machines), env: []string{path, "HOME=/root"}}
	link := fmt.Sprint(n.name, "-", n.machines)
	own := newCgroup(t, filepath.Join(*cgroup, link))

	var console testkit.Text
	shared := append([]string{repository, *tools}, goDirs()...)
	c := exec.Command("unshare", append([]string{"--cgroup", "testdata/boot", t.TempDir(), name}, shared...)...)
	c.Stdout = &console
	c.Stderr = &console
	asMachine(c, own)
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	m.pid = fmt.Sprint(c.Process.Pid)
	m.session = newCgroup(t, filepath.Join(own.Name(), "session"))
	ended := make(chan error)
	go func() { ended <- c.Wait(); close(ended) }()
	t.Cleanup(func() { _ = c.Process.Kill(); <-ended }) // it may have ended
	process.Eventually(t, func() error {
		select {
		case err := <-ended:
			t.Fatalf("%s does not boot: %v\n%s", name, err, console.String())
		default:
		}
		// Until systemd runs, the process may still see the real files.
		if comm, _ := os.ReadFile("/proc/" + m.pid + "/comm"); string(comm) != "systemd\n" {
			return fmt.Errorf("%s is still booting: %s", name, console.String())
		}
		_, err := m.try("systemctl is-active systemd-journald")
		return err
	})
	t.Cleanup(func() {
		if t.Failed() {
			journal, _ := m.try("journalctl --no-pager --lines 40 --unit usher") // its error is in the text
			t.Logf("the journal of %s:\n%s", name, journal)
		}
	})

	n.ip("link add %s up master %s type veth peer name eth0 netns %s", link, n.name, m.pid)
	m.run("install " + *tools + "/usher /usr/local/bin; ip address add " + m.address + "/24 dev eth0; ip link set eth0 up")
	return m
}

func newCgroup(t *testing.T, dir string) *os.File {
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	f := must(os.Open(dir))
	t.Cleanup(func() { testkit.Close(t, f) })
	return f
}

func (m *machine) command(ctx context.Context, script string) *exec.Cmd {
	c := exec.CommandContext(ctx, "nsenter", "--target", m.pid, "--all", "bash", "-euo", "pipefail", "-c", "mkdir -p /srv/work; cd /srv/work\n"+script)
	c.Env = m.env
	c.WaitDelay = process.Timeout
	asSession(c, m.session)
	return c
}

// try runs a script up to its first failure, and returns what it printed.
func (m *machine) try(script string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 4*process.Timeout) // one of them compiles Usher
	defer cancel()
	out, err := m.command(ctx, script).CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s\n%w:\n%s", script, err, out)
	}
	return string(out), err
}

// run runs a script that must succeed and print all these texts.
func (m *machine) run(script string, prints ...string) string {
	m.t.Helper()
	out, err := m.try(script)
	if err == nil {
		err = lacks(script, out, prints...)
	}
	if err != nil {
		m.t.Fatal(err)
	}
	return out
}

// await repeats a script until it succeeds and prints all these texts.
func (m *machine) await(script string, prints ...string) {
	m.t.Helper()
	process.Eventually(m.t, func() error {
		out, err := m.try(script)
		if err != nil {
			return err
		}
		return lacks(script, out, prints...)
	})
}

func lacks(what, text string, parts ...string) error {
	for _, part := range parts {
		if !strings.Contains(text, part) {
			return fmt.Errorf("%s\nlacks %q:\n%s", what, part, text)
		}
	}
	return nil
}

// start runs a server in the background, until the test ends or stop is called.
func (m *machine) start(script string) (out *testkit.Text, stop func()) {
	m.t.Helper()
	out = new(testkit.Text)
	ctx, cancel := context.WithCancel(context.Background())
	c := m.command(ctx, strings.TrimSuffix(strings.TrimSpace(script), " &"))
	c.Stdout = out
	c.Stderr = out
	if err := c.Start(); err != nil {
		m.t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		cancel()
		_ = c.Wait() // it was killed
		if text := out.String(); m.t.Failed() {
			m.t.Logf("%s\n%s", script, text[max(0, len(text)-3000):])
		}
	})
	m.t.Cleanup(stop)
	return out, stop
}

// serve starts usher serve, and waits until it says that it serves.
func (m *machine) serve(script string) (stop func()) {
	m.t.Helper()
	out, stop := m.start(script)
	process.Eventually(m.t, func() error { return lacks(script, out.String(), "usher: serving") })
	return stop
}

func (m *machine) write(path, text string) {
	m.t.Helper()
	c := m.command(m.t.Context(), fmt.Sprintf(`mkdir -p "$(dirname %[1]q)"; cat >%[1]q`, path))
	c.Stdin = strings.NewReader(text)
	if out, err := c.CombinedOutput(); err != nil {
		m.t.Fatalf("%s: %v: %s", path, err, out)
	}
}

// copyTo copies files into the working directory of another machine.
func (m *machine) copyTo(other *machine, files string) {
	m.t.Helper()
	other.write("/tmp/copied.tar", m.run("tar -c "+files))
	other.run("tar -xf /tmp/copied.tar")
}

// resolve gives names to an address.
func (m *machine) resolve(address, names string) {
	m.t.Helper()
	m.run("echo " + address + " " + names + " >>/etc/hosts")
}
