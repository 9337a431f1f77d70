//go:build !linux

package live

import (
	"errors"
	"net"
	"syscall"
)

// On systems other than Linux, a websocket's socket has no access to its file descriptor. It reads and writes through the methods
// of net.Conn, and keeps a goroutine while it is idle.

// rawOf returns nil, which selects that portable path. Linux does the same with a
// connection of an unknown type, which is how tests reach this path there.
func rawOf(net.Conn) syscall.RawConn { return nil }

// The remaining declarations are never called without a file descriptor. They exist so that the package compiles.

func (*socket) fill() error                  { return errors.ErrUnsupported }
func sendWithoutWaiting(uintptr, []byte) int { return 0 }

type pollEvents struct{}

func newPollEvents() (*pollEvents, error)           { return nil, errors.ErrUnsupported }
func (*pollEvents) arm(uintptr, uint64, bool) error { return errors.ErrUnsupported }
func (*pollEvents) run(func(uint64))                {}
func (*pollEvents) close()                          {}
