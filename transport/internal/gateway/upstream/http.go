package upstream

import (
	"context"
	"encoding/base64"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/observe"
	"github.com/usherhq/usher/transport/internal/proxy"
)

func newTransport(c *Config) *http.Transport {
	secure := c.TLS.Clone()
	if secure != nil {
		secure.NextProtos = nil // websockets need HTTP/1.1
	}
	return &http.Transport{
		DialContext: c.Dial, TLSClientConfig: secure, TLSHandshakeTimeout: link.Silence,
		DisableCompression:    true, // the client chooses
		ExpectContinueTimeout: link.Silence,
		MaxIdleConnsPerHost:   16,
		IdleConnTimeout:       30 * time.Second, // less than a node's, so that no write meets a connection that is closing
	}
}

// RoundTrip makes a call that is too long for the link over HTTP. body replaces c.Body, and length is -1 if unknown. The caller
// must close the response's body.
func (u *Upstream) RoundTrip(ctx context.Context, from netip.Addr, c *link.Call, body io.Reader, length int64) (res *http.Response, err error) {
	err = u.attempt(ctx, c.IsRead(), func(s *session) (err error) {
		res, err = s.roundTrip(ctx, c, body, length)
		if !c.IsRead() {
			u.wrote(ctx, s, from, err == nil)
		}
		return err
	})
	u.metrics.count(c, err)
	return res, err
}

func (s *session) roundTrip(ctx context.Context, c *link.Call, body io.Reader, length int64) (*http.Response, error) {
	var connections atomic.Int32
	hooks := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connections.Add(1) }}
	ctx, cancel := context.WithCancel(httptrace.WithClientTrace(ctx, hooks))

	// The request has no timeout, and ends if the link breaks: only the link's heartbeats tell a frozen node from a slow download.
	stop := context.AfterFunc(s.working, cancel)
	end := func() { stop(); cancel() }

	r, err := http.NewRequestWithContext(ctx, c.Method, s.base+c.Target, nil)
	if err != nil {
		end()
		return nil, err
	}
	r.Header = s.u.headerOf(c)
	if name := s.u.Policy().Name; name != "" && r.Header.Get(link.ClusterHeader) == "" { // the URL may lead elsewhere than the link does
		r.Header.Set(link.ClusterHeader, name)
	}
	if length != 0 {
		r.Body = io.NopCloser(body)
		r.ContentLength = length
		r.Header.Set("Expect", "100-continue") // a node rejects most requests before it reads their bodies
	}
	res, err := s.u.http.RoundTrip(r)
	if err != nil {
		end()
		if connections.Load() > 0 {
			return nil, errBroken
		}
		return nil, errNotSent
	}
	res.Body = endingBody{res.Body, end}

	// The gateway must not pass a proxy's response off as Usher's. And net/http itself repeats a request with an idempotency key, whose
	// refusal then says nothing about the first attempt.
	isRepeatedInVain := connections.Load() > 1 && res.StatusCode >= http.StatusBadRequest
	if !c.IsRead() && (!isUshers(res, s.firstPolicy.Name != "") || isRepeatedInVain) {
		_ = res.Body.Close()
		return nil, errBroken
	}
	dropOwnHeaders(res.Header)
	return res, nil
}

// isUshers reports whether the response to a write comes from an upstream. One of version 19 does not send link.ClusterHeader.
func isUshers(res *http.Response, namesCluster bool) bool {
	if res.Header.Get(link.ClusterHeader) != "" {
		return true
	}
	return !namesCluster && res.Header.Get(observe.IDHeader) != "" && res.Header.Get("X-Content-Type-Options") == "nosniff"
}

func (u *Upstream) headerOf(c *link.Call) http.Header {
	h := http.Header{link.ClientHeader: {base64.StdEncoding.EncodeToString([]byte(c.Client))}, link.KeyHeader: {u.config.Key}}
	for name, value := range c.Lines() {
		h.Add(name, value)
	}
	if c.Base != "" {
		h.Set(proxy.BasePathHeader, c.Base)
	}
	if c.Counted {
		h.Set(link.CountedHeader, "1")
	}
	return h
}

// dropOwnHeaders removes the response headers that each server sets for itself.
func dropOwnHeaders(h http.Header) {
	for _, name := range [...]string{"Connection", "Keep-Alive", "Date", "Server", "Strict-Transport-Security", "X-Content-Type-Options", "Usher-Reads",
		"Access-Control-Allow-Origin", "Access-Control-Expose-Headers", observe.IDHeader, link.ClusterHeader} {
		delete(h, name)
	}
	h["Vary"] = slices.DeleteFunc(h["Vary"], func(v string) bool { return strings.EqualFold(v, "Origin") })
	if len(h["Vary"]) == 0 {
		delete(h, "Vary")
	}
}

type endingBody struct {
	io.ReadCloser
	end func()
}

func (b endingBody) Close() error {
	defer b.end()
	return b.ReadCloser.Close()
}
