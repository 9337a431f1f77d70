package transport

import (
	"context"
	"io"
	"net"
	"time"

	"golang.org/x/time/rate"
)

// A request can be rejected while its client is still sending the body. Closing a socket with unread input resets the connection, and
// the client could lose the response. So the API-only listener lingers: it reads and discards input for a short time before it closes.

// linger discards what still arrives on a connection, for up to lingerTime.
func (s *Server) linger(c net.Conn) {
	_ = c.SetReadDeadline(time.Now().Add(lingerTime))
	discardPaced(c, s.discards)
}

// lingerTime is how long a client may go on sending a body that is not read.
const lingerTime = 2 * time.Second

// A server discards at most discardRate bytes per second, in steps of discardStep. Without a limit, rejected bodies would keep all
// CPUs copying.
const (
	discardRate = 64 << 20
	discardStep = 64 << 10
)

// discardPaced discards input until reading fails, or until pace would delay the next step beyond lingerTime.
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
