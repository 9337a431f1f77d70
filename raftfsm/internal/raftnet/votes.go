package raftnet

import (
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// errVoteHeld must not contain "unexpected command": if a pre-vote fails with these words, Raft counts it
// as granted (raft.go, preElectSelf).
var errVoteHeld = errors.New("this node has just started or heard from a leader, and does not vote yet")

// Contact is the last message from a leader. The zero value means none since the start.
type Contact struct {
	Leader string
	Term   uint64
	At     time.Time
}

// Stance is a replica's attitude to replacing the leader of its last Contact. The next message from a leader makes it Loyal.
type Stance uint8

const (
	Loyal    Stance = iota // it votes only when Raft's own timeout has passed
	GaveUp                 // it votes now, see Transport.GiveUp
	Electing               // it has begun an election, or was asked for its vote
)

// voteGate keeps the promise on which the leader lease rests: a replica that has received entries gives no vote, not even to
// itself, for TransportConfig.VoteHold. The only exception is the election of a leadership transfer, before which the leader
// drops its lease.
//
// The exception holds only while the candidate's log ends no later than the leader's log did at the transfer. If the transfer
// fails, the leader's next lease rests on a later entry, which a majority has. A candidate without that entry cannot win, and a
// candidate with that entry is not exempt.
//
// Entries and vote requests pass the gate on one goroutine, in the order in which Raft handles them. So entries either come
// before a vote request and hold it off, or come after it, when Raft has a newer term and rejects them.
type voteGate struct {
	hold  time.Duration
	opens time.Time // no votes before this time, because a restart forgets the last contact

	mu       sync.Mutex
	contact  Contact
	stance   Stance
	transfer *Position // where the leader's log ended when it asked this replica to stand; nil if the last such request was local
}

func (g *voteGate) heard(leader []byte, term uint64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if term < g.contact.Term {
		return
	}
	if g.contact.Leader != string(leader) { // the comparison does not allocate
		g.contact.Leader = string(leader)
	}
	g.contact.Term = term
	g.contact.At = time.Now()
	g.stance = Loyal
}

// heldFor requires that the caller holds mu.
func (g *voteGate) heldFor() time.Duration { return time.Until(g.contact.At.Add(g.hold)) }

func (g *voteGate) admitPreVote() error {
	if time.Now().Before(g.opens) {
		return errVoteHeld
	}
	return nil
}

// admitVote returns an error while the vote is withheld. If this replica has given up on the leader, it marks the request as a
// transfer. Without that mark, Raft rejects a candidate while it knows a leader.
func (g *voteGate) admitVote(req *raft.RequestVoteRequest) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	justStarted := time.Now().Before(g.opens)
	if justStarted {
		return errVoteHeld
	}
	if !req.LeadershipTransfer && g.heldFor() > 0 {
		return errVoteHeld // the leader may still hold its lease
	}
	if req.Term > g.contact.Term {
		req.LeadershipTransfer = req.LeadershipTransfer || g.stance == GaveUp
		g.stance = Electing
	}
	return nil
}

func (g *voteGate) standing(transfer *Position) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.transfer = transfer
	g.stance = Electing
}

// soliciting returns the vote request to send in place of Raft's, and how long to wait first. A candidate has already voted for
// itself, so the only way to withhold that vote is to delay asking for the others.
//
// Raft sets LeadershipTransfer in every election that skips the pre-vote. Voters do not withhold their votes from such a request,
// so only a real transfer may keep the flag.
func (g *voteGate) soliciting(req raft.RequestVoteRequest) (_ *raft.RequestVoteRequest, wait time.Duration) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if req.Term > g.contact.Term {
		g.stance = Electing
	}
	exempt := g.transfer != nil && g.transfer.Compare(Position{req.LastLogTerm, req.LastLogIndex}) >= 0
	req.LeadershipTransfer = req.LeadershipTransfer && exempt
	if req.LeadershipTransfer {
		return &req, 0
	}
	return &req, g.heldFor()
}

func (t *Transport) Contact() (Contact, Stance) {
	t.votes.mu.Lock()
	defer t.votes.mu.Unlock()
	return t.votes.contact, t.votes.stance
}

// GiveUp lets this replica vote before Raft's own timeout, until it hears from a leader again. It returns false after a contact
// later than last, or if the replica cannot vote yet. A wrong call costs an election, but never safety: VoteHold still applies.
func (t *Transport) GiveUp(last Contact) bool {
	g := &t.votes
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.contact != last || g.stance == Electing {
		return false
	}
	if isWithheld := g.heldFor() > 0 || time.Now().Before(g.opens); isWithheld {
		return false
	}
	g.stance = GaveUp
	return true
}

// RequestVote sends the RPC once this replica's own vote is no longer withheld.
func (t *Transport) RequestVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	req, wait := t.votes.soliciting(*args) // a copy, since Raft shares args between goroutines
	if wait > 0 {
		select {
		case <-time.After(wait):
		case <-t.stop:
			return raft.ErrTransportShutdown
		}
	}
	return t.unfenced(func() error { return t.NetworkTransport.RequestVote(id, target, req, resp) })
}

// Stand starts an election at once, without a pre-vote. Voters do not treat it as a transfer. It waits until Raft has received
// the request, so Raft must be running. A candidate ignores the request.
func (t *Transport) Stand() {
	t.votes.standing(nil)
	req := raft.TimeoutNowRequest{ProtocolVersion: raft.ProtocolVersionMax}
	t.forward(raft.RPC{Command: &req, RespChan: make(chan raft.RPCResponse, 1)})
}
