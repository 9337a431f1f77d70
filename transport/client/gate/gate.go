// Package gate puts Usher's waiting room in front of a website. It is the code of `usher protect`, as net/http middleware.
//
// A visitor without a permit is redirected to /.usher/enter, where the gate joins the queue for them. If the room has space, they return
// at once. Otherwise they wait on Usher's queue page. An admitted visitor gets a permit: a signed cookie that the gate checks by itself.
//
//	gate      decides whether a request passes; start reading here
//	paths     which paths are guarded
//	enter     takes a visitor through the queue
//	target    carries the visitor's URL on that way
//	cookies   the visitor's id, and the permit
//	sessions  who is inside, and whose lease must be renewed
//	health    measures the site for the room's pace
//	auth      forward auth for nginx, Caddy and Traefik
//
// The package must import only the standard library, because the usher binary is built from a generated copy of it. The binary cannot
// import the original, which is in another module: that would need a replace directive, and `go install` refuses those.
package gate

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"time"
)

// Prefix begins the paths that the gate serves itself. It belongs in the event's return_urls, after the site's origin.
const Prefix = "/.usher/"

// Gate guards one site with one waiting room. It is safe for concurrent use.
type Gate struct {
	config    Config
	paths     paths
	usher     *usher
	permitKey []byte
	sessions  *sessions
	health    *health
	polling   chan struct{} // has an element for each visitor in awaitTurn

	proxyWarning sync.Once
	stop         context.CancelFunc
	background   sync.WaitGroup
}

// New returns a gate, which must be closed. It does not call Usher. The error names an invalid field of the configuration.
func New(config Config) (*Gate, error) {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(context.Background())
	usher := newUsher(config)
	g := &Gate{
		config:    config,
		paths:     newPaths(config),
		usher:     usher,
		permitKey: sign([]byte(config.Secret), "usher gate pass 1 "+config.EventID),
		sessions:  newSessions(usher, config.Idle),
		health:    &health{usher: usher, threshold: config.Slow, slow: map[string]int{}, waiting: map[*probe]struct{}{}},
		polling:   make(chan struct{}, maxPolling),
		stop:      stop,
	}
	g.every(ctx, flushInterval, g.sessions.flush)
	g.every(ctx, time.Minute, func(context.Context) { g.sessions.prune() })
	g.every(ctx, reportInterval, g.health.report)
	return g, nil
}

func (g *Gate) every(ctx context.Context, interval time.Duration, job func(context.Context)) {
	g.background.Add(1)
	go func() {
		defer g.background.Done()
		ticker := time.NewTicker(interval)
		defer ticker.Stop()
		for {
			select {
			case <-ticker.C:
				job(ctx)
			case <-ctx.Done():
				return
			}
		}
	}()
}

// Close stops the background work, and sends the pending renewals and departures within Config.Timeout. Permits stay valid.
func (g *Gate) Close() {
	g.stop()
	g.background.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), g.config.Timeout)
	defer cancel()
	g.sessions.flush(ctx)
	g.usher.http.CloseIdleConnections()
}

// Wrap returns a handler that lets only admitted visitors reach the guarded paths of site. Wrap the whole site, since the handler also
// serves the paths below [Prefix].
func (g *Gate) Wrap(site http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, Prefix) {
			g.serveOwn(w, r)
			return
		}

		// The path says whether the request needs a permit (guarded), ends the visitor's turn (done), and is timed for the reports by
		// which the room adapts its rate of admissions (measured). A visitor whose turn has just ended may still read a done path.
		kind := g.paths.classify(r.URL)
		p := g.permitOf(r)
		lastPage := kind.done && isRead(r) && g.isJustDone(p) // as after a redirect from /thanks to /thanks/
		if kind.guarded && !lastPage && !g.admits(r, p) {
			g.turnAway(w, r)
			return
		}
		measured := kind.measured && !isStaticFile(r)
		if !measured && !kind.done {
			site.ServeHTTP(w, r)
			return
		}

		// Both the timing and the end of a turn need to know when the site begins its response, and with which status.
		observed := &observedResponse{ResponseWriter: w}
		if kind.done {
			observed.onSuccess = func() { g.Done(w, r) }
		}
		if measured {
			observed.probe = g.health.begin(r.Context(), p.Ticket)
		}
		observed.serve(site, r)
	})
}

// Done ends the turn of the request's visitor, and frees their place in the background. Call it before the response's header is
// written. The page can still load its images and scripts for ten seconds. Done does nothing for a request without a permit.
func (g *Gate) Done(w http.ResponseWriter, r *http.Request) {
	p := g.permitOf(r)
	if p == nil || p.isProvisional() {
		return
	}
	g.sessions.finish(p)
	setCookie(w, r, permitCookie, p.cookie, "/", doneGrace)
	w.Header().Set("Cache-Control", "no-store")
}

// isJustDone reports whether the turn of a permit, which may be nil, has ended within doneGrace.
func (g *Gate) isJustDone(p *permit) bool {
	return p != nil && time.Since(g.sessions.doneAt(p.Ticket)) < doneGrace
}

// admits reports whether a request's permit, which may be nil, is valid, and notes that its visitor is active. A provisional permit was
// given during an outage of Usher. It is valid for a short time, its Lease, and then only while the outage lasts.
func (g *Gate) admits(r *http.Request, p *permit) bool {
	now := time.Now()
	switch {
	case p == nil || !now.Before(p.Ends):
		return false
	case p.isProvisional():
		if !g.config.FailOpen {
			return false
		}
		return now.Before(p.Lease) || g.usher.down.Load()
	default:
		return g.sessions.admits(r, p, now)
	}
}

// serveOwn serves the paths below Prefix. The flag asGuest says that the queue page, and not the gate, has joined the queue.
func (g *Gate) serveOwn(w http.ResponseWriter, r *http.Request) {
	switch {
	case isBelow(r.URL.Path, enterPath):
		g.enter(w, r)
	case r.URL.Path == Prefix: // a queue page that was opened without a return_url uses the event's
		redirect(w, r, originOf(r)+enterPath+"?"+asGuest+"&"+r.URL.RawQuery)
	default:
		w.Header().Set("Cache-Control", "no-store")
		http.NotFound(w, r)
	}
}
