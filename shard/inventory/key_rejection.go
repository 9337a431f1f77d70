package inventory

import "encoding/binary"

// A rejection is stored like a result. Its number is the length of its reason, and it needs no expiry, so that field has other uses:
//
//	0      the rejection binds its key: any other request with the key gets ErrIdempotencyMismatch
//	1      it binds only its own request, so that a corrected request may use the key
//	1 + n  the same, and the key's previous rejection is n records earlier

func (r *keyRecord) bindsOnlyItsRequest() bool { return r.isRejection() && r.expires > 0 }

// maxCorrections is how many rejected requests may share a key. It bounds the work of a look-up.
const maxCorrections = 16

// findRejection searches the rejections of one key, from the newest at seq, for that of a request. If the key has too many, it
// finds another request's.
func (t *keyTable) findRejection(seq uint64, key *Key) (_ uint64, found bool) {
	for searched := 1; ; searched++ {
		record := t.at(seq)
		if record.key.SameRequest(key) || searched == maxCorrections {
			return seq, true
		}
		distance := record.expires - 1
		if distance <= 0 || uint64(distance) > seq-t.head {
			return 0, false
		}
		seq -= uint64(distance)
	}
}

// rejectionOf is findRejection for an unexpired record. It returns nil if there is none.
func (e *Event) rejectionOf(now int64, seq uint64, key *Key) *keyRecord {
	seq, found := e.keys.findRejection(seq, key)
	if !found || e.keys.at(seq).at+Retention <= now {
		return nil
	}
	return e.keys.at(seq)
}

// MaxShortRejection is the size in bytes of the longest reason that fits into the key's own record.
const MaxShortRejection = 16

// RejectRequest makes a rejection the result for a request that has none yet. The caller has checked that there is room for one
// record, which is enough for a short reason, so that a buyer's share bounds those. A longer one is stored as by RememberRejection.
func (e *Event) RejectRequest(now int64, key *Key, reason []byte) error {
	link := int64(1)
	if seq, ok := e.keys.newest(&key.Hash); ok && e.keys.at(seq).bindsOnlyItsRequest() {
		link += int64(e.keys.next - seq)
	}
	if len(reason) > MaxShortRejection {
		return e.rememberInChunks(now, key, reason, link)
	}

	var padded [MaxShortRejection]byte
	copy(padded[:], reason)
	e.Remember(now, key, &Outcome{
		Token: binary.LittleEndian.Uint64(padded[:]), Version: binary.LittleEndian.Uint64(padded[8:]),
		Expires: link, Number: uint32(len(reason)), Count: isShortRejection,
	})
	return nil
}

// RememberRejection makes a rejection the result for a key, which must not be zero and must have no result yet. The reason is
// opaque. It returns ErrIdempotencyFull if the table has no room for it.
func (e *Event) RememberRejection(now int64, key *Key, reason []byte) error {
	const bindsKey = 0
	return e.rememberInChunks(now, key, reason, bindsKey)
}

// rejectionMark begins the hashes of the records that store a rejection's reason, so that no request's key matches them.
const rejectionMark = "\x00reject\x01"

// rememberInChunks cuts the reason into chunks, which are stored as the fingerprints of the records that follow. So it is bounded,
// written to snapshots and forgotten just as keys are.
func (e *Event) rememberInChunks(now int64, key *Key, reason []byte, link int64) error {
	chunks := (len(reason) + len(key.Print) - 1) / len(key.Print)
	if e.Keys()+1+chunks > int(e.maxKeys) {
		return ErrIdempotencyFull
	}

	e.Remember(now, key, &Outcome{Expires: link, Number: uint32(len(reason)), Count: isRejection})
	for len(reason) > 0 {
		var chunk Key
		copy(chunk.Hash[:], rejectionMark)
		binary.LittleEndian.PutUint64(chunk.Hash[8:], e.keys.next)
		copied := copy(chunk.Print[:], reason)
		reason = reason[copied:]
		e.Remember(now, &chunk, &Outcome{})
	}
	return nil
}

// HasRejection reports whether the newest result for this hash is a rejection, of whichever request. Read-only.
func (e *Event) HasRejection(now int64, hash [16]byte) bool {
	seq, ok := e.keys.newest(&hash)
	return ok && e.keys.at(seq).isRejection() && e.keys.at(seq).at+Retention > now
}

// Rejection returns the reason that is stored for a request, or nil. Read-only.
func (e *Event) Rejection(key *Key) (reason []byte) {
	keys := &e.keys
	seq, ok := keys.newest(&key.Hash)
	if !ok || !keys.at(seq).isRejection() {
		return nil
	}
	seq, ok = keys.findRejection(seq, key)
	if !ok {
		return nil
	}

	record := keys.at(seq)
	size := int(record.number)
	if record.count == isShortRejection {
		padded := record.payload()
		return padded[:min(size, len(padded))]
	}
	for seq++; seq < keys.next && len(reason) < size; seq++ {
		reason = append(reason, keys.at(seq).key.Print[:]...)
	}
	return reason[:min(size, len(reason))]
}

// RoomForRejection reports whether a rejection should be stored under the key at all, and whether its reason may take further
// records. Rejections must leave room for requests that succeed: a buyer keeps enough keys to pay, and API keys an eighth of the
// table. Read-only.
func (e *Event) RoomForRejection(key *Key) (short, long bool) {
	used := uint32(e.Keys())
	short = e.RefuseKey(key) == nil && !e.NearsShare(key) && used < e.maxKeys-e.maxKeys/8
	long = short && key.Buyer() == 0 && used < e.maxKeys/8
	return short, long
}
