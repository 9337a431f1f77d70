// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"cmp"
	"net/http"
	"strings"
	"time"
)

// A CORS preflight has no cookies, so the gate cannot tell whose it is, and only the site knows which origins it permits. So the site
// must get it. But a site that ignores the method responds with the guarded page, which must not reach the client.

// servePreflight passes on only the status and the CORS headers of the site's response.
func servePreflight(w http.ResponseWriter, r *http.Request, site http.Handler) {
	response := &withoutBody{header: http.Header{}}
	site.ServeHTTP(response, r)
	for name, values := range response.header {
		name = http.CanonicalHeaderKey(name)
		if strings.HasPrefix(name, "Access-Control-") || name == "Vary" || name == "Cache-Control" {
			w.Header()[name] = append(w.Header()[name], values...)
		}
	}
	w.WriteHeader(cmp.Or(response.status, http.StatusOK))
}

// withoutBody records a response's status and header.
type withoutBody struct {
	header http.Header
	status int
}

func (b *withoutBody) Header() http.Header { return b.header }

func (b *withoutBody) WriteHeader(status int) {
	if b.status == 0 && status >= http.StatusOK {
		b.status = status
	}
}

func (b *withoutBody) Write(data []byte) (int, error) {
	b.WriteHeader(http.StatusOK)
	return len(data), nil
}

func (b *withoutBody) Flush() {}

// mayForwardPreflight is for forward auth, where the site's response does not pass the gate. So the sender must be one who could read
// the page anyway: the room has space, or a visitor with that address and browser is inside.
func (g *Gate) mayForwardPreflight(r *http.Request) bool {
	longestIdle := g.config.Idle + g.config.Idle/4
	if g.config.PassPreflights || time.Since(g.lastSeen.at(g.browserOf(r))) < longestIdle || g.hasSpace(r.Context()) {
		return true
	}
	g.preflightWarning.Do(func() { g.config.Logger.Warn("usher: " + preflightRefused) })
	return false
}
