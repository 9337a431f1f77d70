//go:build slow

package raftfsm

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// tally records the responses to claims of single seats.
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

// awaitGrants waits until the callers are at work.
func (y *tally) awaitGrants(t *testing.T) {
	t.Helper()
	eventually(t, "the first grants", func() bool {
		y.mu.Lock()
		defer y.mu.Unlock()
		return len(y.granted) >= 100
	})
}

// electing sets the heartbeat that is used outside of tests, so that a lost leader is soon replaced.
func electing(cfg *Config) { cfg.Heartbeat = time.Second }

// TestLeaderDiesUnderLoad closes the leader while callers claim seats. Each acknowledged hold is in the state of
// the other two nodes, and no seat was granted twice. A claim with an unknown outcome may or may not have been
// applied. No other seat is held.
func TestLeaderDiesUnderLoad(t *testing.T) {
	t.Parallel()
	const seats = 4000
	c := newTestCluster(t, 3, 1, electing)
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
	ctx := t.Context()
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
				r := request(holdOf(ev, seat))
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
	y.awaitGrants(t)
	dead := c.leader(1)
	for i, n := range c.nodes {
		if n.Group(1) == dead {
			mu.Lock()
			c.nodes[i] = nil
			mu.Unlock()
			wantIs(t, "Close", n.Close(), nil)
			defer func() { // reopened, the node catches up with the others
				c.open(i)
				c.waitReady()
				c.sameEverywhere(1)
			}()
			break
		}
	}
	callers.Wait()
	c.sameEverywhere(1)
	if len(y.twice) > 0 {
		t.Errorf("seats %v were granted twice", y.twice)
	}
	lost := 0
	noError(t, c.leader(1).View(func(s *shard.State) {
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
	}))
	t.Logf("%d granted, %d unknown, %d of these were not applied", len(y.granted), len(y.unknown), lost)
}

// TestForwardCrowd: many callers claim the same seats on all nodes while the leader's node closes. No seat is
// granted twice, and no granted seat is lost.
func TestForwardCrowd(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1, electing)
	const seats = 2000
	ev := c.event(1, "a:2026-01-01", seats)
	leader, _ := c.roles(1)
	nodes := append([]*Node(nil), c.nodes...)
	var dead atomic.Pointer[Node]
	y := tally{granted: map[uint32]uint32{}, unknown: map[uint32]int{}}
	ctx := t.Context()
	var wg sync.WaitGroup
	for caller := range 30 {
		wg.Go(func() {
			for seat := uint32(caller % 10); seat < seats && ctx.Err() == nil; {
				n := nodes[caller%3]
				if n == dead.Load() {
					n = nodes[(caller+1)%3]
				}
				r := request(holdOf(ev, seat))
				err := n.Propose(ctx, 1, r)
				if err != nil && outcome.Of(err) == outcome.NotApplied {
					time.Sleep(time.Millisecond)
					continue
				}
				y.note(seat, r, err)
				seat += 10
			}
		})
	}
	y.awaitGrants(t)
	dead.Store(nodes[leader])
	c.close(leader)
	wg.Wait()
	c.sameEverywhere(1)
	if len(y.twice) > 0 {
		t.Errorf("seats %v were granted twice", y.twice)
	}
	noError(t, c.leader(1).View(func(s *shard.State) {
		for seat := range uint32(seats) {
			held := s.Event(ev).Status(seat) == inventory.Held
			_, granted := y.granted[seat]
			if granted && !held || !granted && y.unknown[seat] == 0 {
				t.Errorf("seat %d: granted %v, held %v, unknown to %d", seat, granted, held, y.unknown[seat])
			}
		}
	}))
}

// TestReadyShowsWhatWasDecidedBefore: a replica that was away becomes ready only after it shows what was committed
// meanwhile. The leader's heartbeats arrive earlier but carry no commit index.
func TestReadyShowsWhatWasDecidedBefore(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1)
	away := -1
	for i, n := range c.nodes {
		if !n.Group(1).IsLeader() {
			away = i
		}
	}
	c.close(away)
	for range 40 { // after that the leader retries the node only now and then
		c.do(1, command.Envelope{Cmd: &shard.Tick{}})
		time.Sleep(50 * time.Millisecond)
	}
	decided := c.leader(1).Applied()
	c.open(away)
	n := c.nodes[away]
	eventually(t, "it is ready", n.Group(1).ready.Load)
	if has := n.Group(1).Applied(); has < decided {
		t.Errorf("it is ready at entry %d; entry %d was decided before it started", has, decided)
	}
}

// TestLongReplayIsNoHang: a leader's first entry waits for the replay of its log. If that stopped the node, it could never start.
func TestLongReplayIsNoHang(t *testing.T) {
	t.Parallel()
	const (
		limit   = 3 * time.Second // longer than a slow write to the disk
		entries = 60
	)
	c := newTestCluster(t, 1, 1)
	ev := c.event(1, "a:2026-01-01", entries)
	for seat := range uint32(entries) {
		if err := c.leader(1).Propose(t.Context(), request(holdOf(ev, seat))); err != nil {
			t.Fatal(err)
		}
	}
	c.close(0)
	c.cfgs[0].CommitLimit = limit
	c.cfgs[0].OnApplied = func(int, uint64, machine.Machine) { time.Sleep(2 * limit / entries) }
	c.open(0)
	n := c.nodes[0]
	eventually(t, "the end of the replay", func() bool { return n.Ready() == nil || n.Err() != nil })
	if err := n.Err(); err != nil {
		t.Error(err)
	}
}

// TestStuckLeaderEndsItsNode: if a leader's state machine hangs and no other node can lead, the node stops, and
// the waiting caller gets a response.
func TestStuckLeaderEndsItsNode(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 1, 1, func(cfg *Config) { cfg.CommitLimit = 3 * time.Second }) // longer than a slow write to the disk
	ev := c.event(1, "a:2026-01-01", 10)
	n := c.nodes[0]
	g := n.Group(1)
	defer stall(t, g)()
	answer := make(chan error, 1)
	go func() {
		r := request(holdOf(ev, 1))
		answer <- g.Propose(context.Background(), r)
	}()
	<-n.Done()
	if err := n.Err(); err == nil || errors.Is(err, outcome.ErrClosed) {
		t.Errorf("it ended with %v", err)
	}
	err := <-answer
	if outcome.Of(err) != outcome.Unknown {
		t.Errorf("its caller was told %v", err)
	}
}
