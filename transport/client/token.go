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

// Buyer is what a token says. It needs HolderID, and Events or Venues. With both, both must fit.
type Buyer struct {
	HolderID string   `json:"sub"`                // whoever the buyer is in your shop
	Events   []string `json:"events,omitempty"`   // the events for which the token is good
	Venues   []string `json:"venues,omitempty"`   // the venues for which it is good
	Tier     string   `json:"tier,omitempty"`     // the tier of the waiting room that the buyer may join
	Channels []string `json:"channels,omitempty"` // the channels whose seats the buyer may have
	Origin   string   `json:"origin,omitempty"`   // the website whose pages alone may send the token, such as https://shop.example

	For time.Duration `json:"-"` // how long the token is good: an hour if 0, and 24 hours at most
}

// BuyerToken signs a token with which a buyer's browser calls Usher. It asks no server. keyID and signingKey are those of a key
// with the role shop.
func BuyerToken(keyID, signingKey string, buyer Buyer) (string, error) {
	keyID, signingKey, buyer.For = strings.TrimSpace(keyID), strings.TrimSpace(signingKey), cmp.Or(buyer.For, time.Hour)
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
	signed := tokenPart(map[string]string{"alg": "HS256", "typ": "JWT", "kid": keyID}) + "." + tokenPart(claims)
	return signed + "." + base64.RawURLEncoding.EncodeToString(sign([]byte(signingKey), signed)), nil
}

func tokenPart(v any) string {
	text, _ := json.Marshal(v) // cannot fail: there are only strings and a number
	return base64.RawURLEncoding.EncodeToString(text)
}

func sign(key []byte, text string) []byte {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(text))
	return mac.Sum(nil)
}
