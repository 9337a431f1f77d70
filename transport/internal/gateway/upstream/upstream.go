// Package upstream is a gateway's end of its link to the cluster. Package relay is the other end.
//
// A [Forwarder] has the gateway's routes. They have a node's paths, and respond from memory or pass the call upstream:
//
//	forward           decides where each call is served; start here
//	forward_stream    uploads and downloads
//	forward_throttle  repeats the nodes' rate-limit rejections, so that floods end here
//	mirrors           connects the mirrors to the upstream
//	mirrors_draw      the chunks of published draws
//	cache             public responses that all callers share
//
// An [Upstream] is the connection:
//
//	upstream  keeps a link to one healthy upstream, and fails over
//	session   one link, and the requests in flight on it
//	survey    which cluster each upstream is in, after a restore
//	calls     clients' calls and the gateway's queries: limits, retries and outcomes
//	http      calls that are too long for the link
//	tunnel    subscriptions that the upstream serves
//	callers   what is known of credentials
//	writes    which writes a caller's reads must show
//
// Everything goes to one upstream at a time. A node's reads show the writes that it has acknowledged, so callers read their own
// writes without a version in each call. A new upstream first catches up.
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
	"github.com/usherhq/usher/internal/serving"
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

// Validate returns an error that names an invalid field of gateway.Config.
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

// isBaseURL reports whether text is an HTTP or HTTPS URL with a host, and without credentials, a query or a fragment.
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

// Upstream is a gateway's connection to the cluster. It keeps a link, a websocket, to one of the configured nodes or gateways, and
// polls that upstream's policy: what the gateway must know to treat callers as a node would. Its methods are safe for concurrent
// use.
type Upstream struct {
	Writes Writes // numbers the writes, so that callers can read their own

	config  Config
	id      string // random; a policy that lists it has passed through this gateway, which reveals a loop
	log     *slog.Logger
	metrics metrics
	http    *http.Transport // for calls that are too long for the link
	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup

	state    atomic.Pointer[state]       // the current link
	policy   atomic.Pointer[link.Policy] // the newest policy
	clusters clusters                    // which cluster each upstream is in
	polling  chan struct{}               // a lock, so that an older policy never replaces a newer one
	reached  atomic.Bool                 // there has been a link at some time

	// These fields limit the calls in flight, and the subscriptions that the upstream serves.
	inFlight      [classes]inFlight
	tunnels       tunnelCounts
	holderTunnels tunnelCounts // subscriptions to a holder, which are counted apart from the others
	callers       callers      // what is known of API keys
}

// state is replaced as a whole, and only by run.
type state struct {
	session  *session      // nil without a link
	lost     time.Time     // when the link was lost
	why      error         // why there is no link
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
	u.clusters.at = map[string]serving.Lineage{}
	return u, u.register(r)
}

// Start connects in the background, until Close.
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

// Connected reports whether there is a link.
func (u *Upstream) Connected() bool { return u.state.Load().session != nil }

// Policy returns the newest policy, which must not be changed.
func (u *Upstream) Policy() *link.Policy { return u.policy.Load() }

func (u *Upstream) setState(st state) {
	st.replaced = make(chan struct{})
	close(u.state.Swap(&st).replaced)
}

// run is the goroutine that keeps a link: it connects, uses the link until that ends, and connects again, with backoff after
// failures. It logs a repeated error only once.
func (u *Upstream) run() {
	u.startSurveys()
	var s *session // the link to use next; nil if one has to be opened
	backoff := minBackoff
	logged := "" // the last error that was logged
	for u.ctx.Err() == nil {
		// Connect, unless the previous link has left a successor.
		var err error
		if s == nil {
			s, err = u.connect(nil)
		}
		// Use the link until it ends. If it has a successor or has lasted a while, go on without a backoff.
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
		// Wait for a random time between half the backoff and all of it.
		select {
		case <-u.ctx.Done():
		case <-time.After(backoff/2 + mathrand.N(backoff/2)):
		}
		backoff = min(2*backoff, maxBackoff)
	}
}

// use makes s the current link, and watches its health. It returns nil when the link ends, or a better link if the upstream has been
// unready for too long.
func (u *Upstream) use(s *session) (next *session) {
	u.log.Info("connected to an upstream", "upstream", s.base)
	if u.isOtherCluster(s) {
		u.log.Error("this upstream is in another cluster than other upstreams, and does not replace theirs: if both run, seats can be sold twice", "upstream", s.base)
	}
	u.metrics.connects.Inc()
	u.policy.Store(&s.firstPolicy)
	u.reached.Store(true)
	u.setState(state{session: s})
	defer s.retire()

	// Poll the policy, which also says whether the upstream is ready.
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

		// If the upstream has been unready for too long, look for another. If there is none, stay, and try again after maxUnready.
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

// RefreshPolicy asks the upstream for its policy now.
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
	if err == nil {
		u.policy.Store(&p)
	}
	return err
}

// connect returns a link to the first upstream that responds. The upstreams are tried in random order, which spreads gateways over
// the nodes. An upstream in a different cluster than before is the last resort. If replacing is not nil, it is a link that still
// works, and only another upstream that is ready and in the same cluster can replace it.
func (u *Upstream) connect(replacing *session) (*session, error) {
	ctx, cancel := context.WithCancel(u.ctx)
	defer cancel()

	// Dial the upstreams one after another, each with a head start. The first suitable link wins, and later links are retired.
	var found candidates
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
			if won := u.consider(s, replacing, &found); won {
				cancel()
			}
		})
		select {
		case <-ended:
		case <-time.After(headStart):
		}
	}
	dialling.Wait()

	if s := found.best(); s != nil {
		return s, nil
	}
	return nil, errors.Join(append(errs, ctx.Err())...)
}

// consider offers a newly opened link to found, and reports whether it has won. If replacing is not nil, a link that cannot replace it is
// retired instead.
func (u *Upstream) consider(s, replacing *session, found *candidates) (won bool) {
	inOtherCluster := u.isOtherCluster(s)
	canReplace := s.firstPolicy.NotReady == "" && !inOtherCluster
	if replacing != nil && !canReplace {
		s.retire()
		return false
	}
	return found.offer(s, inOtherCluster)
}

// candidates holds the best of the links that connect has opened. It retires all others.
type candidates struct {
	winner     atomic.Pointer[session] // the first link to the same cluster as before
	lastResort atomic.Pointer[session] // the first link to another cluster
}

// offer keeps s if it is the first link of its kind, and otherwise retires it. It reports whether s has become the winner.
func (c *candidates) offer(s *session, inOtherCluster bool) (won bool) {
	slot := &c.winner
	if inOtherCluster {
		slot = &c.lastResort
	}
	if !slot.CompareAndSwap(nil, s) {
		s.retire()
		return false
	}
	return !inOtherCluster
}

// best returns the winner, or else the last resort, or else nil. It is called once, after all offers.
func (c *candidates) best() *session {
	winner := c.winner.Load()
	lastResort := c.lastResort.Load()
	if winner == nil {
		return lastResort
	}
	if lastResort != nil {
		lastResort.retire()
	}
	return winner
}

// current returns the link, and waits for one during a failover.
func (u *Upstream) current(ctx context.Context) (*session, error) {
	for {
		st := u.state.Load()
		if st.session != nil && st.session.usable.Err() == nil {
			return st.session, nil
		}

		// Wait for the next state, until failoverWait after the loss of the link. A link that is still in the state has only just ended.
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
