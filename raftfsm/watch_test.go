package raftfsm

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/raftfsm/store"
)

// TestStuckLeaderEndsItsNode: if a leader's state machine hangs and no other node can lead, the node stops, and
// the waiting caller gets an answer.
func TestStuckLeaderEndsItsNode(t *testing.T) {
	t.Parallel()
	c := newTestClusterOf(t, 1, 1, store.WAL, func(cfg *Config) { cfg.CommitLimit = 3 * time.Second }) // longer than a slow write to the disk
	ev := c.event(1, "a:2026-01-01", 10)
	n := c.nodes[0]
	g := n.Group(1)
	hangs, goOn := make(chan struct{}), make(chan struct{})
	go func() { _ = g.fsm.View(func(machine.Machine) { close(hangs); <-goOn }) }()
	<-hangs
	answer := make(chan error, 1)
	go func() {
		r := propose.NewRequest()
		r.Envelope = holdOf(ev, 1)
		answer <- g.Propose(context.Background(), r)
	}()
	select {
	case <-n.Done():
	case <-time.After(time.Minute):
		t.Error("the node goes on")
	}
	if err := n.Err(); err == nil || !strings.Contains(err.Error(), "committed nothing") {
		t.Errorf("it ended with %v", err)
	}
	select {
	case err := <-answer:
		if outcome.Of(err) != outcome.Unknown {
			t.Errorf("its caller was told %v", err)
		}
	case <-time.After(time.Minute):
		t.Error("its caller was left waiting")
	}
	close(goOn)
}

func TestLeaderChanges(t *testing.T) {
	t.Parallel()
	var l leaderChanges
	changes := 0
	for _, leader := range []string{"", "a", "a", "", "a", "b", "b", "", ""} {
		if l.changed(leader) {
			changes++
		}
	}
	if changes != 2 { // a again, then b
		t.Errorf("%d changes", changes)
	}
}
