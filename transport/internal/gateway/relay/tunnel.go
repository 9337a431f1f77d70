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

const tunnelBacklog = 32

var errAbandoned = errors.New("the gateway has closed the tunnel")

// tunnel passes one subscription of a gateway's client to the websocket server, as if the client were connected here. It has a
// goroutine only while it has requests, because every buyer's page has a tunnel.
type tunnel struct {
	*session
	id  uint64
	ctx context.Context // its cause is why the tunnel has ended
	end context.CancelCauseFunc

	// queueing guards requests, which the link's reader must be able to extend while a request is served.
	queueing sync.Mutex
	requests [][]byte // the first is being served

	// serving is held while a request is served, and while the tunnel closes.
	serving sync.Mutex
	client  *live.Remote // nil before the first request
}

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

	// The link waits for the tunnel until t.close has run.
	l.working.Add(1)
	context.AfterFunc(t.ctx, func() { l.working.Go(t.close) })
	t.post(r.Payload)
}

func (l *session) feedTunnel(r link.Record) {
	l.mu.Lock()
	t := l.tunnels[r.ID]
	l.mu.Unlock()
	if t != nil {
		t.post(r.Payload)
	}
}

func (t *tunnel) stop() { t.end(nil) }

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

func (t *tunnel) serveQueue(request []byte) {
	for more := true; more; {
		t.serveGuarded(request)
		request, more = t.next()
	}
}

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

func (t *tunnel) send(f live.TunnelFrame) {
	t.conn.Send(link.KindFrame, t.id, link.EncodeTunnel(new(link.TunnelFrame(f))))
}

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
