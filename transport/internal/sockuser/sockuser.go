// Package sockuser asks the operating system which user has opened a TCP connection from this machine. Loopback is open to all users,
// and TCP has no equivalent of SO_PEERCRED, so the client's socket is looked up in the system's table of connections.
package sockuser

import (
	"errors"
	"net/netip"
)

var (
	// ErrOtherUser means that the client is neither this process's user nor root.
	ErrOtherUser = errors.New("the connection belongs to another user")
	// ErrUnknown means that no process is known to have the client's socket open.
	ErrUnknown = errors.New("the connection's user is not known")
)

// Check returns nil if the connection from client to server belongs to this process's user or to root, which on Windows is an elevated
// process. Otherwise it returns ErrOtherUser, ErrUnknown or the system's error. Its time grows with the machine's number of sockets.
func Check(client, server netip.AddrPort) error {
	c := connection{plain(client), plain(server)}
	err := c.check()
	if errors.Is(err, ErrUnknown) { // the table changes while it is read, so a row can be missed
		err = c.check()
	}
	return err
}

// connection identifies the client's socket, whose local address is client.
type connection struct{ client, server netip.AddrPort }

func plain(a netip.AddrPort) netip.AddrPort {
	return netip.AddrPortFrom(a.Addr().Unmap().WithZone(""), a.Port())
}
