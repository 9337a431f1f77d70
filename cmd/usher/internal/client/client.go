// Package client calls a running server for a command. [ServerFlag] and [AdminFlag] have the server's address: the API's, or
// that of the operations listener. [PageFlags] prints a list of the operations listener page by page. An error that the
// server answers with is a [Problem].
package client

import (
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
	"syscall"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/engine/chart"
)

const (
	apiTimeout  = 3 * time.Minute // the server may take two minutes for a chart
	MaxAnswer   = 16 << 20
	WrongServer = "is this an usher server?"

	startPatience = 10 * time.Second // as long as a server waits for a leader
	startPause    = 100 * time.Millisecond

	// listenPatience is how long a server on this machine, which was started just before, may take until it listens.
	listenPatience = 2 * time.Second
)

// ErrLongAnswer means that an answer is longer than MaxAnswer. Ask for less.
var ErrLongAnswer = fmt.Errorf("it is longer than %d MiB", MaxAnswer>>20)

const UsualServer = "http://127.0.0.1:8080"

// ServerFlag has the address of the server that a command calls.
type ServerFlag struct {
	Server string `default:"http://127.0.0.1:8080" placeholder:"ADDR" help:"The server's address."`
	CAFlag
	KeyFlag
}

// API calls one server.
type API struct {
	Base   *url.URL
	Client *http.Client

	usual   string      // the question in messages about an answer that Usher cannot have sent
	header  http.Header // sent with every request
	keyFile string      // whose key is in header, for messages; "" for none
}

// API returns the server, which is shown the key with each request.
func (f ServerFlag) API() (*API, error) {
	a, err := At("--server", f.Server, UsualServer)
	if err == nil {
		err = errors.Join(f.Trust(), f.show(a))
	}
	return a, err
}

// Arg returns the flag for a command that the user may type next. It is empty for the default server.
func (f ServerFlag) Arg() string {
	if f.Server == UsualServer {
		return ""
	}
	return " --server " + term.ShellQuoted(f.Server)
}

// At returns the server at the address that a flag gave, with or without http://. Errors show usual as an example.
func At(flag, addr, usual string) (*API, error) {
	full := strings.TrimSpace(addr)
	if host, port, err := net.SplitHostPort(full); err == nil && !strings.Contains(port, "/") {
		scheme := "http"
		if port == "443" {
			scheme = "https"
		}
		full = scheme + "://" + net.JoinHostPort(cmp.Or(host, "127.0.0.1"), port) // the form that --listen takes
	}
	u, err := url.Parse(full)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return nil, fmt.Errorf("%s %q: want an address such as %s", flag, WithoutUser(addr), usual)
	}
	u.Path, u.RawQuery, u.Fragment = strings.TrimSuffix(u.Path, "/"), "", "" // the address may be copied from a page
	return &API{Base: u, Client: &http.Client{Timeout: apiTimeout}, usual: WrongServer, header: http.Header{}}, nil
}

// Name returns the server's address for messages.
func (a *API) Name() string { return WithoutUser(a.Base.String()) }

var userInURL = regexp.MustCompile(`(://)[^/?#\s]*@`)

// WithoutUser returns a URL without its user, who may have a password, for messages.
func WithoutUser(url string) string { return userInURL.ReplaceAllString(url, "$1") }

// Problem is an error as the server answers it (RFC 9457).
type Problem struct {
	Status    int             `json:"status"`
	Code      string          `json:"code"`
	Title     string          `json:"title"`
	Detail    string          `json:"detail"`
	Retryable bool            `json:"retryable"`
	Outcome   string          `json:"outcome"`
	Problems  []chart.Problem `json:"problems"`
	CheckinID string          `json:"checkin_id"` // of already_checked_in
}

func (p *Problem) Error() string {
	text := p.Detail
	if text == "" {
		text = p.Title
	}
	text = fmt.Sprintf("%s (%d %s)", text, p.Status, p.Code)
	if p.Outcome == "unknown" {
		text += "; it may have been done all the same"
	}
	if p.Retryable {
		text += "; try again"
	}
	return text
}

// Call sends a request and returns the answer's status and JSON. The body's size is -1 if unknown. The error is a
// [*Problem] if the server sent one. While the server is starting the request is repeated, for up to 10 s, or for up to
// 2 s if nothing listens yet.
func (a *API) Call(ctx context.Context, method, path, mediaType string, body io.Reader, size int64) (int, json.RawMessage, error) {
	req, err := a.request(ctx, method, path, body)
	if err != nil {
		return 0, nil, err
	}
	req.ContentLength = size
	if mediaType != "" {
		req.Header.Set("Content-Type", mediaType)
	}
	for begun := time.Now(); ; {
		status, raw, err := a.ask(req)
		if time.Since(begun) > a.patience(err) || !rewound(req) {
			return status, raw, err
		}
		select {
		case <-time.After(startPause):
		case <-ctx.Done():
			return status, raw, err
		}
	}
}

