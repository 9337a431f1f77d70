// Package process runs processes of usher on loopback, and measures what they use. No process outlives its [Fleet], or the
// process that started it. It needs Linux: see [Supported].
package process

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
)

// Fleet has the processes of one run. It is not safe for concurrent use.
type Fleet struct {
	dir       string
	fail      context.CancelCauseFunc
	processes []*Process
	addresses []string
}

// New returns a fleet that keeps logs and data in dir. The context ends, with the reason as its cause, if a process exits
// without having been killed.
func New(ctx context.Context, dir string) (*Fleet, context.Context) {
	ctx, fail := context.WithCancelCause(ctx)
	return &Fleet{dir: dir, fail: fail}, ctx
}

// Close kills all processes, and waits for them.
func (f *Fleet) Close() {
	f.fail(nil)
	for _, p := range slices.Backward(f.processes) { // clients before their servers
		p.Kill()
	}
}

// Process is a child process.
type Process struct {
	Name        string
	Addr, Admin string // HOST:PORT of a server's listeners

	cmd    *exec.Cmd
	killed atomic.Bool
	exited chan struct{}
}

// Start runs a binary, or this one for "". stdio is its standard input and output; with nil, its output goes to its log.
func (f *Fleet) Start(binary, name string, stdio *os.File, args ...string) (*Process, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(f.dir, 0o700); err != nil {
		return nil, err
	}
	log, err := os.Create(filepath.Join(f.dir, name+".log"))
	if err != nil {
		return nil, err
	}
	defer log.Close()
	cmd := exec.Command(cmp.Or(binary, self), args...)
	cmd.Stdout, cmd.Stderr = log, log
	if stdio != nil {
		cmd.Stdin, cmd.Stdout = stdio, stdio
	}
	// The settings of a real installation, such as its webhooks or payment provider, must not reach the benchmark's nodes.
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "USHER_") })
	tie(cmd)
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	p := &Process{Name: name, cmd: cmd, exited: make(chan struct{})}
	f.processes = append(f.processes, p)
	go func() {
		defer close(p.exited)
		_ = cmd.Wait() // ProcessState has the status
		if !p.killed.Load() {
			text, _ := os.ReadFile(log.Name())
			f.fail(fmt.Errorf("%s ended with %v: %s", name, cmd.ProcessState, text[max(0, len(text)-500):]))
		}
	}()
	return p, nil
}

// Kill sends SIGKILL, and waits until the process is gone.
func (p *Process) Kill() {
	p.killed.Store(true)
	_ = p.cmd.Process.Kill() // fails only if it has exited
	<-p.exited
}

// freeAddresses returns n addresses to listen on. Their host is a loopback address that is derived from the process id, so
// that no other program or outgoing connection takes a port before its server has started, or after it was killed.
func (f *Fleet) freeAddresses(n int) ([]string, error) {
	pid, first := os.Getpid(), len(f.addresses)
	host := net.IPv4(127, byte(64+pid>>16), byte(pid>>8), byte(pid))
	for len(f.addresses) < first+n {
		l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: host})
		if err != nil {
			return nil, err
		}
		if addr := l.Addr().String(); !slices.Contains(f.addresses, addr) {
			f.addresses = append(f.addresses, addr)
		}
		l.Close()
	}
	return f.addresses[first:], nil
}
