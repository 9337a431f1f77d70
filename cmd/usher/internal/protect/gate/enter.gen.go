// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// A visitor without a permit is redirected to the entrance, /.usher/enter, whose URL carries the target: the path and query that
// they asked for. There the gate joins the queue for them. If the turn comes at once, they get a permit and return to the target.
// Otherwise they wait on Usher's queue page, which sends them back to the entrance at their turn.

// Parameters of the entrance's URL.
const (
	// cookieSent says that the redirect to the entrance has set the visitor's cookie. A client that comes without it rejects cookies.
	cookieSent = "new"
	// ticketMark is a hash of the ticket that the gate has given to the queue page.
	ticketMark = "for"

	// The queue page adds these at the visitor's turn. It has the token only of a ticket that it has got by itself.
	tokenParam  = "usher_token"
	ticketParam = "usher_ticket"
)

const (
	// A room spreads its admissions over time, so even a small burst must wait briefly. The gate delays responses for up to
	// shortWait to spare visitors the queue page.
	shortWait    = 3 * time.Second
	pollInterval = 250 * time.Millisecond
	maxPolling   = 256 // visitors who wait in the gate at once
	nearPosition = 100 // visitors further back go straight to the queue page
	// If the line has not moved for this long, the room is presumably full.
	standstill = 1250 * time.Millisecond

	// With Config.FailOpen, a provisional permit lasts for provisionalLease, and then as long as Usher's outage, up to
	// provisionalSession.
	provisionalLease   = time.Minute
	provisionalSession = time.Hour

	maxToken = 1024 // bytes of an admission token
)

// turnAway responds to a request that lacks a permit. It joins no queue, so a client without cookies takes no position.
func (g *Gate) turnAway(w http.ResponseWriter, r *http.Request) {
	// While the room has space, a visitor who returns gets a whole turn.
	isNew := visitorOf(r) == ""
	getsTurn := !isNew && g.hasHadTurn(g.permitOf(r)) && g.hasSpace(r.Context())
	if !getsTurn && g.welcomeBack(w, r, targetOf(r)) {
		return
	}
	switch {
	case isCrawler(r) && !isBrowser(r):
		cookiesNeeded.write(w, originOf(r)+"/")
		return
	case !g.canEnter(r) || isNew && !isRead(r) && !g.maySetVisitor(r):
		requireAdmission(w, r, targetOf(r))
		return
	case isNew:
		g.setVisitor(w, r, newVisitor())
	}
	entrance := entranceTo(w, r, targetOf(r))
	if entrance == "" {
		tooLong.write(w, originOf(r)+"/")
		return
	}
	redirect(w, r, originOf(r)+entrance+"&"+cookieSent)
}

// canEnter lets a frame or a script enter only if the room has space, because only a whole page can wait on the queue page.
// Redirects keep the request's body.
func (g *Gate) canEnter(r *http.Request) bool {
	if isTopPage(r) {
		return true
	}
	return (isNavigation(r) || isOwnScript(r)) && g.hasSpace(r.Context())
}

// maySetVisitor reports whether a write without the visitor's cookie can be given one. Over plain HTTP, another site's form comes without
// it, and a new id would replace one that waits. The origin "null" may be the site's own.
func (g *Gate) maySetVisitor(r *http.Request) bool {
	origin := r.Header.Get("Origin")
	return origin == originOf(r) || origin != "" && isHTTPS(r) || origin == "null" && g.hasSpace(r.Context())
}

func (g *Gate) enter(w http.ResponseWriter, r *http.Request) {
	target := enteredTarget(r)
	v := visitorOf(r)
	p := g.permitOf(r)
	g.noteProxy(r)
	switch {
	case p != nil && !p.IsReturn && g.admits(r, p):
		redirect(w, r, originOf(r)+target)
	case !g.canEnter(r) || v == "" && !isNavigation(r):
		if !isFromSite(r) || !g.welcomeBack(w, r, target) {
			requireAdmission(w, r, target)
		}
	case v == "" && r.URL.Query().Has(cookieSent):
		cookiesNeeded.write(w, originOf(r)+target)
	case v == "": // the browser has followed a link, and has not been at the site
		g.setVisitor(w, r, newVisitor())
		redirect(w, r, originOf(r)+r.URL.EscapedPath()+"?"+cookieSent+"&"+r.URL.RawQuery)
	case g.HidesVisitor(r):
		unlistedProxy.write(w, originOf(r)+target)
	case g.needsSharedID(r):
		g.fetchSharedID(w, r, v)
	default:
		g.enterVisitor(w, r, g.adoptedID(r, v), target)
	}
}

