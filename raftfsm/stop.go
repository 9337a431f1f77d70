package raftfsm

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// Stop is the first half of Close: the node hands over its leadership, and leaves all groups. That takes a few heartbeat timeouts
// at most, whatever is blocked. The application may call Stop early if it cannot call Close yet.
func (n *Node) Stop() {
	n.stopped.Do(func() {
		n.mu.Lock()
		if !n.ended {
			n.err = outcome.ErrClosed
			n.ended = true
			close(n.done)
			n.endLife()
		}
		n.mu.Unlock()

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

// fail stops the node without waiting. Only the first call counts, and any goroutine may make it. All replicas withdraw from
// their groups, whether or not the owner calls Close after Done.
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

func (g *Group) fail(err error) { g.node.fail(fmt.Errorf("group %d: %w", g.no, err)) }

// failInstalls stops a node that keeps receiving snapshots without catching up. If the last snapshot could not be written, it
// reports that real cause instead of err, which advises replacing the node.
func (g *Group) failInstalls(err error) {
	if result := g.snapshotResult.Load(); result != nil && *result != nil {
		err = fmt.Errorf("the leader's snapshot cannot be stored: %w", *result)
	}
	g.fail(err)
}

// fence stops everything that this replica sends, serves or reads, and then the node. The stores call it on raft's goroutine when
// data is corrupt or cannot be written, so that nothing from this replica is mistaken for valid data. It must not read the log.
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

// withdraw takes this replica out of its group after the node has failed. It runs on its own goroutine, and waits neither for
// raft, nor for the disk, nor for the state machine.
func (g *Group) withdraw() {
	fault := context.Cause(g.node.faulted)
	if !g.Halted() { // else keep the more specific reason, such as a panic
		g.fsm.HaltQuietly(fault)
	}
	g.proposer.Fail(fault)
	g.leave(fault)
}

// leave begins raft's shutdown and fences the transport. The shutdown alone would not end the heartbeats while raft's main loop
// is blocked.
func (g *Group) leave(why error) {
	g.shutdown()
	g.trans.Fence(why)
}
