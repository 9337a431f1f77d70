package raftnet

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// riseDivisor limits how fast an estimate rises with each heartbeat. An estimate doubles in about seven seconds. A heartbeat can
// also wait for a CPU or a disk, so only the fastest ones tell about the network.
const riseDivisor = 64

// roundTrips estimates the round-trip time to each peer from heartbeats. The zero value is ready, and safe for concurrent use.
type roundTrips struct {
	mu    sync.Mutex
	peers map[raft.ServerID]time.Duration
}

func (r *roundTrips) note(id raft.ServerID, took time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.peers == nil {
		r.peers = map[raft.ServerID]time.Duration{}
	}
	if known := r.peers[id]; known > 0 {
		maxRise := max(known/riseDivisor, time.Microsecond)
		took = min(took, known+maxRise)
	}
	r.peers[id] = took
}

// forget drops the estimate of a silent peer, which may come back at another location.
func (r *roundTrips) forget(id raft.ServerID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.peers, id)
}

func (r *roundTrips) toMajority(voters []string) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	var times []time.Duration
	for _, id := range voters {
		if took, ok := r.peers[raft.ServerID(id)]; ok {
			times = append(times, took)
		}
	}
	needed := len(voters) / 2 // besides the leader
	if needed == 0 || len(times) < needed {
		return 0
	}
	slices.Sort(times)
	return times[needed-1]
}

// NetworkDelay returns how long this leader's commits wait for the network, or 0 if it is the only voter or has heard from too few.
func (t *Transport) NetworkDelay(voters []string) time.Duration {
	return t.roundTrips.toMajority(voters)
}

func (t *Transport) heartbeat(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	sent := time.Now()
	if err := t.NetworkTransport.AppendEntries(id, target, args, resp); err != nil {
		t.roundTrips.forget(id)
		t.lostHeartbeats.Add(1)
		return err
	}
	t.roundTrips.note(id, time.Since(sent))
	t.outages.end(id)
	return nil
}

func isHeartbeat(req *raft.AppendEntriesRequest) bool {
	return req.PrevLogEntry == 0 && len(req.Entries) == 0
}
