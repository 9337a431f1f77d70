package shard

// changesKept is how many of the newest changes ChangedCheckouts can list one by one.
const changesKept = 4096

// changeLog lets the leader's jobs find the changes of checkouts and of the feed without a scan. It belongs to one replica: it is
// in no snapshot, and no command depends on it.
type changeLog struct {
	count uint64
	ring  []uint32 // ring[m % changesKept] is the checkout that change m was about, or feedChanged
	from  uint64   // the ring lists only changes after this count

	retries uint64 // how many dead letters were queued for a retry
}

const feedChanged = 0

func (m *changeLog) add(n uint32) {
	if m.ring == nil {
		m.ring = make([]uint32, changesKept)
		m.from = m.count
	}
	m.count++
	m.ring[m.count%changesKept] = n
}

// restart is called after a restore, when jobs may still remember a count of the old state. The time puts the new count far above
// any earlier one, and the digest nearly always separates two states with the same time.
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
	case since > log.count || since < log.from:
		return buf, false
	case log.count-since > changesKept:
		return buf, false
	}
	for at := since + 1; at <= log.count; at++ {
		if n := log.ring[at%changesKept]; n != feedChanged {
			buf = append(buf, n)
		}
	}
	return buf, true
}
