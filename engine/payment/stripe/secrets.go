package stripe

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
)

type secrets struct {
	client    atomic.Pointer[api]
	ofNotices atomic.Pointer[[]string]
}

func (p *Provider) api() *api { return p.secrets.client.Load() }

// UseAPIKey switches later requests to another key of the same account. Requests in flight still use the old key, so wait a few
// minutes before revoking it at Stripe. A test key cannot replace a live one, nor the other way round, because neither finds the
// other's payments.
func (p *Provider) UseAPIKey(key string) error {
	if err := checkKey(key); err != nil {
		return err
	}
	if isTestKey(key) != isTestKey(p.cfg.APIKey) {
		return errors.New("stripe: APIKey: one key is for tests and the other is live, and neither finds the other's payments")
	}
	cfg := p.cfg
	cfg.APIKey = key
	p.secrets.client.Store(newAPI(&cfg))
	return nil
}

// TestMode reports whether the API key is one for tests, with which no money moves.
func (p *Provider) TestMode() bool { return isTestKey(p.cfg.APIKey) }

// TakeNotices replaces the webhook secrets (at most two).
func (p *Provider) TakeNotices(webhookSecrets ...string) error {
	if err := checkWebhookSecrets(webhookSecrets); err != nil {
		return err
	}
	webhookSecrets = slices.Clone(webhookSecrets)
	p.secrets.ofNotices.Store(&webhookSecrets)
	return nil
}

func checkKey(key string) error {
	if !strings.HasPrefix(key, "sk_") && !strings.HasPrefix(key, "rk_") {
		return errors.New(`stripe: APIKey: a secret key must begin with "sk_" or "rk_"`)
	}
	return nil
}

func isTestKey(key string) bool { return strings.Contains(key, "_test_") }

func checkWebhookSecrets(all []string) error {
	if len(all) > maxSecrets {
		return fmt.Errorf("stripe: WebhookSecrets: there are %d; at most %d are allowed", len(all), maxSecrets)
	}
	for i, s := range all {
		if !strings.HasPrefix(s, "whsec_") || len(s) < len("whsec_")+8 {
			return fmt.Errorf(`stripe: WebhookSecrets: number %d does not begin with "whsec_", or is too short`, i+1)
		}
	}
	return nil
}

// secretText matches what no message may contain: a client_secret, an API key, a webhook secret, and the user
// in a URL. A misbehaving server, such as a proxy, may echo what it was sent.
var secretText = regexp.MustCompile(`(_secret_|\b[sr]k_(?:live_|test_)?|\bwhsec_)[\w+/=]+|(://)[^/\s"]*@`)

func withoutSecrets(text string) string {
	return secretText.ReplaceAllString(text, "${1}${2}[redacted]")
}

type censored struct{ err error }

func (c censored) Error() string { return withoutSecrets(c.err.Error()) }
func (c censored) Unwrap() error { return c.err }
