package txn

import (
	"crypto/rand"
	"encoding/binary"
	"net/netip"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/shard/inventory"
)

// This file converts the idempotency key that a caller sends to the form that commands carry, an inventory.Key. That form has:
//
//   - the hash of the key and its scope, under which the log stores the request's result;
//   - the fingerprint, a hash of the request's fields, which tells a retry from another request that reuses the key;
//   - the buyer, if there is one, so that no buyer can fill the table of results alone.
//
// The table of results is the idempotency table, and each buyer may fill only a share of it. In the functions below, event is this
// node's copy of the event that the request writes to.

// Key is a request's idempotency key, with its scope.
type Key struct {
	Caller    string // callers with different names may use the same key
	Operation string // different operations may use the same key. The name is hashed into the log, so it never changes
	Value     string // empty: the request has no key
	// MayRetryAnonymous means that the request may be the retry of one that was sent without a caller's name.
	MayRetryAnonymous bool
	// Buyer is the holder whose share of the idempotency table the key uses; empty: the caller is not a buyer.
	Buyer string
	// From is the buyer's IP address. Guests, the buyers without an account, also have one common share for each IP network.
	From netip.Addr
}

// Hash returns the hash under which the log stores the key. The key must not be empty.
//
// A client may send its first attempt without an API key, and a retry with one. The two hashes then differ, because they cover the
// caller's name. So if MayRetryAnonymous is set, former is the hash that the anonymous attempt would have had. Otherwise it is nil.
func (k *Key) Hash(event *catalog.Event) (hash [16]byte, former *[16]byte, err error) {
	if err := input.CheckOptionalText("Idempotency-Key", k.Value); err != nil {
		return hash, nil, err
	}
	if k.MayRetryAnonymous && k.Caller != "" {
		const anonymous = ""
		former = new(input.HalfFingerprint(anonymous, k.Operation, event.ID, k.Value))
	}
	return input.HalfFingerprint(k.Caller, k.Operation, event.ID, k.Value), former, nil
}

// OfSubject returns the key's hash for a command of the cluster's directory, the log that tracks charts, API keys and quotas. Such a
// command belongs to no event, so subject, the thing that it is about, is the key's scope. An empty key has the zero hash.
func (k Key) OfSubject(subject string) (hash [16]byte) {
	if k.Value == "" {
		return hash
	}
	return input.HalfFingerprint(k.Caller, k.Operation, subject, k.Value)
}

// OrRandom returns the key's hash for a command of the directory about subject. For an empty key it returns a random hash, so that
// the command can be proposed again if its result is lost.
func (k Key) OrRandom(subject string) (hash [16]byte) {
	hash = k.OfSubject(subject)
	if k.Value == "" {
		rand.Read(hash[:])
	}
	return hash
}

// For returns the key as commands carry it, with the fingerprint of the request's fields. An empty key gives the zero Key.
func (k *Key) For(event *catalog.Event, fields ...string) (key inventory.Key, former *[16]byte, err error) {
	if k.Value == "" {
		return key, nil, nil
	}
	key.Print = input.Fingerprint(fields...)
	k.NameBuyer(event, &key)
	key.Hash, former, err = k.Hash(event)
	return key, former, err
}

// Request returns a request with the key's hash. The caller must then add the fingerprint, with SetFields or SetNumberedFields. An empty
// key gives the zero inventory.Key, and ignores prepaid, which otherwise says that the caller has already taken money for the request.
func (k *Key) Request(event *catalog.Event, prepaid bool) (r Request, err error) {
	r.Event = event
	if k.Value != "" {
		r.Prepaid = prepaid
		r.Key.Hash, r.Former, err = k.Hash(event)
	}
	return r, err
}

// SetFields sets the fingerprint of a request, unless the key is empty.
func (k *Key) SetFields(r *Request, fields ...string) {
	if k.Value != "" {
		r.Key.Print = input.Fingerprint(fields...)
		k.NameBuyer(r.Event, &r.Key)
	}
}

// SetNumberedFields gives a request two fingerprints. In numbered, the fields name seats by their internal numbers, which is what earlier
// releases hash. In asSent, they name seats as the client did, so this hash stays the same when a seat is renamed.
//
// resolved is false if the request names something that the chart no longer has. Both fingerprints are then made from asSent.
func (k *Key) SetNumberedFields(r *Request, asSent, numbered []string, resolved bool) {
	r.unresolved = !resolved
	if r.unresolved {
		numbered = asSent
	}
	k.SetFields(r, numbered...)
	if k.Value != "" {
		r.Key.AddPrint(input.Fingerprint(asSent...))
	}
}

// NameBuyer writes the buyer, if there is one, into a key whose fingerprint is set.
func (k *Key) NameBuyer(event *catalog.Event, key *inventory.Key) {
	if k.Buyer == "" {
		return
	}
	hash := input.HalfFingerprint(k.Buyer)
	buyerID := binary.LittleEndian.Uint64(hash[:])

	// For a guest, who buys without an account, the key also records an id of their IP network, the mark.
	if networkMark := guests.Mark(event.Replicas, k.Buyer, k.From); networkMark != 0 {
		key.SetGuest(buyerID, networkMark)
		return
	}

	// Any other buyer gets an odd id, because 0 means no buyer, and an even id means a guest.
	key.SetBuyer(buyerID | 1)
}

// Random returns a key for a request that has none, so that its command can be proposed again if the result is lost.
func (k *Key) Random(event *catalog.Event) (key inventory.Key) {
	_, _ = rand.Read(key.Hash[:]) // it never fails
	k.NameBuyer(event, &key)
	return key
}
