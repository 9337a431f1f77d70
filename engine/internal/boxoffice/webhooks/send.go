package webhooks

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine/payment/signed"
)

const (
	dialTimeout = 10 * time.Second
	// responseLimit is how many bytes of a response are read, so that its connection can be used again.
	responseLimit = 64 << 10
	// connections is how many idle ones to a receiver are kept: one for each of up to 64 groups.
	connections = 64
)

// Sender sends to one hook. It is safe for concurrent use.
type Sender struct {
	url     string
	secrets atomic.Pointer[[]signed.Secret]
	timeout time.Duration
	client  *http.Client
}

// NewSender needs a hook that has passed Check.
func NewSender(h Hook, timeout time.Duration) *Sender {
	return newSender(h, dialer(h.allows, h.isPlain()), timeout)
}

// NewSender returns a sender for an untrusted hook. It connects only to public addresses of other machines, and to the networks.
func (n Networks) NewSender(h Hook, timeout time.Duration) *Sender {
	if isPlaceholder(h.URL) {
		return newSender(h, dialNowhere, timeout)
	}
	return newSender(h, dialer(n.allowsHere, h.isPlain()), timeout)
}

func newSender(h Hook, dial dialFunc, timeout time.Duration) *Sender {
	t := &http.Transport{
		DialContext: dial, ForceAttemptHTTP2: true, DisableCompression: true,
		MaxIdleConnsPerHost: connections, IdleConnTimeout: 90 * time.Second,
		TLSHandshakeTimeout: dialTimeout, MaxResponseHeaderBytes: responseLimit,
		TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: h.RootCAs},
	}
	s := &Sender{url: h.URL, timeout: timeout, client: &http.Client{
		Transport:     t,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
	s.secrets.Store(&h.Secrets)
	return s
}

func (s *Sender) Replace(secrets []signed.Secret) error {
	if err := checkSecrets(secrets); err != nil {
		return err
	}
	secrets = slices.Clone(secrets)
	s.secrets.Store(&secrets)
	return nil
}

// Send sends a message once. It returns nil for 2xx, ErrGone, or an *AnswerError. After any other error, the receiver may or may
// not have the message. Errors do not contain the URL.
func (s *Sender) Send(ctx context.Context, id string, at time.Time, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, s.url, bytes.NewReader(body))
	if err != nil {
		return withoutURL(err)
	}
	maps.Copy(req.Header, signed.Sign(*s.secrets.Load(), id, at, body))
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", "usher-webhooks/1")
	// The receiver may have closed an idle connection. net/http then retries a POST on a new connection, but only if the header map has
	// the key Idempotency-Key. A nil value enables the retry without sending the header. A retry is harmless, because a message has an
	// id.
	req.Header["Idempotency-Key"] = nil
	res, err := s.client.Do(req)
	if err != nil {
		return withoutURL(err)
	}
	defer res.Body.Close()
	err = errorOf(res, time.Now())
	// A read error here only costs the connection.
	_, _ = io.CopyN(io.Discard, res.Body, responseLimit)
	return err
}

func (s *Sender) Close() { s.client.CloseIdleConnections() }

func withoutURL(err error) error {
	if u, ok := errors.AsType[*url.Error](err); ok {
		return u.Err
	}
	return err
}
