package raftnet

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// MaxKeptBytes limits what may be appended while a deletion is postponed. Beyond that, nothing is kept.
	MaxKeptBytes = 2 << 30
	// keptSilence is how long the log is kept for a follower that acknowledges nothing, unless it is installing a snapshot.
	keptSilence = time.Minute
)

// CatchUps postpones a leader's deletion of the entries that a lagging follower still needs. Raft keeps a fixed number of entries
// behind each snapshot. Under heavy writes the leader takes its next snapshot before the follower has installed the last one, and
// so would send snapshots forever.
//
// The zero value is ready, and safe for concurrent use.
type CatchUps struct {
	appended atomic.Int64 // the bytes appended to the log since Raft last deleted all that it wanted to
	behind   atomic.Bool  // false only if followers is empty; it lets notePipelined skip the lock

	mu        sync.Mutex
	followers map[raft.ServerID]*catchUp
}

type catchUp struct {
	has        uint64 // its last entry, counting a snapshot that it is installing
	installing bool
	heardAt    time.Time
}

func (c *CatchUps) note(id raft.ServerID, has uint64, installing bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.followers == nil {
		c.followers = make(map[raft.ServerID]*catchUp)
	}
	if c.followers[id] == nil {
		c.followers[id] = new(catchUp)
	}
	f := c.followers[id]
	f.has = has
	f.installing = installing
	f.heardAt = time.Now()
	c.behind.Store(true)
}

// notePipelined records a follower's progress only if it is tracked already, because Raft also uses the pipeline for all
// followers that are up to date.
func (c *CatchUps) notePipelined(id raft.ServerID, req *raft.AppendEntriesRequest) {
	if !c.behind.Load() {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if f := c.followers[id]; f != nil {
		f.has = req.PrevLogEntry
		f.heardAt = time.Now()
	}
}

func (c *CatchUps) forget(id raft.ServerID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.followers, id)
}

// deletable returns the last entry that may be deleted, if Raft wants to delete the log up to wanted.
func (c *CatchUps) deletable(wanted uint64) uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	last := wanted
	for id, follower := range c.followers {
		isSilent := !follower.installing && time.Since(follower.heardAt) > keptSilence
		hasCaughtUp := !follower.installing && follower.has > wanted
		if isSilent || hasCaughtUp || c.appended.Load() > MaxKeptBytes {
			delete(c.followers, id)
			continue
		}

		// The follower's last entry must stay too, because Raft needs its term.
		last = min(last, max(follower.has, 1)-1)
	}
	c.behind.Store(len(c.followers) > 0)
	return last
}

// Keep wraps a log so that it deletes no entry which a follower still needs. mayKeep must return false unless the replica leads:
// a leader deletes only entries that a snapshot covers, which can wait, but a follower also deletes entries that conflict with
// its leader's.
func (c *CatchUps) Keep(log raft.LogStore, mayKeep func() bool) raft.LogStore {
	return &keptLog{log, c, mayKeep}
}

type keptLog struct {
	raft.LogStore
	catchUps *CatchUps
	mayKeep  func() bool
}

func (l *keptLog) IsMonotonic() bool {
	inner, ok := l.LogStore.(raft.MonotonicLogStore)
	return ok && inner.IsMonotonic()
}

func (l *keptLog) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

func (l *keptLog) StoreLogs(entries []*raft.Log) error {
	size := 0
	for _, e := range entries {
		size += entryOverhead + len(e.Data)
	}
	l.catchUps.appended.Add(int64(size))
	return l.LogStore.StoreLogs(entries)
}

// entryOverhead is an estimate of an entry's bytes on disk besides its data.
const entryOverhead = 64

// DeleteRange deletes what no follower needs of a range. A later snapshot deletes the rest.
func (l *keptLog) DeleteRange(first, wanted uint64) error {
	last := wanted
	if l.mayKeep() {
		last = l.catchUps.deletable(wanted)
	}
	if last == wanted {
		l.catchUps.appended.Store(0)
	}
	if last < first {
		return nil
	}
	return l.LogStore.DeleteRange(first, last)
}
