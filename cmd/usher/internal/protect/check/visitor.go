package check

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptrace"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/protect/gate"
)

const (
	requestTimeout = 15 * time.Second
	maxRedirects   = 4
	maxBody        = 1 << 20

	visitorCookie = "usher_visitor"
	// forgedAddress is reserved for documentation (RFC 5737). It is only ever the text of a header.
	forgedAddress = "198.51.100.77"
)

type visitor struct{ origin *url.URL }

// site returns the origin without a password.
func (v *visitor) site() string { return v.origin.Scheme + "://" + v.origin.Host }

type response struct {
	status   int
	header   http.Header
	body     []byte
	location *url.URL // nil unless it is a redirect
	from     netip.AddrPort
}

func (r *response) leadsToEntrance() bool {
	return r.location != nil && strings.HasPrefix(r.location.Path, gate.Prefix+"enter")
}

func (r *response) visitorID() string {
	for _, cookie := range (&http.Response{Header: r.header}).Cookies() {
		if cookie.Name == visitorCookie {
			return cookie.Value
		}
	}
	return ""
}

func (v *visitor) get(ctx context.Context, address string, header http.Header) (*response, error) {
	if strings.HasPrefix(address, "/") {
		address = v.origin.String() + address
	}
	got := new(response)
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(info httptrace.GotConnInfo) {
		got.from, _ = netip.ParseAddrPort(info.Conn.LocalAddr().String()) // always valid for TCP
	}})
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	request.Header = http.Header{
		"User-Agent": {"Mozilla/5.0 (usher protect check)"}, "Accept": {"text/html,*/*"}, "Sec-Fetch-Mode": {"navigate"}, "Sec-Fetch-Dest": {"document"},
	}
	maps.Copy(request.Header, header)

	client := http.Client{Timeout: requestTimeout, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	received, err := client.Do(request)
	if err != nil {
		return nil, fmt.Errorf("%s cannot be reached: %w", request.URL.Host, errors.Unwrap(err))
	}
	defer received.Body.Close()
	got.status = received.StatusCode
	got.header = received.Header
	if got.status/100 == 3 {
		got.location, _ = received.Location()
	}
	if strings.HasPrefix(got.header.Get("Content-Type"), "application/json") { // a page may be a stream without an end
		got.body, err = io.ReadAll(io.LimitReader(received.Body, maxBody))
	}
	return got, err
}

// view is a response from the gate's DiagnosisPath. Diagnosis is nil if something else has responded.
type view struct {
	*gate.Diagnosis
	*response
}

// diagnose asks the gate how it sees this visitor, and whether it guards target, unless that is "".
func (v *visitor) diagnose(ctx context.Context, target, claimed string) (view, error) {
	address := gate.DiagnosisPath
	if target != "" {
		address += "?path=" + url.QueryEscape(target)
	}
	header := http.Header{"Cookie": {visitorCookie + "=" + rand.Text()}}
	if claimed != "" {
		header.Set("X-Forwarded-For", claimed)
	}
	got, err := v.get(ctx, address, header)
	if err != nil {
		return view{}, err
	}
	var d gate.Diagnosis
	if json.Unmarshal(got.body, &d) != nil || d.Nonce == "" {
		return view{response: got}, nil
	}
	return view{&d, got}, nil
}

// findGate is like diagnose, but follows a site-wide redirect to HTTPS, or to the name with or without www.
func (v *visitor) findGate(ctx context.Context) (seen view, err error) {
	bare := func(u *url.URL) string { return strings.TrimPrefix(strings.ToLower(u.Hostname()), "www.") }
	for range maxRedirects {
		seen, err = v.diagnose(ctx, "", "")
		if err != nil || seen.location == nil || seen.location.Path != gate.DiagnosisPath || bare(seen.location) != bare(v.origin) {
			break
		}
		v.origin = &url.URL{Scheme: seen.location.Scheme, Host: seen.location.Host}
	}
	return seen, err
}

// probed is what two new visitors get for a path.
type probed struct {
	path          string
	requested     string // path, or where the site's own redirects lead from there
	first, second *response
	gateAsked     bool // the gate has said whether it guards path
	meantGuarded  bool
}

func (p *probed) isGuarded() bool { return p.first.leadsToEntrance() }

// gateSaw returns the target to which the gate would send the visitor back, or "" if it is too long for the URL.
func (p *probed) gateSaw() string {
	target, _ := base64.RawURLEncoding.DecodeString(p.first.location.Query().Get("to"))
	return string(target)
}

func (v *visitor) probe(ctx context.Context, path string) (*probed, error) {
	seen, err := v.diagnose(ctx, path, "")
	if err != nil {
		return nil, err
	}
	p := &probed{path: path, requested: path}
	if seen.Diagnosis != nil {
		p.meantGuarded, p.gateAsked = seen.Guarded[path]
	}
	p.first, err = v.get(ctx, path, nil)

	// A proxy may redirect before it asks the gate, as from /buy to /buy/.
	for range maxRedirects {
		if err != nil || !p.meantGuarded || p.isGuarded() || p.first.location == nil || p.first.location.Host != v.origin.Host {
			break
		}
		p.requested = p.first.location.RequestURI()
		p.first, err = v.get(ctx, p.requested, nil)
	}
	if err == nil && p.isGuarded() {
		p.second, err = v.get(ctx, p.requested, nil)
	}
	return p, err
}
