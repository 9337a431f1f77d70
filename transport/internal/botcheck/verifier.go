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
	Action    string   // that tokens must have; "": any
	Hostnames []string // of the pages that may show the widget; empty: any

	silentUntil atomic.Int64           // unix ms
	quietUntil  atomic.Int64           // unix ms: no further rejected token is logged before
	proven      atomic.Pointer[string] // the secret with which the service last accepted a token
}

const (
	verifyTimeout = 3 * time.Second
	// silentFor is how long a verifier is skipped after it failed to respond. Buyers get the proof of work meanwhile.
	silentFor = 30 * time.Second
	// quietFor is the least time between two log lines about rejected tokens.
	quietFor = time.Minute
)

var verifying = &http.Client{
	Timeout:       verifyTimeout,
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }, // it would get the secret
}

func (v *Verifier) silent() bool { return time.Now().UnixMilli() < v.silentUntil.Load() }

var errSilent = errors.New("the verification service is unavailable: solve the new challenge instead")

// verify checks a token with the service. It returns nil if the token is valid, and otherwise the reason.
func (v *Verifier) verify(ctx context.Context, answer string, address netip.Addr) error {
	if v.silent() {
		return errSilent
	}
	secret := v.Secret()
	said, err := v.ask(ctx, secret, answer, address)
	if err == nil {
		proven := v.proven.Load()
		err = said.fault(proven != nil && *proven == secret)
	}
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil:
		v.silentUntil.Store(time.Now().Add(silentFor).UnixMilli())
		v.Log.Warn("the bot protection service is not responding, or is misconfigured; buyers get a proof-of-work challenge instead", "for", silentFor, "error", err)
		return errSilent
	case !*said.Success:
		return errWrong
	}
	v.proven.Store(&secret)
	if why := v.objection(said); why != "" {
		// A wrong setting rejects every buyer, so operators must be able to see why.
		if now, until := time.Now(), v.quietUntil.Load(); now.UnixMilli() >= until && v.quietUntil.CompareAndSwap(until, now.Add(quietFor).UnixMilli()) {
			v.Log.Warn("a token that the bot protection service accepted was rejected", "why", why)
		}
		return errWrong
	}
	return nil
}

func (v *Verifier) ask(ctx context.Context, secret, answer string, address netip.Addr) (*verdict, error) {
	form := url.Values{"secret": {secret}, "response": {answer}}
	if v.isHCaptcha() && v.SiteKey != "" {
		form.Set("sitekey", v.SiteKey) // its secret is valid for all sites of an account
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
	var said verdict
	if json.Unmarshal(text, &said) != nil || said.Success == nil {
		return nil, fmt.Errorf("status %d without \"success\"", res.StatusCode)
	}
	if res.StatusCode == http.StatusTooManyRequests || res.StatusCode >= 500 {
		return nil, fmt.Errorf("status %d with %.100q", res.StatusCode, said.Errors)
	}
	return &said, nil
}
