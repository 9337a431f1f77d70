//go:build unix

package listener

import (
	"os"

	"golang.org/x/sys/unix"
)

// countEntries reads only the names: macOS would fail to stat a descriptor that has been closed meanwhile.
func countEntries(name string) int {
	dir, err := os.Open(name)
	if err != nil {
		return 0
	}
	defer dir.Close()
	names, _ := dir.Readdirnames(0)
	return len(names)
}

// atEnd peeks for the end of the stream or a reset, which unread bytes hide. It does not wait, because package net has made the
// socket non-blocking.
func atEnd(fd uintptr) bool {
	n, _, err := unix.Recvfrom(int(fd), make([]byte, 1), unix.MSG_PEEK)
	endOfStream := n == 0 && err == nil
	return endOfStream || err == unix.ECONNRESET
}
