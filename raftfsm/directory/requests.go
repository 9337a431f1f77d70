package directory

import (
	"bytes"
	"container/list"
	"encoding/binary"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// Request is what the directory knows about the attempts of one keyed request. It serves requests whose commands go to the
// directory or to several groups, so that no event's idempotency table can order them with a rejection. It is replaced, never
// changed, and is kept for inventory.Retention after its last change.
type Request struct {
	Key    [16]byte // a hash of the caller, the idempotency key and the whole request
	Caller uint64   // whose share the record uses
	At     int64    // of the last change, in unix ms

	Open []uint64 // the attempts that have begun, and may still take effect
	// Uncertain means that there may be attempts that Open lacks, because there was no room for them.
	Uncertain bool
	Applied   bool   // an attempt has taken effect
	Reason    []byte // the final rejection, which is opaque; empty: none

	Subject    uint64   // see EndAttempt
	Superseded bool     // a later request has replaced what this one set
	Placement  [16]byte // the nonce of the event on which the request took effect; zero: none
}

var opRequest = opcode.Define[Request](opcode.Op{Number: 188, Since: shard.FinalRejectionsVersion, SnapshotOnly: true})

func (*Request) Op() *opcode.Op { return opRequest }

func (r *Request) Fields(f *fields.Fields) {
	f.Array(r.Key[:])
	fields.Fixed64(f, &r.Caller)
	fields.Fixed64(f, &r.At)
	fields.FixedList(f, fields.Len8, &r.Open, maxOpenAttempts, fields.Fixed64[uint64])
	f.Flags(&r.Uncertain, &r.Applied, &r.Superseded)
	fields.Blob(f, fields.Len16, &r.Reason, shard.MaxRejection)
	fields.Fixed64(f, &r.Subject)
	f.Array(r.Placement[:])
}

const (
	maxOpenAttempts = 16

	// The limits count each record as requestBytes and the length of its reason.
	requestBytes    = 256
	maxCallerBytes  = 16 << 20
	maxRequestBytes = 64 << 20
)

func (r *Request) size() int { return requestBytes + len(r.Reason) }

func (r *Request) isLatestOfSubject() bool { return r.Subject != 0 && !r.Superseded }

// requests has nil maps until the first record.
type requests struct {
	byAge list.List // of *Request, the oldest first

	// The remaining fields are derived from byAge.
	byKey    map[[16]byte]*list.Element
	latest   map[uint64][16]byte // by subject: the key of the request that has set it last
	byCaller map[uint64]int      // bytes
	total    int                 // bytes
}

func (t *requests) get(key [16]byte) *Request {
	if element := t.byKey[key]; element != nil {
		return element.Value.(*Request)
	}
	return nil
}

// put makes r the newest record, in place of any with the same key.
func (t *requests) put(now int64, r Request) {
	if t.byKey == nil {
		t.byKey = make(map[[16]byte]*list.Element)
		t.latest = make(map[uint64][16]byte)
		t.byCaller = make(map[uint64]int)
	}
	if old := t.get(r.Key); old != nil {
		t.remove(old)
	}

	r.At = now
	t.byKey[r.Key] = t.byAge.PushBack(&r)
	t.byCaller[r.Caller] += r.size()
	t.total += r.size()
	if r.isLatestOfSubject() {
		t.latest[r.Subject] = r.Key
	}
}

func (t *requests) remove(r *Request) {
	t.byAge.Remove(t.byKey[r.Key])
	delete(t.byKey, r.Key)
	t.total -= r.size()
	t.byCaller[r.Caller] -= r.size()
	if t.byCaller[r.Caller] == 0 {
		delete(t.byCaller, r.Caller)
	}
	if r.isLatestOfSubject() {
		delete(t.latest, r.Subject)
	}
}

func (t *requests) forgetOld(now int64) {
	for t.byAge.Len() > 0 {
		oldest := t.byAge.Front().Value.(*Request)
		if oldest.At+inventory.Retention > now {
			return
		}
		t.remove(oldest)
	}
}

func (t *requests) hasRoom(caller uint64) bool {
	return t.byCaller[caller] < maxCallerBytes && t.total < maxRequestBytes
}

// overflowKey names the record which says that an attempt of this caller found no room, and so ran without a record.
func overflowKey(caller uint64) (key [16]byte) {
	binary.LittleEndian.PutUint64(key[:], caller)
	return key
}

func (t *requests) freeze() []*Request {
	var all []*Request
	for element := t.byAge.Front(); element != nil; element = element.Next() {
		all = append(all, element.Value.(*Request))
	}
	return all
}

// HasRequest reports whether an attempt with this key has begun. Read-only.
func (d *Directory) HasRequest(key [16]byte) bool { return d.requests.get(key) != nil }

// Rejection returns the reason that an EndAttempt has stored under a key, or nil. Read-only.
func (d *Directory) Rejection(key [16]byte) []byte {
	if r := d.requests.get(key); r != nil {
		return r.Reason
	}
	return nil
}

// RestoreRequest adds a record from a snapshot, which lists the oldest first.
func (d *Directory) RestoreRequest(r Request) {
	r.Reason = bytes.Clone(r.Reason)
	d.requests.put(r.At, r)
}
