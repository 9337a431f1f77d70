//go:build !linux

package process

import (
	"os/exec"
	"syscall"
	"testing"
)

// Tests are skipped before they have a binary to run, so the rest of this file only lets them compile.
func needLinux(t testing.TB) {
	t.Helper()
	t.Skip("tests with real processes need Linux: they use its signals, /proc and bash")
}

const Pause, Continue = syscall.Signal(-1), syscall.Signal(-1)

func Tie(*exec.Cmd)                   {}
func Group(c *exec.Cmd) (kill func()) { return func() { _ = c.Process.Kill() } }
