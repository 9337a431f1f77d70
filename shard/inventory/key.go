package inventory

import (
	"encoding/binary"

	"github.com/usherhq/usher/shard/table"
)

// Key makes a command idempotent: for Retention of log time, a command with the same hash and fingerprint gets the
// first result again. The zero Key turns this off.
type Key struct {
	Hash  [16]byte // of caller, operation, event and the client's key
	Print [32]byte // SHA-256 of the canonical request; see SetBuyer
}

// IsZero reports whether the command has no key.
func (k *Key) IsZero() bool { return k.Hash == [16]byte{} }

const keysInPage = table.RecordsInPage

// keyRecord is the result of the first command with a key. Errors are not remembered, because a refused command may
// succeed later; RememberRejection is the exception.
type keyRecord struct {
	key     Key
	at      int64
	token   uint64
	version uint64
	expires int64
	number  uint32
	count   uint32 // isLink: see LinkKey; isRejection: see RememberRejection
}

type keyPage struct {
	gen  uint64
	recs []keyRecord // see table.PageSize
}

// keyPageSize returns the size of a page whose newest result has the number seq.
func keyPageSize(seq uint64) int { return table.PageSize(seq < keysInPage, uint32(seq%keysInPage)+1) }

// keyTable is an event's idempotency table: a queue of results, oldest first. Result number seq is in pages[seq/64 − base].
type keyTable struct {
	pages []keyPage
	base  uint64     // number of pages already dropped
	head  uint64     // number of the oldest result
	next  uint64     // number of the next result
	index *hashIndex // derived: the low 32 bits of the number of each key's newest result; nil: there never was one

	shares   tally  // derived: how many of the results are of each buyer
	ofBuyers uint32 // derived: the sum of shares, and the links of buyers

	ofNetworks tally  // derived: how many of the records are of the guests of each network
	ofGuests   uint32 // derived: how many of the records are of guests
}

func (t *keyTable) at(seq uint64) *keyRecord {
	return &t.pages[seq/keysInPage-t.base].recs[seq%keysInPage]
}

// number expands the 32 bits that the index stores to the result's full number.
func (t *keyTable) number(record uint32) uint64 { return t.head + uint64(record-uint32(t.head)) }

func (t *keyTable) find(key *[16]byte, hash uint32) *indexSlot {
	return t.index.find(hash, func(record uint32) bool {
		seq := t.number(record)
		return seq < t.next && t.at(seq).key.Hash == *key
	})
}

// newest returns the number of the newest result under a Key.Hash.
func (t *keyTable) newest(key *[16]byte) (seq uint64, ok bool) {
	if s := t.find(key, hashKey(key)); s != nil {
		return t.number(s.record), true
	}
	return 0, false
}

// due returns when the oldest result may be forgotten, in unix milliseconds.
func (t *keyTable) due() int64 {
	if t.head == t.next {
		return never
	}
	return t.at(t.head).at + Retention
}

// maxKeyRecords returns the largest possible number of results. A payment's result is remembered even beyond maxKeys,
// at most one for each hold.
func (e *Event) maxKeyRecords() uint64 { return uint64(e.maxKeys) + uint64(e.lastHold) }

// Keys returns how many results the event remembers.
func (e *Event) Keys() int { return int(e.keys.next - e.keys.head) }

// Replay writes the first result of a command with this key to out, which the caller has cleared. If the fingerprint
// differs, that is ErrIdempotencyMismatch, and for a stored rejection ErrRemembered. Replay returns false if the key is not known at now. Read-only.
func (e *Event) Replay(now int64, k *Key, out *Outcome) bool {
	if k.IsZero() {
		return false
	}
	seq, ok := e.keys.newest(&k.Hash)
	if !ok {
		return false
	}
	a := e.keys.at(seq)
	if a.at+Retention <= now {
		return false
	}
	if a.count == isLink {
		a = e.recordOf(now, a.target())
		if a == nil || !a.key.SameRequest(k) {
			return false
		}
	}
	out.Event = e.no
	if !a.key.SameRequest(k) {
		out.Version = e.version
		out.Err = ErrIdempotencyMismatch
		return true
	}
	if a.count == isRejection {
		out.Version = e.version
		out.Err = ErrRemembered
		return true
	}
	out.Number = a.number
	out.Token = a.token
	out.Version = a.version
	out.Expires = a.expires
	out.Count = a.count
	out.Now = a.at
	out.Replayed = true
	return true
}

// Values of keyRecord.count that mark a record as a link or a stored rejection. No command's Count is so high.
const (
	isLink      = 1 << 31
	isRejection = isLink + 1
)

// target returns the hash that a link points to. A link stores it in the fields token and version.
func (a *keyRecord) target() (hash [16]byte) {
	binary.LittleEndian.PutUint64(hash[:], a.token)
	binary.LittleEndian.PutUint64(hash[8:], a.version)
	return hash
}

// recordOf returns the result under this hash, or nil. It follows no links.
func (e *Event) recordOf(now int64, hash [16]byte) *keyRecord {
	seq, ok := e.keys.newest(&hash)
	if !ok {
		return nil
	}
	if a := e.keys.at(seq); a.at+Retention > now && a.count != isLink {
		return a
	}
	return nil
}

