package access

import (
	"encoding/base64"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/raftfsm/directory"
)

// claims is the payload of a buyer's JWT. A claim that is null counts as absent.
type claims struct {
	jwt.RegisteredClaims
	Subject  subject `json:"sub"`
	Audience texts   `json:"aud"`
	Events   texts   `json:"events"`
	Venues   texts   `json:"venues"`
	Tier     string  `json:"tier"`
	Channels texts   `json:"channels"`
	Origin   string  `json:"origin"`
	Booking  string  `json:"usher_booking"` // ignored in a shop's token
	Email    string  `json:"usher_email"`   // ignored in a shop's token
}

// subject accepts a whole number too, because many shops number their customers.
type subject string

func (s *subject) UnmarshalJSON(data []byte) error {
	if strings.Trim(string(data), "0123456789") == "" {
		*s = subject(data)
		return nil
	}
	return json.Unmarshal(data, (*string)(s))
}

type texts []string

func (t *texts) UnmarshalJSON(data []byte) error {
	if data[0] == '"' {
		*t = texts{""}
		return json.Unmarshal(data, &(*t)[0])
	}
	*t = nil
	return json.Unmarshal(data, (*[]string)(t))
}

// malformed says why a JWT cannot be decoded. It decodes the claims again with json/v2, whose errors say where they arose.
func malformed(token string) string {
	_, rest, _ := strings.Cut(token, ".")
	encoded, _, _ := strings.Cut(rest, ".")
	payload, _ := base64.RawURLEncoding.DecodeString(encoded) // after an error, the JSON is cut short
	err := jsonv2.Unmarshal(payload, new(claims), jsontext.AllowDuplicateNames(true))
	wrong, ok := errors.AsType[*jsonv2.SemanticError](err)
	if !ok || wrong.JSONPointer == "" {
		return "the token must have three parts in base64url without padding, and claims in a JSON object"
	}
	name := slices.Collect(wrong.JSONPointer.Tokens())[0]
	want := "a string"
	switch name {
	case "sub":
		want = "a string, or a whole number without a sign"
	case "aud", "events", "venues", "channels":
		want = "a string or a list of strings"
	case "exp", "nbf", "iat":
		want = "a number"
	}
	return fmt.Sprintf("the token's %s must be %s", name, want)
}

// identity returns the buyer whom the claims describe, who never has more access than the signing key.
func (c *claims) identity(keys *ring, key *directory.Key, audience string, now time.Time) (*Identity, error) {
	switch {
	case c.Subject == "":
		return nil, errors.New("the token has no sub, which names the holder")
	case audience != "" && !slices.Contains(c.Audience, audience):
		return nil, fmt.Errorf("the token's aud does not include %q", audience)
	case !now.Before(c.ExpiresAt.Time):
		return nil, fmt.Errorf("the token expired at %s", c.ExpiresAt.UTC().Format(time.RFC3339))
	case c.ExpiresAt.After(now.Add(maxTokenLife + clockSkew)):
		return nil, errors.New("the token's exp is more than 24 hours ahead")
	case len(c.Events) == 0 && len(c.Venues) == 0:
		return nil, errors.New("the token has no events or venues in its scope")
	case max(len(c.Events), len(c.Venues), len(c.Channels)) > maxScope:
		return nil, fmt.Errorf("the token has a list of more than %d events, venues or channels", maxScope)
	}
	buyer := &Identity{
		Role: Buyer, KeyID: key.ID, Name: key.Name, Events: c.Events, Venues: c.Venues, Organizer: organizerOf(key.Venues),
		Holder: norm.NFC.String(string(c.Subject)), // as the engine stores and compares it
		Tier:   c.Tier, Channels: c.Channels, Origin: strings.TrimSuffix(c.Origin, "/"), Expires: c.ExpiresAt.Time,
	}

	if len(key.Venues) > 0 {
		isForeign := func(venue string) bool { return !slices.Contains(key.Venues, venue) }
		if len(buyer.Venues) == 0 {
			buyer.Venues = key.Venues
		} else {
			buyer.Venues = slices.DeleteFunc(slices.Clone(buyer.Venues), isForeign)
		}
		if len(buyer.Venues) == 0 {
			return nil, errors.New("the token names venues outside its key's scope")
		}
	}
	if err := keys.applyIssuer(buyer, c.Booking, c.Email); err != nil {
		return nil, err
	}
	return buyer, nil
}
