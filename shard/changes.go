package shard

// This file lets the leader's jobs find out what has changed without scanning the state. The state counts the changes of its
// checkouts (the records of payments) and of its feed (the list of changed bookings that webhooks read). A job remembers the count,
// and later asks which checkouts have changed since. The count belongs to one replica: it is in no snapshot, and no command depends
// on it.

// changesKept is how many of the newest changes ChangedCheckouts can list one by one.
const changesKept = 4096

// changeLog counts the changes of checkouts and of the feed on this replica.
type changeLog struct {
	count uint64   // the number of the newest change
	ring  []uint32 // ring[m % changesKept] is the checkout that change m was about, or feedChanged
	from  uint64   // the count at which the ring began; it lists only later changes

	retries uint64 // how many dead letters (changes that a webhook has rejected) were queued for a retry
}

// feedChanged stands in for a checkout's number in a changeLog when the feed has changed.
const feedChanged = 0

// add records a change of checkout n, or of the feed if n is feedChanged.
func (m *changeLog) add(n uint32) {
	if m.ring == nil {
		m.ring = make([]uint32, changesKept)
		m.from = m.count
	}
	m.count++
	m.ring[m.count%changesKept] = n
}

// restart is called after a snapshot was restored. Jobs may still remember a count of the old state, which must not be taken for a
// count of the new one. So the count restarts at the time in ms shifted left by 16 bits, far above any earlier count. The low bits
// come from the digest, the hash of the state, so that two states with the same time nearly always get different counts.
func (m *changeLog) restart(now int64, digest uint64) {
	m.count = uint64(now)<<16 | digest&0xffff
	m.from = m.count
}

// ChangeCount counts the changes of checkouts, of the feed and of deliveries on this replica. A restored state
// begins far higher, so that ChangedCheckouts returns false for counts from before.
func (s *State) ChangeCount() uint64 { return s.changes.count }

// ChangedCheckouts appends the checkouts that have changed since an earlier result of ChangeCount, in the order of the changes, some
// perhaps repeatedly. It returns false if there are too many: the caller must then scan all checkouts.
func (s *State) ChangedCheckouts(since uint64, buf []uint32) ([]uint32, bool) {
	log := &s.changes
	switch {
	case since == log.count:
		return buf, true
	case since > log.count || since < log.from: // the count is from before a restore
		return buf, false
	case log.count-since > changesKept: // the ring has overwritten some of the changes
		return buf, false
	}
	for at := since + 1; at <= log.count; at++ {
		if n := log.ring[at%changesKept]; n != feedChanged {
			buf = append(buf, n)
		}
	}
	return buf, true
}
