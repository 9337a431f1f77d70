package guests

import (
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/raftfsm/directory"
)

// KeyPrefix, followed by the secret's revision, is the kid of the cluster's own tokens. It begins like the id of an API key, so
// that gateways of all releases treat it as one. It cannot collide with a real one, which has no second underscore.
const KeyPrefix = "key_guests_"

const neverExpires = 0

// tokenPrefix begins every token from Sign. It encodes 33 bytes, a multiple of 3, so it does not depend on the bytes that follow.
var tokenPrefix = base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"HS256","kid":"` + KeyPrefix))

// IsToken reports whether a bearer token looks like a result of Sign, valid or not.
func IsToken(token string) bool { return strings.HasPrefix(token, tokenPrefix) }

// Keys returns the signing keys in the form of shops' keys, so that the same code verifies the tokens of both. s may be nil.
func Keys(s *directory.GuestSecret) (keys []*directory.Key) {
	if s != nil {
		keys = append(keys, keyOf(&s.Signing, s.Revision, neverExpires))
		if s.OldUntil != 0 {
			keys = append(keys, keyOf(&s.Old, s.Revision-1, s.OldUntil))
		}
	}
	return keys
}

// keyOf takes expires in Unix milliseconds.
func keyOf(secret *[32]byte, revision uint32, expires int64) *directory.Key {
	return &directory.Key{ID: fmt.Sprint(KeyPrefix, revision), Name: "guests", Signing: string(mac(secret, "token")), Expires: expires}
}

type Claims struct {
	jwt.RegisteredClaims
	Venues   []string `json:"venues"` // the buyer counts against the limits of the first venue's organizer
	Events   []string `json:"events,omitempty"`
	Channels []string `json:"channels,omitempty"`
	Booking  string   `json:"usher_booking,omitempty"`
	Email    string   `json:"usher_email,omitempty"` // the address that the guest has confirmed
}

func Sign(s *directory.GuestSecret, c Claims) (string, error) {
	key := keyOf(&s.Signing, s.Revision, neverExpires)
	token := jwt.NewWithClaims(jwt.SigningMethodHS256, c)
	token.Header["kid"] = key.ID
	return token.SignedString([]byte(key.Signing))
}
