package raftfsm

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// This file ends a node's participation in its Raft groups. Stop is the orderly way: the node first hands over its leadership.
// fail is for faults: every replica withdraws from its group at once. To fence a replica is to cut it off, so that nothing that it
// sends or stores can be mistaken for valid data.

// Stop is the first half of Close: the node hands over its leadership, and leaves all groups. That takes a few heartbeat timeouts
// at most, whatever is blocked. The application may call Stop early if it cannot call Close yet.
func (n *Node) Stop() {
	n.stopped.Do(func() {
		// Mark the node as ended, unless it has already failed.
		n.mu.Lock()
		if !n.ended {
			n.err = outcome.ErrClosed
			n.ended = true
			close(n.done)
			n.endLife()
		}
		n.mu.Unlock()

		// Hand over the leadership while the groups still run, and then leave all groups at once.
		err := n.transferAllLeads()
		var wg sync.WaitGroup
		for _, g := range n.groups {
			wg.Go(g.stop)
		}
		wg.Wait()
		if err != nil {
			n.cfg.Logger.Warn("usher: the leadership of some groups could not be transferred before this node stops: their writes wait for an election", "err", err)
		}
	})
}

// stop leaves the group. New requests are refused, and each request in flight gets its outcome.
func (g *Group) stop() {
	g.cancel()
	g.proposer.Close()
	g.leave(outcome.ErrClosed)
	g.proposer.Wait()
	close(g.abandon)
}

// fail stops the node because of err; only the first call counts. It may be called from any goroutine and does not
// wait. All replicas withdraw from their groups, whether or not the owner calls Close after Done.
func (n *Node) fail(err error) {
	n.setFault(&outcome.Fault{Cause: err}) // before anything else: logging may block on a hung disk, and Close may have begun
	err = n.disk.Explain(err)
	n.mu.Lock()
	if n.ended {
		n.mu.Unlock()
		return
	}
	n.err = &outcome.Fault{Cause: err}
	n.ended = true
	n.mu.Unlock()
	n.endLife()

	log := n.cfg.Logger.Error
	if errors.Is(err, directory.ErrNodeRemoved) {
		log = n.cfg.Logger.Info // an operator has asked for it
	}
	log("usher: node stops", "node", n.cfg.NodeID, "err", err)
	close(n.done) // last, so that the owner does not exit before the reason is logged
}

// fail stops the node, because this replica cannot go on.
func (g *Group) fail(err error) { g.node.fail(fmt.Errorf("group %d: %w", g.no, err)) }

// failInstalls stops a node that keeps receiving snapshots from the leader without catching up. err advises the operator to replace the
// node. If the last snapshot could not be written, failInstalls reports that write error instead, because it is the real cause.
func (g *Group) failInstalls(err error) {
	if result := g.snapshotResult.Load(); result != nil && *result != nil {
		err = fmt.Errorf("the leader's snapshot cannot be stored: %w", *result)
	}
	g.fail(err)
}

// fence stops everything that this replica sends, serves or reads, and then the node. The stores call it on raft's own
// goroutine when stored data is corrupt or cannot be written: from then on nothing from this replica can be trusted. It
// must not read the log.
func (g *Group) fence(err error) {
	fault := &outcome.Fault{Cause: fmt.Errorf("%w: %w", outcome.ErrHalted, asDamaged(err))}
	if g.fsm != nil {
		g.fsm.Halt(fault)
	}
	if g.trans != nil {
		g.trans.Fence(err)
	}
	g.sealedLog.Refuse(err)
	g.fail(err)
}

// withdraw takes this replica out of its group after the node has failed: callers get the fault, and the other nodes elect a
// leader. It has a goroutine of its own, and waits neither for raft, nor for the disk, nor for the state machine.
func (g *Group) withdraw() {
	fault := context.Cause(g.node.faulted)
	if !g.Halted() { // else keep the more specific reason, such as a panic
		g.fsm.HaltQuietly(fault)
	}
	g.proposer.Fail(fault)
	g.leave(fault)
}

// leave begins raft's shutdown, and cuts the replica off. The shutdown alone would not end the heartbeats while raft's
// main loop is blocked.
func (g *Group) leave(why error) {
	g.shutdown()
	g.trans.Fence(why)
}
