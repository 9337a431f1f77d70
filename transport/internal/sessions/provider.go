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

// This file signs people in through an identity provider (OpenID Connect). begin starts an attempt and returns the provider's
// URL. The browser comes back with a code, which identify exchanges for the person.

const (
	attemptPrefix = "usher_sign_in_"
	attemptLife   = 15 * time.Minute
)

// attemptCookie returns the name of the cookie that holds the secret of the attempt with the given OAuth state. Over HTTPS, the
// name's prefix keeps other hosts from setting the cookie.
func (b browser) attemptCookie(state string) string {
	if b.secure() {
		return hostOnly + attemptPrefix + state
	}
	return attemptPrefix + state
}

// attemptOf derives the random values of an attempt (OAuth's state, nonce and PKCE verifier) from a secret in the browser's cookie, so no
// node needs to remember them. The provider sends the browser back to pagePath, the console's sign-in screen.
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

// begin starts an attempt to sign in. It stores a new secret in the browser's cookie, and returns the provider's page to go to.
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

// identify completes an attempt. It checks that the state which the provider sent back belongs to the secret in this browser's cookie, and
// then exchanges the code for the person. r embeds the browser, which supplies the headers and the methods for the attempt.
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

// providerError reports an error as a failure of the identity provider, unless it says that the person was refused.
func providerError(err error) error {
	if err == nil || errors.Is(err, access.ErrUnauthenticated) || errors.Is(err, engine.ErrForbidden) {
		return err
	}
	return &problem.Problem{Kind: problem.NoIdentityProvider, Detail: err.Error(), Cause: err}
}
