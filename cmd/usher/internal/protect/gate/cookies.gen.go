// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"iter"
	"net/http"
	"slices"
	"strings"
	"time"
)

const (
	visitorCookie = "usher_visitor"
	permitCookie  = "usher_pass"

	// visitorLifetime covers a long wait before a room opens.
	visitorLifetime = 7 * 24 * time.Hour
	// maxPermits bounds the signatures that one request makes the gate check.
	maxPermits = 6
)

var encoding = base64.RawURLEncoding

func sign(key []byte, text string) []byte {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(text))
	return mac.Sum(nil)
}

// visitor is the random id of a browser. It is not signed, since anybody can get a new one.
type visitor string

func newVisitor() visitor { return visitor(rand.Text()) }

func visitorOf(r *http.Request) visitor {
	id := cookieValue(r, visitorCookie)
	if len(id) < 16 || len(id) > 64 {
		return ""
	}
	return visitor(id)
}

// holder returns the id that joins the queue and binds the admission to this browser. It is a hash, so that Usher's logs do not
// reveal the cookie.
func (v visitor) holder() string {
	return "gate-" + encoding.EncodeToString(sign([]byte(v), "holder")[:18])
}

// setVisitor sets the visitor's cookie, and a second one for the host alone if the browser may reject the domain.
func (g *Gate) setVisitor(w http.ResponseWriter, r *http.Request, v visitor) {
	domain, isGuess := g.cookieDomain(r)
	setCookie(w, r, http.Cookie{Name: visitorCookie, Value: string(v), Domain: domain, Path: "/"}, visitorLifetime)
	if isGuess {
		setCookie(w, r, http.Cookie{Name: visitorCookie, Value: string(v), Path: "/"}, visitorLifetime)
	}
}

// permit is an admitted visitor's signed cookie, with all that any gate needs to renew or end the session at Usher. It never
// changes, because forward auth cannot set a cookie on a request that it allows.
type permit struct {
	Ticket  string    `json:"-"` // the queue ticket; "" for a provisional permit, which is given while Usher is unavailable
	Token   string    `json:"t"`
	Session string    `json:"s"` // the id of the browser to which the admission is bound
	Lease   time.Time `json:"l"` // the end of the first lease
	Ends    time.Time `json:"e"` // the latest end of the session

	IsReturn bool `json:"r,omitempty"` // a return permit has no session, and ends with Lease

	cookie string // ticket.payload.mac
}

func (p *permit) isProvisional() bool { return p.Ticket == "" }

func (p *permit) ticket() string {
	if p == nil {
		return ""
	}
	return p.Ticket
}

func (g *Gate) issue(w http.ResponseWriter, r *http.Request, p *permit) {
	payload, _ := json.Marshal(p) // it has only text and times of this century
	p.cookie = g.withMAC(p.Ticket + "." + encoding.EncodeToString(payload))
	g.setPermit(w, r, p, time.Until(p.Ends)+returnWindow+g.returns.length)
}

func (g *Gate) setPermit(w http.ResponseWriter, r *http.Request, p *permit, lifetime time.Duration) {
	domain, isGuess := g.cookieDomain(r)
	if isGuess && len(slices.Collect(cookieValues(r, visitorCookie))) < 2 { // the browser has not shown that it accepts the domain
		domain = ""
	}
	setCookie(w, r, http.Cookie{Name: permitCookie, Value: p.cookie, Domain: domain, Path: "/"}, lifetime)
}

func (g *Gate) withMAC(text string) string {
	return text + "." + encoding.EncodeToString(sign(g.permitKey, text))
}

// permitOf returns the request's newest genuine permit, or nil. The permit may have expired. A browser can have one for its host and
// one for the domain, and the latter may be another gate's.
func (g *Gate) permitOf(r *http.Request) (newest *permit) {
	left := maxPermits
	for cookie := range cookieValues(r, permitCookie) {
		p := g.parsePermit(cookie)
		if p != nil && (newest == nil || p.Lease.After(newest.Lease)) {
			newest = p
		}
		left--
		if left == 0 {
			break
		}
	}
	return newest
}

func (g *Gate) parsePermit(cookie string) *permit {
	ticket, rest, _ := strings.Cut(cookie, ".")

	// A cookie that this gate has seen before needs no verification of its signature.
	known := g.sessions.permitOf(ticket)
	if known != nil && hmac.Equal([]byte(known.cookie), []byte(cookie)) {
		return known
	}

	payload, _, _ := strings.Cut(rest, ".")
	genuine := g.withMAC(ticket + "." + payload)
	if !hmac.Equal([]byte(genuine), []byte(cookie)) {
		return nil
	}
	// The permit must not point into the request's header, which it would keep in memory.
	p := &permit{Ticket: genuine[:len(ticket)], cookie: genuine}
	text, err := encoding.DecodeString(payload)
	if err != nil || json.Unmarshal(text, p) != nil {
		return nil
	}
	return p
}

// cookiePairs, unlike [http.Request.Cookies], changes and drops nothing.
func cookiePairs(r *http.Request) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, line := range r.Header["Cookie"] {
			for pair := range strings.SplitSeq(line, ";") {
				pair = strings.TrimLeft(pair, " ")
				if pair != "" && !yield(pair) {
					return
				}
			}
		}
	}
}

func cookieValues(r *http.Request, name string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for pair := range cookiePairs(r) {
			given, value, _ := strings.Cut(pair, "=")
			if given == name && !yield(value) {
				return
			}
		}
	}
}

func cookieValue(r *http.Request, name string) string {
	for value := range cookieValues(r, name) {
		return value
	}
	return ""
}

// siteCookies removes the gate's cookies, because page caches skip each request that has an unknown cookie.
func siteCookies(r *http.Request) (header string, changed bool) {
	var kept []string
	for pair := range cookiePairs(r) {
		name, _, _ := strings.Cut(pair, "=")
		if name == visitorCookie || name == permitCookie || slices.Contains(targetCookies[:], name) {
			changed = true
		} else {
			kept = append(kept, pair)
		}
	}
	return strings.Join(kept, "; "), changed
}

// setCookie completes and sets a cookie. Over HTTPS, browsers also send it with the POST that comes back from a payment page. That is
// safe, because a permit authorizes nothing at the site. In another site's frame, most browsers keep only a partitioned cookie.
func setCookie(w http.ResponseWriter, r *http.Request, cookie http.Cookie, lifetime time.Duration) {
	cookie.MaxAge = int(lifetime.Seconds())
	cookie.HttpOnly = true
	cookie.SameSite = http.SameSiteLaxMode
	if isHTTPS(r) {
		cookie.Secure = true
		cookie.SameSite = http.SameSiteNoneMode
		cookie.Partitioned = isFramed(r) && isCrossSite(r)
	}
	http.SetCookie(w, &cookie)
}
