//go:build linux

package process

import (
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// Usage is what a process has taken of the machine.
type Usage struct {
	CPU      time.Duration // of all its threads since it started, in user and in kernel mode
	Resident int           // bytes, without the kernel's buffers
}

// Usage returns the server's usage now.
func (s *Server) Usage() (Usage, error) {
	var cpu unix.Timespec
	clock := int32(^s.pid<<3 | 2) // as clock_getcpuclockid(3) makes it
	if err := unix.ClockGettime(clock, &cpu); err != nil {
		return Usage{}, fmt.Errorf("the CPU time of %s: %w", s.name, err)
	}
	statm, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", s.pid))
	if err != nil {
		return Usage{}, err
	}
	var size, resident int
	_, err = fmt.Sscan(string(statm), &size, &resident)
	return Usage{CPU: time.Duration(cpu.Nano()), Resident: resident * os.Getpagesize()}, err
}
