package live

import (
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/request"
)

// Remote is the node's end of a [Tunnel]: a connection without a websocket, for a gateway's client. One goroutine calls its
// exported methods, and acts as the reader.
type Remote struct {
	conn *conn
	send func(TunnelFrame)
	stop func()
}

// Attach returns a Remote, which must be closed. send gets its frames, and stop is called when a websocket would be closed. Neither
// may block.
func (l *Server) Attach(caller engine.Caller, binary bool, send func(TunnelFrame), stop func()) (*Remote, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, engine.ErrClosed
	}
	l.running.Add(1) // the Remote counts as a reader, so that it may start hubs
	r := &Remote{send: send, stop: stop}
	r.conn = newSinkConn(engine.WithCaller(l.ctx, caller), l, binary, r)

	// The gateway authenticates its clients and calls Become, so a token in a request is refused.
	r.conn.recognise = func(context.Context, string) (engine.Caller, error) { return engine.Caller{}, errCallerChanged }
	return r, nil
}

// Handle handles a request, which must not be an API call.
func (r *Remote) Handle(frame []byte) {
	body := request.ReadObject(frame)
	r.conn.handleRequest(body, frame)
	body.Free()
}

func (r *Remote) Become(caller engine.Caller) {
	r.conn.following.Lock()
	defer r.conn.following.Unlock()
	r.conn.become(caller)
}

func (r *Remote) Close() {
	defer r.conn.server.running.Done()
	r.conn.finish()
}

func (r *Remote) frame(f frame) {
	payload, binary := f.payload()
	r.send(TunnelFrame{f.label, payload, binary})
}

func (r *Remote) end(int, string) { r.stop() }