func (g *Gate) enterVisitor(w http.ResponseWriter, r *http.Request, v visitor, target string) {
	destination := originOf(r) + target
	returnURL := g.returnURL(r, entranceTo(w, r, target))
	p, ticket, err := g.takeTurn(r, v, returnURL)
	g.room.noteJoin()

	// If another browser has used the admission, the visitor needs a new id, or joining would return it again. A guest's token
	// may come from somebody else's link, and is no reason to change the id.
	if codeOf(err) == "admission_in_use" && !isGuestsTurn(r.URL.Query()) {
		v = newVisitor()
	}
	g.setVisitor(w, r, v)

	switch {
	case p != nil:
		g.issue(w, r, p)
		g.lastSeen.renew(g.browserOf(r))
		isNewTurn := g.sessions.add(p)
		if isNewTurn && !isHTTPS(r) {
			g.returns.entered.renew(g.browserOf(r))
		}
		redirect(w, r, destination)
	case errors.Is(err, errOutage) && g.config.FailOpen:
		g.issue(w, r, &permit{Lease: time.Now().Add(provisionalLease), Ends: time.Now().Add(provisionalSession)})
		redirect(w, r, destination)
	case isFromSite(r) && g.welcomeBack(w, r, target): // the room seemed to have space
	case !isRead(r) || !isTopPage(r): // a form's body would not survive the queue
		requireAdmission(w, r, target)
	case err == nil:
		redirect(w, r, g.queuePage(returnURL+"&"+ticketMark+"="+markOf(ticket))+"#ticket="+url.QueryEscape(ticket))
	case needsPage(err): // only the queue page can ask for a check, an invitation or a confirmation
		redirect(w, r, g.queuePage(returnURL))
	default:
		noticeOf(err).write(w, destination)
	}
}

// isFromSite reports whether turnAway has sent a request to the entrance, and not the queue page.
func isFromSite(r *http.Request) bool {
	query := r.URL.Query()
	return query.Has(cookieSent) && !query.Has(tokenParam) && !query.Has(ticketParam)
}

// returnURL is absolute if the queue page has another origin.
func (g *Gate) returnURL(r *http.Request, entrance string) string {
	if strings.HasPrefix(g.config.QueueURL, "/") {
		return entrance
	}
	return originOf(r) + entrance
}

func (g *Gate) queuePage(returnURL string) string {
	return g.config.QueueURL + "?" + url.Values{"event": {g.config.EventID}, "return_url": {returnURL}}.Encode()
}

func markOf(ticket string) string { return encoding.EncodeToString(sign(nil, ticket)[:6]) }

// isGuestsTurn reports whether an entrance's query has the token of a ticket that the queue page has got by itself, as a guest. It does so
// when the gate cannot join, and when its address is copied to another browser, which leaves the gate's ticket behind.
func isGuestsTurn(query url.Values) bool {
	mark := query.Get(ticketMark)
	isOtherTicket := query.Has(ticketParam) && mark != markOf(query.Get(ticketParam))
	return query.Has(tokenParam) && (mark == "" || isOtherTicket)
}

// takeTurn returns a permit if it is the visitor's turn, or else the queue ticket with which they must wait.
func (g *Gate) takeTurn(r *http.Request, v visitor, returnURL string) (p *permit, ticket string, err error) {
	ctx := r.Context()
	holder := v.holder()

	// Starting a session binds the admission to this browser. Unless the token is a guest's, Usher also checks its holder.
	query := r.URL.Query()
	token := cmp.Or(query.Get(tokenParam), g.tokenOfOwnTicket(ctx, query))
	if token != "" && len(token) <= maxToken {
		claim := admission{Token: token, Session: holder}
		if !isGuestsTurn(query) {
			claim.Holder = holder
		}
		p, err = g.sessions.start(ctx, claim)

		if !isOver(err) {
			return p, "", err
		}
		// The visitor is told if another browser uses a guest's token. After any other refusal, they join like anybody else.
		if isGuestsTurn(query) && codeOf(err) == "admission_in_use" {
			return p, "", err
		}
	}
	return g.joinQueue(r, holder, returnURL)
}

// tokenOfOwnTicket fetches the admission token for a ticket that the gate has given to the queue page, and returns "" if there is none.
// Joining again would find it too, but counts against the limit of joins.
func (g *Gate) tokenOfOwnTicket(ctx context.Context, query url.Values) string {
	ticket := query.Get(ticketParam)
	if query.Has(tokenParam) || len(ticket) > maxToken || query.Get(ticketMark) != markOf(ticket) {
		return ""
	}
	at, _ := g.usher.position(ctx, ticket) // after an error, the visitor joins
	return at.Token
}

func (g *Gate) joinQueue(r *http.Request, holder, returnURL string) (p *permit, ticket string, err error) {
	ctx := r.Context()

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

// isNear reports whether the turn may come within shortWait. Position 0 counts too: that ticket is kept out of the line because
// its network has too many tickets, and is admitted soon if nobody else waits.
func (p position) isNear() bool {
	inMovingLine := p.State == "waiting" && p.Phase == "line" && !p.Paused
	return inMovingLine && p.Position <= nearPosition
}
