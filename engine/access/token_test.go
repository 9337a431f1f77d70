package access_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/guest"
)

// shop signs tokens with any payload. Its first token has been verified, so its header is known.
type shop struct {
	*access.Access
	key   access.Created
	clock *enginetest.Clock
}

func newShop(t testing.TB) shop { return newShopFor(t, "") }

func newShopFor(t testing.TB, audience string) shop {
	s := shop{clock: enginetest.NewClock(today)}
	s.Access = enginetest.Open(t, enginetest.WithClock(s.clock), func(c *engine.Config) { c.TokenAudience = audience }).Access()
	var err error
	s.key, err = s.Create(t.Context(), access.NewKey{Name: "web", Role: access.Shop, Venues: []string{"hall"}})
	if err == nil {
		_, err = s.Recognise(t.Context(), s.sign(payloadWith(`"aud":"usher"`)))
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func (s shop) sign(payload string) string { return s.signWith("", payload) }

// signWith signs a token whose header ends with further parameters.
func (s shop) signWith(header, payload string) string {
	encode := base64.RawURLEncoding.EncodeToString
	signed := encode([]byte(`{"alg":"HS256","kid":"`+s.key.KeyID+`"`+header+`}`)) + "." + encode([]byte(payload))
	mac := hmac.New(sha256.New, []byte(s.key.SigningKey))
	mac.Write([]byte(signed))
	return signed + "." + encode(mac.Sum(nil))
}

// payloadWith returns a valid payload that ends with further claims.
func payloadWith(more string) string {
	return fmt.Sprintf(`{"sub":"ann","exp":%d,"venues":"hall",%s}`, today.Add(time.Hour).Unix(), more)
}

func at(claim string, fromToday time.Duration) string {
	return fmt.Sprintf(`"%s":%d`, claim, today.Add(fromToday).Unix())
}

// usualClaims must not need the library.
var usualClaims = []string{
	at("iat", 0), at("nbf", time.Minute), at("exp", time.Second), `"sub":"Åsa"`, "\"sub\":\"A\u030asa\"", `"events":["hall:2030-06-01","hall:2030-06-02"]`,
	`"tier":"gold","channels":["club"],"origin":"https://shop.example/"`, `"iss":"shop","aud":["usher"],"jti":"7"`, `"events":[]`, `"venues":["o2","hall"]`,
	` "email": "ann@shop.example", "email_verified": true, "user_id": 7, "roles": [ "a" , "b" ], "plan": null `,
	`"sub":4711`, `"sub": 18446744073709551617`, `"events":null,"channels":null,"tier":null,"origin":null,"aud":null,"iss":null`, `"tier":"gold","tier":null`,
}

// FuzzFastPath signs a payload, and may then overwrite a part of the token. What the fast path accepts, the library must accept as
// the same buyer. All other tokens go to the library anyway.
func FuzzFastPath(f *testing.F) {
	for _, more := range append([]string{
		at("nbf", 61*time.Second), at("exp", -time.Minute), at("exp", 24*time.Hour+61*time.Second), at("EXP", -time.Hour), at("exp", time.Hour) + ".5",
		`"exp":0`, `"exp":null`, `"exp":"1"`, `"exp":1e10`, `"iat":01`, `"iat":-1`, `"iat":"x"`, `"iat":`, `"nbf":99999999999999999999`, `"sub":""`, `"sub":null`,
		`"sub":"usher-guest-c1"`, `"sub":"usher-queue-00"`, `"usher_booking":"book_1"`, `"usher_booking":1`, `"usher_email":"a@example.org"`, `"usher_email":1`,
		`"sub":07`, `"sub":-7`, `"sub":7.0`, `"sub":7e1`, `"sub":0`, `"venues":null`, `"events":[null]`, `"events":nulls`, `"aud":"usher"`, `"aud":"usher","aud":null`, at("exp", 0),
		`"Sub":"bob"`, `"ſub":"bob"`, `"\u0073ub":"bob"`, `"sub":"a\nb"`, "\"sub\":\"a\tb\"", "\"sub\":\"\xff\"", `"iss":1`, `"aud":[1]`, `"aud":null`, `"events":null`,
		`"events":["a",]`, `"events":["a","b"],"events":["c"]`, `"events":["a"],"events":[]`, `"venues":"o2"`, `"venues":[]`, `"x":{"sub":"bob"}`, `"x":truefalse`, ``, `"x":1}`,
		`"events":["a"` + strings.Repeat(`,"a"`, 100) + `]`, `"x":"` + strings.Repeat("x", access.MaxToken) + `"`,
	}, usualClaims...) {
		f.Add(payloadWith(more), uint(0), "")
	}
	f.Add(`{"sub":"ann","venues":"hall"}`, uint(0), "")
	for back := range uint(200) {
		f.Add(payloadWith(`"jti":"1"`), back, "A.\n="[back%4:][:1])
	}
	shops := []shop{newShop(f), newShopFor(f, "usher")}
	f.Fuzz(func(t *testing.T, payload string, back uint, over string) {
		for _, s := range shops {
			token := s.sign(payload)
			from := len(token) - int(back%uint(len(token)))
			token = token[:from] + over + token[min(from+len(over), len(token)):]
			if got := access.VerifyFast(s.Access, token); got != nil {
				if want, err := access.VerifyLibrary(s.Access, t.Context(), token); !reflect.DeepEqual(got, want) {
					t.Fatalf("%s\nis accepted as %+v\nthe library says %+v, %v", payload, got, want, err)
				}
			}
		}
	})
}

func TestUsualTokensTakeTheFastPath(t *testing.T) {
	s := newShop(t)
	for _, more := range usualClaims {
		if access.VerifyFast(s.Access, s.sign(payloadWith(more))) == nil {
			t.Errorf("a token with %s needs the library", more)
		}
	}
}

func TestFastPathSeesExpiryAndRevocation(t *testing.T) {
	s := newShop(t)
	short, long := s.sign(payloadWith(at("exp", time.Minute))), s.sign(payloadWith(`"jti":"long"`))
	for _, token := range []string{short, long} {
		if _, err := s.Recognise(t.Context(), token); err != nil {
			t.Fatal(err)
		}
	}
	s.clock.Advance(time.Minute)
	refused(t, s.Access, short, "expired at")
	if _, err := s.Revoke(t.Context(), s.key.KeyID); err != nil {
		t.Fatal(err)
	}
	refused(t, s.Access, long, "is revoked")
	refused(t, s.Access, s.sign(payloadWith(`"jti":"new"`)), "is revoked")
}

// paths returns the buyer as each path reads the token.
func (s shop) paths(t *testing.T, token string) []*access.Identity {
	t.Helper()
	slow, err := access.VerifyLibrary(s.Access, t.Context(), token)
	fast := access.VerifyFast(s.Access, token)
	if err != nil || fast == nil {
		t.Fatalf("the fast path reads %+v; the library: %v", fast, err)
	}
	return []*access.Identity{slow, fast}
}

func TestNullClaimsAreAbsent(t *testing.T) {
	s := newShop(t)
	for _, more := range []string{`"events":null,"channels":null`, `"events":["hall:2030-06-01"],"venues":null`} {
		for _, i := range s.paths(t, s.sign(payloadWith(more))) {
			if !i.Reaches("hall:2030-06-01") || i.Reaches("o2:2030-06-01") || len(i.Channels) > 0 {
				t.Errorf("%s is read as %+v", more, i)
			}
		}
	}
	refused(t, s.Access, s.sign(payloadWith(`"events":null,"venues":null`)), "no events or venues")
}

func TestNumericSubject(t *testing.T) {
	s := newShop(t)
	const id = "9007199254740993" // a float64 would round it to the id of another buyer
	token := s.sign(payloadWith(`"sub":` + id))
	for _, i := range s.paths(t, token) {
		if i.Holder != id {
			t.Errorf("the holder is %q", i.Holder)
		}
	}
}

func TestErrorNamesTheClaimOfAWrongType(t *testing.T) {
	s := newShop(t)
	for claim, value := range map[string]string{"sub": "1.5", "events": "[7]", "venues": "{}", "tier": "1", "jti": "7", "aud": "7", "nbf": `"soon"`} {
		token := s.sign(payloadWith(`"` + claim + `":` + value))
		refused(t, s.Access, token, " "+claim)
		if !access.IsOurs(token) {
			t.Errorf("with a wrong %s, the token counts as another system's", claim)
		}
	}
}

func TestAudience(t *testing.T) {
	ignoring := newShop(t)
	checking := newShopFor(t, "usher")
	for _, more := range []string{`"aud":"usher"`, `"aud":["crm","usher"]`} {
		checking.paths(t, checking.sign(payloadWith(more)))
	}
	for _, more := range []string{`"aud":"crm"`, `"aud":["Usher"]`, `"aud":[]`, `"aud":null`, `"jti":"no aud"`} {
		ignoring.paths(t, ignoring.sign(payloadWith(more)))
		refused(t, checking.Access, checking.sign(payloadWith(more)), "aud")
	}
}

func TestCriticalHeaderIsRejected(t *testing.T) {
	s := newShop(t)
	for range 2 { // the fast path must not learn the header
		refused(t, s.Access, s.signWith(`,"crit":["region"],"region":"eu"`, payloadWith(`"jti":"1"`)), "crit")
	}
}

func TestOnlyNotBeforeHasLeeway(t *testing.T) {
	s := newShop(t)
	for more, valid := range map[string]bool{
		at("exp", time.Second): true, at("exp", 0): false, at("exp", -59*time.Second): false, at("nbf", time.Minute): true, at("nbf", 61*time.Second): false,
	} {
		token := s.sign(payloadWith(more))
		if _, err := access.VerifyLibrary(s.Access, t.Context(), token); (err == nil) != valid || (access.VerifyFast(s.Access, token) != nil) != valid {
			t.Errorf("%s: a path does not say %t; the library: %v", more, valid, err)
		}
	}
}

func TestGuestTokensTakeTheFastPath(t *testing.T) {
	e := enginetest.Open(t)
	hall, err := e.Event(t.Context(), enginetest.Hall(t, e))
	if err == nil {
		hall, err = e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "club", EventDate: "2099-01-01", ChartID: hall.ChartID, Prices: hall.Prices, GuestCheckout: true})
	}
	if err != nil {
		t.Fatal(err)
	}
	ann, err := boxoffice.Of(e).GuestToken(t.Context(), guest.Request{EventID: hall.EventID})
	if err != nil || !access.IsOurs(ann.Token) || !access.IsGuestToken(ann.Token) {
		t.Fatalf("got %+v, %v", ann, err)
	}
	want, err := access.VerifyLibrary(e.Access(), t.Context(), ann.Token)
	if got := access.VerifyFast(e.Access(), ann.Token); !got.IsGuest() || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v; the library says %+v, %v", got, want, err)
	}
}
