package access

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/raftfsm/directory"
)

// The limits of buyers' tokens.
const (
	MaxToken     = 4 << 10 // bytes
	maxTokenLife = 24 * time.Hour
	clockSkew    = time.Minute // by which a shop's clock may be ahead; exp has no leeway
	maxScope     = 100         // events, venues or channels in a token
)

// RequireAudience makes buyers' tokens valid only if their aud claim includes audience; "" ignores the claim. Only package
// engine calls it, before the first token.
//
//go:noinline
func (acc *Access) RequireAudience(audience string) { serviceOf(acc).audience = audience }

// tokens caches the identities of key secrets and of tokens that the JWT library has verified. Tokens that verifyFast accepts are
// cheaper to verify again than to cache.
type tokens struct {
	mu           sync.RWMutex
	current, old map[string]*Identity
}

const tokensKept = 16_384 // per generation

func (t *tokens) get(token string) *Identity {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if i := t.current[token]; i != nil {
		return i
	}
	return t.old[token]
}

func (t *tokens) put(token string, i *Identity) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.current == nil || len(t.current) >= tokensKept {
		t.old = t.current
		t.current = map[string]*Identity{}
	}
	t.current[token] = i
}

func (a *service) buyer(ctx context.Context, token string) (*Identity, error) {
	identity := a.verifyFast(token)
	if identity == nil {
		identity = a.tokens.get(token)
	}
	if identity == nil {
		var err error
		identity, err = a.verify(ctx, token)
		if err != nil {
			return nil, err
		}
		a.tokens.put(strings.Clone(token), identity)
	}
	if err := a.StillValid(identity); err != nil {
		return nil, err
	}
	return identity, nil
}

func (a *service) verify(ctx context.Context, token string) (*Identity, error) {
	if len(token) > MaxToken {
		return nil, fmt.Errorf("%w: the token has %d characters, at most %d are allowed", ErrUnauthenticated, len(token), MaxToken)
	}

	var parsed claims
	var key *directory.Key
	var lookupErr error
	parser := jwt.NewParser(jwt.WithValidMethods([]string{"HS256"}), jwt.WithExpirationRequired(), jwt.WithLeeway(clockSkew), jwt.WithTimeFunc(a.now))
	_, err := parser.ParseWithClaims(token, &parsed, func(t *jwt.Token) (any, error) {
		if t.Header["crit"] != nil { // RFC 7515, section 4.1.11
			return nil, errors.New("its header has crit, and no extensions are supported")
		}
		id, _ := t.Header["kid"].(string)
		if id == "" {
			return nil, errors.New("its header has no kid, which must be the key_id")
		}
		key, lookupErr = a.key(ctx, id)
		if lookupErr != nil {
			return nil, lookupErr
		}
		if key == nil || key.Signing == "" {
			return nil, errors.New("its kid is not the key_id of a key that signs tokens")
		}
		return []byte(key.Signing), nil
	})
	if lookupErr != nil {
		return nil, lookupErr
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s", ErrUnauthenticated, explainToken(token, err))
	}

	ring, err := a.currentKeys()
	if err != nil {
		return nil, err
	}
	identity, err := parsed.identity(ring, key, a.audience, a.now())
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnauthenticated, err)
	}
	a.signers.learn(token, key)
	return identity, nil
}

// explainToken says why a token is rejected, without quoting any part of it.
func explainToken(token string, err error) string {
	switch {
	case errors.Is(err, jwt.ErrTokenMalformed) && headerOf(token) == nil:
		return "neither a key's secret nor a JWT was sent"
	case errors.Is(err, jwt.ErrTokenMalformed):
		return malformed(token)
	case errors.Is(err, jwt.ErrTokenSignatureInvalid):
		return "the token is not signed with HS256 and the signing_key of its kid; the HMAC key is the text as it was printed, not decoded"
	case errors.Is(err, jwt.ErrTokenExpired):
		return "the token has expired"
	case errors.Is(err, jwt.ErrTokenRequiredClaimMissing):
		return "the token has no exp"
	case errors.Is(err, jwt.ErrTokenNotValidYet), errors.Is(err, jwt.ErrTokenUsedBeforeIssued):
		return "the token is not valid yet: check the shop's clock"
	case errors.Is(err, jwt.ErrTokenUnverifiable):
		_, why, _ := strings.Cut(err.Error(), "keyfunc: ")
		return "the token cannot be verified: " + why
	}
	return "the token has claims of a wrong type"
}

// IsOurs reports whether a bearer token looks like an Usher key's secret or buyer token, valid or not. Other systems
// use the same header.
func IsOurs(token string) bool {
	if IsSecret(token) {
		return true
	}
	kid, _ := headerOf(token)["kid"].(string)
	return strings.HasPrefix(kid, idPrefix)
}

// IsSecret reports whether a bearer token looks like a key's secret, valid or not.
func IsSecret(token string) bool { return strings.HasPrefix(token, secretPrefix) }

// SeesOnlyPublic reports whether this bearer token shows no more of an event than no token does. It verifies nothing.
func SeesOnlyPublic(token string) bool {
	segments := strings.SplitN(token, ".", 3)
	if len(segments) < 3 {
		return token == ""
	}

	var c struct {
		Channels texts `json:"channels"`
	}
	text, err := base64.RawURLEncoding.DecodeString(segments[1])
	return err == nil && json.Unmarshal(text, &c) == nil && len(c.Channels) == 0
}

func headerOf(token string) (header map[string]any) {
	encoded, rest, _ := strings.Cut(token, ".")
	text, err := base64.RawURLEncoding.DecodeString(encoded)
	if err != nil || strings.Count(rest, ".") != 1 || json.Unmarshal(text, &header) != nil {
		return nil
	}
	return header
}
