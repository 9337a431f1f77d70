package listener

import (
	"unsafe"

	"golang.org/x/sys/windows"
)

// Package windows has neither of these.
var (
	getProcessHandleCount = windows.NewLazySystemDLL("kernel32.dll").NewProc("GetProcessHandleCount")
	wsaPoll               = windows.NewLazySystemDLL("ws2_32.dll").NewProc("WSAPoll")
)

// countFiles counts all handles, so also a few hundred of threads and events.
func countFiles() int {
	var n uint32
	_, _, _ = getProcessHandleCount.Call(uintptr(windows.CurrentProcess()), uintptr(unsafe.Pointer(&n))) // n stays 0 after an error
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
	p := pollFD{socket: fd, events: pollRdNorm}
	n, _, _ := wsaPoll.Call(uintptr(unsafe.Pointer(&p)), 1, 0)
	return int32(n) > 0 && p.revents&(pollErr|pollHup) != 0
}
