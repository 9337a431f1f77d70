package process

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// Node is one process of `usher serve` or `usher gateway`, whose addresses survive restarts. Only the test's goroutine may call
// the methods that concern the process.
type Node struct {
	Binary string
	ID     string
	Dir    string // empty for a gateway
	log    string // file that all its processes write to
	API    string // the URL of the API, as http://host:port
	Ops    string // the URL of the operations listener
	Raft   string // host:port, or empty without a cluster
	peers  []string
	Flags  []string
	Secret string // the API key with which Public calls

	cmd  *exec.Cmd
	done chan struct{} // closed when the process has ended; err is the reason
	err  error
}

func (n *Node) Public() API { return API{Base: n.API, Secret: n.Secret} }

func (n *Node) Admin() API { return API{Base: n.Ops} }

// Start starts the process, and does not wait for it.
func (n *Node) Start(t testing.TB) {
	t.Helper()
	out, err := os.OpenFile(n.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close() // the process has a copy of its own
	args := []string{"serve", "--data", n.Dir}
	if n.Dir == "" {
		args = []string{"gateway"}
	}
	args = append(args, "--listen", HostOf(n.API), "--admin-listen", HostOf(n.Ops))
	if n.Raft != "" {
		args = append(args, "--node-id", n.ID, "--raft-listen", n.Raft)
	}
	n.cmd = exec.Command(n.Binary, slices.Concat(args, n.peers, n.Flags)...)
	n.cmd.Stdout = out
	n.cmd.Stderr = out

	Tie(n.cmd)
	started := make(chan error)
	clusterStarter() <- func() { started <- n.cmd.Start() }
	if err := <-started; err != nil {
		t.Fatalf("node %s: %v", n.ID, err)
	}
	n.done = make(chan struct{})
	n.err = nil
	go func() {
		n.err = n.cmd.Wait()
		close(n.done)
	}()
}

// clusterStarter starts processes on a thread that lives as long as the tests do. Pdeathsig kills a
// process when the thread that started it ends, and Go ends threads at any time.
var clusterStarter = sync.OnceValue(func() chan<- func() {
	todo := make(chan func())
	go func() {
		runtime.LockOSThread()
		for f := range todo {
			f()
		}
	}()
	return todo
})

func HostOf(url string) string { return strings.TrimPrefix(url, "http://") }

func (n *Node) Runs() bool {
	if n.done == nil {
		return false
	}
	select {
	case <-n.done:
		return false
	default:
		return true
	}
}

func (n *Node) Signal(t testing.TB, s syscall.Signal) {
	t.Helper()
	if err := n.cmd.Process.Signal(s); err != nil {
		t.Errorf("node %s: %v: %v", n.ID, s, err)
	}
}

func (n *Node) Kill(t testing.TB) {
	t.Helper()
	n.Signal(t, syscall.SIGKILL)
	<-n.done
	if n.err == nil || !strings.Contains(n.err.Error(), "killed") {
		t.Errorf("node %s had ended by itself: %v", n.ID, n.err)
	}
}

func (n *Node) Stop(t testing.TB) {
	t.Helper()
	n.Signal(t, syscall.SIGTERM)
	err := n.AwaitEnd(Timeout)
	if n.Runs() {
		n.Signal(t, syscall.SIGQUIT) // so that its log shows where it hangs
		<-n.done
	}
	if err != nil {
		t.Errorf("node %s after SIGTERM: %v", n.ID, err)
	}
}

// AwaitEnd returns the process's exit status as an error.
func (n *Node) AwaitEnd(timeout time.Duration) error {
	select {
	case <-n.done:
		return n.err
	case <-time.After(timeout):
		return fmt.Errorf("still running after %v", timeout)
	}
}

// AwaitRefusal waits until the process fails by itself, and returns its log after the first from bytes.
func (n *Node) AwaitRefusal(t testing.TB, from int64) string {
	t.Helper()
	err := n.AwaitEnd(Timeout)
	text := n.LogFrom(from)
	var exit *exec.ExitError
	if !errors.As(err, &exit) || exit.ExitCode() <= 0 {
		t.Errorf("node %s: want an end by itself with a failure: %v; it wrote: %s", n.ID, err, text)
	}
	return text
}

// PeakMemory returns the running process's peak resident memory, in bytes.
func (n *Node) PeakMemory(t testing.TB) int64 {
	t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", n.cmd.Process.Pid))
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	var kib int64
	if _, unread := fmt.Sscan(peak, &kib); err != nil || unread != nil {
		t.Fatalf("node %s is not running: %v", n.ID, errors.Join(err, unread))
	}
	return kib << 10
}

func (n *Node) LogSize() int64 {
	info, err := os.Stat(n.log)
	if err != nil {
		return 0
	}
	return info.Size()
}

func (n *Node) LogFrom(from int64) string {
	raw, err := os.ReadFile(n.log)
	if err != nil {
		return err.Error()
	}
	return string(raw[min(from, int64(len(raw))):])
}

func (n *Node) end() {
	if n.Runs() {
		_ = n.cmd.Process.Kill() // it may have ended just now
		<-n.done
	}
}
