package calls

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"sync"

	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/proxy"
)

// Mount is the way that a websocket or batch has taken from an application's HTTP server to the API. The application's router and
// middleware may allow only some paths, and cannot see into frames. So each call takes that way too, with the opening request's
// headers, and is served only if it arrives. The call keeps its caller.
//
// A nil Mount means that nothing stands before the API.
type Mount struct {
	root    http.Handler // the handler of the application's server
	api     http.Handler // where a call must arrive; comparable
	opening *http.Request
	base    string
	// directClaims means that root is a plain router that gives claims straight to api, so they can stay on their fast path.
	directClaims bool
}

func MountOf(r *http.Request, to http.Handler) *Mount {
	root := rootOf(r, to)
	if root == to {
		return nil
	}
	m := &Mount{root: root, api: to, opening: commonPart(r), base: proxy.BasePath(r)}
	if router, ok := root.(*http.ServeMux); ok {
		handler, _ := router.Handler(&http.Request{Method: http.MethodPost, Host: r.Host, URL: &url.URL{Path: m.base + api.ClaimPath}})
		m.directClaims = handler == to
	}
	return m
}

// rootOf returns the handler that a request has passed first. Without an [http.Server], as behind an adapter for another runtime,
// only the router's pattern is known.
func rootOf(r *http.Request, to http.Handler) http.Handler {
	server, ok := r.Context().Value(http.ServerContextKey).(*http.Server)
	switch {
	case ok && server.Handler != nil:
		return server.Handler
	case ok:
		return http.DefaultServeMux
	case strings.HasSuffix(r.Pattern, r.URL.Path): // mounted for this path alone
		return http.NotFoundHandler()
	}
	return to
}

// commonPart returns what all calls share of r. Its context is new, because routers keep state there that they reuse once r has
// been served.
func commonPart(r *http.Request) *http.Request {
	header := r.Header.Clone()
	maps.DeleteFunc(header, func(name string, _ []string) bool {
		return name == "Connection" || name == "Upgrade" || name == "Expect" || name == "Accept-Encoding" ||
			strings.HasPrefix(name, "Content-") || strings.HasPrefix(name, "Sec-Websocket-")
	})
	ctx := context.Background()
	for _, key := range []any{http.ServerContextKey, http.LocalAddrContextKey} {
		ctx = context.WithValue(ctx, key, r.Context().Value(key))
	}
	common := &http.Request{Proto: r.Proto, ProtoMajor: r.ProtoMajor, ProtoMinor: r.ProtoMinor, Header: header, Host: r.Host, RemoteAddr: r.RemoteAddr, TLS: r.TLS}
	return common.WithContext(ctx)
}

// Allows reports whether the application lets a GET of target, a path with its query, reach the API.
func (m *Mount) Allows(ctx context.Context, target string) bool {
	if m == nil {
		return true
	}
	return m.pass(ctx, http.MethodGet, target, "", func(w http.ResponseWriter) { w.WriteHeader(http.StatusNoContent) }) == nil
}

// pass sends a call through the application's server, and runs serve if the call arrives. Otherwise it returns the error for the client.
func (m *Mount) pass(ctx context.Context, method, target, body string, serve func(http.ResponseWriter)) error {
	sent, err := url.ParseRequestURI(m.base + target)
	if err != nil {
		return problem.BadField("call", badRoute)
	}
	p := &passage{api: m.api, method: method, path: strings.TrimPrefix(sent.Path, m.base), query: sent.RawQuery, serve: serve}
	passing, cancel := context.WithCancel(context.WithValue(m.opening.Context(), passageKey{}, p))
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()

	r := m.opening.Clone(passing)
	r.Method = method
	r.URL = sent
	r.RequestURI = m.base + target
	r.Body = http.NoBody
	if body != "" {
		r.Header.Set("Content-Type", "application/json")
		r.ContentLength = int64(len(body))
		r.Body = io.NopCloser(strings.NewReader(body))
	}
	status, err := statusOf(m.root, r)
	if p.end() {
		return nil
	}
	return cmp.Or(err, notPassedOn(method, status))
}

func statusOf(h http.Handler, r *http.Request) (status int, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = problem.OfPanic(v)
		}
	}()
	w := &statusRecorder{header: http.Header{}}
	h.ServeHTTP(w, r)
	return cmp.Or(w.status, http.StatusOK), nil
}

// notPassedOn returns the error for a call to which the application has responded itself. Unless it has refused a write, a handler of
// its own may have carried it out, so the outcome is unknown.
func notPassedOn(method string, status int) error {
	detail := fmt.Sprintf("the application that serves this API has responded with %d instead of passing the call on: make this call over HTTP", status)
	refused := status >= http.StatusMultipleChoices && status < http.StatusInternalServerError
	if refused || method == http.MethodGet || method == http.MethodHead {
		return &problem.Problem{Kind: problem.OnlyHTTP, Detail: detail}
	}
	return &problem.Problem{Kind: problem.Internal, Detail: detail}
}

// passage is a call on its way through the application's server.
type passage struct {
	api                 http.Handler
	method, path, query string

	mu     sync.Mutex                // held while the call is served, which middleware may do on another goroutine
	serve  func(http.ResponseWriter) // nil once the call has been served or given up
	served bool
}

type passageKey struct{}

// ServePassing serves r if it stands for a call that has arrived unchanged at the handler at. Otherwise it returns false: r is an
// ordinary request, such as one that a middleware makes for itself.
func ServePassing(w http.ResponseWriter, r *http.Request, at http.Handler) bool {
	p, ok := r.Context().Value(passageKey{}).(*passage)
	if !ok || p.api != at || !p.isCall(r) {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	w.Header().Set("Cache-Control", "no-store") // the caller need not be the one whom the request's headers name
	serve := p.serve
	if serve == nil {
		http.Error(w, "the call has ended", http.StatusConflict)
		return true
	}
	p.serve = nil
	p.served = true
	serve(w)
	return true
}

func (p *passage) isCall(r *http.Request) bool {
	return r.Method == p.method && r.URL.Path == p.path && r.URL.RawQuery == p.query
}

// end reports whether the call was served. It waits if that is in progress, and keeps it from beginning later.
func (p *passage) end() (served bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.serve = nil
	return p.served
}

type statusRecorder struct {
	header http.Header
	status int
}

func (w *statusRecorder) Header() http.Header    { return w.header }
func (w *statusRecorder) WriteHeader(status int) { w.status = cmp.Or(w.status, status) }
func (*statusRecorder) Flush()                   {}

func (w *statusRecorder) Write(b []byte) (int, error) {
	w.WriteHeader(http.StatusOK)
	return len(b), nil
}
