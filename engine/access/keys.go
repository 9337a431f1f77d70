package access

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/syncmap"
	"github.com/usherhq/usher/internal/auditlog"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
)

var (
	// ErrUnauthenticated means that a key or token is invalid, expired or revoked. The error's text says which.
	ErrUnauthenticated = apikey.ErrUnauthenticated
	// ErrForbidden means that the caller is authenticated but lacks permission.
	ErrForbidden = errors.New("usher: the caller does not have permission for this")
	// ErrUnknownKey means that no key has this id.
	ErrUnknownKey = directory.ErrUnknownKey
	// ErrTooManyKeys means that there are 10,000 keys, and that none of them is revoked.
	ErrTooManyKeys = directory.ErrTooManyKeys
	// ErrAlreadyCreated is the result of a retry whose earlier attempt has created the key or the link. Only a hash of its secret is
	// stored, so the first response cannot be repeated. The error's text has the id.
	ErrAlreadyCreated = errors.New("usher: this request has already been applied, and its secret cannot be shown again")
)

func alreadyCreated(id string) error {
	return replicas.Applied(fmt.Errorf("%w. If you lack the secret, revoke %s, and use a new idempotency key", ErrAlreadyCreated, id))
}

// onceFunc makes the rejection of write final for all attempts of a request.
type onceFunc = func(ctx context.Context, idempotencyKey string, request any, write func(context.Context) error) error

// Access holds an engine's keys and its audit log. Its methods are safe for concurrent use.
type Access struct {
	impl any // *service, hidden to keep builds fast: see engine/instance.go
}

type service struct {
	Access

	life      context.Context // ends when the engine is closed
	replicas  cluster
	filer     filer
	ready     func(context.Context) error
	once      onceFunc
	now       func() time.Time
	post      postFunc                                   // nil: the engine sends no mail
	countMail func(ctx context.Context, to string) error // may be nil
	audience  string                                     // the required aud claim; "" accepts any

	ring    atomic.Pointer[ring] // the latest copy of the keys
	used    syncmap.Map          // of *atomic.Int64, by key id: the last use on this node, in unix seconds
	tokens  tokens
	signers signers

	syncMu      sync.Mutex // held during a catch-up; guards lastSync and lastSyncErr
	lastSync    time.Time  // callers that arrived before this time share the last catch-up
	lastSyncErr error

	noted  atomic.Int64 // unix ms: when NoteKeyless last wrote
	ending atomic.Int64
}

// serviceOf accepts a nil Access, for methods that need no state.
func serviceOf(acc *Access) (s *service) {
	if acc != nil {
		s, _ = acc.impl.(*service)
	}
	return s
}

type cluster interface {
	Alone() bool
	Groups() int
	Reader(group int) *raftfsm.Replica
	APIKey(ctx context.Context) apikey.ID
	StaleFor(group int) time.Duration
	AwaitFreshness(ctx context.Context, group int) error
	CatchUp(ctx context.Context, group int, l replicas.Level) error
	Commit(ctx context.Context, group int, cmd command.Command) (shard.Result, error)
	RevokeInGroups(ctx context.Context, key apikey.ID) error
	CommitInGroups(ctx context.Context, revocation command.Command) error
}

type filer interface {
	Begin(share uint64, routine bool, action string) *auditlog.Entry
	HasUnfiled() bool
	Flush(ctx context.Context) error
	Collect(ctx context.Context, pause func()) error
}

// New returns the Access of an engine. Only package engine calls it.
func New(life context.Context, set cluster, filer filer, ready func(context.Context) error, once onceFunc, now func() time.Time) *Access {
	a := &service{life: life, replicas: set, filer: filer, ready: ready, once: once, now: now}
	a.impl = a
	return &a.Access
}

// Create creates a key. Errors: *[FieldError], [ErrTooManyKeys], [ErrAlreadyCreated], consensus errors.
func (acc *Access) Create(ctx context.Context, request NewKey) (Created, error) {
	a := serviceOf(acc)
	if err := a.ready(ctx); err != nil {
		return Created{}, err
	}
	key, created, err := request.make(a.now())
	if err != nil {
		return Created{}, err
	}
	_, err = a.propose(ctx, (*directory.PutKey)(key))
	if errors.Is(err, directory.ErrConflict) { // a key has the same id, and another secret
		return Created{}, alreadyCreated(key.ID)
	}
	if err != nil {
		return Created{}, err
	}

	// Until this node has the first key, it trusts local callers. A failure must not cost the caller the secret.
	_ = a.catchUp(ctx)
	err = a.view(func(d *directory.Directory) {
		if stored := d.Key(key.ID); stored != nil { // only the stored key has Created
			key = stored
		}
	})
	created.Key = describeKey(key, a.now(), time.Time{})
	return created, replicas.Applied(err)
}

// Revoke permanently invalidates a key. After it succeeds, no call with the key, its tokens or its sessions changes anything, on
// any node. That needs a quorum in every group. It is idempotent, so retry it after an error. Errors: *[DependentsError],
// [ErrUnknownKey], consensus errors.
func (acc *Access) Revoke(ctx context.Context, keyID string, dependents ...Dependents) (Key, error) {
	a := serviceOf(acc)
	if err := a.ready(ctx); err != nil {
		return Key{}, err
	}
	if len(keyID) > directory.MaxKeyText {
		return Key{}, ErrUnknownKey
	}

	if err := a.endAccess(ctx, &directory.EndAccess{Kind: directory.OfKey, ID: keyID}, dependents...); err != nil {
		return Key{}, err
	}
	err := a.replicas.RevokeInGroups(ctx, apikey.Of(keyID))
	if err == nil {
		err = a.revokeSessionsInGroups(ctx, func(s *directory.Session) bool { return s.KeyID == keyID })
	}
	if err == nil {
		err = a.revokeDependentsInGroups(ctx, dependents)
	}
	if err != nil {
		return Key{}, replicas.MaybeApplied(err) // some groups may still accept the key through a node that is behind
	}
	var out Key
	err = a.view(func(d *directory.Directory) {
		if k := d.Key(keyID); k != nil {
			out = describeKey(k, a.now(), a.lastUse(k.ID))
		}
	})
	return out, replicas.Applied(err)
}

// Keys returns all keys in order of creation, revoked ones included.
func (acc *Access) Keys(ctx context.Context) ([]Key, error) {
	a := serviceOf(acc)
	var keys []*directory.Key
	if err := a.viewFresh(ctx, func(d *directory.Directory) { keys = d.Keys() }); err != nil {
		return nil, err
	}
	out := make([]Key, len(keys))
	for i, k := range keys {
		out[i] = describeKey(k, a.now(), a.lastUse(k.ID))
	}
	return out, nil
}

const directoryGroup = 0

func (a *service) view(read func(*directory.Directory)) error {
	return a.replicas.Reader(directoryGroup).ViewDirectory(read)
}

func (a *service) viewFresh(ctx context.Context, read func(*directory.Directory)) error {
	if err := a.ready(ctx); err != nil {
		return err
	}
	if err := a.replicas.AwaitFreshness(ctx, directoryGroup); err != nil {
		return err
	}
	return a.view(read)
}

// propose runs a directory command, which must be safe to retry.
func (a *service) propose(ctx context.Context, c command.Command) (shard.Result, error) {
	return a.replicas.Commit(ctx, directoryGroup, c)
}
