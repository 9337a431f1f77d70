package protect

import (
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/protect/gate"
)

// This file is the reverse proxy of usher protect, which forwards the requests of admitted visitors to the protected site.

// newProxy returns a reverse proxy that keeps the visitor's Host header, path and query.
func newProxy(site *url.URL, g *gate.Gate, log *slog.Logger) *httputil.ReverseProxy {
	return &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme = site.Scheme
			r.Out.URL.Host = site.Host
			keepTarget(r.Out.URL, r.In.URL)
			describeVisitor(r.Out.Header, r.In, g)
			if r.Out.Body != nil && r.In.ProtoMajor == 1 {
				r.Out.Body = &upload{ReadCloser: r.Out.Body}
			}
		},
		ModifyResponse: letUploadContinue,
		Transport:      newSiteTransport(),
		BufferPool:     new(buffers),
		ErrorLog:       slog.NewLogLogger(log.Handler(), slog.LevelDebug),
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

// keepTarget forwards a path and a query byte for byte. Otherwise net/http would escape a path with a character such as | again,
// which turns its %2F into a slash, and ReverseProxy would drop the parameters that it cannot parse.
func keepTarget(out, in *url.URL) {
	if !strings.HasPrefix(in.RawPath, "//") { // Opaque would then name a host
		out.Opaque = in.RawPath
	}
	out.RawQuery = in.RawQuery
}

// upload wraps the body of an HTTP/1 request, and records whether it was read to its end. When a response begins, net/http discards
// the rest of such a body and closes it, although the site may still want that rest.
type upload struct {
	io.ReadCloser
	complete atomic.Bool
}

// Read reports EOF by itself once the body is complete. The HTTP transport reads once more after the end, and by then net/http may
// have closed the body. The resulting error would break off the response.
func (u *upload) Read(into []byte) (int, error) {
	if u.complete.Load() {
		return 0, io.EOF
	}
	n, err := u.ReadCloser.Read(into)
	u.complete.Store(err == io.EOF)
	return n, err
}

// letUploadContinue handles a site that begins its response while the visitor is still uploading. It adds "Connection: close", because
// net/http does not discard the unread body of a connection that it will close anyway. EnableFullDuplex would keep the connection
// open, but net/http then panics if the site ends its response before the upload ends.
func letUploadContinue(response *http.Response) error {
	body, isUpload := response.Request.Body.(*upload)
	if isUpload && !body.complete.Load() && response.StatusCode != http.StatusSwitchingProtocols {
		response.Header.Set("Connection", "close")
	}
	return nil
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

	// Some web frameworks take the path from these headers instead of the URL. A visitor could then request a path that the gate does
	// not guard, and name a guarded path in the header.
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
