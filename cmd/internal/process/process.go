package process

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	startTimeout = time.Minute      // for a server to respond
	stopTimeout  = 20 * time.Second // for a program that was asked to end, before it is killed
)

var refuseRoot = []string{"initdb", "postgres", "pg_basebackup"}

// command prepares a program that gets the signal stop when ctx or this process ends.
func (l *Lab) command(ctx context.Context, stop syscall.Signal, program string, args []string) (*exec.Cmd, error) {
	path, err := l.Find(program)
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, path, args...)
	// The settings of a real installation, such as its webhooks or payment provider, must not reach a benchmark's nodes.
	env := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "USHER_") })
	cmd.Env = append(env, "TMPDIR="+l.Dir, "LC_ALL=C")
	cmd.Dir = l.Dir
	cmd.Cancel = func() error { return cmd.Process.Signal(stop) }
	cmd.WaitDelay = stopTimeout
	cmd.SysProcAttr, err = childAttributes(stop, slices.Contains(refuseRoot, program))
	return cmd, err
}

// Output runs a program to its end, and returns its standard output. An error includes the end of its standard error.
func (l *Lab) Output(ctx context.Context, program string, args ...string) ([]byte, error) {
	cmd, err := l.command(ctx, syscall.SIGTERM, program, args)
	if err != nil {
		return nil, err
	}
	var messages bytes.Buffer
	cmd.Stderr = &messages
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s: %w: %s", program, cmp.Or(context.Cause(ctx), err), tail(messages.Bytes()))
	}
	return out, err
}

// Options say how a process runs. All are optional.
type Options struct {
	Name  string                      // names the process in errors, and its log file; the default is the program's name
	Stop  syscall.Signal              // the signal that ends the process; the default is SIGTERM
	Ready func(context.Context) error // Start polls it until it returns nil
	Stdio *os.File                    // standard input and output; by default, the output goes to the log file
}

type Process struct {
	Name        string
	Addr, Admin string // HOST:PORT of a server's API and operations listener, set by whoever starts it

	cmd     *exec.Cmd
	signal  context.CancelFunc // sends Options.Stop
	stopped atomic.Bool        // Stop was called, so an exit is expected
	exited  chan struct{}
}

// Start starts a process, which logs to NAME.log, and waits until o.Ready succeeds. Call it within [Lab.Run].
func (l *Lab) Start(ctx context.Context, o Options, program string, args ...string) (*Process, error) {
	p := &Process{Name: cmp.Or(o.Name, program), exited: make(chan struct{})}
	log, err := os.Create(filepath.Join(l.Dir, p.Name+".log"))
	if err != nil {
		return nil, err
	}
	defer log.Close() // the process has its own handle
	ctx, p.signal = context.WithCancel(ctx)
	p.cmd, err = l.command(ctx, cmp.Or(o.Stop, syscall.SIGTERM), program, args)
	if err != nil {
		return nil, err
	}
	p.cmd.Stdout = log
	p.cmd.Stderr = log
	if o.Stdio != nil {
		p.cmd.Stdin, p.cmd.Stdout = o.Stdio, o.Stdio
	}
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	l.processes = append(l.processes, p)

	go func() {
		defer close(p.exited)
		_ = p.cmd.Wait() // ProcessState has the status
		if !p.stopped.Load() {
			messages, _ := os.ReadFile(log.Name())
			l.fail(fmt.Errorf("%s exited unexpectedly (%v): %s", p.Name, p.cmd.ProcessState, tail(messages)))
		}
	}()
	if o.Ready != nil {
		err = Await(ctx, p.Name, o.Ready)
	}
	return p, err
}

// Stop ends the process, and waits until it is gone.
func (p *Process) Stop() {
	p.stopped.Store(true)
	p.signal()
	<-p.exited
}

func Await(ctx context.Context, name string, ready func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for err := ready(ctx); err != nil; err = ready(ctx) {
		time.Sleep(25 * time.Millisecond)
		if ctx.Err() != nil {
			return fmt.Errorf("%s does not respond: %w", name, err)
		}
	}
	return nil
}

func Listening(port int) func(context.Context) error {
	return func(ctx context.Context) error {
		c, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
		if err != nil {
			return err
		}
		return c.Close()
	}
}

func tail(messages []byte) string {
	const enough = 2000
	s := strings.TrimSpace(string(messages))
	if len(s) > enough {
		s = "…" + s[len(s)-enough:]
	}
	return s
}
