package store

import "github.com/hashicorp/raft"

// GapLog repairs a log store that requires consecutive indexes. Raft deletes a follower's old entries only after it has stored
// and restored a snapshot from the leader. After a crash in between the old entries stay, and the store would reject every later
// append because of the gap.
type GapLog struct {
	raft.LogStore
	newestSnapshot func() (index uint64, err error)
}

var _ raft.MonotonicLogStore = GapLog{}

// NewGapLog wraps inner.
func NewGapLog(inner raft.LogStore, newestSnapshot func() (index uint64, err error)) GapLog {
	return GapLog{inner, newestSnapshot}
}

// IsMonotonic reports whether the wrapped store allows no gaps.
func (g GapLog) IsMonotonic() bool { return isMonotonic(g.LogStore) }

// StoreLog stores one entry.
func (g GapLog) StoreLog(log *raft.Log) error { return g.StoreLogs([]*raft.Log{log}) }

// StoreLogs stores entries. If a snapshot covers the gap before them, it first deletes the log.
func (g GapLog) StoreLogs(logs []*raft.Log) error {
	if len(logs) > 0 && g.IsMonotonic() {
		if err := g.deleteBeforeGap(logs[0].Index); err != nil {
			return err
		}
	}
	return g.LogStore.StoreLogs(logs)
}

func (g GapLog) deleteBeforeGap(next uint64) error {
	last, err := g.LastIndex()
	if err != nil {
		return err
	}
	if last == 0 || next <= last+1 {
		return nil
	}
	snapshot, err := g.newestSnapshot()
	if err != nil {
		return err
	}
	if snapshot+1 < next {
		return nil // no snapshot covers the gap, so the store will reject the append
	}
	first, err := g.FirstIndex()
	if err != nil {
		return err
	}
	return g.DeleteRange(first, last)
}
