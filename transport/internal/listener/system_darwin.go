package listener

import "golang.org/x/sys/unix"

// countFiles returns the number of the process's open file descriptors.
func countFiles() int { return countEntries("/dev/fd") }

// closeWait is TCPS_CLOSE_WAIT of netinet/tcp_fsm.h: the peer's FIN has arrived.
const closeWait = 5

// peerClosed reports whether the peer of a socket has hung up. macOS has no POLLRDHUP, and peeking is not enough: a TLS client sends an
// alert before it hangs up, and those unread bytes hide the end of the stream. So the state of TCP is asked first.
func peerClosed(fd uintptr) bool {
	info, err := unix.GetsockoptTCPConnectionInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_CONNECTION_INFO)
	finArrived := err == nil && info.State == closeWait
	return finArrived || atEnd(fd)
}
