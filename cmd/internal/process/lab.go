// Package process runs servers and their clients on loopback for usher bench crowd and cmd/compare, and measures what they use.
// It needs Linux.
//
// Start at [Lab.Run], which no process outlives.
package process

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// Lab finds and starts the programs of a measurement, and gives them a directory. It is not safe for concurrent use.
type Lab struct {
	Dir     string // the working directory, on the disk to measure
	Usher   string // the path of the program "usher"; if empty, it is searched for like any other
	Folders []string
	// Profiles is the directory in which the measurement should save CPU profiles, or "" for none.
	Profiles string

	// These fields are set in the copy of the lab that Run hands to its function.
	fail      context.CancelCauseFunc // ends the measurement with an error
	processes []*Process
	ports     []int
}

// Run calls use, and then stops the processes that use has started. If a process exits by itself, the context of use is
// cancelled, and Run returns the end of that process's log as its error.
func (l Lab) Run(ctx context.Context, use func(context.Context, *Lab) error) error {
	ctx, l.fail = context.WithCancelCause(ctx)
	defer l.fail(nil)
	err := use(ctx, &l)
	err = cmp.Or(context.Cause(ctx), err)
	for _, p := range slices.Backward(l.processes) { // clients before their servers
		p.Stop()
	}
	return err
}

// NewLab makes a temporary directory below parent, which must be on a real disk. remove deletes it.
func NewLab(parent string) (lab *Lab, remove func() error, err error) {
	if isInMemory(parent) {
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
	// Servers that run as another user must be able to reach their subdirectories.
	if err := os.Chmod(dir, 0o755); err != nil {
		return nil, nil, errors.Join(err, remove())
	}
	sub := *l
	sub.Dir = dir
	return &sub, remove, nil
}

// Folder makes a new directory. Under root, it belongs to the unprivileged user that runs programs such as PostgreSQL.
func (l *Lab) Folder(name string) (string, error) {
	dir, err := os.MkdirTemp(l.Dir, name+"-")
	if err != nil {
		return "", err
	}
	return dir, chownUnprivileged(dir)
}

// Find searches l.Folders, PATH, and the directories in which Debian installs PostgreSQL's servers and nginx.
func (l *Lab) Find(program string) (string, error) {
	if program == "usher" && l.Usher != "" {
		return l.Usher, nil
	}
	if filepath.Base(program) != program {
		return filepath.Abs(program)
	}
	for _, dir := range l.Folders {
		// Skip Valkey's compatibility links, or Valkey would be measured under the name of Redis.
		if path, err := exec.LookPath(filepath.Join(dir, program)); err == nil && !isValkeyAsRedis(path) {
			return filepath.Abs(path)
		}
	}
	if path, err := exec.LookPath(program); err == nil {
		return filepath.Abs(path)
	}
	others, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	for _, dir := range append(others, "/usr/sbin", "/usr/local/sbin") {
		if path, err := exec.LookPath(filepath.Join(dir, program)); err == nil {
			return path, nil
		}
	}
	return "", fmt.Errorf("%s: %w", program, exec.ErrNotFound)
}

func isValkeyAsRedis(path string) bool {
	target, _ := os.Readlink(path)
	return strings.HasPrefix(filepath.Base(path), "redis-") && strings.HasPrefix(filepath.Base(target), "valkey-")
}

func (l *Lab) Version(program, flag string) (string, error) {
	path, err := l.Find(program)
	if err != nil {
		return "", err
	}
	out, err := exec.Command(path, flag).CombinedOutput()
	return string(out), err
}

// Port returns a port of 127.0.0.1 that is free now, and that the lab has not returned before.
func (l *Lab) Port() (int, error) { return l.freePort(net.IPv4(127, 0, 0, 1)) }

// Addresses returns n addresses on a loopback host that is derived from this process's id. On 127.0.0.1, another program or an
// outgoing connection could take a port before its server starts, or after it is killed.
func (l *Lab) Addresses(n int) (addrs []string, err error) {
	pid := os.Getpid()

	// A process id has at most 22 bits, which fill the last three bytes. The offset of 64 keeps the address away from 127.0.0.1.
	host := net.IPv4(127, byte(64+pid>>16), byte(pid>>8), byte(pid))
	for range n {
		port, err := l.freePort(host)
		if err != nil {
			return nil, err
		}
		addrs = append(addrs, fmt.Sprintf("%s:%d", host, port))
	}
	return addrs, nil
}

func (l *Lab) freePort(host net.IP) (int, error) {
	for {
		ln, err := net.ListenTCP("tcp", &net.TCPAddr{IP: host})
		if err != nil {
			return 0, err
		}
		ln.Close()
		if port := ln.Addr().(*net.TCPAddr).Port; !slices.Contains(l.ports, port) {
			l.ports = append(l.ports, port)
			return port, nil
		}
	}
}
