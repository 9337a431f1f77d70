package raftnet

import (
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/hashicorp/raft"
)

// This file sends the last message of a leadership transfer, TimeoutNow, which tells a follower to stand for election at once.
// Voters normally withhold their votes while the leader may hold a lease, a short time in which it serves from memory. The leader
// drops its lease for a transfer, so that election is exempt from the rule.
//
// If the transfer fails, the leader gets a new lease by committing a later entry, and a delayed message must not be exempt any
// more. So the message says where the leader's log ended, and the exemption is valid only for a candidate whose log ends no
// later.

var errNoResponse = errors.New("the node has not responded in time")

// TimeoutNow asks a node to stand for election, to transfer leadership to it. Raft refuses all writes until the call returns, so it
// waits only for TransferTimeout, although the request may still arrive later. It sends nothing if this replica is fenced, which
// means that a fault has cut it off from its group; t.unfenced checks that.
func (t *Transport) TimeoutNow(id raft.ServerID, target raft.ServerAddress, args *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	// The goroutine may outlive this call, so it gets its own request and response.
	req := *args
	ownResp := new(raft.TimeoutNowResponse)
	if t.cfg.LastEntry != nil {
		end := t.cfg.LastEntry()
		req.Addr = fmt.Appendf(nil, transferFormat, end.Term, end.Index)
	}
	sent := make(chan error, 1)
	go func() { // ends after transportTimeout or with Close
		sent <- t.unfenced(func() error { return t.NetworkTransport.TimeoutNow(id, target, &req, ownResp) })
	}()
	select {
	case err := <-sent:
		*resp = *ownResp
		return err
	case <-time.After(t.cfg.TransferTimeout):
		return errNoResponse
	}
}

// transferFormat is the text in which a TimeoutNowRequest says where the leader's log ended. The request has no field for that, so
// the text goes into its Addr field, which Raft does not read.
const transferFormat = "term %d, entry %d"

// transferEnd returns where the sender's log ended. A request from AskToStand does not say, and so has no limit.
func transferEnd(req *raft.TimeoutNowRequest) (end Position) {
	if _, err := fmt.Sscanf(string(req.Addr), transferFormat, &end.Term, &end.Index); err != nil {
		return Position{math.MaxUint64, math.MaxUint64}
	}
	return end
}

// AskToStand asks a node to start an election at once, as a transfer of leadership does. Voters do not withhold their votes in that
// election, so the caller must be sure that no leader holds a lease. The message may get lost.
func (t *Transport) AskToStand(node raft.ServerAddress) {
	req := raft.TimeoutNowRequest{ProtocolVersion: raft.ProtocolVersionMax}
	_ = t.unfenced(func() error {
		return t.NetworkTransport.TimeoutNow(raft.ServerID(node), node, &req, &raft.TimeoutNowResponse{})
	})
}
