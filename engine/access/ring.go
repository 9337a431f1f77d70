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

// Every call is authenticated, so the API keys must be cheap to read. They are stored in the directory, the Raft group (number 0) that
// holds the cluster's shared data. This file keeps a copy, and rebuilds it whenever this node has applied another entry of the
// directory's log.

// ring is the key ring: an immutable copy of the API keys, which callers read without a lock.
type ring struct {
	applied uint64                    // the last log entry that this copy includes
	keys    []*directory.Key          // in order of creation, including revoked keys
	secret  *directory.GuestSecret    // from which the cluster derives the keys for the tokens that it signs itself
	byID    map[string]*directory.Key // also includes the cluster's own signing keys (guests.Keys), which are not API keys
	shops   map[string]venueShops     // by venue: a summary of the keys that sign buyers' tokens
	keyless int64                     // when a call without a key was last recorded, in unix ms
}

// HasKeys reports whether there has ever been a key.
//
//go:noinline
func (acc *Access) HasKeys() (bool, error) {
	r, err := serviceOf(acc).currentKeys()
	return err == nil && len(r.keys) > 0, err
}

// KnowsKeys returns an ErrStarting while the engine is starting, and may not have read all keys that are in its log.
func (acc *Access) KnowsKeys() error {
	a := serviceOf(acc)

	// Only the second result of Inherited matters here: it says whether this node's replica of the directory is ready.
	if _, ready := a.replicas.Reader(directoryGroup).Inherited(); ready {
		return nil
	}
	if err := a.replicas.Reader(directoryGroup).Replaced(); err != nil { // a restored cluster has replaced this one, so it will never be ready
		return err
	}
	return fmt.Errorf("%w: this node has not loaded the API keys yet", outcome.ErrStarting)
}

// key returns the key with this id, nil if there is none. A replica that does not know it first catches up, because the key
// may have just been made on another node.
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

// localKey returns the key with this id, nil if this replica has none. A replica that has stopped cannot tell that a key is missing,
// since it may have applied that key after its last copy.
func (a *service) localKey(id string) (*directory.Key, error) {
	r, err := a.readKeys()
	if r != nil && r.byID[id] != nil {
		return r.byID[id], nil
	}
	return nil, err
}

// currentKeys returns the keys currently on this replica. If that has stopped, the callers that it knew can still be authenticated.
func (a *service) currentKeys() (*ring, error) {
	r, err := a.readKeys()
	if r == nil {
		return new(ring), err
	}
	return r, nil
}

// readKeys brings the copy up to date. With an error, it returns the last copy, which may be nil.
func (a *service) readKeys() (*ring, error) {
	old := a.ring.Load()
	applied := a.replicas.Reader(directoryGroup).Applied()
	if old != nil && old.applied == applied {
		return old, nil
	}

	// The directory has changed, so read the keys again.
	r := &ring{applied: applied}
	if err := a.view(func(d *directory.Directory) {
		r.keys = d.Keys()
		r.keyless = d.Keyless()
		r.secret = d.GuestSecret()
	}); err != nil {
		return old, err
	}

	// Most entries are not about keys, and then the old indexes are still right.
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

// isSameSlice reports whether two lists of keys share their memory. The directory never changes its list but replaces it, so the
// same memory means the same keys.
func isSameSlice(a, b []*directory.Key) bool {
	if len(a) != len(b) {
		return false
	}
	return len(a) == 0 || &a[0] == &b[0]
}

// catchUp waits until this replica has everything that the leader had when catchUp was called. Concurrent callers share
// the next request to the leader and its result. Many invalid keys therefore cause few requests, and without a leader,
// callers do not queue behind each other's timeouts.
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

// catchUpTogether catches up with the leader, one caller at a time. If another caller began a catch-up after this call arrived,
// that catch-up is recent enough, and its result is returned instead.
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
		// The catch-up has failed. Callers that arrived while it ran get the same error, instead of each waiting for a timeout of
		// their own.
		a.lastSync = time.Now()
	}
	return a.lastSyncErr
}
