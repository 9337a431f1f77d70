// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"time"
)

// A return is the navigation with which a visitor comes back from another site, such as a bank or a sign-in. It carries a result that
// would not survive the queue, and the visitor's turn may have run out meanwhile. So the gate exchanges their old permit for a return
// permit, which takes no place in the room. Anybody can make a request look like a return, so each turn gives only a few short ones.

const (
	// returnWindow is how long after the latest end of their session a visitor can still return.
	returnWindow = time.Hour
	// maxReturns allows for a sign-in, a payment, and a second try.
	maxReturns = 3
)

type returns struct {
	length time.Duration // of a return: enough for the redirects, scripts and images of a result page

	begun   *recent // by a turn's key and the return's number
	arrived *recent // the latest return that got no permit, by permit.turnKey or Gate.browserOf
	entered *recent // when a visitor was admitted over plain HTTP, by Gate.browserOf
}

func newReturns(idle time.Duration) *returns {
	return &returns{length: min(max(idle, doneGrace), time.Minute), begun: newRecent(), arrived: newRecent(), entered: newRecent()}
}

// begin starts a return unless one runs. ok is false if the turn has had all of its returns.
func (all *returns) begin(turn string) (ends time.Time, ok bool) {
	for number := range maxReturns {
		ends = all.begun.note(fmt.Sprint(turn, "/", number)).Add(all.length)
		if time.Now().Before(ends) {
			return ends, true
		}
	}
	return ends, false
}

func (all *returns) isRunning(turn string) bool {
	for number := range maxReturns {
		if time.Since(all.begun.at(fmt.Sprint(turn, "/", number))) < all.length {
			return true
		}
	}
	return false
}

func (all *returns) hasJustArrived(key string) bool {
	return time.Since(all.arrived.at(key)) < all.length
}

// turnKey is the same for all permits of a turn. A provisional permit has no ticket.
func (p *permit) turnKey() string {
	if p.isProvisional() {
		return fmt.Sprint(p.Ends.UnixNano())
	}
	return p.Ticket
}

// hasHadTurn reports whether a permit, which may be nil, is of a recent turn that the site has not ended.
func (g *Gate) hasHadTurn(p *permit) bool {
	return p != nil && time.Since(p.Ends) < returnWindow && !g.sessions.done.has(p.Ticket)
}

// welcomeBack reports whether it has issued a return permit. It repeats the request by a redirect, since forward auth can set a
// cookie in no other way.
func (g *Gate) welcomeBack(w http.ResponseWriter, r *http.Request, target string) bool {
	old := g.permitOf(r)
	if !g.hasHadTurn(old) {
		return false
	}
	followsReturn := g.returns.hasJustArrived(old.turnKey()) || !isHTTPS(r) && g.returns.hasJustArrived(g.browserOf(r))
	if !followsReturn && !comesFromElsewhere(r, target) {
		return false
	}
	ends, ok := g.returns.begin(old.turnKey())
	if !ok {
		return false
	}
	g.issue(w, r, &permit{Ticket: old.Ticket, Lease: ends, Ends: old.Ends, IsReturn: true})
	redirect(w, r, originOf(r)+target)
	return true
}

// noteArrival notes a return that passes without a permit, as to an open page. The requests that follow may need one.
func (g *Gate) noteArrival(r *http.Request, p *permit) {
	if !comesFromElsewhere(r, r.RequestURI) {
		return
	}
	switch {
	case g.hasHadTurn(p):
		g.returns.arrived.renew(p.turnKey())
	case p == nil && r.Method == http.MethodPost && !isHTTPS(r) && g.returns.entered.has(g.browserOf(r)):
		g.returns.arrived.renew(g.browserOf(r))
	}
}

// comesFromElsewhere reports whether another site or an app has sent the visitor to a page. An app's link looks like an address that
// the visitor has typed, and so does a redirect from HTTPS to plain HTTP. Those count only with a query, which would hold a result.
func comesFromElsewhere(r *http.Request, target string) bool {
	if !isNavigation(r) {
		return false
	}
	hasQuery := strings.Contains(target, "?")
	switch r.Header.Get("Sec-Fetch-Site") {
	case "cross-site", "same-site":
		return true
	case "none":
		return hasQuery
	case "same-origin":
		return false
	}
	source := cmp.Or(r.Header.Get("Origin"), r.Referer())
	if source != "" {
		return !isBelow(source, originOf(r))
	}
	return hasQuery && r.Header.Get("Upgrade-Insecure-Requests") != ""
}

// browserOf identifies a visitor without cookies. Over plain HTTP, browsers send none with a POST from another site, because SameSite=None
// needs HTTPS.
func (g *Gate) browserOf(r *http.Request) string {
	return g.VisitorAddress(r).String() + " " + r.UserAgent()
}

// admitReturnWithoutCookies admits and counts another site's POST over plain HTTP, if the visitor has a return left.
func (g *Gate) admitReturnWithoutCookies(r *http.Request) bool {
	isForeignForm := r.Method == http.MethodPost && r.Header.Get("Origin") != "" && comesFromElsewhere(r, r.RequestURI)
	if isHTTPS(r) || !isForeignForm || visitorOf(r) != "" {
		return false
	}
	browser := g.browserOf(r)
	entered := g.returns.entered.at(browser)
	if entered.IsZero() {
		return false
	}
	_, ok := g.returns.begin(fmt.Sprint(browser, entered.UnixNano()))
	return ok
}
