package live

import (
	"fmt"
	"net/http"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/calls"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/proxy"
	"github.com/usherhq/usher/transport/internal/request"
)

// Open upgrades a request to a websocket if allow accepts its origin. The request's context carries the caller. Open returns as
// soon as the websocket runs, so that net/http can free the request's buffers.
func (l *Server) Open(w http.ResponseWriter, r *http.Request, allow func(*http.Request) bool, reach Reach) error {
	// A browser cannot read the response to a failed handshake. It makes a plain request to learn whether the server is full.
	if !websocket.IsWebSocketUpgrade(r) {
		if err := l.slots.Check(r.Context()); err != nil {
			return err
		}
		w.Header().Set("Upgrade", "websocket")
		w.Header().Set("Connection", "Upgrade")
		return &problem.Problem{Kind: problem.UpgradeRequired, Detail: "connect with a websocket, subprotocol " + ProtocolJSON + " or " + ProtocolBin}
	}

	if err := request.NoQuery(r); err != nil {
		return err
	}
	if !allow(r) {
		return &problem.Problem{Kind: problem.OriginRefused, Detail: fmt.Sprintf("pages of %q may not connect", r.Header.Get("Origin"))}
	}
	protocol, err := chooseProtocol(r)
	if err != nil {
		return err
	}
	return l.upgrade(w, r, protocol, reach)
}

// chooseProtocol returns "" if the client offers no subprotocol.
func chooseProtocol(r *http.Request) (string, error) {
	offered := websocket.Subprotocols(r)
	for _, protocol := range offered {
		if protocol == ProtocolJSON || protocol == ProtocolBin {
			return protocol, nil
		}
	}
	if len(offered) > 0 {
		return "", problem.BadField("Sec-WebSocket-Protocol", "must offer "+ProtocolJSON+" or "+ProtocolBin)
	}
	return "", nil
}

// upgrade completes the handshake. It returns the error for the HTTP response, or nil if there is nobody left to tell.
func (l *Server) upgrade(w http.ResponseWriter, r *http.Request, protocol string, reach Reach) error {
	uncount, err := l.callers.Count(engine.CallerFrom(r.Context()))
	if err != nil {
		return err
	}
	slot, err := l.reserveSocket(r)
	if err != nil {
		uncount()
		return err
	}

	// The library's error is captured, so that the API can respond in its own format.
	var refused error
	upgrader := websocket.Upgrader{
		HandshakeTimeout: frameTimeout,
		CheckOrigin:      func(*http.Request) bool { return true }, // Open has checked it
		Error: func(_ http.ResponseWriter, _ *http.Request, status int, reason error) {
			refused = handshakeProblem(status, reason)
		},
	}
	if protocol != "" {
		upgrader.Subprotocols = []string{protocol}
	}
	ws, err := upgradeSocket(upgrader, w, r)
	if err != nil {
		uncount()
		slot.Release()
		if refused == nil {
			l.log.Debug("a websocket ended before it began", "error", err) // the TCP connection is gone
		}
		return refused
	}

	c := newConn(l.ctx, l, ws, protocol == ProtocolBin)
	c.ctx = engine.WithCaller(c.life, engine.CallerFrom(r.Context()))
	c.opened = calls.Inherited(r.Header)
	c.base = proxy.BasePath(r)
	c.reach = reach
	c.recognise = l.callers.Opened(r)
	c.uncount = uncount
	c.slot = slot
	c.watchToken()
	l.start(c)
	return nil
}

func handshakeProblem(status int, reason error) error {
	if status >= http.StatusInternalServerError {
		return reason
	}
	return &problem.Problem{Kind: problem.BadRequest, Detail: reason.Error()}
}

func (l *Server) reserveSocket(r *http.Request) (*limits.Grant, error) {
	l.mu.Lock()
	closed := l.closed
	l.mu.Unlock()
	if closed {
		return nil, engine.ErrClosed
	}
	return l.slots.Take(r.Context(), websocket.Subprotocols(r))
}

func (l *Server) start(c *conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		c.cancel()
		c.uncount()
		l.tokens.forget(c)
		c.slot.Release()
		_ = c.ws.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(CloseRestart, "restarting"), time.Now().Add(time.Second))
		_ = c.ws.Close()
		return
	}
	l.conns[c] = struct{}{}
	l.metrics.connections.Inc()
	l.running.Add(2) // the reader and the writer
	c.startWriter()
	c.startReader()
}

func (l *Server) releaseSocket(c *conn) {
	c.slot.Release()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.tokens.forget(c)
	delete(l.conns, c)
	l.metrics.connections.Dec()
}
