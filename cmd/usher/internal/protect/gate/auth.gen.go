// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// With forward auth, a reverse proxy serves the site, and asks the gate whether each request may proceed. It describes the request in
// headers, and each kind of proxy uses different ones. A proxy overwrites its own headers, but passes the others on from the visitor, who
// could forge them. So each kind of proxy calls its own path, where the gate reads only that proxy's headers.
//
// An approval has the visitor's cookies without the gate's, for the proxy to send to the site. These paths are also served below Prefix,
// but without cookies, since a page's script can call them there and would read the site's HttpOnly cookies.
const (
	// AuthPath is where Caddy and Traefik ask.
	AuthPath = "/auth"

	// NginxCheckPath is where nginx asks. It would turn a redirect into a 500, so it gets only a status, and fetches the response as an
	// error page.
	NginxCheckPath = "/nginx/check"
	nginxReplyPath = "/nginx/reply"
	nginxHeader    = "Usher-Request" // "$scheme $request"
)

// ForwardAuth returns a handler for a proxy that asks before each request whether to forward it on. The proxy must also route the paths
// below [Prefix] to it. The handler does not see the site's responses, so it reports no health. Nor does it see
// the fields of forms.
func (g *Gate) ForwardAuth() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		switch path := strings.TrimPrefix(r.URL.Path, Prefix[:len(Prefix)-1]); path {
		case AuthPath:
			g.serveAuth(w, r)
		case NginxCheckPath, nginxReplyPath:
			g.serveNginx(w, r, path == NginxCheckPath)
		default:
			g.serveOwn(w, r)
		}
	})
}

// serveAuth is for Caddy and Traefik, which send any response but a 2xx on to the visitor.
func (g *Gate) serveAuth(w http.ResponseWriter, r *http.Request) {
	original := describedRequest(r, r.Header.Get("X-Forwarded-Method"), r.Header.Get("X-Forwarded-Uri"))
	if original == nil {
		http.Error(w, "the proxy must send X-Forwarded-Method and X-Forwarded-Uri", http.StatusBadRequest)
		return
	}
	original.Host = cmp.Or(r.Header.Get("X-Forwarded-Host"), r.Host)
	if g.authorize(w, original) {
		approve(w, r)
	} else {
		g.turnAway(w, original)
	}
}

func approve(w http.ResponseWriter, r *http.Request) {
	if !strings.HasPrefix(r.URL.Path, Prefix) {
		if cookies, _ := siteCookies(r); cookies != "" {
			w.Header().Set("Cookie", cookies)
		}
	}
	w.WriteHeader(http.StatusOK)
}

// serveNginx serves both of nginx's calls. After a 401 from the check, nginx fetches nginxReplyPath, whose response goes to the
// visitor.
func (g *Gate) serveNginx(w http.ResponseWriter, r *http.Request, isCheck bool) {
	if r.ContentLength != 0 {
		w.Header().Set("Connection", "close") // auth_request announces the body but sends none, and net/http must not wait for it
	}
	var original *http.Request
	words := slices.DeleteFunc(strings.Split(r.Header.Get(nginxHeader), " "), func(word string) bool { return word == "" })
	if len(words) == 4 { // scheme, method, target and protocol
		original = describedRequest(r, words[1], words[2])
	}
	if original == nil {
		http.Error(w, `nginx must send the header `+nginxHeader+` "$scheme $request"`, http.StatusBadRequest)
		return
	}

	allowed := g.authorize(w, original)
	switch {
	case isCheck && allowed:
		approve(w, r)
	case !isCheck && !allowed:
		g.turnAway(w, original)
	default: // the check has failed, or nginx wants the error page for a 401 of its own, as from auth_basic
		w.WriteHeader(http.StatusUnauthorized)
	}
}

func describedRequest(r *http.Request, method, target string) *http.Request {
	u, err := url.ParseRequestURI(target)
	if err != nil || method == "" {
		return nil
	}
	original := r.WithContext(r.Context())
	original.Method = method
	original.RequestURI = target
	original.URL = u
	return original
}

// authorize reports whether a request may reach the site. A path of Config.Done ends the turn at once, because the gate does not
// see whether the site's response is a success.
func (g *Gate) authorize(w http.ResponseWriter, r *http.Request) bool {
	kind := g.paths.classify(r.URL)
	kind.guarded = kind.guarded || g.namesGuardedPath(r)
	p := g.permitOf(r)
	if kind.done && g.sessions.isJustDone(p) {
		return true // nginx asks about the same request again after an internal redirect
	}
	if kind.guarded && isPreflight(r) {
		return g.mayForwardPreflight(r)
	}
	if !g.letPass(r, kind, p) {
		return false
	}
	if kind.guarded && p != nil {
		g.lastSeen.renew(g.browserOf(r))
	}
	if kind.done && isVisit(r) {
		g.Done(w, r)
	}
	return true
}

// PathHeaders name a path that some frameworks serve in place of the URL's, so a visitor could request an open path and get a guarded one.
var PathHeaders = []string{"x-original-uri", "x-original-url", "x-rewrite-url"}

// namesGuardedPath checks PathHeaders. CGI reads any punctuation in a header's name as a hyphen.
func (g *Gate) namesGuardedPath(r *http.Request) bool {
	for name, values := range r.Header {
		isSpelling := func(known string) bool {
			return len(name) == len(known) && name[0] == 'X' && squeeze(name) == squeeze(known)
		}
		if !slices.ContainsFunc(PathHeaders, isSpelling) {
			continue
		}
		for _, target := range values {
			u, err := url.ParseRequestURI(target)
			if err != nil || g.paths.classify(u).guarded {
				return true
			}
		}
	}
	return false
}
