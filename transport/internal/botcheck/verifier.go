package botcheck

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"sync/atomic"
	"time"
)

// Verifier is a bot protection service: Turnstile, hCaptcha, reCAPTCHA, or one with the same API.
type Verifier struct {
	Name    string // for the page, which shows its widget
	URL     string
	SiteKey string        // public; the widget needs it
	Secret  func() string // never shown
	Log     *slog.Logger

	MinScore  float64  // from 0 for a bot to 1 for a person; 0 means defaultMinScore
	Action    string   // the action that tokens must have; "" accepts any
	Hostnames []string // the hosts whose pages may show the widget; empty accepts any

	skipUntil atomic.Int64           // unix ms: the service counts as unavailable until then
	nextLogAt atomic.Int64           // unix ms: no further rejected token is logged before
	proven    atomic.Pointer[string] // the secret with which the service last accepted a token
}

const (
	verifyTimeout = 3 * time.Second
	// outageBackoff is how long buyers get the proof of work after the service has failed.
	outageBackoff = 30 * time.Second
	logInterval   = time.Minute
)

var verifying = &http.Client{
	Timeout:       verifyTimeout,
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }, // a redirect's target would get the secret
}

func (v *Verifier) isSkipped() bool { return time.Now().UnixMilli() < v.skipUntil.Load() }

var errUnavailable = errors.New("the verification service is unavailable: solve the new challenge instead")

func (v *Verifier) verify(ctx context.Context, token string, address netip.Addr) error {
	if v.isSkipped() {
		return errUnavailable
	}

	secret := v.Secret()
	result, err := v.ask(ctx, secret, token, address)
	if err == nil {
		proven := v.proven.Load()
		err = result.fault(proven != nil && *proven == secret)
	}
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil:
		v.skipUntil.Store(time.Now().Add(outageBackoff).UnixMilli())
		v.Log.Warn("the bot protection service is not responding, or is misconfigured; buyers get a proof-of-work challenge instead", "for", outageBackoff, "error", err)
		return errUnavailable
	case !*result.Success:
		return errWrong
	}

	// The service has accepted the token, so the secret is right.
	v.proven.Store(&secret)
	if why := v.objection(result); why != "" {
		// A wrong setting rejects every buyer, so operators must be able to see why.
		now := time.Now()
		until := v.nextLogAt.Load()
		logIsDue := now.UnixMilli() >= until
		if logIsDue && v.nextLogAt.CompareAndSwap(until, now.Add(logInterval).UnixMilli()) {
			v.Log.Warn("a token that the bot protection service accepted was rejected", "why", why)
		}
		return errWrong
	}
	return nil
}

func (v *Verifier) ask(ctx context.Context, secret, token string, address netip.Addr) (*verdict, error) {
	form := url.Values{"secret": {secret}, "response": {token}}
	if v.isHCaptcha() && v.SiteKey != "" {
		form.Set("sitekey", v.SiteKey) // hCaptcha's secret is valid for all sites of an account
	}
	if address.IsValid() {
		form.Set("remoteip", address.String())
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, v.URL, strings.NewReader(form.Encode()))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	res, err := verifying.Do(r)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	text, err := io.ReadAll(io.LimitReader(res.Body, 64<<10))
	if err != nil {
		return nil, err
	}
	var result verdict
	if json.Unmarshal(text, &result) != nil || result.Success == nil {
		return nil, fmt.Errorf("status %d without \"success\"", res.StatusCode)
	}
	if res.StatusCode == http.StatusTooManyRequests || res.StatusCode >= 500 {
		return nil, fmt.Errorf("status %d with %.100q", res.StatusCode, result.Errors)
	}
	return &result, nil
}
