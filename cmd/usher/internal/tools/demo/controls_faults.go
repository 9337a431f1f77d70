package demo

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/cluster"
	"github.com/usherhq/usher/engine"
)

// leaderName can be passed to breakNode instead of a node's id. It means the leader of the panel's event.
const leaderName = "leader"

// These bound the error of a failover's time.
const (
	leaderPoll = 5 * time.Millisecond
	// deposedTimeout ends a read on a lost leader that is back. It may not know yet that another node leads.
	deposedTimeout = 50 * time.Millisecond
)

var errNoLeader = errors.New("no node leads at the moment")

type fault struct {
	inject func(c *cluster.Cluster, id string) error
	past   string // completes "node-1 was …" on the terminal
}

var (
	stopNode = fault{(*cluster.Cluster).Stop, "killed"}
	cutNode  = fault{(*cluster.Cluster).Cut, "cut off"}
)

// breakNode injects a fault, and returns the node's id. It measures any failover in the background.
func (c *controls) breakNode(id string, f fault) (string, error) {
	c.breaking.Lock()
	defer c.breaking.Unlock()
	event := c.meter.following()
	leader, hasLeader := c.cluster.Leader(event.group)
	if id == leaderName {
		if !hasLeader {
			return "", errNoLeader
		}
		id = leader.ID
	}

	lostAt := time.Now()
	if err := f.inject(c.cluster, id); err != nil {
		return "", err
	}
	switch {
	case !c.hasQuorum():
		c.messages.printf("%s was %s. One node of three is no majority, so sales stop.", id, f.past)
		c.setFailover(nil) // the time until a majority is back would be the visitor's, and not the cluster's
	case hasLeader && leader.ID == id:
		c.messages.printf("The leader, %s, was %s.", id, f.past)
		lost := &failover{Node: id, At: lostAt.UnixMilli()}
		c.setFailover(lost)
		c.inBackground(func() { c.measureFailover(event, lost, lostAt) })
	default:
		c.messages.printf("%s was %s.", id, f.past)
	}
	return id, nil
}

// measureFailover waits until a leader commits writes again, or lost is no longer the latest loss.
func (c *controls) measureFailover(event watched, lost *failover, lostAt time.Time) {
	for c.lastFailover() == lost && cli.Sleep(c.ctx, leaderPoll) {
		leader, ok := c.cluster.Leader(event.group)
		if !ok || !c.commits(leader, event, leader.ID == lost.Node) {
			continue
		}
		ended := *lost
		ended.Leader = leader.ID
		message := lost.Node + " is back before another node took over, and leads."
		if leader.ID != lost.Node {
			ended.Seconds = new(float64(time.Since(lostAt).Milliseconds()) / 1000)
			message = fmt.Sprintf("A new leader commits writes after %.2f s.", *ended.Seconds)
		}
		if c.replaceFailover(lost, &ended) {
			c.messages.printf("%s", message)
		}
	}
}

// commits reports whether a node leads with a majority behind it. No buyer may be waiting, so it makes a linearizable read, to
// which a new leader responds only after it has committed an entry of its own.
func (c *controls) commits(node *cluster.Endpoint, event watched, mayBeDeposed bool) bool {
	ctx := engine.WithConsistency(node.Reachable, engine.Linearizable)
	if mayBeDeposed {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, deposedTimeout)
		defer cancel()
	}
	_, err := node.Engine.SeatVersion(ctx, event.eventID)
	if err != nil && !errors.Is(err, engine.ErrUnknownEvent) { // a visitor may have deleted it
		return false
	}
	leader, ok := c.cluster.Leader(event.group) // a deposed leader passes the read on to its successor
	return ok && leader.ID == node.ID
}

func (c *controls) setFailover(f *failover) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failover = f
}

func (c *controls) replaceFailover(old, next *failover) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failover != old {
		return false
	}
	c.failover = next
	return true
}

func (c *controls) lastFailover() *failover {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.failover
}

func (c *controls) restoreNode(id string) error {
	c.breaking.Lock()
	defer c.breaking.Unlock()
	isConnected := func(n cluster.Status) bool { return n.ID == id && n.State.Connected() }
	if slices.ContainsFunc(c.cluster.Status(c.home.group), isConnected) { // another tab was quicker
		return nil
	}
	if err := c.cluster.Restore(id); err != nil {
		return err
	}
	c.messages.printf("%s is back, and catches up.", id)
	return nil
}
