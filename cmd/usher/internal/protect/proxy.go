package protect

import (
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/protect/gate"
)

// newProxy returns a reverse proxy that keeps the visitor's Host header and query.
func newProxy(site *url.URL, g *gate.Gate, log *slog.Logger) *httputil.ReverseProxy {
	return &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme = site.Scheme
			r.Out.URL.Host = site.Host
			r.Out.URL.RawQuery = r.In.URL.RawQuery // ReverseProxy drops the parameters that it cannot parse
			describeVisitor(r.Out.Header, r.In, g)
		},
		Transport:  newSiteTransport(),
		BufferPool: new(buffers),
		ErrorLog:   slog.NewLogLogger(log.Handler(), slog.LevelDebug),
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, err error) {
			w.Header().Set("Cache-Control", "no-store")
			if hasInvalidUpgrade(r) { // a 502 would count against the site's health
				http.Error(w, "The Upgrade header is invalid.", http.StatusBadRequest)
				return
			}
			if r.Context().Err() == nil {
				log.Error("usher: the site did not respond", "site", site.String(), "error", err)
			}
			http.Error(w, "The site did not respond. Please try again.", http.StatusBadGateway)
		},
	}
}

// hasInvalidUpgrade reports whether a request names a protocol that [httputil.ReverseProxy] refuses without calling the site.
func hasInvalidUpgrade(r *http.Request) bool {
	return strings.ContainsFunc(r.Header.Get("Upgrade"), func(c rune) bool { return c < ' ' || c > '~' })
}

// describeVisitor sets the headers from which the site learns who calls, in place of any that the visitor has sent.
func describeVisitor(out http.Header, in *http.Request, g *gate.Gate) {
	scheme := "http"
	if in.TLS != nil || strings.HasPrefix(in.Header.Get("X-Forwarded-Proto"), "https") {
		scheme = "https"
	}
	out.Set("X-Forwarded-For", g.VisitorAddress(in).String())
	out.Set("X-Forwarded-Host", in.Host)
	out.Set("X-Forwarded-Proto", scheme)
	out.Del("X-Real-Ip")

	// Some frameworks route by these headers, which would lead from an unguarded path to a guarded one.
	out.Del("X-Original-Url")
	out.Del("X-Rewrite-Url")
}

func newSiteTransport() *http.Transport {
	return &http.Transport{
		DialContext:           (&net.Dialer{Timeout: 10 * time.Second}).DialContext,
		TLSHandshakeTimeout:   10 * time.Second,
		ExpectContinueTimeout: time.Second,
		IdleConnTimeout:       time.Minute,
		MaxIdleConnsPerHost:   1024,
		DisableCompression:    true,
	}
}

// buffers spares the proxy a new buffer for each response.
type buffers struct{ pool sync.Pool }

type buffer [32 << 10]byte

func (b *buffers) Get() []byte {
	reused, ok := b.pool.Get().(*buffer)
	if !ok {
		reused = new(buffer)
	}
	return reused[:]
}

func (b *buffers) Put(used []byte) { b.pool.Put((*buffer)(used)) }
