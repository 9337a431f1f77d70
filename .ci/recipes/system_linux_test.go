package recipes

import (
	"os"
	"os/exec"
	"syscall"
)

// asRunner gives the tests a network, processes and mounts of their own.
func asRunner(c *exec.Cmd) {
	c.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWPID, Unshareflags: syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGKILL}
}

// asMachine starts a machine's first process in new namespaces, and in a cgroup.
func asMachine(c *exec.Cmd, cgroup *os.File) {
	c.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWNS | syscall.CLONE_NEWPID | syscall.CLONE_NEWNET | syscall.CLONE_NEWUTS | syscall.CLONE_NEWIPC,
		UseCgroupFD: true, CgroupFD: int(cgroup.Fd()),
	}
}

// asSession starts a command in a cgroup. When its context ends, so does all that it has started.
func asSession(c *exec.Cmd, cgroup *os.File) {
	c.SysProcAttr = &syscall.SysProcAttr{UseCgroupFD: true, CgroupFD: int(cgroup.Fd()), Setpgid: true}
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGKILL) }
}
