// Package oidc lets people sign in to the console through an OpenID Connect provider, by the authorization code flow with PKCE.
// Give the result of [New] to [transport.SignIn] as Provider. A program that does not import this package links no OAuth library.
package oidc

import (
	"cmp"
	"context"
	"crypto/subtle"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"sync/atomic"
	"time"

	gooidc "github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/usherhq/usher/engine/access"
)

// Config describes the provider, and Usher as its client. Register the server's URL followed by /console/sign-in as the
// redirect URL.
type Config struct {
	// Issuer is the provider's URL, exactly as its tokens name it. It must use HTTPS, unless it is on loopback.
	Issuer   string
	ClientID string
	// ClientSecret is called for each sign-in, so that the secret can be rotated. It is nil for a public client.
	ClientSecret func() string
	// Name is shown on the sign-in button. The default is the issuer's host.
	Name string
	// Scopes are requested besides openid, email and profile.
	Scopes []string
	// GroupsClaim names the claim with the person's groups; "groups" by default. Dots lead into objects, as in "realm_access.roles". With
	// "email", each of Groups names an address, which matches only if the provider has verified it.
	GroupsClaim string
	// NameClaim names the person in the audit log. By default that is email, else preferred_username with the end of sub,
	// else sub.
	NameClaim string
	// Groups says who may sign in. A person in none of them is rejected.
	Groups []Group
	// Client calls the provider. The default has a timeout of 10 s.
	Client *http.Client
	// Logger is told why a person whom the provider has authenticated gets no role. With nil, nothing is logged.
	Logger *slog.Logger
}

// Provider is an [access.IdentityProvider].
type Provider struct {
	cfg        Config
	discovered atomic.Pointer[gooidc.Provider]
}

var _ access.IdentityProvider = (*Provider)(nil)

// New checks the configuration. It does not call the provider, so a server starts and sells while that is down.
func New(c Config) (*Provider, error) {
	issuer, err := url.Parse(c.Issuer)
	switch {
	case err != nil || issuer.Host == "" || !isSecure(issuer):
		return nil, fmt.Errorf("oidc: the issuer %q is not an https:// URL", c.Issuer)
	case c.ClientID == "":
		return nil, errors.New("oidc: the client id is missing")
	case len(c.Groups) == 0:
		return nil, errors.New("oidc: no group is mapped to a role, so nobody could sign in")
	}
	for _, g := range c.Groups {
		if err := g.validate(); err != nil {
			return nil, fmt.Errorf("oidc: the group %q: %w", g.Name, err)
		}
	}
	c.Name = cmp.Or(c.Name, issuer.Hostname())
	c.GroupsClaim = cmp.Or(c.GroupsClaim, "groups")
	c.Client = cmp.Or(c.Client, &http.Client{Timeout: 10 * time.Second})
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	return &Provider{cfg: c}, nil
}

func isSecure(u *url.URL) bool {
	if u.Scheme == "http" {
		return isLoopback(u.Hostname())
	}
	return u.Scheme == "https"
}

func isLoopback(host string) bool {
	if host == "localhost" {
		return true
	}
	addr, err := netip.ParseAddr(host)
	return err == nil && addr.IsLoopback()
}

// Name returns Config.Name.
func (p *Provider) Name() string { return p.cfg.Name }

// URL returns the provider's page on which a person signs in.
func (p *Provider) URL(ctx context.Context, a access.SignInAttempt) (string, error) {
	_, client, err := p.discover(gooidc.ClientContext(ctx, p.cfg.Client), a)
	if err != nil {
		return "", err
	}
	return client.AuthCodeURL(a.State, gooidc.Nonce(a.Nonce), oauth2.S256ChallengeOption(a.Verifier)), nil
}

// Identify redeems a code, verifies the ID token, and maps the person's groups to a role.
func (p *Provider) Identify(ctx context.Context, a access.SignInAttempt, code string) (access.Person, error) {
	ctx = gooidc.ClientContext(ctx, p.cfg.Client)
	provider, client, err := p.discover(ctx, a)
	if err != nil {
		return access.Person{}, err
	}
	tokens, err := client.Exchange(ctx, code, oauth2.VerifierOption(a.Verifier))
	if err != nil {
		return access.Person{}, exchangeError(err)
	}

	raw, _ := tokens.Extra("id_token").(string)
	token, err := provider.Verifier(&gooidc.Config{ClientID: p.cfg.ClientID}).Verify(ctx, raw)
	var said claims
	if err == nil {
		err = token.Claims(&said)
	}
	switch {
	case err != nil:
		return access.Person{}, fmt.Errorf("%w: the ID token is invalid: %v", access.ErrUnauthenticated, err)
	case subtle.ConstantTimeCompare([]byte(token.Nonce), []byte(a.Nonce)) != 1 || token.Subject == "":
		return access.Person{}, fmt.Errorf("%w: the ID token is for another sign-in", access.ErrUnauthenticated)
	case said["azp"] != nil && said["azp"] != any(p.cfg.ClientID): // azp is the authorized party
		return access.Person{}, fmt.Errorf("%w: the ID token was issued to another client", access.ErrUnauthenticated)
	}
	if p.lacksClaims(said) && provider.UserInfoEndpoint() != "" { // some providers keep their ID tokens small
		if err := said.complete(ctx, provider, tokens, token.Subject); err != nil {
			return access.Person{}, err
		}
	}
	return p.personOf(token.Subject, said)
}

// discover fetches the provider's configuration on first use.
func (p *Provider) discover(ctx context.Context, a access.SignInAttempt) (*gooidc.Provider, *oauth2.Config, error) {
	provider := p.discovered.Load()
	if provider == nil {
		var err error
		provider, err = gooidc.NewProvider(ctx, p.cfg.Issuer)
		if err != nil {
			return nil, nil, fmt.Errorf("the configuration of %s could not be read: %.300s", p.cfg.Name, err.Error())
		}
		p.discovered.Store(provider)
	}
	client := &oauth2.Config{
		ClientID: p.cfg.ClientID, Endpoint: provider.Endpoint(), RedirectURL: a.RedirectURL,
		Scopes: slices.Concat([]string{gooidc.ScopeOpenID, "email", "profile"}, p.cfg.Scopes),
	}
	if p.cfg.ClientSecret == nil {
		client.Endpoint.AuthStyle = oauth2.AuthStyleInParams
	} else {
		client.ClientSecret = p.cfg.ClientSecret()
	}
	return provider, client, nil
}

// exchangeError leaves out the body of the provider's response, because anybody can attempt a sign-in and read the error.
func exchangeError(err error) error {
	var rejected *oauth2.RetrieveError
	switch {
	case !errors.As(err, &rejected):
		return fmt.Errorf("the code could not be redeemed: %.300s", err.Error())
	case rejected.ErrorCode == "invalid_grant":
		return fmt.Errorf("%w: the identity provider has rejected the code: try again", access.ErrUnauthenticated)
	}
	return fmt.Errorf("the identity provider has responded with %d %.64s", rejected.Response.StatusCode, rejected.ErrorCode)
}
