package engine

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/network"
)

// This file has the steps that all operations share, and what their contexts carry: the caller, the consistency level and the Pauser.

// find is the first step of an operation on an event. It fails if the engine is closed, or with the first non-nil validation error
// in invalid. Otherwise it resolves the request's id to an event and the number of a record in it.
func (e *instance) find(ctx context.Context, target catalog.Target, invalid ...error) (*catalog.Event, uint32, error) {
	if err := cmp.Or(e.check(ctx), cmp.Or(invalid...)); err != nil {
		return nil, 0, err
	}
	return target(ctx, e.catalog)
}

// checkReady is the first step of an operation on all events, as find is for one.
func (e *instance) checkReady(ctx context.Context, invalid ...error) error {
	return cmp.Or(e.check(ctx), cmp.Or(invalid...), e.caughtUp())
}

// read is an operation that reads an event: see txn.Read. fn gets the number of the record that the target names.
func read[T any](ctx context.Context, e *instance, target catalog.Target, fn func(v txn.View, n uint32) (T, error), invalid ...error) (T, error) {
	var out, none T
	ref, n, err := e.find(ctx, target, invalid...)
	if err == nil {
		err = txn.Read(ctx, ref, func(v txn.View) (err error) {
			out, err = fn(v, n)
			return err
		})
	}
	if err != nil {
		return none, err
	}
	return out, nil
}

// commit is an operation that changes an event: see txn.Op.
func commit[T any](ctx context.Context, op txn.Op[T]) (T, error) {
	return txn.Commit(ctx, op, func(ref *catalog.Event, res *shard.Result) error { return rejection(ref, res, nil) })
}

// idempotencyKey returns the caller's key for an operation. The operation's name is hashed into the log, so it never changes.
func idempotencyKey(ctx context.Context, operation, key string) txn.Key {
	c := CallerFrom(ctx)
	return txn.Key{Caller: c.Name, Operation: operation, Value: key, MayRetryAnonymous: c.MayRepeatKeyless, Buyer: buyerOf(c.Identity), From: c.Address}
}

// markOf returns the mark that the caller's commands carry; 0: the caller is not a guest.
func markOf(ctx context.Context, set *replicas.Set) network.Mark {
	c := CallerFrom(ctx)
	return guests.Mark(set, buyerOf(c.Identity), c.Address)
}

// buyerOf returns the holder of a buyer's token; empty for all other callers.
func buyerOf(i *access.Identity) string {
	if i == nil || i.Role != access.Buyer {
		return ""
	}
	return i.Holder
}

// limitsCaller reports whether the caller is a buyer whose holds are limited. These limits need cluster version 16.
func limitsCaller(ctx context.Context, set *replicas.Set) bool {
	return buyerOf(CallerFrom(ctx).Identity) != "" && set.Supports(raftfsm.Version16)
}

// Caller identifies who makes a request. The engine trusts it: package transport checks keys and permissions.
type Caller struct {
	// Name separates idempotency keys: two callers with different names may use the same key.
	Name string
	// Holder is the only holder that the caller may act for. Package transport enforces this, not the engine, and treats a caller
	// with a Holder and no Identity as a buyer. Prefer [BuyerCaller], which is also safe with an empty id.
	Holder string
	// Identity is the authenticated identity, and limits what it may do through package transport. A caller with neither an
	// Identity nor a Holder is trusted with everything. The engine itself applies the limits of buyers: see Limits.
	Identity *access.Identity
	// Address is where the request came from; the zero value if that is unknown. The guests of one network share some limits: see
	// Limits.NetworkPercent.
	Address netip.Addr
	// MayRepeatKeyless means that the request may be the retry of one that came without an API key. It then gets the
	// original response.
	MayRepeatKeyless bool
}

// BuyerCaller returns the caller for a buyer whom the application has authenticated. Through package transport it may do what a
// buyer's token allows: queue, hold and book for this holder, and read the holder's bookings. Its Name is the id, so no other
// caller should have that name. An empty id gives a visitor, who may see only what is public.
func BuyerCaller(holderID string) Caller {
	if holderID == "" {
		return Caller{Identity: &access.Identity{Role: access.Nobody}}
	}
	holder, err := CanonicalHolderID(holderID)
	if err != nil {
		holder = holderID // its claims are rejected with the reason
	}
	return Caller{Name: holderID, Holder: holder, Identity: &access.Identity{Role: access.Buyer, Holder: holder}}
}

// InScope reports whether a caller may see a hold, a booking or an entry of a waiting list: it acts for the holder, and
// reaches all the events. A nil identity sees everything.
//
// The lists over several events take an identity as their query's Scope, and apply it before they are paged. Their items,
// pages and cursors, and the end of a wait for the feed, then do not depend on anything that is out of scope.
func InScope(i *access.Identity, holderID, eventID string, items []HoldItem) bool {
	return i.ActsFor(holderID) && i.Reaches(eventID) && !slices.ContainsFunc(items, func(it HoldItem) bool { return !i.Reaches(it.EventID) })
}

// callerVenues returns the venues that share the quotas of the caller in the context; none: it has all. A page's origin
// narrows what a key may do, but must not give the remaining venues a quota of their own.
func callerVenues(ctx context.Context) []string {
	switch i := CallerFrom(ctx).Identity; {
	case i == nil:
		return nil
	case i.Page != "" && i.Organizer != "":
		return strings.Split(i.Organizer, ",")
	default:
		return i.Venues
	}
}

// needWholeVenues rejects a caller that is limited to some events. action is for the message, e.g. "list charts".
func needWholeVenues(ctx context.Context, action string) error {
	if i := identityFrom(orBackground(ctx)); i != nil && len(i.Events) > 0 { // checkReady reports a nil context
		return fmt.Errorf("%w: a caller that is limited to some events cannot %s", ErrForbidden, action)
	}
	return nil
}

