package protect

import (
	"crypto/tls"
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

// newProxy returns a reverse proxy that keeps the visitor's Host header, path and query. It opens no tunnel but a websocket, because the
// gate would not see the requests inside.
func newProxy(site *url.URL, g *gate.Gate, httpsByProxy bool, log *slog.Logger) http.Handler {
	proxy := &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme = site.Scheme
			r.Out.URL.Host = site.Host
			keepTarget(r.Out.URL, r.In.URL)
			describeVisitor(r.Out.Header, r.In, g, httpsByProxy)
			if r.Out.Body != nil && r.In.ProtoMajor == 1 {
				r.Out.Body = &upload{ReadCloser: r.Out.Body}
			}
		},
		ModifyResponse: func(response *http.Response) error {
			letUploadContinue(response)
			redirectToGate(response)
			return nil
		},
		Transport:  siteTransport{reads: newPool(readIdleTime), writes: newPool(writeIdleTime)},
		BufferPool: new(buffers),
		ErrorLog:   slog.NewLogLogger(log.Handler(), slog.LevelDebug),
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, err error) {
			if r.Context().Err() == nil {
				log.Error("usher: the site did not respond", "site", site.String(), "error", err)
			}
			w.Header().Set("Cache-Control", "no-store")
			http.Error(w, "The site did not respond. Please try again.", http.StatusBadGateway)
		},
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodConnect {
			http.Error(w, "This is not a forward proxy.", http.StatusNotImplemented)
			return
		}
		if r.Method != http.MethodGet || !strings.EqualFold(r.Header.Get("Upgrade"), "websocket") {
			delete(r.Header, "Upgrade") // a server may ignore it (RFC 9110, 7.8)
		}
		w.Header()["Content-Type"] = nil // or net/http would guess a type where the site sends none
		proxy.ServeHTTP(w, r)
	})
}

// keepTarget forwards a path and a query byte for byte. Otherwise net/http would escape a path with a character such as | again,
// which turns its %2F into a slash, and ReverseProxy would drop the parameters that it cannot parse.
func keepTarget(out, in *url.URL) {
	if !strings.HasPrefix(in.RawPath, "//") { // Opaque would then name a host
		out.Opaque = in.RawPath
	}
	out.RawQuery = in.RawQuery
}

// upload records whether an HTTP/1 request's body was read to its end. When a response begins, net/http discards the rest of the
// body, although the site may still want it.
type upload struct {
	io.ReadCloser
	complete atomic.Bool
}

// Read reports EOF by itself once the body is complete. The transport reads once more after the end, when net/http may have
// closed the body, and that error would break off the response.
func (u *upload) Read(into []byte) (int, error) {
	if u.complete.Load() {
		return 0, io.EOF
	}
	n, err := u.ReadCloser.Read(into)
	u.complete.Store(err == io.EOF)
	return n, err
}

// letUploadContinue handles a site that responds while the visitor is still uploading: net/http does not discard the unread body
// of a connection that it will close. With EnableFullDuplex instead, net/http panics if the response ends before the upload.
func letUploadContinue(response *http.Response) {
	body, isUpload := response.Request.Body.(*upload)
	if isUpload && !body.complete.Load() && response.StatusCode != http.StatusSwitchingProtocols {
		response.Header.Set("Connection", "close")
	}
}

// redirectToGate corrects a redirect to the site's own port, where visitors would be past the gate or find nothing. Web servers write
// that port into the redirect from /folder to /folder/.
func redirectToGate(response *http.Response) {
	request := response.Request
	location := response.Header.Get("Location")
	if location == "" || request.URL.Port() == "" {
		return
	}
	visited := url.URL{Host: request.Host}
	for _, host := range []string{request.URL.Host, net.JoinHostPort(visited.Hostname(), request.URL.Port())} {
		if rest, found := strings.CutPrefix(location, request.URL.Scheme+"://"+host+"/"); found {
			response.Header.Set("Location", request.Header.Get("X-Forwarded-Proto")+"://"+request.Host+"/"+rest)
		}
	}
}

// A site may close an idle connection just as a request is sent on it (RFC 9112, 9.5). net/http then repeats a read, but cannot know
// whether a write has taken effect. So writes have connections of their own, which are closed before any server's shortest timeout.
const (
	readIdleTime  = 10 * time.Second // longer would tie up the workers of servers such as Apache
	writeIdleTime = 200 * time.Millisecond
)

type siteTransport struct{ reads, writes *http.Transport }

func (t siteTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body == nil && (r.Method == http.MethodGet || r.Method == http.MethodHead) {
		return t.reads.RoundTrip(r)
	}
	return t.writes.RoundTrip(r)
}

func newPool(idleTime time.Duration) *http.Transport {
	return &http.Transport{
		DialContext:           (&net.Dialer{Timeout: 10 * time.Second}).DialContext,
		TLSClientConfig:       &tls.Config{ClientSessionCache: tls.NewLRUClientSessionCache(0)},
		TLSHandshakeTimeout:   10 * time.Second,
		ExpectContinueTimeout: time.Second,
		IdleConnTimeout:       idleTime,
		MaxIdleConnsPerHost:   1024,
		DisableCompression:    true,
	}
}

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
