package process

import (
	"os/exec"
	"syscall"
	"testing"
)

const (
	Pause    = syscall.SIGSTOP
	Continue = syscall.SIGCONT
)

func needLinux(testing.TB) {}

// Tie makes a process that has not started yet die with the thread that starts it, because no cleanup runs after a panic or a timeout.
func Tie(c *exec.Cmd) { c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }

// Group gives a process that has not started yet a group of its own. kill kills it, and all that it has started.
func Group(c *exec.Cmd) (kill func()) {
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return func() { _ = syscall.Kill(-c.Process.Pid, syscall.SIGKILL) } // fails only if all have ended
}
