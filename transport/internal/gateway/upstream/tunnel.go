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

// A gateway cannot serve some of its clients' subscriptions from memory, such as those to holds and waiting lists. It opens a tunnel
// for each: an exchange on the link to its upstream, through which the client's frames travel in both directions.

const (
	// maxTunnels bounds a gateway's tunnels. It applies twice: to the subscriptions to a holder (a buyer's own holds), and to all other
	// subscriptions. Every page subscribes to its holder, so under a single limit these would crowd out the rest. One caller may use half
	// of what the other callers leave free.
	maxTunnels = 30_000
	// maxBuyerTunnels bounds the tunnels of one buyer: two websockets with the default number of subscriptions.
	maxBuyerTunnels = 128
	// maxRequest bounds a client's token, and a frame for a tunnel, in bytes. Only padding can make them longer.
	maxRequest = 16 << 10
)

var errTunnels = &problem.Problem{Kind: problem.Overloaded, Detail: "this gateway already follows too many holds, waiting lists or holders for this caller"}

// tunnelCounts enforces the limits on tunnels.
type tunnelCounts struct {
	mu       sync.Mutex
	all      int
	byCaller map[string]int // by key ID and scope; "" for all callers without an identity

	manyKeyless bool // callers without an identity are taken to be many, so only the total limits them
}

// take counts a tunnel until release is called. i is nil for a trusted caller, who needs no API key. Identities with the same API key
// count as separate callers if they are different buyers, whom Identity.Scope tells apart.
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

// tunnel is a [live.Tunnel].
type tunnel struct {
	session *session
	id      uint64
	release func()
}

// OpenTunnel opens a tunnel with the client's first frame, for the caller in ctx. receive gets the upstream's frames, and ended the
// reason when the upstream or the link ends the tunnel. It implements [live.Tunnels]. binary says that the client's websocket uses
// binary frames, and toHolder that the subscription is to a holder.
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

	// On a gateway, a caller's Name holds its encoded credentials, with which the upstream authenticates the client.
	first := link.TunnelRequest{Client: []byte(cmp.Or(engine.CallerFrom(ctx).Name, anonymous)), Frame: frame, Binary: binary}
	const repeatable = false
	err = u.attempt(ctx, repeatable, func(s *session) (err error) {
		t.session = s
		t.id, err = s.begin(link.KindTunnel, link.EncodeTunnel(&first), func(r link.Record) {
			// Anything but a valid frame ends the tunnel. If the link breaks, this function gets an empty record.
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

// Become replaces the tunnel's caller, when the client has presented new credentials.
func (t tunnel) Become(c engine.Caller) { t.send(link.TunnelRequest{Client: []byte(c.Name)}) }

func (t tunnel) Close() {
	t.release()
	t.session.abandon(t.id)
}

func (t tunnel) send(r link.TunnelRequest) {
	t.session.conn.Send(link.KindMore, t.id, link.EncodeTunnel(&r))
}
