// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"strings"
	"time"
)

// This file defines the gate's two cookies. The visitor cookie identifies a browser while it waits. The permit cookie proves that the
// waiting room has admitted the browser, and is signed so that the gate can check it without calling Usher.

const (
	visitorCookie = "usher_visitor"
	permitCookie  = "usher_pass"

	// visitorLifetime covers a long wait before a room opens. The cookie is renewed whenever the gate tries to get the visitor admitted.
	visitorLifetime = 7 * 24 * time.Hour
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

// visitorOf returns "" for a request without the cookie.
func visitorOf(r *http.Request) visitor {
	id := cookieValue(r, visitorCookie)
	if len(id) < 16 || len(id) > 64 {
		return ""
	}
	return visitor(id)
}

// holder returns the id under which the visitor joins Usher's queue. The same id binds the admission to this browser. It is a hash, so
// that Usher's logs do not reveal the cookie.
func (v visitor) holder() string {
	return "gate-" + encoding.EncodeToString(sign([]byte(v), "holder")[:18])
}

func (v visitor) set(w http.ResponseWriter, r *http.Request) {
	setCookie(w, r, visitorCookie, string(v), "/", visitorLifetime)
}

// permit is the content of an admitted visitor's cookie: all that any gate needs to renew or end the visitor's session at Usher. Usher
// keeps a session only for a short time, the lease, unless a gate renews it. A permit never changes, because a gate that only advises a
// proxy (forward auth) cannot set a cookie on a request that it allows.
type permit struct {
	Ticket  string    `json:"-"` // the queue ticket; "" for a provisional permit, which is given while Usher is unavailable
	Token   string    `json:"t"` // the admission token
	Session string    `json:"s"` // the id of the browser to which the admission is bound
	Lease   time.Time `json:"l"` // the end of the first lease
	Ends    time.Time `json:"e"` // the latest end of the session

	cookie string // ticket.payload.mac
}

func (p *permit) isProvisional() bool { return p.Ticket == "" }

// issue signs a permit, and gives it to the request's visitor.
func (g *Gate) issue(w http.ResponseWriter, r *http.Request, p *permit) {
	payload, _ := json.Marshal(p) // it has only text and times of this century
	p.cookie = g.withMAC(p.Ticket + "." + encoding.EncodeToString(payload))
	setCookie(w, r, permitCookie, p.cookie, "/", time.Until(p.Ends)+time.Second)
}

func (g *Gate) withMAC(text string) string {
	return text + "." + encoding.EncodeToString(sign(g.permitKey, text))
}

// permitOf returns the request's permit if it is genuine, or else nil. The permit may have expired.
func (g *Gate) permitOf(r *http.Request) *permit {
	cookie := cookieValue(r, permitCookie)
	if cookie == "" {
		return nil
	}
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

func cookieValue(r *http.Request, name string) string {
	cookie, err := r.Cookie(name)
	if err != nil {
		return ""
	}
	return cookie.Value
}

// setCookie sets a cookie for this host only. Over HTTPS, browsers also send it with the POST that comes back from a payment page. That
// is safe, because a permit authorizes nothing at the site.
func setCookie(w http.ResponseWriter, r *http.Request, name, value, path string, lifetime time.Duration) {
	cookie := http.Cookie{Name: name, Value: value, Path: path, MaxAge: int(lifetime.Seconds()), HttpOnly: true, SameSite: http.SameSiteLaxMode}
	if isHTTPS(r) {
		cookie.Secure = true
		cookie.SameSite = http.SameSiteNoneMode
	}
	http.SetCookie(w, &cookie)
}
