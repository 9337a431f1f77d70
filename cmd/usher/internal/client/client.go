// Package client calls a running server for a command. A command embeds a set of flags from flags.go, builds a [Request], and
// passes it to [Show]. An error response is returned as a [Problem].
package client

import (
	"bytes"
	"cmp"
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/raftfsm/syserr"
)

const (
	apiTimeout  = 3 * time.Minute // the server may take two minutes for a chart
	MaxResponse = 16 << 20        // in bytes, for all responses but those of Open
	wrongServer = "is this an usher server?"

	startTimeout  = 10 * time.Second // as long as a server waits for a leader
	retryInterval = 100 * time.Millisecond

	// listenTimeout is how long a refused connection to this machine is retried, since the server may just have been started.
	listenTimeout = 2 * time.Second
)

// ErrResponseTooLong means that a response is longer than MaxResponse. Ask for less.
var ErrResponseTooLong = fmt.Errorf("it is longer than %d MiB", MaxResponse>>20)

// API calls one server, or one of a list.
type API struct {
	Base *url.URL

	list      *serverList // nil for one server
	identity  *identity   // nil for one server
	makesKeys bool        // a write gets a random idempotency key if there are several servers

	client  *http.Client
	hint    string      // ends the message about a response that Usher cannot have sent
	header  http.Header // sent with every request
	keyFile string      // the source of the key in header, for messages; "" for none
}

// At returns a client for the server at addr, which may lack the scheme. flag and example appear in errors.
func At(flag, addr, example string) (*API, error) {
	full := strings.TrimSpace(addr)

	// Accept HOST:PORT or :PORT, the form that --listen takes.
	if host, port, err := net.SplitHostPort(full); err == nil && !strings.Contains(port, "/") {
		scheme := "http"
		if port == "443" {
			scheme = "https"
		}
		full = scheme + "://" + net.JoinHostPort(cmp.Or(host, "127.0.0.1"), port)
	}
	u, err := url.Parse(full)
	if err != nil || !isHTTPAddress(u) {
		return nil, fmt.Errorf("%s %q: want an address such as %s", flag, WithoutUser(addr), example)
	}
	// The address may have been copied from a browser.
	u.Path = strings.TrimSuffix(u.Path, "/")
	u.RawQuery = ""
	u.Fragment = ""
	return &API{Base: u, client: &http.Client{Timeout: apiTimeout, CheckRedirect: keepMethod}, hint: wrongServer, header: http.Header{}}, nil
}

// keepMethod follows no redirect that turns a write into a read, whose success would be taken for the write's.
func keepMethod(next *http.Request, via []*http.Request) error {
	const maxRedirects = 10
	if next.Method != via[0].Method || len(via) >= maxRedirects {
		return http.ErrUseLastResponse
	}
	return nil
}

func isHTTPAddress(u *url.URL) bool {
	isHTTP := u.Scheme == "http" || u.Scheme == "https"
	return isHTTP && u.Host != ""
}

func (a *API) Name() string { return WithoutUser(a.server().String()) }

func (a *API) Keyed(key string) *API {
	keyed := *a
	keyed.makesKeys = false
	keyed.header = a.header.Clone()
	keyed.header.Set("Idempotency-Key", key)
	return &keyed
}

func (a *API) Unexpected(problem any) error {
	return fmt.Errorf("unexpected response from %s: %v: %s", a.Name(), problem, a.hint)
}

var userInURL = regexp.MustCompile(`(://)[^/?#\s]*@`)

func WithoutUser(url string) string { return userInURL.ReplaceAllString(url, "$1") }

// Do returns the response's JSON, and also decodes it into response unless that is nil.
func (a *API) Do(ctx context.Context, r Request, response any) (json.RawMessage, error) {
	_, raw, err := a.Call(ctx, r)
	if err != nil || response == nil {
		return raw, err
	}
	if err := Decode(raw, response); err != nil {
		return nil, a.Unexpected(err)
	}
	return raw, nil
}

// Call returns the response's status and JSON, or a [*Problem] if the server sent one. It retries while the servers are starting.
func (a *API) Call(ctx context.Context, r Request) (status int, raw json.RawMessage, err error) {
	if a.list != nil && r.Method != http.MethodGet {
		a.greet(ctx)
	}
	send := func(ctx context.Context, one *API) error {
		req, err := one.request(ctx, r)
		if err == nil {
			status, raw, err = one.roundTrip(req)
		}
		return err
	}
	for start := time.Now(); ; {
		err = a.failOver(ctx, r.Method, send)
		if time.Since(start) > a.retryFor(err) || !cli.Sleep(ctx, retryInterval) {
			return status, raw, err
		}
	}
}

// greet learns the cluster's name, so that even the attempts at the first write cannot go to two clusters. If it fails, the request
// will too, or else learn the name itself.
func (a *API) greet(ctx context.Context) {
	a.identity.greeting.Do(func() { _, _, _ = a.Call(ctx, Get(greetingPath)) })
}

