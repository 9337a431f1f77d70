package bootstrap

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
)

// This file admits a node to a running cluster. A node that has lost its data may ask to replace the member that it used to be. It
// then joins under a new id.

// StillAnswers is part of an error's text. A cluster returns that error, an ErrNodeWiped, if it is asked to replace a member that
// still responds. The joining node looks for these words, and gives up instead of asking the next node. They must not change,
// because nothing else distinguishes this error from any other ErrNodeWiped once it has been sent to another node.
const StillAnswers = "still answers"

// replaceTimeout replaces joinTimeout when the cluster first has to remove a lost member.
const replaceTimeout = 30 * time.Second

// joinRequest is the body of a request to join.
type joinRequest struct {
	directory.Member
	// ReplaceLost asks the cluster to treat an existing member with this node's id as lost, and to remove it.
	ReplaceLost bool `json:",omitempty"`
}

// admit lets a node join. If its id belongs to a removed member or to another data directory, and the node asks for
// ReplaceLost, it joins under a new id.
func (n *Node) admit(ctx context.Context, request *joinRequest) (Joined, error) {
	joined, err := n.Join(ctx, request.Member)
	// ErrNodeWiped means that the id is registered to another data directory.
	idIsUnusable := errors.Is(err, directory.ErrNodeWiped) || errors.Is(err, directory.ErrNodeRemoved)
	mayReplace := request.ReplaceLost && n.Replace != nil
	if !idIsUnusable || !mayReplace {
		return joined, err
	}

	// Have the lost member removed, and join again under the new id.
	member := request.Member
	member.NodeID, err = n.Replace(ctx, member)
	if err != nil {
		return joined, err
	}
	joined, err = n.Join(ctx, member)
	if errors.Is(err, directory.ErrNodeWiped) {
		return joined, directory.ErrConflict // another node was just given this id: the caller should ask again
	}
	joined.NodeID = member.NodeID
	return joined, err
}
