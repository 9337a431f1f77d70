package gate

import (
	"cmp"
	"fmt"
	"net/http"
	"time"
)

// A return is the navigation with which a visitor comes back from another site, such as a bank or a sign-in. It carries a result that
// would not survive the queue, and the visitor's turn may have run out meanwhile. So the gate exchanges their old permit for a return
// permit, which takes no place in the room. Anybody can make a request look like a return, so each turn gives only a few short ones.

const (
	// returnWindow is how long after the latest end of their session a visitor can still return.
	returnWindow = time.Hour
	// maxReturns allows for a sign-in and a payment.
	maxReturns = 2
)

// returnTime is how long a return permit lasts: enough for the redirects, scripts and images of a result page.
func (g *Gate) returnTime() time.Duration { return min(max(g.config.Idle, doneGrace), time.Minute) }

// welcomeBack reports whether a request without a valid permit is a return. It then repeats the request with a return permit, by a
// redirect, since forward auth can set a cookie in no other way.
func (g *Gate) welcomeBack(w http.ResponseWriter, r *http.Request) bool {
	old := g.permitOf(r)
	if !g.hasHadTurn(old) || old.Returns >= maxReturns || !g.comesFromElsewhere(r) {
		return false
	}
	ends := g.returns.note(old.returnKey()).Add(g.returnTime())
	if !time.Now().Before(ends) { // the permit has been exchanged before
		return false
	}
	g.issue(w, r, &permit{Ticket: old.Ticket, Lease: ends, Ends: old.Ends, Returns: old.Returns + 1})
	redirect(w, r, originOf(r)+targetOf(r))
	return true
}

// hasHadTurn reports whether a permit, which may be nil, is of a recent turn that the site has not ended.
func (g *Gate) hasHadTurn(p *permit) bool {
	return p != nil && time.Since(p.Ends) < returnWindow && !g.sessions.done.has(p.Ticket)
}

// isReturning reports whether a permit has just been exchanged. A request that was sent before the new cookie arrived still has it.
func (g *Gate) isReturning(p *permit) bool {
	return g.hasHadTurn(p) && time.Since(g.returns.at(p.returnKey())) < g.returnTime()
}

// returnKey is the same for all copies of a permit. Ends tells provisional permits apart, which have no ticket.
func (p *permit) returnKey() string {
	if p.isProvisional() {
		return fmt.Sprint(p.Ends.UnixNano(), "/", p.Returns)
	}
	return fmt.Sprint(p.Ticket, "/", p.Returns)
}

// comesFromElsewhere reports whether another site or an app has sent the visitor to a page. An app's link looks like an address that
// the visitor has typed, and so does a redirect from HTTPS to plain HTTP. Those count only with a query, which would hold a result.
func (g *Gate) comesFromElsewhere(r *http.Request) bool {
	if !isNavigation(r) {
		return false
	}
	switch r.Header.Get("Sec-Fetch-Site") {
	case "cross-site", "same-site":
		return true
	case "none":
		return r.URL.RawQuery != ""
	case "same-origin":
		return false
	}
	source := cmp.Or(r.Header.Get("Origin"), r.Referer())
	if source != "" {
		return !isBelow(source, originOf(r))
	}
	isBrowser := r.Header.Get("Upgrade-Insecure-Requests") != ""
	return isBrowser && (r.URL.RawQuery != "" || g.hasJustPostedBack(r))
}

// Over plain HTTP, browsers send no cookies with a POST from another site, because SameSite=None needs HTTPS. The gate then knows the
// visitor by their address and their browser's name.

func (g *Gate) browserOf(r *http.Request) string {
	address := g.VisitorAddress(r).As16()
	return string(address[:]) + r.UserAgent()
}

// expectReturn notes a page view of an admitted visitor, which allows one return without cookies.
func (g *Gate) expectReturn(r *http.Request) {
	if !isHTTPS(r) && isNavigation(r) {
		g.expected.note(g.browserOf(r))
	}
}

// isReturnWithoutCookies reports whether a request is such a return.
func (g *Gate) isReturnWithoutCookies(r *http.Request) bool {
	isForeignForm := r.Method == http.MethodPost && r.Header.Get("Origin") != "" && g.comesFromElsewhere(r)
	if isHTTPS(r) || !isForeignForm || visitorOf(r) != "" {
		return false
	}
	browser := g.browserOf(r)
	if !g.expected.take(browser).IsZero() {
		g.returns.take(browser) // of an earlier payment
		g.returns.note(browser)
	}
	return g.hasJustPostedBack(r)
}

func (g *Gate) hasJustPostedBack(r *http.Request) bool {
	return time.Since(g.returns.at(g.browserOf(r))) < g.returnTime()
}
