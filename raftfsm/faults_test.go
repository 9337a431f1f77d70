package raftfsm

import (
	"context"
	"errors"
	"hash/crc32"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
)

// TestReplicaHalts: an entry that cannot be applied stops the replica permanently. After it, reads, waits for the
// entry, proposals and snapshots fail, and the node reports the cause.
func TestReplicaHalts(t *testing.T) {
	t.Parallel()
	tick := command.AppendCommand(command.Begin(nil), &command.Envelope{Cmd: &shard.Tick{}})
	for what, data := range map[string][]byte{
		"unknown command":    command.End(append(append([]byte(nil), tick...), 99), command.Head{Count: 2}),
		"another group's":    command.End(command.AppendCommand(command.Begin(nil), &command.Envelope{Cmd: &directory.ActivateEvent{}}), command.Head{Count: 1}),
		"bytes left over":    command.End(append(append([]byte(nil), tick...), 0), command.Head{Count: 1}),
		"fewer than it says": command.End(append([]byte(nil), tick...), command.Head{Count: 2}),
		"another version": func() []byte {
			e := command.End(append([]byte(nil), tick...), command.Head{Count: 1})
			return reseal(e, 2)
		}(),
	} {
		t.Run(what, func(t *testing.T) {
			t.Parallel()
			c := newTestCluster(t, 1, 1)
			c.event(1, "a:2026-01-01", 10)
			n := c.nodes[0]
			g := n.Group(1)
			entry := g.raft.Apply(data, time.Second)
			_ = entry.Error() // the entry is committed but cannot be applied
			<-n.Done()
			wantIs(t, "the node ended with", n.Err(), outcome.ErrHalted)
			wantIs(t, "View", g.View(func(*shard.State) { t.Error("a halted replica shows its state") }), outcome.ErrHalted)
			wantIs(t, "WaitApplied of the entry that was not applied", g.WaitApplied(t.Context(), entry.Index()), outcome.ErrHalted)
			r := propose.NewRequest()
			r.Cmd = &shard.Tick{}
			if err := g.Propose(context.Background(), r); !errors.Is(err, outcome.ErrHalted) || outcome.Of(err) != outcome.NotApplied {
				t.Errorf("Propose: %v", err)
			}
			if err := g.Snapshot(); err == nil {
				t.Error("a halted replica makes a snapshot")
			}
			if s := g.Status(); s.Problem == "" {
				t.Errorf("status is %+v", s)
			}
		})
	}
}

// reseal returns the entry with another version and a valid checksum.
func reseal(e []byte, version byte) []byte {
	h := command.Head{Count: 1}
	out := command.End(e[:len(e)-command.EntryTrailer], h)[:len(e)-command.EntryTrailer]
	out[0] = version
	return wire.PutU32(out, crc32.Checksum(out, crc32.MakeTable(crc32.Castagnoli)))
}

// TestFailedNodeTellsItsCallers: if a node fails while raft hangs, its callers get their responses at once. For
// claims in the log the outcome is unknown; later ones were not applied.
func TestFailedNodeTellsItsCallers(t *testing.T) {
	t.Parallel()
	var hangs atomic.Bool
	hung := make(chan struct{})
	back := make(chan struct{})
	c := newTestCluster(t, 1, 1, func(cfg *Config) {
		cfg.OnSeatsChanged = func(group int, _ []uint32) {
			if group == 1 && hangs.CompareAndSwap(true, false) { // this blocks raft, which looks to the caller like a hanging disk
				close(hung)
				<-back
			}
		}
	})
	defer close(back)
	ev := c.event(1, "a:2026-01-01", 10)
	g := c.nodes[0].Group(1)
	hangs.Store(true)
	answers := make(chan error, 1)
	claim := func() {
		r := propose.NewRequest()
		r.Envelope = command.Envelope{Cmd: &shard.Hold{Event: ev, Seats: []uint32{1}, TTL: 60_000, Holder: []byte("h")}}
		answers <- g.Propose(context.Background(), r)
	}
	go claim()
	<-hung
	disk := errors.New("the disk hangs")
	c.nodes[0].fail(disk)
	for _, want := range []outcome.Outcome{outcome.Unknown, outcome.NotApplied} {
		err := <-answers
		if !errors.Is(err, disk) || outcome.Of(err) != want {
			t.Errorf("told %v, want %s", err, want)
		}
		go claim()
	}
	<-answers
}