// callerValue is a context with a Caller. It takes one allocation, where context.WithValue would take two.
type callerValue struct {
	context.Context
	Caller
	key apikey.ID
}

func (v *callerValue) Value(key any) any {
	if _, ok := key.(replicas.CallerKey); ok {
		return v
	}
	return v.Context.Value(key)
}

func (v *callerValue) APIKey() apikey.ID { return v.key }

// WithCaller returns a context that carries the caller c. The engine uses it to separate idempotency keys, to apply the limits of
// buyers and to hide what is unpublished.
//
// It does not authorize: direct calls of the engine stay trusted. With Bob as the caller, Book and CancelBooking still act on
// Ada's order. Check ownership with [InScope] first, or let buyers call through package transport.
func WithCaller(ctx context.Context, c Caller) context.Context {
	v := &callerValue{Context: orBackground(ctx), Caller: c}
	if c.Identity != nil {
		v.key = apikey.Of(c.Identity.KeyID)
	}
	return v
}

// CallerFrom returns the caller in the context, or the zero Caller.
func CallerFrom(ctx context.Context) Caller {
	if v, ok := ctx.Value(replicas.CallerKey{}).(*callerValue); ok {
		return v.Caller
	}
	return Caller{}
}

func identityFrom(ctx context.Context) *access.Identity { return CallerFrom(ctx).Identity }

// Consistency sets how recent the data of a read must be.
type Consistency int

// The levels of consistency. At all levels but Local, a read sees this process's own earlier writes.
const (
	// Local reads this replica's current state without waiting. Watchers use it.
	Local Consistency = -1
	// Stale, the default, may miss recent writes made through other nodes. It needs no quorum: if the
	// replica makes no progress for half a second, the read returns what the replica has.
	Stale Consistency = 0
	// Leader sees everything that the group's leader had when it was asked. A leader that was just deposed
	// and does not know it yet can still respond.
	Leader Consistency = 1
	// Linearizable sees every write that was committed before the read began.
	Linearizable Consistency = 2
)

var consistencyNames = map[string]Consistency{"stale": Stale, "leader": Leader, "linearizable": Linearizable}

// ParseConsistency returns the level with this name: stale, leader or linearizable.
func ParseConsistency(name string) (Consistency, error) {
	c, ok := consistencyNames[name]
	if !ok {
		return Stale, input.Invalid("consistency", "%q is not stale, leader or linearizable", name)
	}
	return c, nil
}

// WithConsistency sets the level of the reads made with the context. Above Stale, reads fail with
// ErrNoQuorum after 8 seconds without a leader.
func WithConsistency(ctx context.Context, c Consistency) context.Context {
	return replicas.WithLevel(ctx, replicas.Level(c))
}

// Pauser lets a server that limits how many calls run at once leave out those that wait for replication. Its methods must be
// safe for concurrent use.
type Pauser interface {
	// Pause is called before a call waits for the leader, for this node's replica or for the feed, and before a write to a chart or
	// a new event waits for its commit. Other waits may call it too. It may be called again without Resume.
	Pause()
	// Resume is called when a call goes on after a Pause, except after a commit. It may wait, and its error ends the call.
	Resume(context.Context) error
}

// Meter is a Pauser that also limits the memory and the time that a read uses between its waits.
type Meter interface {
	Pauser
	// Use is called before a read keeps about so many more bytes for a large result, and with 0 between the steps of a long scan.
	// It may wait, and its error ends the read.
	Use(ctx context.Context, bytes int) error
}

// WithPauser returns a context whose calls tell p of their waits. p may be a [Meter].
func WithPauser(ctx context.Context, p Pauser) context.Context { return replicas.WithPauser(ctx, p) }

// ConsistencyFrom returns the level of the reads made with the context.
func ConsistencyFrom(ctx context.Context) Consistency {
	return Consistency(replicas.LevelOf(ctx))
}

// Stale returns how long it has been since this process heard from a leader of the event's group, which bounds how old
// its data may be. 0 means that there is a leader. It needs no quorum. Error: ErrUnknownEvent.
func (eng *Engine) Stale(ctx context.Context, eventID string) (time.Duration, error) {
	e := instanceOf(eng)
	ctx = orBackground(ctx)
	if report, ok := ctx.Value((*Engine)(nil)).(func(*Engine)); ok {
		report(eng) // package transport searches for the engine behind a wrapper, to enforce its keys
	}
	ref, _, err := e.find(ctx, catalog.EventID(eventID))
	if err != nil {
		return 0, err
	}
	return e.replicas.StaleFor(ref.Group), nil
}

// CanonicalHolderID returns a holder_id as Usher stores, compares and returns it: 1–128 characters in
// Unicode normal form C, so that the same name is equal whichever system it was typed on. Letters, marks,
// digits, punctuation, symbols and spaces of all languages are allowed, and so are the two joiners that
// some scripts need. Error: *InvalidError.
//
// A holder_id must not have characters that could make two different names look the same, or whose normal form may change
// with another version of Unicode: control characters, line and paragraph separators, invisible characters
// (also those that change the direction of writing), private and unassigned ones. U+FFFD is rejected because
// it replaces lost data: half a surrogate pair, or bytes that are not UTF-8.
func CanonicalHolderID(id string) (string, error) { return input.Holder(id) }

func unixMilli(ms int64) time.Time { return localtime.FromLog(ms) }

// convert returns the results of as for all elements; nil for nil.
func convert[From, To any](all []From, as func(From) To) []To {
	if all == nil {
		return nil
	}
	out := make([]To, len(all))
	for i, one := range all {
		out[i] = as(one)
	}
	return out
}
