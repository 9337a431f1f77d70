//go:build !linux

package socket

import (
	"errors"
	"net"
	"syscall"
)

// rawOf returns nil, so that a socket is never parked, and uses only the methods of its connection. Linux does the same with a
// connection of an unknown type, which is how tests reach this path there.
func rawOf(net.Conn) syscall.RawConn { return nil }

// The rest is used only with a file descriptor.

func (*Socket) fill() error       { return errors.ErrUnsupported }
func sendNow(uintptr, []byte) int { return 0 }

type events struct{}

func newEvents() (*events, error)               { return nil, errors.ErrUnsupported }
func (*events) arm(uintptr, uint64, bool) error { return errors.ErrUnsupported }
func (*events) run(func(uint64))                {}
func (*events) close()                          {}
