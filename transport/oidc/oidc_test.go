package oidc

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/oauth2"

	"github.com/usherhq/usher/engine/access"
)

type said = map[string]any

// mock is a provider on loopback, at which a person has just signed in.
type mock struct {
	*httptest.Server
	key, signer    *ecdsa.PrivateKey
	asked          url.Values // the query of the authorization request
	token, details said
}

func newKey() *ecdsa.PrivateKey {
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	return key
}

func newMock(t *testing.T) *mock {
	m := &mock{key: newKey(), details: said{"sub": "7"}}
	m.Server = httptest.NewServer(m)
	m.signer = m.key
	t.Cleanup(m.Close)
	return m
}

func (m *mock) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	response := m.details
	issuer, _ := url.Parse(m.URL)
	switch strings.TrimPrefix(r.URL.Path, issuer.Path) {
	case "/.well-known/openid-configuration":
		response = said{
			"issuer": m.URL, "authorization_endpoint": m.URL + "/authorize", "token_endpoint": m.URL + "/token", "jwks_uri": m.URL + "/keys",
			"userinfo_endpoint": m.URL + "/user", "id_token_signing_alg_values_supported": []string{"ES256"},
		}
	case "/keys":
		point, _ := m.key.PublicKey.Bytes()
		text := base64.RawURLEncoding.EncodeToString
		response = said{"keys": []said{{"kty": "EC", "crv": "P-256", "x": text(point[1:33]), "y": text(point[33:])}}}
	case "/token":
		response = m.redeem(r)
		if response["error"] != nil {
			w.WriteHeader(http.StatusBadRequest)
		}
	}
	_ = json.NewEncoder(w).Encode(response)
}

func (m *mock) redeem(r *http.Request) said {
	if _, secret, _ := r.BasicAuth(); secret != "secret" && r.FormValue("client_secret") != "secret" {
		return said{"error": "invalid_client"}
	}
	if r.FormValue("code") != "code" || r.FormValue("redirect_uri") != m.asked.Get("redirect_uri") ||
		oauth2.S256ChallengeFromVerifier(r.FormValue("code_verifier")) != m.asked.Get("code_challenge") {
		return said{"error": "invalid_grant"}
	}
	all := jwt.MapClaims{"iss": m.URL, "aud": "usher", "sub": "7", "exp": time.Now().Add(time.Minute).Unix(), "nonce": m.asked.Get("nonce")}
	maps.Copy(all, m.token)
	signed, _ := jwt.NewWithClaims(jwt.SigningMethodES256, all).SignedString(m.signer)
	return said{"access_token": "a", "token_type": "Bearer", "id_token": signed}
}

func (m *mock) config(t *testing.T) Config {
	c := Config{Issuer: m.URL, ClientID: "usher", ClientSecret: func() string { return "secret" }}
	for _, text := range []string{"it=admin", "cn=hall,dc=example=box-office:hall", "arena=box-office:arena,foyer", "tills=box-office", "auditors=viewer"} {
		g, err := ParseGroup(text)
		if err != nil {
			t.Fatal(err)
		}
		c.Groups = append(c.Groups, g)
	}
	return c
}

// signIn begins at one node and ends at another.
func (m *mock) signIn(t *testing.T, c Config, meanwhile func(*access.SignInAttempt)) (access.Person, error) {
	a := access.SignInAttempt{RedirectURL: "https://office.example/console/sign-in", State: "state", Nonce: "nonce", Verifier: strings.Repeat("v", 64)}
	first, err := New(c)
	if err != nil {
		t.Fatal(err)
	}
	address, err := first.URL(t.Context(), a)
	if err != nil {
		return access.Person{}, err
	}
	page, _ := url.Parse(address)
	m.asked = page.Query()
	if m.asked.Get("state") != a.State || m.asked.Get("code_challenge_method") != "S256" || strings.Contains(address, a.Verifier) {
		t.Errorf("the browser goes to %s", address)
	}
	if meanwhile != nil {
		meanwhile(&a)
	}
	second, _ := New(c)
	return second.Identify(t.Context(), a, "code")
}

