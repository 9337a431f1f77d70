package transport

import (
	"context"
	"io"
	"net"
	"time"

	"golang.org/x/time/rate"
)

// Closing a socket with unread input resets the connection, and a client that is still sending a rejected body could lose the
// response. So the API-only listener discards input for up to lingerTime before it closes.

func (s *Server) linger(c net.Conn) {
	_ = c.SetReadDeadline(time.Now().Add(lingerTime))
	discardPaced(c, s.discards)
}

const lingerTime = 2 * time.Second

// A server discards at most discardRate bytes per second, in steps of discardStep. Without a limit, rejected bodies would keep all
// CPUs copying.
const (
	discardRate = 64 << 20
	discardStep = 64 << 10
)

func discardPaced(input io.Reader, pace *rate.Limiter) {
	ctx, cancel := context.WithTimeout(context.Background(), lingerTime)
	defer cancel()
	for {
		if _, err := io.CopyN(io.Discard, input, discardStep); err != nil {
			return
		}
		if err := pace.WaitN(ctx, discardStep); err != nil {
			return
		}
	}
}
