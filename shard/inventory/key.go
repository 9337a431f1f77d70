package inventory

import (
	"encoding/binary"

	"github.com/usherhq/usher/shard/table"
)

// A refused command leaves no record. The engine stores the rejection with a command of its own, unless the request is a claim.
//
// Besides results, the idempotency table holds those rejections, and links. A key's hash covers the
// caller, so while a shop changes over to API keys, two attempts of one request can have different hashes. A link gives both the
// same result.

// Key makes a command idempotent: for Retention of log time, a command with the same hash and fingerprint gets the first result
// again. The zero Key turns this off.
type Key struct {
	// Hash identifies the key. It covers the caller, the operation, the event and the key that the client sent.
	Hash [16]byte
	// Print is the request's fingerprint, the SHA-256 of its canonical form. SetBuyer and AddPrint overwrite some of its bytes.
	Print [32]byte
}

// IsZero reports whether the command has no key.
func (k *Key) IsZero() bool { return k.Hash == [16]byte{} }

// Replay writes the result of the first command with this key to out, which the caller has cleared. It returns false if the key is
// unknown or has expired at the time now. out.Err is ErrIdempotencyMismatch if the key was used for another request, and
// ErrRemembered if the result is a stored rejection. Read-only.
func (e *Event) Replay(now int64, key *Key, out *Outcome) bool {
	if key.IsZero() {
		return false
	}
	seq, ok := e.keys.newest(&key.Hash)
	if !ok {
		return false
	}
	record := e.keys.at(seq)
	if record.at+Retention <= now {
		return false
	}

	switch {
	case record.count == isLink: // Follow a link only for a retry of the same request. To any other request, its key is unknown.
		record = e.recordOf(now, &Key{record.payload(), key.Print})
		if record == nil || !record.key.SameRequest(key) {
			return false
		}
	case record.bindsOnlyItsRequest():
		record = e.rejectionOf(now, seq, key)
		if record == nil {
			return false
		}
	}

	out.Event = e.no
	if !record.key.SameRequest(key) {
		out.Version = e.version
		out.Err = ErrIdempotencyMismatch
		return true
	}
	if record.isRejection() {
		out.Version = e.version
		out.Err = ErrRemembered
		return true
	}

	out.Number = record.number
	out.Token = record.token
	out.Version = record.version
	out.Expires = record.expires
	out.Count = record.count
	out.Now = record.at
	out.Replayed = true
	return true
}

// Remember stores the result in out under the key, unless the key is zero. The caller has checked that there is room.
func (e *Event) Remember(now int64, k *Key, out *Outcome) {
	if k.IsZero() {
		return
	}

	keys := &e.keys
	seq := keys.next
	pageNo := seq/keysInPage - keys.base
	if pageNo == uint64(len(keys.pages)) {
		keys.pages = append(keys.pages, keyPage{gen: e.gen})
	}
	if page := &keys.pages[pageNo]; page.gen != e.gen || int(seq%keysInPage) >= len(page.records) {
		*page = keyPage{e.gen, table.Resized(page.records, keyPageSize(seq))}
	}

	keys.next++
	record := keys.at(seq)
	*record = keyRecord{
		key:     *k,
		at:      now,
		token:   out.Token,
		version: out.Version,
		expires: out.Expires,
		number:  out.Number,
		count:   out.Count,
	}
	e.sum += record.sum(seq)
	keys.reindex(&record.key.Hash, seq)
	keys.countShare(record, countUp)
	e.due = min(e.due, keys.due())
}

// Answered reports whether the event knows the result of a command with this key, and whether that command was the same request.
// Links do not count.
func (e *Event) Answered(now int64, key *Key) (known, same bool) {
	record := e.recordOf(now, key)
	return record != nil, record != nil && record.key.SameRequest(key)
}

// recordOf returns nil if there is no unexpired result, or only a link or the rejections of other requests.
func (e *Event) recordOf(now int64, key *Key) *keyRecord {
	seq, ok := e.keys.newest(&key.Hash)
	if !ok {
		return nil
	}
	record := e.keys.at(seq)
	switch {
	case record.at+Retention <= now, record.count == isLink:
		return nil
	case record.bindsOnlyItsRequest():
		return e.rejectionOf(now, seq, key)
	}
	return record
}

// LinkKey stores a link, so that a retry of the same request under the hash from gets the result stored under key. Other requests
// ignore the link. Nothing is stored if the hash is in use, or if the table is half full, so that links leave room for results.
func (e *Event) LinkKey(now int64, from [16]byte, key *Key) {
	seq, ok := e.keys.newest(&from)
	inUse := ok && e.keys.at(seq).at+Retention > now
	halfFull := e.keys.next-e.keys.head >= uint64(e.maxKeys)/2
	if inUse || halfFull {
		return
	}

	e.Remember(now, &Key{from, key.Print}, &Outcome{
		Token: binary.LittleEndian.Uint64(key.Hash[:]), Version: binary.LittleEndian.Uint64(key.Hash[8:]), Count: isLink,
	})
}

// FollowLink returns the key under which the result of a command is or will be stored. That is k itself, unless k is linked to
// another key.
func (e *Event) FollowLink(now int64, k Key) Key {
	if seq, ok := e.keys.newest(&k.Hash); ok {
		if record := e.keys.at(seq); record.count == isLink && record.at+Retention > now && record.key.SameRequest(&k) {
			k.Hash = record.payload()
		}
	}
	return k
}