// Answered reports whether the event knows the result of a command with this key, and whether that command was the
// same. Links do not count.
func (e *Event) Answered(now int64, k *Key) (known, same bool) {
	a := e.recordOf(now, k.Hash)
	return a != nil, a != nil && a.key.SameRequest(k)
}

// LinkKey stores a link: a record by which a retry of the same request under the hash from gets the result stored under k. Other
// requests with that hash ignore the link. Nothing is stored if the hash is in use, or if the table is half full, which leaves
// room for results.
func (e *Event) LinkKey(now int64, from [16]byte, k *Key) {
	if seq, ok := e.keys.newest(&from); ok && e.keys.at(seq).at+Retention > now || e.keys.next-e.keys.head >= uint64(e.maxKeys)/2 {
		return
	}
	e.Remember(now, &Key{from, k.Print}, &Outcome{
		Token: binary.LittleEndian.Uint64(k.Hash[:]), Version: binary.LittleEndian.Uint64(k.Hash[8:]), Count: isLink,
	})
}

// FollowLink returns the key under which the result of a command is or will be stored: k, or the one that it is linked
// to.
func (e *Event) FollowLink(now int64, k Key) Key {
	if seq, ok := e.keys.newest(&k.Hash); ok {
		if a := e.keys.at(seq); a.count == isLink && a.at+Retention > now && a.key.SameRequest(&k) {
			k.Hash = a.target()
		}
	}
	return k
}

// Remember stores the result in out under the key. The caller has checked that there is room.
func (e *Event) Remember(now int64, k *Key, out *Outcome) {
	if k.IsZero() {
		return
	}
	t := &e.keys
	seq := t.next
	pg := seq/keysInPage - t.base
	if pg == uint64(len(t.pages)) {
		t.pages = append(t.pages, keyPage{gen: e.gen})
	}
	if p := &t.pages[pg]; p.gen != e.gen || int(seq%keysInPage) >= len(p.recs) {
		*p = keyPage{e.gen, table.Resized(p.recs, keyPageSize(seq))}
	}
	t.next++
	a := t.at(seq)
	*a = keyRecord{key: *k, at: now, token: out.Token, version: out.Version, expires: out.Expires, number: out.Number, count: out.Count}
	e.sum += a.sum(seq)
	t.reindex(&a.key.Hash, seq)
	t.countShare(a, 1)
	e.due = min(e.due, t.due())
}

// rejectionMark begins the hashes of the records that store a rejection's reason, so that no request's key matches them.
const rejectionMark = "\x00reject\x01"

// RememberRejection makes a rejection the result for a key that is not zero and has none. The reason is opaque. It is stored in
// the fingerprints of the records that follow, so it is bounded, written to snapshots and forgotten as keys are. The error is
// ErrIdempotencyFull if these do not fit.
func (e *Event) RememberRejection(now int64, k *Key, reason []byte) error {
	if e.Keys()+1+(len(reason)+len(k.Print)-1)/len(k.Print) > int(e.maxKeys) {
		return ErrIdempotencyFull
	}
	e.Remember(now, k, &Outcome{Number: uint32(len(reason)), Count: isRejection})
	for len(reason) > 0 {
		var part Key
		copy(part.Hash[:], rejectionMark)
		binary.LittleEndian.PutUint64(part.Hash[8:], e.keys.next)
		reason = reason[copy(part.Print[:], reason):]
		e.Remember(now, &part, &Outcome{})
	}
	return nil
}

// Rejection returns the reason that RememberRejection has stored under a hash, or nil. Read-only.
func (e *Event) Rejection(hash [16]byte) (reason []byte) {
	t := &e.keys
	seq, ok := t.newest(&hash)
	if !ok || t.at(seq).count != isRejection {
		return nil
	}
	size := int(t.at(seq).number)
	for seq++; seq < t.next && len(reason) < size; seq++ {
		reason = append(reason, t.at(seq).key.Print[:]...)
	}
	return reason[:min(size, len(reason))]
}

func (t *keyTable) reindex(key *[16]byte, seq uint64) {
	if t.index == nil {
		t.index = new(hashIndex)
	}
	hash := hashKey(key)
	if s := t.find(key, hash); s != nil {
		s.record = uint32(seq)
	} else {
		t.index.add(hash, uint32(seq))
	}
}

// forgetKeys drops up to limit results that are older than Retention, and returns their number.
func (e *Event) forgetKeys(now int64, limit int) int {
	t := &e.keys
	done := 0
	for t.head < t.next && done < limit {
		a := t.at(t.head)
		if a.at+Retention > now {
			break
		}
		e.sum -= a.sum(t.head)
		t.index.remove(hashKey(&a.key.Hash), uint32(t.head)) // unless the key has a newer result
		t.countShare(a, -1)
		t.head++
		done++
		if t.head%keysInPage == 0 {
			t.pages[0] = keyPage{}
			t.pages = t.pages[1:]
			t.base++
		}
	}
	return done
}
