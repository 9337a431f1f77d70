package sessions

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/problem"
)

const (
	attemptPrefix = "usher_sign_in_"
	attemptLife   = 15 * time.Minute
)

func (b browser) attemptCookie(state string) string {
	if b.secure() {
		return hostOnly + attemptPrefix + state
	}
	return attemptPrefix + state
}

// attemptOf derives OAuth's state, nonce and PKCE verifier from a secret in the browser's cookie, so that no node needs to
// remember them.
func (b browser) attemptOf(secret string) access.SignInAttempt {
	derive := func(purpose string) string {
		sum := sha256.Sum256([]byte(purpose + "\x00" + secret))
		return hex.EncodeToString(sum[:])
	}
	return access.SignInAttempt{RedirectURL: b.origin + b.base + pagePath, State: derive("state")[:32], Nonce: derive("nonce"), Verifier: derive("verifier")}
}

var errNoProvider = &problem.Problem{Kind: problem.NotFound, Detail: "this server has no identity provider"}

type redirect struct {
	URL string `json:"url"`
}

func (s *Service) begin(ctx context.Context, b browser) (redirect, error) {
	if s.Provider == nil {
		return redirect{}, errNoProvider
	}
	secret := rand.Text()
	attempt := b.attemptOf(secret)
	address, err := s.Provider.URL(ctx, attempt)
	if err != nil {
		return redirect{}, providerError(err)
	}
	b.setCookie(b.attemptCookie(attempt.State), secret, attemptLife)
	return redirect{address}, nil
}

func (s *Service) identify(ctx context.Context, r signInRequest) (access.Person, error) {
	if s.Provider == nil {
		return access.Person{}, errNoProvider
	}
	secret := cookieValue(r.headers, r.attemptCookie(r.state))
	attempt := r.attemptOf(secret)
	if secret == "" || attempt.State != r.state {
		return access.Person{}, fmt.Errorf("%w: this sign-in took too long, or began in another browser: try again", access.ErrUnauthenticated)
	}
	person, err := s.Provider.Identify(ctx, attempt, r.code)
	return person, providerError(err)
}

func providerError(err error) error {
	if err == nil || errors.Is(err, access.ErrUnauthenticated) || errors.Is(err, engine.ErrForbidden) {
		return err
	}
	return &problem.Problem{Kind: problem.NoIdentityProvider, Detail: err.Error(), Cause: err}
}
