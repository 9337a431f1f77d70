package raftfsm

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/usherhq/usher/raftfsm/internal/peer"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// The kinds of calls between nodes. A number is never used for another kind. Package peer uses 0.
const (
	// 1 and 2 are forward.CallBatch and forward.CallReadIndex.
	// 16 and 17 are bootstrap.CallWho and bootstrap.CallJoin.
	callSkip       = 40
	callBackup     = 31
	callStatus     = 18
	callTransfer   = 19
	callDigest     = 20
	callQuarantine = 21
	callPause      = 22
	callHealth     = 23
	// 24 and 42 are the topics of AskLeader.
	callFailover = 25
	callLoad     = 41
)

const membersOnly = false

// ask calls a node with JSON. A nil request is an empty body, and a nil response discards the reply. Commands and indexes are
// frequent, so they do not use JSON.
func (n *Node) ask(ctx context.Context, id string, kind uint8, request, response any) error {
	var body []byte
	var err error
	if request != nil {
		body, err = json.Marshal(request)
		if err != nil {
			return err
		}
	}
	raw, err := n.calls.Call(ctx, id, kind, body)
	if err != nil || response == nil {
		return err
	}
	if err := json.Unmarshal(raw, response); err != nil {
		return fmt.Errorf("usher: node %q sent a malformed response: %w", id, err)
	}
	return nil
}

func jsonHandler[Q any](h func(ctx context.Context, from string, request Q) (any, error)) peer.Handler {
	return func(ctx context.Context, from string, body []byte) ([]byte, error) {
		var request Q
		if err := json.Unmarshal(body, &request); err != nil {
			return nil, fmt.Errorf("usher: node %q sent a malformed request: %w", from, err)
		}
		response, err := h(ctx, from, request)
		if err != nil || response == nil {
			return nil, err
		}
		return json.Marshal(response)
	}
}

func (n *Node) groupByNumber(no int) (*Group, error) {
	if no < 0 || no >= len(n.groups) {
		return nil, fmt.Errorf("usher: there is no group %d: the groups are numbered 0 to %d", no, len(n.groups)-1)
	}
	return n.groups[no], nil
}

// Topic selects the handler of an AskLeader call. It is the call's kind.
type Topic uint8

// The topics.
const (
	TopicCheckouts  Topic = 24
	TopicShopHealth Topic = 42
)

type leaderCall struct {
	Group    int             `json:"group"`
	Question json.RawMessage `json:"question"`
}

// AnswerAsLeader sets the handler for AskLeader calls of other nodes. Call it once for a topic. h gets only requests about
// groups that this node leads.
func (n *Node) AnswerAsLeader(topic Topic, h func(ctx context.Context, group int, request []byte) (response any, err error)) {
	n.calls.Handle(uint8(topic), membersOnly, jsonHandler(func(ctx context.Context, _ string, c leaderCall) (any, error) {
		if _, err := n.groupByNumber(c.Group); err != nil {
			return nil, err
		}
		if _, err := n.localLeader(c.Group); err != nil {
			return nil, err
		}
		return h(ctx, c.Group, c.Question)
	}))
}

// AskLeader asks the leader of a group, which must be another node, for something that only the leader knows. It
// returns ErrNotLeader if no leader is known or this node leads.
func (n *Node) AskLeader(ctx context.Context, topic Topic, group int, request, response any) error {
	leader := n.Group(group).Leader()
	if leader == "" || leader == n.cfg.NodeID {
		return &outcome.Error{Outcome: outcome.NotApplied, Err: outcome.ErrNotLeader}
	}
	raw, err := json.Marshal(request)
	if err != nil {
		return err
	}
	return n.ask(ctx, leader, uint8(topic), leaderCall{group, raw}, response)
}
