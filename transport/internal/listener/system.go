package listener

import (
	"net"
	"syscall"
)

// CountFiles returns how many files and sockets this process has open, 0 if the system does not tell.
func CountFiles() int { return countFiles() }

// hungUp reports whether the peer has closed its side. It neither waits nor consumes input. A socket that is closed on this side
// counts as hung up, and a connection that is not a socket never does.
func hungUp(c net.Conn) (gone bool) {
	socket, ok := c.(syscall.Conn)
	if !ok {
		return false
	}
	raw, err := socket.SyscallConn()
	if err == nil {
		err = raw.Control(func(fd uintptr) { gone = peerClosed(fd) })
	}
	return gone || err != nil
}
