//go:build unix

package listener

import (
	"net"
	"testing"
)

// Only macOS uses atEnd, and countEntries on /dev/fd, but they work on Linux too.

func TestHangUpsByPeeking(t *testing.T) {
	testHangUps(t, func(c net.Conn) (gone bool) {
		raw, err := c.(*net.TCPConn).SyscallConn()
		if err != nil {
			t.Fatal(err)
		}
		raw.Control(func(fd uintptr) { gone = atEnd(fd) })
		return gone
	})
}

func TestCountFilesByListing(t *testing.T) {
	testCount(t, func() int { return countEntries("/dev/fd") })
}
