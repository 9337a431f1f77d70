package access_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
)

var today = time.Date(2030, 5, 1, 12, 0, 0, 0, time.UTC)

func open(t *testing.T) (*access.Access, *enginetest.Clock) {
	clock := enginetest.NewClock(today)
	return enginetest.Open(t, enginetest.WithClock(clock)).Access(), clock
}

func create(t *testing.T, a *access.Access, n access.NewKey) access.Created {
	t.Helper()
	made, err := a.Create(t.Context(), n)
	if err != nil {
		t.Fatal(err)
	}
	return made
}

func refused(t *testing.T, a *access.Access, token, why string) {
	t.Helper()
	if i, err := a.Recognise(t.Context(), token); !errors.Is(err, access.ErrUnauthenticated) || !strings.Contains(err.Error(), why) {
		t.Errorf("recognised as %+v, error %v; it must say %q", i, err, why)
	}
}

// A stopped node keeps the keys that it has read. It must not call a newer one wrong, because a client then gives up instead of
// trying another node.
func TestStoppedNodeRefusesNoNewKey(t *testing.T) {
	e := enginetest.Open(t)
	a := e.Access()
	known := create(t, a, access.NewKey{Name: "known", Role: access.Shop})
	if _, err := a.Recognise(t.Context(), known.Secret); err != nil {
		t.Fatal(err)
	}
	made := create(t, a, access.NewKey{Name: "new", Role: access.Shop})
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := a.Recognise(t.Context(), made.Secret); errors.Is(err, access.ErrUnauthenticated) {
		t.Error(err)
	}
}

func TestKey(t *testing.T) {
	a, clock := open(t)
	if has, err := a.HasKeys(); has || err != nil {
		t.Error(has, err)
	}
	made := create(t, a, access.NewKey{Name: " web shop ", Role: "Shop", Venues: []string{"hall", "hall", " arena"}, Expires: today.Add(time.Hour)})
	if made.Name != "web shop" || made.Role != access.Shop || strings.Join(made.Venues, " ") != "hall arena" || made.Status != access.Active || !made.CreatedAt.Equal(today) {
		t.Errorf("%+v", made)
	}
	if len(made.SigningKey) < 32 {
		t.Errorf("a signing key of %d bytes", len(made.SigningKey))
	}
	i, err := a.Recognise(t.Context(), made.Secret)
	if err != nil || i.KeyID != made.KeyID || i.Role != access.Shop || !i.Reaches("hall:2030-06-01") || i.Reaches("o2:2030-06-01") {
		t.Errorf("%+v %v", i, err)
	}
	refused(t, a, made.Secret+"x", "no key has this secret")
	refused(t, a, strings.Replace(made.Secret, "_", "-", 1), "neither a key's secret nor a JWT")
	refused(t, a, "usk_abc", "incomplete")
	refused(t, a, made.SigningKey, "neither a key's secret nor a JWT")
	clock.Advance(time.Hour)
	refused(t, a, made.Secret, "expired at 2030-05-01T13:00:00Z")
	if err := a.StillValid(i); !errors.Is(err, access.ErrUnauthenticated) {
		t.Error(err)
	}
	other := create(t, a, access.NewKey{Name: "door", Role: access.BoxOffice})
	if other.SigningKey != "" {
		t.Error("a box office can sign tokens")
	}
	if k, err := a.Revoke(t.Context(), other.KeyID); err != nil || k.Status != access.Revoked {
		t.Errorf("%+v %v", k, err)
	}
	refused(t, a, other.Secret, "is revoked")
	if _, err := a.Revoke(t.Context(), "key_none"); !errors.Is(err, access.ErrUnknownKey) {
		t.Error(err)
	}
	all, err := a.Keys(t.Context())
	if err != nil || len(all) != 2 || all[0].Status != access.Expired || all[1].Status != access.Revoked || all[0].LastUsedAt.IsZero() {
		t.Errorf("%+v %v", all, err)
	}
}

func TestKeysThatCannotBe(t *testing.T) {
	a, _ := open(t)
	for field, n := range map[string]access.NewKey{
		"name":       {Name: " ", Role: access.Shop},
		"role":       {Name: "x", Role: "boss"},
		"venues[0]":  {Name: "x", Role: access.Shop, Venues: []string{"a b"}},
		"venues":     {Name: "x", Role: access.Admin, Venues: []string{"a"}},
		"expires_at": {Name: "x", Role: access.Shop, Expires: today},
	} {
		var wrong *access.FieldError
		if _, err := a.Create(t.Context(), n); !errors.As(err, &wrong) || wrong.Field != field {
			t.Errorf("%s: %v", field, err)
		}
	}
	if _, err := a.Create(t.Context(), access.NewKey{Name: "x", Role: access.Buyer}); err == nil || !strings.Contains(err.Error(), "signing key") {
		t.Error(err)
	}
}

