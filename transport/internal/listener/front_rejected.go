package listener

import (
	"bytes"
	"net/http"
	"strconv"
	"time"
)

// Write lets Front.Malformed replace the plain-text response to a request that net/http cannot parse. net/http has no hook for that.
func (c *frontConn) Write(data []byte) (int, error) {
	if c.server.Malformed == nil {
		return c.Conn.Write(data)
	}

	// Only the first write of a response is examined, since a body could contain anything.
	alreadyResponding := c.responding.Swap(true)
	if alreadyResponding {
		return c.Conn.Write(data)
	}
	statusLine, rest, _ := cutLine(data)
	if !bytes.HasPrefix(rest, []byte(parseErrorHeader)) {
		return c.Conn.Write(data)
	}

	// The request's method is unknown, so treat it as a POST: it may have been a write.
	status, _ := strconv.Atoi(string(bytes.Fields(statusLine)[1]))
	x := &Exchange{Method: http.MethodPost, conn: c, head: head{closes: true}}
	c.server.Malformed(x, status)
	return len(data), x.connErr
}

// parseErrorHeader follows the status line of net/http's response to a request that it cannot parse. A handler's response never
// matches it, because that has a Date header.
const parseErrorHeader = "Content-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n"

// CloseWrite is called by net/http after a request that was not read to its end, so that the client can read the response before
// the reset.
func (c *frontConn) CloseWrite() (err error) {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		err = half.CloseWrite()
	}
	if c.server.Linger != nil {
		c.server.Linger(c.Conn)
	}
	return err
}

// resetDelay is how long a client that may still be sending has to read its response, as in net/http.
const resetDelay = 500 * time.Millisecond

func (c *frontConn) awaitReading() {
	_ = c.CloseWrite() // the connection ends anyway
	time.Sleep(resetDelay)
}
