package syserr

import (
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"
	"testing"
)

// The errors come from the system itself, so the test fails where its numbers are not known.
func TestErrorsOfRealSockets(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	addr := l.Addr().String()
	if _, err := net.Listen("tcp", addr); !AddrInUse(err) || ConnRefused(err) {
		t.Errorf("a second listener: %v", err)
	}

	client, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	server, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(server.(*net.TCPConn).SetLinger(0), server.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := client.Read(make([]byte, 1)); !ConnReset(err) || AddrInUse(err) {
		t.Errorf("a read from an aborted connection: %v", err)
	}
}

func TestConnRefused(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	// Nothing listens on the port of a client, and nobody else can take it meanwhile.
	if _, err := net.Dial("tcp", client.LocalAddr().String()); !ConnRefused(err) || ConnReset(err) {
		t.Errorf("dialing a port without a listener: %v", err)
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
			wrapped, quoted := &os.PathError{Op: "write", Path: "x", Err: errno}, fmt.Errorf("write: %v", errno)
			for j, other := range kinds {
				if other.is(wrapped) != (i == j) || other.is(quoted) != (i == j && of.byText) {
					t.Errorf("%v, of kind %d: kind %d says %t, and %t of its text", errno, i, j, other.is(wrapped), other.is(quoted))
				}
			}
		}
	}
}
