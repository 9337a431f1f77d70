package stripe

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"time"
)

const (
	defaultTimeout = 10 * time.Second
	maxSecrets     = 2 // webhook secrets
	redacted       = "stripe.Config{[redacted]}"
	maxRate        = 10_000 // requests a second
)

// Config describes the Stripe account. Only APIKey is required. A Config never prints its secrets.
type Config struct {
	APIKey         string        // secret or restricted: "sk_…" or "rk_…"
	WebhookSecrets []string      // "whsec_…", at most two, so that one can be replaced; none: all provider webhooks are refused
	BaseURL        string        // of the API; empty means Stripe's
	HTTPClient     *http.Client  // nil: a new one
	Timeout        time.Duration // for one call of a Provider's method, even if its context allows more; 0 means 10 s
	// Rate is the number of requests a second that all nodes send together; set it to the same
	// value on all of them. 0 means 80, or 20 with a test key. Stripe's default limits are 100, and
	// 25 in a sandbox.
	Rate int
	// Methods are the payment methods that buyers may use besides cards: bancontact, eps, ideal, klarna, p24, paypal and twint. Each
	// must be activated in the account. Payments that have begun do not depend on this list.
	Methods []string
}

// Format writes "stripe.Config{[redacted]}" for every verb.
func (c Config) Format(w fmt.State, _ rune) { _, _ = io.WriteString(w, redacted) }

// LogValue returns "stripe.Config{[redacted]}".
func (c Config) LogValue() slog.Value { return slog.StringValue(redacted) }

func (c Config) MarshalText() ([]byte, error) { return []byte(redacted), nil }

func (c *Config) validate() error {
	if err := checkKey(c.APIKey); err != nil {
		return err
	}
	if err := checkWebhookSecrets(c.WebhookSecrets); err != nil {
		return err
	}
	if c.BaseURL != "" && !isHTTPURL(c.BaseURL) {
		return errors.New("stripe: BaseURL: not an http or https address")
	}
	if c.Timeout < 0 {
		return fmt.Errorf("stripe: Timeout: %v is negative", c.Timeout)
	}
	if c.Rate < 0 || c.Rate > maxRate {
		return fmt.Errorf("stripe: Rate: %d is not between 0 and %d", c.Rate, maxRate)
	}
	return nil
}

func isHTTPURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil || u.Host == "" {
		return false
	}
	return u.Scheme == "https" || u.Scheme == "http"
}

// newHTTPClient keeps more idle connections than Go's default, with which most requests under load would need a new TLS handshake.
func newHTTPClient() *http.Client {
	return &http.Client{Transport: &http.Transport{
		Proxy: http.ProxyFromEnvironment, ForceAttemptHTTP2: true, MaxIdleConnsPerHost: 64,
		IdleConnTimeout: 90 * time.Second, TLSHandshakeTimeout: defaultTimeout,
	}}
}
