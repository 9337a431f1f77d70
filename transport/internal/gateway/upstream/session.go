package upstream

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/transport/internal/gateway/link"
)

// session is one link. Each exchange on it begins with a record that has a new ID, and ends with the upstream's record of that
// ID. A retired link takes no new requests, but completes those in flight.
type session struct {
	u           *Upstream
	base        string // the upstream's URL
	conn        *link.Conn
	firstPolicy link.Policy

	usable       context.Context // ends when the link takes no more requests
	markUnusable context.CancelCauseFunc
	working      context.Context // ends when calls by HTTP are to be given up
	waiters      sync.Pool

	mu      sync.Mutex
	lastID  uint64
	pending map[uint64]func(link.Record) // by exchange ID; must not block, and gets the zero Record if the link breaks
	calls   int                          // the clients' calls in flight, weighted by Class.weight
	load    load
}

var (
	errRetired = errors.New("the upstream is stopping")
	errLoop    = errors.New("it is this gateway, or behind it")
	// errNotSent means that a request has had no effect, and can go to the next upstream.
	errNotSent = errors.New("the link has ended")
)

// httpGrace is how long calls by HTTP may outlast a link that was retired. A node that stops waits less for them.
const httpGrace = 30 * time.Second

func (u *Upstream) dial(ctx context.Context, base string) (*session, error) {
	ctx, cancel := context.WithTimeout(ctx, link.Silence+catchUpWait)
	defer cancel()
	s, err := u.open(ctx, base, http.Header{})
	if err != nil {
		return nil, err
	}
	if u.reached.Load() { // an earlier upstream may have acknowledged writes
		s.catchUp(ctx)
	}
	s.firstPolicy, err = s.policy(ctx)
	if err == nil {
		err = u.mayUse(&s.firstPolicy)
	}
	if err != nil {
		s.conn.Close()
		return nil, err
	}
	return s, nil
}

func (u *Upstream) open(ctx context.Context, base string, header http.Header) (*session, error) {
	ws, err := u.handshake(ctx, base, header)
	if err != nil {
		return nil, err
	}
	s := &session{u: u, base: base, conn: link.New(ws), pending: map[uint64]func(link.Record){}}
	s.start()
	return s, nil
}

func (u *Upstream) handshake(ctx context.Context, base string, header http.Header) (*websocket.Conn, error) {
	// The dialer heeds a context's deadline, but not its cancellation.
	stop := func() bool { return false }
	defer func() { stop() }()
	dialer := websocket.Dialer{
		Subprotocols: []string{link.Protocol}, TLSClientConfig: u.http.TLSClientConfig, HandshakeTimeout: link.Silence,
		ReadBufferSize: link.BufferSize, WriteBufferSize: link.BufferSize,
		NetDialContext: func(within context.Context, network, addr string) (net.Conn, error) {
			c, err := u.config.Dial(within, network, addr)
			if err == nil {
				stop = context.AfterFunc(ctx, func() { _ = c.Close() })
			}
			return c, err
		},
	}
	if u.config.Key != "" {
		header.Set("Authorization", "Bearer "+u.config.Key)
	}
	address := "ws" + base[len("http"):] + link.Path
	ws, res, err := dialer.DialContext(ctx, address, header)
	if err == nil || res == nil {
		return ws, err
	}
	var doc struct{ Detail string }
	_ = json.NewDecoder(res.Body).Decode(&doc)
	if res.StatusCode == http.StatusNotFound {
		doc.Detail = "it accepts no gateways: use the main listener of a node of this release, without --no-calls"
	}
	return nil, errors.New(strings.TrimSuffix(res.Status+": "+doc.Detail, ": "))
}

func (s *session) start() {
	working, broken := context.WithCancel(context.Background())
	s.working = working
	s.usable, s.markUnusable = context.WithCancelCause(s.u.ctx)
	s.u.running.Go(func() {
		stopWatching := context.AfterFunc(s.u.ctx, s.conn.Close)
		defer stopWatching()
		why := s.conn.Run(s.receive, s.linger)
		s.markUnusable(why)

		s.mu.Lock()
		pending := s.pending
		s.pending = nil
		s.mu.Unlock()
		for _, deliver := range pending {
			deliver(link.Record{})
		}

		// After an orderly end, give the calls over HTTP time to finish.
		if context.Cause(s.usable) == errRetired {
			select {
			case <-time.After(httpGrace):
			case <-s.u.ctx.Done():
			}
		}
		broken()
	})
}

