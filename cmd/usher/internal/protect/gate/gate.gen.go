// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"context"
	"crypto/cipher"
	"io"
	"maps"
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
	seal      cipher.AEAD // for a visitor's id on its way to another domain
	sessions  *sessions
	room      *roomCache
	returns   *returns
	health    *health
	lastSeen  *recent       // the latest request of a visitor who is inside, by browserOf; for the preflights of forward auth
	polling   chan struct{} // has an element for each visitor in awaitTurn

	proxyWarning, preflightWarning sync.Once
	stop                           context.CancelFunc
	background                     sync.WaitGroup
}

// New returns a gate, which must be closed. It does not call Usher. The error names an invalid field of the configuration.
func New(config Config) (*Gate, error) {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return nil, err
	}
	permitKey := sign([]byte(config.Secret), "usher gate pass 1 "+config.EventID)
	seal, err := newSeal(permitKey)
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(context.Background())
	usher := newUsher(config)
	g := &Gate{
		config:    config,
		paths:     newPaths(config),
		usher:     usher,
		permitKey: permitKey,
		seal:      seal,
		room:      &roomCache{usher: usher, reading: make(chan struct{}, 1)},
		returns:   newReturns(config.Idle),
		sessions:  newSessions(usher, config.Idle),
		health:    &health{usher: usher, threshold: config.Slow, slow: map[string]int{}, waiting: map[*probe]struct{}{}},
		lastSeen:  newRecent(),
		polling:   make(chan struct{}, maxPolling),
		stop:      stop,
	}
	g.every(ctx, flushInterval, g.sessions.flush)
	g.every(ctx, time.Minute, g.prune)
	g.every(ctx, reportInterval, g.health.report)
	return g, nil
}

func (g *Gate) every(ctx context.Context, interval time.Duration, job func(context.Context)) {
	g.background.Go(func() {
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
	})
}

func (g *Gate) prune(context.Context) {
	g.sessions.prune()
	for _, records := range []*recent{g.sessions.done, g.sessions.idle, g.sessions.refused, g.returns.begun, g.returns.arrived, g.returns.entered, g.lastSeen} {
		records.prune()
	}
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
// serves the paths below [Prefix]. The site gets none of the gate's cookies.
func (g *Gate) Wrap(site http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, Prefix) {
			g.serveOwn(w, r)
			return
		}
		kind := g.paths.classify(r.URL)
		body := formOf(r)
		if !kind.guarded && body != nil {
			kind.guarded = g.paths.guardsForm(r.URL, body)
		}
		p := g.permitOf(r)
		if !g.letPass(r, kind, p) {
			discardUpload(r)
			g.turnAway(w, r)
			return
		}

		forSite := withoutCookies(r)
		body.restore(forSite)
		defer func() {
			r.MultipartForm = forSite.MultipartForm // net/http removes the temporary files of its own request only
			r.Pattern = forSite.Pattern             // for the logs and metrics of outer middleware
		}()
		if kind.guarded && isPreflight(r) {
			servePreflight(w, forSite, site)
			return
		}

		// A page can have a hundred resources, whose fast responses would hide that every page is slow.
		measured := kind.measured && !isStaticFile(r)
		endsTurn := kind.done && isVisit(r)
		if !measured && !endsTurn {
			site.ServeHTTP(w, forSite)
			return
		}

		observed := &observedResponse{ResponseWriter: w}
		if endsTurn {
			observed.onSuccess = func() { g.Done(w, r) }
		}
		if measured {
			observed.probe = g.health.begin(r.Context(), p.ticket())
		}
		observed.serve(site, forSite)
	})
}

type originalKey struct{}

func withoutCookies(r *http.Request) *http.Request {
	stripped := r.WithContext(context.WithValue(r.Context(), originalKey{}, r))
	cookies, changed := siteCookies(r)
	if !changed {
		return stripped
	}
	stripped.Header = maps.Clone(r.Header)
	if cookies == "" {
		stripped.Header.Del("Cookie")
	} else {
		stripped.Header.Set("Cookie", cookies)
	}
	return stripped
}

