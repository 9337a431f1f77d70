//go:build linux

// Package process runs the programs of a comparison: servers, which it ends by their own handles, and clients, whose
// output it returns. Begin with [Lab].
package process

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const (
	startTime = 30 * time.Second // for a server to respond
	stopTime  = 20 * time.Second // for a program that was asked to end, before it is killed
)

// Lab is where programs are found, and where they keep their data.
type Lab struct {
	// Dir is a temporary directory on the disk to measure.
	Dir string
	// Usher is the binary to measure.
	Usher string
	// Folders are searched for programs before PATH.
	Folders []string
}

// NewLab makes a temporary directory below parent, which must be on a real disk. remove deletes it.
func NewLab(parent string) (lab *Lab, remove func() error, err error) {
	var fs unix.Statfs_t
	if err := unix.Statfs(parent, &fs); err != nil {
		return nil, nil, fmt.Errorf("%s: %w", parent, err)
	}
	if fs.Type == unix.TMPFS_MAGIC || fs.Type == unix.RAMFS_MAGIC {
		return nil, nil, fmt.Errorf("%s is in memory, and durable writes need a disk: name another directory with --data", parent)
	}
	return (&Lab{Dir: parent}).Room()
}

// Room returns a lab with the same programs and a new directory below this one's. remove deletes the directory.
func (l *Lab) Room() (room *Lab, remove func() error, err error) {
	dir, err := os.MkdirTemp(l.Dir, "usher-compare-")
	if err != nil {
		return nil, nil, err
	}
	remove = func() error { return os.RemoveAll(dir) }
	// Servers that run as another user reach their directories in it.
	if err := os.Chmod(dir, 0o755); err != nil {
		return nil, nil, errors.Join(err, remove())
	}
	part := *l
	part.Dir = dir
	return &part, remove, nil
}

// Folder makes a new directory. If this process is root's, the directory belongs to the user of programs that refuse to run as
// root.
func (l *Lab) Folder(name string) (string, error) {
	dir, err := os.MkdirTemp(l.Dir, name+"-")
	if err != nil {
		return "", err
	}
	if who, err := unprivileged(); err != nil {
		return "", err
	} else if who != nil {
		return dir, os.Chown(dir, int(who.Uid), int(who.Gid))
	}
	return dir, nil
}

// Find returns the path of a program. Debian keeps PostgreSQL's servers and nginx where only root's PATH leads, or none.
func (l *Lab) Find(program string) (string, error) {
	if program == "usher" {
		return l.Usher, nil
	}
	for _, dir := range l.Folders {
		if path, err := exec.LookPath(filepath.Join(dir, program)); err == nil {
			return filepath.Abs(path)
		}
	}
	if path, err := exec.LookPath(program); err == nil {
		return path, nil
	}
	others, _ := filepath.Glob("/usr/lib/postgresql/*/bin") // the newest version is the last
	for _, dir := range append(others, "/usr/sbin", "/usr/local/sbin") {
		if path, err := exec.LookPath(filepath.Join(dir, program)); err == nil {
			return path, nil
		}
	}
	return "", fmt.Errorf("%s: %w", program, exec.ErrNotFound)
}

// command prepares a program that is asked to end with the signal stop when ctx ends, and is killed if it does not. It gets
// no signals of the terminal, so that a server never ends before its client.
func (l *Lab) command(ctx context.Context, stop os.Signal, program string, args ...string) (*exec.Cmd, error) {
	path, err := l.Find(program)
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.Dir = l.Dir
	cmd.Env = append(os.Environ(), "TMPDIR="+l.Dir, "LC_ALL=C")
	cmd.Cancel = func() error { return cmd.Process.Signal(stop) }
	cmd.WaitDelay = stopTime
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGTERM}
	return cmd, nil
}

// Output runs a client and returns what it printed. An error has the end of its messages.
func (l *Lab) Output(ctx context.Context, program string, args ...string) ([]byte, error) {
	return l.output(ctx, nil, program, args...)
}

// OutputUnprivileged is Output for programs that refuse to run as root.
func (l *Lab) OutputUnprivileged(ctx context.Context, program string, args ...string) ([]byte, error) {
	who, err := unprivileged()
	if err != nil {
		return nil, err
	}
	return l.output(ctx, who, program, args...)
}

