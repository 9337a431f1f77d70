package people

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

	silentUntil atomic.Int64 // unix ms
}

const (
	verifyTimeout = 3 * time.Second
	// silentFor is how long a verifier is skipped after it failed to respond. Buyers get the proof of work meanwhile.
	silentFor = 30 * time.Second
)

var verifying = &http.Client{
	Timeout:       verifyTimeout,
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }, // it would get the secret
}

func (v *Verifier) silent() bool { return time.Now().UnixMilli() < v.silentUntil.Load() }

var errSilent = errors.New("the verification service is unreachable: solve the new challenge instead")

// verify checks a token with the service. It returns nil if the token is valid, and otherwise the reason.
func (v *Verifier) verify(ctx context.Context, answer string, address netip.Addr) error {
	if v.silent() {
		return errSilent
	}
	good, err := v.ask(ctx, answer, address)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil:
		v.silentUntil.Store(time.Now().Add(silentFor).UnixMilli())
		v.Log.Warn("the bot protection service is not responding; buyers get a proof-of-work challenge instead", "for", silentFor, "error", err)
		return errSilent
	case !good:
		return errWrong
	}
	return nil
}

func (v *Verifier) ask(ctx context.Context, answer string, address netip.Addr) (good bool, err error) {
	form := url.Values{"secret": {v.Secret()}, "response": {answer}}
	if address.IsValid() {
		form.Set("remoteip", address.String())
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, v.URL, strings.NewReader(form.Encode()))
	if err != nil {
		return false, err
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	res, err := verifying.Do(r)
	if err != nil {
		return false, err
	}
	defer res.Body.Close()
	text, err := io.ReadAll(io.LimitReader(res.Body, 64<<10))
	if err != nil {
		return false, err
	}
	var said struct {
		Success *bool    `json:"success"`
		Errors  []string `json:"error-codes"`
	}
	if json.Unmarshal(text, &said) != nil || said.Success == nil {
		return false, fmt.Errorf("status %d without \"success\"", res.StatusCode)
	}
	for _, code := range said.Errors {
		if strings.HasSuffix(code, "-input-secret") || code == "internal-error" { // the shop's fault or the service's, not the buyer's
			return false, fmt.Errorf("it says %q", code)
		}
	}
	return *said.Success, nil
}
