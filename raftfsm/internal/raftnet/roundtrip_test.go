package raftnet

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

func TestNetworkDelayIsThatToAMajority(t *testing.T) {
	var r roundTrips
	for id, took := range map[raft.ServerID]time.Duration{"observer": 1, "near": 10, "middle": 20, "far": 30, "farthest": 40} {
		r.note(id, took)
	}
	for _, c := range []struct {
		voters []string
		want   time.Duration
	}{
		{[]string{"leader"}, 0},
		{[]string{"leader", "far"}, 30},
		{[]string{"far", "leader", "near"}, 10},
		{[]string{"leader", "silent", "far"}, 30},
		{[]string{"leader", "farthest", "far", "middle", "near"}, 20},
		{[]string{"leader", "near", "silent", "down", "new"}, 0},
	} {
		if got := r.toMajority(c.voters); got != c.want {
			t.Errorf("%v: %v, want %v", c.voters, got, c.want)
		}
	}
}

func TestRoundTripFallsAtOnceAndRisesSlowly(t *testing.T) {
	var r roundTrips
	after := func(heartbeats int, took time.Duration) time.Duration {
		for range heartbeats {
			r.note("b", took)
		}
		return r.toMajority([]string{"a", "b"})
	}
	after(1, time.Second) // the first heartbeat has to connect
	if got := after(1, time.Millisecond); got != time.Millisecond {
		t.Errorf("after a fast heartbeat: %v", got)
	}
	if got := after(10, 10*time.Millisecond); got > 1200*time.Microsecond {
		t.Errorf("after a busy second: %v", got)
	}
	if got := after(200, 10*time.Millisecond); got != 10*time.Millisecond {
		t.Errorf("long after the route has changed: %v", got)
	}
}

func TestHeartbeatsMeasureTheNetwork(t *testing.T) {
	p := newTwoPeers(t, TransportConfig{}, respondOK)
	defer p.close(t)
	send := func() error {
		return p.a.AppendEntries("b", p.b.LocalAddr(), &heartbeat, new(raft.AppendEntriesResponse))
	}
	voters := []string{"a", "b"}
	if err := send(); err != nil || p.a.NetworkDelay(voters) <= 0 {
		t.Errorf("after a heartbeat: %v, %v", err, p.a.NetworkDelay(voters))
	}
	p.b.Fence(errFenced)
	if err := send(); err == nil || p.a.NetworkDelay(voters) != 0 || p.a.lostHeartbeats.Load() != 1 {
		t.Errorf("after a failed one: %v, %v, %d lost", err, p.a.NetworkDelay(voters), p.a.lostHeartbeats.Load())
	}
}