func (l *Lab) output(ctx context.Context, who *syscall.Credential, program string, args ...string) ([]byte, error) {
	cmd, err := l.command(ctx, syscall.SIGTERM, program, args...)
	if err != nil {
		return nil, err
	}
	cmd.SysProcAttr.Credential = who
	var out, messages bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &messages
	if err := cmd.Run(); err != nil {
		if ctx.Err() != nil {
			return nil, fmt.Errorf("%s: %w", program, context.Cause(ctx))
		}
		return out.Bytes(), fmt.Errorf("%s: %w: %s", program, err, end(messages.Bytes()))
	}
	return out.Bytes(), nil
}

// Version returns what a program prints about its version.
func (l *Lab) Version(program, flag string) (string, error) {
	path, err := l.Find(program)
	if err != nil {
		return "", err
	}
	out, err := exec.Command(path, flag).CombinedOutput()
	return string(out), err
}

// Server is a running server.
type Server struct {
	name   string
	pid    int
	log    string
	cancel context.CancelFunc
	ended  chan struct{}
	err    error // how it ended, once ended is closed
}

// Start starts a server and waits until ready returns nil. The signal stop asks it to end. The server also ends with ctx.
func (l *Lab) Start(ctx context.Context, stop os.Signal, ready func(context.Context) error, program string, args ...string) (*Server, error) {
	ctx, cancel := context.WithCancel(ctx)
	cmd, err := l.command(ctx, stop, program, args...)
	if err != nil {
		cancel()
		return nil, err
	}
	if program == "postgres" { // refuses to run as root
		if cmd.SysProcAttr.Credential, err = unprivileged(); err != nil {
			cancel()
			return nil, err
		}
	}
	log, err := os.CreateTemp(l.Dir, program+"-*.log")
	if err != nil {
		cancel()
		return nil, err
	}
	defer log.Close() // the server has its own handle
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		cancel()
		return nil, err
	}
	s := &Server{name: program, pid: cmd.Process.Pid, log: log.Name(), cancel: cancel, ended: make(chan struct{})}
	go func() {
		s.err = cmd.Wait()
		close(s.ended)
	}()
	if err := s.await(ctx, ready); err != nil {
		return nil, errors.Join(err, s.Stop())
	}
	return s, nil
}

func (s *Server) await(ctx context.Context, ready func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, startTime)
	defer cancel()
	for {
		err := ready(ctx)
		if err == nil {
			return nil
		}
		select {
		case <-s.ended:
			return fmt.Errorf("%s did not start", s.name) // Stop adds why
		case <-ctx.Done():
			return fmt.Errorf("%s does not respond: %w", s.name, err)
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// Stop ends the server and waits for its end. It fails if the server had ended before: then what was measured is worth
// nothing.
func (s *Server) Stop() error {
	select {
	case <-s.ended:
		s.cancel()
		messages, _ := os.ReadFile(s.log)
		return fmt.Errorf("%s exited unexpectedly (%v): %s", s.name, s.err, end(messages))
	default:
	}
	s.cancel()
	<-s.ended
	return nil
}

// Port returns a port of the loopback interface that is free now.
func Port() (int, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	defer l.Close()
	return l.Addr().(*net.TCPAddr).Port, nil
}

// Listening returns a function that reports whether something accepts connections at the port.
func Listening(port int) func(context.Context) error {
	return func(ctx context.Context) error {
		c, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
		if err != nil {
			return err
		}
		return c.Close()
	}
}

// unprivileged returns the user for programs that refuse to run as root, or nil if this process is not root's.
func unprivileged() (*syscall.Credential, error) {
	if os.Geteuid() != 0 {
		return nil, nil
	}
	who, err := user.Lookup("postgres")
	if err != nil {
		who, err = user.Lookup("nobody")
	}
	if err != nil {
		return nil, fmt.Errorf("PostgreSQL refuses to run as root, and there is no other user for it: %w", err)
	}
	uid, _ := strconv.ParseUint(who.Uid, 10, 32)
	gid, _ := strconv.ParseUint(who.Gid, 10, 32)
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}, nil
}

// end returns the last lines of a program's messages.
func end(messages []byte) string {
	const enough = 2000
	s := strings.TrimSpace(string(messages))
	if len(s) > enough {
		s = "…" + s[len(s)-enough:]
	}
	return s
}
