package listener

import (
	"os"

	"golang.org/x/sys/unix"
)

func countFiles() int {
	const dir = "/proc/self/fd"
	if info, err := os.Stat(dir); err == nil && info.Size() > 0 { // since Linux 6.2
		return int(info.Size())
	}
	return countEntries(dir)
}

// peerClosed also notices a hang-up that follows unread bytes.
func peerClosed(fd uintptr) bool {
	n, _ := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLRDHUP}}, 0)
	return n > 0
}
