//go:build !linux

package live

import (
	"errors"
	"net"
	"syscall"
)

// rawOf returns nil, so a socket uses the methods of net.Conn, and keeps a goroutine while it is idle. Tests reach this path on
// Linux with a connection of an unknown type.
func rawOf(net.Conn) syscall.RawConn { return nil }

// The remaining declarations are never called without a file descriptor.

func (*socket) fill() error                  { return errors.ErrUnsupported }
func sendWithoutWaiting(uintptr, []byte) int { return 0 }

type pollEvents struct{}

func newPollEvents() (*pollEvents, error)           { return nil, errors.ErrUnsupported }
func (*pollEvents) arm(uintptr, uint64, bool) error { return errors.ErrUnsupported }
func (*pollEvents) run(func(uint64))                {}
func (*pollEvents) close()                          {}
