package demo

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/cluster"
	"github.com/usherhq/usher/engine"
)

// This file implements the buttons of usher demo's panel that kill a node, cut it off from the network, and bring it back.

// leaderName can be passed to breakNode instead of a node's id. It stands for the node that leads the Raft group of the event that
// the panel shows.
const leaderName = "leader"

var errNoLeader = errors.New("no node leads at the moment")

// fault is a way to break a node.
type fault struct {
	inject func(c *cluster.Cluster, id string) error
	past   string // completes "node-1 was …" on the terminal
}

var (
	stopNode = fault{(*cluster.Cluster).Stop, "killed"}
	cutNode  = fault{(*cluster.Cluster).Cut, "cut off"}
)

// breakNode injects a fault, and returns the node's id. If the node was the leader and the others can elect a new one, breakNode
// measures the failover in the background.
func (c *controls) breakNode(id string, f fault) (string, error) {
	event := c.meter.following()
	leader, hasLeader := c.cluster.Leader(event.group)
	if id == leaderName {
		if !hasLeader {
			return "", errNoLeader
		}
		id = leader.ID
	}

	// Break the node, and tell the visitor what that means.
	lostAt := time.Now()
	if err := f.inject(c.cluster, id); err != nil {
		return "", err
	}
	switch {
	case !c.hasQuorum():
		c.messages.printf("%s was %s. One node of three is no majority, so sales stop.", id, f.past)
	case hasLeader && leader.ID == id:
		c.messages.printf("The leader, %s, was %s.", id, f.past)
		lost := &failover{Node: id, At: lostAt.UnixMilli()}
		c.mu.Lock()
		c.failover = lost
		c.mu.Unlock()
		c.inBackground(func() { c.measureFailover(event.eventID, lost, lostAt) })
	default:
		c.messages.printf("%s was %s.", id, f.past)
	}
	return id, nil
}

// measureFailover measures the time until an event's group commits writes again. No buyer may be waiting, so it makes a linearizable
// read, to which a new leader responds only after it has committed an entry of its own.
func (c *controls) measureFailover(eventID string, lost *failover, lostAt time.Time) {
	_, err := cluster.Retry(c.ctx, c.cluster, func(ctx context.Context, e *engine.Engine) (engine.Cursor, error) {
		return e.SeatVersion(engine.WithConsistency(ctx, engine.Linearizable), eventID)
	})
	if err != nil {
		return // the demo has ended
	}
	measured := *lost
	measured.Seconds = new(float64(time.Since(lostAt).Milliseconds()) / 1000)
	c.messages.printf("A new leader commits writes after %.2f s.", *measured.Seconds)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failover == lost {
		c.failover = &measured
	}
}

func (c *controls) lastFailover() *failover {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.failover
}

// restoreNode brings a node back.
func (c *controls) restoreNode(id string) error {
	if err := c.cluster.Restore(id); err != nil {
		return err
	}
	c.messages.printf("%s is back, and catches up.", id)
	return nil
}
