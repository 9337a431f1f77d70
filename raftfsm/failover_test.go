package raftfsm

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// tally records the answers to claims of single seats.
type tally struct {
	mu      sync.Mutex
	granted map[uint32]uint32 // seat → hold number
	unknown map[uint32]int
	twice   []uint32
}

func (y *tally) note(seat uint32, r *propose.Request, err error) {
	y.mu.Lock()
	defer y.mu.Unlock()
	switch {
	case outcome.Of(err) == outcome.Unknown:
		y.unknown[seat]++
	case err == nil && r.Result.Err == nil:
		if _, ok := y.granted[seat]; ok {
			y.twice = append(y.twice, seat)
		}
		y.granted[seat] = r.Result.Number
	}
}

// electing sets the heartbeat that is used outside of tests, so that a lost leader is soon replaced.
func electing(cfg *Config) { cfg.Heartbeat = time.Second }

// TestLeaderDiesUnderLoad closes the leader while callers claim seats. Each acknowledged hold is in the state of
// the other two nodes, and no seat was granted twice. A claim with an unknown outcome may or may not have been
// applied. No other seat is held.
func TestLeaderDiesUnderLoad(t *testing.T) {
	t.Parallel()
	const seats = 4000
	c := newTestClusterOf(t, 3, 1, store.WAL, electing)
	ev := c.event(1, "a:2026-01-01", seats)
	y := &tally{granted: make(map[uint32]uint32), unknown: make(map[uint32]int)}
	var mu sync.RWMutex // guards c.nodes
	leader := func() *Group {
		mu.RLock()
		defer mu.RUnlock()
		for _, n := range c.nodes {
			if n != nil && n.Group(1).IsLeader() {
				return n.Group(1)
			}
		}
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	var callers sync.WaitGroup
	for caller := range 40 {
		callers.Go(func() {
			for seat := uint32(caller % 20); seat < seats && ctx.Err() == nil; seat += 20 { // each seat is claimed by two callers
				g := leader()
				if g == nil {
					time.Sleep(5 * time.Millisecond)
					seat -= 20
					continue
				}
				r := propose.NewRequest()
				r.Envelope = command.Envelope{Cmd: &shard.Hold{Event: ev, Seats: append(r.Seats(1)[:0], seat), TTL: inventory.MaxTTL, Holder: []byte("h")}}
				err := g.Propose(ctx, r)
				if err != nil && outcome.Of(err) == outcome.NotApplied {
					time.Sleep(time.Millisecond)
					seat -= 20
					continue
				}
				y.note(seat, r, err)
			}
		})
	}
	time.Sleep(50 * time.Millisecond)
	dead := c.leader(1)
	for i, n := range c.nodes {
		if n.Group(1) == dead {
			mu.Lock()
			c.nodes[i] = nil
			mu.Unlock()
			if err := n.Close(); err != nil {
				t.Error(err)
			}
			defer func() { // reopened, the node catches up with the others
				c.open(i)
				c.waitReady()
				c.sameEverywhere(1)
			}()
			break
		}
	}
	callers.Wait()
	if ctx.Err() != nil {
		t.Fatal("the others did not take over in time")
	}
	c.sameEverywhere(1)
	if len(y.twice) > 0 {
		t.Errorf("seats %v were granted twice", y.twice)
	}
	lost := 0
	err := c.leader(1).View(func(s *shard.State) {
		e := s.Event(ev)
		for seat := range uint32(seats) {
			held := e.Status(seat) == inventory.Held
			number, granted := y.granted[seat]
			switch {
			case granted && !held:
				t.Errorf("seat %d: hold %d was acknowledged and is lost", seat, number)
			case granted:
				if h, ok := e.HoldInfo(number); !ok || h.Seats[0] != seat || h.State != inventory.HoldHeld {
					t.Errorf("seat %d: hold %d is %+v", seat, number, h)
				}
			case held && y.unknown[seat] == 0:
				t.Errorf("seat %d is held, and nobody was told so", seat)
			case !held && y.unknown[seat] == 0:
				t.Errorf("seat %d is free after all had tried", seat)
			case !held:
				lost++
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d granted, %d unknown, %d of these were not applied", len(y.granted), len(y.unknown), lost)
}

// TestSnapshotAndTrailingLog restarts a node that has a snapshot and later log entries.
func TestSnapshotAndTrailingLog(t *testing.T) {
	t.Parallel()
	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprint(nodes), func(t *testing.T) {
			t.Parallel()
			c := newTestCluster(t, nodes, 1, store.WAL)
			ev := c.event(1, "a:2026-01-01", 100)
			claim := func(seat uint32) {
				t.Helper()
				if res := c.do(1, command.Envelope{Cmd: &shard.Hold{Event: ev, Seats: []uint32{seat}, TTL: inventory.MaxTTL, Holder: []byte("h")}}); res.Err != nil {
					t.Fatal(res.Err)
				}
			}
			for seat := range uint32(10) {
				claim(seat)
			}
			c.sameEverywhere(1)
			for _, n := range c.nodes {
				for no := range n.Groups() {
					if err := n.Group(no).Snapshot(); err != nil {
						t.Fatal(err)
					}
				}
			}
			claim(10)
			victim := nodes - 1
			for v := 0; nodes > 1 && c.nodes[victim].Group(1).IsLeader(); v++ {
				victim = v
			}
			c.close(victim)
			if nodes > 1 {
				claim(11)
			}
			c.open(victim)
			c.waitReady()
			g := c.nodes[victim].Group(1)
			if g.Applied() < g.snapshotIndex() || g.snapshotIndex() == 0 {
				t.Errorf("applied %d, the snapshot is of %d", g.Applied(), g.snapshotIndex())
			}
			c.sameEverywhere(1)
			claim(12)
			c.sameEverywhere(1)
			if err := g.View(func(s *shard.State) {
				want := uint32(12)
				if nodes > 1 {
					want = 13
				}
				if got := s.Event(ev).Counts().Held; got != want {
					t.Errorf("%d seats are held, want %d", got, want)
				}
			}); err != nil {
				t.Error(err)
			}
		})
	}
}

// TestReplicaHalts: an entry that cannot be applied stops the replica for good. After it, reads, waits for the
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
			c := newTestCluster(t, 1, 1, store.WAL)
			c.event(1, "a:2026-01-01", 10)
			n := c.nodes[0]
			g := n.Group(1)
			entry := g.raft.Apply(data, time.Second)
			_ = entry.Error() // the entry is committed but cannot be applied
			select {
			case <-n.Done():
			case <-time.After(time.Minute):
				t.Fatal("the node goes on")
			}
			if err := n.Err(); !errors.Is(err, outcome.ErrHalted) {
				t.Errorf("the node ended with %v", err)
			}
			if err := g.View(func(*shard.State) { t.Error("a halted replica shows its state") }); !errors.Is(err, outcome.ErrHalted) {
				t.Errorf("View: %v", err)
			}
			if err := g.WaitApplied(t.Context(), entry.Index()); !errors.Is(err, outcome.ErrHalted) {
				t.Errorf("WaitApplied of the entry that was not applied: %v", err)
			}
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

// TestFailedNodeTellsItsCallers: if a node fails while raft hangs, its callers get their answers at once. For
// claims in the log the outcome is unknown; later ones were not applied.
func TestFailedNodeTellsItsCallers(t *testing.T) {
	t.Parallel()
	var hangs atomic.Bool
	hung, back := make(chan struct{}), make(chan struct{})
	c := newTestClusterOf(t, 1, 1, store.WAL, func(cfg *Config) {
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
	select {
	case <-hung:
	case <-time.After(time.Minute):
		t.Fatal("the claim is not in the log")
	}
	disk := errors.New("the disk is stalled")
	c.nodes[0].fail(disk)
	for _, want := range []outcome.Outcome{outcome.Unknown, outcome.NotApplied} {
		select {
		case err := <-answers:
			if !errors.Is(err, disk) || outcome.Of(err) != want {
				t.Errorf("told %v, want %s", err, want)
			}
		case <-time.After(time.Minute):
			t.Fatal("a caller was left waiting")
		}
		go claim()
	}
	<-answers
}
