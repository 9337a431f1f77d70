package raftnet

import (
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/hashicorp/raft"
)

var errNoResponse = errors.New("the node has not responded in time")

// TimeoutNow ends a leadership transfer by asking a node to stand for election. Raft refuses all writes until the call returns,
// so it waits only for TransferTimeout. The request may still arrive later, when the leader has a new lease, so it says where the
// leader's log ended: see voteGate.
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

// transferFormat says where the leader's log ended. A TimeoutNowRequest has no field for that, so the text goes into Addr, which
// Raft does not read.
const transferFormat = "term %d, entry %d"

// transferEnd returns where the sender's log ended. A request from AskToStand does not say, and so has no limit.
func transferEnd(req *raft.TimeoutNowRequest) (end Position) {
	if _, err := fmt.Sscanf(string(req.Addr), transferFormat, &end.Term, &end.Index); err != nil {
		return Position{math.MaxUint64, math.MaxUint64}
	}
	return end
}

// AskToStand asks a node to start an election at once. Voters do not withhold their votes in that election, so the caller must be
// sure that no leader holds a lease. The message may get lost.
func (t *Transport) AskToStand(node raft.ServerAddress) {
	req := raft.TimeoutNowRequest{ProtocolVersion: raft.ProtocolVersionMax}
	_ = t.unfenced(func() error {
		return t.NetworkTransport.TimeoutNow(raft.ServerID(node), node, &req, &raft.TimeoutNowResponse{})
	})
}
