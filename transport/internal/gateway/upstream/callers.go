package upstream

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// callers caches what upstreams have said about API keys, which a gateway cannot verify itself. The cache decides only the
// gateway's own limits and subscriptions. Only real keys get entries, so the cluster's limit on keys bounds the maps.
type callers struct {
	mu      *sync.RWMutex
	valid   map[string]error                       // by key id: nil, or why the key is no longer valid
	secrets map[[sha256.Size]byte]*access.Identity // by the hash of a key's secret
	lookups *rate.Limiter                          // of unknown secrets
}

// lookupsPerSecond bounds what a flood of invented keys costs the upstream before the rate limits have seen it.
const lookupsPerSecond = 200

func newCallers() callers {
	return callers{
		mu:      new(sync.RWMutex),
		valid:   map[string]error{},
		secrets: map[[sha256.Size]byte]*access.Identity{},
		lookups: rate.NewLimiter(lookupsPerSecond, lookupsPerSecond),
	}
}

// keysInUse returns the IDs of the keys to ask about in each poll of the policy.
func (c *callers) keysInUse() (ids []string) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for id, err := range c.valid {
		if err == nil {
			ids = append(ids, id)
		}
	}
	return ids
}

// invalidate takes the reasons by key ID.
func (c *callers) invalidate(reasons map[string]string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, why := range reasons {
		c.valid[id] = &problem.Problem{Kind: problem.Unauthenticated, Detail: why, Cause: access.ErrUnauthenticated}
	}
}

// Identify asks a node to authenticate a client. With an error, the caller has only its address.
func (u *Upstream) Identify(ctx context.Context, client link.Client) (engine.Caller, error) {
	if len(client.Authorization) > maxRequest {
		return engine.Caller{Address: client.Address}, fmt.Errorf("%w: the token is too long", access.ErrUnauthenticated)
	}

	if err := u.enter(login, client.Address); err != nil {
		return engine.Caller{Address: client.Address}, err
	}
	defer u.leave(login, client.Address)
	var caller engine.Caller
	encoded := client.Encode()
	const repeatable = true
	if err := u.attempt(ctx, repeatable, func(s *session) (err error) {
		caller, err = s.identify(ctx, []byte(encoded))
		return err
	}); err != nil {
		return engine.Caller{Address: client.Address}, err
	}

	// Remember the key, so that the policy reports when it is revoked.
	if i := caller.Identity; i != nil && i.KeyID != "" {
		u.callers.mu.Lock()
		u.callers.valid[i.KeyID] = nil // also if it was invalid, as before a restore
		u.callers.mu.Unlock()
	}
	caller.Name = encoded
	return caller, nil
}

func (s *session) identify(ctx context.Context, client []byte) (engine.Caller, error) {
	result, err := s.exchange(ctx, link.KindIdentify, client)
	if err != nil {
		return engine.Caller{}, err
	}
	return link.DecodeCaller(result)
}

// Recognizer returns a function that authenticates a token on a websocket that the caller has opened.
func (u *Upstream) Recognizer(opener engine.Caller) func(context.Context, string) (engine.Caller, error) {
	encoded := opener.Name
	return func(ctx context.Context, token string) (engine.Caller, error) {
		client, _ := link.DecodeClient(encoded) // this gateway has encoded it
		client.Authorization = "Bearer " + token
		return u.Identify(ctx, client)
	}
}

var visitor = &access.Identity{Role: access.Nobody}

// Presume returns the identity by which a bearer token is rate-limited, without asking a node for each call: an API key's
// identity, nil for a trusted caller, or else a visitor. token may be "".
func (u *Upstream) Presume(ctx context.Context, token string, from engine.Locality) *access.Identity {
	if !u.reached.Load() {
		_, _ = u.current(ctx) // for the first policy
	}
	policy := u.Policy()
	isTrusted := policy.Trusting && (from == engine.LocalCaller || !policy.OnlyLocal)
	switch {
	case isTrusted && !access.IsOurs(token):
		return nil
	case !access.IsSecret(token):
		return visitor
	}

	c := &u.callers
	sum := sha256.Sum256([]byte(token))
	c.mu.RLock()
	i := c.secrets[sum]
	c.mu.RUnlock()
	if i != nil && u.StillValid(i) == nil {
		return i
	}

	if !u.Connected() || !c.lookups.Allow() {
		return visitor
	}
	caller, err := u.Identify(ctx, link.Client{Authorization: "Bearer " + token})
	if err != nil {
		return visitor
	}
	i = caller.Identity
	// With OwnAuth, an application authenticates callers by any of their headers, so the secret alone does not decide the identity.
	if i != nil && i.KeyID != "" && !u.Policy().OwnAuth {
		c.mu.Lock()
		c.secrets[sum] = i
		c.mu.Unlock()
	}
	return i
}

func (u *Upstream) StillValid(i *access.Identity) error {
	u.callers.mu.RLock()
	err := u.callers.valid[i.KeyID]
	u.callers.mu.RUnlock()
	if err == nil && !i.Expires.IsZero() && !time.Now().Before(i.Expires) {
		return fmt.Errorf("%w: it expired at %s", access.ErrUnauthenticated, i.Expires.UTC().Format(time.RFC3339))
	}
	return err
}

// VenuesOf returns the venues that allow a web origin, and whether any venue allows any origin.
func (u *Upstream) VenuesOf(origin string) (venues []string, anyOrigin bool) {
	origins := u.Policy().Origins
	return origins[origin], len(origins) > 0
}

// PolicyFor returns the policy for a gateway behind this one, whose keys are included in this gateway's polls from now on.
func (u *Upstream) PolicyFor(ctx context.Context, r link.PolicyRequest) (link.Policy, error) {
	policy := *u.Policy()
	c := &u.callers

	// Only a node can verify that a restored cluster replaces ours. An error is ignored, because the other gateway reports the
	// restore again with its next poll.
	if s := u.state.Load().session; s != nil && policy.Lineage != nil && anyReplaces(r.Restored, *policy.Lineage) {
		_, _ = askOn(ctx, s, link.GetPolicy, link.PolicyRequest{Restored: r.Restored})
	}

	policy.Path = append(slices.Clip(policy.Path), u.id)
	policy.InvalidKeys = map[string]string{}
	if !u.Connected() {
		policy.NotReady = cmp.Or(policy.NotReady, errNoUpstream.Detail)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range r.KeyIDs {
		switch err, known := c.valid[id]; {
		case err != nil:
			policy.InvalidKeys[id] = problem.Of(err).Detail
		case known:
		case len(c.valid) < link.MaxKeyIDs && len(id) <= request.MaxKey:
			c.valid[id] = nil // presume that it is valid, and ask about it with the next poll
		}
	}
	return policy, nil
}
