package future

import (
	"errors"
	"io"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"
)

// blockedFSM applies no entry until resume is closed.
type blockedFSM struct {
	raft.MockFSM
	resume chan struct{}
}

func (f *blockedFSM) Apply(*raft.Log) any {
	<-f.resume
	return nil
}

// TestNoWaitOutlivesRaft shuts Raft down while committed entries wait for the state machine. Without Until, the test deadlocks.
func TestNoWaitOutlivesRaft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		config := raft.DefaultConfig()
		config.LocalID = "a"
		config.LogOutput = io.Discard
		store := raft.NewInmemStore()
		address, transport := raft.NewInmemTransport("a")
		fsm := &blockedFSM{resume: make(chan struct{})}
		r, err := raft.NewRaft(config, fsm, store, store, raft.NewInmemSnapshotStore(), transport)
		if err != nil {
			t.Fatal(err)
		}
		if err := r.BootstrapCluster(raft.Configuration{Servers: []raft.Server{{ID: "a", Address: address}}}).Error(); err != nil {
			t.Fatal(err)
		}
		<-r.LeaderCh()

		// After the shutdown, Raft chooses at random between applying the next entry and stopping. So many entries are needed.
		abandon := make(chan struct{})
		var futures []raft.Future
		for range 60 {
			futures = append(futures, Until(r.Apply(nil, 0), abandon))
			synctest.Wait()
		}
		futures = append(futures, Until(r.Barrier(0), abandon), Until(r.AddNonvoter("b", "b", 0, 0), abandon))
		synctest.Wait()

		shutdown := r.Shutdown()
		close(fsm.resume)
		if err := shutdown.Error(); err != nil {
			t.Fatal(err)
		}
		futures = append(futures, Until(r.Apply(nil, 0), abandon), Until(r.LeadershipTransfer(), abandon))
		close(abandon)
		for i, f := range futures {
			err := f.Error()
			mayBeApplied := i < 60 && err == nil
			if !mayBeApplied && !errors.Is(err, raft.ErrRaftShutdown) {
				t.Errorf("future %d: %v", i, err)
			}
		}
	})
}
