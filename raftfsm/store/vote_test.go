package store

import (
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// voter is a follower of a, b and itself, whose log has one entry.
type voter struct {
	*raft.Raft
	t     *testing.T
	peers *raft.InmemTransport
}

func startVoter(t *testing.T, stable raft.StableStore) voter {
	t.Helper()
	cfg := raft.DefaultConfig()
	cfg.LocalID = "v"
	cfg.Logger = hclog.NewNullLogger()
	cfg.HeartbeatTimeout = time.Hour
	cfg.ElectionTimeout = time.Hour
	log := raft.NewInmemStore()
	members := raft.Configuration{Servers: []raft.Server{{ID: "v", Address: "v"}, {ID: "a", Address: "a"}, {ID: "b", Address: "b"}}}
	if err := log.StoreLog(&raft.Log{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(members)}); err != nil {
		t.Fatal(err)
	}
	_, own := raft.NewInmemTransport("v")
	_, peers := raft.NewInmemTransportWithTimeout("peers", time.Hour)
	peers.Connect("v", own)
	r, err := raft.NewRaft(cfg, &raft.MockFSM{}, log, stable, raft.NewInmemSnapshotStore(), own)
	if err != nil {
		t.Fatal(err)
	}
	v := voter{r, t, peers}
	t.Cleanup(v.stop)
	return v
}

func (v voter) stop() {
	if err := v.Shutdown().Error(); err != nil {
		v.t.Error(err)
	}
}

// grants asks for a vote, for a candidate whose log has this many entries.
func (v voter) grants(candidate string, term, entries uint64) bool {
	v.t.Helper()
	var res raft.RequestVoteResponse
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(candidate), Addr: []byte(candidate)}
	if err := v.peers.RequestVote("v", "v", &raft.RequestVoteRequest{RPCHeader: header, Term: term, LastLogIndex: entries, LastLogTerm: entries}, &res); err != nil {
		v.t.Fatal(err)
	}
	return res.Granted
}

// crashingStable loses all writes after a number of them.
type crashingStable struct {
	raft.StableStore
	left int
}

func (c *crashingStable) Set(key, val []byte) error {
	c.left--
	if c.left < 0 {
		return errors.New("crashed")
	}
	return c.StableStore.Set(key, val)
}

// The node has voted for a in term 2, and crashes at each write of its vote for b in term 3. Before and after the crash it runs
// either this release or one that writes the two keys as Raft does.
func TestCrashDuringVote(t *testing.T) {
	release := func(current bool, s raft.StableStore) raft.StableStore {
		if current {
			return &atomicVotes{StableStore: sealedStable{s}}
		}
		return sealedStable{s}
	}
	for _, c := range []struct{ before, after bool }{{true, true}, {false, true}, {true, false}} {
		for writes := range 3 {
			disk := raft.NewInmemStore()
			v := startVoter(t, release(false, disk))
			if !v.grants("a", 2, 1) {
				t.Fatal("a got no vote")
			}
			v.stop()
			v = startVoter(t, release(c.before, &crashingStable{disk, 1 + 1 + writes})) // Raft writes the term at its start, and when it rises
			granted := v.grants("b", 3, 1)
			v.stop()

			v = startVoter(t, release(c.after, disk))
			if v.grants("a", 3, 0) {
				t.Errorf("%+v, %d writes: a got a vote with an empty log", c, writes)
			}
			if granted != (writes == 2) || granted && v.grants("a", 3, 1) {
				t.Errorf("%+v, %d writes: b got a vote (%t), and a too", c, writes, granted)
			}
			if !v.grants("a", 4, 1) {
				t.Errorf("%+v, %d writes: no vote in the next term", c, writes)
			}
		}
	}
}

func TestVoteIsRepeatedUntilRestart(t *testing.T) {
	dir := t.TempDir()
	for _, restarted := range []bool{false, true} {
		s, err := Open(dir, Bolt, 0, false)
		if err != nil {
			t.Fatal(err)
		}
		v := startVoter(t, s.Stable)
		for range 2 {
			if a, b := v.grants("a", 2, 1), v.grants("b", 2, 1); a == restarted || b {
				t.Errorf("restarted: %t; a got the vote: %t; b: %t", restarted, a, b)
			}
		}
		v.stop()
		testkit.Close(t, s)
	}
}
