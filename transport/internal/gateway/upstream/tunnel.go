package upstream

import (
	"context"
	"encoding/json"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/live"
	"github.com/usherhq/usher/transport/internal/problem"
)

// maxPending is the number of requests on a link from which it takes no more tunnels.
const maxPending = 30_000

var errTunnels = &problem.Problem{Kind: problem.Overloaded, Detail: "this gateway follows too many holds and waiting lists"}

// tunnel is a [live.Tunnel].
type tunnel struct {
	session *session
	id      uint64
}

// OpenTunnel implements [live.Tunnels].
func (u *Upstream) OpenTunnel(ctx context.Context, frame []byte, binary bool, receive func(live.TunnelFrame), ended func(error)) (live.Tunnel, error) {
	var t tunnel
	payload, _ := json.Marshal(link.TunnelRequest{Client: []byte(engine.CallerFrom(ctx).Name), Frame: frame, Binary: binary}) // cannot fail
	err := u.attempt(ctx, false, func(s *session) (err error) {
		s.mu.Lock()
		full := len(s.pending) >= maxPending
		s.mu.Unlock()
		if t.session = s; full {
			return errTunnels
		}
		t.id, err = s.begin(link.KindTunnel, payload, func(r link.Record) {
			switch f := (live.TunnelFrame{}); {
			case r.Kind == link.KindFrame && json.Unmarshal(r.Payload, &f) == nil:
				receive(f)
			case r.Kind == link.KindError:
				ended(errorOf(r))
			default:
				ended(errBroken)
			}
		})
		return err
	})
	return t, err
}

func (t tunnel) Send(frame []byte) { t.send(link.TunnelRequest{Frame: frame}) }

func (t tunnel) Become(c engine.Caller) { t.send(link.TunnelRequest{Client: []byte(c.Name)}) }

func (t tunnel) Close() { t.session.abandon(t.id) }

func (t tunnel) send(r link.TunnelRequest) {
	payload, _ := json.Marshal(r) // cannot fail
	t.session.conn.Send(link.KindMore, t.id, payload)
}
