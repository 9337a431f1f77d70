package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport"
)

type call struct {
	method, target, body string
	key                  string
	inGo                 func(context.Context) error
	traits
}

// newCall takes a format of the form "METHOD TARGET [BODY]".
func newCall(inGo func(context.Context) error, format string, args ...any) call {
	c := call{inGo: inGo}
	method, rest, _ := strings.Cut(fmt.Sprintf(format, args...), " ")
	c.method = method
	c.target, c.body, _ = strings.Cut(rest, " ")
	return c
}

func with[Request, Result any](method func(context.Context, Request) (Result, error), r Request) func(context.Context) error {
	return func(ctx context.Context) error { return errOf(method(ctx, r)) }
}

func withOnly[Request any](method func(context.Context, Request) error, r Request) func(context.Context) error {
	return func(ctx context.Context) error { return method(ctx, r) }
}

func errOf[T any](_ T, err error) error { return err }

const shownBytes = 500

func (c *call) check(status int, text []byte) error {
	expected := status/100 == 2
	if c.is(refused) {
		expected = status == http.StatusConflict
	}
	return Fault(!expected, "%s %s: status %d: %s", c.method, c.target, status, text)
}

// sender makes a round's calls in one way, and checks their outcomes.
type sender func(context.Context, []call) error

type shopServer struct {
	address string
	header  http.Header
	client  *http.Client
	socket  *websocket.Conn
	stop    func() error
}

func serveShop(ctx context.Context, e *engine.Engine) (*shopServer, error) {
	key, err := e.Access().Create(ctx, access.NewKey{Name: "survey", Role: access.Admin})
	if err != nil {
		return nil, err
	}
	server, err := transport.New(transport.Config{Engine: transport.View(e)})
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	serving, cancel := context.WithCancel(ctx)
	served := make(chan error, 1)
	go func() { served <- server.Serve(serving, listener, nil) }()
	s := &shopServer{
		address: listener.Addr().String(),
		header:  http.Header{"Authorization": {"Bearer " + key.Secret}},
		client:  &http.Client{Transport: &http.Transport{DisableCompression: true}, Timeout: CallTimeout},
		stop: func() error {
			cancel()
			return <-served
		},
	}
	return s, nil
}

func (s *shopServer) close() error {
	s.client.CloseIdleConnections()
	if s.socket != nil {
		_ = s.socket.Close() // all responses have been read
	}
	return s.stop()
}

func (s *shopServer) sender(way string) sender {
	switch way {
	case "http":
		return oneByOne(s.overHTTP)
	case "websocket":
		return s.overWebsocket
	}
	return oneByOne(inGo)
}

func oneByOne(send func(context.Context, *call) error) sender {
	return func(ctx context.Context, calls []call) error {
		for i := range calls {
			if err := send(ctx, &calls[i]); err != nil {
				return err
			}
		}
		return nil
	}
}

func inGo(ctx context.Context, c *call) error {
	err := c.inGo(ctx)
	if c.is(refused) {
		return Fault(!errors.Is(err, engine.ErrSeatsUnavailable), "the seats were not refused: %v", err)
	}
	return err
}

func (s *shopServer) overHTTP(ctx context.Context, c *call) error {
	r, err := http.NewRequestWithContext(ctx, c.method, "http://"+s.address+c.target, strings.NewReader(c.body))
	if err != nil {
		return err
	}
	r.Header = s.header.Clone()
	if c.body != "" {
		r.Header.Set("Content-Type", "application/json")
	}
	if c.key != "" {
		r.Header.Set("Idempotency-Key", c.key)
	}
	if c.is(gzipped) {
		r.Header.Set("Accept-Encoding", "gzip")
	}
	res, err := s.client.Do(r)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	text, err := readBeginning(res.Body)
	if err != nil {
		return err
	}
	return c.check(res.StatusCode, text)
}

// readBeginning reads a whole response, and returns its first bytes.
func readBeginning(r io.Reader) ([]byte, error) {
	text, err := io.ReadAll(io.LimitReader(r, shownBytes))
	if err != nil {
		return nil, err
	}
	return text, errOf(io.Copy(io.Discard, r))
}

// overWebsocket sends all calls before it reads the first response.
func (s *shopServer) overWebsocket(ctx context.Context, calls []call) error {
	if s.socket == nil {
		socket, _, err := new(websocket.Dialer).DialContext(ctx, "ws://"+s.address+"/v1/live", s.header)
		if err != nil {
			return err
		}
		s.socket = socket
	}
	for id, c := range calls {
		frame := fmt.Appendf(nil, `{"id":%d,"call":"%s %s"`, id, c.method, c.target)
		if c.body != "" {
			frame = fmt.Appendf(frame, `,"body":%s`, c.body)
		}
		if c.key != "" {
			frame = fmt.Appendf(frame, `,"idempotency_key":%q`, c.key)
		}
		if err := s.socket.WriteMessage(websocket.TextMessage, append(frame, '}')); err != nil {
			return err
		}
	}

	if err := s.socket.SetReadDeadline(time.Now().Add(CallTimeout)); err != nil {
		return err
	}
	for range calls {
		_, frame, err := s.socket.NextReader()
		if err != nil {
			return err
		}
		text, err := readBeginning(frame)
		if err != nil {
			return err
		}
		id, status, _, ok := readResponse(text)
		if !ok || id >= len(calls) {
			return fmt.Errorf("not a response: %s", text)
		}
		if err := calls[id].check(status, text); err != nil {
			return err
		}
	}
	return nil
}
