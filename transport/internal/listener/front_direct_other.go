//go:build !linux

package listener

import (
	"io"
	"net"
)

// direct is never made here, since only Linux keeps its raw system calls stable. Connections use their own Read and Write.
type direct struct{ io.Reader }

func newDirect(net.Conn) *direct { return nil }

func (*direct) tryWrite(head, body []byte) (_, _ []byte) { return head, body }
