//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

// operatorBusy is set while the operator adds, removes or replaces a node, one at a time. Raft promises nothing if a majority
// loses its data, so a fault that destroys data is skipped while another node is being changed or may be corrupt.
var operatorBusy bool

// mayChange reports whether the cluster can afford to lose or change a node. Only except, which may be nil, may be corrupt.
func mayChange(except *node) bool {
	return saleEnd > 0 && !operatorBusy && !slices.ContainsFunc(nodes, func(n *node) bool { return n.corrupt && n != except })
}

// beginRisk reports whether a fault may now corrupt, wipe or remove the node, and records that it does. Corruption needs the
// operator only when the node detects it.
func beginRisk(n *node, kind plan.Kind) bool {
	if !mayChange(n) {
		return false
	}
	mayLeave := !n.corrupt && len(members()) > script.Voters
	if kind == plan.Leave && !mayLeave {
		return false
	}
	needsOperatorNow := kind == plan.Leave || kind == plan.LoseDisk
	operatorBusy = needsOperatorNow
	n.corrupt = !needsOperatorNow
	return true
}

// replaceCorruptDisk is called for a node that has refused its data, and is kept down.
func replaceCorruptDisk(n *node) {
	operatorBusy = true
	<-n.process.Ended()
	replaceDisk(n)
	n.keptDown--
}

// replaceDisk gives a node that is down an empty disk. It joins under a new id.
func replaceDisk(n *node) {
	note("%s gets a new disk", n.Name)
	n.Disk.Wipe()
	n.Disk.SyncFails = false
	n.corrupt = false
	n.joining = true
	n.replaced++
	go finishChange(n, "disk replaced")
}

func (n *node) id() string {
	if n.replaced == 0 {
		return n.Name
	}
	return fmt.Sprint(n.Name, ".", n.replaced+1)
}

func join(f plan.Fault) {
	if !mayChange(nil) || len(nodes) == maxNodes {
		return
	}
	operatorBusy = true
	n := addNode()
	n.joining = true
	announce(f, n.Name)
	go func() {
		until(n.Name+" has joined", func() bool { return n.running() != nil })
		add := func(ctx context.Context, e *engine.Engine) error {
			return e.Admin().AddNode(ctx, engine.NodeChange{NodeID: n.Name, DuringSales: true})
		}
		if inspect(n, add) != nil {
			operate("add "+n.Name, add)
		}
		finishChange(n, "node joined")
	}()
}

func remove(n *node) {
	n.leaving = true
	operate("remove "+n.Name, func(ctx context.Context, e *engine.Engine) error {
		if err := e.Admin().RemoveNode(ctx, engine.NodeChange{NodeID: n.id(), DuringSales: true}); !errors.Is(err, engine.ErrNodeRemoved) {
			return err
		}
		return nil // an earlier attempt has succeeded
	})
	until(n.Name+" has learned of its removal", func() bool { return n.gone })
	finishChange(nil, "node left")
}

// finishChange waits until the node, if any, votes, and all groups have their planned voters.
func finishChange(n *node, counter string) {
	if n != nil {
		waitingFor := wait("")
		for {
			_, err := attempt(n, func(_ context.Context, e *engine.Engine) (any, error) { return nil, e.Admin().Voting() })
			*waitingFor = fmt.Sprintf("%s votes: %v", n.Name, err)
			if err == nil {
				break
			}
			time.Sleep(500 * time.Millisecond)
		}
		*waitingFor = ""
		n.joining = false
	}
	operate("all groups have their voters", func(ctx context.Context, e *engine.Engine) error {
		v, err := e.Admin().ClusterStatus(ctx)
		if err != nil {
			return err
		}
		for _, g := range v.Groups {
			if len(g.Voters) != script.Voters || len(g.Wanted) > 0 || !g.Quorum {
				err = errors.Join(err, fmt.Errorf("group %d has the voters %v, and wants %v", g.Group, g.Voters, g.Wanted))
			}
		}
		return err
	})
	note("operator: %s", counter)
	count(counter)
	operatorBusy = false
}

func operate(what string, f func(context.Context, *engine.Engine) error) {
	waitingFor := wait(what)
	for {
		n := anyNode()
		_, err := attempt(n, func(ctx context.Context, e *engine.Engine) (any, error) { return nil, f(ctx, e) })
		*waitingFor = kernel.Trace("operator: %s at %s: %v", what, n.Name, err)
		if err == nil {
			break
		}
		time.Sleep(500 * time.Millisecond)
	}
	*waitingFor = ""
}
