package upstream

import (
	"cmp"
	"context"
	"sync"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/live"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

const (
	// maxTunnels applies separately to subscriptions to a holder and to all others. Every page subscribes to its holder, which
	// would otherwise crowd out the rest.
	maxTunnels = 30_000
	// maxBuyerTunnels bounds the tunnels of one buyer: two websockets with the default number of subscriptions.
	maxBuyerTunnels = 128
	// maxRequest bounds a client's token, and a frame for a tunnel, in bytes. Only padding can make them longer.
	maxRequest = 16 << 10
)

var errTunnels = &problem.Problem{Kind: problem.Overloaded, Detail: "this gateway already follows too many holds, waiting lists or holders for this caller"}

type tunnelCounts struct {
	mu       sync.Mutex
	all      int
	byCaller map[string]int // by key ID and scope; "" for all callers without an identity

	manyKeyless bool // callers without an identity are taken to be many, so only the total limits them
}

// take counts a tunnel until release is called. i is nil for a trusted caller. Buyers with the same API key count separately.
func (t *tunnelCounts) take(i *access.Identity) (release func(), _ error) {
	who := ""
	if i != nil {
		who = i.KeyID + " " + i.Scope()
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	own := t.byCaller[who]
	if i == nil && t.manyKeyless {
		own = 0
	}
	overShare := t.all+own >= maxTunnels // the caller has as many as remain free
	overBuyerLimit := i != nil && i.Role == access.Buyer && own >= maxBuyerTunnels
	if overShare || overBuyerLimit {
		return nil, errTunnels
	}
	t.all++
	t.byCaller[who]++
	return func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.all--
		t.byCaller[who]--
		if t.byCaller[who] == 0 {
			delete(t.byCaller, who)
		}
	}, nil
}

// tunnel is a [live.Tunnel]: an exchange that carries a subscription's frames in both directions.
type tunnel struct {
	session *session
	id      uint64
	release func()
}

// onlyVisitor is the client of the subscriptions that the gateway shares among all its callers.
var onlyVisitor = (&link.Client{Visitor: true}).Encode()

// OpenTunnel implements [live.Tunnels].
func (u *Upstream) OpenTunnel(ctx context.Context, frame []byte, binary, toHolder bool, receive func(live.TunnelFrame), ended func(error)) (live.Tunnel, error) {
	if len(frame) > maxRequest {
		return nil, request.TooLarge(maxRequest)
	}
	counts := &u.tunnels
	if toHolder {
		counts = &u.holderTunnels
	}
	release, err := counts.take(engine.CallerFrom(ctx).Identity)
	if err != nil {
		return nil, err
	}
	t := tunnel{release: release}

	first := link.TunnelRequest{Client: []byte(cmp.Or(engine.CallerFrom(ctx).Name, onlyVisitor)), Frame: frame, Binary: binary}
	const repeatable = false
	err = u.attempt(ctx, repeatable, func(s *session) (err error) {
		t.session = s
		t.id, err = s.begin(link.KindTunnel, link.EncodeTunnel(&first), func(r link.Record) {
			switch f := (link.TunnelFrame{}); {
			case r.Kind == link.KindFrame && link.DecodeTunnel(r.Payload, &f) == nil:
				receive(live.TunnelFrame(f))
			case r.Kind == link.KindError:
				ended(errorOf(r))
			default:
				ended(errBroken)
			}
		})
		return err
	})
	if err != nil {
		release()
	}
	return t, err
}

func (t tunnel) Send(frame []byte) error {
	switch {
	case len(frame) > maxRequest:
		return request.TooLarge(maxRequest)
	case t.session.conn.Backlog() > maxBacklog:
		return errBacklog
	}
	t.send(link.TunnelRequest{Frame: frame})
	return nil
}

func (t tunnel) Become(c engine.Caller) { t.send(link.TunnelRequest{Client: []byte(c.Name)}) }

func (t tunnel) Close() {
	t.release()
	t.session.abandon(t.id)
}

func (t tunnel) send(r link.TunnelRequest) {
	t.session.conn.Send(link.KindMore, t.id, link.EncodeTunnel(&r))
}