func (s *session) linger() time.Duration {
	s.u.metrics.batches.Inc()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.load.linger(time.Now(), s.calls)
}

// receive delivers the records of one message. Every record but a subscription's frame ends its exchange.
func (s *session) receive(records []link.Record) {
	for _, r := range records {
		switch r.Kind {
		case link.KindGoAway:
			s.retire()
		case link.KindResult, link.KindCaller, link.KindError, link.KindRefused, link.KindFrame:
			s.mu.Lock()
			deliver := s.pending[r.ID]
			if r.Kind != link.KindFrame {
				delete(s.pending, r.ID)
			}
			s.mu.Unlock()
			if deliver != nil {
				deliver(r)
			}
		}
	}
}

func (s *session) retire() {
	s.markUnusable(errRetired)
	s.countCalls(0) // closes the link now if no call is in flight
}

func (s *session) drop(why error) error {
	s.markUnusable(why)
	s.conn.Close()
	return why
}

func (s *session) countCalls(change int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls += change
	s.load.note(s.calls)
	if s.calls == 0 && s.usable.Err() != nil {
		s.conn.Close()
	}
}

// begin sends the first record of an exchange. Its only error is errNotSent.
func (s *session) begin(kind link.Kind, payload []byte, deliver func(link.Record)) (id uint64, _ error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastID++
	if s.usable.Err() != nil {
		return 0, errNotSent
	}
	if !s.conn.Send(kind, s.lastID, payload) {
		s.markUnusable(errNotSent)
		return 0, errNotSent
	}
	s.pending[s.lastID] = deliver
	return s.lastID, nil
}

func (s *session) abandon(id uint64) {
	s.mu.Lock()
	delete(s.pending, id)
	s.mu.Unlock()
	s.conn.Send(link.KindCancel, id, nil)
}

type waiter struct {
	ended   chan link.Record
	deliver func(link.Record)
}

func newWaiter() *waiter {
	ended := make(chan link.Record, 1)
	return &waiter{ended, func(r link.Record) {
		if r.Kind != link.KindFrame {
			r.Payload = bytes.Clone(r.Payload)
			ended <- r
		}
	}}
}

// exchange sends a request and returns its result. Errors: errNotSent, errBroken, the context's, and the upstream's.
func (s *session) exchange(ctx context.Context, kind link.Kind, payload []byte) ([]byte, error) {
	w, ok := s.waiters.Get().(*waiter)
	if !ok {
		w = newWaiter()
	}
	id, err := s.begin(kind, payload, w.deliver)
	if err != nil {
		return nil, err
	}
	select {
	case <-ctx.Done():
		s.abandon(id)
		return nil, ctx.Err()
	case r := <-w.ended:
		s.waiters.Put(w) // an abandoned waiter is not reused, because it may still get its record
		return r.Payload, errorOf(r)
	}
}

func errorOf(r link.Record) error {
	switch r.Kind {
	case link.KindResult, link.KindCaller:
		return nil
	case link.KindRefused:
		return errNotSent
	case link.KindError:
		return link.DecodeError(r.Payload)
	}
	return errBroken
}

func askOn[Request, Result any](ctx context.Context, s *session, q link.Query[Request, Result], r Request) (result Result, _ error) {
	payload, err := json.Marshal(r)
	if err == nil {
		payload, err = s.exchange(ctx, link.KindQuery, fmt.Appendf(nil, "%s %s", q, payload))
	}
	if err == nil {
		err = json.Unmarshal(payload, &result)
	}
	return result, err
}

func (s *session) policy(ctx context.Context) (link.Policy, error) {
	p, err := askOn(ctx, s, link.GetPolicy, link.PolicyRequest{KeyIDs: s.u.callers.keysInUse(), Restored: s.u.restored()})
	if slices.Contains(p.Path, s.u.id) {
		return p, s.drop(errLoop)
	}
	if err == nil && !s.u.accepts(s.base, &p) {
		return p, s.drop(errReplaced)
	}
	s.u.callers.invalidate(p.InvalidKeys)
	return p, err
}

// catchUp makes the upstream show the writes that earlier upstreams have acknowledged, if it can within catchUpWait.
func (s *session) catchUp(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, catchUpWait)
	defer cancel()
	_, _ = askOn(ctx, s, link.CatchUp, struct{}{})
}
