package server

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/oidc"
)

type SignInFlags struct {
	NoConsole       bool          `name:"no-console" help:"Do not serve the console or the chart designer's script. The API stays the same, but one-time links need the --console-url of another node."`
	SessionLength   time.Duration `default:"12h" placeholder:"DURATION" help:"How long a person stays signed in to the console, up to 720h (12h)."`
	ConsoleURL      string        `name:"console-url" placeholder:"URL" help:"Where staff reach the console, e.g. https://office.example.com. One-time links lead there. Default: the first --acme-domain, or else the node's own address."`
	OIDCIssuer      string        `name:"oidc-issuer" placeholder:"URL" help:"Let people sign in to the console through this OpenID Connect provider. Register the console's address with the path /console/sign-in as the redirect URL."`
	OIDCClientID    string        `name:"oidc-client-id" placeholder:"ID" help:"Usher's client id at that provider."`
	OIDCSecretFile  string        `name:"oidc-secret-file" placeholder:"FILE" help:"File with the client secret. Default: none, for a public client."`
	OIDCGroup       []string      `name:"oidc-group" sep:";" placeholder:"GROUP=ROLE[:VENUE,…]" help:"Give the members of a group a role, optionally only at some venues. Repeatable. People in no such group are rejected."`
	OIDCGroupsClaim string        `name:"oidc-groups-claim" placeholder:"CLAIM" help:"The claim that lists a person's groups, e.g. realm_access.roles (groups)."`
	OIDCNameClaim   string        `name:"oidc-name-claim" placeholder:"CLAIM" help:"The claim by which the audit log names a person. Default: email, else preferred_username with the end of sub, else sub."`
	OIDCScope       []string      `name:"oidc-scope" placeholder:"SCOPE" help:"A scope to request besides openid, email and profile, e.g. groups. Repeatable."`
	OIDCName        string        `name:"oidc-name" placeholder:"NAME" help:"The provider's name on the sign-in button. Default: the issuer's host."`
}

// SignIn returns the settings for signing in to the console. domains are the values of --acme-domain.
func (f *SignInFlags) SignIn(secrets *Secrets, domains []string) (s transport.SignIn, err error) {
	if f.SessionLength < time.Second || f.SessionLength > access.MaxSessionLength {
		return s, fmt.Errorf("--session-length %v: want 1s to 720h", f.SessionLength)
	}
	s.SessionLength = f.SessionLength
	// With --no-console, sign-in links to this node would not work, so the URL has no default.
	s.URL = OriginOf(f.ConsoleURL)
	s.RequireURL = f.NoConsole
	if s.URL == "" && len(domains) > 0 && !f.NoConsole {
		s.URL = "https://" + domains[0]
	}
	if f.ConsoleURL != "" && !isOrigin(s.URL) {
		return s, fmt.Errorf("--console-url %s: want an address without a path, such as https://office.example.com", f.ConsoleURL)
	}

	others := f.OIDCClientID + f.OIDCSecretFile + f.OIDCGroupsClaim + f.OIDCNameClaim + f.OIDCName + strings.Join(f.OIDCGroup, "") + strings.Join(f.OIDCScope, "")
	switch {
	case f.OIDCIssuer == "" && others == "":
		return s, nil
	case f.OIDCIssuer == "" || f.OIDCClientID == "" || len(f.OIDCGroup) == 0:
		return s, errors.New("OpenID Connect needs --oidc-issuer, --oidc-client-id and at least one --oidc-group")
	}
	s.Provider, err = f.provider(secrets)
	return s, err
}

func isOrigin(address string) bool {
	scheme, host, _ := strings.Cut(address, "://")
	if scheme != "http" && scheme != "https" {
		return false
	}
	return host != "" && !strings.ContainsAny(host, "/?#")
}

func (f *SignInFlags) provider(secrets *Secrets) (access.IdentityProvider, error) {
	c := oidc.Config{Issuer: f.OIDCIssuer, ClientID: f.OIDCClientID, Name: f.OIDCName, Scopes: f.OIDCScope, GroupsClaim: f.OIDCGroupsClaim, NameClaim: f.OIDCNameClaim, Logger: secrets.log}
	for _, given := range f.OIDCGroup {
		group, err := oidc.ParseGroup(given)
		if err != nil {
			return nil, fmt.Errorf("--oidc-group %s: %w", given, err)
		}
		c.Groups = append(c.Groups, group)
	}
	if f.OIDCSecretFile != "" {
		var err error
		c.ClientSecret, err = secrets.current("--oidc-secret-file", f.OIDCSecretFile)
		if err != nil {
			return nil, err
		}
	}
	provider, err := oidc.New(c)
	if err != nil {
		return nil, fmt.Errorf("--oidc-issuer: %s", strings.TrimPrefix(err.Error(), "oidc: "))
	}
	return provider, nil
}
