package engine

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard/inventory"
)

// Caller identifies who makes a request. The engine trusts it: package transport checks keys and rights.
type Caller struct {
	// Name separates idempotency keys: two callers with different names may use the same key.
	Name string
	// Holder restricts the caller to the bookings of one holder; empty means an operator, who may see all
	// bookings. The HTTP API enforces this, not the engine. It does not separate idempotency keys.
	Holder string
	// Identity is who the caller has proved to be, and limits what it may do through package transport. A caller without
	// one is trusted with everything.
	Identity *access.Identity
	// Address is where the request came from; the zero value if that is unknown.
	Address netip.Addr
	// MayRepeatKeyless means that the request may be the repetition of one that came without a key. It then gets that one's
	// answer.
	MayRepeatKeyless bool
}

// Access returns the keys of the engine's callers, and the audit of what operators did.
func (e *Engine) Access() *access.Access {
	if e == nil {
		return nil
	}
	return e.access
}

type callerKey struct{}

// WithCaller returns a context that carries the caller c.
func WithCaller(ctx context.Context, c Caller) context.Context {
	return context.WithValue(ctx, callerKey{}, c)
}

// CallerFrom returns the caller in the context, or the zero Caller.
func CallerFrom(ctx context.Context) Caller {
	c, _ := ctx.Value(callerKey{}).(Caller)
	return c
}

// requestKey turns an idempotency key into its form in the log. Hash covers the caller's name, the
// operation, the event and the key. Print, the fingerprint, covers the request's fields. An empty key gives the zero Key.
//
// former is the hash of a caller without a name, if the request may have been made under that one before
// (Caller.MayRepeatKeyless); else nil.
func requestKey(ctx context.Context, op string, ref *eventRef, key string, fields ...string) (k inventory.Key, former *[16]byte, err error) {
	if key == "" {
		return k, nil, nil
	}
	if k.Hash, former, err = keyHash(ctx, op, ref, key); err == nil {
		k.Print = sumFields(fields...)
	}
	return k, former, err
}

// keyHash returns the hashes of requestKey.
func keyHash(ctx context.Context, op string, ref *eventRef, key string) (hash [16]byte, former *[16]byte, err error) {
	if err := checkOptionalText("Idempotency-Key", key); err != nil {
		return hash, nil, err
	}
	caller := CallerFrom(ctx)
	if caller.MayRepeatKeyless && caller.Name != "" {
		known, err := ref.replicas.KnowFormerKeys(ctx)
		if err != nil {
			return hash, nil, err
		}
		if known {
			former = new(halfSum("", op, ref.id, key))
		}
	}
	return halfSum(caller.Name, op, ref.id, key), former, nil
}

// sumFields returns the SHA-256 of appendFields.
func sumFields(fields ...string) [32]byte {
	return sha256.Sum256(appendFields(make([]byte, 0, 256), fields...))
}

// halfSum returns the first half of sumFields.
func halfSum(fields ...string) [16]byte {
	sum := sumFields(fields...)
	return [16]byte(sum[:])
}

// appendFields appends each field after its length, so that different lists cannot have equal bytes.
func appendFields(b []byte, fields ...string) []byte {
	for _, s := range fields {
		b = append(binary.LittleEndian.AppendUint32(b, uint32(len(s))), s...)
	}
	return b
}

// Consistency sets how recent the data of a read must be.
type Consistency int

// The levels of consistency. At all levels but Local, a read sees this process's own earlier writes.
const (
	// Local reads this replica's present state without waiting. Watchers use it.
	Local Consistency = -1
	// Stale, the default, may miss recent writes made through other nodes. It needs no quorum: if the
	// replica makes no progress for half a second, the read returns what the replica has.
	Stale Consistency = 0
	// Leader sees everything that the group's leader had when it was asked. A leader that was just deposed
	// and does not know it yet can still answer.
	Leader Consistency = 1
	// Linearizable sees every write that was committed before the read began.
	Linearizable Consistency = 2
)

var consistencyNames = map[string]Consistency{"stale": Stale, "leader": Leader, "linearizable": Linearizable}

// ParseConsistency returns the level with this name: stale, leader or linearizable.
func ParseConsistency(name string) (Consistency, error) {
	c, ok := consistencyNames[name]
	if !ok {
		return Stale, &InvalidError{"consistency", fmt.Sprintf("%q is not stale, leader or linearizable", name)}
	}
	return c, nil
}

