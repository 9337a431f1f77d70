package relay

import (
	"bytes"
	"context"
	"errors"
	"sync"

	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/live"
	"github.com/usherhq/usher/transport/internal/problem"
)

// A gateway cannot serve some subscriptions from its own memory, such as those to a holder's holds. It opens a tunnel for each over
// its link to the node. The client's frames go into the tunnel, the node's websocket server handles them as if the client were
// connected here, and its frames come back out.

// tunnelBacklog is how many requests may wait in a tunnel before it ends.
const tunnelBacklog = 32

var errAbandoned = errors.New("the gateway has closed the tunnel")

// tunnel serves one subscription of a gateway's client. It has a goroutine only while it has requests, because every buyer's page has a
// tunnel. The embedded session supplies the link's connection (conn), its goroutines (working), the authentication of clients (Callers)
// and the websocket server (Live).
type tunnel struct {
	*session // the gateway's link
	id       uint64
	ctx      context.Context // its cause is why the tunnel has ended
	end      context.CancelCauseFunc

	// queueing guards the queue of requests, which the link's reader must be able to extend while a request is served.
	queueing sync.Mutex
	requests [][]byte // the first is being served

	// serving is held while a request is served, and while the tunnel closes.
	serving sync.Mutex
	client  *live.Remote // the client as the websocket server knows it; nil before the first request
}

// openTunnel opens the tunnel that a record asks for, and queues the record as its first request.
func (l *session) openTunnel(r link.Record) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.tunnels) >= maxTunnels || l.cancels[r.ID] != nil {
		l.fail(r.ID, errFull)
		return
	}
	t := &tunnel{session: l, id: r.ID}
	t.ctx, t.end = context.WithCancelCause(l.ctx)
	l.tunnels[r.ID] = t
	l.cancels[r.ID] = func() { t.end(errAbandoned) }

	// The link waits for the tunnel until t.close has run, which happens when the tunnel's context ends.
	l.working.Add(1)
	context.AfterFunc(t.ctx, func() { l.working.Go(t.close) })
	t.post(r.Payload)
}

// feedTunnel queues a further request for a tunnel. It ignores a tunnel that has ended.
func (l *session) feedTunnel(r link.Record) {
	l.mu.Lock()
	t := l.tunnels[r.ID]
	l.mu.Unlock()
	if t != nil {
		t.post(r.Payload)
	}
}

func (t *tunnel) stop() { t.end(nil) }

// post queues a request. If none was queued, it starts a goroutine that serves requests until the queue is empty. A tunnel that
// falls too far behind is ended.
func (t *tunnel) post(request []byte) {
	t.queueing.Lock()
	defer t.queueing.Unlock()
	if len(t.requests) > tunnelBacklog {
		t.stop()
		return
	}
	t.requests = append(t.requests, bytes.Clone(request))
	if len(t.requests) == 1 {
		first := t.requests[0]
		t.working.Go(func() { t.serveQueue(first) })
	}
}

// serveQueue serves the first request of the queue, and then the following requests until the queue is empty.
func (t *tunnel) serveQueue(request []byte) {
	for more := true; more; {
		t.serveGuarded(request)
		request, more = t.next()
	}
}

// next removes the request that has been served, and returns the one after it.
func (t *tunnel) next() (request []byte, ok bool) {
	t.queueing.Lock()
	defer t.queueing.Unlock()
	t.requests = t.requests[1:]
	if len(t.requests) == 0 {
		t.requests = nil
		return nil, false
	}
	return t.requests[0], true
}

// serveGuarded serves a request unless the tunnel has ended. An error or a panic ends the tunnel.
func (t *tunnel) serveGuarded(request []byte) {
	t.serving.Lock()
	defer t.serving.Unlock()
	defer func() {
		if v := recover(); v != nil {
			t.end(problem.OfPanic(v))
		}
	}()
	if t.ctx.Err() != nil {
		return
	}
	if err := t.serve(request); err != nil {
		t.end(err)
	}
}

func (t *tunnel) serve(request []byte) error {
	var r link.TunnelRequest
	if err := link.DecodeTunnel(request, &r); err != nil {
		return err
	}

	// Authenticate the client at the first request, and whenever a request brings new credentials.
	if t.client == nil || r.Client != nil {
		caller, err := t.Callers.OfSocket(t.ctx, string(r.Client))
		if err != nil {
			return err
		}
		if t.client == nil {
			t.client, err = t.Live.Attach(caller, r.Binary, t.send, t.stop)
			if err != nil {
				return err
			}
		}
		t.client.Become(caller)
	}
	if r.Frame != nil {
		t.client.Handle(r.Frame)
	}
	return nil
}

// send sends a frame of the websocket server to the gateway.
func (t *tunnel) send(f live.TunnelFrame) {
	t.conn.Send(link.KindFrame, t.id, link.EncodeTunnel(new(link.TunnelFrame(f))))
}

// close frees a tunnel that has ended. It tells the gateway why, unless the gateway has closed the tunnel itself or the link is
// gone.
func (t *tunnel) close() {
	defer t.working.Done()
	defer t.forget(t.id)
	t.serving.Lock()
	defer t.serving.Unlock()
	if t.client != nil {
		t.client.Close()
	}
	if why := context.Cause(t.ctx); why != errAbandoned && t.session.ctx.Err() == nil {
		t.fail(t.id, why)
	}
}
