package testkit

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"testing"
)

// ReservePort returns an address of this machine for a node that is opened later, even repeatedly. Until the test
// ends, nothing else that asks for any free port gets this one.
func ReservePort(t testing.TB) string {
	t.Helper()
	addr, free, err := reserve()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(free)
	return addr
}

// reserveLow reserves a port on systems that let no two sockets have the same one. It picks an even port below every system's
// ephemeral range, and listens on the odd port above it as a token, which keeps other tests from picking the same pair. The even port
// stays unbound, for the node. free releases the token.
func reserveLow() (addr string, free func(), err error) {
	const first, end = 20000, 32768
	for range 100 {
		port := (first + rand.IntN(end-first)) &^ 1 // rounded down to an even number
		var token, ln net.Listener
		token, err = net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port+1))
		if err != nil {
			continue
		}

		// Check that the port itself is free, by listening on it for a moment.
		ln, err = net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if err == nil {
			return ln.Addr().String(), func() { _ = token.Close() }, ln.Close() // nothing was ever sent over the token
		}
		err = errors.Join(err, token.Close())
	}
	return "", nil, err
}
