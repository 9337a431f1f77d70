package access

import "context"

// IdentityProvider authenticates people by the authorization code flow, as package oidc does. It must be safe for concurrent use.
// An error that wraps [ErrUnauthenticated] or [ErrForbidden] rejects the person, and any other means that the provider is
// unavailable. The person sees its text.
type IdentityProvider interface {
	// Name is shown on the button: "Sign in with …".
	Name() string
	// URL returns where the browser must go.
	URL(ctx context.Context, a SignInAttempt) (string, error)
	// Identify redeems the code with which the browser has come back, possibly to another node.
	Identify(ctx context.Context, a SignInAttempt, code string) (Person, error)
}

// SignInAttempt holds the values of one attempt to sign in. Every node derives the same ones.
type SignInAttempt struct {
	RedirectURL  string // where the provider sends the browser back to
	State, Nonce string // the parameters of these names in OAuth 2.0 and OpenID Connect
	Verifier     string // the code verifier of PKCE (RFC 7636)
}
