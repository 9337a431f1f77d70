package bootstrap

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
)

// StillAnswers is in the text of the ErrNodeWiped that refuses to replace a member that still responds. The words must not
// change, because nothing else lets the joining node tell this error from another ErrNodeWiped.
const StillAnswers = "still answers"

// replaceTimeout replaces joinTimeout when the cluster first has to remove a lost member.
const replaceTimeout = 30 * time.Second

type joinRequest struct {
	directory.Member
	ReplaceLost bool `json:",omitempty"`
}

// admit lets a node join. With ReplaceLost, a node whose id is removed or belongs to another data directory joins under a new id.
func (n *Node) admit(ctx context.Context, request *joinRequest) (Joined, error) {
	joined, err := n.Join(ctx, request.Member)
	idIsUnusable := errors.Is(err, directory.ErrNodeWiped) || errors.Is(err, directory.ErrNodeRemoved)
	mayReplace := request.ReplaceLost && n.Replace != nil
	if !idIsUnusable || !mayReplace {
		return joined, err
	}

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
