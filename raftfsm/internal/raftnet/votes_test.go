package raftnet

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

const testHold = 300 * time.Millisecond

// following returns a transport that has just heard from the leader of term 2. It must be used in a bubble of testing/synctest.
func following(t *testing.T) *Transport {
	tr := &Transport{votes: voteGate{hold: testHold}}
	if err := tr.admit(&heartbeat); err != nil {
		t.Fatal(err)
	}
	return tr
}

func TestVoteIsHeldAfterContact(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := following(t)
		last, _ := tr.Contact()
		time.Sleep(testHold - 1)
		if err := tr.admit(&raft.RequestVoteRequest{Term: 3}); !errors.Is(err, errVoteHeld) || tr.GiveUp(last) {
			t.Errorf("1 ns before the end of the hold: %v, or the replica gave up", err)
		}
		if err := following(t).admit(&raft.RequestVoteRequest{Term: 3, LeadershipTransfer: true}); err != nil {
			t.Errorf("in a transfer: %v", err)
		}
		tr.votes.heard([]byte("deposed"), 1)
		time.Sleep(time.Nanosecond)
		if err := tr.admit(&raft.RequestVoteRequest{Term: 3}); err != nil {
			t.Errorf("after the hold: %v", err)
		}
	})
}

func TestVoteOverridesTheLeaderOnlyAfterGivingUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for name, c := range map[string]struct{ givesUp, hearsAgain, want bool }{
			"loyal": {}, "gave up": {givesUp: true, want: true}, "heard again": {givesUp: true, hearsAgain: true},
		} {
			tr := following(t)
			last, _ := tr.Contact()
			time.Sleep(testHold)
			if c.givesUp && !tr.GiveUp(last) {
				t.Fatalf("%s: it did not give up", name)
			}
			if c.hearsAgain {
				tr.votes.heard(heartbeat.ID, heartbeat.Term)
				time.Sleep(testHold)
				if tr.GiveUp(last) {
					t.Errorf("%s: it gave up for an earlier silence", name)
				}
			}
			req := &raft.RequestVoteRequest{Term: 3}
			if err := tr.admit(req); err != nil || req.LeadershipTransfer != c.want {
				t.Errorf("%s: %v, overrides: %v", name, err, req.LeadershipTransfer)
			}
		}
	})
}

func TestCandidateWithholdsItsOwnVote(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fromRaft := raft.RequestVoteRequest{Term: 3, LeadershipTransfer: true}
		tr := following(t)
		time.Sleep(testHold / 3)
		if err := tr.admit(&raft.TimeoutNowRequest{}); err != nil {
			t.Fatal(err)
		}
		if req, wait := tr.votes.soliciting(fromRaft); !req.LeadershipTransfer || wait > 0 {
			t.Errorf("asked by the leader: transfer %v, after %v", req.LeadershipTransfer, wait)
		}
		tr.votes.standing(nil)
		if req, wait := tr.votes.soliciting(fromRaft); req.LeadershipTransfer || wait != testHold*2/3 {
			t.Errorf("on its own: transfer %v, after %v", req.LeadershipTransfer, wait)
		}
	})
}
