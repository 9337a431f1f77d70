package access

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
)

// Recognise authenticates a key's secret or a buyer's token. Errors: [ErrUnauthenticated], read errors.
func (acc *Access) Recognise(ctx context.Context, token string) (*Identity, error) {
	a := serviceOf(acc)
	if !IsSecret(token) {
		return a.buyer(ctx, token)
	}

	// The key of a cached secret may have been revoked since.
	if identity := a.tokens.get(token); identity != nil {
		return identity, a.StillValid(identity)
	}

	id, ok := idIn(secretPrefix, token)
	if !ok {
		return nil, fmt.Errorf("%w: the secret is incomplete", ErrUnauthenticated)
	}
	key, err := a.key(ctx, idPrefix+id)
	if err != nil {
		return nil, err
	}
	if key == nil || !hasSecret(key, token) {
		return nil, fmt.Errorf("%w: no key has this secret", ErrUnauthenticated)
	}
	if err := a.use(key); err != nil {
		return nil, err
	}
	identity := &Identity{Role: Role(key.Role), KeyID: key.ID, Name: key.Name, Venues: key.Venues, Organizer: organizerOf(key.Venues), Expires: timeOf(key.Expires)}
	a.tokens.put(strings.Clone(token), identity)
	return identity, nil
}

// StillValid returns an error if the caller's key or session is now revoked or expired. It is for long-lived connections.
func (acc *Access) StillValid(i *Identity) error {
	a := serviceOf(acc)
	if i == nil || i.KeyID == "" {
		return nil
	}
	if strings.HasPrefix(i.KeyID, sessionPrefix) {
		return a.checkSession(i.KeyID)
	}
	k, err := a.existingKey(i.KeyID)
	if err != nil {
		return err
	}
	if err := a.use(k); err != nil {
		return err
	}
	if !i.Expires.IsZero() && !a.now().Before(i.Expires) {
		return fmt.Errorf("%w: it expired at %s", ErrUnauthenticated, i.Expires.UTC().Format(time.RFC3339))
	}
	return nil
}

// CheckKey returns an error if the key is unknown, revoked or expired. It does not count as a use.
func (acc *Access) CheckKey(id string) error {
	a := serviceOf(acc)
	k, err := a.existingKey(id)
	if err != nil {
		return err
	}
	return validAt(k, a.now())
}

func (a *service) existingKey(id string) (*directory.Key, error) {
	if k, err := a.localKey(id); k != nil || err != nil {
		return k, err
	}
	return nil, fmt.Errorf("%w: the key %s no longer exists", ErrUnauthenticated, id)
}

func validAt(k *directory.Key, now time.Time) error {
	switch {
	case k.Revoked > 0:
		return fmt.Errorf("%w: the key %s (%s) is revoked", ErrUnauthenticated, k.ID, k.Name)
	case hasExpired(k, now):
		return fmt.Errorf("%w: the key %s (%s) expired at %s", ErrUnauthenticated, k.ID, k.Name, timeOf(k.Expires).Format(time.RFC3339))
	}
	return nil
}

func (a *service) use(k *directory.Key) error {
	now := a.now()
	if err := validAt(k, now); err != nil {
		return err
	}

	// Record whole seconds, so that a busy key's time is written only once a second.
	at, ok := a.used.Load(k.ID)
	if !ok {
		at, _ = a.used.LoadOrStore(k.ID, new(atomic.Int64))
	}
	if second := now.Unix(); at.(*atomic.Int64).Load() != second {
		at.(*atomic.Int64).Store(second)
	}
	return nil
}

func (a *service) lastUse(keyID string) time.Time {
	if at, ok := a.used.Load(keyID); ok {
		return time.Unix(at.(*atomic.Int64).Load(), 0).UTC()
	}
	return time.Time{}
}
