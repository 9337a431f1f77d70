package bootstrap

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
)

// This file admits a node to a running cluster. A node that has lost its data may ask to replace the member that it used to be. It
// then joins under a new id.

// StillAnswers is in the text of the error that refuses to replace a member because that member still responds. The joining node
// then asks no other node. The text must not change: between nodes, only it distinguishes this ErrNodeWiped from others.
const StillAnswers = "still answers"

// replaceTimeout replaces joinTimeout when the cluster first has to remove a lost member.
const replaceTimeout = 30 * time.Second

// joinRequest is the body of CallJoin. Older releases read only the Member.
type joinRequest struct {
	directory.Member
	// ReplaceLost is Config.ReplaceLost of the node that asks.
	ReplaceLost bool `json:",omitempty"`
}

// admit lets a node join. If its id belongs to a removed member or to another data directory, and the node asks for
// ReplaceLost, it joins under a new id.
func (n *Node) admit(ctx context.Context, q *joinRequest) (Joined, error) {
	j, err := n.Join(ctx, q.Member)
	idIsUnusable := errors.Is(err, directory.ErrNodeWiped) || errors.Is(err, directory.ErrNodeRemoved)
	if !q.ReplaceLost || n.Replace == nil || !idIsUnusable {
		return j, err
	}

	// Have the lost member removed, and join again under the new id.
	m := q.Member
	m.NodeID, err = n.Replace(ctx, m)
	if err != nil {
		return j, err
	}
	j, err = n.Join(ctx, m)
	if errors.Is(err, directory.ErrNodeWiped) {
		return j, directory.ErrConflict // another node was just given this id: the caller should ask again
	}
	j.NodeID = m.NodeID
	return j, err
}
