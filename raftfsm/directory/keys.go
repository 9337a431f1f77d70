package directory

import (
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// ErrUnknownKey means that no key has this id.
var ErrUnknownKey = errors.New("usher: no such key")

// ErrTooManyKeys means that there are MaxKeys keys, and none of them is revoked.
var ErrTooManyKeys = errors.New("usher: there are too many keys: revoke those that are no longer used")

// The limits of keys.
const (
	MaxKeys      = 10_000 // including revoked keys, the oldest of which make room for new ones
	MaxKeyText   = 128    // bytes of an id, a name, a role or a signing key
	MaxKeyVenues = 100
)

// Key is an API key. Signing keys are stored in full, because every node must verify what they have signed.
type Key struct {
	ID      string // public
	Name    string // several keys may have one, so that a key can be replaced
	Role    string // interpreted by package access
	Venues  []string
	Secret  [32]byte // SHA-256 of the secret
	Signing string   // signs the tokens of buyers; "" if the key cannot
	Created int64    // unix ms of log time
	Expires int64    // unix ms; 0: never
	Revoked int64    // unix ms of log time; 0: not revoked
}

// keyring holds all keys. Its slice is only appended to or replaced, because a snapshot in progress may still read it.
type keyring struct {
	keys    []*Key // in order of creation
	byID    map[string]*Key
	revoked map[apikey.ID]bool
	// keyless is in unix ms, and 0 for never.
	keyless int64
}

// PutKey adds a key.
type PutKey Key

var opPutKey = opcode.Define[PutKey](opcode.Op{Number: 46, Since: 7})

func (*PutKey) Op() *opcode.Op { return opPutKey }

// Fields encodes or decodes the command.
func (c *PutKey) Fields(f *fields.Fields) {
	for _, text := range []*string{&c.ID, &c.Name, &c.Role, &c.Signing} {
		fields.Blob(f, fields.Len8, text, MaxKeyText)
	}
	nameFields(f, &c.Venues)
	f.Limit(len(c.Venues) <= MaxKeyVenues && !slices.ContainsFunc(c.Venues, func(v string) bool { return len(v) > MaxKeyText }))
	f.Array(c.Secret[:])
	times := uint8(3) // the format has the number of timestamps that follow
	fields.Fixed8(f, &times)
	f.Require(times == 3, "a key must have three timestamps")
	fields.Fixed64(f, &c.Created)
	fields.Fixed64(f, &c.Expires)
	fields.Fixed64(f, &c.Revoked)
}

// RevokeKey revokes a key permanently, and the sessions that were made from it.
type RevokeKey struct{ ID string }

var opRevokeKey = opcode.Define[RevokeKey](opcode.Op{Number: 47, Since: 7})

func (*RevokeKey) Op() *opcode.Op            { return opRevokeKey }
func (c *RevokeKey) Fields(f *fields.Fields) { fields.Blob(f, fields.Len8, &c.ID, MaxKeyText) }

// NoteKeyless records that calls without a key are accepted at this time, although there are keys.
type NoteKeyless struct{ At int64 } // unix ms

var opNoteKeyless = opcode.Define[NoteKeyless](opcode.Op{Number: 56, Since: 7})

func (*NoteKeyless) Op() *opcode.Op            { return opNoteKeyless }
func (c *NoteKeyless) Fields(f *fields.Fields) { fields.Fixed64(f, &c.At) }

// Key returns a key, or nil. The caller must not change it.
func (d *Directory) Key(id string) *Key { return d.ring.byID[id] }

// Keys returns all keys in order of creation, revoked ones included. The caller must not change them.
func (d *Directory) Keys() []*Key { return slices.Clip(d.ring.keys) }

// IsRevoked reports whether the directory rejects the commands of a key or a session.
func (d *Directory) IsRevoked(key apikey.ID) bool {
	return d.ring.revoked[key] || d.sessions.revoked[key]
}

// Keyless returns when calls without a key were last accepted despite keys, in unix ms, or 0.
func (d *Directory) Keyless() int64 { return d.ring.keyless }

// apply is idempotent.
func (c *PutKey) apply(d *Directory, now int64, out *shard.Result) {
	k := Key(*c)
	if old := d.ring.byID[k.ID]; old != nil {
		if old.Secret != k.Secret {
			out.Err = ErrConflict
		}
		return
	}
	if !k.valid() {
		out.Err = inventory.ErrBadRequest
		return
	}
	if len(d.ring.keys) >= MaxKeys && !d.dropRevokedKey() {
		out.Err = ErrTooManyKeys
		return
	}
	k.Created = now
	k.Revoked = 0
	d.RestoreKey(k)
}

// RestoreKey adds a key from a snapshot. It returns false for an invalid or duplicate key.
func (d *Directory) RestoreKey(k Key) bool {
	if !k.valid() || d.ring.byID[k.ID] != nil {
		return false
	}
	if d.ring.byID == nil {
		d.ring.byID = map[string]*Key{}
		d.ring.revoked = map[apikey.ID]bool{}
	}
	d.ring.keys = append(d.ring.keys, &k)
	d.ring.put(&k)
	return true
}

func (r *keyring) put(k *Key) {
	r.byID[k.ID] = k
	if k.Revoked > 0 {
		r.revoked[apikey.Of(k.ID)] = true
	}
}

func (k *Key) valid() bool {
	_, err := new(fields.Fields).Encode(nil, (*PutKey)(k), 0)
	isComplete := k.ID != "" && k.Name != "" && k.Role != ""
	return isComplete && err == nil
}

func (d *Directory) dropRevokedKey() bool {
	at := slices.IndexFunc(d.ring.keys, func(k *Key) bool { return k.Revoked > 0 })
	if at < 0 {
		return false
	}
	delete(d.ring.byID, d.ring.keys[at].ID)
	delete(d.ring.revoked, apikey.Of(d.ring.keys[at].ID))
	d.ring.keys = slices.Concat(d.ring.keys[:at], d.ring.keys[at+1:])
	return true
}

// apply is idempotent. out.Count is 1 if the key was valid before.
func (c *RevokeKey) apply(d *Directory, now int64, out *shard.Result) {
	old := d.ring.byID[c.ID]
	if old == nil {
		out.Err = ErrUnknownKey
		return
	}
	if old.Revoked > 0 {
		return
	}

	k := *old
	k.Revoked = max(now, 1) // 0 would mean not revoked
	d.ring.put(&k)
	d.ring.keys = slices.Clone(d.ring.keys)
	d.ring.keys[slices.Index(d.ring.keys, old)] = &k
	d.sessions.revoke(now, func(s *Session) bool { return s.KeyID == k.ID })
	out.Count = 1
}

func (c *NoteKeyless) apply(d *Directory, _ int64, _ *shard.Result) {
	d.ring.keyless = max(d.ring.keyless, c.At)
}

func (r *keyring) check() error {
	if len(r.keys) != len(r.byID) || len(r.keys) > MaxKeys {
		return fmt.Errorf("%d keys with %d ids", len(r.keys), len(r.byID))
	}
	for _, k := range r.keys {
		if r.byID[k.ID] != k {
			return fmt.Errorf("the id of key %s leads to another key", k.ID)
		}
	}
	return nil
}
