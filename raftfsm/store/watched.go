package store

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

const hangLimit = 10 * time.Second

// WatchedLog times the writes to a log store. A leader whose disk hangs keeps sending heartbeats and never steps down
// (hashicorp/raft #503). A follower whose disk hangs stalls the pipeline (#612). Raft can detect neither, because its
// main goroutine is the one that hangs.
//
// Every error of a write is final. After a failed fsync the kernel has forgotten which pages were dirty, so a
// retry would succeed without the data. Besides, raft-wal then has entries or an index in memory that its file lacks.
//
// Raft calls it from its main goroutine; DeleteRange from the snapshot goroutine too.
type WatchedLog struct {
	raft.LogStore
	onHang  func(error)
	onFail  func(error)
	observe func(d time.Duration, entries, bytes int)

	epoch   time.Time
	storing atomic.Int64 // when the current StoreLogs began, in nanoseconds since epoch; 0 if none is running
	mu      sync.Mutex
	others  []write // the deletions and the writes of term and vote that are in flight, oldest first
	hung    sync.Once
	failed  atomic.Pointer[error]

	// Only the goroutine watch uses these times since epoch.
	checked time.Duration // of the last check
	resumed time.Duration // of the first check after the process was last paused; 0 if it never was

	stop chan struct{}
	done chan struct{}
	once sync.Once
}

type write struct {
	what  string
	began int64 // nanoseconds since epoch
}

var _ raft.MonotonicLogStore = (*WatchedLog)(nil)

// WatchOption registers an observer of a WatchedLog.
type WatchOption func(*WatchedLog)

// OnFail calls f with the first error of StoreLogs or DeleteRange, on the caller's goroutine, before the caller gets the error.
func OnFail(f func(error)) WatchOption { return func(w *WatchedLog) { w.onFail = f } }

// OnStored calls f after each successful StoreLogs, on Raft's goroutine. f must not block.
func OnStored(f func(d time.Duration, entries, bytes int)) WatchOption {
	return func(w *WatchedLog) { w.observe = f }
}

// NewWatchedLog watches inner until Close. If a write takes longer than 10 s, another goroutine calls onHang, once, while the
// write is still in flight.
func NewWatchedLog(inner raft.LogStore, onHang func(error), opts ...WatchOption) *WatchedLog {
	w := &WatchedLog{
		LogStore: inner, onHang: onHang,
		epoch: time.Now().Add(-1), // so that no write starts at 0
		stop:  make(chan struct{}), done: make(chan struct{}),
	}
	for _, o := range opts {
		o(w)
	}
	go w.watch()
	return w
}

// IsMonotonic reports whether the wrapped store allows no gaps.
func (w *WatchedLog) IsMonotonic() bool { return isMonotonic(w.LogStore) }

// StoreLog stores one entry.
func (w *WatchedLog) StoreLog(log *raft.Log) error { return w.StoreLogs([]*raft.Log{log}) }

// StoreLogs stores the entries. After its first error it always returns that error.
func (w *WatchedLog) StoreLogs(logs []*raft.Log) error {
	if p := w.failed.Load(); p != nil {
		return *p
	}
	begin := time.Now()
	w.storing.Store(int64(begin.Sub(w.epoch)))
	err := w.LogStore.StoreLogs(logs)
	w.storing.Store(0)
	if err != nil {
		return w.fail(err)
	}
	if w.observe != nil {
		w.observe(time.Since(begin), len(logs), dataBytes(logs))
	}
	return nil
}

// DeleteRange deletes entries. Its errors are final too, at either end of the log.
func (w *WatchedLog) DeleteRange(minIndex, maxIndex uint64) error {
	if p := w.failed.Load(); p != nil {
		return *p
	}
	end := w.begin("DeleteRange")
	defer end()
	if err := w.LogStore.DeleteRange(minIndex, maxIndex); err != nil {
		return w.fail(err)
	}
	return nil
}

func (w *WatchedLog) begin(what string) (end func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	this := write{what, int64(time.Since(w.epoch))}
	w.others = append(w.others, this)
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		i := slices.Index(w.others, this)
		w.others = slices.Delete(w.others, i, i+1)
	}
}

// oldestOther returns 0 for began if no write is in flight.
func (w *WatchedLog) oldestOther() (what string, began int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.others) == 0 {
		return "", 0
	}
	return w.others[0].what, w.others[0].began
}

// WatchStable gives the writes of term and vote the same limit. A leader that steps down keeps sending heartbeats until it has
// stored the new term, so a hung write would delay the next election.
func (w *WatchedLog) WatchStable(inner raft.StableStore) raft.StableStore {
	return watchedStable{inner, w}
}

type watchedStable struct {
	raft.StableStore
	log *WatchedLog
}

func (s watchedStable) Set(key, val []byte) error {
	end := s.log.begin(string(key))
	defer end()
	return s.StableStore.Set(key, val)
}

func (s watchedStable) SetUint64(key []byte, val uint64) error {
	end := s.log.begin(string(key))
	defer end()
	return s.StableStore.SetUint64(key, val)
}

// Close stops the watchdog. The store stays open.
func (w *WatchedLog) Close() error {
	w.once.Do(func() { close(w.stop) })
	<-w.done
	return nil
}

func (w *WatchedLog) fail(err error) error {
	err = fmt.Errorf("a write to the Raft log failed, and the log accepts no more entries until the node restarts: %w", err)
	if !w.failed.CompareAndSwap(nil, &err) {
		return *w.failed.Load()
	}
	if w.onFail != nil {
		w.onFail(err)
	}
	return err
}

func (w *WatchedLog) watch() {
	defer close(w.done)
	tick := time.NewTicker(hangLimit / 10)
	defer tick.Stop()
	for {
		select {
		case <-w.stop:
			return
		case <-tick.C:
			w.checkWrites()
		}
	}
}

// checkWrites takes a long gap since the last check for a pause of the whole process, as by SIGSTOP or a hypervisor. That says
// nothing about the disk, so the writes' time starts again.
func (w *WatchedLog) checkWrites() {
	now := time.Since(w.epoch)
	if now-w.checked > hangLimit/2 {
		w.resumed = now
	}
	w.checked = now
	w.checkHang("StoreLogs", w.storing.Load())
	w.checkHang(w.oldestOther())
}

func (w *WatchedLog) checkHang(what string, started int64) {
	took := w.checked - max(time.Duration(started), w.resumed)
	if started == 0 || took <= hangLimit {
		return
	}
	w.hung.Do(func() {
		w.onHang(fmt.Errorf("a write to the Raft log (%s) has been in progress for %v, over the limit of %v: the disk is stalled",
			what, took.Round(time.Millisecond), hangLimit))
	})
}

func dataBytes(logs []*raft.Log) int {
	n := 0
	for _, l := range logs {
		n += len(l.Data)
	}
	return n
}
