package access

import (
	"context"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// ring is an immutable copy of the API keys, which every call reads without a lock.
type ring struct {
	applied uint64
	keys    []*directory.Key          // in order of creation, including revoked keys
	secret  *directory.GuestSecret    // the source of the cluster's own signing keys
	byID    map[string]*directory.Key // includes the cluster's own signing keys, which are not API keys
	shops   map[string]venueShops
	keyless int64 // when a call without a key was last recorded, in unix ms
}

// HasKeys reports whether there has ever been a key.
//
//go:noinline
func (acc *Access) HasKeys() (bool, error) {
	r, err := serviceOf(acc).currentKeys()
	return err == nil && len(r.keys) > 0, err
}

// KnowsKeys returns an ErrStarting while the engine may not have read all keys in its log.
func (acc *Access) KnowsKeys() error {
	a := serviceOf(acc)

	if _, ready := a.replicas.Reader(directoryGroup).Inherited(); ready {
		return nil
	}
	if err := a.replicas.Reader(directoryGroup).Replaced(); err != nil { // a replaced cluster will never be ready
		return err
	}
	return fmt.Errorf("%w: this node has not loaded the API keys yet", outcome.ErrStarting)
}

// KnowsRevocations returns an engine.ErrNoQuorum if this node has known no leader of the directory for longer than an election may
// take. Other nodes may then have revoked any key or session that it still accepts.
func (acc *Access) KnowsRevocations() error {
	a := serviceOf(acc)
	if a.replicas.Alone() || a.replicas.StaleFor(directoryGroup) <= replicas.ElectionWait {
		return nil
	}
	return errCutOff
}

var errCutOff = fmt.Errorf("%w: this node cannot tell whether the key or session has been revoked: ask another node", outcome.ErrNoQuorum)

// key returns nil only after catching up, because the key may be new on another node.
func (a *service) key(ctx context.Context, id string) (*directory.Key, error) {
	k, err := a.localKey(id)
	if k != nil || err != nil || a.replicas.Alone() {
		return k, err
	}
	if err := a.catchUp(ctx); err != nil {
		return nil, err
	}
	return a.localKey(id)
}

// localKey returns nil for an unknown id. A stopped replica returns its error instead, since it may have applied that key after
// its last copy.
func (a *service) localKey(id string) (*directory.Key, error) {
	r, err := a.readKeys()
	if r != nil && r.byID[id] != nil {
		return r.byID[id], nil
	}
	return nil, err
}

// currentKeys falls back on the last copy if the replica has stopped, so that known callers can still be authenticated.
func (a *service) currentKeys() (*ring, error) {
	r, err := a.readKeys()
	if r == nil {
		return new(ring), err
	}
	return r, nil
}

// readKeys updates the copy. With an error, it returns the last copy, which may be nil.
func (a *service) readKeys() (*ring, error) {
	old := a.ring.Load()
	applied := a.replicas.Reader(directoryGroup).Applied()
	if old != nil && old.applied == applied {
		return old, nil
	}

	r := &ring{applied: applied}
	if err := a.view(func(d *directory.Directory) {
		r.keys = d.Keys()
		r.keyless = d.Keyless()
		r.secret = d.GuestSecret()
	}); err != nil {
		return old, err
	}

	if old != nil && old.secret == r.secret && isSameSlice(old.keys, r.keys) {
		r.byID, r.shops = old.byID, old.shops
	} else {
		r.shops = shopsOf(r.keys)
		r.byID = make(map[string]*directory.Key, len(r.keys))
		for _, k := range append(guests.Keys(r.secret), r.keys...) {
			r.byID[k.ID] = k
		}
	}
	a.ring.Store(r)
	return r, nil
}

// isSameSlice compares only addresses, because the directory replaces its list of keys and never changes it.
func isSameSlice(a, b []*directory.Key) bool {
	if len(a) != len(b) {
		return false
	}
	return len(a) == 0 || &a[0] == &b[0]
}

// catchUp waits until this replica has everything that the leader had at the call. Concurrent callers share the next request to
// the leader, so that many invalid keys cause few requests.
func (a *service) catchUp(ctx context.Context) error {
	ended := make(chan error, 1)
	go func() { ended <- a.catchUpTogether() }()
	select {
	case err := <-ended:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (a *service) catchUpTogether() error {
	arrivedAt := time.Now()
	a.syncMu.Lock()
	defer a.syncMu.Unlock()
	if a.lastSync.After(arrivedAt) {
		return a.lastSyncErr
	}
	startedAt := time.Now()
	a.lastSyncErr = a.replicas.CatchUp(a.life, directoryGroup, replicas.Linearizable)
	a.lastSync = startedAt
	if a.lastSyncErr != nil {
		// Callers that arrived meanwhile share the error, instead of each waiting for its own timeout.
		a.lastSync = time.Now()
	}
	return a.lastSyncErr
}
