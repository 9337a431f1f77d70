package access

import (
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base32"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/raftfsm/directory"
)

// Key describes an API key, without its secret.
type Key struct {
	KeyID     string    `json:"key_id"`
	Name      string    `json:"name"`
	Role      Role      `json:"role"`
	Venues    []string  `json:"venues"` // never null; empty: all venues
	Status    string    `json:"status"` // active, expired or revoked
	CreatedAt time.Time `json:"created_at"`
	ExpiresAt time.Time `json:"expires_at,omitzero"` // zero: never
	RevokedAt time.Time `json:"revoked_at,omitzero"`
	// LastUsedAt is the key's last use on this node, since the node started.
	LastUsedAt time.Time `json:"last_used_at,omitzero"`
}

// The states of a key.
const (
	Active  = "active"
	Expired = "expired"
	Revoked = "revoked"
)

// NewKey is a request to create a key.
type NewKey struct {
	// Name identifies the key's owner. A replacement key should keep it, so that retries still get their original responses.
	Name string
	Role Role
	// Venues limits the key to these venues; empty: all.
	Venues []string
	// Expires is zero for never.
	Expires time.Time
	// By is the caller, whose namespace has IdempotencyKey. With that key, a retry gets [ErrAlreadyCreated] in place of a second key.
	By             *Identity
	IdempotencyKey string
}

// Created is a new key with its secrets, which cannot be retrieved again.
type Created struct {
	Key
	Secret string `json:"secret"`
	// SigningKey signs buyer tokens, and is the HMAC key as it is, not decoded. Only shop keys have one.
	SigningKey string `json:"signing_key,omitempty"`
}

// FieldError reports an invalid field in a request.
type FieldError struct{ Field, Problem string }

func (e *FieldError) Error() string { return "usher: " + e.Field + " " + e.Problem }

const (
	maxName = 64 // characters; a key has room for them in UTF-8

	idPrefix      = "key_"
	secretPrefix  = "usk_" // for secret scanners
	signingPrefix = "usig_"
	idLength      = 12 // letters of an id after its prefix: 60 random bits
)

func (n NewKey) checked(now time.Time) (*directory.Key, error) {
	name := norm.NFC.String(strings.TrimSpace(n.Name)) // two keys of one name share idempotency keys
	role, known := roleNamed(string(n.Role))
	switch {
	case name == "":
		return nil, &FieldError{"name", "is required: name the key's owner"}
	case !isValidKeyName(name):
		return nil, &FieldError{"name", fmt.Sprintf("must have 1 to %d printable characters", maxName)}
	case role == Buyer:
		return nil, &FieldError{"role", "cannot be buyer: create a key with the shop role, and sign buyer tokens with its signing key"}
	case !known:
		return nil, &FieldError{"role", fmt.Sprintf("%q is not one of %s", n.Role, roleList(Roles))}
	case role == Admin && len(n.Venues) > 0:
		return nil, &FieldError{"venues", "cannot restrict an admin key: use the shop role"}
	case role == Gateway && len(n.Venues) > 0:
		return nil, &FieldError{"venues", "cannot restrict a gateway key: it has no access to any venue"}
	case len(n.Venues) > directory.MaxKeyVenues:
		return nil, &FieldError{"venues", fmt.Sprintf("has %d venues; at most %d are allowed", len(n.Venues), directory.MaxKeyVenues)}
	case !n.Expires.IsZero() && !n.Expires.After(now):
		return nil, &FieldError{"expires_at", "is in the past: " + n.Expires.UTC().Format(time.RFC3339)}
	case !localtime.InRange(n.Expires):
		return nil, &FieldError{"expires_at", "is after the year 9999, in UTC: leave it out for a key that never expires"}
	}
	venues := make([]string, 0, len(n.Venues))
	for i, v := range n.Venues {
		v = strings.TrimSpace(v)
		if !chart.IsID(v) {
			return nil, &FieldError{fmt.Sprintf("venues[%d]", i), fmt.Sprintf("%q is not a valid venue_id: use 1 to 64 of A-Z a-z 0-9 . _ -", v)}
		}
		if !slices.Contains(venues, v) {
			venues = append(venues, v)
		}
	}
	return &directory.Key{Name: name, Role: string(role), Venues: venues}, nil
}

