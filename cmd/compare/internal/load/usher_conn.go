//go:build linux

package load

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http"
	"strconv"

	"github.com/gorilla/websocket"
)

type Transport int

const (
	OverHTTP      Transport = iota // each call is a request
	InBatches                      // calls that are sent at once are one POST /v1/batch
	OverWebsocket                  // each call is a frame
)

// usherConn is a connection to Usher's API. The clients share the CPUs with the servers, so it parses only the id and the status
// of a response.
type usherConn struct {
	bufferedConn
	over   Transport
	in     *bufio.Reader   // nil with OverWebsocket
	socket *websocket.Conn // nil without OverWebsocket
	// headers are added to each HTTP request, as whole lines.
	headers string

	request  []byte
	response bytes.Buffer
}

// bufferedConn buffers all writes until the next Read, so that many websocket frames share a system call.
type bufferedConn struct {
	net.Conn
	out *bufio.Writer
}

func (c bufferedConn) Write(p []byte) (int, error) { return c.out.Write(p) }

func (c bufferedConn) Read(p []byte) (int, error) {
	if err := c.out.Flush(); err != nil {
		return 0, err
	}
	return c.Conn.Read(p)
}

const connBuffer = 64 << 10

// dialUsher returns a connection, which is closed when ctx ends.
func dialUsher(ctx context.Context, addr string, over Transport) (*usherConn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	c := &usherConn{bufferedConn: bufferedConn{conn, bufio.NewWriterSize(conn, connBuffer)}, over: over}
	if over != OverWebsocket {
		c.in = bufio.NewReaderSize(c.bufferedConn, connBuffer)
		return c, nil
	}
	dialer := websocket.Dialer{ReadBufferSize: connBuffer, NetDial: func(_, _ string) (net.Conn, error) { return c.bufferedConn, nil }}
	c.socket, _, err = dialer.DialContext(ctx, "ws://"+addr+"/v1/live", nil)
	return c, err
}

// dialBatches returns n connections for batches, which are closed when ctx ends. The secret of their API key may be "".
func dialBatches(ctx context.Context, addr, secret string, n int) (conns []*usherConn, _ error) {
	for range n {
		conn, err := dialUsher(ctx, addr, InBatches)
		if err != nil {
			return nil, err
		}
		if secret != "" {
			conn.headers = "Authorization: Bearer " + secret + "\r\n"
		}
		conns = append(conns, conn)
	}
	return conns, nil
}

type (
	// bodyWriter appends the body of call i. In a batch or on a websocket, further fields of the call's envelope may follow it.
	bodyWriter func(to []byte, i int) []byte
	// responseReader takes the response to call i. body is valid until it returns.
	responseReader func(i, status int, body []byte) error
)

// post makes n calls to path, and waits for all responses, which may come in any order.
func (c *usherConn) post(path string, n int, write bodyWriter, read responseReader) error {
	switch c.over {
	case OverWebsocket:
		return c.postFrames(path, n, write, read)
	case InBatches:
		return c.postBatch(func(int) string { return path }, n, write, read)
	}
	for i := range n {
		c.request = write(c.request[:0], i)
		status, err := c.roundTrip(path)
		if err != nil {
			return err
		}
		if err := read(i, status, c.response.Bytes()); err != nil {
			return err
		}
	}
	return nil
}

func (c *usherConn) postFrames(path string, n int, write bodyWriter, read responseReader) error {
	for i := range n {
		c.request = appendCall(c.request[:0], path, i, write)
		if err := c.socket.WriteMessage(websocket.TextMessage, c.request); err != nil {
			return err
		}
	}
	for range n {
		_, frame, err := c.socket.NextReader()
		if err != nil {
			return err
		}
		c.response.Reset()
		if _, err := c.response.ReadFrom(frame); err != nil {
			return err
		}
		if err := readAnswer(bytes.TrimPrefix(c.response.Bytes(), answerStart), n, read); err != nil {
			return err
		}
	}
	return nil
}

func (c *usherConn) postBatch(path func(i int) string, n int, write bodyWriter, read responseReader) error {
	c.request = append(c.request[:0], `{"calls":[`...)
	for i := range n {
		c.request = append(appendCall(c.request, path(i), i, write), ',')
	}
	c.request = append(bytes.TrimSuffix(c.request, []byte(",")), "]}"...)
	status, err := c.roundTrip("/v1/batch")
	if err != nil {
		return err
	}
	answers := bytes.Split(c.response.Bytes(), answerStart)[1:] // the first piece is the opening of the list
	if len(answers) != n {
		return fmt.Errorf("a batch got %d: %.300s", status, &c.response)
	}
	for _, answer := range answers {
		if err := readAnswer(answer, n, read); err != nil {
			return err
		}
	}
	return nil
}

// roundTrip posts c.request, and reads the body into c.response.
func (c *usherConn) roundTrip(path string) (status int, _ error) {
	const head = "POST %s HTTP/1.1\r\nHost: %s\r\n%sContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
	if _, err := fmt.Fprintf(c.out, head, path, c.RemoteAddr(), c.headers, len(c.request), c.request); err != nil {
		return 0, err
	}
	res, err := http.ReadResponse(c.in, nil)
	if err != nil {
		return 0, err
	}
	defer res.Body.Close()
	c.response.Reset()
	_, err = c.response.ReadFrom(res.Body)
	return res.StatusCode, err
}

func appendCall(to []byte, path string, i int, write bodyWriter) []byte {
	to = fmt.Appendf(to, `{"id":%d,"call":"POST %s","body":`, i, path)
	return append(write(to, i), '}')
}

// answerStart is how the response to a call of a batch or a websocket begins.
var answerStart = []byte(`{"id":`)

// readAnswer parses the response to one of n calls. answer begins after answerStart.
func readAnswer(answer []byte, n int, read responseReader) error {
	idText, rest, _ := bytes.Cut(answer, []byte(`,"status":`))
	statusText, body, _ := bytes.Cut(rest, []byte(","))
	id, idErr := strconv.Atoi(string(idText))
	status, statusErr := strconv.Atoi(string(statusText))
	knownID := idErr == nil && 0 <= id && id < n
	if !knownID || statusErr != nil {
		return fmt.Errorf("not a response: %.300s", answer)
	}
	return read(id, status, body)
}
