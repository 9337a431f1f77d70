package main

import (
	"os"
	"os/exec"
	"regexp"
	"syscall"

	"golang.org/x/sys/windows"
)

// notFound has the system's language, and covers a missing parent too.
var notFound = "(" + regexp.QuoteMeta(windows.ERROR_FILE_NOT_FOUND.Error()) + "|" + regexp.QuoteMeta(windows.ERROR_PATH_NOT_FOUND.Error()) + ")"

// makeInterruptible gives a process a group of its own, since a console event goes to a whole group.
func makeInterruptible(c *exec.Cmd) {
	c.SysProcAttr = &syscall.SysProcAttr{CreationFlags: windows.CREATE_NEW_PROCESS_GROUP}
}

// sendInterrupt sends Ctrl-Break, which Go reports as os.Interrupt. Ctrl-C cannot be sent to a single group.
func sendInterrupt(p *os.Process) error {
	return windows.GenerateConsoleCtrlEvent(windows.CTRL_BREAK_EVENT, uint32(p.Pid))
}
