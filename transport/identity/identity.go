// Package identity says what the console needs of an identity provider. Package oidc implements it for OpenID Connect.
package identity

import (
	"context"

	"github.com/usherhq/usher/engine/access"
)

// Provider authenticates people by the authorization code flow. Its methods must be safe for concurrent use. An error that wraps
// [access.ErrUnauthenticated] or [engine.ErrForbidden] rejects the person; any other means that the provider is unavailable. The
// person sees its text.
type Provider interface {
	// Name is shown on the button: "Sign in with …".
	Name() string
	// URL returns where the browser must go.
	URL(ctx context.Context, a Attempt) (string, error)
	// Identify redeems the code with which the browser has come back, possibly to another node.
	Identify(ctx context.Context, a Attempt, code string) (access.Person, error)
}

// Attempt holds the values of one attempt to sign in. Every node derives the same ones.
type Attempt struct {
	RedirectURL  string // where the provider sends the browser back to
	State, Nonce string // the parameters of these names in OAuth 2.0 and OpenID Connect
	Verifier     string // the code verifier of PKCE (RFC 7636)
}
