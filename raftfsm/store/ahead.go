package store

import (
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// AheadLog lets a leader send its commands to the other replicas while its own disk still writes them, as in section 10.2.1 of
// Ongaro's thesis "Consensus: Bridging Theory and Practice". At most one write is in flight.
//
// Raft counts an entry as stored as soon as StoreLogs returns, and could commit one that this disk still lacks. So the transport
// calls Storing, and holds back the other replicas' acknowledgements until the write has ended.
type AheadLog struct {
	raft.LogStore
	canWait func() bool
	last    atomic.Pointer[aheadWrite] // the latest write that Raft did not wait for, or nil
}

type aheadWrite struct {
	first uint64
	logs  []*raft.Log
	ended chan struct{}
	err   error // set before ended is closed
}

var _ raft.MonotonicLogStore = (*AheadLog)(nil)

// NewAheadLog wraps inner. canWait, called on Raft's main goroutine, reports whether this replica leads and needs another voter
// to commit.
//
// Raft may never see the error of a background write. So after a failed StoreLogs, inner must refuse all later writes, and itself
// report the failure to the node.
func NewAheadLog(inner raft.LogStore, canWait func() bool) *AheadLog {
	return &AheadLog{LogStore: inner, canWait: canWait}
}

// IsMonotonic reports whether the wrapped store allows no gaps.
func (a *AheadLog) IsMonotonic() bool { return isMonotonic(a.LogStore) }

// Storing returns nil and nil if the entry is on the disk, and the error if its write failed. During the write it returns a
// channel that is closed at the end, after which the caller must ask again.
func (a *AheadLog) Storing(index uint64) (<-chan struct{}, error) {
	w := a.last.Load()
	if w == nil || index < w.first {
		return nil, nil
	}
	select {
	case <-w.ended:
		return nil, w.err
	default:
		return w.ended, nil
	}
}

// StoreLog stores one entry.
func (a *AheadLog) StoreLog(log *raft.Log) error { return a.StoreLogs([]*raft.Log{log}) }

// StoreLogs stores entries. If they are a leader's new commands, it returns while the disk still writes them.
func (a *AheadLog) StoreLogs(logs []*raft.Log) error {
	if err := a.Flush(); err != nil {
		return err
	}
	if !a.areNewCommands(logs) {
		return a.LogStore.StoreLogs(logs)
	}

	// Seal the entries now: other goroutines may read them as soon as this call returns.
	for _, l := range logs {
		l.Extensions = Seal(l)
	}

	w := &aheadWrite{first: logs[0].Index, logs: logs, ended: make(chan struct{})}
	a.last.Store(w)
	go func() {
		defer close(w.ended)
		w.err = a.LogStore.StoreLogs(logs)
	}()
	return nil
}

// areNewCommands reports whether this leader has just made the entries, which then have no seal yet. It is false for a change of
// the configuration: a smaller group may commit without other replicas, so every earlier entry must be on the disk by then.
func (a *AheadLog) areNewCommands(logs []*raft.Log) bool {
	for _, l := range logs {
		if l.Type != raft.LogCommand || len(l.Extensions) > 0 {
			return false
		}
	}
	return len(logs) > 0 && a.canWait()
}

// Close waits for the write in flight. The store stays open.
func (a *AheadLog) Close() error {
	_ = a.Flush() // the store has reported its error
	return nil
}

// Flush waits for the write in flight, and returns its error.
func (a *AheadLog) Flush() error {
	w := a.last.Load()
	if w == nil {
		return nil
	}
	<-w.ended
	return w.err
}

// GetLog reads an entry, which may be one that is being written.
func (a *AheadLog) GetLog(index uint64, log *raft.Log) error {
	if w := a.last.Load(); w != nil && index >= w.first && index < w.first+uint64(len(w.logs)) {
		select {
		case <-w.ended:
		default:
			*log = *w.logs[index-w.first]
			return nil
		}
	}
	return a.LogStore.GetLog(index, log)
}

// LastIndex returns the last index, after waiting for the write in flight.
func (a *AheadLog) LastIndex() (uint64, error) {
	if err := a.Flush(); err != nil {
		return 0, err
	}
	return a.LogStore.LastIndex()
}

// DeleteRange deletes entries, after waiting for the write in flight.
func (a *AheadLog) DeleteRange(minIndex, maxIndex uint64) error {
	if err := a.Flush(); err != nil {
		return err
	}
	return a.LogStore.DeleteRange(minIndex, maxIndex)
}
