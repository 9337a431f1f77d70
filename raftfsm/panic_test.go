package raftfsm

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/machine/faulty"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// panicking is a cluster whose groups 1 and 2 have an event of ten seats each. Seat 0 is held.
type panicking struct {
	*testCluster
	bug faulty.Bug
}

func newPanicking(t *testing.T, nodes int, change ...func(*Config)) *panicking {
	c := &panicking{newTestCluster(t, nodes, 2, change...), faulty.NewBug()}
	for group := 1; group <= 2; group++ {
		noError(t, c.do(group, holdOf(c.event(group, "a:2026-01-01", 10), 0)).Err)
	}
	return c
}

func (c *panicking) faulty(seat uint32) command.Envelope {
	return command.Envelope{Cmd: c.bug.Hold(0, seat)}
}

// log commits one entry with these commands in group 1, and returns its index.
func (c *panicking) log(cmds ...command.Envelope) uint64 {
	c.tb.Helper()
	g := c.leader(1)
	entry := g.raft.Apply(commandtest.Entry(g.Now(), cmds), time.Minute)
	noError(c.tb, entry.Error())
	return entry.Index()
}

// awaitHalt waits until all open replicas of group 1 have halted at a command.
func (c *panicking) awaitHalt(index uint64, position uint32) SkipRequest {
	c.tb.Helper()
	for _, n := range c.nodes {
		eventually(c.tb, "the replica halts", func() bool {
			if n == nil {
				return true
			}
			p := n.Group(1).Panic()
			return p != nil && p.Index == index && p.Position == position
		})
	}
	return SkipRequest{Group: 1, Index: index, Position: position}
}

// wantHeld waits until exactly these seats are held on all open replicas of group 1, and compares the replicas.
func (c *panicking) wantHeld(seats ...uint32) {
	c.tb.Helper()
	for _, n := range c.nodes {
		eventually(c.tb, "the replica has the holds", func() bool {
			held := 0
			return n == nil || n.Group(1).View(func(s *shard.State) { held = int(s.Event(0).Counts().Held) }) == nil && held == len(seats)
		})
	}
	for _, seat := range seats {
		if c.do(1, holdOf(0, seat)).Err == nil {
			c.tb.Errorf("seat %d was free", seat)
		}
	}
	c.sameEverywhere(1)
}

func (c *panicking) restart(nodes ...int) {
	c.tb.Helper()
	for _, i := range nodes {
		c.close(i)
	}
	for _, i := range nodes {
		c.open(i)
	}
	c.waitReady()
}

func (c *panicking) wantRefused(r SkipRequest, why string) {
	c.tb.Helper()
	_, err := c.leader(1).node.Skip(c.tb.Context(), r)
	if !errors.Is(err, outcome.ErrSkipRefused) || !strings.Contains(err.Error(), why) || outcome.Of(err) != outcome.NotApplied {
		c.tb.Errorf("Skip: %v, want a refusal with %q", err, why)
	}
}

