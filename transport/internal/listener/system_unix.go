//go:build unix

package listener

import (
	"os"

	"golang.org/x/sys/unix"
)

// countEntries returns how many names a directory has, 0 if it cannot be read. It examines none of them: macOS would fail at a
// descriptor that has been closed meanwhile.
func countEntries(name string) int {
	dir, err := os.Open(name)
	if err != nil {
		return 0
	}
	defer dir.Close()
	names, _ := dir.Readdirnames(0)
	return len(names)
}

// atEnd reports whether the next read of a socket would find the end of the stream, or a reset. It needs only POSIX, but unread
// bytes hide a hang-up from it. Package net has made the socket non-blocking.
func atEnd(fd uintptr) bool {
	n, _, err := unix.Recvfrom(int(fd), make([]byte, 1), unix.MSG_PEEK)
	return n == 0 && err == nil || err == unix.ECONNRESET
}
