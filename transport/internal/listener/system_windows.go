package listener

import (
	"unsafe"

	"golang.org/x/sys/windows"
)

// Package windows has no wrappers for these two system calls.
var (
	getProcessHandleCount = windows.NewLazySystemDLL("kernel32.dll").NewProc("GetProcessHandleCount")
	wsaPoll               = windows.NewLazySystemDLL("ws2_32.dll").NewProc("WSAPoll")
)

// countFiles returns the number of the process's handles. Besides files and sockets, that includes a few hundred threads and events.
func countFiles() int {
	var n uint32
	_, _, _ = getProcessHandleCount.Call(uintptr(windows.CurrentProcess()), uintptr(unsafe.Pointer(&n)))
	return int(n)
}

// pollFD is WSAPOLLFD, and the constants are its events, from winsock2.h.
type pollFD struct {
	socket          uintptr
	events, revents int16
}

const (
	pollErr    = 0x0001
	pollHup    = 0x0002
	pollRdNorm = 0x0100
)

// peerClosed relies on POLLHUP, which on Windows means that the peer has disconnected or aborted, and not that both sides have.
func peerClosed(fd uintptr) bool {
	const sockets, timeout = 1, 0
	poll := pollFD{socket: fd, events: pollRdNorm}
	ready, _, _ := wsaPoll.Call(uintptr(unsafe.Pointer(&poll)), sockets, timeout)
	return int32(ready) > 0 && poll.revents&(pollErr|pollHup) != 0
}
