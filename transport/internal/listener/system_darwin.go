package listener

import "golang.org/x/sys/unix"

func countFiles() int { return countEntries("/dev/fd") }

// closeWait is TCPS_CLOSE_WAIT of netinet/tcp_fsm.h: the peer's FIN has arrived.
const closeWait = 5

// peerClosed asks for the state of TCP first, since macOS has no POLLRDHUP, and a client of TLS sends an alert before it hangs up.
func peerClosed(fd uintptr) bool {
	info, err := unix.GetsockoptTCPConnectionInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_CONNECTION_INFO)
	return err == nil && info.State == closeWait || atEnd(fd)
}