func TestBuyersToken(t *testing.T) {
	a, clock := open(t)
	shop := create(t, a, access.NewKey{Name: "web", Role: access.Shop, Venues: []string{"hall"}})
	viewer := create(t, a, access.NewKey{Name: "board", Role: access.Viewer})
	sign := func(kid, key string, method jwt.SigningMethod, c jwt.MapClaims) string {
		token := jwt.NewWithClaims(method, c)
		if kid != "" {
			token.Header["kid"] = kid
		}
		text, err := token.SignedString([]byte(key))
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	soon := today.Add(time.Hour).Unix()
	good := sign(shop.KeyID, shop.SigningKey, jwt.SigningMethodHS256, jwt.MapClaims{"sub": "ann", "exp": soon, "events": "hall:2030-06-01", "tier": "gold"})
	for range 2 { // the second time from memory
		i, err := a.Recognise(t.Context(), good)
		if err != nil || i.Role != access.Buyer || i.Holder != "ann" || i.Tier != "gold" || !i.Reaches("hall:2030-06-01") || i.Reaches("hall:2030-06-02") || i.Scope() != "web\x00ann" {
			t.Fatalf("%+v %v", i, err)
		}
	}
	for _, c := range []struct {
		why    string
		kid    string
		key    string
		method jwt.SigningMethod
		claims jwt.MapClaims
	}{
		{"signing_key of its kid", shop.KeyID, shop.SigningKey + "x", jwt.SigningMethodHS256, jwt.MapClaims{"sub": "ann", "exp": soon, "venues": "hall"}},
		{"HS256", shop.KeyID, shop.SigningKey, jwt.SigningMethodHS512, jwt.MapClaims{"sub": "ann", "exp": soon, "venues": "hall"}},
		{"no kid", "", shop.SigningKey, jwt.SigningMethodHS256, jwt.MapClaims{"sub": "ann", "exp": soon, "venues": "hall"}},
		{"not the key_id", "key_none", shop.SigningKey, jwt.SigningMethodHS256, jwt.MapClaims{"sub": "ann", "exp": soon, "venues": "hall"}},
		{"not the key_id", viewer.KeyID, "", jwt.SigningMethodHS256, jwt.MapClaims{"sub": "ann", "exp": soon, "venues": "hall"}},
		{"no sub", shop.KeyID, shop.SigningKey, jwt.SigningMethodHS256, jwt.MapClaims{"exp": soon, "venues": "hall"}},
		{"no exp", shop.KeyID, shop.SigningKey, jwt.SigningMethodHS256, jwt.MapClaims{"sub": "ann", "venues": "hall"}},
		{"24 hours", shop.KeyID, shop.SigningKey, jwt.SigningMethodHS256, jwt.MapClaims{"sub": "ann", "exp": today.Add(25 * time.Hour).Unix(), "venues": "hall"}},
		{"no events or venues", shop.KeyID, shop.SigningKey, jwt.SigningMethodHS256, jwt.MapClaims{"sub": "ann", "exp": soon}},
		{"venues outside its key's scope", shop.KeyID, shop.SigningKey, jwt.SigningMethodHS256, jwt.MapClaims{"sub": "ann", "exp": soon, "venues": []string{"o2"}}},
	} {
		refused(t, a, sign(c.kid, c.key, c.method, c.claims), c.why)
	}
	// Events of venues that the key does not have are out of reach, though the token is good.
	foreign := sign(shop.KeyID, shop.SigningKey, jwt.SigningMethodHS256, jwt.MapClaims{"sub": "ann", "exp": soon, "events": []string{"o2:2030-06-01"}})
	if i, err := a.Recognise(t.Context(), foreign); err != nil || i.Reaches("o2:2030-06-01") {
		t.Errorf("%+v %v", i, err)
	}
	clock.Advance(time.Hour)
	refused(t, a, good, "expired at")
	late := sign(shop.KeyID, shop.SigningKey, jwt.SigningMethodHS256, jwt.MapClaims{"sub": "ann", "exp": clock.Now().Add(time.Hour).Unix(), "venues": "hall"})
	if _, err := a.Recognise(t.Context(), late); err != nil {
		t.Error(err)
	}
	if _, err := a.Revoke(t.Context(), shop.KeyID); err != nil {
		t.Fatal(err)
	}
	refused(t, a, late, "is revoked")
}

func TestAudit(t *testing.T) {
	a, _ := open(t)
	for _, reason := range []string{"a storm", "a mistake", strings.Repeat("ü", 1000)} {
		n, err := a.Begin(t.Context(), access.AuditEntry{KeyID: "key_a", Name: "door", Action: "POST /v1/events/hall:2030-06-01/seats", Reason: reason})
		if err != nil {
			t.Fatal(err)
		}
		if reason != "a mistake" {
			a.End(n, 200, "")
		}
	}
	read := func(q access.AuditQuery) access.AuditPage {
		t.Helper()
		page, err := a.Audit(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		return page
	}
	for deadline := time.Now().Add(10 * time.Second); ; time.Sleep(time.Millisecond) {
		page := read(access.AuditQuery{About: "hall:2030-06-01"})
		if len(page.Items) == 3 && page.Items[0].Status == 200 && page.Items[1].Status == 0 && page.Items[2].Status == 200 && page.Items[2].Reason == "a storm" {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("%+v", page)
		}
	}
	first := read(access.AuditQuery{Limit: 2})
	rest := read(access.AuditQuery{Limit: 2, After: first.Next})
	if len(first.Items) != 2 || len(rest.Items) != 1 || rest.Items[0].Reason != "a storm" || rest.Next != "" {
		t.Errorf("%+v %+v", first, rest)
	}
	if page := read(access.AuditQuery{KeyID: "key_b"}); len(page.Items) != 0 || page.Items == nil {
		t.Errorf("%+v", page)
	}
	var wrong *access.FieldError
	if _, err := a.Audit(context.Background(), access.AuditQuery{After: "x"}); !errors.As(err, &wrong) {
		t.Error(err)
	}
}
