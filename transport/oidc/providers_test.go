package oidc

import (
	"errors"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/access"
)

// RoundTrip serves a request in this process, so that the mock can have a real provider's URL.
func (m *mock) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	m.ServeHTTP(w, r)
	return w.Result(), nil
}

// TestProviders has the setups of docs/console/signing-in.md. Entra's claims follow Microsoft's "ID token claims reference", and
// Google's follow jpassing.com/2021/01/27/what-does-the-email_verified-claim-indicate-in-google-idtokens.
func TestProviders(t *testing.T) {
	const (
		google, entra, other = "https://accounts.google.com", "https://login.microsoftonline.com/tenant/v2.0", "https://login.example"
		kim                  = "kim@example.com"
	)
	workspace := said{"email": kim, "email_verified": true, "hd": "example.com"}
	overage := said{"email": kim, "roles": []string{"it"}, "_claim_names": said{"groups": "src1"}, "_claim_sources": said{"src1": said{"endpoint": other}}}
	for name, c := range map[string]struct {
		issuer, claim, group string
		token, details       said
		rejection            string // a part of the error and of the log; empty: the person gets the role
	}{
		"Google by address":         {google, "email", "Kim@Example.com", workspace, nil, ""},
		"Google by domain":          {google, "hd", "example.com", workspace, nil, ""},
		"Gmail":                     {google, "email", "kim@gmail.com", said{"email": "kim@gmail.com", "email_verified": true}, nil, ""},
		"Google has no groups":      {google, "", "it", workspace, nil, "no claim"},
		"a private Google account":  {google, "email", kim, said{"email": kim, "email_verified": true}, nil, "Workspace"},
		"Entra by app role":         {entra, "roles", "it", overage, nil, ""},
		"Entra with many groups":    {entra, "", "it", overage, nil, "200 groups"},
		"Entra without a role":      {entra, "roles", "it", said{"email": kim}, nil, "no claim"},
		"Entra's address":           {entra, "email", kim, said{"email": kim}, nil, "verified"},
		"Entra's verified domain":   {entra, "email", kim, said{"email": kim, "xms_edov": true}, nil, ""},
		"unverified":                {other, "email", kim, said{"email": kim, "email_verified": false}, said{"email": kim, "email_verified": true}, "verified"},
		"unverified, as a username": {other, "preferred_username", kim, said{"preferred_username": kim, "email": kim, "email_verified": "false"}, nil, "verified"},
		"verified in UserInfo":      {other, "email", kim, said{"email": kim}, said{"email": kim, "email_verified": "true"}, ""},
		"UserInfo verifies another": {other, "email", kim, said{"email": kim}, said{"email": "eve@example.com", "email_verified": true}, "verified"},
		"the token verifies none":   {other, "email", kim, said{"email_verified": true}, said{"email": kim}, "verified"},
		"a Kelvin sign is no K":     {other, "email", kim, said{"email": "\u212aim@example.com", "email_verified": true}, nil, "no group"},
	} {
		m := &mock{Server: &httptest.Server{URL: c.issuer}, key: newKey(), token: c.token, details: said{"sub": "7"}}
		m.signer = m.key
		maps.Copy(m.details, c.details)
		var log strings.Builder
		cfg := m.config(t)
		cfg.Client = &http.Client{Transport: m}
		cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
		cfg.GroupsClaim = c.claim
		cfg.Groups = []Group{{Name: c.group, Role: access.Admin}}
		got, err := m.signIn(t, cfg, nil)
		if c.rejection == "" {
			if err != nil || got.Role != access.Admin {
				t.Errorf("%s: %+v, %v", name, got, err)
			}
		} else if got.Role != "" || !errors.Is(err, access.ErrForbidden) || !strings.Contains(err.Error(), c.rejection) ||
			!strings.Contains(log.String(), c.rejection) || strings.Contains(log.String(), "@") {
			t.Errorf("%s: %+v, %v; logged: %s", name, got, err, &log)
		}
	}
}