func isValidKeyName(name string) bool {
	printable := utf8.ValidString(name) && !strings.ContainsFunc(name, isHidden)
	fits := utf8.RuneCountInString(name) <= maxName && len(name) <= directory.MaxKeyText
	return printable && fits
}

func newID() string { return strings.ToLower(rand.Text()[:idLength]) }

// idOfRequest gives all attempts of a request the same id, so that the log accepts only one of them.
func idOfRequest(by *Identity, idempotencyKey string, fields ...string) string {
	if idempotencyKey == "" {
		return newID()
	}
	hash := input.Fingerprint(append([]string{by.Scope(), idempotencyKey}, fields...)...)
	return strings.ToLower(base32.StdEncoding.EncodeToString(hash[:])[:idLength])
}

// make returns the key to store, and the secrets to show once.
func (n NewKey) make(now time.Time) (*directory.Key, Created, error) {
	key, err := n.checked(now)
	if err != nil {
		return nil, Created{}, err
	}
	id := idOfRequest(n.By, n.IdempotencyKey, append([]string{"key", key.Name, key.Role, fmt.Sprint(n.Expires.Unix())}, key.Venues...)...)
	created := Created{Secret: secretPrefix + id + "_" + rand.Text()}
	key.ID = idPrefix + id
	key.Secret = sha256.Sum256([]byte(created.Secret))
	if Role(key.Role) == Shop {
		// 52 letters have 260 random bits. JWT libraries want at least 256 for HS256.
		created.SigningKey = signingPrefix + rand.Text() + rand.Text()
		key.Signing = created.SigningKey
	}
	if !n.Expires.IsZero() {
		key.Expires = n.Expires.UnixMilli()
	}
	return key, created, nil
}

func isHidden(c rune) bool { return !unicode.IsGraphic(c) }

func roleList(roles []Role) string {
	var all []string
	for _, r := range roles {
		all = append(all, string(r))
	}
	return strings.Join(all, ", ")
}

// idIn extracts the id from a secret, which it does not verify.
func idIn(prefix, secret string) (id string, ok bool) {
	rest, ok := strings.CutPrefix(secret, prefix)
	if !ok || len(rest) <= idLength || rest[idLength] != '_' {
		return "", false
	}
	return rest[:idLength], true
}

func hasSecret(k *directory.Key, secret string) bool {
	sum := sha256.Sum256([]byte(secret))
	return subtle.ConstantTimeCompare(sum[:], k.Secret[:]) == 1
}

func describeKey(k *directory.Key, now time.Time, used time.Time) Key {
	out := Key{
		KeyID: k.ID, Name: k.Name, Role: Role(k.Role), Venues: k.Venues, Status: Active,
		CreatedAt: timeOf(k.Created), ExpiresAt: timeOf(k.Expires), RevokedAt: timeOf(k.Revoked), LastUsedAt: used,
	}
	if out.Venues == nil {
		out.Venues = []string{}
	}
	switch {
	case k.Revoked > 0:
		out.Status = Revoked
	case hasExpired(k, now):
		out.Status = Expired
	}
	return out
}

func hasExpired(k *directory.Key, now time.Time) bool {
	return k.Expires > 0 && now.UnixMilli() >= k.Expires
}

func timeOf(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return localtime.FromLog(ms)
}

// ParseExpiry parses a key's expiry time. A date without a time means the end of that day in UTC.
func ParseExpiry(text string) (time.Time, error) {
	text = strings.TrimSpace(text)
	if day, err := time.Parse(time.DateOnly, text); err == nil {
		return day.AddDate(0, 0, 1), nil
	}
	t, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return t, errors.New("must be a date such as 2030-12-31, or a time such as 2030-12-31T18:00:00Z")
	}
	return t, nil
}
