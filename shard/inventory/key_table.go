package inventory

import (
	"encoding/binary"

	"github.com/usherhq/usher/shard/table"
)

// keyTable is an event's idempotency table: a queue of the records head ≤ seq < next, which are dropped after Retention. Record
// seq is in pages[seq/keysInPage − base].
type keyTable struct {
	pages []keyPage
	base  uint64 // pages dropped so far
	head  uint64
	next  uint64

	// The remaining fields are derived from the records.
	index *hashIndex // stores the low 32 bits of the number of each key's newest record; nil before the first record

	shares     tally  // by buyer, without links
	ofBuyers   uint32 // with links
	ofNetworks tally
	ofGuests   uint32
}

// keyRecord is the result of the first command with a key. The fields after at are copies of that command's Outcome.
type keyRecord struct {
	key     Key
	at      int64 // when it was stored, in unix ms
	token   uint64
	version uint64
	expires int64
	number  uint32
	count   uint32 // or one of the markers below
}

// These values of keyRecord.count mark a link (Event.LinkKey) and a rejection (Event.RememberRejection). No command's Count
// is so high.
const (
	isLink           = 1 << 31
	isRejection      = isLink + 1
	isShortRejection = isLink + 2
)

func (r *keyRecord) isRejection() bool { return r.count == isRejection || r.count == isShortRejection }

// payload returns the hash that a link points to, or the reason of a short rejection.
func (r *keyRecord) payload() (data [16]byte) {
	binary.LittleEndian.PutUint64(data[:], r.token)
	binary.LittleEndian.PutUint64(data[8:], r.version)
	return data
}

type keyPage struct {
	gen     uint64
	records []keyRecord
}

const keysInPage = table.RecordsInPage

func keyPageSize(seq uint64) int { return table.PageSize(seq < keysInPage, uint32(seq%keysInPage)+1) }

func (t *keyTable) at(seq uint64) *keyRecord {
	return &t.pages[seq/keysInPage-t.base].records[seq%keysInPage]
}

func (t *keyTable) newest(key *[16]byte) (seq uint64, ok bool) {
	if slot := t.find(key, hashKey(key)); slot != nil {
		return t.number(slot.record), true
	}
	return 0, false
}

func (t *keyTable) find(key *[16]byte, hash uint32) *indexSlot {
	return t.index.find(hash, func(record uint32) bool {
		seq := t.number(record)
		return seq < t.next && t.at(seq).key.Hash == *key
	})
}

// number expands the low 32 bits of a record's number. The table has fewer than 2³² records, so the distance from its head is exact.
func (t *keyTable) number(record uint32) uint64 { return t.head + uint64(record-uint32(t.head)) }

func (t *keyTable) reindex(key *[16]byte, seq uint64) {
	if t.index == nil {
		t.index = new(hashIndex)
	}
	hash := hashKey(key)
	if slot := t.find(key, hash); slot != nil {
		slot.record = uint32(seq)
	} else {
		t.index.add(hash, uint32(seq))
	}
}

// due returns when the oldest result may be forgotten, in unix milliseconds.
func (t *keyTable) due() int64 {
	if t.head == t.next {
		return never
	}
	return t.at(t.head).at + Retention
}

func (e *Event) forgetKeys(now int64, limit int) int {
	keys := &e.keys
	done := 0
	for keys.head < keys.next && done < limit {
		record := keys.at(keys.head)
		if record.at+Retention > now {
			break
		}
		e.sum -= record.sum(keys.head)
		keys.index.remove(hashKey(&record.key.Hash), uint32(keys.head)) // does nothing if the key has a newer record
		keys.countShare(record, countDown)
		keys.head++
		done++

		if keys.head%keysInPage == 0 {
			keys.pages[0] = keyPage{}
			keys.pages = keys.pages[1:]
			keys.base++
		}
	}
	return done
}

// Keys returns how many results the event remembers.
func (e *Event) Keys() int { return int(e.keys.next - e.keys.head) }

// maxKeyRecords exceeds maxKeys because a payment's result is remembered even in a full table, at most one for each hold.
func (e *Event) maxKeyRecords() uint64 { return uint64(e.maxKeys) + uint64(e.lastHold) }
