//go:build !linux

package listener

import (
	"io"
	"net"
)

// On Linux, direct reads and writes a socket with raw system calls. Other systems do not keep those calls stable, so here it is only a
// stub: newDirect returns nil, and connections use their own Read and Write.
type direct struct{ io.Reader }

func newDirect(net.Conn) *direct { return nil }

func (*direct) tryWrite(head, body []byte) (headLeft, bodyLeft []byte) { return head, body }
