//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

var (
	organizerKey access.Created
	revokedKeys  []access.Created
)

// signIn chooses who makes the buyer's calls about an event, and returns their holder id.
func (b *buyer) signIn(eventID string) (holderID string) {
	if script.Guests && kernel.OneIn(4) {
		token, _ := mustCall(b.holder+" becomes a guest", func(ctx context.Context, e *engine.Engine) (guest.Token, error) {
			return boxoffice.Of(e).GuestToken(ctx, guest.Request{EventID: eventID})
		})
		b.guestToken = token.Token
		return token.HolderID
	}
	b.usesKey = script.Keys && eventID == nights[0].id
	return b.holder
}

// withSecret makes one attempt with the buyer's token or key. If the key is replaced meanwhile, the error is retryable.
func withSecret[T any](b *buyer, try func(secret string) (T, error)) (T, error) {
	if !b.usesKey {
		return try(b.guestToken)
	}
	secret := organizerKey.Secret
	v, err := try(secret)
	if errors.Is(err, access.ErrUnauthenticated) && secret != organizerKey.Secret {
		return v, fmt.Errorf("%w: %w", errRefused, err)
	}
	return v, err
}

func asBuyer[T any](b *buyer, f func(context.Context, *engine.Engine) (T, error)) func(context.Context, *engine.Engine) (T, error) {
	return func(ctx context.Context, e *engine.Engine) (T, error) {
		return withSecret(b, func(secret string) (T, error) { return authenticated(secret, f)(ctx, e) })
	}
}

// authenticated makes a call authenticate its secret first, as package transport does.
func authenticated[T any](secret string, f func(context.Context, *engine.Engine) (T, error)) func(context.Context, *engine.Engine) (T, error) {
	if secret == "" {
		return f
	}
	return func(ctx context.Context, e *engine.Engine) (none T, _ error) {
		i, err := e.Access().Recognise(ctx, secret)
		if err != nil {
			return none, err
		}
		return f(engine.WithCaller(ctx, engine.Caller{Name: i.Scope(), Holder: i.Holder, Identity: i}), e)
	}
}

// rotateGuestSecret replaces the secret during the sale. Tokens from before and after must work at every node.
func rotateGuestSecret() {
	time.Sleep(rand.N(script.Length))
	mustCall("rotate the guest secret", func(ctx context.Context, e *engine.Engine) (guest.Secret, error) {
		return boxoffice.Of(e).RotateGuestSecret(ctx, guest.Rotation{Overlap: time.Hour, IdempotencyKey: "rotate"})
	})
	count("guest secret rotated")
}

func createOrganizer() {
	createKey()
	feedShops = append(feedShops, newShop("the second organizer's feed", &access.Identity{Role: access.Shop, Venues: organizerKey.Venues}))
}

func createKey() {
	key := access.NewKey{Name: "organizer", Role: access.Shop, Venues: []string{access.VenueOf(nights[0].id)}}
	organizerKey, _ = mustCall("create a key", func(ctx context.Context, e *engine.Engine) (access.Created, error) {
		return e.Access().Create(ctx, key)
	})
}

// rotateKeys replaces the second organizer's key a few times. Once a revocation is acknowledged, no node may sell with the old key.
func rotateKeys() {
	for {
		time.Sleep(rand.N(script.Length / 4))
		if kernel.Now() > saleEnd {
			return
		}
		old := organizerKey
		createKey()
		for _, n := range members() {
			go tryNewKey(n, organizerKey)
		}
		mustCall("revoke a key", func(ctx context.Context, e *engine.Engine) (access.Key, error) {
			return e.Access().Revoke(ctx, old.KeyID)
		})
		revokedKeys = append(revokedKeys, old)
		for _, n := range members() {
			go tryRevokedKey(n, old)
		}
	}
}

func tryNewKey(n *node, key access.Created) {
	_, err := attempt(n, func(ctx context.Context, e *engine.Engine) (*access.Identity, error) {
		return e.Access().Recognise(ctx, key.Secret)
	})
	if key.KeyID == organizerKey.KeyID {
		expect("a new key at "+n.Name, err, retryable...)
	}
}

// tryRevokedKey checks that a node refuses a revoked key. The hold would outlast the run, so that the audit also finds a claim
// that has won without a response.
func tryRevokedKey(n *node, key access.Created) {
	r := engine.HoldRequest{EventID: nights[0].id, HolderID: "thief", TTL: time.Hour, Areas: []engine.AreaRequest{{AreaID: "lawn", Quantity: 1}}}
	_, err := attempt(n, authenticated(key.Secret, func(ctx context.Context, e *engine.Engine) (engine.Hold, error) { return e.Hold(ctx, r) }))
	switch {
	case errors.Is(err, access.ErrUnauthenticated):
		count("revoked key refused")
	case !isAny(err, retryable...):
		fail("revocation", "a claim with a revoked key at %s got: %v", n.Name, err)
	}
}

// checkRevocations checks that an engine accepts no revoked key, even after a restore to a moment before the revocation.
func checkRevocations(ctx context.Context, e *engine.Engine) error {
	for _, key := range revokedKeys {
		if _, err := e.Access().Recognise(ctx, key.Secret); !errors.Is(err, access.ErrUnauthenticated) {
			return fmt.Errorf("the key %s was revoked, but authenticating it got: %v", key.KeyID, err)
		}
	}
	return nil
}
