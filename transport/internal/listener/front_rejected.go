package listener

import (
	"bytes"
	"net/http"
	"strconv"
)

// parseErrorHeader follows the status line of net/http's response to a request that it cannot parse. A handler's response has a Date.
const parseErrorHeader = "Content-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n"

// Write lets Front.Malformed replace such a response, for which net/http has no hook.
func (c *frontConn) Write(b []byte) (int, error) {
	if c.server.Malformed == nil || c.responding.Swap(true) {
		return c.Conn.Write(b)
	}
	line, rest, _ := cutLine(b)
	if !bytes.HasPrefix(rest, []byte(parseErrorHeader)) {
		return c.Conn.Write(b)
	}
	status, _ := strconv.Atoi(string(bytes.Fields(line)[1]))
	x := &Exchange{Method: http.MethodPost, conn: c, head: head{last: true}} // it may have been a write
	c.server.Malformed(x, status)
	return len(b), x.err
}

// CloseWrite is for net/http, so that a client can read the response to a request that was not read to its end.
func (c *frontConn) CloseWrite() (err error) {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		err = half.CloseWrite()
	}
	if c.server.Linger != nil {
		c.server.Linger(c.Conn)
	}
	return err
}