// retryFor returns how long a request is retried after err. A negative duration means never.
func (a *API) retryFor(err error) time.Duration {
	const never = -1
	host := a.server().Hostname()
	isLocal := net.ParseIP(host).IsLoopback() || host == "localhost"
	switch {
	case errors.As(err, new(doubt)): // another round would have another idempotency key
		return never
	case isStarting(err):
		return startTimeout
	case isLocal && syserr.ConnRefused(err):
		return listenTimeout
	}
	return never
}

func isStarting(err error) bool {
	var p *Problem
	return errors.As(err, &p) && p.Code == "starting"
}

func (a *API) request(ctx context.Context, r Request) (req *http.Request, err error) {
	body, isRaw := r.Body.([]byte)
	isJSON := !isRaw && r.Body != nil
	if isJSON {
		body, err = json.Marshal(r.Body)
		if err != nil {
			return nil, err
		}
	}
	// The URL is parsed as a whole, because ids in the path are escaped already.
	target := strings.TrimSuffix(a.Base.String(), "/") + r.Path
	req, err = http.NewRequestWithContext(ctx, r.Method, target, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	maps.Copy(req.Header, a.header)
	a.identity.addTo(req.Header)
	if isJSON {
		req.Header.Set("Content-Type", "application/json")
	} else if r.ContentType != "" {
		req.Header.Set("Content-Type", r.ContentType)
	}
	return req, nil
}

func (a *API) roundTrip(req *http.Request) (int, json.RawMessage, error) {
	res, err := a.client.Do(req)
	if err != nil {
		hint := ""
		if syserr.ConnRefused(err) {
			hint = "no server is listening there (usher serve starts one): "
		}
		if errors.As(err, new(x509.UnknownAuthorityError)) {
			hint = "use --server-ca to trust the CA of its certificate: "
		}
		return 0, nil, unreachable{fmt.Errorf("no response from %s: %s%w", a.Name(), hint, UnwrapURL(err))}
	}
	defer res.Body.Close()
	raw, err := io.ReadAll(io.LimitReader(res.Body, MaxResponse+1))
	if err != nil {
		err = unreachable{err}
	} else if len(raw) > MaxResponse {
		err = ErrResponseTooLong
	}
	if err != nil {
		return 0, nil, fmt.Errorf("reading the response of %s: %w", a.Name(), err)
	}
	kind, _, _ := mime.ParseMediaType(res.Header.Get("Content-Type"))

	isSuccess := res.StatusCode == http.StatusNoContent || res.StatusCode/100 == 2 && kind == "application/json"
	switch {
	case kind == "application/problem+json":
		return res.StatusCode, raw, a.explained(problemFrom(res, raw))
	case !isSuccess || req.Method != http.MethodGet && !isUshersSuccess(res, raw):
		return 0, nil, a.notUshers(res, kind)
	case res.StatusCode == http.StatusNoContent:
		raw = nil
	}
	a.identity.learn(req, res)
	return res.StatusCode, raw, nil
}

func (a *API) notUshers(res *http.Response, kind string) error {
	err := a.Unexpected(fmt.Sprintf("%s with %q", res.Status, kind))
	if res.StatusCode >= http.StatusBadGateway && res.StatusCode <= http.StatusGatewayTimeout {
		return unreachable{err}
	}
	return err
}

// Streaming is the client for long responses, such as backups. It limits only how long a response takes to begin. The limit is
// generous, because the server pauses its groups before a backup. The server itself ends a connection that makes no progress.
var Streaming = &http.Client{Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, ResponseHeaderTimeout: 2 * time.Minute}}

// Open requests a response of any length, and returns its body, which the caller closes. A response of another media type is an
// error, unless mediaType is empty.
func (a *API) Open(ctx context.Context, path, mediaType string) (body io.ReadCloser, err error) {
	err = a.failOver(ctx, http.MethodGet, func(ctx context.Context, one *API) (err error) {
		body, err = one.openOnce(ctx, path, mediaType)
		return err
	})
	return body, err
}

func (a *API) openOnce(ctx context.Context, path, mediaType string) (io.ReadCloser, error) {
	req, err := a.request(ctx, Get(path))
	if err != nil {
		return nil, err
	}
	if mediaType != "" {
		req.Header.Set("Accept", mediaType)
	}
	res, err := Streaming.Do(req)
	if err != nil {
		return nil, unreachable{fmt.Errorf("no response from %s: %w", a.Name(), UnwrapURL(err))}
	}
	kind, _, _ := mime.ParseMediaType(res.Header.Get("Content-Type"))
	isWantedKind := mediaType == "" || kind == mediaType
	switch {
	case res.StatusCode == http.StatusOK && isWantedKind:
		return res.Body, nil
	case kind == "application/problem+json":
		err = a.explained(ProblemIn(res))
	default:
		err = a.notUshers(res, kind)
	}
	return nil, errors.Join(err, res.Body.Close())
}

// UnwrapURL removes method and address from an error whose message names them already.
func UnwrapURL(err error) error {
	var u *url.Error
	if errors.As(err, &u) {
		return u.Err
	}
	return err
}
