package listener

import (
	"os"

	"golang.org/x/sys/unix"
)

func countFiles() int {
	const dir = "/proc/self/fd"
	if info, err := os.Stat(dir); err == nil && info.Size() > 0 { // since Linux 6.2, the directory's size is that number
		return int(info.Size())
	}
	return countEntries(dir)
}

// peerClosed detects a hang-up even behind unread bytes.
func peerClosed(fd uintptr) bool {
	ready, _ := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLRDHUP}}, 0)
	return ready > 0
}