// Done ends the turn of the request's visitor, and frees their place in the background. Call it before the response's header is
// written, with a request whose context descends from that of [Gate.Wrap]. The page can still load its images and scripts for ten
// seconds. Done does nothing for a request without a permit, for a prefetch, or for a request by a part of another site's page.
func (g *Gate) Done(w http.ResponseWriter, r *http.Request) {
	if original, ok := r.Context().Value(originalKey{}).(*http.Request); ok {
		r = original
	}
	p := g.permitOf(r)
	if p == nil || p.isProvisional() || isUnintended(r) {
		return
	}
	g.sessions.finish(p)
	g.returns.entered.take(g.browserOf(r))
	g.setPermit(w, r, p, doneGrace)
	w.Header().Set("Cache-Control", "no-store")
}

// letPass decides whether a request may reach the site, and notes what it means for the visitor's turn. p may be nil.
func (g *Gate) letPass(r *http.Request, kind pathKind, p *permit) bool {
	if kind.guarded && g.admits(r, p) {
		return true
	}
	passes := !kind.guarded || g.passesWithoutTurn(r, kind, p) || g.admitReturnWithoutCookies(r)
	if passes {
		g.noteArrival(r, p)
	}
	return passes
}

func (g *Gate) passesWithoutTurn(r *http.Request, kind pathKind, p *permit) bool {
	switch {
	case g.sessions.isJustDone(p) && isRead(r): // the last page may still redirect, as from /thanks to /thanks/, and load its resources
		return kind.done || !isNavigation(r)
	case isPreflight(r):
		return true
	case g.hasHadTurn(p) && g.returns.isRunning(p.turnKey()): // sent before the return permit arrived
		return true
	default:
		return g.needsNoTurn(r, p) && g.hasSpace(r.Context())
	}
}

// needsNoTurn reports whether the redirects to the entrance would harm a request, or could get it no permit. It then passes while the room
// has space. A write must be of a visitor who has had a turn, or scripts could buy without a bot check and beyond their network's share.
func (g *Gate) needsNoTurn(r *http.Request, p *permit) bool {
	isNewPagesRead := isRead(r) && visitorOf(r) == "" && isOwnScript(r) // each of several at once would take a place
	if isStaticFile(r) || isCrawler(r) || isNewPagesRead {
		return true
	}
	isOtherOriginsScript := r.Header.Get("Origin") != "" && !isNavigation(r) && !isOwnScript(r)
	return (isWebsocket(r) || isOtherOriginsScript || isUpload(r)) && g.hasHadTurn(p)
}

// discardUpload reads the body of a browser's request that the gate responds to itself. A browser that is still sending would show a
// reset connection in place of the response.
func discardUpload(r *http.Request) {
	const most = 256 << 20
	if r.Body != nil && r.Header.Get("Origin") != "" && r.ContentLength <= most {
		_, _ = io.CopyN(io.Discard, r.Body, most) // an error ends the connection anyway
	}
}

// admits reports whether p, which may be nil, is valid, and notes that its visitor is active.
func (g *Gate) admits(r *http.Request, p *permit) bool {
	now := time.Now()
	switch {
	case p == nil:
		return false
	case p.IsReturn:
		return now.Before(p.Lease) && !g.sessions.done.has(p.Ticket)
	case !now.Before(p.Ends):
		return false
	case p.isProvisional():
		if !g.config.FailOpen {
			return false
		}
		return now.Before(p.Lease) || g.usher.down.Load()
	default:
		return g.sessions.admits(r.Context(), p, now)
	}
}

func (g *Gate) serveOwn(w http.ResponseWriter, r *http.Request) {
	switch {
	case isBelow(r.URL.Path, enterPath):
		discardUpload(r)
		g.enter(w, r)
	case r.URL.Path == Prefix: // a queue page that was opened without a return_url uses the event's
		redirect(w, r, originOf(r)+enterPath+"?"+r.URL.RawQuery)
	case r.URL.Path == sharePath:
		g.shareID(w, r)
	case r.URL.Path == DiagnosisPath:
		g.diagnose(w, r)
	default:
		notFound(w, r)
	}
}