func TestPanicHaltsOneGroup(t *testing.T) {
	t.Parallel()
	var log testkit.Log
	c := newPanicking(t, 1, func(cfg *Config) { cfg.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
	before := c.leader(1).Applied()
	index := c.log(holdOf(0, 1), c.faulty(2), holdOf(0, 3))
	for _, when := range []string{"live", "in the replay"} {
		skip := c.awaitHalt(index, 2)
		n := c.nodes[0]
		g := n.Group(1)
		if p := g.Panic(); p.Commands != 3 || p.Command != "faulty.Hold" || !strings.Contains(p.Cause, "nil pointer") || g.Applied() != before {
			t.Errorf("%s: %+v, applied %d", when, p, g.Applied())
		}
		wantIs(t, "View", g.View(func(*shard.State) { t.Error("the half-applied state is read") }), outcome.ErrHalted)
		wantIs(t, "Pause for a backup", errOf(g.Pause(t.Context(), time.Second)), outcome.ErrHalted)
		wantIs(t, "FreezeAt", errOf(g.fsm.FreezeAt(before)), outcome.ErrHalted)
		if g.Snapshot() == nil {
			t.Error("the half-applied state is in a snapshot")
		}
		g.fsm.Change(func(m machine.Machine) {
			if machine.TotalsOf(m) != (machine.Totals{}) {
				t.Error("the half-applied state is still in memory")
			}
		})
		if err := n.Propose(t.Context(), 1, request(holdOf(0, 4))); !errors.Is(err, outcome.ErrHalted) || outcome.Of(err) != outcome.NotApplied {
			t.Errorf("%s: a later hold: %v", when, err)
		}
		noError(t, n.Ready())
		noError(t, c.do(2, holdOf(0, uint32(len(when)%10))).Err)
		if w := n.Warnings(); len(w) != 1 || !strings.Contains(w[0], "usher cluster skip --group 1") {
			t.Errorf("%s: warnings %q", when, w)
		}
		skip.Position = 1
		c.wantRefused(skip, "has halted at entry")
		c.restart(0)
	}
	if lines := log.Lines("state machine of a group panicked"); len(lines) != 3 || !strings.Contains(lines[0], "group=1 entry=") || !strings.Contains(lines[0], "command=2 commands=3 type=faulty.Hold") {
		t.Errorf("the log has %q", lines)
	}

	skip := c.awaitHalt(index, 2)
	if done := must(c.nodes[0].Skip(t.Context(), skip))(t); done.Next != nil || done.Panic.Command != "faulty.Hold" {
		t.Errorf("%+v", done)
	}
	c.wantHeld(0, 1, 3)
	c.wantRefused(skip, "has resumed")
	eventually(t, "a snapshot has the skip", func() bool { return c.leader(1).snapshotIndex() > index })
	c.bug.SetFixed(true)
	c.restart(0)
	c.wantHeld(0, 1, 3)
}

func TestCallersOfAPanicGetUnknown(t *testing.T) {
	t.Parallel()
	c := newPanicking(t, 1, func(cfg *Config) {
		cfg.Dir = ""
		cfg.InMemory = true
	})
	g := c.leader(1)
	if err := g.Propose(t.Context(), request(c.faulty(1))); !errors.Is(err, outcome.ErrHalted) || outcome.Of(err) != outcome.Unknown {
		t.Errorf("the caller got %v", err)
	}
	must(g.node.Skip(t.Context(), c.awaitHalt(g.Panic().Index, 1)))(t)
	c.wantHeld(0)
}

// faultyInDirectory panics when the directory applies it, because its Command is nil.
type faultyInDirectory struct{ directory.Command }

var opFaultyInDirectory = opcode.Define[faultyInDirectory](opcode.Op{Number: 254, Since: 1})

func (*faultyInDirectory) Op() *opcode.Op        { return opFaultyInDirectory }
func (*faultyInDirectory) Fields(*fields.Fields) {}

func TestPanicInTheDirectoryStopsTheNode(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 1, 1)
	g := c.leader(0)
	wantIs(t, "Propose", g.Propose(t.Context(), request(command.Envelope{Cmd: &faultyInDirectory{}})), outcome.ErrHalted)
	<-g.node.Done()
	if p, ok := errors.AsType[*machine.Panic](g.node.Err()); !ok || p.Group != 0 || p.Index == 0 {
		t.Errorf("the node ended with %v", g.node.Err())
	}
}

func TestPanicInATimerHaltsTheGroup(t *testing.T) {
	t.Parallel()
	c := newPanicking(t, 1)
	g := c.leader(1)
	g.fsm.Change(func(m machine.Machine) { m.(*machine.Seats).Rooms = nil })
	c.wantRefused(c.awaitHalt(0, 0), "has not panicked in a command")
	noError(t, c.do(2, holdOf(0, 1)).Err)
	c.restart(0)
	c.wantHeld(0)
}

func TestSecondPanicAfterASkip(t *testing.T) {
	t.Parallel()
	c := newPanicking(t, 1)
	first := c.log(c.faulty(1), holdOf(0, 2), c.faulty(3))
	second := c.log(holdOf(0, 4), c.faulty(5))
	for _, at := range []SkipRequest{{1, first, 1}, {1, first, 3}, {1, second, 2}} {
		c.restart(0)
		done := must(c.nodes[0].Skip(t.Context(), c.awaitHalt(at.Index, at.Position)))(t)
		if (done.Next == nil) != (at.Index == second) {
			t.Errorf("after %+v the group has halted at %+v", at, done.Next)
		}
	}
	c.wantHeld(0, 2, 4)
}

// TestReplaysSkipAlike: all that read the log get the same state, whether their binary panics or not, and although no snapshot has
// the skip.
func TestReplaysSkipAlike(t *testing.T) {
	t.Parallel()
	c := newPanicking(t, 1)
	noError(t, c.leader(1).Snapshot())
	snapshots := filepath.Join(c.cfgs[0].Dir, "groups", "01", "snapshots")
	kept := t.TempDir()
	noError(t, os.CopyFS(kept, os.DirFS(snapshots)))
	must(c.nodes[0].Skip(t.Context(), c.awaitHalt(c.log(holdOf(0, 1), c.faulty(2)), 2)))(t)
	c.apply(holdOf(0, 2, 3)) // only possible because of the skip
	for _, fixed := range []bool{false, true} {
		c.close(0)
		noError(t, errors.Join(os.RemoveAll(snapshots), os.CopyFS(snapshots, os.DirFS(kept))))
		c.bug.SetFixed(fixed)
		if rep := inspectFolders(t, c.cfgs[0].Dir); len(rep.Problems) > 0 || rep.Replicas[0].Groups[1].Held != 4 {
			t.Errorf("fixed %v: check: %+v", fixed, rep)
		}
		if rep := must(newFolder(t, "").Recover(t.Context(), c.cfgs[0].Dir))(t); rep.Groups[1].Held != 4 {
			t.Errorf("fixed %v: recovered %+v", fixed, rep.Groups[1])
		}
		c.restart(0)
		c.wantHeld(0, 1, 2, 3)
	}
}

func TestAcknowledgedCommandIsNeverSkipped(t *testing.T) {
	t.Parallel()
	c := newPanicking(t, 1)
	dir := c.cfgs[0].Dir
	skip := c.awaitHalt(c.log(holdOf(0, 1), c.faulty(2)), 2)
	c.close(0)
	wantProblem(t, inspectFolders(t, dir), "group 1 panicked at entry", "command 2 of 2 (faulty.Hold)")
	if rep := must(newFolder(t, "").Recover(t.Context(), dir))(t); rep.Groups[1].Held != 1 || !strings.Contains(strings.Join(rep.Warnings, " "), "are left out") {
		t.Errorf("recovered %+v", rep)
	}

	c.bug.SetFixed(true)
	c.restart(0)
	c.wantHeld(0, 1, 2)
	wantIs(t, "the record of the panic", errOf(os.Stat(filepath.Join(dir, "groups", "01", store.UnappliedFile))), os.ErrNotExist)

	c.bug.SetFixed(false) // a rollback
	c.restart(0)
	c.awaitHalt(skip.Index, 2)
	c.wantRefused(skip, "cannot tell whether it applied")
	c.close(0)
	wantIs(t, "Recover", errOf(newFolder(t, "").Recover(t.Context(), dir)), disk.ErrDamaged)
}

func TestSkipOfAnotherTermIsVoid(t *testing.T) {
	t.Parallel()
	c := newPanicking(t, 1)
	index := c.log(c.faulty(1))
	g := c.leader(1)
	late := command.Skip{Index: index, Position: 1, Term: g.Term() - 1}
	noError(t, g.raft.Apply(late.Entry(g.Now()), time.Minute).Error())
	c.awaitHalt(index, 1)
	c.bug.SetFixed(true)
	c.restart(0)
	c.wantHeld(0, 1)
}
