package raftnet

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

func TestLogIsKeptWithinLimits(t *testing.T) {
	for name, c := range map[string]struct {
		installing, mayKeep bool
		then                func(*CatchUps)
		first               uint64
	}{
		"during an install":        {true, true, func(*CatchUps) { time.Sleep(time.Hour) }, 5},
		"after it":                 {false, true, func(*CatchUps) { time.Sleep(keptSilence) }, 5},
		"the follower advances":    {false, true, func(c *CatchUps) { c.notePipelined("b", &raft.AppendEntriesRequest{PrevLogEntry: 9}) }, 9},
		"the follower is silent":   {false, true, func(*CatchUps) { time.Sleep(keptSilence + 1) }, 16},
		"the log has grown a lot":  {true, true, func(c *CatchUps) { c.appended.Add(MaxKeptBytes + 1) }, 16},
		"the replica may not keep": {true, false, func(*CatchUps) {}, 16},
	} {
		synctest.Test(t, func(t *testing.T) {
			var catchUps CatchUps
			log := catchUps.Keep(raft.NewInmemStore(), func() bool { return c.mayKeep })
			for index := range uint64(20) {
				if err := log.StoreLog(&raft.Log{Index: index + 1}); err != nil {
					t.Fatal(err)
				}
			}
			catchUps.note("b", 5, c.installing)
			c.then(&catchUps)
			err := log.DeleteRange(1, 15)
			if first, _ := log.FirstIndex(); err != nil || first != c.first {
				t.Errorf("%s: the log begins at %d, want %d: %v", name, first, c.first, err)
			}
		})
	}
}

// A follower that comes back after an error, or a second one, gets no budget of its own.
func TestSlowFollowersShareTheLimit(t *testing.T) {
	const entryBytes = MaxKeptBytes / 8
	var catchUps CatchUps
	log := catchUps.Keep(raft.NewInmemStore(), func() bool { return true })
	for index := uint64(1); index <= 80; index++ {
		if err := log.StoreLog(&raft.Log{Index: index}); err != nil {
			t.Fatal(err)
		}
		catchUps.appended.Add(entryBytes)
		first, _ := log.FirstIndex()
		if index%4 == 0 {
			catchUps.forget("b")
		}
		catchUps.note("b", first, false)
		err := log.DeleteRange(first, index-1)
		first, _ = log.FirstIndex()
		if err != nil || (index-first)*entryBytes > MaxKeptBytes {
			t.Fatalf("the log has the entries from %d to %d: %v", first, index, err)
		}
	}
}
