package main

import (
	"os"
	"os/exec"
	"regexp"
	"sync"
	"syscall"

	"golang.org/x/sys/windows"
)

// notFound has the system's language, and covers a missing parent too.
var notFound = "(" + regexp.QuoteMeta(windows.ERROR_FILE_NOT_FOUND.Error()) + "|" + regexp.QuoteMeta(windows.ERROR_PATH_NOT_FOUND.Error()) + ")"

// needConsole gives the tests a console if they have none, as under a service. Only processes that share one can signal each other.
var needConsole = sync.OnceFunc(func() {
	_, _, _ = windows.NewLazySystemDLL("kernel32.dll").NewProc("AllocConsole").Call() // fails if there is one
})

// makeInterruptible gives a process a group of its own, since a console event goes to a whole group.
func makeInterruptible(c *exec.Cmd) {
	needConsole()
	c.SysProcAttr = &syscall.SysProcAttr{CreationFlags: windows.CREATE_NEW_PROCESS_GROUP}
}

// sendInterrupt sends Ctrl-Break, which Go reports as os.Interrupt. Ctrl-C cannot be sent to a single group.
func sendInterrupt(p *os.Process) error {
	return windows.GenerateConsoleCtrlEvent(windows.CTRL_BREAK_EVENT, uint32(p.Pid))
}
