//go:build !linux

package listener

import (
	"io"
	"net"
)

// direct is a stub, because only Linux keeps its raw system calls stable.
type direct struct{ io.Reader }

func newDirect(net.Conn) *direct { return nil }

func (*direct) tryWrite(head, body []byte) (headLeft, bodyLeft []byte) { return head, body }