// WithConsistency sets the level of the reads made with the context. Above Stale, reads fail with
// ErrNoQuorum after 8 seconds without a leader.
func WithConsistency(ctx context.Context, c Consistency) context.Context {
	return replicas.WithLevel(ctx, replicas.Level(c))
}

// ConsistencyFrom returns the level of the reads made with the context.
func ConsistencyFrom(ctx context.Context) Consistency {
	return Consistency(replicas.LevelOf(ctx))
}

// Stale returns for how long this process has heard of no leader of the event's group: its data of the
// event may be that old. 0 means that there is a leader. It needs no quorum. Error: ErrUnknownEvent.
func (e *Engine) Stale(ctx context.Context, eventID string) (time.Duration, error) {
	ctx = orBackground(ctx)
	if report, ok := ctx.Value((*Engine)(nil)).(func(*Engine)); ok {
		report(e) // package transport searches for the engine behind a wrapper, to enforce its keys
	}
	if err := e.check(ctx); err != nil {
		return 0, err
	}
	ref, err := e.catalogue.event(ctx, eventID)
	if err != nil {
		return 0, err
	}
	return e.replicas.StaleFor(ref.group), nil
}

const (
	maxHolder = 128 // characters; at four bytes each they fit into inventory.MaxHolderLen
	// shortHolder is the longest holder_id, in bytes, that clusters below version
	// raftfsm.LongHoldersVersion accept.
	shortHolder = 128
)

// CanonicalHolderID returns a holder_id as Usher stores, compares and returns it: 1–128 characters in
// Unicode normal form C, so that the same name is equal whichever system it was typed on. Letters, marks,
// digits, punctuation, symbols and spaces of all languages are allowed, and so are the two joiners that
// some scripts need. Error: *InvalidError.
//
// Refused are characters that could make two different names look the same, or whose normal form may change
// with another version of Unicode: control characters, line and paragraph separators, invisible characters
// (also those that change the direction of writing), private and unassigned ones. U+FFFD is refused because
// it replaces lost data: half a surrogate pair, or bytes that are not UTF-8.
func CanonicalHolderID(id string) (string, error) {
	id = normalFormC(id)
	return id, checkHolder(id)
}

// normalFormC returns v in normal form C. ASCII, the common case, costs no conversion.
func normalFormC(v string) string {
	if isASCII(v) {
		return v
	}
	return norm.NFC.String(v)
}

func isASCII(v string) bool {
	for i := range len(v) {
		if v[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

// checkHolder checks a holder_id that is in normal form C.
func checkHolder(v string) error {
	if v == "" {
		return &InvalidError{"holder_id", "is required"}
	}
	at := 0
	for _, c := range v {
		at++
		if ' ' <= c && c <= '~' {
			continue
		}
		if c == utf8.RuneError {
			return &InvalidError{"holder_id", fmt.Sprintf("has a character at position %d that is not valid UTF-8, or half of a surrogate pair", at)}
		}
		if !allowedInNames(c) {
			return &InvalidError{"holder_id", fmt.Sprintf("has %U at position %d: control characters, line breaks, and characters that are invisible, private or unassigned are not allowed", c, at)}
		}
	}
	if at > maxHolder {
		return &InvalidError{"holder_id", fmt.Sprintf("has %d characters, at most %d are allowed", at, maxHolder)}
	}
	return nil
}

func allowedInNames(c rune) bool {
	const nonJoiner, joiner = '\u200c', '\u200d'
	return unicode.IsGraphic(c) || c == nonJoiner || c == joiner
}

// holder returns the holder_id for the log. It checks only a long id; a short one is checked with the rest
// of its request. The log stores bytes and does not check their form, so nodes of all versions replay them
// alike. Ids longer than shortHolder wait until all nodes accept them.
func (e *Engine) holder(ctx context.Context, id string) (string, error) {
	id = normalFormC(id)
	if len(id) <= shortHolder {
		return id, nil
	}
	if err := checkHolder(id); err != nil {
		return "", err
	}
	err := e.replicas.AwaitVersion(ctx, raftfsm.LongHoldersVersion, fmt.Sprintf("holder_ids of more than %d bytes", shortHolder))
	if errors.Is(err, ErrStarting) {
		err = fmt.Errorf("%w (this one has %d)", err, len(id))
	}
	return id, err
}

var _ [inventory.MaxHolderLen - maxHolder*utf8.UTFMax]struct{}