func TestGroupsBecomeRoles(t *testing.T) {
	const hall = "cn=hall,dc=example"
	person := func(name string, role access.Role, venues ...string) access.Person {
		return access.Person{Name: name, Role: role, Venues: venues, Subject: "7"}
	}
	for name, c := range map[string]struct {
		token, details said
		claim          string
		want           access.Person
	}{
		"one group, as a text":               {token: said{"email": "ada@example.com", "groups": "it"}, want: person("ada@example.com", access.Admin)},
		"the venues of one role add up":      {token: said{"groups": []string{hall, "arena"}}, want: person("7", access.BoxOffice, "arena", "foyer", "hall")},
		"a group without venues has all":     {token: said{"groups": []string{hall, "tills"}}, want: person("7", access.BoxOffice)},
		"a weaker role does not add venues":  {token: said{"groups": []any{said{}, "auditors", hall}}, want: person("7", access.BoxOffice, "hall")},
		"an unverified address is not used":  {token: said{"email": "boss@example.com", "email_verified": false, "preferred_username": "eve", "groups": "it"}, want: person("eve (7)", access.Admin)},
		"a username cannot pass for another": {token: said{"preferred_username": "boss@example.com", "groups": "it"}, want: person("boss@example.com (7)", access.Admin)},
		"a long username keeps the subject":  {token: said{"preferred_username": strings.Repeat("a", 70), "groups": "it"}, want: person(strings.Repeat("a", 60)+" (7)", access.Admin)},
		"a long name is cut":                 {token: said{"email": strings.Repeat("語", 70), "groups": "it"}, want: person(strings.Repeat("語", 42), access.Admin)},
		"a nested claim":                     {token: said{"realm_access": said{"roles": []string{"it"}}}, claim: "realm_access.roles", want: person("7", access.Admin)},
		"a claim that is named by a URL":     {token: said{"https://a.example/groups": []string{"it"}}, claim: "https://a.example/groups", want: person("7", access.Admin)},
		"only the UserInfo endpoint has all": {details: said{"email": "ada@example.com", "groups": []string{"auditors"}}, want: person("ada@example.com", access.Viewer)},
	} {
		m := newMock(t)
		m.token = c.token
		maps.Copy(m.details, c.details)
		cfg := m.config(t)
		cfg.GroupsClaim = c.claim
		if got, err := m.signIn(t, cfg, nil); err != nil || !reflect.DeepEqual(got, c.want) || got.Validate() != nil {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
}

func TestWhoIsRejected(t *testing.T) {
	for name, c := range map[string]struct {
		change func(m *mock, a *access.SignInAttempt)
		want   error
	}{
		"in no mapped group": {func(m *mock, _ *access.SignInAttempt) { m.token["groups"] = []string{"IT"} }, access.ErrForbidden},
		"another verifier":   {func(_ *mock, a *access.SignInAttempt) { a.Verifier += "x" }, access.ErrUnauthenticated},
		"another nonce":      {func(m *mock, _ *access.SignInAttempt) { m.token["nonce"] = "old" }, access.ErrUnauthenticated},
		"another audience":   {func(m *mock, _ *access.SignInAttempt) { m.token["aud"] = "wiki" }, access.ErrUnauthenticated},
		"another party":      {func(m *mock, _ *access.SignInAttempt) { m.token["azp"] = "wiki" }, access.ErrUnauthenticated},
		"another issuer":     {func(m *mock, _ *access.SignInAttempt) { m.token["iss"] = m.URL + "/other" }, access.ErrUnauthenticated},
		"another signer":     {func(m *mock, _ *access.SignInAttempt) { m.signer = newKey() }, access.ErrUnauthenticated},
		"expired":            {func(m *mock, _ *access.SignInAttempt) { m.token["exp"] = 1 }, access.ErrUnauthenticated},
		"another user":       {func(m *mock, _ *access.SignInAttempt) { m.details["sub"] = "8" }, access.ErrUnauthenticated},
	} {
		m := newMock(t)
		m.token = said{"groups": "it"}
		if _, err := m.signIn(t, m.config(t), func(a *access.SignInAttempt) { c.change(m, a) }); !errors.Is(err, c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestFailuresAreNotThePersons(t *testing.T) {
	m := newMock(t)
	c := m.config(t)
	c.ClientSecret = func() string { return "outdated" }
	_, wrongSecret := m.signIn(t, c, nil)
	m.Config.Handler = http.NotFoundHandler()
	_, gone := m.signIn(t, c, nil)
	for _, err := range []error{wrongSecret, gone} {
		if err == nil || errors.Is(err, access.ErrUnauthenticated) || errors.Is(err, access.ErrForbidden) || strings.Contains(err.Error(), "outdated") {
			t.Error(err)
		}
	}
}

func TestInvalidSettings(t *testing.T) {
	for _, text := range []string{"staff", "=door", "a=gateway", "a=buyer", "a=admin:hall", "a=door:", "a=door:two words"} {
		if g, err := ParseGroup(text); err == nil {
			t.Errorf("%s: %+v", text, g)
		}
	}
	groups := []Group{{Name: "it", Role: access.Admin}}
	for _, c := range []Config{
		{Issuer: "http://login.example", ClientID: "usher", Groups: groups}, {Issuer: "https://login.example", Groups: groups}, {Issuer: "https://login.example", ClientID: "usher"},
	} {
		if _, err := New(c); err == nil {
			t.Errorf("%+v is accepted", c)
		}
	}
}
