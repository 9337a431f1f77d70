package store

import (
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"go.uber.org/goleak"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// slowLog is a store whose writes take a given time.
type slowLog struct {
	raft.LogStore
	store, prune time.Duration
	err          error
	calls        int
}

func (s *slowLog) StoreLogs([]*raft.Log) error {
	s.calls++
	time.Sleep(s.store)
	return s.err
}

func (s *slowLog) DeleteRange(uint64, uint64) error { time.Sleep(s.prune); return s.err }

func TestWatchedLogHang(t *testing.T) {
	for name, c := range map[string]struct {
		inner *slowLog
		want  string
	}{
		"quick":        {&slowLog{store: 9 * time.Second, prune: 9 * time.Second}, ""},
		"store hangs":  {&slowLog{store: time.Hour}, "StoreLogs"},
		"delete hangs": {&slowLog{prune: time.Hour}, "DeleteRange"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				begin := time.Now()
				var told []error
				var after time.Duration
				w := NewWatchedLog(c.inner, func(err error) {
					told = append(told, err)
					after = time.Since(begin)
				})
				for range 2 {
					if err := w.StoreLogs(testkit.Entries(1, 1, 1)); err != nil {
						t.Error(err)
					}
					if err := w.DeleteRange(1, 1); err != nil {
						t.Error(err)
					}
				}
				testkit.Close(t, w)
				if c.want == "" {
					if len(told) != 0 {
						t.Errorf("told %v", told)
					}
					return
				}
				if len(told) != 1 || !strings.Contains(told[0].Error(), c.want) {
					t.Fatalf("told %v", told)
				}
				if after < 10*time.Second || after > 12*time.Second {
					t.Errorf("told after %v", after)
				}
			})
		})
	}
}

// endless is a store whose first DeleteRange takes a second, and whose second one never ends.
type endless struct {
	raft.LogStore
	stop chan struct{}
}

func (s *endless) DeleteRange(first, _ uint64) error {
	if first == 1 {
		time.Sleep(time.Second)
	} else {
		<-s.stop
	}
	return nil
}

// TestWatchedLogHangBesideAnother: Raft deletes entries from two goroutines. When one of them is done, the other is
// still watched.
func TestWatchedLogHangBesideAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		inner := &endless{stop: make(chan struct{})}
		var told atomic.Int32
		w := NewWatchedLog(inner, func(error) { told.Add(1) })
		var both sync.WaitGroup
		for first := range uint64(2) {
			both.Go(func() {
				if err := w.DeleteRange(first+1, 9); err != nil {
					t.Error(err)
				}
			})
		}
		time.Sleep(time.Minute)
		if told.Load() != 1 {
			t.Errorf("told %d times of a DeleteRange that hangs", told.Load())
		}
		close(inner.stop)
		both.Wait()
		testkit.Close(t, w)
	})
}

// slowStable is a store that takes a minute to write a number.
type slowStable struct{ raft.StableStore }

func (slowStable) SetUint64([]byte, uint64) error { time.Sleep(time.Minute); return nil }

func TestWatchedLogHangOfAVote(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var told atomic.Bool
		w := NewWatchedLog(&slowLog{}, func(error) { told.Store(true) })
		defer testkit.Close(t, w)
		if err := w.WatchStable(slowStable{}).SetUint64([]byte(voteTermKey), 2); err != nil || !told.Load() {
			t.Errorf("%v; told of the hang: %v", err, told.Load())
		}
	})
}

func TestWatchedLogFailureIsFinal(t *testing.T) {
	defer goleak.VerifyNone(t)
	inner := &slowLog{err: errors.New("no space left on device")}
	var told atomic.Int32
	w := NewWatchedLog(inner, nil, OnFail(func(error) { told.Add(1) }))
	defer testkit.Close(t, w)
	first := w.StoreLog(&raft.Log{Index: 1})
	if !errors.Is(first, inner.err) {
		t.Fatalf("the first: %v", first)
	}
	inner.err = nil // as after a failed fsync: a retry succeeds without the data
	if again := w.StoreLog(&raft.Log{Index: 1}); again != first {
		t.Errorf("the second: %v", again)
	}
	if err := w.DeleteRange(1, 1); err != first {
		t.Errorf("DeleteRange: %v", err)
	}
	if inner.calls != 1 || told.Load() != 1 {
		t.Errorf("%d calls, told %d times", inner.calls, told.Load())
	}
}

func TestFailedTruncationIsFinal(t *testing.T) {
	full := errors.New("no space left on device")
	inner := &slowLog{err: full}
	var told error
	w := NewWatchedLog(inner, nil, OnFail(func(err error) { told = err }))
	defer testkit.Close(t, w)
	first := w.DeleteRange(2, 3)
	inner.err = nil
	for i, err := range []error{first, told, w.DeleteRange(2, 3), w.StoreLog(&raft.Log{Index: 2})} {
		if !errors.Is(err, full) {
			t.Errorf("error %d is %v", i, err)
		}
	}
}

func TestWatchedLogObserve(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got []int
		w := NewWatchedLog(&slowLog{store: 3 * time.Millisecond}, nil, OnStored(func(d time.Duration, n, bytes int) {
			got = append(got, int(d.Milliseconds()), n, bytes)
		}))
		defer testkit.Close(t, w)
		if err := w.StoreLogs(testkit.Entries(1, 4, 25)); err != nil {
			t.Fatal(err)
		}
		if len(got) != 3 || got[0] != 3 || got[1] != 4 || got[2] != 100 {
			t.Errorf("observed %v", got)
		}
	})
}

// TestPausedProcessIsNoHungDisk stands in for the watching goroutine, which a pause stops as well.
func TestPausedProcessIsNoHungDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		told := false
		w := NewWatchedLog(&slowLog{}, func(error) { told = true })
		testkit.Close(t, w)
		defer w.begin("DeleteRange")()
		time.Sleep(3 * hangLimit)
		for check := range 12 {
			w.checkWrites()
			if want := check > 10; told != want {
				t.Fatalf("%d s after the pause, told of a hang: %v", check, told)
			}
			time.Sleep(time.Second)
		}
	})
}
