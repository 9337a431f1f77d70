package client

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"strings"
	"time"
)

// Buyer holds a token's claims. It requires HolderID, and Events or Venues. If both are set, both must match.
type Buyer struct {
	HolderID string   `json:"sub"`                // your shop's id for the buyer
	Events   []string `json:"events,omitempty"`   // the events that the token is valid for
	Venues   []string `json:"venues,omitempty"`   // the venues that the token is valid for
	Tier     string   `json:"tier,omitempty"`     // the tier of the waiting room that the buyer may join
	Channels []string `json:"channels,omitempty"` // the channels whose seats the buyer may claim
	Origin   string   `json:"origin,omitempty"`   // the only web origin allowed to send the token, such as https://shop.example
	Audience string   `json:"aud,omitempty"`      // the server's --token-audience, if it has one

	For time.Duration `json:"-"` // the token's lifetime: one hour if 0, and at most 24 hours
}

// BuyerToken signs a token that a buyer's browser uses to call Usher. It does not contact the server. keyID and
// signingKey must belong to a key with the shop role.
func BuyerToken(keyID, signingKey string, buyer Buyer) (string, error) {
	keyID = strings.TrimSpace(keyID)
	signingKey = strings.TrimSpace(signingKey)
	buyer.For = cmp.Or(buyer.For, time.Hour)
	switch {
	case !strings.HasPrefix(keyID, "key_"):
		return "", errors.New("usher: keyID must be the id of a key: key_…")
	case !strings.HasPrefix(signingKey, "usig_"):
		return "", errors.New("usher: signingKey must be the signing key of a key with the shop role: usig_…")
	case buyer.HolderID == "":
		return "", errors.New("usher: a token needs a HolderID")
	case len(buyer.Events)+len(buyer.Venues) == 0:
		return "", errors.New("usher: a token needs Events or Venues")
	case buyer.For < time.Second || buyer.For > 24*time.Hour:
		return "", errors.New("usher: For must be between one second and 24 hours")
	}
	claims := struct {
		Buyer
		End int64 `json:"exp"`
	}{buyer, time.Now().Add(buyer.For).Unix()}
	signed := tokenSegment(map[string]string{"alg": "HS256", "typ": "JWT", "kid": keyID}) + "." + tokenSegment(claims)
	return signed + "." + base64.RawURLEncoding.EncodeToString(sign([]byte(signingKey), signed)), nil
}

func tokenSegment(v any) string {
	text, _ := json.Marshal(v) // cannot fail: there are only strings and a number
	return base64.RawURLEncoding.EncodeToString(text)
}

func sign(key []byte, text string) []byte {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(text))
	return mac.Sum(nil)
}
