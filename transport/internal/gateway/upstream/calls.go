package upstream

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"net/netip"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/problem"
)

// Class is a kind of call with its own limit, so that a flood of joins or reads keeps no admitted buyer from paying.
type Class int

const (
	Write Class = iota
	Join
	Read
	Shared // a read whose response is for many callers
	login  // a websocket's credentials
	classes
)

var classNames = [classes]string{"writes", "joins", "reads", "shared reads", "authentications"}

const (
	MaxInFlight = 4096
	// maxBacklog is the number of unsent bytes above which calls are rejected, well before the link would end.
	maxBacklog  = link.MaxBacklog / 4
	maxAttempts = 4
)

// A lost upstream is reported with the code no_quorum, after which clients retry. After errBroken, the request's outcome is unknown.
var (
	errNoUpstream = &problem.Problem{Kind: problem.Of(engine.ErrNoQuorum).Kind, Cause: engine.ErrNoQuorum, Detail: "the gateway cannot reach any node"}
	errBroken     = &problem.Problem{Kind: errNoUpstream.Kind, Cause: engine.ErrNoQuorum, Partial: true, Detail: "the gateway lost its connection to the node before the response came"}
	errBacklog    = &problem.Problem{Kind: problem.Overloaded, Detail: "the gateway's connection to the node is congested"}
)

type inFlight struct {
	all       atomic.Int32
	byNetwork [1024]atomic.Int32 // by the hash of the client's network
}

// add changes the counts by n. It returns the new total, and the count of the address's network.
func (f *inFlight) add(from netip.Addr, n int32) (all, own int32) {
	if network := guest.NetworkOf(from); network.IsValid() {
		index := maphash.Comparable(seed, network.Addr().As16()) % uint64(len(f.byNetwork))
		own = f.byNetwork[index].Add(n)
	}
	return f.all.Add(n), own
}

// enter takes a slot, which the caller must return with leave. One network may hold at most as many slots as are still free, so
// that slow calls from a few addresses cannot lock everybody else out.
func (u *Upstream) enter(class Class, from netip.Addr) error {
	if all, own := u.inFlight[class].add(from, 1); all+own > MaxInFlight {
		u.leave(class, from)
		return &problem.Problem{Kind: problem.Overloaded, Detail: fmt.Sprintf("%d %s are already in flight at this gateway", all-1, classNames[class])}
	}
	return nil
}

func (u *Upstream) leave(class Class, from netip.Addr) { u.inFlight[class].add(from, -1) }

var payloads = sync.Pool{New: func() any { return new([2 << 10]byte) }}

// Call makes a call for the client at an address. If the link breaks, a read goes to the next upstream. A write does so only if it
// has certainly not begun; otherwise its error has an unknown outcome.
func (u *Upstream) Call(ctx context.Context, class Class, from netip.Addr, c *link.Call) (res link.Response, err error) {
	defer func() { u.metrics.count(c, err) }()
	if err := u.enter(class, from); err != nil {
		return res, err
	}
	defer u.leave(class, from)
	buffer := payloads.Get().(*[2 << 10]byte)
	defer payloads.Put(buffer)
	payload := c.Append(buffer[:0])
	err = u.attempt(ctx, c.IsRead(), func(s *session) error {
		s.countCalls(class.weight()) // the link gathers larger batches while more calls are in flight
		result, err := s.exchange(ctx, link.KindCall, payload)
		s.countCalls(-class.weight())
		if err == nil {
			res, err = link.DecodeResponse(result)
		}
		if !c.IsRead() {
			u.wrote(ctx, s, from, err == nil)
		}
		return err
	})
	return res, err
}

// attempt calls try with successive links while that is safe. repeatable allows a retry even if the request may have had an effect.
func (u *Upstream) attempt(ctx context.Context, repeatable bool, try func(*session) error) error {
	for range maxAttempts {
		s, err := u.current(ctx)
		if err != nil {
			return err
		}
		if s.conn.Backlog() > maxBacklog {
			return errBacklog
		}
		err = try(s)
		switch {
		case err == errNotSent:
		case err == errBroken && repeatable:
		default:
			return err
		}
	}
	return errNoUpstream
}

// wrote records a write that went over s, so that the client's later reads show it. It must be called before the client learns the
// result.
func (u *Upstream) wrote(ctx context.Context, s *session, from netip.Addr, answered bool) {
	// Later reads go to the next upstream, which may have caught up before this write was made.
	if answered && s.usable.Err() != nil && len(u.config.URLs) > 1 {
		if next, err := u.current(ctx); err == nil {
			next.catchUp(ctx)
		}
	}
	u.Writes.note(from)
}

// Ask makes a query. It does not retry after a broken link, because the next upstream lacks what the asking mirror had reported,
// and the mirror must learn that.
func Ask[Request, Result any](ctx context.Context, u *Upstream, q link.Query[Request, Result], r Request) (result Result, _ error) {
	const repeatable = false
	err := u.attempt(ctx, repeatable, func(s *session) (err error) {
		result, err = askOn(ctx, s, q, r)
		if errors.Is(err, engine.ErrClosed) {
			return errNoUpstream // websocket feeds would take ErrClosed to mean that this process is stopping
		}
		return err
	})
	return result, err
}