// request returns a request with the headers that the server is sent each time.
func (a *API) request(ctx context.Context, method, path string, body io.Reader) (*http.Request, error) {
	// The address is parsed as a whole, as ids in path are escaped already.
	target := strings.TrimSuffix(a.Base.String(), "/") + path
	req, err := http.NewRequestWithContext(ctx, method, target, body)
	if err == nil {
		maps.Copy(req.Header, a.header)
	}
	return req, err
}

// Streaming limits how long an answer takes to begin, but not how long it takes in all. The server pauses its groups
// for a moment before a backup begins, and ends a connection that makes no progress.
var Streaming = &http.Client{Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, ResponseHeaderTimeout: 2 * time.Minute}}

// Open requests something of any length, and returns its body, which the caller closes. An answer of another media type is an
// error; "" stands for any.
func (a *API) Open(ctx context.Context, path, mediaType string) (io.ReadCloser, error) {
	req, err := a.request(ctx, http.MethodGet, path, nil)
	if err != nil {
		return nil, err
	}
	if mediaType != "" {
		req.Header.Set("Accept", mediaType)
	}
	res, err := Streaming.Do(req)
	if err != nil {
		return nil, fmt.Errorf("no answer from %s: %w", a.Name(), UnwrapURL(err))
	}
	kind, _, _ := mime.ParseMediaType(res.Header.Get("Content-Type"))
	switch {
	case res.StatusCode == http.StatusOK && (kind == mediaType || mediaType == ""):
		return res.Body, nil
	case kind == "application/problem+json":
		err = a.explained(ProblemIn(res))
	default:
		err = fmt.Errorf("%s answered %s with %q: %s", a.Name(), res.Status, kind, a.usual)
	}
	return nil, errors.Join(err, res.Body.Close())
}

// patience returns for how long a request that failed like this is repeated.
func (a *API) patience(err error) time.Duration {
	here := net.ParseIP(a.Base.Hostname()).IsLoopback() || a.Base.Hostname() == "localhost"
	switch {
	case isStarting(err):
		return startPatience
	case here && errors.Is(err, syscall.ECONNREFUSED):
		return listenPatience
	}
	return -1
}

// isStarting reports whether the server refused because it is still starting.
func isStarting(err error) bool {
	var p *Problem
	return errors.As(err, &p) && p.Code == "starting"
}

// rewound prepares a request to be sent again. It returns false if its body can be read only once.
func rewound(req *http.Request) bool {
	if req.Body == nil || req.Body == http.NoBody {
		return true
	}
	if req.GetBody == nil {
		return false
	}
	body, err := req.GetBody()
	req.Body = body
	return err == nil
}

func (a *API) ask(req *http.Request) (int, json.RawMessage, error) {
	res, err := a.Client.Do(req)
	if err != nil {
		hint := ""
		if errors.Is(err, syscall.ECONNREFUSED) {
			hint = "no server runs there, and usher serve starts one: "
		}
		if errors.As(err, new(x509.UnknownAuthorityError)) {
			hint = "--server-ca names the CA of its certificate: "
		}
		return 0, nil, fmt.Errorf("no answer from %s: %s%w", a.Name(), hint, UnwrapURL(err))
	}
	defer res.Body.Close()
	raw, err := io.ReadAll(io.LimitReader(res.Body, MaxAnswer+1))
	if err == nil && len(raw) > MaxAnswer {
		err = ErrLongAnswer
	}
	if err != nil {
		return 0, nil, fmt.Errorf("reading the answer of %s: %w", a.Name(), err)
	}
	kind, _, _ := mime.ParseMediaType(res.Header.Get("Content-Type"))
	switch {
	case kind == "application/problem+json":
		return res.StatusCode, raw, a.explained(problemFrom(raw))
	case res.StatusCode == http.StatusNoContent:
		return res.StatusCode, nil, nil
	case res.StatusCode/100 != 2 || kind != "application/json":
		return 0, nil, fmt.Errorf("%s answered %s with %q: %s", a.Name(), res.Status, kind, a.usual)
	}
	return res.StatusCode, raw, nil
}

func problemFrom(raw []byte) error {
	p := &Problem{}
	if err := json.Unmarshal(raw, p); err != nil {
		return fmt.Errorf("the server sent an error that cannot be read: %w: %s", err, WrongServer)
	}
	return p
}

// ProblemIn returns the error in an answer that is not 2xx: its [*Problem], or its status if it has none.
func ProblemIn(res *http.Response) error {
	if kind, _, _ := mime.ParseMediaType(res.Header.Get("Content-Type")); kind != "application/problem+json" {
		return fmt.Errorf("answered %s", res.Status)
	}
	raw, err := io.ReadAll(io.LimitReader(res.Body, MaxAnswer))
	if err != nil {
		return err
	}
	return problemFrom(raw)
}

// UnwrapURL removes method and address from an error whose message names them already.
func UnwrapURL(err error) error {
	var u *url.Error
	if errors.As(err, &u) {
		return u.Err
	}
	return err
}
