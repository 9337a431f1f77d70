// Package upstream is a gateway's end of its link to the cluster. Package relay is the other end.
//
// A [Forwarder] serves a node's routes from memory, or passes the call on. Start reading there. An [Upstream] keeps a link (a
// websocket) to one healthy node or gateway, and fails over. A call is a client's request, and a query is the gateway's own. The
// policy, which is polled, is what the gateway must know to treat callers as a node would.
//
// Everything goes to one upstream at a time. A node's reads show the writes that it has acknowledged, so callers read their own
// writes without a version in each call. A new upstream first catches up.
//
// On a gateway, the Name of an [engine.Caller] holds the encoded [link.Client] with which its calls are forwarded. Name is empty
// for a client's own HTTP request, whose headers describe the client.
package upstream

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	mathrand "math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/request"
)

// Config holds the fields of gateway.Config that are about upstreams.
type Config struct {
	URLs []string
	Key  string
	TLS  *tls.Config
	Dial func(ctx context.Context, network, addr string) (net.Conn, error)
}

func (c *Config) Validate() error {
	if len(c.URLs) == 0 {
		return errors.New("gateway: Config.Upstreams is empty: list the URLs of nodes or gateways")
	}
	for _, text := range c.URLs {
		if !isBaseURL(text) {
			return fmt.Errorf("gateway: Config.Upstreams: %q is not a URL such as http://node1:8080", text)
		}
	}
	if !request.Printable(c.Key) {
		return errors.New("gateway: Config.Key has a line break or another character that no key has")
	}
	return nil
}

func isBaseURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil {
		return false
	}
	isHTTP := u.Scheme == "http" || u.Scheme == "https"
	hasExtras := u.User != nil || strings.ContainsAny(text, "?#")
	return isHTTP && u.Host != "" && !hasExtras
}

const (
	pollEvery = 500 * time.Millisecond // for the policy
	// maxUnready is how long an upstream may be unready before others are tried. An election takes less.
	maxUnready = 3 * time.Second
	// failoverWait is how long after the loss of a link calls wait for the next one. Later ones fail at once.
	failoverWait = 5 * time.Second
	// catchUpWait bounds the wait for a new upstream. Without a quorum it then serves what it has, marked stale.
	catchUpWait = 4 * time.Second
	// headStart is how long one upstream is dialled before the next one is too, so that a dead machine delays nobody.
	headStart = 250 * time.Millisecond

	minBackoff, maxBackoff = 50 * time.Millisecond, time.Second
)

// Upstream is a gateway's connection to the cluster. Its methods are safe for concurrent use.
type Upstream struct {
	Writes Writes

	config  Config
	id      string // random; a policy that lists it has passed through this gateway, which reveals a loop
	log     *slog.Logger
	metrics metrics
	http    *http.Transport // for calls that are too long for the link
	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup

	state    atomic.Pointer[state]
	policy   atomic.Pointer[link.Policy]
	clusters clusters
	polling  chan struct{} // a lock, so that an older policy never replaces a newer one
	reached  atomic.Bool   // there has been a link at some time

	inFlight      [classes]inFlight
	tunnels       tunnelCounts
	holderTunnels tunnelCounts
	callers       callers
}

// state is replaced as a whole, and only by run.
type state struct {
	session  *session // nil without a link
	lost     time.Time
	why      error
	replaced chan struct{} // closed when a newer state is stored
}

// New returns an Upstream for a valid Config. It connects after Start. The only errors are the Registerer's, which may be nil.
func New(c Config, log *slog.Logger, r prometheus.Registerer) (*Upstream, error) {
	if c.Dial == nil {
		c.Dial = (&net.Dialer{Timeout: link.Silence}).DialContext
	}
	c.URLs = slices.Clone(c.URLs)
	u := &Upstream{config: c, id: rand.Text(), log: log, http: newTransport(&c), polling: make(chan struct{}, 1), callers: newCallers()}
	u.tunnels.byCaller = map[string]int{}
	u.holderTunnels.byCaller = map[string]int{}
	u.holderTunnels.manyKeyless = true
	u.ctx, u.cancel = context.WithCancel(context.Background())
	u.state.Store(&state{lost: time.Now(), why: errors.New("connecting"), replaced: make(chan struct{})})
	u.policy.Store(&link.Policy{})
	u.clusters.at = map[string]*link.Policy{}
	return u, u.register(r)
}

func (u *Upstream) Start() { u.running.Go(u.run) }

// Close ends all requests, and returns when all goroutines have ended.
func (u *Upstream) Close() {
	u.cancel()
	u.running.Wait()
	u.http.CloseIdleConnections()
}

// Ready returns an error until an upstream has been reached. A gateway stays ready without one, because it still serves maps.
func (u *Upstream) Ready() error {
	if st := u.state.Load(); !u.reached.Load() {
		return fmt.Errorf("no upstream has been reached yet: %w", st.why)
	}
	return nil
}

func (u *Upstream) Connected() bool { return u.state.Load().session != nil }

// Policy returns the newest policy, which must not be changed.
func (u *Upstream) Policy() *link.Policy { return u.policy.Load() }

