package crowd

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/cmd/internal/process"
	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
	"github.com/usherhq/usher/raftfsm/syserr"
)

// sourceAddresses is how many loopback addresses a process connects from. Each address has about 28,000 ports for each server, and
// the kernel's search for a free port slows down long before they run out.
const sourceAddresses = 16

// dial connects to a random server, as a load balancer would, and tries the others if it is refused.
func (s *share) dial(servers []string, secure *tls.Config) (net.Conn, error) {
	d := net.Dialer{
		LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 1, byte(s.Process), byte(1+rand.IntN(sourceAddresses)))},
		Timeout:   bench.CallTimeout, KeepAlive: -1, Control: process.ChoosePortLate,
	}
	for order := rand.Perm(len(servers)); ; order = order[1:] {
		c, err := d.DialContext(s.ctx, "tcp", servers[order[0]])
		if err == nil {
			c = &countedConn{Conn: c, received: &s.received}
			if secure != nil {
				c = tls.Client(c, secure)
			}
			return c, nil
		}
		if len(order) == 1 || !syserr.ConnRefused(err) {
			return nil, err
		}
	}
}

type countedConn struct {
	net.Conn
	received *atomic.Int64
}

func (c *countedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.received.Add(int64(n))
	return n, err
}

type call struct {
	method, path, body string
	key, admission     string // idempotency key and admission token, if any
}

func (c call) frame(id int) []byte {
	text := fmt.Appendf(nil, `{"id":%d,"call":"%s %s"`, id, c.method, c.path)
	if c.body != "" {
		text = fmt.Appendf(text, `,"body":%s,"idempotency_key":"%s"`, c.body, c.key)
	}
	if c.admission != "" {
		text = fmt.Appendf(text, `,"headers":{"Admission-Token":"%s"}`, c.admission)
	}
	return append(text, '}')
}

func (c call) rejected(status int, body []byte) error {
	return fmt.Errorf("%s %s: %d: %.300s", c.method, c.path, status, body)
}

func retryDelay() time.Duration { return 250*time.Millisecond + rand.N(500*time.Millisecond) }

// httpConn is a minimal HTTP/1.1 client, which costs less CPU time than net/http. It connects when needed.
type httpConn struct {
	share    *share
	toNodes  bool
	conn     net.Conn
	in       *bufio.Reader
	out      []byte
	response bench.Response
}

// do retries a call while servers are unavailable. token may be empty. The body is valid until the next call.
func (c *httpConn) do(token string, r call) ([]byte, error) {
	for start := time.Now(); ; {
		err := c.roundTrip(token, r)
		switch status := c.response.Status; {
		case err != nil:
			c.close()
		case status/100 == 2:
			return c.response.Body, nil
		case status == http.StatusServiceUnavailable:
			err = r.rejected(status, c.response.Body)
		default:
			return nil, r.rejected(status, c.response.Body)
		}
		if time.Since(start) > maxWait || !cli.Sleep(c.share.ctx, retryDelay()) {
			return nil, err
		}
		c.share.record(func(t *tally) { t.Retries++ })
	}
}

func (c *httpConn) roundTrip(token string, r call) error {
	if c.response.Last {
		c.close()
	}
	if c.conn == nil {
		if err := c.open(); err != nil {
			return err
		}
	}

	c.out = fmt.Appendf(c.out[:0], "%s %s HTTP/1.1\r\nHost: localhost\r\n", r.method, r.path)
	c.addHeader("Authorization: Bearer ", token)
	c.addHeader("Idempotency-Key: ", r.key)
	c.addHeader("Admission-Token: ", r.admission)
	if r.body != "" {
		c.out = fmt.Appendf(c.out, "Content-Type: application/json\r\nContent-Length: %d\r\n", len(r.body))
	}
	c.out = append(append(c.out, "\r\n"...), r.body...)

	if err := c.conn.SetDeadline(time.Now().Add(bench.CallTimeout)); err != nil {
		return err
	}
	if _, err := c.conn.Write(c.out); err != nil {
		return err
	}
	return c.response.Read(c.in)
}

func (c *httpConn) addHeader(prefix, value string) {
	if value != "" {
		c.out = append(c.out, prefix...)
		c.out = append(c.out, value...)
		c.out = append(c.out, "\r\n"...)
	}
}

func (c *httpConn) open() (err error) {
	if s := c.share; c.toNodes {
		c.conn, err = s.dial(s.Nodes, nil)
	} else {
		c.conn, err = s.dial(s.Servers, s.tls)
	}
	c.in = bufio.NewReaderSize(c.conn, 5<<10) // room for a 4 KiB chunk of the draw, with its headers
	return err
}

func (s *share) dialCallers() error {
	ctx, cancel := context.WithTimeout(s.ctx, maxWait)
	defer cancel()
	var dials errgroup.Group
	for i := range s.callers {
		dials.Go(func() error {
			err := s.callers[i].open()
			if c, ok := s.callers[i].conn.(*tls.Conn); ok {
				return c.HandshakeContext(ctx)
			}
			return err
		})
	}
	return dials.Wait()
}

func (c *httpConn) reset() {
	c.close()
	*c = httpConn{share: c.share}
}

func (c *httpConn) close() {
	if c.conn != nil {
		c.conn.Close()
		c.conn = nil
	}
}

const (
	authID = iota + 1
	ticketID
	seatsID
	unsubscribeID
	callID
	settingsID
	holderID
	batchID
	priorityID
)

var writeBuffers sync.Pool

// openSocket opens a websocket. People at the front present their queue ticket, because a full server keeps some websockets in
// reserve for them.
func (s *share) openSocket(p *person, atFront bool) (*websocket.Conn, error) {
	d := websocket.Dialer{
		NetDialContext:   func(context.Context, string, string) (net.Conn, error) { return s.dial(s.Servers, s.tls) },
		Subprotocols:     []string{"usher.v1.bin"},
		HandshakeTimeout: bench.CallTimeout, ReadBufferSize: 1 << 10, WriteBufferPool: &writeBuffers,
	}
	if atFront {
		d.Subprotocols = append(d.Subprotocols, "usher.ticket."+p.ticket)
	}
	ws, res, err := d.DialContext(s.ctx, "ws://localhost/v1/live", nil)
	if err != nil {
		if res != nil {
			err = fmt.Errorf("%w: %s", err, res.Status)
		}
		return nil, err
	}
	return ws, nil
}

// send writes a frame, unless ws is nil. The next read reports a failure.
func send(ws *websocket.Conn, frame []byte) {
	if ws != nil && ws.WriteMessage(websocket.TextMessage, frame) != nil {
		ws.Close()
	}
}
