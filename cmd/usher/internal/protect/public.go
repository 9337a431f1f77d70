package protect

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/protect/gate"
	"github.com/usherhq/usher/engine/access"
)

const queuePath = gate.Prefix + "queue"

// publicRoutes are what the queue page needs, below queuePath.
var publicRoutes = []string{
	"GET /{$}", "GET /{file}", "GET /texts/{file}",
	"GET /v1/live",
	"GET /v1/caller",
	"GET /v1/events",
	"GET /v1/events/{event}",
	"GET /v1/events/{event}/room",
	"GET /v1/events/{event}/room/progress",
	"GET /v1/events/{event}/room/draw/{draw}/{chunk}",
	"GET /v1/venues/{venue}",
	"GET /v1/venues/{venue}/logo",
	"GET /v1/queue/{ticket}",
	"DELETE /v1/queue/{ticket}",
	"POST /v1/guests",
	"POST /v1/events/{event}/queue",
}

// privateFiles match "GET /{file}", but are no part of the page.
var privateFiles = []string{"console", "docs", "openapi.json", "asyncapi.json"}

// withheldHeaders do not reach the node. Cookie may hold a session of the site or of the console, and the proxies' headers are
// needless because withQueue sets RemoteAddr.
var withheldHeaders = []string{"Cookie", "Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-Ip"}

// withQueue serves the queue page from the embedded node. The console and the rest of the API stay private.
func withQueue(next, node http.Handler, g *gate.Gate) http.Handler {
	node = http.StripPrefix(queuePath, node)
	asVisitor := func(w http.ResponseWriter, r *http.Request) {
		// A wildcard such as {file} matches an escaped slash, which the node could read as two segments of a route that is not public.
		hidesSlash := strings.Contains(strings.ToLower(r.URL.RawPath), "%2f")
		if hidesSlash || slices.Contains(privateFiles, r.PathValue("file")) {
			http.NotFound(w, r)
			return
		}

		// The node sees the visitor's own address, and no credential but a guest's token. Port 0 keeps a visitor from counting as
		// a local caller.
		r = r.Clone(r.Context())
		hidden := g.HidesVisitor(r)
		r.RemoteAddr = netip.AddrPortFrom(g.VisitorAddress(r), 0).String()
		for _, name := range withheldHeaders {
			r.Header.Del(name)
		}
		if hidden {
			r.Header.Set("Via", "1.1 unlisted") // makes the node refuse guests, as it would behind that proxy
		}
		if !access.IsGuestToken(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")) {
			r.Header.Del("Authorization")
		}
		if r.URL.Path == queuePath+"/" {
			w = ownFrames{w}
		}
		node.ServeHTTP(w, r)
	}
	public := http.NewServeMux()
	for _, route := range publicRoutes {
		method, path, _ := strings.Cut(route, " ")
		public.HandleFunc(method+" "+queuePath+path, asVisitor)
	}

	// Only the queue's requests go through the mux, which would redirect any of the site's paths that contain // or a dot segment.
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, queuePath) {
			public.ServeHTTP(w, r)
		} else {
			next.ServeHTTP(w, r)
		}
	})
}

// ownFrames lets the site show the queue page in a frame. Over plain HTTP, the gate cannot tell a frame from a whole page.
type ownFrames struct{ http.ResponseWriter }

func (f ownFrames) WriteHeader(status int) {
	f.allow()
	f.ResponseWriter.WriteHeader(status)
}

func (f ownFrames) Write(body []byte) (int, error) {
	f.allow()
	return f.ResponseWriter.Write(body)
}

func (f ownFrames) Unwrap() http.ResponseWriter { return f.ResponseWriter }

func (f ownFrames) allow() {
	const name = "Content-Security-Policy"
	f.Header().Set(name, strings.Replace(f.Header().Get(name), "frame-ancestors 'none'", "frame-ancestors 'self'", 1))
}