func (u *Upstream) setState(st state) {
	st.replaced = make(chan struct{})
	close(u.state.Swap(&st).replaced)
}

func (u *Upstream) run() {
	u.startSurveys()
	var s *session // the link to use next; nil if one has to be opened
	backoff := minBackoff
	logged := ""
	for u.ctx.Err() == nil {
		var err error
		if s == nil {
			s, err = u.connect(nil)
		}
		// Skip the backoff if the link has a successor or has lasted a while.
		if err == nil {
			began := time.Now()
			s = u.use(s)
			logged = ""
			if s != nil || time.Since(began) > maxBackoff {
				backoff = minBackoff
				continue
			}
		} else if u.ctx.Err() == nil {
			u.setState(state{lost: u.state.Load().lost, why: err})
			if err.Error() != logged {
				logged = err.Error()
				u.log.Error("no upstream can be reached; retrying", "error", err)
			}
		}
		select {
		case <-u.ctx.Done():
		case <-time.After(backoff/2 + mathrand.N(backoff/2)):
		}
		backoff = min(2*backoff, maxBackoff)
	}
}

// use makes s the current link. It returns nil when the link ends, or a better link if the upstream has been unready for too long.
func (u *Upstream) use(s *session) (next *session) {
	u.log.Info("connected to an upstream", "upstream", s.base)
	u.metrics.connects.Inc()
	u.adopt(&s.firstPolicy)
	u.reached.Store(true)
	u.setState(state{session: s})
	defer s.retire()

	poll := time.NewTicker(pollEvery)
	defer poll.Stop()
	for healthy := time.Now(); ; {
		select {
		case <-s.usable.Done():
			why := context.Cause(s.usable)
			if u.ctx.Err() == nil {
				u.log.Warn("the link to an upstream has ended", "upstream", s.base, "error", why)
			}
			u.setState(state{lost: time.Now(), why: why})
			return nil
		case <-poll.C:
		}

		if err := u.RefreshPolicy(s.usable); err == nil && u.Policy().NotReady == "" {
			healthy = time.Now()
		} else if time.Since(healthy) > maxUnready && s.usable.Err() == nil {
			next, _ = u.connect(s)
			if next != nil {
				u.log.Warn("leaving an upstream that is not ready", "upstream", s.base, "reason", u.Policy().NotReady)
				s.retire()
				next.catchUp(u.ctx) // again, for the writes that s has acknowledged meanwhile
				return next
			}
			healthy = time.Now()
		}
	}
}

func (u *Upstream) RefreshPolicy(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, link.Silence)
	defer cancel()
	select {
	case u.polling <- struct{}{}:
		defer func() { <-u.polling }()
	case <-ctx.Done():
		return ctx.Err()
	}
	s := u.state.Load().session
	if s == nil {
		return errNoUpstream
	}
	p, err := s.policy(ctx)
	if err != nil {
		return err
	}
	if isGateway := len(p.Path) > 0; isGateway { // unlike a node, it may have come to lead to another cluster
		if err := u.mayUse(&p); err != nil {
			return s.drop(err)
		}
	}
	u.adopt(&p)
	return nil
}

// connect returns a link to the first upstream of the gateway's cluster that responds. The random order spreads gateways over
// the nodes. replacing, if not nil, is a working link, which only a ready upstream can replace.
func (u *Upstream) connect(replacing *session) (*session, error) {
	ctx, cancel := context.WithCancel(u.ctx)
	defer cancel()

	var winner atomic.Pointer[session]
	var dialling sync.WaitGroup
	errs := make([]error, len(u.config.URLs))
	for _, i := range mathrand.Perm(len(errs)) {
		base := strings.TrimRight(u.config.URLs[i], "/")
		ended := make(chan struct{})
		isBeingReplaced := replacing != nil && replacing.base == base
		if isBeingReplaced || ctx.Err() != nil {
			continue
		}
		dialling.Go(func() {
			defer close(ended)
			s, err := u.dial(ctx, base)
			if err != nil {
				errs[i] = fmt.Errorf("%s: %w", base, err)
				return
			}
			isEligible := replacing == nil || s.firstPolicy.NotReady == ""
			if isEligible && winner.CompareAndSwap(nil, s) {
				cancel()
			} else {
				s.retire()
			}
		})
		select {
		case <-ended:
		case <-time.After(headStart):
		}
	}
	dialling.Wait()

	if s := winner.Load(); s != nil {
		return s, nil
	}
	return nil, errors.Join(append(errs, ctx.Err())...)
}

// current returns the link, and waits for one during a failover.
func (u *Upstream) current(ctx context.Context) (*session, error) {
	for {
		st := u.state.Load()
		if st.session != nil && st.session.usable.Err() == nil {
			return st.session, nil
		}

		// A link that is still in the state has only just ended.
		wait := failoverWait
		if st.session == nil {
			wait -= time.Since(st.lost)
		}
		select {
		case <-st.replaced:
		case <-u.ctx.Done():
			return nil, engine.ErrClosed
		case <-time.After(wait):
			return nil, errNoUpstream
		case <-ctx.Done():
			return nil, errNoUpstream // not the context's error, which would mean an unknown outcome
		}
	}
}
