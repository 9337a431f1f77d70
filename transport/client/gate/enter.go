package gate

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// The marks in an entrance's query.
const (
	cookieSent = "new"   // the redirect has set the visitor's cookie, so a client that comes without it keeps no cookies
	asGuest    = "guest" // the queue page has joined by itself, so the admission is not that of the gate's holder
)

const (
	// A room admits only one second's worth of its pace at once. The rest of a small burst waits in the gate for up to shortWait.
	shortWait    = 3 * time.Second
	pollInterval = 250 * time.Millisecond
	maxPolling   = 256
	nearPosition = 100
	// A line that stands still for this long waits for visitors to leave, and not for the pace.
	standstill = 1250 * time.Millisecond

	// A provisional permit lasts for provisionalLease, and then as long as the outage, up to provisionalSession.
	provisionalLease   = time.Minute
	provisionalSession = time.Hour

	maxToken = 1024
)

// turnAway responds to a request that needs a permit and has none. It does not call Usher, so a client without cookies takes no position.
func (g *Gate) turnAway(w http.ResponseWriter, r *http.Request) {
	v := visitorOf(r)
	// The form of a known visitor is redirected too, so that it is not lost after a long pause if the room has space.
	if !isNavigation(r) || !isRead(r) && v == "" {
		requireAdmission(w, r)
		return
	}
	if v == "" {
		newVisitor().set(w, r)
	}
	entrance := entranceTo(w, r, targetOf(r))
	if entrance == "" {
		tooLong.write(w, originOf(r)+"/")
		return
	}
	redirect(w, r, originOf(r)+entrance+"&"+cookieSent)
}

// enter serves an entrance. Visitors come here before the queue, and again at their turn.
func (g *Gate) enter(w http.ResponseWriter, r *http.Request) {
	target := enteredTarget(r)
	v := visitorOf(r)
	switch {
	case !isNavigation(r):
		requireAdmission(w, r)
	case g.admits(r, g.permitOf(r)):
		redirect(w, r, originOf(r)+target)
	case v == "" && r.URL.Query().Has(cookieSent):
		cookiesNeeded.write(w, originOf(r)+target)
	case v == "": // the browser has followed a link, and has not been at the site
		newVisitor().set(w, r)
		redirect(w, r, originOf(r)+r.URL.EscapedPath()+"?"+cookieSent+"&"+r.URL.RawQuery)
	default:
		g.enterVisitor(w, r, v, target)
	}
}

func (g *Gate) enterVisitor(w http.ResponseWriter, r *http.Request, v visitor, target string) {
	destination := originOf(r) + target
	returnURL := entranceTo(w, r, target)
	if !strings.HasPrefix(g.config.QueueURL, "/") {
		returnURL = originOf(r) + returnURL
	}
	p, ticket, err := g.takeTurn(r, v, returnURL)
	if codeOf(err) == "admission_in_use" && !r.URL.Query().Has(asGuest) {
		// Another browser has taken this visitor's own turn, and only a new holder gets a new position. A guest's link may be anybody's.
		v = newVisitor()
	}
	v.set(w, r)

	switch {
	case p != nil:
		g.issue(w, r, p)
		g.sessions.add(p)
		redirect(w, r, destination)
	case errors.Is(err, errOutage) && g.config.FailOpen:
		g.issue(w, r, &permit{Lease: time.Now().Add(provisionalLease), Ends: time.Now().Add(provisionalSession)})
		redirect(w, r, destination)
	case !isRead(r): // a form's body would not survive the queue
		requireAdmission(w, r)
	case err == nil:
		redirect(w, r, g.queuePage(returnURL)+"#ticket="+url.QueryEscape(ticket))
	case needsPage(err):
		redirect(w, r, g.queuePage(returnURL+"&"+asGuest))
	default:
		noticeOf(err).write(w, destination)
	}
}

func (g *Gate) queuePage(returnURL string) string {
	return g.config.QueueURL + "?" + url.Values{"event": {g.config.EventID}, "return_url": {returnURL}}.Encode()
}

// takeTurn returns a permit if it is the visitor's turn, or else the queue ticket with which they must wait.
func (g *Gate) takeTurn(r *http.Request, v visitor, returnURL string) (p *permit, ticket string, err error) {
	ctx := r.Context()
	holder := v.holder()

	// A visitor who returns from the queue page has a token. If it is outdated or another visitor's, they join like anybody else.
	query := r.URL.Query()
	token := query.Get("usher_token")
	if token != "" && len(token) <= maxToken {
		claim := admission{Token: token, Session: holder}
		if !query.Has(asGuest) {
			claim.Holder = holder
		}
		p, err = g.sessions.start(ctx, claim)
		if !isOver(err) || query.Has(asGuest) && codeOf(err) == "admission_in_use" {
			return p, "", err
		}
	}

	// The first join can return an admission that is just ending. The second one then gives a new position.
	for range 2 {
		var at position
		at, err = g.usher.join(ctx, holder, g.VisitorAddress(r), returnURL)
		if err != nil {
			break
		}
		at = g.awaitTurn(ctx, at)
		if at.Token == "" {
			return nil, at.Ticket, nil
		}
		p, err = g.sessions.start(ctx, admission{Token: at.Token, Session: holder})
		if !isOver(err) {
			break
		}
	}
	return p, "", err
}

// awaitTurn polls a position whose turn is near, and returns its latest state.
func (g *Gate) awaitTurn(ctx context.Context, at position) position {
	select {
	case g.polling <- struct{}{}:
		defer func() { <-g.polling }()
	default:
		return at
	}
	ctx, cancel := context.WithTimeout(ctx, shortWait)
	defer cancel()
	moved := time.Now()
	for at.isNear() && time.Since(moved) < standstill {
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
			return at
		}
		latest, err := g.usher.position(ctx, at.Ticket)
		if err != nil {
			break // the queue page retries
		}
		if latest.Position != at.Position || latest.Position == 0 {
			moved = time.Now()
		}
		at = latest
	}
	return at
}

// isNear reports whether the turn may come within shortWait. That includes a deferred ticket, which has no position, and is
// admitted soon if nobody else waits.
func (p position) isNear() bool {
	return p.State == "waiting" && p.Phase == "line" && !p.Paused && p.Position <= nearPosition
}
