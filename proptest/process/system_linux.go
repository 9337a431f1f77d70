package process

import (
	"os/exec"
	"syscall"
	"testing"
)

// The signals that pause a process and let it continue.
const (
	Pause    = syscall.SIGSTOP
	Continue = syscall.SIGCONT
)

// needLinux does nothing here. On other systems it skips the test.
func needLinux(testing.TB) {}

// Tie lets a process that has not started yet die with the thread that starts it. If a test ends by a panic or a timeout, no
// cleanup runs.
func Tie(c *exec.Cmd) { c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }

// Group gives a process that has not started yet a group of its own. kill kills it, and all that it has started.
func Group(c *exec.Cmd) (kill func()) {
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return func() { _ = syscall.Kill(-c.Process.Pid, syscall.SIGKILL) } // fails only if all have ended
}
