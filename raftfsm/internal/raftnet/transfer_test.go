package raftnet

import (
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"go.uber.org/goleak"
)

// TestLateTransferKeepsTheVoteHold: the target is silent until the leader has given up. If it has received entries since,
// the leader may have a lease again.
func TestLateTransferKeepsTheVoteHold(t *testing.T) {
	defer goleak.VerifyNone(t)
	asked := make(chan raft.RPC, 1)
	p := newTwoPeers(t, TransportConfig{
		TransferTimeout: time.Millisecond, LastEntry: func() Position { return Position{Term: 2, Index: 7} },
	}, func(rpc raft.RPC) { asked <- rpc })
	defer p.close(t)
	if err := p.a.TimeoutNow("b", p.b.LocalAddr(), &raft.TimeoutNowRequest{}, &raft.TimeoutNowResponse{}); !errors.Is(err, errNoResponse) {
		t.Fatalf("TimeoutNow: %v", err)
	}
	<-asked
	for end, exempt := range map[Position]bool{{2, 7}: true, {2, 8}: false, {3, 7}: false} {
		req, _ := p.b.votes.soliciting(raft.RequestVoteRequest{Term: 4, LastLogTerm: end.Term, LastLogIndex: end.Index, LeadershipTransfer: true})
		if req.LeadershipTransfer != exempt {
			t.Errorf("a log that ends at %v is exempt from the hold: %v", end, req.LeadershipTransfer)
		}
	}
}
