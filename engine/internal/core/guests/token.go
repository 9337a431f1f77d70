package guests

import (
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/raftfsm/directory"
)

// This file signs the JWTs of guests, buyers without an account. They have the form of the tokens that a shop signs for its own
// buyers, but the key is derived from the cluster's secret.

// KeyPrefix begins the key id (kid) of the cluster's own tokens. The secret's revision follows it. It begins like the id of an API
// key, so that gateways of all releases treat it as one. It cannot collide with a real API key, whose id has no second underscore.
const KeyPrefix = "key_guests_"

// neverExpires is the expiry of the present signing key.
const neverExpires = 0

// tokenPrefix is the text with which every token from Sign begins: the start of its JWT header, in base64. That start has 33 bytes, a
// multiple of 3, so its encoding does not depend on the bytes that follow.
var tokenPrefix = base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"HS256","kid":"` + KeyPrefix))

// IsToken reports whether a bearer token looks like a result of Sign, valid or not.
func IsToken(token string) bool { return strings.HasPrefix(token, tokenPrefix) }

// Keys returns the secret's signing keys in the form of shops' keys, so that the same code verifies the tokens of both. After a
// rotation with an overlap, it includes the previous key. s may be nil.
func Keys(s *directory.GuestSecret) (keys []*directory.Key) {
	if s != nil {
		keys = append(keys, keyOf(&s.Signing, s.Revision, neverExpires))
		if s.OldUntil != 0 {
			keys = append(keys, keyOf(&s.Old, s.Revision-1, s.OldUntil))
		}
	}
	return keys
}

// keyOf returns the key of one revision of the secret. expires is in Unix milliseconds, or 0 for never.
func keyOf(secret *[32]byte, revision uint32, expires int64) *directory.Key {
	return &directory.Key{ID: fmt.Sprint(KeyPrefix, revision), Name: "guests", Signing: string(mac(secret, "token")), Expires: expires}
}

// Claims is the payload of a token.
type Claims struct {
	jwt.RegisteredClaims
	Venues   []string `json:"venues"` // the buyer counts against the limits of the first venue's organizer
	Events   []string `json:"events,omitempty"`
	Channels []string `json:"channels,omitempty"`
	Booking  string   `json:"usher_booking,omitempty"`
	Email    string   `json:"usher_email,omitempty"` // the address that the guest has confirmed
}

// Sign returns a buyer's token.
func Sign(s *directory.GuestSecret, c Claims) (string, error) {
	key := keyOf(&s.Signing, s.Revision, neverExpires)
	token := jwt.NewWithClaims(jwt.SigningMethodHS256, c)
	token.Header["kid"] = key.ID
	return token.SignedString([]byte(key.Signing))
}
