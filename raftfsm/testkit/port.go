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

// reserveLow is for systems that let no two sockets share a port. It picks an even port below every system's ephemeral range, and
// listens on the next odd port to keep other tests from picking the same pair.
func reserveLow() (addr string, free func(), err error) {
	const first, end = 20000, 32768
	for range 100 {
		port := (first + rand.IntN(end-first)) &^ 1
		var token, ln net.Listener
		token, err = net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port+1))
		if err != nil {
			continue
		}

		ln, err = net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if err == nil {
			return ln.Addr().String(), func() { _ = token.Close() }, ln.Close()
		}
		err = errors.Join(err, token.Close())
	}
	return "", nil, err
}
