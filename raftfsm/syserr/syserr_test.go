package syserr

import (
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"
	"testing"
)

// connect returns both ends of a connection. Errors of real sockets fail the tests where the system's numbers are not known.
func connect(t *testing.T) (client, server net.Conn) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	client, err = net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	server, err = l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Close() })
	return client, server
}

func TestAddrInUse(t *testing.T) {
	_, server := connect(t)
	if _, err := net.Listen("tcp", server.LocalAddr().String()); !AddrInUse(err) || ConnRefused(err) {
		t.Errorf("a second listener: %v", err)
	}
}

func TestConnRefused(t *testing.T) {
	client, _ := connect(t) // nothing listens on the port of a client, and nobody else can take it meanwhile
	if _, err := net.Dial("tcp", client.LocalAddr().String()); !ConnRefused(err) || ConnReset(err) {
		t.Errorf("dialing a port without a listener: %v", err)
	}
}

func TestConnReset(t *testing.T) {
	client, server := connect(t)
	if err := errors.Join(server.(*net.TCPConn).SetLinger(0), server.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := client.Read(make([]byte, 1)); !ConnReset(err) || AddrInUse(err) {
		t.Errorf("a read from an aborted connection: %v", err)
	}
}

func TestEachNumberHasOneMeaning(t *testing.T) {
	kinds := []struct {
		kind
		is     func(error) bool
		byText bool
	}{
		{connRefused, ConnRefused, false}, {connReset, ConnReset, false}, {addrInUse, AddrInUse, false},
		{accessDenied, AccessDenied, false}, {tooManyFiles, TooManyFiles, false}, {badSocket, BadSocket, false},
		{fileInUse, FileInUse, false},
		{diskFull, DiskFull, true}, {overQuota, OverQuota, true}, {readOnly, ReadOnly, true},
	}
	for i, of := range kinds {
		if of.is(nil) || of.is(syscall.EIO) {
			t.Errorf("kind %d matches nil or EIO", i)
		}
		for _, errno := range append(of.native, of.posix...) {
			wrapped := &os.PathError{Op: "write", Path: "x", Err: errno}
			quoted := fmt.Errorf("write: %v", errno)
			for j, other := range kinds {
				if other.is(wrapped) != (i == j) || other.is(quoted) != (i == j && of.byText) {
					t.Errorf("%v, of kind %d: kind %d says %t, and %t of its text", errno, i, j, other.is(wrapped), other.is(quoted))
				}
			}
		}
	}
}
