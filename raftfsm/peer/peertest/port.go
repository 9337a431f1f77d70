package peertest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"testing"
)

// Reserve returns an address of this machine for a node that is opened later, even repeatedly. Until the test
// ends, nothing else that asks for any free port gets this one.
func Reserve(t testing.TB) string {
	t.Helper()
	addr, free, err := reserve()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(free)
	return addr
}

// reserveLow is reserve for systems that let no two sockets have one port. It picks a port below those that any system gives to
// a process that asks for a free one, and holds the UDP port of that number, which keeps other tests from picking it.
func reserveLow() (addr string, free func(), err error) {
	const first, end = 20000, 32768
	for range 100 {
		addr = fmt.Sprintf("127.0.0.1:%d", first+rand.IntN(end-first))
		var token net.PacketConn
		if token, err = net.ListenPacket("udp", addr); err != nil {
			continue
		}
		var ln net.Listener
		if ln, err = net.Listen("tcp", addr); err == nil {
			return addr, func() { _ = token.Close() }, ln.Close() // nothing was ever sent over the token
		}
		err = errors.Join(err, token.Close())
	}
	return "", nil, err
}
