package raftfsm

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/raftfsm/bootstrap"
	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/directory"
)

// A node whose data was lost must not come back under its old id. It may have acknowledged entries that it no longer
// has, and its vote could elect a leader without them. With bootstrap.Config.ReplaceLost the node joins as a new member,
// usher-0 as usher-0.2, after the cluster has removed the lost member permanently.

const (
	// lostAfter is how long a member has to be silent to count as lost. If it still responds, two machines may have been
	// given the same id.
	lostAfter = 3 * time.Second
	lostEvery = 500 * time.Millisecond
	// lostTimeout is how long a member may seem alive before the replacement is refused. Followers may still report a
	// leader that was killed a moment ago.
	lostTimeout = 10 * time.Second
)

// replaceLost removes the members that the node was before it lost its data, and returns the id under which it can
// join.
func (n *Node) replaceLost(ctx context.Context, m directory.Member) (string, error) {
	if err := n.catchUpDirectory(ctx); err != nil {
		return "", err
	}
	var lost []string
	var newID string
	if err := n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		lost = d.JoinedAs(m.NodeID)
		newID = d.Replacement(&m)
	}); err != nil {
		return "", err
	}
	if len(newID) > directory.MaxNodeName {
		return "", fmt.Errorf("usher: the new id %s is longer than %d characters", newID, directory.MaxNodeName)
	}

	lost = slices.DeleteFunc(lost, func(id string) bool { return id == newID })
	if id, err := n.waitUntilSilent(ctx, lost); err != nil {
		return "", err
	} else if id != "" {
		return "", fmt.Errorf("%w: node %q "+bootstrap.StillAnswers+", so it cannot be replaced: is another process or machine running under its id?", directory.ErrNodeWiped, id)
	}
	const urgent, force = true, true // the member is gone, so it cannot be drained first
	for _, id := range lost {
		if err := n.SetNode(ctx, id, directory.MemberRemoved, urgent, force); err != nil {
			return "", err
		}
		n.cfg.Logger.Warn("usher: a node has lost its data: its old id is removed permanently, and it joins under a new one", "removed", id, "joins_as", newID)
	}
	return newID, nil
}

// waitUntilSilent waits until none of the members has responded for lostAfter, and returns "". If one is still alive
// after lostTimeout, it returns that member's id.
func (n *Node) waitUntilSilent(ctx context.Context, ids []string) (string, error) {
	begun := time.Now()
	for silentSince := begun; len(ids) > 0 && time.Since(silentSince) < lostAfter; {
		var members []*directory.Member
		if err := n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) { members = d.Members() }); err != nil {
			return "", err // this node has halted, so the joining node must ask another
		}
		if at := slices.IndexFunc(ids, func(id string) bool { return n.isAlive(ctx, id, members) }); at >= 0 {
			silentSince = time.Now()
			if silentSince.Sub(begun) > lostTimeout {
				return ids[at], nil
			}
		}
		if !clock.Sleep(ctx, lostEvery) {
			return "", ctx.Err()
		}
	}
	return "", nil
}

func (n *Node) isAlive(ctx context.Context, id string, members []*directory.Member) bool {
	if _, err := n.statusOf(ctx, id); err == nil {
		return true
	}
	for _, s := range n.askAll(ctx, members) {
		if slices.ContainsFunc(s.Groups, func(g Status) bool { return g.Leader == id }) {
			return true
		}
	}
	return false
}
