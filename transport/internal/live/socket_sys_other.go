//go:build !linux

package live

import (
	"errors"
	"net"
	"syscall"
)

// rawOf returns nil, so that a socket is never parked, and uses only the methods of its connection. Linux does the same with a
// connection of an unknown type, which is how tests reach this path there.
func rawOf(net.Conn) syscall.RawConn { return nil }

// The rest is used only with a file descriptor.

func (*socket) fill() error                  { return errors.ErrUnsupported }
func sendWithoutWaiting(uintptr, []byte) int { return 0 }

type pollEvents struct{}

func newPollEvents() (*pollEvents, error)           { return nil, errors.ErrUnsupported }
func (*pollEvents) arm(uintptr, uint64, bool) error { return errors.ErrUnsupported }
func (*pollEvents) run(func(uint64))                {}
func (*pollEvents) close()                          {}
