package listener

import "golang.org/x/sys/unix"

func countFiles() int { return countEntries("/dev/fd") }

// closeWait is TCPS_CLOSE_WAIT of netinet/tcp_fsm.h: the peer's FIN has arrived.
const closeWait = 5

// peerClosed asks for the TCP state first. macOS has no POLLRDHUP, and peeking is not enough: a TLS client's closing alert hides
// the end of the stream.
func peerClosed(fd uintptr) bool {
	info, err := unix.GetsockoptTCPConnectionInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_CONNECTION_INFO)
	finArrived := err == nil && info.State == closeWait
	return finArrived || atEnd(fd)
}
