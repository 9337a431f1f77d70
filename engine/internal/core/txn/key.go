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

// Key is a request's idempotency key, with its scope. Commands carry it as an inventory.Key: a hash of both, a fingerprint of the
// request's fields, and the buyer.
type Key struct {
	Caller    string // callers with different names may use the same key
	Operation string // different operations may use the same key. The name is hashed into the log, so it never changes
	Value     string // empty: the request has no key
	// MayRetryAnonymous means that the request may be the retry of one that was sent without a caller's name.
	MayRetryAnonymous bool
	// Buyer is the holder whose share of the idempotency table the key uses, so that no buyer can fill the table alone. It is
	// empty for other callers.
	Buyer string
	// From is the buyer's IP address. The guests of a network have a common share too.
	From netip.Addr
}

// Hash returns the hash under which the log stores the key, which must not be empty. A client may send its first attempt without
// an API key, and a retry with one. So if MayRetryAnonymous is set, former is the hash that the anonymous attempt would have had.
// Otherwise it is nil.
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

// OfSubject returns the hash for a command of the directory, whose scope is its subject instead of an event. An empty key has the
// zero hash.
func (k Key) OfSubject(subject string) (hash [16]byte) {
	if k.Value == "" {
		return hash
	}
	return input.HalfFingerprint(k.Caller, k.Operation, subject, k.Value)
}

// OrRandom is OfSubject, but returns a random hash for an empty key, so that the command can be retried.
func (k Key) OrRandom(subject string) (hash [16]byte) {
	hash = k.OfSubject(subject)
	if k.Value == "" {
		rand.Read(hash[:])
	}
	return hash
}

// For returns the key as commands carry it. An empty key gives the zero inventory.Key.
func (k *Key) For(event *catalog.Event, fields ...string) (key inventory.Key, former *[16]byte, err error) {
	if k.Value == "" {
		return key, nil, nil
	}
	key.Print = input.Fingerprint(fields...)
	k.NameBuyer(event, &key)
	key.Hash, former, err = k.Hash(event)
	return key, former, err
}

// Request returns a request to which the caller must add the fingerprint, with SetFields or SetNumberedFields. An empty key gives
// the zero inventory.Key, and ignores prepaid.
func (k *Key) Request(event *catalog.Event, prepaid bool) (r Request, err error) {
	r.Event = event
	if k.Value != "" {
		r.Remember = true
		r.Prepaid = prepaid
		r.Key.Hash, r.Former, err = k.Hash(event)
	}
	return r, err
}

func (k *Key) SetFields(r *Request, fields ...string) {
	if k.Value != "" {
		r.Key.Print = input.Fingerprint(fields...)
		k.NameBuyer(r.Event, &r.Key)
	}
}

// SetNumberedFields gives a request two fingerprints. numbered names seats by their internal numbers, as earlier releases hash
// them. asSent names them as the client did, so its hash survives the renaming of a seat. resolved is false if the request names
// something that the chart no longer has.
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

// NameBuyer writes the buyer, if any, into a key whose fingerprint is set.
func (k *Key) NameBuyer(event *catalog.Event, key *inventory.Key) {
	if k.Buyer == "" {
		return
	}
	hash := input.HalfFingerprint(k.Buyer)
	buyerID := binary.LittleEndian.Uint64(hash[:])

	if networkMark := guests.Mark(event.Replicas, k.Buyer, k.From); networkMark != 0 {
		key.SetGuest(buyerID, networkMark)
		return
	}

	// The id is odd, because 0 means no buyer, and an even id means a guest.
	key.SetBuyer(buyerID | 1)
}

// Random returns a key for a request that has none, so that its command can be retried.
func (k *Key) Random(event *catalog.Event) (key inventory.Key) {
	_, _ = rand.Read(key.Hash[:])
	k.NameBuyer(event, &key)
	return key
}
